// Finds the changes of a stock level that would make a count wrong, although the ledger accepts it.
import { unlessDenied } from "../calls.js";
import { readAll } from "../paging.js";
import { change, nameText, number, someOf, timeText } from "../words.js";
import { levelsNow } from "./levels.js";

/** @typedef {import('../messages.d.ts').CountedLine} CountedLine */
/** @typedef {import('../messages.d.ts').HistoryRow} HistoryRow */
/** `from` and `until` are the times at which its first and last units were counted. @typedef {{sku: string, from: number, until: number}} Period */

const MAX_PAGES = 100;
const MAX_OPEN_COUNTS = 100;
const MAX_NAMED = 5;
/** These correct the quantity, and move no units. */
const CORRECTIONS = ["SET", "CORRECTION"];

/** @param {HistoryRow} row */
const occurredMs = (row) => Date.parse(row.occurredAt ?? row.time ?? "");

/** Those whose stock level has changed since `from`. @template {{sku: string, from: number}} T @param {T[]} lines @param {number} warehouse */
async function changedSince(lines, warehouse) {
  const levels = await levelsNow(lines.map(({ sku }) => ({ sku, warehouse })));
  return lines.filter(({ from }, i) => Date.parse(levels[i]?.updatedAt ?? "") >= from);
}

/** A history that is too long to search counts as a movement. @param {Period} period @param {number} warehouse */
async function hasMoved({ sku, from, until }, warehouse) {
  let isCovered = false;
  /** A count that was posted meanwhile may have had the other shelves. @param {HistoryRow} row */
  const keep = (row) => {
    isCovered ||= Date.parse(row.time ?? "") > until;
    const isBetween = row.op === "COUNT" || (occurredMs(row) > from && occurredMs(row) <= until);
    return isBetween && row.onHandChange !== 0 && !CORRECTIONS.includes(row.op);
  };
  const request = { sku, warehouse, since: new Date(from).toISOString() };
  const { rows, next } = await readAll("ListHistory", "rows", request, 1, undefined, { keep, maxPages: 10 });
  return rows.length > 0 || (next !== "" && !isCovered);
}

/** The SKUs of which units moved during the counting. Nobody knows whether those were counted. @param {Period[]} periods @param {number} warehouse */
export async function movedSkus(periods, warehouse) {
  /** @type {Set<string>} */
  const moved = new Set();
  for (const period of await changedSince(
    periods.filter(({ from, until }) => from < until),
    warehouse,
  )) {
    if (await hasMoved(period, warehouse)) {
      moved.add(period.sku);
    }
  }
  return moved;
}

/** The adjustments since a line was counted that go the same way as its difference. @param {CountedLine & {from: number}} line @param {number} warehouse @returns {Promise<HistoryRow[]>} */
async function laterAdjustments({ sku, from, difference, countedAt }, warehouse) {
  const request = { sku, warehouse, since: countedAt };
  // The sums spare reading every sale of a busy SKU.
  /** @type {{rows: import('../messages.d.ts').StockMovements[]}} */
  const sums = await readAll("SumHistory", "stocks", request, 1);
  if (!sums.rows[0]?.kinds.some(({ op }) => op === "ADJUST")) {
    return [];
  }
  /** @param {HistoryRow} row */
  const keep = (row) => row.op === "ADJUST" && occurredMs(row) > from && row.onHandChange * difference > 0;
  return (await readAll("ListHistory", "rows", request, MAX_NAMED, undefined, { keep, maxPages: MAX_PAGES })).rows;
}

/** Asks about each line whose difference may have been booked with Adjust already. @param {CountedLine[]} lines @param {number} warehouse */
export async function adjustmentDoubts(lines, warehouse) {
  const dated = lines.map((line) => ({ ...line, from: Date.parse(line.countedAt ?? "") }));
  const doubts = [];
  for (const line of await changedSince(dated, warehouse)) {
    const named = (await laterAdjustments(line, warehouse)).map(
      (row) =>
        `${change(row.onHandChange)} as ${row.reason}${row.actor && ` by ${row.actor}`} at ${timeText(occurredMs(row))}`,
    );
    if (named.length > 0) {
      doubts.push(
        `${nameText(line.sku)} was adjusted after it was counted: ${someOf(named, MAX_NAMED)}. If those are the same units, posting books them twice. In that case, close this form and recount the SKU.`,
      );
    }
  }
  return doubts;
}

/** Asks about an adjustment that an open count may book too. @param {import('./levels.js').Key} key @param {number} by */
export async function openCountDoubts({ sku, warehouse }, by) {
  /** @param {import('../messages.d.ts').Count} count */
  const keep = ({ state, totals, ...count }) =>
    state === "OPEN" && count.warehouse === warehouse && totals?.counted !== totals?.posted;
  const counts = await readAll("ListCounts", "counts", {}, MAX_OPEN_COUNTS, undefined, { keep, maxPages: MAX_PAGES });
  const reading = { keep: (/** @type {CountedLine} */ line) => line.sku === sku, maxPages: MAX_PAGES };
  const doubts = [];
  for (const { countId } of counts.rows) {
    const request = { countId, which: "DIFFERENT" };
    const found = await unlessDenied(readAll("ListCountLines", "lines", request, 1, undefined, reading));
    /** @type {CountedLine | undefined} */
    const line = found?.rows[0];
    if (line && !line.posted && line.difference * by > 0) {
      doubts.push(
        `The open count ${nameText(countId)} already has this SKU: ${number(line.counted)} counted, so posting it will book ${change(line.difference)}. If these are the same units, do not adjust them too.`,
      );
    }
  }
  return doubts;
}
