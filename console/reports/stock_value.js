// Values the units on hand and in transit with a file of unit costs, which the ledger does not store.
import { CallError } from "../calls.js";
import { itemColumn, warehouseColumn } from "../columns.js";
import { el, fill } from "../dom.js";
import { notForImportColumn } from "../exports.js";
import { Slip } from "../forms/fields.js";
import { ledgerNow } from "../live.js";
import { primaryAction, section } from "../page.js";
import { readAll } from "../paging.js";
import { mayRead, withinScope } from "../scope.js";
import { currentStore } from "../store.js";
import { Table } from "../table.js";
import { keyText } from "../tasks/levels.js";
import { counted, dayText, fullTimeText } from "../words.js";
import { timeCell } from "../workbook.js";
import { basisOf, basisText, finalityText } from "./basis.js";
import { readInTransit } from "./in_transit.js";
import { costText, exactMoney, millionthsOf, moneyCell, moneyText } from "./money.js";
import { estimateText, movementTotals } from "./movements.js";
import { periodOf } from "./period.js";
import { readReportRows, ReportTimeout } from "./reader.js";
import { summaryOf } from "./summary.js";

/** @typedef {{sku: string, warehouse: number, onHand: number, shortfall: number}} Level */
/** @typedef {Level & {inTransit: number, cost?: bigint, value?: bigint, shortfallValue?: bigint, transitValue?: bigint}} Valued */
/** `until` is the end of a past period. @typedef {import('./basis.js').Basis & {warehouse: number, skuPrefix: string, until?: string}} Request */
/** @typedef {{levels: Level[], isComplete: boolean, at: number, report?: import('../messages.d.ts').GetReportResponse, notes: (string | false | undefined)[]}} Quantities */
/** @typedef {import('../table.js').Column<Valued>} Column */

const MAX_LEVELS = 100000;

/** @param {string} head @param {'cost' | 'value' | 'shortfallValue' | 'transitValue'} part @param {Partial<Column>} [more] @returns {Column} */
function moneyColumn(head, part, more) {
  /** @template T @param {(amount: bigint) => T} format @returns {(row: Valued) => T | undefined} */
  const ifKnown = (format) => (row) => (row[part] === undefined ? undefined : format(row[part]));
  return {
    head,
    kind: "number",
    value: ifKnown(exactMoney),
    text: ifKnown(Number),
    show: ifKnown(part === "cost" ? costText : moneyText),
    cell: ifKnown(moneyCell),
    ...more,
  };
}

/** @type {Column[]} */
const columns = [
  itemColumn,
  warehouseColumn,
  { head: "On hand", kind: "number", value: (row) => row.onHand },
  moneyColumn("Unit cost", "cost"),
  moneyColumn("Value", "value", { main: true }),
  notForImportColumn,
  { head: "Shortfall", kind: "number", csvLast: true, quiet: true, value: (row) => row.shortfall },
  moneyColumn("Shortfall value", "shortfallValue", { csvLast: true, quiet: true }),
  { head: "In transit", kind: "number", csvLast: true, quiet: true, value: (row) => row.inTransit },
  moneyColumn("Transit value", "transitValue", { csv: "In transit value", csvLast: true, quiet: true }),
];

/** A period that has not ended is valued now. @param {import('../address.js').Address} address @returns {Request} */
function requestOf(address) {
  const { query } = address;
  const place = withinScope({ warehouse: currentStore(address), skuPrefix: query.get("sku") ?? "" });
  const { until } = periodOf(address, 1);
  return until && Date.parse(until) <= ledgerNow() ? { ...place, ...basisOf(address, true), until } : place;
}

/** @param {Request} request @returns {Promise<Quantities>} */
async function currentQuantities(request) {
  const at = ledgerNow();
  const { rows, next } = await readAll("ListStock", "stocks", { ...request, retiredToo: true }, MAX_LEVELS);
  return { levels: rows, isComplete: next === "", at, notes: [] };
}

/** The closings of the movement report, so that the two reports agree. @param {Request} request @param {number} at the period's last millisecond @returns {Promise<Quantities>} */
async function closingQuantities(request, at) {
  const since = new Date(at).toISOString();
  const report = await readReportRows({ ...request, kind: "REPORT_KIND_MOVEMENTS", since }, MAX_LEVELS);
  const totals = movementTotals(report.rows);
  const levels = report.rows.map(({ sku, warehouse, movements }) => {
    const closing = Number(movements?.closing ?? 0);
    return { sku, warehouse, onHand: Math.max(0, closing), shortfall: Math.max(0, -closing) };
  });
  return { levels, isComplete: report.isComplete, at, report: { ...report, totals }, notes: [estimateText(totals)] };
}

/** @param {Request} request @param {Quantities['report']} report @param {import('./in_transit.js').Transit} transit */
function transitNotes({ cutOff }, report, { levels, isKnown, isIncomplete }) {
  const lacksTransit = !isKnown || isIncomplete;
  return [
    cutOff &&
      report &&
      (report.isFinal && lacksTransit ? "Not final: units in transit may be missing." : finalityText(report)),
    !isKnown && "Units in transit are left out, because your roles do not cover both ends of a transfer.",
    isIncomplete &&
      "The units in transit may be incomplete: a transfer of that time has been purged, its reference was reused, or it was received in a warehouse that you may not see.",
    levels.some(({ units }) => units < 0) &&
      "Negative units in transit were received before the date of their shipment, and are on hand in both warehouses.",
  ];
}

/** @param {Request} request @param {import('../imports/upload.js').CostRow[]} costs */
async function valuation(request, costs) {
  const past = request.until ? Date.parse(request.until) - 1 : undefined;
  const { levels, isComplete, at, report, notes } = await (past
    ? closingQuantities(request, past)
    : currentQuantities(request));
  if (!isComplete) {
    throw new Slip(`There are more than ${counted(MAX_LEVELS, "stock level")}. Use the command holdfast report value.`);
  }
  const transit = await readInTransit({ ...request, at: past });
  const merged = new Map(levels.map((level) => [keyText(level), { ...level, inTransit: 0 }]));
  for (const { units, ...key } of transit.levels) {
    merged.set(keyText(key), { ...key, onHand: 0, shortfall: 0, ...merged.get(keyText(key)), inTransit: units });
  }
  const costOf = new Map(costs.map(({ sku, cost }) => [sku, millionthsOf(cost)]));
  const rows = [...merged.values()]
    .filter(({ onHand, shortfall, inTransit }) => onHand > 0 || shortfall > 0 || inTransit !== 0)
    .map(({ sku, warehouse, onHand, shortfall, inTransit }) => {
      const cost = costOf.get(sku);
      const [value, shortfallValue, transitValue] = [onHand, shortfall, inTransit].map((units) =>
        cost === undefined ? undefined : cost * BigInt(units),
      );
      return { sku, warehouse, onHand, shortfall, inTransit, cost, value, shortfallValue, transitValue };
    });
  return { rows, at, notes: [...transitNotes(request, report, transit), ...notes] };
}

/** @param {Valued[]} rows @param {'value' | 'shortfallValue' | 'transitValue'} part */
const valueOf = (rows, part) => rows.reduce((sum, row) => sum + (row[part] ?? 0n), 0n);

/** @param {Valued[]} rows @param {'onHand' | 'shortfall' | 'inTransit'} part */
const unitsOf = (rows, part) => rows.reduce((sum, row) => sum + row[part], 0);

/** What the total leaves out. @param {Valued[]} rows */
function omissions(rows) {
  const unknown = rows.filter(({ cost }) => cost === undefined).length;
  const shortfall = unitsOf(rows, "shortfall");
  return [
    unknown > 0 && `It leaves out ${counted(unknown, "stock level")} without a cost.`,
    shortfall > 0 &&
      `It is not reduced by a shortfall of ${counted(shortfall, "unit")}, worth ${moneyText(valueOf(rows, "shortfallValue"))}.`,
    !mayRead("", 0) && "It covers only the stock that your roles allow.",
  ];
}

/** @param {Valued[]} rows */
function totalText(rows) {
  const [onHand, inTransit] = [valueOf(rows, "value"), valueOf(rows, "transitValue")];
  const transit =
    rows.some((row) => row.inTransit !== 0) &&
    `With ${counted(unitsOf(rows, "inTransit"), "unit")} in transit, worth ${moneyText(inTransit)}, it is ${moneyText(onHand + inTransit)}.`;
  return [`The total on hand is ${moneyText(onHand)}.`, transit, ...omissions(rows)].filter(Boolean).join(" ");
}

/** @param {Request} request @param {Awaited<ReturnType<typeof valuation>>} valued @param {Valued[]} rows those that are exported */
function describe(request, { at, notes }, rows) {
  /** @type {import('../workbook.js').Fact[]} */
  const totals = [
    ["Total: On hand", unitsOf(rows, "onHand")],
    ["Total: Value", moneyCell(valueOf(rows, "value"))],
    ["Total: Shortfall", unitsOf(rows, "shortfall")],
    ["Total: Shortfall value", moneyCell(valueOf(rows, "shortfallValue"))],
    ["Total: In transit", unitsOf(rows, "inTransit")],
    ["Total: Transit value", moneyCell(valueOf(rows, "transitValue"))],
  ];
  const summary = summaryOf("Value", [["As of", timeCell(at)]], request, totals, [totalText(rows), ...notes]);
  return { period: dayText(at), summary };
}

/**
 * A card that shows how the file is read, and then the values. `update` calculates them again for a changed address.
 * @param {import('../imports/file_form.js').FileForm} form has read its file @param {import('../address.js').Address} address
 */
export function stockValueSection(form, address) {
  const table = new Table("Stock value", columns, keyText, "Nothing is on hand.");
  const problem = el("p", { class: "told", role: "alert" });
  const result = el("div");
  /** The newest calculation. The results of earlier ones are dropped. @type {Request | undefined} */
  let latest;
  const calculate = async () => {
    const request = requestOf(address);
    latest = request;
    fill(problem);
    fill(result, el("p", { class: "note busy" }, "Calculating…"));
    try {
      const valued = await valuation(request, (await form.rows()).costs ?? []);
      if (latest === request) {
        await table.show(valued.rows);
      }
      if (latest === request) {
        const texts = [totalText(valued.rows), `As of ${fullTimeText(valued.at)}.`, ...valued.notes];
        table.describe = (rows) => describe(request, valued, rows);
        fill(
          result,
          el("p", { class: "toolbar", role: "status" }, texts.filter(Boolean).join(" "), table.saver),
          request.until && el("p", { class: "note" }, basisText(request)),
          table.node,
        );
      }
    } catch (error) {
      if (!(error instanceof Slip || error instanceof CallError || error instanceof ReportTimeout)) {
        throw error;
      }
      if (latest === request) {
        fill(result);
        fill(problem, error instanceof Slip ? error.message : `The value cannot be calculated: ${error.message}.`);
      }
    }
  };
  form.follow(() => fill(result));
  const node = section(
    `Stock value from ${form.file.name}`,
    [primaryAction("Calculate", "", calculate)],
    el("form", { class: "stack", onsubmit: (event) => event.preventDefault() }, problem, form.node),
    result,
  );
  return { node, update: () => void (latest && calculate()) };
}
