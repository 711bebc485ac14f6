// The current store: the warehouse that pages show and forms propose. 0 stands for all warehouses.
//
// Only a page's warehouse filter chooses it. An address that names another warehouse overrides it for that page alone,
// so a look at another store's stock does not move later scans there.
import { parse } from "./address.js";
import { changeableWarehouses, mayRead, ownWarehouses } from "./scope.js";
import { ownName } from "./session.js";
import { warehouseNumbers } from "./warehouse_names.js";

const KEY = ownName("holdfast.store");

/** Each tab keeps its own choice, and a new tab starts with the latest one. @param {number} warehouse */
export function chooseStore(warehouse) {
  [sessionStorage, localStorage].forEach((storage) => storage.setItem(KEY, String(warehouse)));
}

/** Another ledger may have had this address before, so a choice from another tab counts only if it is known here. */
function storedChoice() {
  const latest = localStorage.getItem(KEY);
  const isKnown = latest !== null && [0, ...ownWarehouses(), ...warehouseNumbers()].includes(Number(latest));
  const text = sessionStorage.getItem(KEY) ?? (isKnown ? latest : null);
  return text === null ? undefined : Number(text);
}

/** Without a choice, a user who may see or change only one store starts there. */
function chosenStore() {
  const [own, stored] = [ownWarehouses(), storedChoice()];
  if (own.length === 1) {
    return own[0];
  }
  if (stored !== undefined && (own.length === 0 || [0, ...own].includes(stored))) {
    return stored;
  }
  const changeable = changeableWarehouses();
  return changeable.length === 1 ? changeable[0] : 0;
}

/** Fixes this tab's store, so that a later choice in another tab does not change it. Call it once the scope is known. */
export function keepStore() {
  sessionStorage.setItem(KEY, String(chosenStore()));
}

/** The store of a page. @param {import('./address.js').Address | null} [address] default: that of the open page */
export function currentStore(address = parse(location.hash)) {
  return Number(address?.query.get("warehouse") ?? chosenStore());
}

/**
 * The warehouse in which a page shows a SKU: the current store, or else the first one that has it. A role for some SKUs
 * may not cover the SKU in the chosen store.
 * @param {import('./address.js').Address} address @param {string} sku @param {import('./stock_sums.js').Sum} sum
 */
export function storeOfSku(address, sku, { places }) {
  const store = currentStore(address);
  const isUsable = store !== 0 && (address.query.has("warehouse") || mayRead(sku, store));
  return isUsable ? store : (places[0]?.stock?.warehouse ?? ownWarehouses()[0] ?? 1);
}
