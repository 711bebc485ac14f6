// What each report shows. The node computes every number; these only choose and format them.
import { href } from "../address.js";
import { itemColumn, warehouseColumn } from "../columns.js";
import { el } from "../dom.js";
import { choice, select } from "../filter.js";
import { itemLabel } from "../items.js";
import { mark } from "../page.js";
import { inWarehouse } from "../warehouse_names.js";
import { counted, decimal, name, number, percent } from "../words.js";
import { barList, salesSeries } from "./charts.js";
import { movements } from "./movements.js";

/** @typedef {import('../address.js').Address} Address */
/** @typedef {import('../dom.js').Child} Child */
/** @typedef {import('../messages.d.ts').GetReportResponse} Report */
/** @typedef {import('../messages.d.ts').Int} Int */
/** @typedef {import('../messages.d.ts').ReportRow} Row */
/** @typedef {import('../table.js').Column<Row>} Column */

/**
 * @typedef {object} Kind
 * @property {string} title
 * @property {string} kind the API's name
 * @property {string} about how to read it
 * @property {number} [days] the node's default period, if that is to be used; default: the last 30 whole days
 * @property {boolean} [isByOccurred] it always goes by the time of occurrence, so there is no choice
 * @property {boolean} [hasSeparateTotals] its pages have no totals, which take another request
 * @property {boolean} [hasCutOff] by time of occurrence, it takes a cut-off
 * @property {(totals: Row, report: Report) => (string | false)[]} [notices] warnings above the figures
 * @property {(rows: Row[]) => Row} [totalsOf] adds up rows; needed with `hasSeparateTotals`
 * @property {(address: Address) => HTMLElement[]} [controls]
 * @property {(query: URLSearchParams) => object} [request] the fields that its controls set
 * @property {(totals: Row, report: Report) => [string, string, string?][]} tiles label, value, note
 * @property {{title: string, series: import('./charts.js').Series[]}} [daily]
 * @property {(report: Report, query: URLSearchParams) => [string, Child][]} charts title, chart
 * @property {Column[]} columns
 */

const BARS = 6;
/** Less would be printed as 0.0%. */
const MIN_SHOWN_RATE = 0.0005;

/** @type {Column[]} */
const skuColumns = [itemColumn, { head: "Name", csvOnly: true, value: (row) => row.name }];

/** @param {string} head @param {string} csv @param {(row: Row) => Int | undefined} value @param {Partial<Column>} [more] @returns {Column} */
const units = (head, csv, value, more) => ({
  head,
  csv,
  kind: "number",
  value: (row) => Number(value(row) ?? 0),
  ...more,
});

/**
 * @param {string} head @param {string} csv @param {(row: Row) => number | undefined} value
 * @param {(value: number) => string} format @param {Partial<Column>} [more] @returns {Column}
 */
function ratio(head, csv, value, format, more) {
  /** @param {Row} row */
  const show = (row) => (value(row) === undefined ? "" : format(value(row) ?? 0));
  /** @param {Row} row */
  const cell = (row) => {
    const figure = value(row);
    return figure === undefined ? undefined : format === percent ? { percent: figure } : { decimal: figure };
  };
  return {
    head,
    csv,
    kind: "number",
    value,
    show,
    cell,
    asShown: format === percent ? [{ head, value: show, cell }] : undefined,
    ...more,
  };
}

/** @param {Row[]} rows @param {(row: Row) => Int | undefined} value @param {(value: number) => string} format @param {number} [full] */
export function topBars(rows, value, format, full) {
  const bars = rows.slice(0, BARS).map((row) => ({
    label: el(
      "span",
      {},
      itemLabel(row.sku, row.warehouse),
      row.reorder && el("small", {}, inWarehouse(row.warehouse)),
    ),
    value: Number(value(row) ?? 0),
    text: format(Number(value(row) ?? 0)),
  }));
  return barList(bars, full);
}

/** @param {Int} part @param {Int} whole */
const shareOf = (part, whole) => (Number(whole) > 0 ? Number(part) / Number(whole) : 0);

/** @param {number} value */
const times = (value) => decimal(value, 2);

/** @param {Row} row */
const countLink = ({ countId }) => el("a", { href: href(["count", countId]) }, name(countId));

/** @param {Report} report @param {'skus' | 'netSold'} part */
function classBars({ classes }, part) {
  const total = classes.reduce((sum, each) => sum + Number(each[part]), 0);
  const bars = classes.map((each) => ({ label: `Class ${each.abcClass}`, value: shareOf(each[part], total) }));
  return barList(
    bars.map((bar) => ({ ...bar, text: percent(bar.value) })),
    1,
  );
}

/** @param {Row} row */
export const hasShortHistory = ({ reorder }) => Number(reorder?.shortHistoryLevels ?? 0) > 0;

/** @type {Record<string, Kind>} */
export const kinds = {
  "best-sellers": {
    title: "Best sellers",
    kind: "REPORT_KIND_BEST_SELLERS",
    about: "Units sold, net of returns.",
    tiles: (totals, { rowCount }) => [
      ["Net units sold", number(totals.netSold)],
      [
        "Units returned",
        number(totals.returned),
        `${percent(shareOf(totals.returned, totals.sold))} of ${number(totals.sold)} sold`,
      ],
      ["SKUs with sales or returns", number(rowCount)],
    ],
    daily: { title: "Sales over time", series: salesSeries },
    charts: ({ rows }) => [["Top sellers", topBars(rows, (row) => row.netSold, number)]],
    columns: [
      ...skuColumns,
      units("Net sold", "net_sold", (row) => row.netSold, { main: true }),
      units("Sold", "sold", (row) => row.sold),
      units("Returned", "returned", (row) => row.returned),
      units("Available now", "available", (row) => row.available),
    ],
  },
  turnover: {
    title: "Turnover",
    kind: "REPORT_KIND_TURNOVER",
    about:
      "Turnover is the net units sold in the period, divided by the average stock. Days of cover is how long the sellable units last at that rate.",
    controls: (address) => [
      choice(address, "order", "Order", [
        ["", "Fastest first"],
        ["slowest", "Slowest first"],
      ]),
    ],
    request: (query) => ({ ascending: query.get("order") === "slowest" }),
    tiles: (totals) => [
      ["Turnover", times(totals.turnover), "times in this period"],
      ["Days of cover", totals.daysOfCover === undefined ? "–" : decimal(totals.daysOfCover, 0)],
      ["Average on hand", decimal(totals.averageOnHand, 0), "units"],
    ],
    charts: ({ rows }, query) => [
      [query.has("order") ? "Slowest movers" : "Fastest movers", topBars(rows, (row) => row.turnover, times)],
      ["Their units on hand", topBars(rows, (row) => row.onHand, number)],
    ],
    columns: [
      ...skuColumns,
      ratio("Turnover", "turnover", (row) => row.turnover, times, { main: true }),
      ratio("Days of cover", "days_of_cover", (row) => row.daysOfCover, decimal),
      units("Net sold", "net_sold", (row) => row.netSold),
      ratio("Average on hand", "average_on_hand", (row) => row.averageOnHand, decimal),
      units("On hand", "on_hand", (row) => row.onHand),
    ],
  },
  abc: {
    title: "ABC",
    kind: "REPORT_KIND_ABC",
    about:
      "Class A has the SKUs that make the first 80% of the net units sold, B the next 15%, and C the rest. Count class A most often.",
    controls: (address) => [
      choice(address, "class", "Class", [
        ["", "All"],
        ["A", "A"],
        ["B", "B"],
        ["C", "C"],
      ]),
    ],
    request: (query) => ({ abcClass: query.get("class") ?? "" }),
    tiles: (_, { classes }) =>
      classes.map((each) => [
        `Class ${each.abcClass}`,
        counted(each.skus, "SKU"),
        `${counted(each.netSold, "unit")} sold`,
      ]),
    charts: (report) => [
      ["Share of SKUs", classBars(report, "skus")],
      ["Share of units sold", classBars(report, "netSold")],
    ],
    columns: [
      ...skuColumns,
      {
        head: "Class",
        csv: "abc_class",
        main: true,
        value: (row) => row.abcClass,
        show: (row) => mark(row.abcClass, row.abcClass === "A" ? "good" : ""),
      },
      units("Net sold", "net_sold", (row) => row.netSold, { main: true }),
      units("On hand", "on_hand", (row) => row.onHand),
    ],
  },
  reorder: {
    title: "Reorder",
    kind: "REPORT_KIND_REORDER",
    about:
      "Forecasts weekly demand from sales and backorders, without the days that were sold out. The suggested threshold covers the lead time, with a buffer for the chosen service level. Deliveries without an expected date are ignored.",
    days: 182,
    isByOccurred: true,
    notices: (totals) => [
      hasShortHistory(totals) &&
        `Too little history for ${counted(totals.reorder?.shortHistoryLevels ?? 0, "stock level")}: a forecast needs two weeks.`,
    ],
    controls: (address) => [
      el(
        "label",
        { class: "inline" },
        "Lead time in days",
        el("input", {
          name: "lead",
          type: "number",
          class: "number",
          min: 1,
          max: 365,
          value: address.query.get("lead") ?? 7,
        }),
      ),
      select(address, "service", "Service level", [
        ["0.9", "90% service level"],
        ["", "95% service level"],
        ["0.99", "99% service level"],
      ]),
      select(address, "buffer", "Buffer", [
        ["", "Buffer in the threshold"],
        ["safety", "Buffer as safety stock, withheld from sale"],
      ]),
    ],
    request: (query) => ({
      leadTime: `${Math.round(86400 * (Number(query.get("lead")) || 7))}s`,
      serviceLevel: Number(query.get("service")) || 0.95,
      keepSafetyStock: query.get("buffer") !== "safety",
    }),
    tiles: ({ reorder }, { rowCount }) => [
      ["Units to order now", number(reorder?.orderQuantity ?? 0)],
      ["Forecast demand", decimal(reorder?.weeklyForecast ?? 0, 0), "units per week"],
      [
        "Forecast error",
        decimal(reorder?.forecastError ?? 0),
        `units per week; “same as last week”: ${decimal(reorder?.lastWeekError ?? 0)}`,
      ],
      ["Stock levels with demand", number(rowCount)],
    ],
    charts: ({ rows }) => [
      [
        "Most urgent orders",
        topBars(
          rows.filter((row) => Number(row.reorder?.orderQuantity) > 0),
          (row) => row.reorder?.orderQuantity,
          number,
        ),
      ],
      [
        "Their forecast per week",
        topBars(
          rows.filter((row) => Number(row.reorder?.orderQuantity) > 0),
          (row) => row.reorder?.weeklyForecast,
          decimal,
        ),
      ],
    ],
    columns: [
      ...skuColumns,
      warehouseColumn,
      units("Order now", "order_quantity", (row) => row.reorder?.orderQuantity, {
        main: true,
        still: (row) => !row.reorder?.orderQuantity,
      }),
      ratio("Forecast per week", "weekly_forecast", (row) => row.reorder?.weeklyForecast, decimal, {
        show: (row) => (hasShortHistory(row) ? "Too little history" : decimal(row.reorder?.weeklyForecast ?? 0)),
      }),
      units("Available", "available", (row) => row.available),
      units("Incoming", "incoming", (row) => row.incoming, { quiet: true }),
      units("Safety stock", "safety_stock", (row) => row.reorder?.safetyStock),
      units("Suggested safety stock", "suggested_safety_stock", (row) => row.reorder?.suggestedSafetyStock),
      units("Threshold", "low_stock_threshold", (row) => row.reorder?.lowStockThreshold),
      units("Suggested threshold", "suggested_low_stock_threshold", (row) => row.reorder?.suggestedLowStockThreshold),
      units("Due in lead time", "incoming_due", (row) => row.reorder?.incomingDue, { quiet: true }),
    ],
  },
  accuracy: {
    title: "Accuracy",
    kind: "REPORT_KIND_ACCURACY",
    about: "The share of posted count lines that matched the ledger, including the movements that were booked late.",
    isByOccurred: true,
    tiles: ({ accuracy }) => [
      [
        "Accuracy",
        accuracy?.lines ? percent(accuracy.accuracy) : "–",
        `${number(accuracy?.exactLines ?? 0)} of ${counted(accuracy?.lines ?? 0, "line")} matched`,
      ],
      ["Units missing", number(accuracy?.unitsShort ?? 0)],
      ["Units found", number(accuracy?.unitsOver ?? 0)],
    ],
    charts: ({ rows }) => {
      const bars = rows.slice(0, BARS).map((row) => ({ label: countLink(row), value: row.accuracy?.accuracy ?? 0 }));
      return [
        [
          "Accuracy by count",
          barList(
            bars.map((bar) => ({ ...bar, text: percent(bar.value) })),
            1,
          ),
        ],
      ];
    },
    columns: [
      { head: "Count", csv: "count_id", main: "long", value: (row) => row.countId, show: countLink },
      warehouseColumn,
      ratio("Accuracy", "accuracy", (row) => row.accuracy?.accuracy, percent, { main: true }),
      units("Lines", "lines", (row) => row.accuracy?.lines),
      units("Matching lines", "exact_lines", (row) => row.accuracy?.exactLines),
      units("Units missing", "units_short", (row) => row.accuracy?.unitsShort),
      units("Units found", "units_over", (row) => row.accuracy?.unitsOver),
    ],
  },
  rates: {
    title: "Stock-outs and expiry",
    kind: "REPORT_KIND_RATES",
    about:
      "The stock-out rate is the share of the time with nothing available. The hold expiry rate is the share of held units whose hold expired.",
    tiles: (totals) => [
      ["Stock-out rate", percent(totals.stockOutRate)],
      [
        "Hold expiry rate",
        percent(totals.expiryRate),
        `${number(totals.expiredUnits)} of ${counted(totals.endedHoldUnits, "held unit")}`,
      ],
      ["Sold out now", number(totals.soldOutLevels), `of ${counted(totals.stockLevels, "stock level")}`],
    ],
    daily: { title: "Expired holds over time", series: [{ label: "expired", value: (day) => day.expiredUnits }] },
    charts: ({ rows }) => [
      [
        "Longest stock-outs",
        topBars(
          rows.filter((row) => row.stockOutRate >= MIN_SHOWN_RATE),
          (row) => row.stockOutRate,
          percent,
          1,
        ),
      ],
    ],
    columns: [
      ...skuColumns,
      ratio("Stock-out rate", "stock_out_rate", (row) => row.stockOutRate, percent, { main: true }),
      ratio("Hold expiry rate", "expiry_rate", (row) => row.expiryRate, percent, { main: true }),
      units("Expired units", "expired_units", (row) => row.expiredUnits),
      units("Units in ended holds", "ended_hold_units", (row) => row.endedHoldUnits),
      units("Available now", "available", (row) => row.available),
    ],
  },
  movements,
};
