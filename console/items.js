// The names and barcodes of SKUs, cached so that any page can show a name beside a SKU.
import { stockHref } from "./address.js";
import { CallError, read, unlessUnsupported } from "./calls.js";
import { el } from "./dom.js";
import { chunks } from "./paging.js";
import { name } from "./words.js";

/** @typedef {import('./messages.d.ts').Item} Item */

const MAX_AGE_MS = 60000;
const MAX_CACHED = 200000;

/** @type {Map<string, {item: Item | undefined, loadedAt: number}>} */
const cache = new Map();
let expiredAt = -Infinity;

/** Reads items from the node, and caches them. @param {string[]} skus @returns {Promise<Map<string, Item>>} */
export async function readItems(skus) {
  /** @type {Map<string, Item>} */
  const found = new Map();
  for (const some of chunks([...new Set(skus)])) {
    const loadedAt = performance.now();
    /** @type {import('./messages.d.ts').BatchGetItemsResponse | undefined} */
    const reply = await unlessUnsupported(read("BatchGetItems", { skus: some }));
    reply?.items.forEach((item) => found.set(item.sku, item));
    some.forEach((sku) => cache.set(sku, { item: found.get(sku), loadedAt }));
  }
  return found;
}

/** Makes itemName() know these SKUs. If the node does not answer, they are shown without names. @param {string[]} skus */
export async function loadItems(skus) {
  if (cache.size > MAX_CACHED) {
    cache.clear();
  }
  const oldest = Math.max(expiredAt, performance.now() - MAX_AGE_MS);
  try {
    await readItems(skus.filter((sku) => sku !== "" && (cache.get(sku)?.loadedAt ?? -Infinity) <= oldest));
  } catch (error) {
    if (!(error instanceof CallError)) {
      throw error;
    }
  }
}

export function expireItems() {
  expiredAt = performance.now();
}

/** @param {string} sku */
export function itemName(sku) {
  return cache.get(sku)?.item?.name ?? "";
}

/** The SKU with its name beside it. With a warehouse, it links to that stock level. @param {string} sku @param {number} [warehouse] */
export function itemLabel(sku, warehouse) {
  const title = itemName(sku);
  return el(
    "span",
    { class: "item" },
    warehouse === undefined ? name(sku) : el("a", { href: stockHref(sku, warehouse) }, name(sku)),
    title && " ",
    title && el("bdi", { class: "title" }, title),
  );
}
