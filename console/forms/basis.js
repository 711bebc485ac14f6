// The basis of every form: the time at which it was opened, or at which its kept list was begun. What others have booked
// or requested since may be the same units, so the preview names it and asks.
//
// Two bookings may be the same units if they take them from the same source of one stock level: from outside, or from
// one condition. They are not if they belong to different orders or transfers, so a shop's sales cause no question.
import { readLevelHistory } from "../batches.js";
import { unlessDenied } from "../calls.js";
import { el } from "../dom.js";
import { ledgerNow } from "../live.js";
import { MAX_PAGE_SIZE, MAX_PENDING, readAll } from "../paging.js";
import { firstTimeOf } from "../scanning/draft.js";
import { mayRead } from "../scope.js";
import { keyText, levelsNow } from "../tasks/levels.js";
import { change, nameText, number, someOf, timeText } from "../words.js";
import { textOf } from "./fields.js";

/** @typedef {import('../messages.d.ts').HistoryRow} HistoryRow */
/** @typedef {import('../messages.d.ts').WaitingAdjustment} WaitingAdjustment */
/** @typedef {import('../tasks/levels.js').Key} Key */
/** @typedef {import('./task_dialog.js').Plan} Plan */

/**
 * What a plan books in one stock level.
 * @typedef {object} Booking
 * @property {string} sku
 * @property {number} warehouse
 * @property {string} source a condition, OUTSIDE, or ANY for a new quantity
 * @property {string} [orderId]
 * @property {string} [transferId]
 * @property {boolean} [isAdjustment] it creates or destroys units
 */

/** `causes` names each stock level and user once, so that a series of bookings is questioned only once. @typedef {{doubts: string[], causes: string[]}} Overlaps */

const FIELD = "openedAt";
const MAX_NAMED = 5;
const MAX_PAGES = 20;
/** These requests move no units. */
const LOT_RULES = ["put_lot", "unblock_lot", "set_policy"];

/** The activities that are bookings. @type {Record<string, string>} */
const VERBS = {
  SET: "booked",
  COUNT: "posted a difference of",
  ADJUST: "booked",
  MARK: "changed the condition of",
  WRITE_OFF: "wrote off",
  TRANSFER_IN: "received",
  TRANSFER_OUT: "moved",
  DEDUCT: "shipped",
  RETURN: "took a return of",
};
/** Sales are left to rowsOfOrder. */
const LEVEL_OPS = Object.keys(VERBS).filter((op) => op !== "DEDUCT");
const SIGNED = ["SET", "COUNT", "ADJUST"];

/**
 * A form's fields are stored with its list, so a resumed list keeps this one. A list that an earlier release has stored
 * lacks it, and counts from its first units.
 * @param {import('../scanning/draft.js').Draft} [draft]
 */
export function basisField(draft) {
  const { entries = [], scans = [] } = draft?.read() ?? {};
  const value = Math.min(ledgerNow(), ...entries.map(firstTimeOf), ...scans.map(({ at }) => at));
  return el("input", { type: "hidden", name: FIELD, value });
}

/** Entries that stay in a list after the others were booked start a new basis. @param {import('../scanning/draft.js').Draft} draft */
export function renewBasis(draft) {
  draft.update(({ fields }) => (fields[FIELD] = String(ledgerNow())));
}

/** @param {Plan} plan @param {import('../calls.js').Step} step @returns {Booking[]} */
function bookingsIn(plan, { method, request }) {
  const lines = /** @type {Key[]} */ (request.lines ?? ("sku" in request ? [request] : []));
  const condition = String(request.fromCondition ?? "SELLABLE");
  const [orderId, transferId] = [String(request.orderId), String(request.transferId)];
  /** @param {Omit<Booking, keyof Key>} kind @param {unknown} [place] instead of each line's warehouse */
  const booked = (kind, place) =>
    lines.map(({ sku, warehouse }) => ({ sku, warehouse: Number(place ?? warehouse), ...kind }));
  switch (method) {
    case "SetStock":
      return booked({ source: "ANY", isAdjustment: true });
    case "AdjustStock":
      return booked({ source: Number(request.change) > 0 ? "OUTSIDE" : "SELLABLE", isAdjustment: true });
    case "MarkStock":
      return booked({ source: condition, isAdjustment: request.discard === true });
    case "Transfer":
    case "ShipTransfer":
      return request.fromOutside ? [] : booked({ source: condition });
    case "ReceiveTransfer":
      return booked({ source: "OUTSIDE", transferId }, plan.warehouse);
    case "Deduct":
      return booked({ source: "SELLABLE", orderId });
    case "ReturnOrder":
      return booked({ source: "OUTSIDE", orderId }, request.destination);
    default:
      return [];
  }
}

/** One for each stock level. An import has a basis of its own, in its file. @param {Plan} plan */
export function bookingsOf(plan) {
  const all = plan.steps.flatMap((step) => (step.request.importId ? [] : bookingsIn(plan, step)));
  return [...new Map(all.map((booking) => [keyText(booking), booking])).values()];
}

/** The units that a row has taken from each source. @param {HistoryRow} row @returns {Record<string, number>} */
const takenBy = ({ onHandChange, damagedChange, inspectionChange }) => ({
  OUTSIDE: onHandChange,
  SELLABLE: damagedChange + inspectionChange - onHandChange,
  DAMAGED: -damagedChange,
  INSPECTION: -inspectionChange,
  ANY: Math.abs(onHandChange),
});

/** @param {Booking} booking @param {HistoryRow} row of its stock level */
function mayRepeat({ source, orderId, transferId }, row) {
  const haveDocuments = (orderId ?? transferId) !== undefined && row.orderId !== "" && row.op !== "COUNT";
  const isOfAnother = haveDocuments && !(row.op === "TRANSFER_IN" && row.orderId === transferId);
  return !isOfAnother && takenBy(row)[source] > 0;
}

/** Reads by operation, so that sales do not count toward the limit. @param {Booking} booking @param {string} since */
async function rowsOfLevel(booking, since) {
  const request = { sku: booking.sku, warehouse: booking.warehouse, since, count: MAX_PAGES * MAX_PAGE_SIZE };
  const lists = await Promise.all(LEVEL_OPS.map((op) => readLevelHistory({ ...request, op })));
  return {
    rows: lists.flatMap(({ rows }) => rows).filter((row) => mayRepeat(booking, row)),
    isPartial: lists.some(({ isPartial }) => isPartial),
  };
}

/** The order's own shipments or returns of these SKUs, in any warehouse. @param {Booking[]} bookings of one order @param {string} since */
async function rowsOfOrder(bookings, since) {
  const [{ orderId, source }] = bookings;
  const skus = new Set(bookings.map(({ sku }) => sku));
  const op = source === "OUTSIDE" ? "RETURN" : "DEDUCT";
  const reading = { keep: (/** @type {HistoryRow} */ row) => row.op === op && skus.has(row.sku), maxPages: MAX_PAGES };
  /** @type {{rows: HistoryRow[], next: string}} */
  const { rows, next } = await readAll("ListHistory", "rows", { orderId, since }, Infinity, undefined, reading);
  return { rows, isPartial: next !== "" };
}

/** The bookings that these may repeat. @param {Booking[]} bookings @param {number} openedAt */
async function bookedSince(bookings, openedAt) {
  const since = new Date(openedAt).toISOString();
  const levels = await levelsNow(bookings);
  const lists = bookings[0].orderId === undefined ? [] : [await unlessDenied(rowsOfOrder(bookings, since))];
  const changed = bookings.filter((_, i) => Date.parse(levels[i]?.updatedAt ?? "") >= openedAt);
  lists.push(...(await Promise.all(changed.map((each) => rowsOfLevel(each, since)))));
  return { rows: lists.flatMap((list) => list?.rows ?? []), isPartial: lists.some((list) => list?.isPartial) };
}

/** @param {AbortSignal} [signal] @returns {Promise<WaitingAdjustment[]>} */
export async function readPending(signal) {
  return (await readAll("ListWaitingAdjustments", "adjustments", {}, MAX_PENDING, signal)).rows;
}

/** The requests that these adjustments may repeat, however old they are. @param {Booking[]} bookings */
async function pendingFor(bookings) {
  const sources = new Map(bookings.filter((each) => each.isAdjustment).map((each) => [keyText(each), each.source]));
  return (sources.size > 0 ? await readPending() : []).filter((waiting) => {
    const source = sources.get(keyText(waiting));
    const isSameWay = source === "ANY" || (source === "OUTSIDE") === waiting.change > 0;
    return source !== undefined && isSameWay && !LOT_RULES.includes(waiting.command);
  });
}

/** Such as "bob received 4 of TEAPOT at 10:02:11". @param {HistoryRow} row */
function bookingText(row) {
  const units = Math.max(Math.abs(row.reservedChange), ...Object.values(takenBy(row)));
  const quantity = SIGNED.includes(row.op) ? change(row.onHandChange) : number(units);
  return `${row.actor || "someone"} ${VERBS[row.op]} ${quantity} of ${nameText(row.sku)} at ${timeText(row.time ?? "")}`;
}

/** @param {WaitingAdjustment} waiting */
const requestText = ({ actor, change: by, sku, askedAt }) =>
  `${actor || "someone"} requested ${change(by)} of ${nameText(sku)} at ${timeText(askedAt ?? "")}`;

/** The bookings and requests that a plan may repeat. @param {Plan} plan @param {FormData} data @returns {Promise<Overlaps>} */
export async function overlapsOf(plan, data) {
  const bookings = bookingsOf(plan).filter(({ sku, warehouse }) => mayRead(sku, warehouse));
  if (bookings.length === 0) {
    return { doubts: [], causes: [] };
  }
  const { rows, isPartial } = await bookedSince(bookings, Math.floor(Number(textOf(data, FIELD))));
  const pending = await pendingFor(bookings);
  const advice =
    bookings[0].source === "ANY"
      ? "Check that your quantity allows for that."
      : "If these are the same units, do not book them again.";
  const latest = rows.toSorted((a, b) => Number(b.logIndex) - Number(a.logIndex));
  const doubts = [
    rows.length > 0 && `Since you began this form, ${someOf(latest.map(bookingText), MAX_NAMED)}. ${advice}`,
    isPartial && "Too much was booked since you began this form to check it all. Check the history first.",
    pending.length > 0 && `Already awaiting approval: ${someOf(pending.map(requestText), MAX_NAMED)}. ${advice}`,
  ];
  return {
    doubts: doubts.flatMap((text) => text || []),
    causes: [
      ...rows.map((row) => `booked ${keyText(row)}\n${row.actor}`),
      ...pending.map((waiting) => `pending ${keyText(waiting)}\n${waiting.actor}`),
      ...(isPartial ? ["partial"] : []),
    ],
  };
}
