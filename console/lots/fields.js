// The fields for a lot and its expiry date.
import { CallError } from "../calls.js";
import { el, fill } from "../dom.js";
import { field, fieldRow, Slip, textOf } from "../forms/fields.js";
import { suggestingField } from "../forms/lookup_field.js";
import { itemsWithGtin } from "../scanning/codes.js";
import { expiryOf, labelText, looksLikeGs1, parseGs1 } from "../scanning/gs1.js";
import { nameText } from "../words.js";
import { readLotStock, statusOf } from "./records.js";

/** @typedef {import('../dom.js').Attributes} Attributes */
/** @typedef {import('../tasks/levels.js').Key} Key */

const MAX_LOT_LENGTH = 64;

/** @param {Element} labelled */
export const inputOf = (labelled) => /** @type {HTMLInputElement} */ (labelled.querySelector("input"));

/** Suggests the lots in stock. @param {Key} key warehouse 0: all @param {Attributes} [attributes] */
export function lotField({ sku, warehouse }, attributes = {}) {
  /** @type {ReturnType<typeof readLotStock> | undefined} */
  let stock;
  const suggest = async () => {
    const lots = new Map((await (stock ??= readLotStock({ sku, warehouse }))).map((row) => [row.lot, row]));
    lots.delete("");
    return [...lots].map(([value, row]) => ({ value, label: `${row.expires} ${statusOf(row)[0]}` }));
  };
  const own = { maxlength: MAX_LOT_LENGTH, onfocus: () => (stock = undefined) };
  return suggestingField("Lot", "lot", suggest, { ...own, ...attributes });
}

/** @param {Attributes} [attributes] */
export const expiryField = (attributes = {}) =>
  field("Expiry date", "expires", { type: "date", max: "9999-12-31", ...attributes });

/** Throws a Slip unless the barcode names a lot of this SKU. @param {string} sku @param {string} code */
async function labelFor(sku, code) {
  const label = parseGs1(code);
  if (label.gtin && !(await itemsWithGtin(label.gtin)).some((item) => item.sku === sku)) {
    throw new Slip(`The scanned item ${label.gtin} is not ${nameText(sku)}. Check the goods, or the item's barcode.`);
  }
  if (!label.lot) {
    throw new Slip("The barcode has no lot. Scan another one on the label, or type the lot.");
  }
  return label;
}

/** The lot of a task on one stock level, typed or scanned. @param {import('../messages.d.ts').Stock} stock @param {boolean} hasDate */
export function singleLotFields(stock, hasDate) {
  const lot = lotField(stock, { placeholder: "Type or scan" });
  const expires = expiryField();
  const status = el("p", { class: "scanned", role: "status" });
  const fields = el("div", { class: "stack" }, fieldRow(lot, hasDate && expires), status);
  const node = stock.hasLots ? fields : el("details", {}, el("summary", {}, "Lot and expiry date"), fields);
  /** @param {string} code */
  const read = async (code) => {
    fields.closest("details")?.toggleAttribute("open", true);
    inputOf(lot).setCustomValidity("Wait until the scan has been checked.");
    try {
      const label = await labelFor(stock.sku, code);
      inputOf(lot).value = label.lot ?? "";
      inputOf(expires).value = expiryOf(label);
      status.className = "scanned";
      fill(status, `Read: ${labelText(label)}.`);
    } catch (error) {
      if (!(error instanceof Slip || error instanceof CallError)) {
        throw error;
      }
      status.className = "caution";
      fill(status, `The scan was ignored. ${error.message}`);
    } finally {
      inputOf(lot).setCustomValidity("");
    }
  };
  /** @param {string} code */
  const takeScan = (code) => {
    if (looksLikeGs1(code)) {
      void read(code);
    }
    return looksLikeGs1(code);
  };
  return { node, takeScan };
}

/** Reads singleLotFields. Empty if no lot is named. @param {FormData} data @param {Key} key @param {number} quantity @returns {import('./preview.js').EnteredLot[]} */
export function singleLotOf(data, { sku, warehouse }, quantity) {
  const [lot, expires] = [textOf(data, "lot").trim(), textOf(data, "expires")];
  if (lot === "" && expires !== "") {
    throw new Slip("An expiry date belongs to a lot. Enter the lot too.");
  }
  return lot === "" ? [] : [{ sku, warehouse, lot, expires, quantity }];
}
