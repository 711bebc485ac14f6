// Checkboxes that select rows of a table for an action. Rows that the table's filter hides are never selected.
import { el } from "./dom.js";
import { nameText } from "./words.js";

/** @template {{sku: string}} Row */
export class Selection {
  /** The keys. A checkbox outlives the row that it was made for. @type {Set<string>} */
  #selected = new Set();
  /** @type {Row[]} */
  #listed = [];
  /** @type {HTMLElement | undefined} */
  #body;
  #all = el("input", { type: "checkbox", onchange: () => this.#selectAll() });

  /** @param {(row: Row) => string} key @param {(count: number) => void} onChange */
  constructor(key, onChange) {
    this.key = key;
    this.onChange = onChange;
    /** @type {import('./table.js').Column<Row>} */
    this.column = {
      head: "Select",
      csv: null,
      kind: "actions",
      main: true,
      value: key,
      show: (row) => this.#checkbox(row),
    };
    /** Belongs above the table, because a narrow screen has no row of heads. */
    this.allBox = el("label", { class: "check select-all" }, this.#all, "Select all");
  }

  get rows() {
    return this.#listed.filter((row) => this.#selected.has(this.key(row)));
  }

  /** From now on, rows that leave this table are dropped, and the others are updated. @param {import('./table.js').Table<Row>} table */
  follow(table) {
    this.#body = table.body;
    table.onRendered = () => {
      this.#listed = table.matching;
      this.#selected = new Set(this.rows.map(this.key));
      this.#show();
    };
  }

  #selectAll() {
    this.#selected = new Set(this.#all.checked ? this.#listed.map(this.key) : []);
    this.#show();
  }

  #show() {
    const { size } = this.#selected;
    for (const box of this.#body?.querySelectorAll("input") ?? []) {
      box.checked = this.#selected.has(box.value);
    }
    this.#all.checked = size > 0 && size === this.#listed.length;
    this.#all.indeterminate = size > 0 && !this.#all.checked;
    this.#all.disabled = this.#listed.length === 0;
    this.onChange(size);
  }

  /** @param {Row} row */
  #checkbox(row) {
    const key = this.key(row);
    const box = el("input", {
      type: "checkbox",
      value: key,
      "aria-label": `Select ${nameText(row.sku)}`,
      onchange: () => {
        if (box.checked) {
          this.#selected.add(key);
        } else {
          this.#selected.delete(key);
        }
        this.#show();
      },
    });
    return box;
  }
}
