// The pools, as a section of the warehouses page.
import { el } from "../dom.js";
import { action, section } from "../page.js";
import { mayStock } from "../scope.js";
import { Table } from "../table.js";
import { editPool, membersText, readPools, removePool } from "../tasks/pools.js";
import { name } from "../words.js";

/** @typedef {import('../messages.d.ts').Pool} Pool */

/** A pool is shared by all SKUs and warehouses. */
const mayEditPools = () => mayStock("", 0);

/** @param {Pool} pool */
function buttonsOf(pool) {
  const edit = action("Edit", "", () => editPool(pool));
  const remove = action("Remove", "", () => removePool(pool));
  return el("span", {}, edit, " ", remove);
}

/** @type {import('../table.js').Column<Pool>[]} */
const columns = [
  { head: "Pool", main: "long", value: ({ pool }) => pool, show: ({ pool }) => name(pool) },
  { head: "Warehouses", whole: true, value: ({ warehouses }) => membersText(warehouses) },
  {
    head: "Actions",
    kind: "actions",
    main: true,
    quiet: true,
    // The buttons are drawn again when this value changes, so that they open the current pool.
    value: ({ warehouses }) => (mayEditPools() ? warehouses.join() : ""),
    show: buttonsOf,
  },
];

export function poolsSection() {
  const whenEmpty = "No pools. An order that names a pool is placed in its warehouses, optionally the nearest first.";
  const table = new Table("Pools", columns, ({ pool }) => pool, whenEmpty);
  const node = section("Pools", [mayEditPools() && action("Add pool", "p", () => editPool())], table.node);
  node.hidden = true;
  return {
    node,
    /** @param {AbortSignal} signal */
    async refresh(signal) {
      await table.show(await readPools(signal));
      node.hidden = false;
    },
  };
}
