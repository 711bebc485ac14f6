// The warehouses and SKUs that the user's roles cover. Pages use this to ask only for what the user may see, and to
// offer only what the user may do. The node enforces the roles regardless.
import { identify, unlessDenied } from "./calls.js";
import { restart } from "./session.js";

/** @typedef {import('./messages.d.ts').Grant} Grant */
/** @typedef {{sku: string, warehouse: number}} Key */

const MAX_AGE_MS = 20000;

/** Empty without access control. @type {Grant[]} */
let grants = [];
/** The roles with which the page was opened. @type {string | undefined} */
let initial;
let loadedAt = -Infinity;

/** Reads the user's roles, unless they were read recently. If they have changed, the page is cleared. @param {AbortSignal} [signal] */
export async function loadScope(signal) {
  if (performance.now() - loadedAt > MAX_AGE_MS) {
    const identity = await unlessDenied(identify(signal));
    grants = identity?.grants.filter(({ role }) => role !== "BACKUP" && role !== "AVAILABILITY") ?? [];
    loadedAt = identity?.user === "" ? Infinity : performance.now();
    const current = grants
      .map((grant) => JSON.stringify(grant))
      .sort()
      .join();
    initial ??= current;
    if (current !== initial) {
      restart(
        grants.length > 0
          ? "The page was cleared, because your roles have changed."
          : "Your roles no longer allow the console. Ask an administrator.",
      );
    }
  }
}

/** Makes the next loadScope read the roles, as after a refusal. */
export function expireScope() {
  loadedAt = grants.length > 0 ? -Infinity : loadedAt;
}

/** @param {Grant[]} some @param {string} sku empty: all SKUs @param {number} warehouse 0: all warehouses */
const covers = (some, sku, warehouse) =>
  grants.length === 0 ||
  some.some((grant) => sku.startsWith(grant.skuPrefix) && [0, warehouse].includes(grant.warehouse));

const stockGrants = () => grants.filter(({ role }) => role === "STOCK" || role === "ADMIN");

/** @param {string} sku or a prefix @param {number} warehouse 0: all warehouses */
export const mayRead = (sku, warehouse) => covers(grants, sku, warehouse);

/** @param {string} sku or a prefix @param {number} warehouse 0: all warehouses */
export const mayStock = (sku, warehouse) => covers(stockGrants(), sku, warehouse);

/** Whether the user may change the stock of any SKU. @param {number} [warehouse] default: any */
export const mayStockSome = (warehouse) =>
  grants.length === 0 || stockGrants().some((grant) => !warehouse || [0, warehouse].includes(grant.warehouse));

const sellGrants = () => grants.filter(({ role }) => ["SELL", "RECORD", "ADMIN"].includes(role));

export const maySell = () => grants.length === 0 || sellGrants().length > 0;

/** @param {Grant[]} some @param {Key[]} lines @param {string} channel */
function coversOrder(some, lines, channel) {
  const inChannel = some.filter((grant) => ["", channel].includes(grant.channel));
  return lines.every(({ sku, warehouse }) => covers(inChannel, sku, warehouse));
}

/** @param {Key[]} lines @param {string} channel of their order */
export const maySellLines = (lines, channel) => coversOrder(sellGrants(), lines, channel);

/** Whether the user may force an order command. @param {Key[]} lines @param {string} channel of their order */
export const mayRecord = (lines, channel) =>
  coversOrder(
    grants.filter(({ role }) => ["RECORD", "STOCK", "ADMIN"].includes(role)),
    lines,
    channel,
  );

/** The channels that the user's orders must name, or none if there is no such limit. */
export function ownChannels() {
  const channels = [...new Set(sellGrants().map(({ channel }) => channel))];
  return channels.includes("") ? [] : channels;
}

/** An item is shared by all warehouses. */
export const mayEditSomeItems = () => grants.length === 0 || stockGrants().some(({ warehouse }) => warehouse === 0);

/** @param {Grant[]} some */
function warehousesOf(some) {
  const numbers = [...new Set(some.map(({ warehouse }) => warehouse))].sort((a, b) => a - b);
  return numbers.includes(0) ? [] : numbers;
}

/** The warehouses that the user may see, or none if there is no such limit. */
export const ownWarehouses = () => warehousesOf(grants);

/** The warehouses whose stock the user may change, or none if there is no such limit. */
export const managedWarehouses = () => warehousesOf(stockGrants().length > 0 ? stockGrants() : grants);

/** The warehouses in which the user may sell, or none if there is no such limit. */
export const sellingWarehouses = () => warehousesOf(sellGrants());

/** The warehouses in which the user may change stock or sell, or none if there is no such limit. */
export const changeableWarehouses = () => warehousesOf([...stockGrants(), ...sellGrants()]);

/** The warehouses in which a scoped user may see this SKU. @param {string} sku */
export function ownWarehousesOf(sku) {
  const numbers = new Set(grants.map(({ warehouse }) => warehouse));
  return [...numbers].filter((warehouse) => warehouse !== 0 && mayRead(sku, warehouse)).sort((a, b) => a - b);
}

/** Reports are never filtered, so one without a warehouse or SKU prefix gets the user's own. @param {{warehouse?: number, skuPrefix?: string}} request */
export function withinScope(request) {
  const warehouse = request.warehouse || (ownWarehouses()[0] ?? 0);
  const skuPrefix = request.skuPrefix ?? "";
  const narrower = grants.find(
    (grant) => [0, warehouse].includes(grant.warehouse) && grant.skuPrefix.startsWith(skuPrefix),
  );
  return {
    ...request,
    warehouse,
    skuPrefix: mayRead(skuPrefix, warehouse) ? skuPrefix : (narrower?.skuPrefix ?? skuPrefix),
  };
}
