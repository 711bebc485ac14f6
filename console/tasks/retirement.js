// Tells a preview which units will not go on sale, because their stock level is retired. The ledger has the rule.
import { readNow, unlessDenied } from "../calls.js";
import { hasPreviousRules } from "../ledger_version.js";
import { mayRead } from "../scope.js";
import { inWarehouse } from "../warehouse_names.js";
import { nameText, someOf } from "../words.js";
import { levelsNow } from "./levels.js";

/** @typedef {import('./levels.js').Key} Key */

/** SumStock returns up to 10,000 stock levels, so this suffices for 200 warehouses. */
const SKUS_AT_ONCE = 50;
const MAX_SKUS_NAMED = 5;

/** The SKUs whose new stock levels are retired, as far as the user may see. @param {string[]} skus */
export async function retiredEverywhere(skus) {
  const readable = hasPreviousRules() ? [] : [...new Set(skus)].filter((sku) => mayRead(sku, 0));
  const retired = new Set();
  for (let start = 0; start < readable.length; start += SKUS_AT_ONCE) {
    /** @type {import('../messages.d.ts').SumStockResponse | undefined} */
    const reply = await unlessDenied(readNow("SumStock", { skus: readable.slice(start, start + SKUS_AT_ONCE) }));
    for (const { sku, places } of reply?.sums ?? []) {
      if (places.length > 0 && places.every(({ stock }) => stock?.retired)) {
        retired.add(sku);
      }
    }
  }
  return retired;
}

/** Whether a stock level is retired, or will be once it exists. @param {Key} key @param {import('../messages.d.ts').Stock | undefined} stock */
export const isRetired = async ({ sku }, stock) => stock?.retired ?? (await retiredEverywhere([sku])).has(sku);

/** @param {Key[]} arrivals in one warehouse */
export async function retiredCaution(arrivals) {
  const keys = arrivals.filter(({ sku, warehouse }) => mayRead(sku, warehouse));
  const levels = await levelsNow(keys);
  const everywhere = await retiredEverywhere(keys.filter((_, i) => !levels[i]).map(({ sku }) => sku));
  const skus = keys.filter(({ sku }, i) => levels[i]?.retired ?? everywhere.has(sku)).map(({ sku }) => nameText(sku));
  return (
    skus.length > 0 &&
    `Retired${inWarehouse(keys[0].warehouse)}, so these units will not go on sale: ${someOf(skus, MAX_SKUS_NAMED)}.`
  );
}
