// Tasks that start from a report: count an ABC class, and apply the suggested policies.
import { el } from "../dom.js";
import { fieldRow, selectField, Slip, textOf } from "../forms/fields.js";
import { openTask } from "../forms/task_dialog.js";
import { warehouseField, warehouseOf } from "../forms/warehouse_field.js";
import { mayStock } from "../scope.js";
import { countIdField, countIdOf, planCount } from "../tasks/counts.js";
import { planPolicies } from "../tasks/policies.js";
import { forgetImport, newImportId, rememberImport } from "../tasks/undo.js";
import { counted, number } from "../words.js";
import { hasShortHistory } from "./kinds.js";
import { readReportRows } from "./reader.js";

/** @typedef {import('../messages.d.ts').ReportRow} Row */
/** @typedef {Record<string, unknown> & {warehouse: number}} Request */

/** The most lines of a count, and the most commands of a batch. */
const MAX_ROWS = 10000;

/** @param {object} request */
async function allRows(request) {
  const { rows, isComplete } = await readReportRows(request, MAX_ROWS);
  if (!isComplete) {
    throw new Slip(`The report has more than ${number(MAX_ROWS)} rows. Narrow it by warehouse or SKU prefix.`);
  }
  return rows;
}

/** @param {Request} request of the report that is shown */
export function countClass(request) {
  /** @type {[string, string][]} */
  const classes = ["A", "B", "C"].map((each) => [each, `Class ${each}`]);
  openTask({
    title: "Open a cycle count",
    wide: true,
    fields: [
      el(
        "p",
        {},
        "A count covers one warehouse, so the classes are those of that warehouse's own sales in this period.",
      ),
      fieldRow(
        countIdField(),
        selectField("SKUs", "class", classes, String(request.abcClass)),
        warehouseField("Warehouse", "warehouse", request.warehouse || undefined),
      ),
    ],
    reasons: ["CYCLE_COUNT"],
    reason: "CYCLE_COUNT",
    withoutRemark: true,
    async plan(data) {
      const warehouse = await warehouseOf(data, "warehouse");
      const rows = await allRows({ ...request, warehouse, abcClass: textOf(data, "class") });
      const skus = rows.filter((row) => Number(row.stockLevels) > 0).map(({ sku }) => sku);
      return planCount(countIdOf(data), warehouse, skus, false);
    },
  });
}

/** @param {Request} request of the report that is shown @param {Row[]} selected none: all rows that match the table's filter @param {import('../table.js').Table<Row>} table */
export function applySuggestions(request, selected, table) {
  const unselected = table.isFiltered ? "the stock levels that match the filter" : "all stock levels of this report";
  const scope = selected.length > 0 ? `the ${counted(selected.length, "selected stock level")}` : unselected;
  const parts = request.keepSafetyStock
    ? "low-stock threshold"
    : "safety stock, which is withheld from sale, and low-stock threshold";
  openTask({
    title: "Apply suggestions",
    wide: true,
    fields: [
      el("p", {}, `Sets the suggested ${parts} for ${scope}. Stock levels with too little history are skipped.`),
    ],
    reasons: ["REORDER"],
    reason: "REORDER",
    async plan() {
      const rows = selected.length > 0 ? selected : await table.filter(await allRows(request));
      const forecasted = rows.filter((row) => !hasShortHistory(row));
      if (rows.length > 0 && forecasted.length === 0) {
        throw new Slip("These stock levels have too little history. A forecast needs two weeks.");
      }
      const wanted = forecasted.flatMap(({ sku, warehouse, reorder }) => {
        const safetyStock = request.keepSafetyStock ? undefined : Number(reorder?.suggestedSafetyStock);
        return reorder && mayStock(sku, warehouse)
          ? [{ sku, warehouse, policy: { safetyStock, lowStockThreshold: Number(reorder.suggestedLowStockThreshold) } }]
          : [];
      });
      const importId = newImportId();
      const plan = await planPolicies(wanted, importId);
      return {
        ...plan,
        onSend: () => rememberImport(importId, "Reorder suggestions", plan.steps.length),
        onUnchanged: () => forgetImport(importId),
        done: async (outcome) => [...(await plan.done(outcome)), " You can undo this on the Import page."],
      };
    },
  });
}
