// Finds the SKU that a scanned or typed code stands for. Lists are filtered by the user's scope, so these lookups work
// with any role.
import { read, unlessDenied, unlessUnsupported } from "../calls.js";
import { Slip } from "../forms/fields.js";
import { readAll } from "../paging.js";
import { skusStartingWith } from "../sku_list.js";
import { nameText } from "../words.js";
import { GROUP_SEPARATOR, labelText, looksLikeGs1, parseGs1 } from "./gs1.js";

/** @typedef {import('../messages.d.ts').Item} Item */
/** @typedef {{sku: string, label: string}} Choice */
/** `label` is the content of a GS1 barcode. @typedef {{sku: string, isBarcode?: boolean, label?: import('./gs1.js').Label}} Match */

const MAX_MATCHES = 8;
/** If more items match a search, its text is not known to be a unique name. */
const MAX_NAMES_COMPARED = 1000;

/** A code that stands for no SKU, or for several. */
export class UnclearCode extends Slip {
  /** @param {string} problem @param {Choice[]} choices @param {string} [prompt] introduces the choices */
  constructor(problem, choices, prompt = "") {
    super(`${problem}${prompt}`);
    this.problem = problem;
    this.choices = choices;
  }
}

/** @param {object} request @returns {Promise<Item[]>} */
async function searchItems(request) {
  const found = await unlessDenied(readAll("SearchItems", "items", request, MAX_MATCHES));
  return found?.rows ?? [];
}

/** A SKU sorts before those that begin with it. @param {string} sku */
async function isStocked(sku) {
  const found = await unlessDenied(readAll("ListStock", "stocks", { skuPrefix: sku, retiredToo: true }, 1));
  return found?.rows[0]?.sku === sku;
}

/** @param {{sku: string, name?: string}[]} found @returns {Choice[]} */
function choicesOf(found) {
  const labels = new Map(found.map(({ sku, name = "" }) => [sku, `${nameText(sku)} ${name}`.trim()]));
  return [...labels].slice(0, MAX_MATCHES).map(([sku, label]) => ({ sku, label }));
}

/** The SKUs that begin with this text, or have it in their name. @param {string} text */
export async function matchesOf(text) {
  const prefixes = [...new Set([text, text.toUpperCase()])];
  const lists = await Promise.all([
    skusStartingWith(text, MAX_MATCHES).then(({ skus }) => skus.map((sku) => ({ sku }))),
    ...prefixes.map((skuPrefix) => searchItems({ skuPrefix })),
    /[\p{L}\p{N}]/u.test(text) ? searchItems({ query: text }) : [],
  ]);
  return choicesOf(lists.flat());
}

/** @param {string} code */
async function isItem(code) {
  /** @type {import('../messages.d.ts').GetItemResponse | undefined} */
  const reply = await unlessDenied(unlessUnsupported(read("GetItem", { sku: code })));
  return reply?.item !== undefined;
}

/** The items with this barcode, apart from leading zeros. @param {string} gtin 14 digits */
export async function itemsWithGtin(gtin) {
  const forms = [14, 13, 12, 8].map((length) => gtin.slice(-length)).filter((form) => Number(form) === Number(gtin));
  return (await Promise.all(forms.map((barcode) => searchItems({ barcode })))).flat();
}

/** An exact match wins. Otherwise a UPC-A also matches its EAN-13, and the reverse. @param {string} barcode */
export async function itemsWithBarcode(barcode) {
  const exact = await searchItems({ barcode });
  return exact.length === 0 && /^(\d{8}|\d{12,14})$/.test(barcode) ? itemsWithGtin(barcode.padStart(14, "0")) : exact;
}

/** @param {string} code a GS1 barcode @returns {Promise<Match>} */
export async function matchLabel(code) {
  const label = parseGs1(code);
  if (label.gtin === undefined) {
    throw new Slip(`This barcode names no item (${labelText(label)}). Scan the item, and type its lot.`);
  }
  const items = await itemsWithGtin(label.gtin);
  if (items.length === 0) {
    throw new Slip(`No SKU has the barcode ${label.gtin} (${labelText(label)}). Add it with Edit item.`);
  }
  if (items.length > 1) {
    throw new UnclearCode(`Several SKUs have the barcode ${label.gtin}. Choose one.`, choicesOf(items));
  }
  return { sku: items[0].sku, isBarcode: true, label };
}

/** A SKU wins over a barcode. @param {string} code */
async function exactSku(code) {
  if (await isStocked(code)) {
    return code;
  }
  const items = await itemsWithBarcode(code);
  if (items.length > 1) {
    throw new UnclearCode(`Several SKUs have the barcode ${code}. Choose one.`, choicesOf(items));
  }
  if (items.length === 1) {
    return items[0].sku;
  }
  return (await isItem(code)) ? code : undefined;
}

/** Whether a text is a SKU or a barcode. @param {string} code */
export const isKnownCode = async (code) =>
  (await isStocked(code)) || (await itemsWithBarcode(code)).length > 0 || isItem(code);

/** The SKU of the only item with exactly this name, in any case. @param {string} text */
async function skuNamed(text) {
  if (!/[\p{L}\p{N}]/u.test(text)) {
    return undefined;
  }
  /** @type {{rows: Item[], next: string} | undefined} */
  const found = await unlessDenied(readAll("SearchItems", "items", { query: text }, MAX_NAMES_COMPARED));
  const named = found?.rows.filter(({ name }) => name.toLowerCase() === text.toLowerCase()) ?? [];
  return named.length === 1 && found?.next === "" ? named[0].sku : undefined;
}

/**
 * Throws a Slip unless the scan stands for one SKU.
 * @param {Pick<import('./draft.js').Scan, 'code' | 'sku'>} scan
 * @param {boolean} acceptsNew offers the code as a new SKU
 * @returns {Promise<Match>}
 */
export async function matchScan(scan, acceptsNew) {
  const { code, sku: chosen } = scan;
  if (chosen !== undefined) {
    const isLabel =
      looksLikeGs1(code) && (code.includes(GROUP_SEPARATOR) || (await searchItems({ barcode: code })).length === 0);
    return { sku: chosen, label: isLabel ? parseGs1(code) : undefined };
  }
  const sku = code.includes(GROUP_SEPARATOR) ? undefined : await exactSku(code);
  if (sku !== undefined) {
    return { sku, isBarcode: sku !== code };
  }
  if (looksLikeGs1(code)) {
    return matchLabel(code);
  }
  if (code !== code.trim() && code.trim() !== "") {
    return matchScan({ ...scan, code: code.trim() }, acceptsNew);
  }
  const named = await skuNamed(code);
  if (named !== undefined) {
    return { sku: named };
  }
  const matches = await matchesOf(code);
  throw new UnclearCode(
    `“${code}” is not a known SKU or barcode.`,
    [...matches, ...(acceptsNew ? [{ sku: code, label: "Add as a new SKU" }] : [])],
    matches.length > 0 ? " Did you mean:" : "",
  );
}
