// Choosing a warehouse. A warehouse does not have to be registered, so the last choice asks for a number.
import { el } from "../dom.js";
import { managedWarehouses, ownWarehouses } from "../scope.js";
import { warehouseName, warehouseNumber, warehouseNumbers } from "../warehouse_names.js";
import { field, selectField, textOf } from "./fields.js";

const OTHER = "other";

/** The user's own warehouses and those in use, or warehouse 1 if none is registered. */
export function allWarehouses() {
  const used = warehouseNumbers();
  return [...new Set([...ownWarehouses(), ...(used.length > 0 ? used : [1])])];
}

/** The warehouses in which the user works. */
export function usualWarehouses() {
  return managedWarehouses().length > 0 ? managedWarehouses() : allWarehouses();
}

/** @param {string} label @param {string} name @param {number} [chosen] default: the first @param {number[]} [offered] */
export function warehouseField(label, name, chosen = usualWarehouses()[0], offered = usualWarehouses()) {
  /** @type {[string | number, string][]} */
  const choices = [...new Set([...offered, chosen])].map((number) => [number, warehouseName(number)]);
  const other = field(`${label}: number or name`, `${name}Other`);
  other.hidden = true;
  return el(
    "div",
    { class: "stack", oninput: ({ target }) => target.name === name && (other.hidden = target.value !== OTHER) },
    selectField(label, name, [...choices, [OTHER, "Another warehouse…"]], chosen),
    other,
  );
}

/** @param {FormData} data @param {string} name */
export async function warehouseOf(data, name) {
  return warehouseNumber(textOf(data, textOf(data, name) === OTHER ? `${name}Other` : name));
}
