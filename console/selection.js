// Checkboxes that select rows of a table for an action.
import { el } from "./dom.js";
import { nameText } from "./words.js";

/** @template {{sku: string}} Row */
export class Selection {
  /** The keys. A checkbox outlives the row that it was made for. @type {Set<string>} */
  #selected = new Set();
  /** @type {Row[]} */
  #listed = [];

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
  }

  get rows() {
    return this.#listed.filter((row) => this.#selected.has(this.key(row)));
  }

  /** Drops the rows that are no longer listed, and updates the others. @param {Row[]} rows */
  keep(rows) {
    this.#listed = rows;
    this.#selected = new Set(this.rows.map(this.key));
    this.onChange(this.#selected.size);
  }

  /** @param {Row} row */
  #checkbox(row) {
    const key = this.key(row);
    const box = el("input", {
      type: "checkbox",
      checked: this.#selected.has(key),
      "aria-label": `Select ${nameText(row.sku)}`,
      onchange: () => {
        if (box.checked) {
          this.#selected.add(key);
        } else {
          this.#selected.delete(key);
        }
        this.onChange(this.#selected.size);
      },
    });
    return box;
  }
}
