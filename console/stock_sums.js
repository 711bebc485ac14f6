// The stock of SKUs in all warehouses that the user may see.
import { CallError, read } from "./calls.js";
import { chunks } from "./paging.js";
import { mayRead, ownWarehousesOf } from "./scope.js";

/** @typedef {import('./messages.d.ts').Stock} Stock */
/** @typedef {Pick<import('./messages.d.ts').StockSum, 'sku' | 'onHand' | 'reserved' | 'available' | 'incoming'> & {places: {stock?: Stock}[]}} Sum */

/** SumStock returns up to 10,000 stock levels, so this suffices for 2,000 warehouses. */
const FIRST_SKUS = 5;
const LEVELS_PER_CALL = 5000;

/** @param {string} sku @param {Stock[]} stocks @returns {Sum} */
function sumOf(sku, stocks) {
  /** @param {'onHand' | 'reserved' | 'available' | 'incoming'} part */
  const total = (part) => stocks.reduce((units, stock) => units + stock[part], 0);
  const places = stocks.map((stock) => ({ stock }));
  return {
    sku,
    places,
    onHand: total("onHand"),
    reserved: total("reserved"),
    available: total("available"),
    incoming: total("incoming"),
  };
}

/** @param {string[]} skus @param {AbortSignal} [signal] */
async function wholeSums(skus, signal) {
  if (skus.length === 0) {
    return [];
  }
  /** @type {import('./messages.d.ts').SumStockResponse} */
  const { sums } = await read("SumStock", { skus }, signal);
  return sums;
}

/** @param {{sku: string, warehouse: number}[]} keys @param {AbortSignal} [signal] */
export async function stockLevels(keys, signal) {
  /** @type {Stock[]} */
  const found = [];
  for (const some of chunks(keys)) {
    /** @type {import('./messages.d.ts').BatchGetStockResponse} */
    const { stocks } = await read("BatchGetStock", { keys: some }, signal);
    found.push(...stocks.flatMap(({ stock }) => stock ?? []));
  }
  return found;
}

/** SumStock covers all warehouses or none, so a scoped user's sums are made here. @param {string[]} skus @param {AbortSignal} [signal] @returns {Promise<Sum[]>} */
export async function readSums(skus, signal) {
  const everywhere = skus.filter((sku) => mayRead(sku, 0));
  const keys = skus
    .filter((sku) => !mayRead(sku, 0))
    .flatMap((sku) => ownWarehousesOf(sku).map((warehouse) => ({ sku, warehouse })));
  const [whole, stocks] = await Promise.all([wholeSums(everywhere, signal), stockLevels(keys, signal)]);
  return skus.map((sku) => {
    const sum = whole[everywhere.indexOf(sku)];
    return sum
      ? { ...sum, sku }
      : sumOf(
          sku,
          stocks.filter((stock) => stock.sku === sku),
        );
  });
}

/**
 * The sums of the first SKUs, until they have `maxLevels` stock levels. The first call shows how many SKUs fit into one.
 * @param {string[]} skus @param {number} maxLevels @param {AbortSignal} signal
 */
export async function readFirstSums(skus, maxLevels, signal) {
  /** @type {Sum[]} */
  const sums = [];
  for (let [size, levels, widest] = [FIRST_SKUS, 0, 1]; sums.length < skus.length && levels < maxLevels && size > 0;) {
    try {
      const some = await readSums(skus.slice(sums.length, sums.length + size), signal);
      sums.push(...some);
      levels += some.flatMap(({ places }) => places).length;
      widest = Math.max(widest, ...some.map(({ places }) => places.length));
      size = Math.ceil(Math.min(LEVELS_PER_CALL, maxLevels - levels) / widest);
    } catch (error) {
      if (!(error instanceof CallError && error.code === "invalid_argument")) {
        throw error;
      }
      size = Math.floor(Math.min(size, skus.length - sums.length) / 2); // they have too many warehouses for one call
    }
  }
  return sums;
}
