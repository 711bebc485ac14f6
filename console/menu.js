// The menu: the current page, the number of pending approvals, and the button that opens it on a narrow screen.
import { CallError } from "./calls.js";
import { byId, el, fill, set } from "./dom.js";
import { COSTLY_REST_MS } from "./pacing.js";
import { readAll } from "./paging.js";
import { mayStockSome } from "./scope.js";

const MAX_COUNTED = 99;
const COUNT_EVERY_MS = 5000;

let countedAt = -Infinity;
let restMs = COUNT_EVERY_MS;
let mayCount = true;

/** @param {boolean} isOpen */
function openMenu(isOpen) {
  set(byId("menu"), { "aria-expanded": String(isOpen) });
  byId("pages").classList.toggle("open", isOpen);
  byId("main").inert = isOpen;
}

/** @param {string} page the first part of a link's address */
export function markPage(page) {
  for (const link of byId("pages").querySelectorAll("a")) {
    set(link, { "aria-current": link.hash === `#/${page}` && "page" });
  }
}

/** Hides the pages that the user's roles lack. */
export function offerPages() {
  byId("import").hidden = !mayStockSome();
}

export function listenToMenu() {
  const isOpen = () => byId("menu").ariaExpanded === "true";
  byId("menu").addEventListener("click", () => {
    openMenu(!isOpen());
    if (isOpen()) {
      byId("pages").querySelector("a")?.focus();
    }
  });
  byId("pages").addEventListener("click", () => openMenu(false));
  addEventListener("hashchange", () => openMenu(false));
  matchMedia("(max-width: 55rem)").addEventListener("change", () => openMenu(false));
  document.addEventListener("keydown", ({ key }) => {
    if (key === "Escape" && isOpen()) {
      openMenu(false);
      byId("menu").focus();
    }
  });
}

/** Updates the badge, unless it is recent enough. A new pending adjustment is not in the change feed. @param {number} [maxAgeMs] */
export async function countApprovals(maxAgeMs = restMs) {
  if (!mayCount || document.visibilityState !== "visible" || performance.now() - countedAt < maxAgeMs) {
    return;
  }
  const started = (countedAt = performance.now());
  try {
    const { length } = (await readAll("ListWaitingAdjustments", "adjustments", {}, MAX_COUNTED + 1)).rows;
    restMs = length > MAX_COUNTED ? COSTLY_REST_MS : COUNT_EVERY_MS;
    for (const badge of started === countedAt ? document.querySelectorAll(".badge") : []) {
      set(badge, { hidden: length === 0 });
      fill(badge, length > MAX_COUNTED ? `${MAX_COUNTED}+` : length, el("span", { class: "unseen" }, " pending"));
    }
  } catch (error) {
    if (!(error instanceof CallError)) {
      throw error;
    }
    mayCount = error.code !== "permission_denied"; // the page header reports other failures
  }
}
