// Editors for the lines of a task: one that collects SKUs from a keyboard or a barcode scanner, and one for quantities
// of lines that already exist.
import { read, unlessDenied } from "../calls.js";
import { el, fill } from "../dom.js";
import { hasItems, itemLabel, loadItems } from "../items.js";
import { nameText, number } from "../words.js";
import { parseQuantity, Slip, textOf } from "./fields.js";

/** @typedef {import('../dom.js').Child} Child */
/** @typedef {import('../messages.d.ts').SearchItemsResponse} SearchItemsResponse */
/** `quantity` is the text of its field, and `at` the time of its last edit. @typedef {{sku: string, quantity: string, at: number}} Entry */

const MAX_SUGGESTIONS = 8;
/** That of EAN-8. */
const MIN_BARCODE_LENGTH = 8;
let editors = 0;

/** Searches items. Users who are limited to a SKU prefix may not, and get none. @param {object} request */
async function searchItems(request) {
  /** @type {SearchItemsResponse | undefined} */
  const reply = hasItems() ? await unlessDenied(read("SearchItems", request)) : undefined;
  return reply?.items ?? [];
}

/** The SKU that was typed or scanned, or undefined if it is unknown. A SKU wins over a barcode. @param {string} text */
async function resolveSku(text) {
  /** @type {import('../messages.d.ts').SumStockResponse | undefined} */
  const known = await unlessDenied(read("SumStock", { skus: [text] }));
  if (known?.sums[0].verdict === "OK") {
    return text;
  }
  const items = await searchItems({ barcode: text, pageSize: MAX_SUGGESTIONS });
  if (items.length > 1) {
    throw new Slip(
      `Several SKUs have the barcode ${text}: ${items.map(({ sku }) => nameText(sku)).join(", ")}. Enter the SKU.`,
    );
  }
  // A user who is limited to one warehouse cannot look in all of them. The task checks the SKU later.
  return items[0]?.sku ?? (known ? undefined : text);
}

/** Each scan adds a line with one unit, or one more unit to its line. Quantities can be edited. */
export class LineEditor {
  /** @type {Map<string, {entry: Entry, input: HTMLInputElement, row: HTMLElement}>} */
  #lines = new Map();
  /** A scanner is faster than the node, so scans wait for their turn. */
  #pending = Promise.resolve();

  /**
   * @param {object} [options]
   * @param {Entry[]} [options.entries] to start with
   * @param {boolean} [options.withoutQuantities]
   * @param {boolean} [options.acceptsNew] an unknown SKU is no error
   * @param {(sku: string) => Promise<void>} [options.check] throws a Slip to reject a SKU
   * @param {() => number} [options.now] the clock for Entry.at
   * @param {() => void} [options.onChange]
   */
  constructor(options = {}) {
    this.options = options;
    this.suggestions = el("datalist", { id: `suggestions-${++editors}` });
    this.scanner = el("input", {
      name: "scan",
      list: this.suggestions.id,
      placeholder: "Scan, or type and press Enter",
      autocomplete: "off",
      autocapitalize: "off",
      spellcheck: "false",
      enterkeyhint: "enter",
      maxlength: 255,
      onkeydown: (event) => event.key === "Enter" && (event.preventDefault(), this.#take()),
      oninput: () => this.#suggestSoon(),
    });
    this.status = el("p", { class: "scanned", role: "status" });
    this.problems = el("ul", { class: "problems plain", "aria-live": "assertive" });
    this.list = el("ul", { class: "lines plain" });
    this.node = el(
      "div",
      { class: "stack" },
      el(
        "div",
        { class: "scanner" },
        el("label", { class: "field" }, el("span", {}, "SKU, name or barcode"), this.scanner, this.suggestions),
        el("button", { type: "button", onclick: () => (this.#take(), this.scanner.focus()) }, "Add"),
      ),
      this.problems,
      this.status,
      this.list,
    );
    const entries = options.entries ?? [];
    this.#pending = loadItems(entries.map(({ sku }) => sku)).then(() => {
      entries.forEach((entry) => this.#addLine(entry));
      options.onChange?.();
    });
  }

  get entries() {
    return [...this.#lines.values()].map(({ entry }) => entry);
  }

  /** The lines, once all scans are processed. Text that is still in the field counts as a scan. */
  async lines() {
    const problems = this.problems.childElementCount;
    this.#take();
    await this.#pending;
    if (this.problems.childElementCount > problems) {
      throw new Slip(this.problems.lastElementChild?.firstChild?.textContent ?? "");
    }
    return this.entries.map(({ sku, quantity, at }) => {
      const label = `Quantity of ${nameText(sku)}`;
      if (quantity.trim().length >= MIN_BARCODE_LENGTH) {
        throw new Slip(`${label}: “${quantity}” looks like a barcode that was scanned into the wrong field.`);
      }
      return { sku, at, quantity: parseQuantity(quantity, label) };
    });
  }

  /** @param {string[]} skus */
  remove(skus) {
    for (const sku of skus) {
      this.#lines.get(sku)?.row.remove();
      this.#lines.delete(sku);
    }
    fill(this.status);
    this.options.onChange?.();
  }

  /** Adds a line without a quantity, unless the SKU has one, and moves the focus there. @param {string} sku */
  edit(sku) {
    const { input } = this.#lines.get(sku) ?? this.#addLine({ sku, quantity: "", at: this.#now() });
    input.focus();
    input.select();
    this.options.onChange?.();
  }

  #now() {
    return this.options.now?.() ?? 0;
  }

  #suggestSoon() {
    const text = this.scanner.value;
    setTimeout(async () => {
      if (text.trim() !== "" && text === this.scanner.value) {
        const searches = [{ skuPrefix: text }, { query: text }].map((filter) =>
          searchItems({ ...filter, pageSize: MAX_SUGGESTIONS }),
        );
        const items = (await Promise.allSettled(searches)).flatMap((each) =>
          each.status === "fulfilled" ? each.value : [],
        );
        const names = new Map(items.map(({ sku, name }) => [sku, name]));
        fill(
          this.suggestions,
          [...names].map(([value, name]) => el("option", { value }, name)),
        );
      }
    }, 200);
  }

  /** Enter in an empty field does nothing, because some scanners send it twice. */
  #take() {
    const text = this.scanner.value;
    const at = this.#now();
    this.scanner.value = "";
    fill(this.suggestions);
    if (text.trim() !== "") {
      this.#pending = this.#pending.then(() => this.#scan(text, at)).catch((error) => this.#reject(text, error));
    }
  }

  /** The message stays until it is dismissed: the user may be looking at the shelf. @param {string} text @param {Error} error */
  #reject(text, error) {
    const message = error instanceof Slip ? error.message : `“${text}” was not added: ${error.message}.`;
    const dismiss = el(
      "button",
      { type: "button", class: "quiet", "aria-label": "Dismiss", onclick: () => problem.remove() },
      "✕",
    );
    const problem = el("li", {}, el("span", {}, message), dismiss);
    this.problems.append(problem);
    navigator.vibrate?.(200);
  }

  /** @param {string} text @param {number} at */
  async #scan(text, at) {
    const sku = this.#lines.has(text)
      ? text
      : ((await resolveSku(text)) ?? (this.options.acceptsNew ? text : undefined));
    if (sku === undefined) {
      throw new Slip(`“${text}” is not a known SKU or barcode.`);
    }
    if (!this.#lines.has(sku)) {
      await Promise.all([this.options.check?.(sku), loadItems([sku])]);
    }
    const { entry, input, row } = this.#lines.get(sku) ?? this.#addLine({ sku, quantity: "0", at });
    entry.quantity = input.value = String(parseQuantity(entry.quantity || "0", `Quantity of ${nameText(sku)}`) + 1);
    entry.at = at;
    if (!row.contains(document.activeElement)) {
      this.list.prepend(row);
    }
    fill(this.status, `${nameText(sku)}: ${this.options.withoutQuantities ? "added" : entry.quantity}`);
    this.options.onChange?.();
  }

  /** @param {Entry} entry */
  #addLine(entry) {
    const { sku } = entry;
    const input = el("input", {
      class: "number",
      inputmode: "numeric",
      autocomplete: "off",
      value: entry.quantity,
      hidden: this.options.withoutQuantities,
      "aria-label": `Quantity of ${nameText(sku)}`,
      onfocus: () => input.select(),
      onkeydown: (event) => event.key === "Enter" && (event.preventDefault(), this.scanner.focus()),
      oninput: () => {
        Object.assign(entry, { quantity: input.value, at: this.#now() });
        fill(this.status);
        this.options.onChange?.();
      },
    });
    const onclick = () => (this.remove([sku]), this.scanner.focus());
    const remove = el(
      "button",
      { type: "button", class: "quiet", "aria-label": `Remove ${nameText(sku)}`, onclick },
      "✕",
    );
    const line = { entry, input, row: el("li", {}, itemLabel(sku), input, remove) };
    this.#lines.set(sku, line);
    this.list.prepend(line.row);
    return line;
  }
}

/**
 * A table with quantity fields for each of some lines. Call loadItems first.
 * @template {{sku: string, warehouse: number, quantity: number}} Line
 * @param {Line[]} lines `quantity` is the maximum of a line's fields together
 * @param {string} limitHead
 * @param {{name: string, head: string, isFull: boolean}[]} inputs isFull: it starts with the maximum instead of 0
 * @param {(line: Line) => string} [detail] shown below the SKU
 */
export function quantityGrid(lines, limitHead, inputs, detail) {
  /** @param {Line} line @param {number} i */
  const row = (line, i) =>
    el(
      "tr",
      {},
      el("th", { scope: "row" }, itemLabel(line.sku), detail && el("small", {}, detail(line))),
      el("td", {}, number(line.quantity)),
      inputs.map(({ name, head, isFull }) =>
        el(
          "td",
          {},
          el("input", {
            name: `${name}${i}`,
            class: "number",
            inputmode: "numeric",
            autocomplete: "off",
            autofocus: i === 0 && name === inputs[0].name,
            value: isFull ? line.quantity : 0,
            "aria-label": `${head}: ${nameText(line.sku)}`,
            onfocus: ({ target }) => target.select(),
          }),
        ),
      ),
    );
  const heads = ["SKU", limitHead, ...inputs.map(({ head }) => head)].map((head) => el("th", { scope: "col" }, head));
  return {
    node: el("table", { class: "grid" }, el("thead", {}, el("tr", {}, heads)), el("tbody", {}, lines.map(row))),
    /** For each line, the values of its fields in the order of `inputs`. A blank field is 0. @param {FormData} data */
    read: (data) =>
      lines.map((line, i) => ({
        line,
        values: inputs.map(({ name, head }) =>
          parseQuantity(textOf(data, `${name}${i}`).trim() || "0", `${head}: ${nameText(line.sku)}`),
        ),
      })),
  };
}
