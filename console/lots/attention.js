// The Overview's notice of lots in stock that are recalled, expired or about to expire.
import { href } from "../address.js";
import { unlessDenied } from "../calls.js";
import { el, fill } from "../dom.js";
import { ledgerNow } from "../live.js";
import { readAll } from "../paging.js";
import { unitsOf } from "../tasks/levels.js";
import { counted, number } from "../words.js";
import { DAY_MS, isBlocked, MAX_LOT_ROWS, supportsLots } from "./records.js";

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

/** @param {{rows: LotStock[], next: string}} list @param {number} warehouse */
function noticeOf({ rows, next }, warehouse) {
  const parts = KINDS.flatMap(({ text, show, test }) => {
    const units = unitsOf(rows.filter(test));
    return units > 0
      ? [" ", el("a", { href: href(["lots"], { show, warehouse }) }, `${counted(units, "unit")} ${text}`), "."]
      : [];
  });
  if (next !== "") {
    parts.push(` Only the first ${number(MAX_LOT_ROWS)} were checked.`);
  }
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
        signal.throwIfAborted();
        shown = { warehouse, at: ledgerNow() };
        fill(node, list && noticeOf(list, warehouse));
      }
    },
  };
}
