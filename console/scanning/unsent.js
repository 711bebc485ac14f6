// The reminder above every page of the lists that were scanned or entered, but not sent.
import { el, fill } from "../dom.js";
import { counted, nameText } from "../words.js";
import { drafts, unitsIn, whenDraftsChange } from "./draft.js";

/** @typedef {import('./draft.js').Draft} Draft */

export const reminders = el("div", { class: "unsent" });
let shown = "";

/** Such as "3 units and 1 unmatched scan". @param {Draft} draft */
export function unsentText(draft) {
  const { entries, scans } = draft.read();
  const units = entries.reduce((sum, entry) => sum + unitsIn(entry), 0);
  const parts = [
    entries.length > 0 && `${counted(units, "unit")} of ${counted(new Set(entries.map(({ sku }) => sku)).size, "SKU")}`,
    scans.length > 0 && counted(scans.length, "unmatched scan"),
  ];
  return parts.filter(Boolean).join(" and ");
}

/** Shows the lines, which their task cannot do once its document is closed. @param {Draft} draft */
function view(draft) {
  const { title, entries, scans } = draft.read();
  const lines = [
    ...entries.map(
      ({ sku, lot, quantity }) => `${nameText(sku)}${lot ? `, lot ${nameText(lot.name)}` : ""}: ${quantity}`,
    ),
    ...scans.map(({ code }) => `Unmatched scan: ${code}`),
  ];
  const dialog = el(
    "dialog",
    { "aria-labelledby": "unsent-title", onclose: () => dialog.remove() },
    el("h2", { id: "unsent-title" }, `Not sent yet: ${title}`),
    el(
      "form",
      { method: "dialog" },
      el(
        "ul",
        { class: "plain" },
        lines.map((line) => el("li", {}, line)),
      ),
      el("footer", {}, el("button", { class: "first" }, "Close")),
    ),
  );
  document.body.append(dialog);
  dialog.showModal();
}

/** @param {Draft} draft */
function reminder(draft) {
  const { title, address } = draft.read();
  const discard = () => confirm(`Discard ${unsentText(draft)}?`) && draft.discard();
  return el(
    "p",
    { class: "trouble warn" },
    el("span", {}, "Not sent yet: ", el("strong", {}, title), `, ${unsentText(draft)}.`),
    el("a", { href: address }, "Resume"),
    el("button", { type: "button", class: "quiet", onclick: () => view(draft) }, "View"),
    el("button", { type: "button", class: "quiet", onclick: discard }, "Discard"),
  );
}

/** Lists that are on the screen need no reminder. */
export function showReminders() {
  const lists = [...document.querySelectorAll("[data-draft]")];
  const open = lists.filter((list) => list.closest("dialog[open]") || list.checkVisibility());
  const names = new Set(open.map((list) => list.getAttribute("data-draft")));
  const unsent = drafts().filter((draft) => !names.has(draft.name) && draft.hasUnsent);
  const state = JSON.stringify(unsent.map((draft) => [draft.name, unsentText(draft)]));
  if (state !== shown) {
    shown = state; // replacing a link would take the focus from it
    fill(reminders, unsent.map(reminder));
  }
}

whenDraftsChange(showReminders);
