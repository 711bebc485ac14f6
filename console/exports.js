// The two CSV exports of a table: one follows the screen, and the other keeps its released headers and values.
import { sheet } from "./csv.js";
import { fullTimeText } from "./words.js";

/** @template Row @typedef {import('./table.js').Column<Row>} Column */

/** Keeps an import from reading a table as a stock list (cluster/commands/import/guards/own_views.c). @type {Column<any>} */
export const notForImportColumn = {
  head: "not_for_import",
  csvOnly: true,
  csvLast: true,
  value: () => "",
  asShown: [{ head: "not_for_import", value: () => "" }],
};

/** Numbers stay numbers, and times are local, so that a spreadsheet can calculate with both. @template Row @param {Column<Row>} column @param {Row} row */
function shownCell({ kind, value, text = value }, row) {
  const content = kind === "number" ? value(row) : text(row);
  return kind === "time" && content ? fullTimeText(content) : content;
}

/** @template Row @param {Column<Row>[]} visible @param {Row[]} rows */
export function sheetAsShown(visible, rows) {
  const columns = visible.filter(({ kind }) => kind !== "actions").flatMap((column) => column.asShown ?? column);
  return sheet(
    columns.map(({ head }) => head),
    rows.map((row) => columns.map((column) => shownCell(column, row))),
  );
}

/** @template Row @param {Column<Row>[]} all @param {Row[]} rows */
export function sheetForPrograms(all, rows) {
  const exported = all.filter(({ csv }) => csv !== null);
  const columns = [...exported.filter(({ csvLast }) => !csvLast), ...exported.filter(({ csvLast }) => csvLast)];
  return sheet(
    columns.map(({ csv, head }) => (csv ?? head).toLowerCase().replaceAll(" ", "_")),
    rows.map((row) => columns.map(({ value }) => value(row))),
  );
}
