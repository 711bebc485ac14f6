// Choosing a warehouse. A warehouse does not have to be registered, so the last choice asks for a number.
import { el } from "../dom.js";
import { managedWarehouses, mayRead, ownWarehouses } from "../scope.js";
import { currentStore } from "../store.js";
import { warehouseName, warehouseNumber, warehouseNumbers } from "../warehouse_names.js";
import { field, selectField, Slip, textOf } from "./fields.js";

const OTHER = "other";

/** The user's own warehouses and those in use, or warehouse 1 if none is registered. */
export function allWarehouses() {
  const used = warehouseNumbers();
  return [...new Set([...ownWarehouses(), ...(used.length > 0 ? used : [1]), currentStore()])].filter(Boolean);
}

/** The warehouses in which the user works. */
export function usualWarehouses() {
  return managedWarehouses().length > 0 ? managedWarehouses() : allWarehouses();
}

/** The current store, or the first warehouse if all are shown. 0 if the store is not on offer. @param {number[]} [offered] */
export function proposedWarehouse(offered = usualWarehouses()) {
  const store = currentStore() || offered[0];
  return offered.includes(store) ? store : 0;
}

/** @param {string} label @param {string} name @param {number} [chosen] 0: the user has to choose @param {number[]} [offered] */
export function warehouseField(label, name, chosen, offered = usualWarehouses()) {
  chosen ??= proposedWarehouse(offered);
  /** @type {[string | number, string][]} */
  const choices = [...new Set([...offered, chosen])].filter(Boolean).map((number) => [number, warehouseName(number)]);
  if (chosen === 0) {
    choices.unshift(["", "Choose…"]);
  }
  const other = field(`${label}: number or name`, `${name}Other`);
  other.hidden = true;
  return el(
    "div",
    { class: "stack", oninput: ({ target }) => target.name === name && (other.hidden = target.value !== OTHER) },
    selectField(label, name, [...choices, [OTHER, "Another warehouse…"]], chosen),
    other,
  );
}

/**
 * The warehouses to which units can move, and the one to propose: 0 unless another one is known to exist. Warehouse 1
 * often has stock and no name, so it is also offered to a user who may not find that out.
 * @param {number} source
 */
export function destinationsFrom(source) {
  const proposed = [...ownWarehouses(), ...warehouseNumbers()].find((warehouse) => warehouse !== source) ?? 0;
  return { proposed, offered: [...new Set([...allWarehouses(), ...(mayRead("", 1) ? [] : [1])])] };
}

/** @param {FormData} data @param {string} name */
export async function warehouseOf(data, name) {
  const chosen = textOf(data, name);
  if (chosen === "") {
    throw new Slip("No warehouse is chosen. Choose one from the list.");
  }
  return warehouseNumber(chosen === OTHER ? textOf(data, `${name}Other`) : chosen);
}
