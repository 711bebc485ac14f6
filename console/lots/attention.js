// The Overview's notice of lots in stock that are recalled, expired or about to expire, and of the date check.
import { href } from "../address.js";
import { read, unlessDenied } from "../calls.js";
import { el, fill } from "../dom.js";
import { ledgerNow } from "../live.js";
import { readAll } from "../paging.js";
import { unitsOf } from "../tasks/levels.js";
import { counted, number } from "../words.js";
import { DAY_MS, isBlocked, MAX_LOT_ROWS, supportsLots } from "./records.js";
import { unlessFailed } from "./unverified.js";

/** @typedef {import('../messages.d.ts').LotStock} LotStock */

const SOON_DAYS = 7;
/** The Overview refreshes with every change, which is too often to read all lots. */
const MAX_AGE_MS = 60000;

/** @type {{text: string, show: string, test: (row: LotStock) => boolean}[]} */
const KINDS = [
  { text: "recalled or in quarantine", show: "blocked", test: (row) => row.recalled },
  { text: "too old to ship", show: "expiring", test: (row) => row.state === "EXPIRED" },
  {
    text: `to ship within ${SOON_DAYS} days`,
    show: "expiring",
    test: (row) => !isBlocked(row) && Date.parse(row.shipsUntil ?? "") < ledgerNow() + SOON_DAYS * DAY_MS,
  },
];

/** One page bounds the node's work. @param {number} warehouse @param {AbortSignal} signal */
async function dateCheckLink(warehouse, signal) {
  /** @type {import('../messages.d.ts').ListUnverifiedStockResponse | undefined} */
  const page = await unlessFailed(read("ListUnverifiedStock", { warehouse, dateCheck: true }, signal));
  if (!page) {
    return [" Cannot tell which shelves need a date check."];
  }
  const count = page.rows.length;
  if (count === 0 && !page.nextPageToken) {
    return [];
  }
  const shelves = `${page.nextPageToken ? "At least " : ""}${counted(count, "shelf needs", "shelves need")} a date check`;
  const link = el("a", { href: href(["lots"], { show: "dates", warehouse }) }, count ? shelves : "Open the date check");
  return [" ", link, "."];
}

/** @param {{rows: LotStock[], next: string}} list @param {number} warehouse @param {(string | HTMLAnchorElement)[]} dateCheck */
function noticeOf({ rows, next }, warehouse, dateCheck) {
  const parts = KINDS.flatMap(({ text, show, test }) => {
    const units = unitsOf(rows.filter(test));
    return units > 0
      ? [" ", el("a", { href: href(["lots"], { show, warehouse }) }, `${counted(units, "unit")} ${text}`), "."]
      : [];
  });
  if (next !== "") {
    parts.push(` Only the first ${number(MAX_LOT_ROWS)} were checked.`);
  }
  parts.push(...dateCheck);
  return parts.length > 0 && el("p", { class: "caution" }, "Lots:", ...parts);
}

/** @param {() => number} chosenWarehouse 0: all */
export function lotsPart(chosenWarehouse) {
  const node = el("div", { class: "lot-notices" });
  let shown = { warehouse: 0, at: -Infinity };
  return {
    node,
    /** @param {AbortSignal} signal */
    async refresh(signal) {
      const warehouse = chosenWarehouse();
      if (supportsLots() && (warehouse !== shown.warehouse || ledgerNow() - shown.at > MAX_AGE_MS)) {
        const list = await unlessDenied(readAll("ListLotStock", "rows", { warehouse }, MAX_LOT_ROWS, signal));
        const dateCheck = await dateCheckLink(warehouse, signal);
        signal.throwIfAborted();
        shown = { warehouse, at: ledgerNow() };
        fill(node, list && noticeOf(list, warehouse, dateCheck));
      }
    },
  };
}
