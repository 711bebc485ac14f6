// Finds the SKU that a scanned or typed code stands for. Lists are filtered by the user's scope, so these lookups work
// with any role.
import { read, unlessDenied } from "../calls.js";
import { Slip } from "../forms/fields.js";
import { hasItems } from "../items.js";
import { readAll } from "../paging.js";
import { nameText } from "../words.js";

/** @typedef {import('../messages.d.ts').Item} Item */
/** @typedef {{sku: string, label: string}} Choice */

const MAX_MATCHES = 8;

/** A code that stands for no SKU, or for several. */
export class UnclearCode extends Slip {
  /** @param {string} message @param {Choice[]} choices */
  constructor(message, choices) {
    super(message);
    this.choices = choices;
  }
}

/** @param {object} request @returns {Promise<Item[]>} */
async function searchItems(request) {
  const found = hasItems() ? await unlessDenied(readAll("SearchItems", "items", request, MAX_MATCHES)) : undefined;
  return found?.rows ?? [];
}

/** @param {string} skuPrefix @param {number} count @returns {Promise<{sku: string}[]>} */
async function stockedWith(skuPrefix, count) {
  return (await unlessDenied(readAll("ListStock", "stocks", { skuPrefix, retiredToo: true }, count)))?.rows ?? [];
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
    ...prefixes.map((prefix) => stockedWith(prefix, MAX_MATCHES)),
    ...prefixes.map((skuPrefix) => searchItems({ skuPrefix })),
    /[\p{L}\p{N}]/u.test(text) ? searchItems({ query: text }) : [],
  ]);
  return choicesOf(lists.flat());
}

/** @param {string} code */
async function isItem(code) {
  /** @type {import('../messages.d.ts').GetItemResponse | undefined} */
  const reply = hasItems() ? await unlessDenied(read("GetItem", { sku: code })) : undefined;
  return reply?.item !== undefined;
}

/** A SKU wins over a barcode. Throws UnclearCode. @param {string} code @param {boolean} acceptsNew offers the code as a new SKU */
export async function skuOf(code, acceptsNew) {
  const [first] = await stockedWith(code, 1);
  if (first?.sku === code) {
    return code;
  }
  const items = await searchItems({ barcode: code });
  if (items.length > 1) {
    throw new UnclearCode(`Several SKUs have the barcode ${code}. Choose one.`, choicesOf(items));
  }
  if (items.length === 1) {
    return items[0].sku;
  }
  if (await isItem(code)) {
    return code;
  }
  const matches = await matchesOf(code);
  throw new UnclearCode(`“${code}” is not a known SKU or barcode.${matches.length > 0 ? " Did you mean:" : ""}`, [
    ...matches,
    ...(acceptsNew ? [{ sku: code, label: "Add as a new SKU" }] : []),
  ]);
}
