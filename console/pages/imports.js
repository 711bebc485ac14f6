// Uploading files of stock levels, items and counts, and undoing imports.
import { itemColumn } from "../columns.js";
import { el } from "../dom.js";
import { radioField } from "../forms/fields.js";
import { submitCountSheet } from "../imports/count_sheet.js";
import { FileForm } from "../imports/file_form.js";
import { filePicker } from "../imports/file_picker.js";
import { action, heading, mark, section } from "../page.js";
import { mayStockSome } from "../scope.js";
import { Table } from "../table.js";
import { importFile } from "../tasks/imports.js";
import { rememberedImports, undoImport } from "../tasks/undo.js";
import { name } from "../words.js";

/** @param {import('../tasks/undo.js').Import} made */
function undoCell(made) {
  if (made.isFinal) {
    return mark("no undo");
  }
  return made.undone ? mark("undone") : action("Undo", "", () => undoImport(made));
}

/** @type {import('../table.js').Column<import('../tasks/undo.js').Import>[]} */
const importColumns = [
  { head: "File", main: "long", value: (made) => made.title, show: (made) => name(made.title) },
  { head: "Time", kind: "time", value: (made) => made.at },
  { head: "Changes", kind: "number", value: (made) => made.changes },
  {
    head: "Import id",
    value: (made) => (made.isFinal ? "" : made.importId),
    show: (made) => !made.isFinal && el("code", {}, made.importId),
  },
  {
    head: "Undo",
    kind: "actions",
    main: true,
    value: (made) => String(made.undone),
    show: undoCell,
  },
];

/** @type {import('../table.js').Column<import('../tasks/imports.js').Leftover & {index: number}>[]} */
const leftoverColumns = [
  itemColumn,
  { head: "Row", kind: "number", main: true, value: (leftover) => leftover.line },
  { head: "Problem", value: (leftover) => leftover.problem },
];

/** @returns {import('../page.js').Page} */
export function importsPage() {
  if (!mayStockSome()) {
    const node = el("div", {}, heading("Import"), el("p", { class: "empty" }, "Not available with your role."));
    return { title: "Import", node, refresh: async () => {} };
  }
  const imports = new Table(
    "Imports",
    importColumns,
    (made) => made.importId,
    "No imports were made from this browser.",
  );
  const leftovers = new Table("Changes not applied", leftoverColumns, ({ index }) => String(index), "");
  const outcome = section("Changes not applied", [leftovers.saver], leftovers.node);
  const purposes = radioField("Content of the file", "purpose", [
    ["import", "Stock and items"],
    ["count", "Count sheet"],
  ]);

  /** @param {import('../tasks/imports.js').Leftover[]} rows */
  function showLeftovers(rows) {
    outcome.hidden = rows.length === 0;
    void leftovers.show(rows.map((row, index) => ({ ...row, index })));
  }

  /** @param {File} file */
  async function open(file) {
    const { value } = /** @type {HTMLInputElement} */ (purposes.querySelector(":checked"));
    const form = new FileForm(file, /** @type {import('../imports/upload.js').Purpose} */ (value));
    if (form.purpose === "count") {
      await submitCountSheet(form);
      return;
    }
    await form.read();
    importFile(form, showLeftovers);
  }

  const dropZone = filePicker(
    [
      el("h2", {}, "Import a file"),
      el(
        "p",
        {},
        "Use a CSV file or an Excel workbook (.xlsx) of up to 10,000 rows and 10,000 changes. A row's quantity, policy and name are one change each. You check the columns, and see a preview first.",
      ),
      purposes,
    ],
    open,
  );
  outcome.hidden = true;
  return {
    title: "Import",
    node: el(
      "div",
      {},
      heading("Import"),
      dropZone,
      outcome,
      section("Imports from this browser", [action("Undo by id", "u", () => undoImport())], imports.node),
    ),
    refresh: () => imports.show(rememberedImports()),
  };
}
