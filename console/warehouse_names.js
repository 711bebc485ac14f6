// A warehouse as people type it: its number, or its registered name. The rules are those of the holdfast command.
import { read } from "./calls.js";
import { el } from "./dom.js";
import { field, Slip } from "./fields.js";

/** @typedef {import('./messages.d.ts').Warehouse} Warehouse */

const MAX_NUMBER = 4294967295;
const MAX_LISTED = 10;

/** @returns {Promise<Warehouse[]>} all that have a name */
async function namedWarehouses() {
  /** @type {Warehouse[]} */
  const all = [];
  let pageToken = "";
  do {
    /** @type {import('./messages.d.ts').ListWarehousesResponse} */
    const page = await read("ListWarehouses", { pageSize: 1000, pageToken });
    all.push(...page.warehouses);
    pageToken = page.nextPageToken;
  } while (pageToken !== "");
  return all.filter(({ name }) => name !== "");
}

/** @param {Warehouse[]} warehouses */
function listOf(warehouses) {
  const shown = warehouses.slice(0, MAX_LISTED).map(({ warehouse, name }) => `${name} (${warehouse})`);
  return shown.join(", ") + (warehouses.length > MAX_LISTED ? ", …" : "");
}

/** An exact match wins over one that ignores case. Throws a Slip unless there is exactly one. @param {string} text */
export async function warehouseNumber(text) {
  if (/^[\d+\-.,_'@ ]*$/.test(text)) {
    if (!/^\s*\d+\s*$/.test(text) || Number(text) < 1 || Number(text) > MAX_NUMBER) {
      throw new Slip(`“${text}” is not a warehouse. Enter its name, or a number from 1 to ${MAX_NUMBER}.`);
    }
    return Number(text);
  }
  const all = await namedWarehouses();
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

/** A field for warehouseNumber, which suggests the names. @param {string} label @param {string} name */
export function warehouseField(label, name) {
  const choices = el("datalist", { id: `${name}-choices` });
  namedWarehouses()
    .then((all) => choices.append(...all.map((each) => el("option", { value: each.name }, String(each.warehouse)))))
    .catch(() => undefined); // only suggestions: warehouseNumber reports the problem
  return field(label, name, { list: choices.id, value: 1, required: true }, choices);
}
