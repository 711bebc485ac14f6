// Finds stock levels by the names of their items, for a list of stock that is too long to be filtered in the browser.
import { readAll } from "./paging.js";
import { mayRead } from "./scope.js";
import { readFirstSums, stockLevels } from "./stock_sums.js";

/** @typedef {import('./messages.d.ts').Stock} Stock */
/** @typedef {{skuPrefix: string, warehouse: number, lowStockOnly: boolean, overcommittedOnly: boolean, retiredToo: boolean}} StockFilter */

const MAX_SKUS = 100;
const MAX_LEVELS = 2000;
const MAX_SEARCH_PAGES = 5;
const MAX_QUERY_BYTES = 255;

/** As ListStock applies them. @param {Stock} stock @param {StockFilter} filter */
function matches(stock, { lowStockOnly, overcommittedOnly, retiredToo }) {
  const isListed = overcommittedOnly ? stock.overcommitted > 0 : retiredToo || !stock.retired;
  return isListed && (!lowStockOnly || stock.availableIfEnabled <= stock.lowStockThreshold);
}

/** @param {string[]} skus @param {AbortSignal} signal */
async function inAllWarehouses(skus, signal) {
  const sums = await readFirstSums(skus, MAX_LEVELS, signal);
  return sums.flatMap(({ places }) => places.flatMap(({ stock }) => stock ?? []));
}

/**
 * Reads a bounded number of stock levels that follow `listed`, and whose names have words that begin with those of `text`.
 * @param {string} text @param {StockFilter} filter @param {Stock[]} listed the first rows of the list @param {AbortSignal} signal
 */
export async function readNamedStock(text, filter, listed, signal) {
  if (!/[\p{L}\p{N}]/u.test(text) || new TextEncoder().encode(text).length > MAX_QUERY_BYTES) {
    return [];
  }
  const { skuPrefix, warehouse } = filter;
  const last = listed.at(-1);
  const known = new Set(listed.map(({ sku }) => sku).filter((sku) => sku !== last?.sku));
  const { rows } = await readAll("SearchItems", "items", { query: text, skuPrefix }, MAX_SKUS, signal, {
    keep: ({ sku }) => !known.has(sku) && (warehouse === 0 || mayRead(sku, warehouse)),
    maxPages: MAX_SEARCH_PAGES,
  });
  const skus = rows.slice(0, MAX_SKUS).map(({ sku }) => sku);
  const keys = skus.map((sku) => ({ sku, warehouse }));
  const levels = await (warehouse === 0 ? inAllWarehouses(skus, signal) : stockLevels(keys, signal));
  return levels.filter(
    (stock) => matches(stock, filter) && !(stock.sku === last?.sku && stock.warehouse <= last.warehouse),
  );
}
