// Finds the distinct SKUs that begin with a prefix. ListStock returns a row for each warehouse of a SKU.
import { read } from "./calls.js";
import { MAX_PAGE_SIZE } from "./paging.js";

/** For pages that have none of the user's stock levels. */
const SPARE_PAGES = 10;

/**
 * The ListStock token that follows the SKU's last possible warehouse. Tokens are opaque to other clients, but the console
 * is a part of the node (STOCK_CURSOR in ledger/queries/lookups.c).
 * @param {string} sku
 */
function tokenAfter(sku) {
  const bytes = [...new TextEncoder().encode(`s${sku}\0`), 255, 255, 255, 255];
  return bytes.map((byte) => byte.toString(16).padStart(2, "0")).join("");
}

/** A scoped user gets encrypted tokens, and may send no others (node/query/sealed_token.h). @param {string} token */
function isSealed(token) {
  return token.startsWith("s");
}

/**
 * Reads up to `count` SKUs that have a stock level, like readAll.
 * @param {string} skuPrefix @param {number} count @param {AbortSignal} [signal]
 */
export async function readStockedSkus(skuPrefix, count, signal) {
  /** @type {Set<string>} */
  const skus = new Set();
  let next = "";
  let pages = 0;
  do {
    const pageSize = isSealed(next) ? MAX_PAGE_SIZE : count - skus.size;
    /** @type {import('./messages.d.ts').ListStockResponse} */
    const { stocks, nextPageToken } = await read(
      "ListStock",
      { skuPrefix, retiredToo: true, pageSize, pageToken: next },
      signal,
    );
    stocks.forEach(({ sku }) => skus.add(sku));
    const canSkip = nextPageToken !== "" && !isSealed(nextPageToken) && stocks.length === pageSize;
    next = canSkip ? tokenAfter(stocks[pageSize - 1].sku) : nextPageToken;
  } while (next !== "" && skus.size < count && ++pages < count + SPARE_PAGES);
  return { rows: [...skus].slice(0, count).map((sku) => ({ sku })), next };
}
