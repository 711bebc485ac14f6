// Tasks on a lot: add it, block it, unblock it, correct its date, and write off its units.
import { el } from "../dom.js";
import { planEdits } from "../forms/edits.js";
import { field, hint, quantityField, selectField, Slip, textOf, trimmedOf } from "../forms/fields.js";
import { skuField, skuOf } from "../forms/lookup_field.js";
import { openTask } from "../forms/task_dialog.js";
import { levelsNow } from "../tasks/levels.js";
import { conditions, planMark } from "../tasks/stock.js";
import { inWarehouse } from "../warehouse_names.js";
import { counted, nameText } from "../words.js";
import { expiryField } from "./fields.js";
import { expiryFields, hasExpired, isBlocked, lotLink, lotNow, lotText, readLotStock, statusOf } from "./records.js";
import { CANNOT_TELL, readUnverified, unlessFailed } from "./unverified.js";

/** @typedef {import('../forms/task_dialog.js').Change} Change */
/** @typedef {import('../forms/task_dialog.js').Plan} Plan */
/** @typedef {import('../messages.d.ts').Lot} Lot */
/** @typedef {import('../messages.d.ts').LotStock} LotStock */

/** @param {Lot} key @param {string} verb */
const titleOf = (key, verb) => ({ title: `${verb} lot ${lotText(key)}`, about: `Lot ${lotText(key)}` });

/** @param {{sku: string, lot: string}} key @param {string} text */
const notice = (key, text) => () => ["Lot ", lotLink(key), ` of ${nameText(key.sku)} ${text}.`];

/** @param {LotStock} row @param {string} status @returns {Change} */
const statusChange = (row, status) => [
  `${counted(row.quantity, "unit")}${inWarehouse(row.warehouse)}`,
  statusOf(row)[0],
  status,
];

/** Units add their lot when they arrive. This is for a lot that the ledger would take for a misspelling of another. */
export function addLot() {
  openTask({
    title: "Add lot",
    fields: [
      el("p", {}, "Use this only if units were refused because their lot's name resembles that of another lot."),
      skuField(),
      field("Lot", "lot", { required: true, autocapitalize: "off" }),
      expiryField({}),
    ],
    reasons: ["NEW"],
    reason: "NEW",
    async plan(data) {
      const key = { sku: await skuOf(data), lot: trimmedOf(data, "lot", "Lot") };
      const dates = expiryFields(textOf(data, "expires"));
      if (await lotNow(key.sku, key.lot)) {
        throw new Slip(`Lot ${lotText(key)} already exists.`);
      }
      return {
        steps: [{ method: "PutLot", request: { ...key, ...dates } }],
        basis: "new lot", // otherwise it would change the date of a lot that was added meanwhile
        words: "Add lot",
        changes: [[`Lot ${lotText(key)}`, "", dates.expires ? `expires on ${dates.expires}` : "never expires"]],
        cautions: ["Its units will go on sale, even if a lot with a similar name is recalled."],
        done: notice(key, "was added"),
      };
    },
  });
}

/** The reserved units that no other lot would cover. @param {LotStock[]} rows */
async function uncoveredUnits(rows) {
  const sellable = rows.filter((row) => !isBlocked(row));
  const levels = await levelsNow(sellable);
  return sellable.reduce((sum, { quantity, marked }, i) => {
    const left = Math.max(0, (levels[i]?.sellable ?? 0) - (quantity - marked));
    return sum + Math.max(0, (levels[i]?.reserved ?? 0) - left);
  }, 0);
}

/** @param {Lot} shown @returns {Promise<Plan>} */
async function planBlock(shown) {
  const { sku, lot } = shown;
  if ((await lotNow(sku, lot))?.recalled) {
    throw new Slip("This lot is already blocked.");
  }
  const rows = await readLotStock({ sku, lot });
  const uncovered = await uncoveredUnits(rows);
  const levels = await unlessFailed(readUnverified({ sku }));
  const unverified = (levels ?? []).filter(({ sellable }) => sellable > 0).length;
  return {
    steps: [{ method: "BlockLot", request: { sku, lot } }],
    words: "Block lot",
    changes: rows.map((row) => statusChange(row, "blocked")),
    cautions: [
      "Shipping of this lot stops at once, in all warehouses. No order is cancelled.",
      uncovered > 0 && `Other lots cannot cover ${counted(uncovered, "reserved unit")}.`,
      rows.some(({ pinned }) => pinned > 0) && "Orders that have pinned this lot must name another one to ship.",
      !levels && `${CANNOT_TELL} They may keep selling this lot.`,
      unverified > 0 &&
        `${counted(unverified, "stock level is", "stock levels are")} unverified, and may keep selling this lot. The lot's page then offers a quarantine.`,
    ],
    done: notice(shown, "is blocked"),
  };
}

/** @param {Lot} shown */
export function blockLot(shown) {
  openTask({ ...titleOf(shown, "Block"), fields: [], reasons: ["RECALL", "QUARANTINE"], plan: () => planBlock(shown) });
}

/** @param {Lot} shown */
export function unblockLot(shown) {
  const { sku, lot } = shown;
  openTask({
    ...titleOf(shown, "Unblock"),
    fields: [],
    reasons: ["INSPECTED", "MISTAKE"],
    async plan() {
      if (!(await lotNow(sku, lot))?.recalled) {
        throw new Slip("This lot is already unblocked.");
      }
      const rows = await readLotStock({ sku, lot });
      return {
        steps: [{ method: "UnblockLot", request: { sku, lot } }],
        words: "Unblock lot",
        changes: rows.map((row) =>
          statusChange(row, hasExpired({ expiresAt: row.shipsUntil }) ? "too old to ship" : "can be shipped"),
        ),
        cautions: ["This ends the recall or quarantine in all warehouses."],
        done: notice(shown, "is unblocked"),
      };
    },
  });
}

/** @param {Lot} shown */
export function correctDate(shown) {
  const { sku, lot } = shown;
  const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  openTask({
    ...titleOf(shown, "Correct the date of"),
    fields: [
      expiryField({ value: shown.expires, autofocus: true }),
      hint(`The lot expires at the end of this day (${zone}), in all warehouses. Without a date, it never expires.`),
    ],
    reasons: ["CORRECTION"],
    reason: "CORRECTION",
    async plan(data) {
      const wanted = { expires: "", ...expiryFields(textOf(data, "expires")) };
      const current = (await lotNow(sku, lot)) ?? shown;
      const parts = { expires: { label: "Expiry date" } };
      const { changes, basis, doubts } = planEdits(parts, { ...shown }, { ...current }, wanted);
      return {
        steps: [{ method: "PutLot", request: { sku, lot, ...wanted } }],
        words: "Save date",
        changes,
        basis,
        doubts,
        cautions: [
          hasExpired(wanted)
            ? "This date has passed, so the lot cannot be shipped."
            : hasExpired(current) && "The lot will no longer count as expired, and may go back on sale.",
          Boolean(wanted.expires) &&
            (!current.expires || wanted.expires < current.expires) &&
            "The date check can miss an earlier date, so count this SKU's unverified stock levels by lot.",
        ],
        done: notice(shown, wanted.expires ? `expires on ${wanted.expires}` : "does not expire"),
      };
    },
  });
}

/** @param {LotStock} row */
export function writeOffLot(row) {
  const { sku, warehouse, lot, quantity, marked } = row;
  const about = `${lotText(row)}${inWarehouse(warehouse)}`;
  const from = selectField(
    "Condition",
    "from",
    [["SELLABLE", "Not damaged or in inspection"], ...conditions.slice(1, 3)],
    marked === quantity ? "DAMAGED" : "SELLABLE",
  );
  from.hidden = marked === 0;
  openTask({
    title: `Write off lot ${about}`,
    about: `Lot ${about}`,
    fields: [
      quantityField("Quantity", "units", { autofocus: true, value: quantity - marked || marked }),
      from,
      marked > 0 &&
        hint(
          `${counted(marked, "unit is", "units are")} damaged or in inspection. Write off each condition separately.`,
        ),
      el("input", { type: "hidden", name: "to", value: "DISCARD" }),
    ],
    reasons: ["EXPIRED", "RECALL", "DAMAGE"],
    reason: row.recalled ? "RECALL" : row.state === "EXPIRED" ? "EXPIRED" : undefined,
    plan: (data) => planMark({ sku, warehouse }, data, lot),
  });
}
