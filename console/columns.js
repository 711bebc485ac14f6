// Columns that many tables share.
import { itemLabel, itemName } from "./items.js";
import { isImplied, warehouseName } from "./warehouse_names.js";
import { name } from "./words.js";

/** @template Row @typedef {import('./table.js').Column<Row>} Column */

/** A link to the stock level, with the item's name. @type {Column<{sku: string, warehouse?: number}>} */
export const itemColumn = {
  head: "SKU",
  main: "long",
  skus: (row) => [row.sku],
  value: (row) => row.sku,
  text: (row) => `${row.sku} ${itemName(row.sku)}`,
  show: (row) => itemLabel(row.sku, row.warehouse ?? 0),
  asShown: [
    { head: "SKU", value: (row) => row.sku },
    { head: "Name", value: (row) => itemName(row.sku) },
  ],
};

/** Hidden in a shop with a single, unnamed warehouse. @type {Column<{warehouse: number}>} */
export const warehouseColumn = {
  head: "Warehouse",
  get usual() {
    return isImplied(1) ? 1 : undefined;
  },
  value: (row) => row.warehouse,
  text: (row) => warehouseName(row.warehouse),
  show: (row) => name(warehouseName(row.warehouse)),
};

/** @type {Column<{actor: string}>} */
export const actorColumn = {
  head: "By",
  csv: "Who",
  quiet: true,
  value: (row) => row.actor,
  show: (row) => name(row.actor),
};
