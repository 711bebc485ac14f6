// The stock movement report: the opening stock, the movements by cause and the closing stock.
import { itemColumn, warehouseColumn } from "../columns.js";
import { el } from "../dom.js";
import { notForImportColumn } from "../exports.js";
import { change, counted, name, number } from "../words.js";
import { lateUnitsText } from "./basis.js";
import { barList } from "./charts.js";

/** @typedef {import('../messages.d.ts').MovementSummary} Summary */
/** @typedef {import('../messages.d.ts').ReportRow} Row */
/** @typedef {import('../table.js').Column<Row>} Column */
/** @typedef {Exclude<keyof Summary, 'reasons'>} Figure */

/** Each with its column's head, and its longer label. @type {[Figure, string, string][]} */
const CAUSES = [
  ["deliveries", "Delivered", "Suppliers’ deliveries"],
  ["transfersIn", "In", "Transfers in"],
  ["unknownReceipts", "Received", "Receipts of unknown origin"],
  ["transfersOut", "Out", "Transfers out"],
  ["sales", "Sold", "Sales"],
  ["returns", "Returned", "Returns"],
  ["writeOffs", "Written off", "Write-offs"],
  ["adjustments", "Adjusted", "Adjustments"],
  ["counts", "Counts", "Corrections by counts"],
  ["sets", "Sets", "Corrections by sets and imports"],
  ["offsets", "Offsets", "Offsets and undos"],
];
const SHOWN_REASONS = 10;

/** @param {Row | undefined} row @param {Figure} figure */
const unitsOf = (row, figure) => Number(row?.movements?.[figure] ?? 0);

/** @param {string} head @param {Figure} figure @param {Partial<Column>} more @returns {Column} */
const column = (head, figure, more) => ({
  head,
  csv: figure.replace(/[A-Z]/g, "_$&"),
  kind: "number",
  value: (row) => unitsOf(row, figure),
  ...more,
});

/** @param {import('../messages.d.ts').ReasonUnits} units */
const reasonChanges = ({ added, removed }) => [change(added), change(removed)].filter(Boolean).join(" ");

/** @param {Row | undefined} totals */
function causeBars(totals) {
  const causes = CAUSES.map(([figure, , label]) => ({ label, units: unitsOf(totals, figure) }));
  return barList(
    causes
      .filter(({ units }) => units !== 0)
      .map(({ label, units }) => ({ label, value: Math.abs(units), text: change(units) })),
  );
}

/** @param {Row | undefined} totals */
function reasonBars(totals) {
  const bars = (totals?.movements?.reasons ?? [])
    .map((units) => ({
      label: name(units.reason || "(other)"),
      value: Number(units.added) - Number(units.removed),
      text: reasonChanges(units),
    }))
    .sort((a, b) => b.value - a.value);
  const more = bars.length > SHOWN_REASONS && el("p", { class: "note" }, "The rows below have the other reasons.");
  return el("div", {}, barList(bars.slice(0, SHOWN_REASONS)), more);
}

/** @param {Row[]} rows @returns {Row} */
export function movementTotals(rows) {
  const figures = /** @type {Figure[]} */ (Object.keys(rows[0]?.movements ?? {}).filter((key) => key !== "reasons"));
  const sums = figures.map((figure) => [figure, rows.reduce((sum, row) => sum + unitsOf(row, figure), 0)]);
  return /** @type {Row} */ ({ movements: { ...Object.fromEntries(sums), reasons: [] } });
}

/** @param {Row | undefined} totals */
export const estimateText = (totals) =>
  unitsOf(totals, "estimatedLevels") > 0 &&
  `The quantities of ${counted(unitsOf(totals, "estimatedLevels"), "stock level")} are estimated, because the history does not show whether a correction belongs to this period.`;

/** The value of the stock leaves a shortfall out. @param {import('../messages.d.ts').GetReportResponse} report */
function shortfallText({ rows, nextPageToken }) {
  const units = rows.reduce((sum, row) => sum + Math.max(0, -unitsOf(row, "closing")), 0);
  return (
    units > 0 &&
    `The closing stock includes a shortfall of ${nextPageToken ? "at least " : ""}${counted(units, "unit")}, which is not part of the stock's value.`
  );
}

/** @type {import('./kinds.js').Kind} */
export const movements = {
  title: "Movements",
  kind: "REPORT_KIND_MOVEMENTS",
  about:
    "Each row adds up from the opening to the closing quantity. A negative quantity is a shortfall. Units lost in transit are outside that sum.",
  hasSeparateTotals: true,
  hasCutOff: true,
  totalsOf: movementTotals,
  notices: (totals, report) => [estimateText(totals), lateUnitsText(totals.movements), shortfallText(report)],
  tiles: (totals) => [
    ["Opening stock", number(unitsOf(totals, "opening")), "units"],
    ["Net change", change(unitsOf(totals, "closing") - unitsOf(totals, "opening")) || "0", "units"],
    ["Closing stock", number(unitsOf(totals, "closing")), "units"],
  ],
  charts: ({ totals }) => [
    ["Movements by cause", causeBars(totals)],
    ["Adjustments by reason", reasonBars(totals)],
  ],
  columns: [
    itemColumn,
    warehouseColumn,
    column("Opening", "opening", {}),
    ...CAUSES.map(([figure, head]) =>
      column(head, figure, { quiet: true, show: (row) => change(unitsOf(row, figure)) }),
    ),
    column("Closing", "closing", { main: true }),
    column("Estimated", "estimatedLevels", {
      csv: "estimated",
      quiet: true,
      show: (row) => (unitsOf(row, "estimatedLevels") > 0 ? "yes" : ""),
    }),
    { head: "Name", csvOnly: true, value: (row) => row.name },
    {
      head: "Reasons",
      quiet: true,
      value: (row) =>
        (row.movements?.reasons ?? [])
          .map((units) => `${units.reason || "(other)"} ${reasonChanges(units)}`)
          .join(", "),
    },
    notForImportColumn,
    column("Late additions", "lateAdded", {
      csvLast: true,
      quiet: true,
      show: (row) => change(unitsOf(row, "lateAdded")),
    }),
    column("Late removals", "lateRemoved", { csvLast: true, quiet: true }),
    column("Lost in transit", "lostInTransit", { csvLast: true, quiet: true }),
  ],
};
