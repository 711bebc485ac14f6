// Tasks on master data: items and warehouses.
import { CallError, readNow } from "../calls.js";
import { planEdits } from "../forms/edits.js";
import {
  barcodeField,
  checkField,
  field,
  fieldRow,
  hint,
  positiveQuantityOf,
  quantityField,
  Slip,
  textOf,
  wordField,
} from "../forms/fields.js";
import { barcodeDoubt } from "../forms/lookalikes.js";
import { openTask } from "../forms/task_dialog.js";
import { hasStock, warehouseName, warehouseNumbers } from "../warehouse_names.js";
import { nameText } from "../words.js";

/** @typedef {import('../messages.d.ts').Item} Item */
/** @typedef {import('../messages.d.ts').Warehouse} Warehouse */

const ITEM_PARTS = { name: { label: "Name" }, barcode: { label: "Barcode" } };

/** @param {string} sku @param {Item | undefined} shown */
export function editItem(sku, shown) {
  openTask({
    title: `Edit item ${nameText(sku)}`,
    fields: [field("Name", "name", { value: shown?.name, autofocus: true }), barcodeField(shown?.barcode)],
    withoutActor: true,
    async plan(data) {
      /** @type {import('../messages.d.ts').GetItemResponse} */
      const { item } = await readNow("GetItem", { sku });
      const wanted = { name: textOf(data, "name"), barcode: textOf(data, "barcode").trim() };
      const { fields, changes, basis, doubts } = planEdits(ITEM_PARTS, { ...shown }, { ...item }, wanted);
      return {
        steps: [{ method: "PutItem", request: { sku, ...fields } }],
        basis,
        doubts: [...doubts, "barcode" in fields && (await barcodeDoubt(sku, wanted.barcode))],
        words: "Save item",
        changes,
        done: () => [`Item ${nameText(sku)} was saved.`],
      };
    },
  });
}

const MAX_PROPOSALS = 20;
const WAREHOUSE_PARTS = {
  name: { label: "Name" },
  kind: { label: "Kind" },
  address: { label: "Address" },
  contact: { label: "Contact" },
  position: { label: "Position" },
  enabled: { label: "Accepts orders" },
};

/** @param {Partial<Warehouse>} shown @param {FormData} data @returns {Promise<import('../forms/task_dialog.js').Plan>} */
async function planWarehouse(shown, data) {
  const number = shown.warehouse ?? positiveQuantityOf(data, "number", "Number");
  /** @type {import('../messages.d.ts').GetWarehouseResponse} */
  const { warehouse } = await readNow("GetWarehouse", { warehouse: number });
  if (warehouse && shown.warehouse === undefined) {
    throw new Slip(`The number ${number} belongs to ${warehouseName(number)}. Choose another number.`);
  }
  const texts = Object.keys(WAREHOUSE_PARTS).map((name) => [name, textOf(data, name)]);
  const wanted = { ...Object.fromEntries(texts), enabled: data.has("enabled") };
  const [before, current] = [shown, warehouse].map((values) => ({ enabled: true, ...values }));
  const { fields, changes, doubts } = planEdits(WAREHOUSE_PARTS, before, current, wanted);
  return {
    steps: [{ method: "PutWarehouse", request: { warehouse: number, ...fields } }],
    basis: JSON.stringify(warehouse ?? null),
    doubts: [
      ...doubts,
      shown.warehouse === undefined &&
        (await hasStock(number)) &&
        `Warehouse ${number} already has stock. This gives that warehouse a name, and does not add another. For a new warehouse, choose another number.`,
    ],
    words: "Save warehouse",
    changes,
    cautions: [
      fields.enabled === false && "Its stock goes off sale. Existing orders can still be shipped or released.",
    ],
    done: () => [`${wanted.name || `Warehouse ${number}`} was saved.`],
  };
}

/** The next number that is not registered and has no stock. Without one, the user must enter it. */
async function freeNumber() {
  const last = Math.max(0, ...warehouseNumbers());
  try {
    for (let number = last + 1; number <= last + MAX_PROPOSALS; number++) {
      if (!(await hasStock(number))) {
        return number;
      }
    }
  } catch (error) {
    if (!(error instanceof CallError)) {
      throw error;
    }
  }
  return undefined;
}

export async function addWarehouse() {
  const next = await freeNumber();
  if (!document.querySelector("dialog[open]")) {
    editWarehouse({}, next);
  }
}

/** @param {Partial<Warehouse>} shown empty for a new warehouse @param {number} [next] the proposed number of a new one */
export function editWarehouse(shown, next) {
  openTask({
    title: shown.warehouse ? `Edit ${warehouseName(shown.warehouse)}` : "Add warehouse",
    fields: [
      field("Name", "name", { value: shown.name, autofocus: true }),
      fieldRow(
        !shown.warehouse && quantityField("Number", "number", { value: next }),
        wordField("Kind", "kind", ["WAREHOUSE", "STORE", "RETURNS"], { value: shown.kind }),
      ),
      field("Address", "address", { value: shown.address }),
      field("Contact", "contact", { value: shown.contact }),
      field(
        "Position",
        "position",
        { value: shown.position, placeholder: "52.52,13.405" },
        hint("Latitude and longitude, for orders that ask for the nearest warehouse."),
      ),
      checkField("Accepts orders", "enabled", shown.enabled ?? true),
    ],
    withoutActor: true,
    plan: (data) => planWarehouse(shown, data),
  });
}
