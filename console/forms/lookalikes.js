// Questions about a new SKU or a barcode that another SKU seems to have already.
import { unlessDenied } from "../calls.js";
import { itemsWithBarcode } from "../scanning/codes.js";
import { mayRead, ownWarehousesOf } from "../scope.js";
import { readStockedSkus } from "../sku_list.js";
import { nameText, someOf } from "../words.js";

/** For each prefix. */
const MAX_COMPARED = 50;

/** Without case, spaces and punctuation. @param {string} sku */
const essenceOf = (sku) =>
  sku
    .normalize("NFKC")
    .toUpperCase()
    .replace(/[^\p{L}\p{N}]/gu, "");

/** A search outside the user's roles would be logged as a denied call. @param {string} prefix */
const isSearchable = (prefix) => prefix !== "" && (mayRead(prefix, 0) || ownWarehousesOf(prefix).length > 0);

/** The ledger finds SKUs only by an exact prefix, so this tries the likely spellings. @param {string} sku */
export async function skuDoubt(sku) {
  const starts = [
    sku,
    sku.replace(/[\s_-]/g, ""),
    ...["-", "_", " "].map((mark) => sku.replace(/[\s_-]/g, mark)),
    sku.match(/^\p{L}+/u)?.[0] ?? sku,
  ];
  const prefixes = new Set(
    starts.flatMap((start) => [start, start.toUpperCase(), start.toLowerCase()]).filter(isSearchable),
  );
  const lists = await Promise.all([...prefixes].map((prefix) => unlessDenied(readStockedSkus(prefix, MAX_COMPARED))));
  const skus = new Set(lists.flatMap((list) => list?.rows ?? []).map((row) => row.sku));
  const alike = skus.has(sku) ? [] : [...skus].filter((other) => essenceOf(other) === essenceOf(sku));
  return (
    alike.length > 0 &&
    `${nameText(sku)} looks like the existing SKU ${someOf(alike.map(nameText))}. Is it another product?`
  );
}

/** @param {string} sku @param {string} barcode may be empty */
export async function barcodeDoubt(sku, barcode) {
  const others = (barcode ? await itemsWithBarcode(barcode) : []).filter((item) => item.sku !== sku);
  return (
    others.length > 0 &&
    `The barcode ${barcode} belongs to ${someOf(others.map((item) => nameText(item.sku)))}. Should they share it?`
  );
}
