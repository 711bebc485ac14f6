// The warnings that the ledger returns with a successful command.
import { stockHref } from "./address.js";
import { el } from "./dom.js";
import { inWarehouse } from "./warehouse_names.js";
import { counted, name, nameText, number } from "./words.js";

/** @typedef {import('./dom.js').Child} Child */
/** @typedef {import('./messages.d.ts').FailedLine} FailedLine */

const MAX_LINES_SHOWN = 20;

/** What is wrong with a stock level that a successful command lists. @param {FailedLine} line */
export function warningText({ reason, requested, available }) {
  switch (reason) {
    case "INSUFFICIENT_STOCK":
      return "overcommitted, because orders have reserved more than is sellable";
    case "LIMIT_EXCEEDED":
      return `only ${number(available)} of ${counted(requested, "unit")} restocked, because no sale or count accounts for the others; count it`;
    default:
      return "not restored, because another report came between or its history was purged; count it";
  }
}

/** The ledger's message, if it says more than that the command succeeded. @param {{message: string}} result */
export function noteOf({ message }) {
  return message !== "" && message !== "done" && `Note: ${message}.`;
}

/** Names the lots that the ledger chose by itself. @param {import('./calls.js').Outcome} outcome */
export function assumedLotsText(outcome) {
  const assumed = (outcome.results ?? [outcome]).flatMap(({ lots }) => lots).filter((units) => units?.assumed);
  const names = [...new Set(assumed.map(({ sku, lot }) => `${nameText(lot)} of ${nameText(sku)}`))];
  const end = names.length > MAX_LINES_SHOWN ? ", …" : ".";
  return names.length > 0 && ` Assumed lots: ${names.slice(0, MAX_LINES_SHOWN).join(", ")}${end}`;
}

/** Empty if the command has none. @param {import('./calls.js').Outcome} outcome @returns {Child[]} */
export function warningsOf(outcome) {
  const results = (outcome.results ?? [outcome]).filter(({ verdict }) => verdict === "OK");
  const lines = results.flatMap(({ failedLines }) => failedLines);
  const marks = results.reduce((sum, { removedMarks }) => sum + Number(removedMarks), 0);
  return [
    ...lines
      .slice(0, MAX_LINES_SHOWN)
      .flatMap((line) => [
        " ",
        el("a", { href: stockHref(line.sku, line.warehouse) }, name(line.sku)),
        `${inWarehouse(line.warehouse)}: ${warningText(line)}.`,
      ]),
    lines.length > MAX_LINES_SHOWN &&
      ` ${counted(lines.length - MAX_LINES_SHOWN, "more stock level needs", "more stock levels need")} attention.`,
    marks > 0 &&
      ` Fewer units were found than were damaged or in inspection, so those were reduced by ${number(marks)}.`,
  ].filter(Boolean);
}
