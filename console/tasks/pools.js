// Tasks on pools of warehouses: put and remove.
import { readNow } from "../calls.js";
import { planEdits } from "../forms/edits.js";
import { field, hint, Slip, textOf, trimmedOf } from "../forms/fields.js";
import { openTask } from "../forms/task_dialog.js";
import { readAll } from "../paging.js";
import { hasStock, importableName, warehouseName, warehouseNumber, warehouseNumbers } from "../warehouse_names.js";
import { nameText, someOf } from "../words.js";

/** @typedef {import('../messages.d.ts').Pool} Pool */

const MAX_POOLS = 10000;
const MAX_WAREHOUSES = 256;
const MAX_LIST_LENGTH = 65536;
const MAX_HINTED = 10;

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

const PARTS = { warehouses: { label: "Warehouses", text: membersText } };

/** The name if membersOf finds the warehouse by it, or else the number. @param {number} warehouse */
function listedName(warehouse) {
  const name = String(importableName(warehouse));
  return name.includes(",") || name !== name.trim() ? String(warehouse) : name;
}

/** @param {string} typed names or numbers, separated by commas @param {number[]} earlier members, which may stay */
async function membersOf(typed, earlier) {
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
    if (![...earlier, ...warehouseNumbers()].includes(warehouse) && !(await hasStock(warehouse))) {
      throw new Slip(`Warehouse ${warehouse} is not registered, and has no stock. Check the number, or add it first.`);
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
    value: shown?.warehouses.map(listedName).join(", "),
  };
  const choices = someOf(warehouseNumbers().map(listedName), MAX_HINTED);
  const about = `Names or numbers in order of preference, separated by commas.${choices && ` Choose from: ${choices}`}`;
  openTask({
    title: shown ? `Edit pool ${nameText(shown.pool)}` : "Add pool",
    fields: [
      !shown && field("Name", "pool", { required: true, autofocus: true, autocapitalize: "off" }),
      field("Warehouses", "warehouses", list, hint(about)),
    ],
    withoutActor: true,
    async plan(data) {
      const pool = shown?.pool ?? trimmedOf(data, "pool", "Name");
      const warehouses = await membersOf(textOf(data, "warehouses"), shown?.warehouses ?? []);
      const current = await poolNow(pool);
      if (current && !shown) {
        throw new Slip(`The pool ${nameText(pool)} already exists. Edit it, or choose another name.`);
      }
      if (shown && !current) {
        throw new Slip("This pool no longer exists.");
      }
      const { changes, basis, doubts } = planEdits(PARTS, { ...shown }, { ...current }, { warehouses });
      return {
        steps: [{ method: "PutPool", request: { pool, warehouses } }],
        basis,
        doubts,
        words: "Save pool",
        changes,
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
    withoutActor: true,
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
