// A report: its filters, key figures, charts and rows. reports/kinds.js describes each.
import { CallError } from "../calls.js";
import { el, fill } from "../dom.js";
import { exportedAsShown, workbookCell } from "../exports.js";
import { filterForm, skuPrefixField, warehouseChoice } from "../filter.js";
import { warn } from "../notices.js";
import { action, heading, primaryAction, section } from "../page.js";
import { applySuggestions, countClass } from "../reports/actions.js";
import { basisChoice, basisOf, basisText, finalityText } from "../reports/basis.js";
import { DayChart, tile } from "../reports/charts.js";
import { kinds } from "../reports/kinds.js";
import { incompleteNotice, incompleteText, periodChoice, periodName, periodOf, periodText } from "../reports/period.js";
import { readReport, readReportRows, ReportTimeout } from "../reports/reader.js";
import { summaryOf } from "../reports/summary.js";
import { reportTabs } from "../reports/tabs.js";
import { mayStockSome, withinScope } from "../scope.js";
import { Selection } from "../selection.js";
import { currentStore } from "../store.js";
import { EXPORT_ADVICE, Table } from "../table.js";
import { elapsed, number } from "../words.js";
import { timeCell } from "../workbook.js";
import { valueReportPage } from "./value_report.js";

/** @typedef {import('../address.js').Address} Address */
/** @typedef {import('../messages.d.ts').GetReportResponse} Report */
/** @typedef {import('../messages.d.ts').ReportRow} Row */

const ROWS = 1000;
const MAX_EXPORTED_ROWS = 100000;
const USUAL_DAYS = 30;

/** @param {Row} row */
const rowKey = (row) => `${row.warehouse} ${row.countId || row.sku}`;

/** @param {object} request */
async function readForExport(request) {
  const report = await readReportRows(request, MAX_EXPORTED_ROWS);
  if (!report.isComplete) {
    warn(
      `Only the first ${number(report.rows.length)} rows were exported. Use `,
      el("code", {}, "holdfast report"),
      " to export all rows.",
    );
  }
  return report;
}

/**
 * @param {import('../reports/kinds.js').Kind} kind
 * @param {import('../reports/basis.js').Basis & {warehouse: number}} request
 * @param {Report} report with all rows that were read @param {Row[]} rows those that match the table's filter
 */
function describe(kind, request, report, rows) {
  const totals = kind.totalsOf?.(rows) ?? report.totals;
  const figures = exportedAsShown(kind.columns.filter((column) => column.kind === "number"));
  const isPartial = report.nextPageToken !== "";
  const summary = summaryOf(
    kind.title,
    [
      ["Period start", timeCell(report.since)],
      ["Period end", timeCell(report.until)],
    ],
    { ...request, ...withinScope(request), byOccurred: kind.isByOccurred || request.byOccurred },
    totals ? figures.map((column) => [`Total: ${column.head}`, workbookCell(column, totals)]) : [],
    [
      isPartial && `Only the first ${number(report.rows.length)} rows were exported.`,
      (isPartial || rows.length < report.rows.length) &&
        `The totals are those of ${kind.totalsOf ? "the exported rows" : "the whole report"}.`,
      incompleteText(report),
      request.cutOff && finalityText({ ...report, totals: kind.totalsOf?.(report.rows) }),
      ...((totals && kind.notices?.(totals, { ...report, rows })) ?? []),
    ],
  );
  return { period: periodName(report), summary };
}

/** @param {Address} address @param {() => void} again @returns {import('../page.js').Page} */
export function reportPage(address, again) {
  if (address.path[1] === "value") {
    return valueReportPage(address);
  }
  const name = Object.hasOwn(kinds, address.path[1] ?? "") ? address.path[1] : "best-sellers";
  const kind = kinds[name];
  const { query } = address;
  const request = () => ({
    kind: kind.kind,
    warehouse: currentStore(address),
    skuPrefix: query.get("sku") ?? "",
    ...(kind.days && Number(query.get("days") ?? kind.days) === kind.days ? {} : periodOf(address, USUAL_DAYS)),
    ...(kind.isByOccurred ? {} : basisOf(address, kind.hasCutOff)),
    ...kind.request?.(query),
  });
  /** @type {Selection<Row>} */
  const selection = new Selection(rowKey, (count) =>
    fill(apply, count > 0 ? `Apply ${number(count)} selected` : "Apply suggestions"),
  );
  const apply = primaryAction("Apply suggestions", "a", () => applySuggestions(request(), selection.rows, table));
  const task =
    name === "reorder" ? apply : name === "abc" && primaryAction("Open cycle count", "c", () => countClass(request()));
  const table = new Table(
    name,
    name === "reorder" ? [selection.column, ...kind.columns] : kind.columns,
    rowKey,
    "Nothing to show for this period.",
  );
  selection.follow(table);
  table.everything = async () => {
    const asked = request();
    const report = await readForExport(asked);
    table.describe = (rows) => describe(kind, asked, report, rows);
    return report.rows;
  };

  const filter = filterForm(address, again, [
    ...periodChoice(address, kind.days ?? USUAL_DAYS),
    warehouseChoice(address),
    ...(kind.isByOccurred ? [] : basisChoice(address, kind.hasCutOff)),
    ...(kind.controls?.(address) ?? []),
    ...skuPrefixField(address, again).nodes,
  ]);
  const [basis, period] = [el("span"), el("span")];
  const menu = reportTabs(address, name);
  const daily = kind.daily && new DayChart(kind.daily.series);
  const dailyCard = daily && section(kind.daily?.title, [], daily.node);
  const [status, tiles, charts] = [
    el("div", { role: "status" }),
    el("div", { class: "tiles" }),
    el("div", { class: "columns" }),
  ];
  const content = el(
    "div",
    { hidden: true },
    tiles,
    charts,
    section("All rows", [table.finder], name === "reorder" && selection.allBox, table.node),
  );
  /** @type {Report | undefined} */
  let shown;
  let shownRequest = "";
  let timedOutRequest = "";
  const retry = action("Try again", "", () => {
    timedOutRequest = "";
    again();
  });

  /** @param {Report} report @param {boolean} hasCutOff @param {AbortSignal} signal */
  async function show(report, hasCutOff, signal) {
    const which = `the first ${number(report.rows.length)} of ${number(report.rowCount)} rows`;
    table.setPartial(report.nextPageToken !== "" && { which, advice: EXPORT_ADVICE });
    await table.show(report.rows);
    signal.throwIfAborted(); // a newer refresh may have finished meanwhile
    shown = report;
    fill(period, periodText(report));
    const notices = (report.totals && kind.notices?.(report.totals, report)) ?? [];
    fill(
      status,
      incompleteNotice(report),
      hasCutOff && el("p", { class: report.isFinal ? "note" : "trouble warn" }, finalityText(report)),
      notices.map((text) => text && el("p", { class: "trouble warn" }, text)),
    );
    fill(
      tiles,
      report.totals && kind.tiles(report.totals, report).map(([label, value, note]) => tile(label).show(value, note)),
    );
    fill(
      charts,
      dailyCard,
      kind.charts(report, query).map(([title, chart]) => section(title, [], chart)),
    );
    content.hidden = false;
    daily?.show(report.days);
  }

  return {
    title: kind.title,
    node: el(
      "div",
      {},
      heading("Reports", table.saver, mayStockSome() && task),
      menu.node,
      el("div", { class: "toolbar" }, filter),
      el("p", { class: "note" }, kind.about, " ", basis, " ", period),
      status,
      content,
    ),
    async refresh(signal) {
      const asked = { ...request(), maxRows: ROWS };
      menu.update();
      fill(basis, basisText(kind.isByOccurred ? { byOccurred: true } : asked));
      if (JSON.stringify(asked) === timedOutRequest) {
        return;
      }
      timedOutRequest = "";
      if (JSON.stringify(asked) !== shownRequest) {
        fill(status, el("p", { class: "note busy" }, "Calculating… ", elapsed()));
        fill(period);
        shownRequest = "";
        shown = undefined;
      }
      try {
        const report = await readReport(asked, signal, kind.hasSeparateTotals);
        shownRequest = JSON.stringify(asked);
        if (report !== shown) {
          await show(report, asked.cutOff !== undefined, signal);
        }
      } catch (error) {
        const isTimeout = error instanceof ReportTimeout;
        if (!isTimeout && (!(error instanceof CallError) || error.isPassing)) {
          throw error;
        }
        timedOutRequest = isTimeout ? JSON.stringify(asked) : "";
        content.hidden = true;
        shownRequest = "";
        fill(
          status,
          el("p", { class: "trouble bad" }, `This report cannot be shown: ${error.message}.`, isTimeout && retry),
        );
      }
    },
  };
}
