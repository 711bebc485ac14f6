// The exports of a table: a workbook, CSV that follows the screen, and CSV that keeps its released headers and values.
import { csvFile, sheet } from "./csv.js";
import { fullTimeText } from "./words.js";
import { timeCell, workbook } from "./workbook.js";

/** @template Row @typedef {import('./table.js').Column<Row>} Column */

/** Keeps an import from reading a table as a stock list (cluster/commands/import/guards/own_views.c). @type {Column<any>} */
export const notForImportColumn = {
  head: "not_for_import",
  csvOnly: true,
  csvLast: true,
  value: () => "",
  asShown: [{ head: "not_for_import", value: () => "" }],
};

/** An amount such as "12000000.00" must not be guarded like an id. @template Row @param {Column<Row>} column @param {Row} row */
function csvValue({ kind, value }, row) {
  const content = value(row);
  const isFigure = kind === "number" && typeof content === "string" && /^-?\d+(\.\d+)?$/.test(content);
  return isFigure ? { digits: content } : content;
}

/** Numbers stay numbers, and times are local, so that a spreadsheet can calculate with both. @template Row @param {Column<Row>} column @param {Row} row */
function shownCell(column, row) {
  const { kind, value, text = value } = column;
  if (kind === "number") {
    return csvValue(column, row);
  }
  const content = text(row);
  return kind === "time" && content ? fullTimeText(content) : content;
}

/** @template Row @param {Column<Row>} column @param {Row} row @returns {import('./workbook.js').Cell} */
export function workbookCell({ kind, value, text = value, cell }, row) {
  if (cell) {
    return cell(row);
  }
  return kind === "number" ? value(row) : kind === "time" ? timeCell(text(row)) : text(row);
}

/** @template Row @param {Column<Row>[]} columns */
export function exportedAsShown(columns) {
  const shown = columns.filter(({ csvOnly, kind }) => !csvOnly && kind !== "actions");
  const added = columns.filter(({ csvOnly, asShown }) => csvOnly && asShown);
  return [...shown, ...added].flatMap((column) => column.asShown ?? column);
}

/**
 * It also has the columns that the screen hides while they are empty, so that they do not depend on the data.
 * @template Row @param {Column<Row>[]} all @param {Row[]} rows @param {import('./workbook.js').Fact[]} summary
 */
export function workbookOf(all, rows, summary) {
  const columns = exportedAsShown(all);
  return workbook(
    columns.map(({ head }) => head),
    rows.map((row) => columns.map((column) => workbookCell(column, row))),
    summary,
  );
}

/** @template Row @param {Column<Row>[]} visible @param {Row[]} rows */
export function sheetAsShown(visible, rows) {
  const columns = exportedAsShown(visible);
  const cells = rows.map((row) => columns.map((column) => shownCell(column, row)));
  return csvFile(
    sheet(
      columns.map(({ head }) => head),
      cells,
    ),
  );
}

/** @template Row @param {Column<Row>[]} all @param {Row[]} rows */
export function sheetForPrograms(all, rows) {
  const exported = all.filter(({ csv }) => csv !== null);
  const columns = [...exported.filter(({ csvLast }) => !csvLast), ...exported.filter(({ csvLast }) => csvLast)];
  const heads = columns.map(({ csv, head }) => (csv ?? head).toLowerCase().replaceAll(" ", "_"));
  const cells = rows.map((row) => columns.map((column) => csvValue(column, row)));
  return csvFile(sheet(heads, cells));
}

/** Gives a file to the browser as a download. @param {string} name @param {Blob} file */
export function save(name, file) {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(file);
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60000);
}
