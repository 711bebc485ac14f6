// The lines that a report's workbook has beside its table.
import { warehouseName } from "../warehouse_names.js";
import { cutOffText } from "./basis.js";

/** @typedef {import('../workbook.js').Fact} Fact */

/**
 * @param {string} title
 * @param {Fact[]} times the period or the instant
 * @param {import('./basis.js').Basis & {warehouse: number, skuPrefix: string}} request
 * @param {Fact[]} totals
 * @param {(string | false | undefined)[]} notes
 * @returns {Fact[]}
 */
export function summaryOf(title, times, { byOccurred, cutOff, warehouse, skuPrefix }, totals, notes) {
  /** @type {Fact[]} */
  const lines = [
    ["Report", title],
    ...times,
    ["Time zone", Intl.DateTimeFormat().resolvedOptions().timeZone],
    ["Time basis", byOccurred ? "time of occurrence" : "booking time"],
    ["Cut-off", cutOff ? cutOffText(cutOff) : "none"],
    ["Warehouses", warehouse ? warehouseName(warehouse) : "all"],
    ["SKU prefix", skuPrefix || undefined],
    ...totals,
    ...notes.map((note) => /** @type {Fact} */ (["Note", note || undefined])),
  ];
  return lines.filter(([, cell]) => cell !== undefined);
}
