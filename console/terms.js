// A stock keeper's terms for the values of the API's enums.
import { word } from "./words.js";

/** @type {Record<string, string>} */
const ACTIVITIES = {
  SET: "quantity set",
  ADJUST: "adjustment",
  RESERVE: "reserved",
  DEDUCT: "sale",
  RELEASE: "hold released",
  EXPIRE: "hold expired",
  COVER: "backorder filled",
  CONFIRM: "order confirmed",
  MARK: "condition changed",
  WRITE_OFF: "write-off",
  RECOVERED: "no longer low",
  MADE_GOOD: "no longer overcommitted",
  RESERVE_FAILED: "order refused",
  POLICY: "policy changed",
  RETIRE: "retired",
  REVIVE: "no longer retired",
  CREATE: "first expected",
};

/** The ledger stores the cancellation of a sale as its return. @type {Record<string, string>} */
const ORDER_STATES = { ACTIVE: "open", DEDUCTED: "sold", RELEASED: "cancelled", RETURNED: "cancelled or returned" };

/** @param {import('./messages.d.ts').HistoryRow} row */
function lotActivity({ blockedChange, lots }) {
  if (blockedChange !== 0) {
    return blockedChange > 0 ? "lot blocked" : "lot unblocked";
  }
  return lots.length > 0 ? "date or recall changed" : "lot changed";
}

/** When a row's movement occurred, which may be before it was booked. @param {import('./messages.d.ts').HistoryRow} row */
export const occurredMs = (row) => Date.parse(row.occurredAt ?? row.time ?? "");

/** @param {import('./messages.d.ts').HistoryRow} row */
export const activityName = (row) => (row.op === "LOT" ? lotActivity(row) : (ACTIVITIES[row.op] ?? word(row.op)));

/** @param {import('./messages.d.ts').Order} order */
export function orderStatus({ state, confirmedAt, replacedBy }) {
  if (state === "RELEASED" && replacedBy) {
    return "replaced";
  }
  return state === "ACTIVE" && confirmedAt ? "confirmed" : (ORDER_STATES[state] ?? word(state));
}
