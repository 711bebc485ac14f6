// The lots of one line in a list of lines. Each lot is a row with the same quantity fields as the line, whose own
// fields then hold the units without a lot. The entry of a row's first field stores the lot and its date.
import { newId } from "../calls.js";
import { el } from "../dom.js";
import { Slip } from "../forms/fields.js";
import { ledgerNow } from "../live.js";
import { lotEntries, lotKey } from "../scanning/draft.js";
import { enteredQuantity } from "../scanning/scan_list.js";
import { unlessScanned } from "../scanning/scanner.js";
import { nameText } from "../words.js";
import { expiryField, inputOf, lotField } from "./fields.js";

/** @typedef {import('../scanning/draft.js').Entry} Entry */
/** A quantity field of the line. @typedef {{key: string, head: string, input: HTMLInputElement}} LineField */

/** @param {Entry[]} entries @param {string} key @param {string} row */
const quantityText = (entries, key, row) => entries.find((entry) => entry.key === lotKey(key, row))?.quantity;

/** The lots that were entered for a line. @param {Entry[]} entries @param {string[]} keys of the line's fields */
export function enteredLots(entries, keys) {
  return lotEntries(entries, keys[0]).map(({ sku, lot: { row, name, expires } }) => {
    const lot = name.trim();
    if (lot === "") {
      throw new Slip(`A lot of ${nameText(sku)} has no name. Enter it, or remove that row.`);
    }
    const texts = keys.map((key, i) => quantityText(entries, key, row)?.trim() || (i === 0 ? "" : "0"));
    if (texts[0] === "") {
      throw new Slip(`Lot ${nameText(lot)} of ${nameText(sku)} has no quantity. Enter it, or 0 if there are no units.`);
    }
    const values = texts.map((text) => enteredQuantity(text, `Quantity of ${nameText(sku)}, lot ${nameText(lot)}`));
    return { lot, expires, values };
  });
}

/** Changes a field only if its stored value has changed, because typed keys are stored with a delay. @param {HTMLInputElement} input @param {string} value */
function showStored(input, value) {
  if (input.dataset.stored !== value && input.value !== value) {
    input.value = value;
  }
  input.dataset.stored = value;
}

export class LotRows {
  /** @type {Map<string, {node: HTMLElement, name: HTMLInputElement, expires: HTMLInputElement, quantities: HTMLInputElement[]}>} */
  #rows = new Map();
  #list;
  #level;
  #fields;
  /** @type {HTMLElement[]} */
  #captions = [];

  /** @param {import('../scanning/scan_list.js').ScanList} list @param {import('../tasks/levels.js').Key} level @param {LineField[]} fields */
  constructor(list, level, fields) {
    this.#list = list;
    this.#level = level;
    this.#fields = fields;
    const sku = nameText(level.sku);
    const add = el(
      "button",
      { type: "button", class: "add-lot", "aria-label": `Add a lot of ${sku}`, onclick: () => this.#add() },
      "+ Lot",
    );
    this.button = list.takesLots && add;
    /** Belongs below the line. */
    this.node = el("div", { class: "lot-rows", role: "group", "aria-label": `Lots of ${sku}` });
  }

  /** A field of the line, with a caption that appears once the line has lots. @param {HTMLInputElement} input */
  captioned(input) {
    const caption = el("small", { hidden: true }, "Without lot");
    this.#captions.push(caption);
    return el("span", { class: "captioned" }, caption, input);
  }

  /** The new row takes over the units that have no lot yet. */
  #add() {
    const row = newId();
    this.#list.draft.update((content) => {
      this.#fields.forEach(({ key, input }, i) => {
        const before = content.entries.find((entry) => entry.key === key);
        const quantity = i === 0 && input.value === "0" ? "" : input.value;
        const lot = i === 0 ? { row, name: "", expires: "" } : undefined;
        const moved = {
          sku: this.#level.sku,
          at: ledgerNow(),
          ...before,
          id: newId(),
          key: lotKey(key, row),
          quantity,
          lot,
        };
        content.entries = [...content.entries.filter((entry) => entry !== before), moved];
      });
    });
    this.#rows.get(row)?.name.focus();
  }

  /** @param {string} row */
  #remove(row) {
    const keys = this.#fields.map(({ key }) => lotKey(key, row));
    this.#list.draft.update((content) => (content.entries = content.entries.filter(({ key }) => !keys.includes(key))));
    this.#list.status.replaceChildren();
    this.#fields[0].input.focus();
  }

  /** @param {import('../scanning/draft.js').EntryLot} lot */
  #store(lot) {
    this.#list.draft.update(({ entries }) => {
      const entry = entries.find((each) => each.lot?.row === lot.row);
      if (entry) {
        Object.assign(entry, { id: newId(), lot });
      }
    });
  }

  /** @param {string} row */
  #makeRow(row) {
    const store = () => this.#store({ row, name: inputOf(name).value, expires: inputOf(expires).value });
    // Fields without a name are not stored with the rest of the form.
    const attributes = { name: undefined, oninput: () => unlessScanned(store) };
    const name = lotField(this.#level, attributes);
    const expires = expiryField(attributes);
    const quantities = this.#fields.map(({ key }) => this.#list.quantityInput(lotKey(key, row), this.#level.sku, {}));
    const node = el(
      "div",
      { class: "lot-row" },
      name,
      this.#list.options.lots === "dated" && expires,
      quantities.map((input, i) => el("label", { class: "field" }, el("span", {}, this.#fields[i].head), input)),
      el(
        "button",
        { type: "button", class: "quiet", "aria-label": "Remove this lot", onclick: () => this.#remove(row) },
        "✕",
      ),
    );
    const made = { node, name: inputOf(name), expires: inputOf(expires), quantities };
    this.#rows.set(row, made);
    this.node.append(node);
    return made;
  }

  /** @param {Entry[]} entries */
  show(entries) {
    const lots = lotEntries(entries, this.#fields[0].key).map(({ lot }) => lot);
    for (const [row, { node }] of this.#rows) {
      if (!lots.some((lot) => lot.row === row)) {
        node.remove();
        this.#rows.delete(row);
      }
    }
    for (const lot of lots) {
      const { name, expires, quantities } = this.#rows.get(lot.row) ?? this.#makeRow(lot.row);
      showStored(name, lot.name);
      showStored(expires, lot.expires);
      this.#fields.forEach(({ key }, i) =>
        this.#list.showQuantity(quantities[i], quantityText(entries, key, lot.row) ?? "0"),
      );
    }
    this.#captions.forEach((caption) => (caption.hidden = lots.length === 0));
  }
}
