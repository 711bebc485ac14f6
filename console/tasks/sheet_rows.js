// Turns the rows of a sheet into wanted stock levels and items, given the meaning of its columns.
import { parseQuantity, Slip } from "../forms/fields.js";
import { cellId, cellText } from "../forms/sheet.js";
import { warehouseNumber } from "../warehouse_names.js";
import { counted, nameText } from "../words.js";
import { keyText } from "./levels.js";
import { policyParts } from "./policies.js";

/** @typedef {import('../forms/sheet.js').Sheet} Sheet */
/** The position of each field's column. @typedef {Record<string, number | undefined>} Mapping */

/**
 * A row. Blank cells are undefined, and change nothing.
 * @typedef {object} Wanted
 * @property {number} line
 * @property {string} sku
 * @property {number} warehouse
 * @property {number | undefined} onHand
 * @property {number | undefined} version
 * @property {import('./policies.js').Policy} policy
 * @property {{name?: string, barcode?: string}} item
 */

/** The fields, each with the headers that suggest it: in lower case, letters only, the best first. */
export const sheetFields = [
  { name: "sku", label: "SKU", heads: ["sku", "variantsku", "skucode", "stockcode", "itemcode", "partnumber"] },
  { name: "warehouse", label: "Warehouse", heads: ["warehouse", "warehouseid", "location", "sourcecode"] },
  { name: "onHand", label: "On hand", heads: ["onhand", "onhandnew", "quantityonhand", "quantity", "qty", "stock"] },
  { name: "name", label: "Item name", heads: ["name", "itemname", "productname", "title"] },
  { name: "barcode", label: "Barcode", heads: ["barcode", "ean", "gtin", "upc"] },
  { name: "lowStockThreshold", label: "Low-stock threshold", heads: ["lowstockthreshold", "lowfrom", "reorderpoint"] },
  { name: "safetyStock", label: "Safety stock", heads: ["safetystock", "keptback"] },
  { name: "backorderLimit", label: "Backorder limit", heads: ["backorderlimit"] },
  { name: "version", label: "Version (of an export)", heads: ["version"] },
];

const MAX_PROBLEMS_SHOWN = 10;
const MAX_TEXT_BYTES = 255;

/** @param {Sheet} sheet @returns {Mapping} */
export function guessMapping(sheet) {
  const heads = sheet.heads.map((head) => head.toLowerCase().replace(/[^a-z]/g, ""));
  return Object.fromEntries(
    sheetFields.map((field) => [field.name, field.heads.map((head) => heads.indexOf(head)).find((i) => i >= 0)]),
  );
}

/** @param {string} text @param {string} label */
function checkedText(text, label) {
  if (new TextEncoder().encode(text).length > MAX_TEXT_BYTES || text.includes("\0")) {
    throw new Slip(`${label} must be at most ${MAX_TEXT_BYTES} bytes long, without NUL characters.`);
  }
  return text || undefined;
}

/**
 * @param {import('../forms/sheet.js').Row} row @param {Mapping} mapping
 * @param {(text: string) => Promise<number>} warehouseOf
 * @returns {Promise<Wanted>}
 */
async function readRow({ line, cells }, mapping, warehouseOf) {
  const cell = (/** @type {string} */ name) => cells[mapping[name] ?? -1] ?? "";
  /** @param {string} name @param {string} label */
  const quantity = (name, label) => (cell(name).trim() === "" ? undefined : parseQuantity(cell(name), label));
  const sku = checkedText(cellId(cell("sku"), "SKU"), "SKU");
  if (sku === undefined) {
    throw new Slip("The SKU is missing.");
  }
  return {
    line,
    sku,
    warehouse: await warehouseOf(cellText(cell("warehouse"))),
    onHand: quantity("onHand", "On hand"),
    version: quantity("version", "Version"),
    policy: Object.fromEntries(policyParts.map(({ part, label }) => [part, quantity(part, label)])),
    item: {
      name: checkedText(cellText(cell("name")), "Name"),
      barcode: checkedText(cellId(cell("barcode"), "Barcode"), "Barcode"),
    },
  };
}

/** Throws a Slip that lists the problems, if there are any. @param {string[]} problems */
export function refuseIfAny(problems) {
  if (problems.length > 0) {
    const more = problems.length > MAX_PROBLEMS_SHOWN ? ["…"] : [];
    throw new Slip(
      [
        `Nothing was imported. The file has ${counted(problems.length, "problem")}:`,
        ...problems.slice(0, MAX_PROBLEMS_SHOWN),
        ...more,
      ].join("\n"),
    );
  }
}

/** Checks a row against the earlier ones. @param {Wanted} row @param {Map<string, Wanted>} levels @param {Map<string, Wanted['item']>} items */
function checkDuplicates(row, levels, items) {
  const earlier = levels.get(keyText(row));
  if (earlier) {
    throw new Slip(`${nameText(row.sku)} is also in row ${earlier.line}, for the same warehouse.`);
  }
  const { name = row.item.name, barcode = row.item.barcode } = items.get(row.sku) ?? {};
  if (name !== (row.item.name ?? name) || barcode !== (row.item.barcode ?? barcode)) {
    throw new Slip(`${nameText(row.sku)} has another name or barcode in an earlier row.`);
  }
  levels.set(keyText(row), row);
  items.set(row.sku, { name, barcode });
}

/** Validates the whole sheet. @param {Sheet} sheet @param {Mapping} mapping @param {number} usualWarehouse for rows without one */
export async function readWanted(sheet, mapping, usualWarehouse) {
  const used = Object.values(mapping).filter((column) => column !== undefined);
  if (
    mapping.sku === undefined ||
    !Object.keys(mapping).some((name) => mapping[name] !== undefined && !["sku", "warehouse", "version"].includes(name))
  ) {
    throw new Slip("Choose the column with the SKU, and at least one column to import.");
  }
  if (new Set(used).size < used.length) {
    throw new Slip("A column is chosen twice. Choose each column for one field only.");
  }
  const numbers = new Map([["", Promise.resolve(usualWarehouse)]]);
  /** @param {string} text */
  const warehouseOf = (text) => {
    const number = numbers.get(text) ?? warehouseNumber(text);
    numbers.set(text, number);
    return number;
  };
  /** @type {Map<string, Wanted>} */
  const levels = new Map();
  /** @type {Map<string, Wanted['item']>} */
  const items = new Map();
  const problems = [];
  for (const row of sheet.rows) {
    try {
      if (row.cells.slice(sheet.heads.length).some((cell) => cell.trim() !== "")) {
        throw new Slip("It has more cells than the header. Put quotes around text that contains the separator.");
      }
      checkDuplicates(await readRow(row, mapping, warehouseOf), levels, items);
    } catch (error) {
      if (!(error instanceof Slip)) {
        throw error;
      }
      problems.push(`Row ${row.line}: ${error.message}`);
    }
  }
  refuseIfAny(problems);
  return { levels: [...levels.values()], items };
}
