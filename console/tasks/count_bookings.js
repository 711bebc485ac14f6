// Finds the units that both a count and a booking may record.
//
// A count sees what has happened on the shelf, whether or not it was booked yet. The ledger adds each later booking to
// the counted quantity. So if a booking other than a sale occurs after a line was counted, and goes the same way as the
// line's difference, the two may be the same units. Only staff can tell, so the previews ask.
// cluster/commands/counts/later_bookings.h applies this rule for the command line.
import { readLevelHistory } from "../batches.js";
import { read, unlessDenied } from "../calls.js";
import { MAX_PENDING, readAll } from "../paging.js";
import { activityName, occurredMs } from "../terms.js";
import { change, counted, nameText, number, someOf, timeText } from "../words.js";
import { findCounts, findLines } from "./count_reads.js";
import { keyText, levelsNow } from "./levels.js";

/** @typedef {import('../messages.d.ts').CountedLine} CountedLine */
/** @typedef {import('../messages.d.ts').WaitingAdjustment} WaitingAdjustment */
/** A stock level, and the time from which its history is wanted. @typedef {import('./levels.js').Key & {from: number}} Since */
/** `by` changes the quantity on hand at the time `at`. @typedef {import('./levels.js').Key & {by: number, at: number, actor: string, text: string}} Booking */
/** What a count has found, in total and for each lot. @typedef {{at: number, differences: number[]}} Finding */

const BOOKING_OPS = ["ADJUST", "WRITE_OFF", "RETURN", "TRANSFER_IN", "TRANSFER_OUT"];
const MAX_HISTORY_ROWS = 50000;
const MAX_NAMED_BOOKINGS = 5;
const MAX_NAMED_LINES = 20;
const TOO_MANY = "There are too many bookings to check them all against the count. Check the history first.";

/** The rule. @param {Finding} finding @param {{by: number, at: number}} booking */
const mayRepeat = ({ at, differences }, booking) =>
  booking.at > at && differences.some((difference) => difference * booking.by > 0);

/** @param {string | undefined} time @param {number} total @param {{quantity: number}[]} lots @returns {Finding} */
const findingOf = (time, total, lots) => ({
  at: Date.parse(time ?? ""),
  differences: [total, ...lots.map(({ quantity }) => quantity)],
});

/** @param {CountedLine} line */
const findingOfLine = ({ countedAt, difference, lotDifferences }) => findingOf(countedAt, difference, lotDifferences);

/* ---- reading the bookings ---- */

/** @param {string} what @param {{reason: string, actor: string}} author @param {number} at */
const bookingText = (what, { reason, actor }, at) =>
  `${what}${reason && ` as ${reason}`}${actor && ` by ${actor}`} at ${timeText(at)}`;

/**
 * The rows with these operations, by keyText. A list for each operation leaves out the sales, however many there are.
 * @param {Since[]} levels the earliest one of a stock level last @param {string[]} ops
 */
async function rowsWith(levels, ops) {
  const stocks = await levelsNow(levels);
  const changed = levels.filter(({ from }, i) => Date.parse(stocks[i]?.updatedAt ?? "") >= from);
  /** @param {Since} level */
  const listsOf = ({ sku, warehouse, from }) => {
    const request = { sku, warehouse, since: new Date(from).toISOString(), count: MAX_HISTORY_ROWS };
    return Promise.all(ops.map((op) => readLevelHistory({ ...request, op })));
  };
  const lists = await Promise.all(changed.map(listsOf));
  return {
    found: new Map(lists.map((own, i) => [keyText(changed[i]), own.flatMap(({ rows }) => rows)])),
    isComplete: !lists.flat().some(({ isPartial }) => isPartial),
  };
}

/** @param {import('../messages.d.ts').HistoryRow} row @returns {Booking} */
function bookingOfRow(row) {
  const { sku, warehouse, onHandChange: by, orderId, actor } = row;
  const what = `${activityName(row)} ${change(by)}${orderId && ` (${nameText(orderId)})`}`;
  return { sku, warehouse, by, at: occurredMs(row), actor, text: bookingText(what, row, occurredMs(row)) };
}

/** The movements that an approval books as of the request. A pending set replaces a count instead. @param {WaitingAdjustment} waiting @returns {Promise<Booking[]>} */
async function bookingsOfPending(waiting) {
  const { sku, warehouse, command, change: by, transferId, actor } = waiting;
  const at = Date.parse(waiting.askedAt ?? "");
  if (command === "receive_transfer" && by > 0) {
    // The request shows only its largest line.
    /** @type {import('../messages.d.ts').GetTransferResponse | undefined} */
    const reply = await unlessDenied(read("GetTransfer", { transferId }));
    const skus = new Set([sku, ...(reply?.transfer?.lines ?? []).map((line) => line.sku)]);
    const text = bookingText(`pending receipt (${nameText(transferId)})`, waiting, at);
    return [...skus].map((each) => ({ sku: each, warehouse, by, at, actor, text }));
  }
  /** @type {Record<string, string | false>} */
  const kinds = {
    "": !waiting.set && "adjustment",
    adjust_stock: "adjustment",
    mark_stock: by < 0 && "write-off",
    transfer: "transfer",
    ship_transfer: "transfer",
  };
  const text = bookingText(`pending ${kinds[command]} ${change(by)}`, waiting, at);
  return kinds[command] ? [{ sku, warehouse, by, at, actor, text }] : [];
}

/** @param {WaitingAdjustment[]} pending */
async function bookingsOfAll(pending) {
  const bookings = [];
  for (const waiting of pending) {
    bookings.push(...(await bookingsOfPending(waiting)));
  }
  return bookings;
}

/** @param {string[]} texts one for each SKU @param {string} advice */
function doubtsOf(texts, advice) {
  const more = texts.length - MAX_NAMED_LINES;
  const rest = more > 0 ? [`The same applies to ${counted(more, "more SKU")}.`] : [];
  return texts.length > 0 ? [...texts.slice(0, MAX_NAMED_LINES), ...rest, advice] : [];
}

/* ---- before a count is posted ---- */

/** `causes` names each SKU and user once, so that a series of returns is questioned only once. @param {CountedLine[]} lines with a difference @param {number} warehouse */
export async function postingDoubts(lines, warehouse) {
  if (lines.length === 0) {
    return { doubts: [], causes: [] };
  }
  const keep = (/** @type {WaitingAdjustment} */ waiting) => waiting.warehouse === warehouse;
  // The pending ones come first, so that one that is approved meanwhile is not missed.
  const waiting = await readAll("ListWaitingAdjustments", "adjustments", {}, MAX_PENDING, undefined, { keep });
  const pending = await bookingsOfAll(waiting.rows);
  const levels = lines.map((line) => ({ sku: line.sku, warehouse, from: findingOfLine(line).at }));
  const { found, isComplete } = await rowsWith(levels, BOOKING_OPS);
  const suspects = lines.map((line, i) => {
    const booked = (found.get(keyText(levels[i])) ?? []).map(bookingOfRow);
    const all = [...booked, ...pending.filter(({ sku }) => sku === line.sku)];
    return all.filter((booking) => mayRepeat(findingOfLine(line), booking)).sort((a, b) => a.at - b.at);
  });
  const texts = suspects
    .filter((own) => own.length > 0)
    .map((own) => {
      const named = own.map(({ text }) => text);
      return `${nameText(own[0].sku)}, after it was counted: ${someOf(named, MAX_NAMED_BOOKINGS)}.`;
    });
  const advice =
    "If the count found the same units, posting books them twice. In that case, close this form and recount the SKU.";
  const unchecked = isComplete ? [] : [TOO_MANY];
  return {
    doubts: [...unchecked, ...doubtsOf(texts, advice)],
    causes: [...unchecked, ...new Set(suspects.flat().map(({ sku, actor }) => `${sku}\n${actor}`))],
  };
}

/* ---- before a booking is made or approved ---- */

/** @param {Omit<Booking, 'actor' | 'text'>[]} bookings */
async function openCountTexts(bookings) {
  const counts = await findCounts(
    ({ state, totals, warehouse }) =>
      state === "OPEN" && totals?.counted !== totals?.posted && bookings.some((each) => each.warehouse === warehouse),
  );
  const texts = [];
  for (const { countId, warehouse } of counts) {
    const own = bookings.filter((booking) => booking.warehouse === warehouse);
    const lines = await unlessDenied(findLines(countId, "DIFFERENT", new Set(own.map(({ sku }) => sku))));
    for (const line of (lines ?? []).filter(({ posted }) => !posted)) {
      if (own.some((booking) => booking.sku === line.sku && mayRepeat(findingOfLine(line), booking))) {
        texts.push(
          `The open count ${nameText(countId)} already has ${nameText(line.sku)}: ${number(line.counted)} counted, so posting it will book ${change(line.difference) || "a change of lots"}.`,
        );
      }
    }
  }
  return texts;
}

/** @param {Booking[]} bookings that were requested before the posting */
async function postedCountTexts(bookings) {
  const levels = bookings.map(({ sku, warehouse, at }) => ({ sku, warehouse, from: at }));
  levels.sort((a, b) => b.from - a.from);
  const { found, isComplete } = await rowsWith(levels, ["COUNT"]);
  const texts = bookings.flatMap((booking) =>
    (found.get(keyText(booking)) ?? [])
      .filter((row) => Date.parse(row.time ?? "") >= booking.at)
      .filter((row) => mayRepeat(findingOf(row.occurredAt ?? row.time, row.onHandChange, row.lots), booking))
      .map(
        (row) =>
          `The count ${nameText(row.orderId)} has booked ${change(row.onHandChange) || "a change of lots"} for ${nameText(row.sku)} since this was requested.`,
      ),
  );
  return isComplete ? texts : [TOO_MANY, ...texts];
}

/** For a correction that is booked now. @param {import('./levels.js').Key} key @param {number} by */
export async function openCountDoubts({ sku, warehouse }, by) {
  const texts = await openCountTexts([{ sku, warehouse, by, at: Infinity }]);
  return doubtsOf(texts, "If these are the same units, do not book them here too.");
}

/** @param {WaitingAdjustment[]} pending */
export async function approvalDoubts(pending) {
  const bookings = await bookingsOfAll(pending);
  if (bookings.length === 0) {
    return [];
  }
  // The open counts come first, so that one that is posted meanwhile is not missed.
  const texts = [...(await openCountTexts(bookings)), ...((await unlessDenied(postedCountTexts(bookings))) ?? [])];
  return doubtsOf(
    [...new Set(texts)],
    "If these are the same units, approving books them twice. In that case, reject the request.",
  );
}
