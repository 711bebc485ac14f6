// The lines of a task, entered with a keyboard or a barcode scanner: a list that collects any SKUs, and a table of
// quantities for the lines of a transfer or an order.
import { el } from "../dom.js";
import { itemLabel } from "../items.js";
import { ledgerNow } from "../live.js";
import { enteredLots, LotRows } from "../lots/rows.js";
import { firstTimeOf, lineKeyOf, unitsIn, unitsOfLine } from "../scanning/draft.js";
import { enteredQuantity, mayBeQuantity, ScanList } from "../scanning/scan_list.js";
import { nameText, number } from "../words.js";
import { Slip } from "./fields.js";

/** @typedef {import('../messages.d.ts').Line} Line */
/** @typedef {import('../scanning/draft.js').Draft} Draft */
/** @typedef {import('../scanning/draft.js').Entry} Entry */

const RECOUNT_ADVICE =
  "Recount needed: the stock changed while this SKU was counted. Count all shelves, and type the total.";

/** Each scan adds a line with one unit, or one more unit to its line. Quantities can be edited. */
export class LineEditor extends ScanList {
  /** @type {Map<string, {input: HTMLInputElement, row: HTMLElement, lots: LotRows, advice: HTMLElement}>} */
  #rows = new Map();
  #list = el("ul", { class: "lines plain" });
  /** A SKU that is listed with one unit until it is scanned, edited or removed. @type {string | undefined} */
  #suggested;
  #hasQuantities;
  /** The entry as it was when its quantity got the focus after a typed SKU. @type {Entry | undefined} */
  #offered;

  /**
   * @param {Draft} draft
   * @param {import('../scanning/scan_list.js').Options & {suggested?: string, withoutQuantities?: boolean}} [options]
   */
  constructor(draft, options = {}) {
    super(draft, options);
    this.#suggested = draft.hasUnsent ? undefined : options.suggested;
    this.#hasQuantities = !options.withoutQuantities;
    this.onTyped = (/** @type {Entry} */ entry) => this.#offerQuantity(entry);
    this.start(this.#list, this.#suggested === undefined ? [] : [this.#suggested]);
  }

  /** One line for each SKU, the latest last. `text` is the quantity without a lot. @param {Entry[]} entries */
  #linesOf(entries) {
    /** @type {Map<string, {sku: string, text: string, at: number, entries: Entry[]}>} */
    const lines = new Map();
    for (const entry of entries) {
      const line = lines.get(entry.sku) ?? { sku: entry.sku, text: "0", at: 0, entries: [] };
      line.text = entry.lot ? line.text : entry.quantity;
      line.at = Math.max(line.at, entry.at);
      line.entries.push(entry);
      lines.delete(entry.sku);
      lines.set(entry.sku, line);
    }
    const sku = this.#suggested;
    const suggested = sku === undefined || lines.has(sku) ? [] : [{ sku, text: "1", at: 0, entries: [] }];
    return [...suggested, ...lines.values()];
  }

  /** The lines for a preview. `quantity` includes the units in `lots`. @param {number} [warehouse] of the lots */
  async lines(warehouse = 0) {
    return this.#linesOf(await this.review()).map(({ sku, text, at, entries }) => {
      const lots = enteredLots(entries, [sku]).map(({ values, ...lot }) => ({
        ...lot,
        sku,
        warehouse,
        quantity: values[0],
      }));
      const rest = lots.length > 0 && text.trim() === "" ? 0 : enteredQuantity(text, `Quantity of ${nameText(sku)}`);
      const firstAt = Math.min(at, ...entries.filter(({ quantity }) => quantity.trim() !== "").map(firstTimeOf));
      return { sku, at, firstAt, lots, quantity: lots.reduce((sum, lot) => sum + lot.quantity, rest) };
    });
  }

  /** Marks the lines of these SKUs, and no others. @param {Set<string>} skus */
  markForRecount(skus) {
    if (this.draft.read().entries.some(({ sku, needsRecount = false }) => needsRecount !== skus.has(sku))) {
      this.draft.update(({ entries }) => entries.forEach((entry) => (entry.needsRecount = skus.has(entry.sku))));
    }
  }

  /** The lines and lots of a movement, without those that have no units. @param {number} warehouse */
  async movement(warehouse) {
    const entered = (await this.lines(warehouse)).filter(({ quantity }) => quantity > 0);
    if (entered.length === 0) {
      throw new Slip("Add at least one SKU with a quantity.");
    }
    return {
      lines: entered.map(({ sku, quantity }) => ({ sku, warehouse, quantity })),
      lots: entered.flatMap(({ lots }) => lots).filter(({ quantity }) => quantity > 0),
    };
  }

  /** Adds a line without a quantity, unless the SKU has one, and moves the focus there. @param {string} sku */
  edit(sku) {
    if (!this.#rows.has(sku)) {
      this.setQuantity(sku, sku, "");
    }
    this.#rows.get(sku)?.input.focus();
  }

  /** A person who types a SKU types its quantity next, and may have begun during the lookup. @param {Entry} entry */
  #offerQuantity(entry) {
    const input = this.#rows.get(entry.sku)?.input;
    const begun = this.scanner.value;
    const isWaiting = document.activeElement === this.scanner && mayBeQuantity(begun);
    if (input && isWaiting && this.#hasQuantities && !entry.lot) {
      input.focus();
      this.#offered = entry;
      if (begun !== "") {
        this.scanner.value = "";
        input.value = begun;
        input.setSelectionRange(begun.length, begun.length);
        input.dispatchEvent(new Event("input")); // stores it, unless the keys turn out to be a scan
      }
    }
  }

  /** Enter returns to the scan field. The next code may have been typed instead of a quantity. @param {HTMLInputElement} input */
  #leaveQuantity(input) {
    const [offered, text] = [this.#offered, input.value];
    this.scanner.focus();
    if (offered && !mayBeQuantity(text)) {
      this.draft.update((content) => {
        content.entries = content.entries.map((entry) => (entry.key === offered.key ? offered : entry));
      });
      this.scan(text, ledgerNow(), { isTyped: true });
    } else if (offered && /^\d+$/.test(text) && text !== offered.quantity) {
      this.scan(text, ledgerNow(), { isTyped: true, quantityOf: offered });
    }
  }

  /** @param {Entry} entry @param {number} units */
  scannedText(entry, units) {
    return this.#hasQuantities ? super.scannedText(entry, units) : `${nameText(entry.sku)}: added`;
  }

  /** The latest scan comes first. */
  showEntries() {
    const lines = this.#linesOf(this.draft.read().entries).toReversed();
    const skus = new Set(lines.map(({ sku }) => sku));
    for (const [sku, { row }] of this.#rows) {
      if (!skus.has(sku)) {
        row.remove();
        this.#rows.delete(sku);
      }
    }
    let next = this.#list.firstElementChild;
    for (const { sku, text, entries } of lines) {
      const { input, row, lots, advice } = this.#rows.get(sku) ?? this.#addRow(sku);
      this.showQuantity(input, text);
      lots.show(entries);
      advice.hidden = !entries.some(({ needsRecount }) => needsRecount);
      if (row === next) {
        next = row.nextElementSibling;
      } else if (!row.contains(document.activeElement)) {
        this.#list.insertBefore(row, next); // a row that is moved loses the focus
      }
    }
  }

  /** @param {string} sku */
  #addRow(sku) {
    /** @type {HTMLInputElement} */
    const input = this.quantityInput(sku, sku, {
      hidden: !this.#hasQuantities,
      "aria-label": `Quantity of ${nameText(sku)}`,
      onkeydown: (event) => event.key === "Enter" && (event.preventDefault(), this.#leaveQuantity(input)),
      onblur: () => (this.#offered = undefined),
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
    const lots = new LotRows(this, { sku, warehouse: 0 }, [{ key: sku, head: "Quantity", input }]);
    const advice = el("p", { class: "caution" }, RECOUNT_ADVICE);
    const made = {
      input,
      lots,
      advice,
      row: el("li", {}, itemLabel(sku), lots.button, lots.captioned(input), remove, lots.node, advice),
    };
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
  #lots;

  /**
   * Call loadItems first.
   * @param {Draft} draft
   * @param {Line[]} lines `quantity` is the maximum of a line's first field
   * @param {string} limitHead
   * @param {GridColumn[]} columns
   * @param {import('../scanning/scan_list.js').Options} options
   * @param {(line: Line) => string | import('../dom.js').Child[]} [detail] shown below the SKU
   */
  constructor(draft, lines, limitHead, columns, options, detail) {
    super(draft, options);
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
    this.#lots = lines.map((line, i) => {
      const fields = columns.map((column, k) => ({
        key: fieldKey(column, line),
        head: column.head,
        input: this.#inputs[i][k],
      }));
      return new LotRows(this, line, fields);
    });
    const rows = lines.flatMap((line, i) => [
      el(
        "tr",
        {},
        el(
          "th",
          { scope: "row" },
          el(
            "div",
            { class: "line-head" },
            el("div", {}, itemLabel(line.sku), detail && el("small", {}, detail(line))),
            this.#lots[i].button,
          ),
        ),
        el("td", {}, number(line.quantity)),
        this.#inputs[i].map((input) => el("td", {}, this.#lots[i].captioned(input))),
      ),
      this.takesLots && el("tr", {}, el("td", { colspan: 2 + columns.length }, this.#lots[i].node)),
    ]);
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
    const edited = new Set(entries.map(lineKeyOf));
    return this.#lines.map((line) =>
      this.#columns.map((column) => {
        const key = fieldKey(column, line);
        return entered.get(key) ?? String(column.isFull && !hasScans && !edited.has(key) ? line.quantity : 0);
      }),
    );
  }

  showEntries() {
    const { entries } = this.draft.read();
    this.#lots.forEach((lots) => lots.show(entries));
    this.#texts(entries).forEach((texts, i) => texts.forEach((text, k) => this.showQuantity(this.#inputs[i][k], text)));
  }

  /** If several lines have the SKU, they are filled one after the other. @param {string} sku */
  keyFor(sku) {
    const { entries } = this.draft.read();
    const lines = this.#lines.filter((line) => line.sku === sku);
    if (lines.length === 0) {
      throw new Slip(`${nameText(sku)} is not among these lines. Set it aside, and book it separately.`);
    }
    const open = lines.find((line) => unitsOfLine(entries, fieldKey(this.#columns[0], line)) < line.quantity);
    return fieldKey(this.#columns[0], open ?? lines[0]);
  }

  /** @param {Entry} entry @param {number} units */
  scannedText(entry, units) {
    const line = this.#lines.find((each) => fieldKey(this.#columns[0], each) === lineKeyOf(entry));
    return `${super.scannedText(entry, units)} of ${number(line?.quantity ?? 0)}`;
  }

  /** For each line, the values of its fields, which include those of its lots. A blank field is 0. */
  async values() {
    const entries = await this.review();
    const keys = new Set(this.#lines.flatMap((line) => this.#columns.map((column) => fieldKey(column, line))));
    const stray = entries.find((entry) => !keys.has(lineKeyOf(entry)) && unitsIn(entry) > 0);
    if (stray) {
      throw new Slip(
        `${number(unitsIn(stray))} × ${nameText(stray.sku)} were entered, but someone has completed that line since. Close this form, discard its list, and enter the rest again.`,
      );
    }
    return this.#texts(entries).map((texts, i) => {
      const line = this.#lines[i];
      const lots = enteredLots(
        entries,
        this.#columns.map((column) => fieldKey(column, line)),
      );
      const values = texts.map((text, k) => {
        const rest = enteredQuantity(text.trim() || "0", `${this.#columns[k].head}: ${nameText(line.sku)}`);
        return lots.reduce((sum, lot) => sum + lot.values[k], rest);
      });
      return { line, values, lots };
    });
  }
}

/** @typedef {Awaited<ReturnType<QuantityGrid['values']>>} GridValues */

/** The lines and lots that have units. @param {GridValues} entered @param {(values: number[]) => number} pick the quantity */
export function gridPart(entered, pick) {
  const lines = entered.map(({ line, values }) => ({ ...line, quantity: pick(values) }));
  const lots = entered.flatMap(({ line: { sku, warehouse }, lots: rows }) =>
    rows.map(({ values, ...lot }) => ({ ...lot, sku, warehouse, quantity: pick(values) })),
  );
  return { lines: lines.filter(({ quantity }) => quantity > 0), lots: lots.filter(({ quantity }) => quantity > 0) };
}
