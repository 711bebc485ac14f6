// The lines of a task, entered with a keyboard or a barcode scanner: a list that collects any SKUs, and a table of
// quantities for the lines of a transfer or an order.
import { el } from "../dom.js";
import { itemLabel } from "../items.js";
import { unitsIn } from "../scanning/draft.js";
import { enteredQuantity, ScanList } from "../scanning/scan_list.js";
import { nameText, number } from "../words.js";
import { Slip } from "./fields.js";

/** @typedef {import('../messages.d.ts').Line} Line */
/** @typedef {import('../scanning/draft.js').Draft} Draft */
/** @typedef {import('../scanning/draft.js').Entry} Entry */

/** Each scan adds a line with one unit, or one more unit to its line. Quantities can be edited. */
export class LineEditor extends ScanList {
  /** @type {Map<string, {input: HTMLInputElement, row: HTMLElement}>} */
  #rows = new Map();
  #list = el("ul", { class: "lines plain" });
  /** A SKU that is listed with one unit until it is scanned, edited or removed. @type {string | undefined} */
  #suggested;
  #hasQuantities;

  /**
   * @param {Draft} draft
   * @param {import('../scanning/scan_list.js').Options & {suggested?: string, withoutQuantities?: boolean}} [options]
   */
  constructor(draft, options = {}) {
    super(draft, options);
    this.#suggested = draft.hasUnsent ? undefined : options.suggested;
    this.#hasQuantities = !options.withoutQuantities;
    this.start(this.#list, this.#suggested === undefined ? [] : [this.#suggested]);
  }

  /** @param {Entry[]} entries @returns {Pick<Entry, 'sku' | 'quantity' | 'at'>[]} */
  #withSuggested(entries) {
    const sku = this.#suggested;
    return sku === undefined || entries.some((entry) => entry.sku === sku)
      ? entries
      : [{ sku, quantity: "1", at: 0 }, ...entries];
  }

  /** The lines for a preview. */
  async lines() {
    return this.#withSuggested(await this.review()).map(({ sku, quantity, at }) => ({
      sku,
      at,
      quantity: enteredQuantity(quantity, `Quantity of ${nameText(sku)}`),
    }));
  }

  /** Adds a line without a quantity, unless the SKU has one, and moves the focus there. @param {string} sku */
  edit(sku) {
    if (!this.#rows.has(sku)) {
      this.setQuantity(sku, sku, "");
    }
    this.#rows.get(sku)?.input.focus();
  }

  /** @param {Entry} entry */
  scannedText(entry) {
    return this.#hasQuantities ? super.scannedText(entry) : `${nameText(entry.sku)}: added`;
  }

  /** The latest scan comes first. */
  showEntries() {
    const lines = this.#withSuggested(this.draft.read().entries).toReversed();
    const skus = new Set(lines.map(({ sku }) => sku));
    for (const [sku, { row }] of this.#rows) {
      if (!skus.has(sku)) {
        row.remove();
        this.#rows.delete(sku);
      }
    }
    let next = this.#list.firstElementChild;
    for (const { sku, quantity } of lines) {
      const { input, row } = this.#rows.get(sku) ?? this.#addRow(sku);
      this.showQuantity(input, quantity);
      if (row === next) {
        next = row.nextElementSibling;
      } else if (!row.contains(document.activeElement)) {
        this.#list.insertBefore(row, next); // a row that is moved loses the focus
      }
    }
  }

  /** @param {string} sku */
  #addRow(sku) {
    const input = this.quantityInput(sku, sku, {
      hidden: !this.#hasQuantities,
      "aria-label": `Quantity of ${nameText(sku)}`,
      onkeydown: (event) => event.key === "Enter" && (event.preventDefault(), this.scanner.focus()),
    });
    const onclick = () => {
      this.#suggested = this.#suggested === sku ? undefined : this.#suggested;
      this.draft.update((content) => (content.entries = content.entries.filter((entry) => entry.sku !== sku)));
      this.status.replaceChildren();
      this.scanner.focus();
    };
    const remove = el(
      "button",
      { type: "button", class: "quiet", "aria-label": `Remove ${nameText(sku)}`, onclick },
      "✕",
    );
    const made = { input, row: el("li", {}, itemLabel(sku), input, remove) };
    this.#rows.set(sku, made);
    return made;
  }
}

/** `isFull`: it starts with the line's quantity instead of 0. @typedef {{name: string, head: string, isFull: boolean}} GridColumn */

/** @param {GridColumn} column @param {Line} line */
const fieldKey = (column, line) => `${column.name} ${line.warehouse} ${line.sku}`;

/**
 * A table with quantity fields for each of some lines. A scan adds one unit in the first column. From the first scan
 * on, only what was scanned or typed counts, so the fields that were filled in advance become 0.
 */
export class QuantityGrid extends ScanList {
  #lines;
  #columns;
  /** @type {HTMLInputElement[][]} */
  #inputs;

  /**
   * Call loadItems first.
   * @param {Draft} draft
   * @param {Line[]} lines `quantity` is the maximum of a line's first field
   * @param {string} limitHead
   * @param {GridColumn[]} columns
   * @param {(line: Line) => string} [detail] shown below the SKU
   */
  constructor(draft, lines, limitHead, columns, detail) {
    super(draft, {});
    this.#lines = lines;
    this.#columns = columns;
    this.#inputs = lines.map((line, i) =>
      columns.map((column) =>
        this.quantityInput(fieldKey(column, line), line.sku, {
          name: `${column.name}${i}`,
          autofocus: i === 0 && column === columns[0],
          "aria-label": `${column.head}: ${nameText(line.sku)}`,
        }),
      ),
    );
    const rows = lines.map((line, i) =>
      el(
        "tr",
        {},
        el("th", { scope: "row" }, itemLabel(line.sku), detail && el("small", {}, detail(line))),
        el("td", {}, number(line.quantity)),
        this.#inputs[i].map((input) => el("td", {}, input)),
      ),
    );
    const heads = ["SKU", limitHead, ...columns.map(({ head }) => head)].map((head) =>
      el("th", { scope: "col" }, head),
    );
    this.showEntries();
    this.start(el("table", { class: "grid" }, el("thead", {}, el("tr", {}, heads)), el("tbody", {}, rows)), []);
  }

  /** The text of each field, by line and column. @param {Entry[]} entries */
  #texts(entries) {
    const entered = new Map(entries.map(({ key, quantity }) => [key, quantity]));
    const hasScans = entries.some(({ isScanned }) => isScanned);
    return this.#lines.map((line) =>
      this.#columns.map(
        (column) => entered.get(fieldKey(column, line)) ?? String(column.isFull && !hasScans ? line.quantity : 0),
      ),
    );
  }

  showEntries() {
    this.#texts(this.draft.read().entries).forEach((texts, i) =>
      texts.forEach((text, k) => this.showQuantity(this.#inputs[i][k], text)),
    );
  }

  /** If several lines have the SKU, they are filled one after the other. @param {string} sku */
  keyFor(sku) {
    const { entries } = this.draft.read();
    const lines = this.#lines.filter((line) => line.sku === sku);
    if (lines.length === 0) {
      throw new Slip(`${nameText(sku)} is not among these lines. Set it aside, and book it separately.`);
    }
    const entered = new Map(entries.map((entry) => [entry.key, unitsIn(entry)]));
    const open = lines.find((line) => (entered.get(fieldKey(this.#columns[0], line)) ?? 0) < line.quantity);
    return fieldKey(this.#columns[0], open ?? lines[0]);
  }

  /** @param {Entry} entry */
  scannedText(entry) {
    const line = this.#lines.find((each) => fieldKey(this.#columns[0], each) === entry.key);
    return `${super.scannedText(entry)} of ${number(line?.quantity ?? 0)}`;
  }

  /** For each line, the values of its fields. A blank field is 0. */
  async values() {
    const entries = await this.review();
    const keys = new Set(this.#lines.flatMap((line) => this.#columns.map((column) => fieldKey(column, line))));
    const stray = entries.find((entry) => !keys.has(entry.key) && unitsIn(entry) > 0);
    if (stray) {
      throw new Slip(
        `${number(unitsIn(stray))} × ${nameText(stray.sku)} were entered, but someone has completed that line since. Close this form, discard its list, and enter the rest again.`,
      );
    }
    return this.#texts(entries).map((texts, i) => ({
      line: this.#lines[i],
      values: texts.map((text, k) =>
        enteredQuantity(text.trim() || "0", `${this.#columns[k].head}: ${nameText(this.#lines[i].sku)}`),
      ),
    }));
  }
}
