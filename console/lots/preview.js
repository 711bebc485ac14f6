// Checks the lots that a task names, and turns them into request fields and preview rows.
import { el } from "../dom.js";
import { Slip } from "../forms/fields.js";
import { Shortage } from "../forms/force.js";
import { looksLikeGs1 } from "../scanning/gs1.js";
import { mayRead } from "../scope.js";
import { shift } from "../tasks/levels.js";
import { inWarehouse } from "../warehouse_names.js";
import { change, counted, nameText, number } from "../words.js";
import { expiryFields, hasExpired, isBlocked, lotNow, lotText, readLotStock, statusOf } from "./records.js";

/** @typedef {import('../forms/task_dialog.js').Change} Change */
/** `expires` is empty unless the user has entered it. @typedef {{sku: string, warehouse: number, lot: string, expires: string, quantity: number}} EnteredLot */
/** @typedef {'receive' | 'count' | 'return' | 'remove' | 'sell'} Use */

export const UNASSIGNED_CAUTION = "Units without a lot never expire, and no recall blocks them.";
export const ASSUMED_CAUTION = "No lot is named, so the ledger assumes one, and may be wrong.";

/** The `lots` of a request. @param {EnteredLot[]} lots */
export function namedLots(lots) {
  return lots.map(({ expires, ...lot }) => ({ ...lot, ...expiryFields(expires) }));
}

/** Adds up the rows for one lot in one stock level. @param {EnteredLot[]} lots */
function merged(lots) {
  /** @type {Map<string, EnteredLot>} */
  const sums = new Map();
  for (const entered of lots) {
    const key = JSON.stringify([entered.sku, entered.warehouse, entered.lot]);
    const before = sums.get(key);
    if (before && before.expires !== entered.expires) {
      throw new Slip(`Lot ${lotText(entered)} is listed with two different expiry dates. Give its rows the same date.`);
    }
    sums.set(key, { ...entered, quantity: entered.quantity + (before?.quantity ?? 0) });
  }
  return [...sums.values()];
}

/** @param {EnteredLot} entered @param {boolean} mayBeNew */
async function checkedRecord(entered, mayBeNew) {
  const record = await lotNow(entered.sku, entered.lot);
  if (record === undefined && looksLikeGs1(entered.lot)) {
    throw new Slip(`“${entered.lot}” looks like a whole barcode. Enter only the lot, which follows (10) on the label.`);
  }
  if (record === undefined && !mayBeNew) {
    throw new Slip(
      `There is no lot ${lotText(entered)}. Check its name. If the units were received without a lot, enter them without one, or count them by lot first.`,
    );
  }
  if (record?.expires && entered.expires && record.expires !== entered.expires) {
    throw new Slip(
      `Lot ${lotText(entered)} expires on ${record.expires}, not on ${entered.expires}. Check the label, or correct the date on the lot's page.`,
    );
  }
  return record;
}

/** @param {EnteredLot} entered @param {Use} use @param {boolean} isForced */
async function previewLot(entered, use, isForced) {
  const { sku, warehouse, lot, quantity } = entered;
  const record = await checkedRecord(entered, isForced || use === "receive" || use === "count");
  const isReadable = mayRead(sku, warehouse);
  const row = record && isReadable ? (await readLotStock(entered)).at(0) : undefined;
  const dates = record?.expires ? record : expiryFields(entered.expires);
  const problem =
    row && isBlocked(row) ? statusOf(row)[0] : record?.recalled ? "blocked" : hasExpired(dates) && "expired";
  if (problem && use === "sell" && !isForced) {
    throw new Shortage(`Lot ${lotText(entered)} is ${problem}, and must not be shipped. Pick another lot.`);
  }
  const before = row?.quantity ?? 0;
  const by = use === "remove" || use === "sell" ? -quantity : quantity;
  const about = [
    `${nameText(sku)}${inWarehouse(warehouse)}`,
    dates.expires && [", expires ", el("time", {}, dates.expires)],
  ];
  const label = [`${record ? "Lot" : "New lot"} ${nameText(lot)}`, el("small", {}, ...about)];
  /** @type {Change} */
  const bare = [label, "", use === "count" ? number(quantity) : change(by)];
  return {
    change: isReadable && use !== "count" ? shift(label, before, Math.max(by, -before)) : bare,
    cautions: [
      problem && use !== "remove" && `Lot ${lotText(entered)} is ${problem}, so its units are not for sale.`,
      !record && !dates.expires && `The new lot ${lotText(entered)} has no expiry date, so it never expires.`,
      isReadable &&
        before + by < 0 &&
        `Lot ${lotText(entered)} has only ${counted(before, "unit")} on record. Check its name, or count by lot afterwards.`,
    ],
  };
}

/** Throws a Slip if a lot cannot be used like this. @param {EnteredLot[]} lots @param {Use} use @param {boolean} [isForced] */
export async function previewLots(lots, use, isForced = false) {
  const previews = await Promise.all(merged(lots).map((entered) => previewLot(entered, use, isForced)));
  return { changes: previews.map((each) => each.change), cautions: previews.flatMap(({ cautions }) => cautions) };
}
