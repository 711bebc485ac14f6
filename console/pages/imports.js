// Importing sheets, and undoing imports.
import { itemColumn } from "../columns.js";
import { el, fill } from "../dom.js";
import { Slip } from "../forms/fields.js";
import { readSheet } from "../forms/sheet.js";
import { action, heading, mark, primaryAction, section } from "../page.js";
import { Table } from "../table.js";
import { importSheet } from "../tasks/imports.js";
import { rememberedImports, undoImport } from "../tasks/undo.js";
import { name } from "../words.js";

/** @type {import('../table.js').Column<import('../tasks/undo.js').Import>[]} */
const importColumns = [
  { head: "File", main: "long", value: (made) => made.title, show: (made) => name(made.title) },
  { head: "Time", kind: "time", value: (made) => made.at },
  { head: "Changes", kind: "number", value: (made) => made.changes },
  { head: "Import id", value: (made) => made.importId, show: (made) => el("code", {}, made.importId) },
  {
    head: "Undo",
    kind: "actions",
    main: true,
    value: (made) => String(made.undone),
    show: (made) => (made.undone ? mark("undone") : action("Undo", "", () => undoImport(made))),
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
  const imports = new Table(
    "Imports",
    importColumns,
    (made) => made.importId,
    "No imports were made from this browser.",
  );
  const leftovers = new Table("Changes not applied", leftoverColumns, ({ index }) => String(index), "");
  const outcome = section("Changes not applied", [leftovers.saver], leftovers.node);
  const problem = el("p", { class: "told", role: "alert" });
  const picker = el("input", {
    type: "file",
    accept: ".csv,.tsv,.txt,text/csv",
    hidden: true,
    onchange: () => take(picker.files?.[0]),
  });

  /** @param {File | undefined} file */
  async function take(file) {
    fill(problem);
    try {
      if (file) {
        importSheet(file.name, await readSheet(file), (rows) => {
          outcome.hidden = rows.length === 0;
          void leftovers.show(rows.map((row, index) => ({ ...row, index })));
        });
      }
    } catch (error) {
      fill(
        problem,
        error instanceof Slip ? error.message : `The file could not be read: ${/** @type {Error} */ (error).message}`,
      );
    }
    picker.value = ""; // so that the same file can be chosen again
  }

  const dropZone = el(
    "div",
    {
      class: "card drop",
      ondragover: (event) => event.preventDefault(),
      ondrop: (event) => (event.preventDefault(), take(event.dataTransfer.files[0])),
    },
    el("h2", {}, "Import a CSV sheet"),
    el(
      "p",
      {},
      "Update quantities, policies, names and barcodes for up to 10,000 rows. You choose the columns, and see a preview first.",
    ),
    primaryAction("Choose a file", "n", () => picker.click()),
    el("small", {}, "or drop it here"),
    picker,
    problem,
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
