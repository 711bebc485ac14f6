// The Overview's notice of lots in stock that are recalled, expired or about to expire, and of the date check.
import { href } from "../address.js";
import { unlessDenied } from "../calls.js";
import { el, fill } from "../dom.js";
import { ledgerNow } from "../live.js";
import { paced } from "../pacing.js";
import { readAll } from "../paging.js";
import { mayRead } from "../scope.js";
import { unitsOf } from "../tasks/levels.js";
import { counted, updatedAgo } from "../words.js";
import { DAY_MS, isBlocked, MAX_LOT_ROWS } from "./records.js";
import { unlessFailed } from "./unverified.js";

/** @typedef {import('../messages.d.ts').LotStock} LotStock */

const SOON_DAYS = 7;
const MAX_STOCK_PAGES = 20;
const MAX_DATE_CHECKS = 100;
const MAX_RECALL_PAGES = 5;
const MAX_UNDATED_RECALLS = 20;
const END_OF_TIME = "9999-12-31T23:59:59Z";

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

/**
 * Reads the lots in stock that have a date or a recall. With either filter, the node skips the stock levels without lots.
 * @param {number} warehouse @param {AbortSignal} signal
 */
async function readLots(warehouse, signal) {
  const recalls = await readAll("ListLots", "lots", { recalledOnly: true }, MAX_UNDATED_RECALLS + 1, signal, {
    maxPages: MAX_RECALL_PAGES,
    keep: ({ expiresAt }) => !(Date.parse(expiresAt) < Date.parse(END_OF_TIME)),
  });
  const readable = recalls.rows.filter(({ sku }) => warehouse === 0 || mayRead(sku, warehouse));
  const filters =
    recalls.next === "" && readable.length <= MAX_UNDATED_RECALLS
      ? [{ expiresBefore: END_OF_TIME }, ...readable.map(({ sku, lot }) => ({ sku, lot }))]
      : [{}];
  const lists = await Promise.all(
    filters.map((filter) =>
      readAll("ListLotStock", "rows", { warehouse, ...filter }, MAX_LOT_ROWS, signal, { maxPages: MAX_STOCK_PAGES }),
    ),
  );
  return { rows: lists.flatMap(({ rows }) => rows), isPartial: lists.some(({ next }) => next !== "") };
}

/** One page bounds the node's work. @param {number} warehouse @param {AbortSignal} signal */
async function dateCheckLink(warehouse, signal) {
  const request = { warehouse, dateCheck: true };
  const page = await unlessFailed(
    readAll("ListUnverifiedStock", "rows", request, MAX_DATE_CHECKS, signal, { maxPages: 1 }),
  );
  if (!page) {
    return [" Cannot tell which shelves need a date check."];
  }
  const count = page.rows.length;
  if (count === 0 && !page.next) {
    return [];
  }
  const shelves = `${page.next ? "At least " : ""}${counted(count, "shelf needs", "shelves need")} a date check`;
  const link = el("a", { href: href(["lots"], { show: "dates", warehouse }) }, count ? shelves : "Open the date check");
  return [" ", link, "."];
}

/** @param {{rows: LotStock[], isPartial: boolean}} list @param {number} warehouse @param {(string | HTMLAnchorElement)[]} dateCheck */
function noticeOf({ rows, isPartial }, warehouse, dateCheck) {
  const parts = KINDS.flatMap(({ text, show, test }) => {
    const units = unitsOf(rows.filter(test));
    return units > 0
      ? [" ", el("a", { href: href(["lots"], { show, warehouse }) }, `${counted(units, "unit")} ${text}`), "."]
      : [];
  });
  if (isPartial) {
    parts.push(
      " Only the first were checked. ",
      el("a", { href: href(["lots"], { warehouse }) }, "View all lots"),
      ".",
    );
  }
  parts.push(...dateCheck);
  return parts.length > 0 && el("p", { class: "caution" }, "Lots:", ...parts, " ", el("small", {}, updatedAgo()));
}

/** @param {() => number} chosenWarehouse 0: all */
export function lotsPart(chosenWarehouse) {
  const node = el("div", { class: "lot-notices" });

  /** @param {AbortSignal} signal */
  async function show(signal) {
    const warehouse = chosenWarehouse();
    const list = await unlessDenied(readLots(warehouse, signal));
    const dateCheck = await dateCheckLink(warehouse, signal);
    signal.throwIfAborted();
    fill(node, list && noticeOf(list, warehouse, dateCheck));
  }

  return { node, refresh: paced(chosenWarehouse, show) };
}
