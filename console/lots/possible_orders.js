// The orders that took units without a lot while a lot may have been on the shelf. The command line has the same rule,
// in possible_orders.c.
import { readLevelHistory } from "../batches.js";
import { unitsOf } from "../tasks/levels.js";
import { MAX_LOT_ROWS } from "./records.js";

/** @typedef {import('../messages.d.ts').HistoryRow} HistoryRow */

/** Of a departure. @param {HistoryRow} row */
export const unitsWithoutLot = (row) => unitsOf(row.lots) - row.onHandChange;

/** The units that left by assumption since a count last corrected the lot. @param {number} before @param {HistoryRow} row @param {import('../messages.d.ts').LotUnits} units */
function assumedAfter(before, { op }, { assumed, quantity }) {
  const amendsShipment = op === "TRANSFER_OUT" && quantity > 0;
  return op === "COUNT" ? 0 : (assumed && quantity < 0) || amendsShipment ? Math.max(0, before - quantity) : before;
}

/**
 * @param {{sku: string, warehouse: number, lot: string, since?: string}} place `since` is the lot's arrival, unless that was purged
 * @param {AbortSignal} signal
 */
export async function readPossibleOrders({ sku, warehouse, lot, since }, signal) {
  const { rows, isPartial } = await readLevelHistory({ sku, warehouse, since, count: MAX_LOT_ROWS }, signal);
  const sales = [];
  let [quantity, assumed] = [0, 0];
  for (const row of rows.filter(({ op }) => op !== "BLOCKED_SALE")) {
    if (row.op === "DEDUCT" && unitsWithoutLot(row) > 0 && (quantity > 0 || assumed > 0 || !since)) {
      sales.push(row);
    }
    for (const units of row.lots.filter((each) => each.lot === lot)) {
      quantity += units.quantity;
      assumed = assumedAfter(assumed, row, units);
    }
  }
  return { sales, isComplete: !isPartial };
}
