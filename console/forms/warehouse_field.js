// Choosing a warehouse. A warehouse does not have to be registered, so the last choice asks for a number.
import { el } from "../dom.js";
import { warehouseName, warehouseNumber, warehouses } from "../warehouse_names.js";
import { field, selectField, textOf } from "./fields.js";

const OTHER = "other";

/** The registered warehouses, or warehouse 1 if there are none. */
export function usualWarehouses() {
  const numbers = warehouses().map(({ warehouse }) => warehouse);
  return numbers.length > 0 ? numbers : [1];
}

/** @param {string} label @param {string} name @param {number} [chosen] default: the first */
export function warehouseField(label, name, chosen = usualWarehouses()[0]) {
  /** @type {[string | number, string][]} */
  const choices = [...new Set([...usualWarehouses(), chosen])].map((number) => [number, warehouseName(number)]);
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
