// The console's words for the fields, options and messages of the holdfast command.
import { word } from "../words.js";
import { splitEntry } from "./choices.js";

/** The fields that always have a choice of column, if the layout has them. @type {Record<string, string>} */
export const FIELD_LABELS = {
  sku: "SKU",
  warehouse: "Warehouse",
  on_hand: "On hand",
  lot: "Lot",
  expires: "Expiry date",
  item_name: "Item name",
  barcode: "Barcode",
  low_stock_threshold: "Low-stock threshold",
  safety_stock: "Safety stock",
  backorder_limit: "Backorder limit",
  counted: "Counted",
  counted_at: "Counted at",
  unit_cost: "Unit cost",
};

/** @param {string} text */
const capitalized = (text) => text.charAt(0).toUpperCase() + text.slice(1);

/** @param {string} field */
export const fieldLabel = (field) => FIELD_LABELS[field] ?? capitalized(word(field));

/**
 * An option under "More options": a flag, a choice, or free text.
 * @typedef {object} Setting
 * @property {string} option
 * @property {string} label
 * @property {boolean} [isFlag]
 * @property {Record<string, string>} [choices] the text of each value
 * @property {string} [example]
 * @property {boolean} [stockOnly]
 */

/** @type {Setting[]} */
export const SETTINGS = [
  { option: "sheet", label: "Sheet of the workbook", example: "Sheet1" },
  { option: "encoding", label: "Encoding", example: "gbk, cp1252" },
  { option: "decimal", label: "Decimal mark", choices: { point: "Point: 1,250.5", comma: "Comma: 1.250,5" } },
  { option: "dates", label: "Dates", choices: { "day-first": "Day first", "month-first": "Month first" } },
  { option: "zone", label: "Time zone", example: "UTC, +08:00" },
  { option: "columns", label: "Columns, if there is no header", example: "sku,on_hand" },
  { option: "location", label: "Warehouses of locations", example: "North=1,South=2" },
  { option: "skip-rows", label: "Rows to skip, by SKU", example: "Total" },
  {
    option: "net-of",
    label: "A feed's quantities",
    stockOnly: true,
    choices: {
      none: "Include all units on hand",
      confirmed: "Leave out confirmed orders",
      backordered: "Leave out confirmed orders and backorders",
      unsellable: "Leave out unsellable units",
      "confirmed,unsellable": "Leave out confirmed orders and unsellable units",
      "backordered,unsellable": "Leave out orders, backorders and unsellable units",
    },
  },
  { option: "by-lot", label: "Read by lot", isFlag: true },
  { option: "date-as-lot", label: "Use expiry dates as lot names", isFlag: true },
  { option: "sum-duplicates", label: "Add up rows with the same SKU", isFlag: true },
  { option: "skip-empty", label: "Skip empty quantities", isFlag: true },
  { option: "skip-no-sku", label: "Skip rows without a SKU", isFlag: true },
  { option: "exact-ids", label: "Read SKUs exactly as written", isFlag: true },
  { option: "unquoted", label: "Read quotes as ordinary characters", isFlag: true },
  { option: "negative-as-zero", label: "Import negative quantities as 0", isFlag: true, stockOnly: true },
  { option: "round-down", label: "Round fractions down", isFlag: true, stockOnly: true },
  {
    option: "zero-unsellable",
    label: "Import expired, blocked and out-of-stock rows as 0",
    isFlag: true,
    stockOnly: true,
  },
  { option: "keep-unassigned", label: "Import rows that look like subtotals of lots", isFlag: true, stockOnly: true },
  { option: "restore-skus", label: "Read SKUs as they were exported", isFlag: true, stockOnly: true },
  { option: "marks", label: "Read damaged and inspection units", isFlag: true, stockOnly: true },
];

/** @param {string} entry such as "sku=Article" */
function mappingText(entry) {
  const [field, heading] = splitEntry(entry);
  return `“${heading}” as ${fieldLabel(field)}`;
}

/** The label of a remedy's button. @param {import('./upload.js').Remedy} remedy */
export function remedyLabel({ option, value = "" }) {
  switch (option) {
    case "map":
      return `Read ${value.split(",").map(mappingText).join(" and ")}`;
    case "ignore":
      return `Ignore “${value}”`;
    case "skip-rows":
      return `Skip “${value}”`;
    case "encoding":
      return `Read as ${value.toUpperCase()}`;
    case "sheet":
      return `Read the sheet “${value}”`;
    case "empty-warehouse":
      return "Use the warehouse of the row above";
    default: {
      const { label = `--${option}`, choices = {} } = SETTINGS.find((each) => each.option === option) ?? {};
      return value === "" ? label : `${label}: ${(choices[value] ?? value).toLowerCase()}`;
    }
  }
}

/** A cell or heading in double quotes, or a word that is quoted for the shell. */
const QUOTED = /(?<=^|[\s=(])(?:".*?"|\$?'(?:[^']|'\\'')*')(?=$|[\s,;:.)])/g;

/** Hides quoted text, so that it is not mistaken for advice. Positions stay the same. @param {string} text */
const masked = (text) => text.replace(QUOTED, (quoted) => "_".repeat(quoted.length));

/** @param {string} text */
export function withoutAdvice(text) {
  const outline = masked(text);
  if (outline.includes('"')) {
    return text; // a cell has quotes of its own, so its end is unknown
  }
  const [problem, ...advice] = outline.split("; ");
  const kept = [text.slice(0, problem.replace(/( without|, because of) --[a-z].*/, "").length)];
  let start = problem.length + 2;
  for (const clause of advice) {
    if (!/(^|\s)--[a-z]|: holdfast /.test(clause)) {
      kept.push(text.slice(start, start + clause.length));
    }
    start += clause.length + 2;
  }
  return kept.join("; ");
}

/**
 * A message as a sentence, without the file's name. Its clauses are separated by semicolons. Those that advise an
 * option of the command line are left out, because the console offers that option as a control.
 * @param {string} message @param {string} fileName
 */
export function sentenceOf(message, fileName) {
  const text = message.startsWith(`${fileName}: `) ? message.slice(fileName.length + 2) : message;
  const kept = withoutAdvice(text).replace(/\\x[89a-f][\da-f]/g, "\ufffd"); // bytes in another encoding
  return `${kept.startsWith(fileName) ? kept : capitalized(kept)}.`;
}
