// Values the units on hand with a file of unit costs, which the ledger does not store. Amounts are exact, in millionths.
import { CallError } from "../calls.js";
import { itemColumn, warehouseColumn } from "../columns.js";
import { el, fill } from "../dom.js";
import { notForImportColumn } from "../exports.js";
import { Slip } from "../forms/fields.js";
import { ledgerNow } from "../live.js";
import { primaryAction, section } from "../page.js";
import { readAll } from "../paging.js";
import { mayRead } from "../scope.js";
import { Table } from "../table.js";
import { keyText } from "../tasks/levels.js";
import { counted, fullTimeText } from "../words.js";

/** @typedef {{sku: string, warehouse: number, onHand: number, cost?: bigint, value?: bigint}} Valued */

const DECIMALS = 6;
const MAX_LEVELS = 100000;

/** @param {string} cost such as "12.50" */
function millionthsOf(cost) {
  const [whole, fraction = ""] = cost.split(".");
  return BigInt(whole + fraction.padEnd(DECIMALS, "0"));
}

/** With two decimals, or more if they are needed. @param {bigint | undefined} amount */
function moneyText(amount) {
  const digits = amount?.toString().padStart(DECIMALS + 1, "0");
  return digits && `${digits.slice(0, -DECIMALS)}.${digits.slice(-DECIMALS)}`.replace(/0{1,4}$/, "");
}

/** @param {string} head @param {'cost' | 'value'} part @returns {import('../table.js').Column<Valued>} */
const moneyColumn = (head, part) => ({
  head,
  kind: "number",
  main: part === "value",
  value: (row) => moneyText(row[part]),
  text: (row) => (row[part] === undefined ? undefined : Number(row[part])),
  show: (row) => moneyText(row[part]),
});

/** @type {import('../table.js').Column<Valued>[]} */
const columns = [
  itemColumn,
  warehouseColumn,
  { head: "On hand", kind: "number", value: (row) => row.onHand },
  moneyColumn("Unit cost", "cost"),
  moneyColumn("Value", "value"),
  notForImportColumn,
];

/** @param {import('../imports/upload.js').CostRow[]} costs @returns {Promise<Valued[]>} */
async function valuedLevels(costs) {
  const costOf = new Map(costs.map(({ sku, cost }) => [sku, millionthsOf(cost)]));
  /** @type {{rows: import('../messages.d.ts').Stock[], next: string}} */
  const { rows, next } = await readAll("ListStock", "stocks", { retiredToo: true }, MAX_LEVELS);
  if (next !== "") {
    throw new Slip(`There are more than ${counted(MAX_LEVELS, "stock level")}. Use the command holdfast report value.`);
  }
  return rows
    .filter(({ onHand }) => onHand > 0)
    .map(({ sku, warehouse, onHand }) => {
      const cost = costOf.get(sku);
      return { sku, warehouse, onHand, cost, value: cost === undefined ? undefined : cost * BigInt(onHand) };
    });
}

/** @param {Valued[]} levels @param {number} when */
function totalText(levels, when) {
  const total = levels.reduce((sum, { value = 0n }) => sum + value, 0n);
  const unknown = levels.filter(({ cost }) => cost === undefined).length;
  const omission = unknown > 0 ? ` It leaves out ${counted(unknown, "stock level")} without a cost.` : "";
  const scope = mayRead("", 0) ? "" : " It covers only the stock that your roles allow.";
  return `The total is ${moneyText(total)}, without units in transit.${omission}${scope} As of ${fullTimeText(when)}.`;
}

/** A card that shows how the file is read, and then the values. @param {import('../imports/file_form.js').FileForm} form has read its file */
export function stockValueSection(form) {
  const table = new Table("Stock value", columns, keyText, "Nothing is on hand.");
  const problem = el("p", { class: "told", role: "alert" });
  const result = el("div");
  const calculate = async () => {
    fill(problem);
    try {
      const when = ledgerNow();
      const levels = await valuedLevels((await form.rows()).costs ?? []);
      await table.show(levels);
      fill(result, el("p", { class: "toolbar", role: "status" }, totalText(levels, when), table.saver), table.node);
    } catch (error) {
      if (!(error instanceof Slip || error instanceof CallError)) {
        throw error;
      }
      fill(problem, error.message);
    }
  };
  form.follow(() => fill(result));
  return section(
    `Stock value from ${form.file.name}`,
    [primaryAction("Calculate", "", calculate)],
    el("form", { class: "stack", onsubmit: (event) => event.preventDefault() }, problem, form.node),
    result,
  );
}
