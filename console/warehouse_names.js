// The registered warehouses, cached so that any page can show a name in place of a number. Typed names follow the rules
// of the holdfast command.
import { unlessDenied } from "./calls.js";
import { COSTLY_REST_MS } from "./pacing.js";
import { readAll } from "./paging.js";
import { Slip } from "./forms/fields.js";

/** @typedef {import('./messages.d.ts').Warehouse} Warehouse */

const MAX_NUMBER = 4294967295;
const MAX_LISTED = 10;
const MAX_CACHED = 10000;
const MAX_AGE_MS = 10000;
const MAX_CHEAP = 100;
const MAX_SEARCHED_PAGES = 10;

/** @type {Map<number, Warehouse>} */
let known = new Map();
/** Names that several warehouses share. @type {Set<string>} */
let shared = new Set();
let loadedAt = -Infinity;
/** Requests without a warehouse go to warehouse 1, so it often has stock although it is not registered. */
let first = { hasStock: false, checkedAt: -Infinity };

/** Whether the warehouse has a stock level that the user may see. @param {number} warehouse @param {AbortSignal} [signal] */
export async function hasStock(warehouse, signal) {
  const request = { warehouse, retiredToo: true };
  const list = await unlessDenied(readAll("ListStock", "stocks", request, 1, signal, { maxPages: MAX_SEARCHED_PAGES }));
  return (list?.rows.length ?? 0) > 0;
}

/** Reads the warehouses, unless the cache is recent enough. @param {number} [maxAgeMs] @param {AbortSignal} [signal] */
export async function loadWarehouses(maxAgeMs = known.size > MAX_CHEAP ? COSTLY_REST_MS : MAX_AGE_MS, signal) {
  if (performance.now() - loadedAt < maxAgeMs) {
    return;
  }
  /** @type {{rows: Warehouse[]}} */
  const { rows } = await readAll("ListWarehouses", "warehouses", {}, MAX_CACHED, signal);
  const lacksFirst = rows.length > 0 && rows[0].warehouse !== 1;
  if (lacksFirst && !first.hasStock && performance.now() - first.checkedAt > COSTLY_REST_MS) {
    first = { hasStock: await hasStock(1, signal), checkedAt: performance.now() };
  }
  const names = rows.map(({ name }) => name).sort();
  known = new Map(rows.map((each) => [each.warehouse, each]));
  shared = new Set(names.filter((name, i) => name === names[i + 1]));
  loadedAt = performance.now();
}

export function expireWarehouses() {
  loadedAt = -Infinity;
}

export function warehouses() {
  return [...known.values()];
}

/** The registered warehouses, and warehouse 1 if it has stock beside them. */
export function warehouseNumbers() {
  return [...new Set([...(first.hasStock ? [1] : []), ...known.keys()])];
}

/** "Hamburg", or "Warehouse 3" if it has no name. @param {number} warehouse */
export function warehouseName(warehouse) {
  const name = known.get(warehouse)?.name;
  return !name ? `Warehouse ${warehouse}` : shared.has(name) ? `${name} (${warehouse})` : name;
}

/** The name if an import finds the warehouse by it, or else the number. @param {number} warehouse */
export function importableName(warehouse) {
  const name = known.get(warehouse)?.name ?? "";
  return /\p{L}/u.test(name) && !shared.has(name) ? name : warehouse;
}

/** A shop with a single, unnamed warehouse does not need to hear of it. @param {number} warehouse */
export function isImplied(warehouse) {
  return warehouse === 1 && known.size === 0;
}

/** " in Hamburg" @param {number} warehouse */
export function inWarehouse(warehouse) {
  return isImplied(warehouse) ? "" : ` in ${warehouseName(warehouse)}`;
}

/** @param {Warehouse[]} some */
function listOf(some) {
  const shown = some.slice(0, MAX_LISTED).map(({ warehouse, name }) => `${name} (${warehouse})`);
  return shown.join(", ") + (some.length > MAX_LISTED ? ", …" : "");
}

/** An exact match wins over one that ignores case. Throws a Slip unless there is exactly one. @param {string} text */
export async function warehouseNumber(text) {
  if (/^[\d+\-.,_'@ ]*$/.test(text)) {
    if (!/^\s*\d+\s*$/.test(text) || Number(text) < 1 || Number(text) > MAX_NUMBER) {
      throw new Slip(`“${text}” is not a warehouse. Enter its name, or a number from 1 to ${MAX_NUMBER}.`);
    }
    return Number(text);
  }
  await loadWarehouses(0);
  const all = warehouses().filter(({ name }) => name !== "");
  const exact = all.filter(({ name }) => name === text);
  const found = exact.length > 0 ? exact : all.filter(({ name }) => name.toLowerCase() === text.toLowerCase());
  if (found.length > 1) {
    throw new Slip(`“${text}” matches several warehouses: ${listOf(found)}. Enter the number.`);
  }
  if (found.length === 0) {
    throw new Slip(
      `No warehouse is named “${text}”. Enter a number${all.length > 0 ? ` or one of: ${listOf(all)}` : ""}.`,
    );
  }
  return found[0].warehouse;
}
