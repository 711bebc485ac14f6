// A table that sorts, filters and exports its rows. Rows are updated in place, so that focus and selection survive a
// refresh, and a number that has changed is highlighted for a moment.
import { el, fill, set } from "./dom.js";
import { dropdown } from "./dropdown.js";
import { save, sheetAsShown, sheetForPrograms, workbookOf } from "./exports.js";
import { loadItems } from "./items.js";
import { warn } from "./notices.js";
import { counted, number, time } from "./words.js";

/** @typedef {import('./dom.js').Child} Child */
/** @typedef {import('./csv.js').Value} Value */

/**
 * @template Row
 * @typedef {object} Column
 * @property {string} head
 * @property {(row: Row) => Value} value the cell in the export for programs, which the csv properties describe
 * @property {(row: Row) => Value} [text] what is sorted, filtered, exported as shown and watched for changes; default: the value
 * @property {(row: Row) => Child} [show] default: the text
 * @property {(row: Row) => import('./workbook.js').Cell} [cell] in a workbook; default: by its kind
 * @property {(row: Row) => string[]} [skus] the SKUs whose names the cell needs
 * @property {string | null} [csv] its CSV header, if not derived from head; null: not exported. Headers must not change.
 * @property {boolean} [csvOnly] it is exported for programs, and as shown if it has `asShown`, but is not shown
 * @property {boolean} [csvLast] in the CSV it follows the columns that were released before it
 * @property {Column<Row>[]} [asShown] the columns that replace it in the export as shown, and in a workbook
 * @property {'number' | 'time' | 'actions'} [kind]
 * @property {boolean | 'long'} [main] on a narrow screen it stays in the first line of the row; a long one fills that line
 * @property {boolean} [whole] on a narrow screen it has a line of its own, without its head
 * @property {boolean} [quiet] empty values and 0 are blank, and the column is hidden if all cells are
 * @property {Value} [usual] the column is hidden if all rows have this value
 * @property {(row: Row) => boolean} [still] the cell is dimmed
 */

/**
 * What a table says above its rows if they are only a part of their list.
 * @typedef {object} Part
 * @property {Child | Child[]} advice where the whole answer is
 * @property {string} [which] the rows that the table has; default: "the first 1,000 rows"
 * @property {boolean} [isEvident] a pager or a link shows that there are more, so only sorting and filtering need the warning
 */

export const EXPORT_ADVICE = "To sort and filter up to 100,000 rows, use “Export”.";
/** Rows that are rendered at first, and added by "Show more". */
const ROWS_AT_ONCE = 200;
const NO_MATCH = "No rows match the filter.";
const NO_MATCH_YET = "No match so far. Only a part of this list was searched.";
const collator = new Intl.Collator("en", { numeric: true });

/** @param {Value} value */
const isEmpty = (value) => value === undefined || value === "" || value === 0;

/** @template Row @param {Column<Row>} column @param {Row} row */
const textOf = (column, row) => (column.text ?? column.value)(row);

/** @template Row @param {Column<Row>} column @param {Row[]} rows */
const isHidden = (column, rows) =>
  rows.every((row) => (column.quiet ? isEmpty(textOf(column, row)) : column.value(row) === column.usual));

/** Blank cells come last in both directions. @param {Value} a @param {Value} b @param {number} direction 1 or -1 */
function compare(a, b, direction) {
  const blanks = Number(a === undefined || a === "") - Number(b === undefined || b === "");
  const order = typeof a === "number" && typeof b === "number" ? a - b : collator.compare(String(a), String(b));
  return blanks || direction * order;
}

/** @template Row */
export class Table {
  /** All rows, in their original order. @type {Row[]} */
  rows = [];
  /** The rows to export. A paginated list has more than those of this page. @type {() => Promise<Row[]>} */
  everything = async () => this.rows;
  /**
   * Describes the rows of an export: `period` goes into the file's name, and `summary` into a workbook's second sheet.
   * @type {(rows: Row[]) => {period?: string, summary?: import('./workbook.js').Fact[]}}
   */
  describe = () => ({});
  /** Called after these rows were exported. @type {(rows: Row[]) => void} */
  onExported = () => {};
  /** Called when the user has changed the order or the filter. */
  onArranged = () => {
    void this.show(this.rows);
  };
  /** A filter besides the user's words. It takes effect with the next show(). @type {((row: Row) => boolean) | undefined} */
  only;
  /** Called after the rows were drawn. */
  onRendered = () => {};
  /** @type {Map<string, {line: HTMLTableRowElement, texts: Value[]}>} */
  #lines = new Map();
  /** @type {Column<Row> | null} */
  #sortedBy = null;
  #direction = 1;
  /** @type {Part | false} */
  #part = false;
  #limit = ROWS_AT_ONCE;

  /**
   * @param {string} title
   * @param {Column<Row>[]} columns
   * @param {(row: Row) => string} key
   * @param {string} whenEmpty
   */
  constructor(title, columns, key, whenEmpty) {
    this.columns = columns.filter((column) => !column.csvOnly);
    this.key = key;
    this.whenEmpty = whenEmpty;
    this.heads = this.columns.map((column) => this.#head(column));
    this.body = el("tbody", { role: "rowgroup", onclick: (event) => this.#follow(event) });
    this.empty = el("p", { class: "empty", hidden: true }, whenEmpty);
    this.noMatch = el("p", { class: "empty", hidden: true }, NO_MATCH);
    /** Replaces both `empty` and `noMatch` after a partial read. */
    this.noneYet = el("p", { class: "empty", hidden: true }, NO_MATCH_YET);
    this.more = el("button", { type: "button", class: "more", hidden: true, onclick: () => this.#showMore() });
    this.table = el(
      "table",
      { role: "table", "aria-label": title, hidden: true },
      el("thead", { role: "rowgroup" }, el("tr", { role: "row" }, this.heads)),
      this.body,
    );
    this.caution = el("p", { class: "caution" });
    this.node = el("div", { class: "table" }, this.table, this.empty, this.noMatch, this.noneYet, this.more);
    this.finder = el("input", {
      type: "search",
      class: "finder",
      placeholder: "Filter",
      "aria-label": `Filter ${title}`,
      oninput: () => this.#rearrange(),
    });
    this.fileName = title.toLowerCase().replace(/[^\p{L}\p{N}]+/gu, "-");
    /** @param {string} label @param {string} hint @param {() => unknown} onclick */
    const format = (label, hint, onclick) => el("button", { type: "button", onclick }, label, el("small", {}, hint));
    const exports = dropdown("Export", [
      format("Workbook", "For Excel or LibreOffice", () =>
        this.#save(".xlsx", (rows) => this.#workbook(columns, rows)),
      ),
      format("As shown", "CSV with these headings", () =>
        this.#save("-as-shown.csv", (rows) => this.#sheetAsShown(columns, rows)),
      ),
      format("For programs", "CSV with fixed columns", () =>
        this.#save(".csv", (rows) => sheetForPrograms(columns, rows)),
      ),
    ]);
    this.saver = exports.node;
    this.saveButton = exports.button;
  }

  /** Takes effect with the next show(). @param {Part | false} part false: the table has its whole list */
  setPartial(part) {
    this.#part = part;
  }

  get isSorted() {
    return this.#sortedBy !== null;
  }

  get isArranged() {
    return this.isSorted || this.isFiltered;
  }

  get isFiltered() {
    return this.only !== undefined || this.finder.value.trim() !== "";
  }

  /** The rows that match the filter, including those that "Show more" would add. */
  get matching() {
    return this.#arrange(this.rows);
  }

  /** Those of these rows that match the filter. @param {Row[]} rows */
  async filter(rows) {
    await this.#loadNames(this.isArranged ? rows : []);
    return this.#arrange(rows);
  }

  /** @param {Column<Row>} column */
  #look(column) {
    const classes = [
      column.kind,
      column.main ? "main" : "below",
      column.main === "long" && "long",
      column.whole && "whole",
    ];
    return { class: classes.filter(Boolean).join(" ") };
  }

  /** @param {Column<Row>} column */
  #head(column) {
    const content =
      column.kind === "actions"
        ? el("span", { class: "unseen" }, column.head)
        : el("button", { type: "button", class: "sort", onclick: () => this.#sort(column) }, column.head);
    return el("th", { scope: "col", role: "columnheader", ...this.#look(column) }, content);
  }

  /** Cycles through ascending, descending and the original order. @param {Column<Row>} column */
  #sort(column) {
    const isSecond = this.#sortedBy === column && this.#direction === 1;
    this.#setOrder(this.#sortedBy === column && !isSecond ? null : column, isSecond ? -1 : 1);
    this.#rearrange();
  }

  /** Takes effect with the next show(). @param {string} head empty: the original order @param {1 | -1} direction */
  sortBy(head, direction) {
    this.#setOrder(this.columns.find((column) => column.head === head) ?? null, direction);
  }

  /** @param {Column<Row> | null} column @param {1 | -1} direction */
  #setOrder(column, direction) {
    this.#sortedBy = column;
    this.#direction = direction;
    const order = direction === 1 ? "ascending" : "descending";
    this.heads.forEach((head, i) => set(head, { "aria-sort": this.columns[i] === column && order }));
  }

  #rearrange() {
    this.#limit = ROWS_AT_ONCE;
    this.onArranged();
  }

  #showMore() {
    this.#limit += ROWS_AT_ONCE;
    this.#render();
  }

  /** The rows that match every word of the filter, in the chosen order. @param {Row[]} rows */
  #arrange(rows) {
    const words = this.finder.value.toLowerCase().split(/\s+/).filter(Boolean);
    const searched = this.columns.filter((column) => column.kind === undefined);
    /** @param {Row} row */
    const matches = (row) => {
      const text = searched.map((column) => String(textOf(column, row) ?? "").toLowerCase()).join(" ");
      return words.every((word) => text.includes(word));
    };
    const kept = this.only ? rows.filter(this.only) : rows;
    const found = words.length > 0 ? kept.filter(matches) : kept;
    const column = this.#sortedBy;
    if (column === null) {
      return found;
    }
    return found
      .map((row) => {
        const text = textOf(column, row);
        return { row, key: column.kind === "time" && typeof text === "string" ? Date.parse(text) : text };
      })
      .sort((a, b) => compare(a.key, b.key, this.#direction))
      .map(({ row }) => row);
  }

  /** A click anywhere on a row follows its first link. @param {MouseEvent} event */
  #follow(event) {
    const target = /** @type {Element} */ (event.target);
    if (!target.closest("a, button, input, .actions") && getSelection()?.isCollapsed) {
      target.closest("tr")?.querySelector("a")?.click();
    }
  }

  /** @param {Row[]} rows */
  #loadNames(rows) {
    return loadItems(this.columns.flatMap(({ skus }) => (skus ? rows.flatMap(skus) : [])));
  }

  /** @param {Column<Row>[]} all @param {Row[]} rows */
  async #sheetAsShown(all, rows) {
    await this.#loadNames(rows);
    // Other pages may fill a column that this one hides.
    const visible = this.columns.filter((column, i) => !this.heads[i].hidden || !isHidden(column, rows));
    return sheetAsShown([...visible, ...all.filter(({ csvOnly }) => csvOnly)], rows);
  }

  /** @param {Column<Row>[]} all @param {Row[]} rows */
  async #workbook(all, rows) {
    await this.#loadNames(rows);
    const { summary = [] } = this.describe(rows);
    const filter = this.finder.value.trim();
    return workbookOf(all, rows, summary.length > 0 && filter ? [["Filter", filter], ...summary] : summary);
  }

  /** @param {string} ending of the file's name @param {(rows: Row[]) => Blob | Promise<Blob>} write */
  async #save(ending, write) {
    this.saveButton.disabled = true;
    try {
      const rows = await this.filter(await this.everything());
      const { period } = this.describe(rows);
      save(`${this.fileName}${period ? `-${period}` : ""}${ending}`, await write(rows));
      this.onExported(rows);
    } catch (error) {
      warn(`Export failed: ${/** @type {Error} */ (error).message}.`);
    }
    fill(this.saveButton, "Export");
    this.saveButton.disabled = this.rows.length === 0;
  }

  /** @param {Column<Row>} column @param {Row} row @param {Value} text @returns {Child} */
  #content(column, row, text) {
    if (column.quiet && isEmpty(text)) {
      return "";
    }
    if (column.show) {
      return column.show(row);
    }
    return column.kind === "time" ? time(text) : column.kind === "number" ? number(text ?? "") : text;
  }

  /** @param {Row} row */
  #makeLine(row) {
    const cells = this.columns.map((column) =>
      el("td", { role: "cell", "data-head": column.head, ...this.#look(column) }),
    );
    const made = { line: el("tr", { role: "row" }, cells), texts: /** @type {Value[]} */ ([]) };
    this.#lines.set(this.key(row), made);
    return made;
  }

  /** @param {Row} row */
  #line(row) {
    const known = this.#lines.get(this.key(row));
    const { line, texts } = known ?? this.#makeLine(row);
    this.columns.forEach((column, i) => {
      const text = textOf(column, row);
      if (known === undefined || text !== texts[i]) {
        const cell = line.cells[i];
        fill(cell, this.#content(column, row, text));
        cell.classList.toggle("still", column.still?.(row) ?? false);
        cell.classList.remove("changed");
        if (known !== undefined && column.kind === "number" && texts[i] !== undefined) {
          void cell.offsetWidth; // restarts the animation
          cell.classList.add("changed");
        }
        texts[i] = text;
      }
    });
    return line;
  }

  #renderCaution() {
    const part = this.#part;
    if (!part || (part.isEvident && !this.isArranged)) {
      this.caution.remove();
      return;
    }
    const { length } = this.rows;
    const which = part.which ?? (length > 0 ? `the first ${counted(length, "row")}` : "a part of the list");
    const subject = this.isArranged ? "Sorting and filtering cover" : "This table has";
    fill(this.caution, `${subject} only ${which}. `, part.advice);
    this.node.prepend(this.caution);
  }

  #render() {
    this.#renderCaution();
    const arranged = this.#arrange(this.rows);
    const rows = arranged.slice(0, this.#limit);
    const lines = rows.map((row) => this.#line(row));
    const keys = new Set(rows.map(this.key));
    for (const [key, { line }] of this.#lines) {
      if (!keys.has(key)) {
        line.remove();
        this.#lines.delete(key);
      }
    }
    // An element that is moved loses the focus, so only misplaced rows are moved.
    lines.forEach((line, i) => {
      if (this.body.rows[i] !== line) {
        this.body.insertBefore(line, this.body.rows[i] ?? null);
      }
    });
    this.columns.forEach((column, i) => {
      const hidden = isHidden(column, this.rows);
      this.heads[i].hidden = hidden;
      lines.forEach((line) => (line.cells[i].hidden = hidden));
    });
    this.table.hidden = rows.length === 0;
    const isPartial = this.#part !== false;
    this.noneYet.hidden = !isPartial || rows.length > 0;
    this.empty.hidden = isPartial || this.rows.length > 0;
    this.noMatch.hidden = isPartial || rows.length > 0 || this.rows.length === 0;
    this.more.hidden = rows.length === arranged.length;
    fill(this.more, `Show more (${number(arranged.length - rows.length)} left)`);
    this.saveButton.disabled = this.rows.length === 0;
    this.onRendered();
  }

  /** Shows these rows, once the names of their SKUs are known. @param {Row[]} rows */
  async show(rows) {
    this.rows = rows;
    await this.#loadNames(rows);
    if (this.rows === rows) {
      this.#render();
    }
  }
}
