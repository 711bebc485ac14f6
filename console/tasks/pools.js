// Tasks on pools of warehouses: put and remove.
import { readNow } from "../calls.js";
import { field, hint, Slip, textOf, trimmedOf } from "../forms/fields.js";
import { openTask } from "../forms/task_dialog.js";
import { readAll } from "../paging.js";
import { warehouseName, warehouseNumber } from "../warehouse_names.js";
import { nameText } from "../words.js";

/** @typedef {import('../messages.d.ts').Pool} Pool */

const MAX_POOLS = 10000;
const MAX_WAREHOUSES = 256;
const MAX_LIST_LENGTH = 16384;

/** @param {AbortSignal} [signal] @returns {Promise<Pool[]>} */
export async function readPools(signal) {
  return (await readAll("ListPools", "pools", {}, MAX_POOLS, signal)).rows;
}

/** @param {string} name */
async function poolNow(name) {
  await readNow("ListPools", { pageSize: 1 }); // later reads are at least as recent as this one
  return (await readPools()).find(({ pool }) => pool === name);
}

/** @param {number[] | undefined} warehouses */
export const membersText = (warehouses) => warehouses?.map((each) => warehouseName(each)).join(", ") ?? "none";

/** @param {string} typed names or numbers, separated by commas */
async function membersOf(typed) {
  const texts = typed
    .split(",")
    .map((text) => text.trim())
    .filter(Boolean);
  if (texts.length === 0 || texts.length > MAX_WAREHOUSES) {
    throw new Slip(`Enter 1 to ${MAX_WAREHOUSES} warehouses, separated by commas.`);
  }
  /** @type {number[]} */
  const members = [];
  for (const text of texts) {
    const warehouse = await warehouseNumber(text);
    if (members.includes(warehouse)) {
      throw new Slip(`${warehouseName(warehouse)} is listed twice.`);
    }
    members.push(warehouse);
  }
  return members;
}

/** @param {Pool} [shown] omit it to add a pool */
export function editPool(shown) {
  const list = {
    required: true,
    autofocus: shown !== undefined,
    maxlength: MAX_LIST_LENGTH,
    value: shown?.warehouses.join(", "),
  };
  openTask({
    title: shown ? `Edit pool ${nameText(shown.pool)}` : "Add pool",
    fields: [
      !shown && field("Name", "pool", { required: true, autofocus: true, autocapitalize: "off" }),
      field("Warehouses", "warehouses", list, hint("Names or numbers in order of preference, separated by commas.")),
    ],
    async plan(data) {
      const pool = shown?.pool ?? trimmedOf(data, "pool", "Name");
      const warehouses = await membersOf(textOf(data, "warehouses"));
      const current = await poolNow(pool);
      if (current && !shown) {
        throw new Slip(`The pool ${nameText(pool)} already exists. Edit it, or choose another name.`);
      }
      return {
        steps: [{ method: "PutPool", request: { pool, warehouses } }],
        basis: membersText(current?.warehouses),
        words: "Save pool",
        changes: [["Warehouses", membersText(current?.warehouses), membersText(warehouses)]],
        done: () => [`Pool ${nameText(pool)} was saved.`],
      };
    },
  });
}

/** @param {Pool} shown */
export function removePool({ pool }) {
  openTask({
    title: `Remove pool ${nameText(pool)}`,
    fields: [],
    async plan() {
      const current = await poolNow(pool);
      if (current === undefined) {
        throw new Slip("This pool no longer exists.");
      }
      return {
        steps: [{ method: "RemovePool", request: { pool } }],
        words: "Remove pool",
        changes: [["Warehouses", membersText(current.warehouses), "none"]],
        cautions: ["New orders that name this pool will be refused. Stock and existing orders do not change."],
        done: () => [`Pool ${nameText(pool)} was removed.`],
      };
    },
  });
}
