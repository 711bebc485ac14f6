// Tasks on the quantity of one stock level: add, set, adjust and mark.
import { href, stockHref } from "../address.js";
import { readNow } from "../calls.js";
import { el } from "../dom.js";
import {
  barcodeField,
  checkField,
  field,
  fieldRow,
  positiveQuantityOf,
  quantityField,
  quantityOf,
  radioField,
  selectField,
  Slip,
  textOf,
  trimmedOf,
} from "../forms/fields.js";
import { forcing, Shortage } from "../forms/force.js";
import { barcodeDoubt, skuDoubt } from "../forms/lookalikes.js";
import { limitCaution } from "../forms/review.js";
import { openTask } from "../forms/task_dialog.js";
import { warehouseField, warehouseOf } from "../forms/warehouse_field.js";
import { hasPreviousRules, newFlag } from "../ledger_version.js";
import { singleLotFields, singleLotOf } from "../lots/fields.js";
import { ASSUMED_CAUTION, namedLots, previewLots, UNASSIGNED_CAUTION } from "../lots/preview.js";
import { isBlocked, readLotStock } from "../lots/records.js";
import { mayEditSomeItems } from "../scope.js";
import { inWarehouse } from "../warehouse_names.js";
import { counted, nameText, number } from "../words.js";
import { openCountDoubts } from "./count_bookings.js";
import { levelNotice, levelNow, movementRows, onHandAfter, onHandText, shift } from "./levels.js";
import { quotasNow } from "./quotas.js";
import { isRetired } from "./retirement.js";

/** @typedef {import('../forms/task_dialog.js').Change} Change */
/** @typedef {import('../forms/task_dialog.js').Plan} Plan */
/** @typedef {import('../messages.d.ts').Stock} Stock */
/** @typedef {import('./levels.js').Key} Key */

/** @param {Stock | undefined} stock @param {number} onHand */
export const sellableWith = (stock, onHand) =>
  Math.max(0, onHand - (stock?.damaged ?? 0) - (stock?.inspection ?? 0) - (stock?.blocked ?? 0));

/** The ledger's `available` for another sellable quantity. @param {Key} key @param {Stock | undefined} stock @param {number} sellable */
export async function availableWith({ warehouse }, stock, sellable) {
  /** @type {import('../messages.d.ts').GetWarehouseResponse} */
  const response = await readNow("GetWarehouse", { warehouse });
  const quotas = stock ? await quotasNow(stock) : [];
  const unused = quotas.reduce(
    (sum, { active, quantity, used }) => sum + (active ? Math.max(0, quantity - used) : 0),
    0,
  );
  const taken = stock ? stock.shortDated + stock.reserved + stock.safetyStock + stock.backordered + unused : 0;
  return response.warehouse?.enabled === false ? 0 : Math.max(0, sellable - taken);
}

/**
 * The preview row for `available` after a movement. There is none with lots, because it depends on which ones move.
 * @param {Stock} stock @param {number} sellable
 * @returns {Promise<import('../forms/task_dialog.js').Change[]>}
 */
async function availableRows(stock, sellable) {
  if (stock.hasLots) {
    return [];
  }
  return [
    ["Available", number(stock.available), number(stock.retired ? 0 : await availableWith(stock, stock, sellable))],
  ];
}

/** @param {Key} key @param {string} verb */
export function titleOf(key, verb) {
  const about = `${nameText(key.sku)}${inWarehouse(key.warehouse)}`;
  return { title: `${verb} ${about}`, about };
}

/** @param {Key} key */
async function existingLevel(key) {
  const stock = await levelNow(key);
  if (stock === undefined) {
    throw new Slip("This SKU is not stocked in this warehouse. Set a quantity to add it.");
  }
  return stock;
}

/** @param {Stock | undefined} stock @param {number} missing */
function overcommitCaution(stock, missing) {
  return (
    missing > 0 &&
    `Orders have reserved ${number(stock?.reserved ?? 0)}. Stock would be overcommitted by ${counted(missing, "unit")}.`
  );
}

/** @param {Stock | undefined} stock */
const markedUnits = (stock) => (stock?.damaged ?? 0) + (stock?.inspection ?? 0);

/* ---- set ---- */

/** @param {Stock | undefined} stock @param {number} onHand */
function setCautions(stock, onHand) {
  const unmarked = markedUnits(stock) - onHand;
  const backorders = stock ? stock.backorderLimit - stock.backordered : 0;
  return [
    Boolean(stock?.hasLots) &&
      "This changes only the units without a lot. To correct a lot, use Adjust or count by lot.",
    unmarked > 0 &&
      `On hand includes damaged and inspection units. ${counted(unmarked, "unit")} will no longer count as damaged or in inspection.`,
    onHand === 0 &&
      backorders > 0 &&
      `${counted(backorders, "unit")} can still be backordered. To stop all sales, set the backorder limit to 0 with “Edit policy”.`,
  ];
}

const REACTIVATE = "Put it on sale again";

/** It stays hidden until the stock level turns out to be retired. @param {Stock} [shown] */
const reactivationField = (shown) => Object.assign(checkField(REACTIVATE, "reactivate"), { hidden: !shown?.retired });

/**
 * @param {Key} key @param {Stock | undefined} stock @param {FormData} data
 * @param {HTMLElement} reactivation from reactivationField
 * @returns {Promise<Plan>}
 */
async function planSet(key, stock, data, reactivation) {
  const onHand = quantityOf(data, "onHand", "On hand");
  const retired = await isRetired(key, stock);
  const reactivates = retired && data.has("reactivate");
  const staysRetired = retired && !reactivates;
  const howToSell = staysRetired ? ` To sell it, select “${REACTIVATE}”.` : "";
  reactivation.hidden = !retired;
  if (stock?.onHand === onHand && !reactivates && stock.shortfall === 0) {
    throw new Slip(`The quantity on hand is already ${number(onHand)}.${howToSell}`);
  }
  if (staysRetired && hasPreviousRules()) {
    throw new Slip(
      `This stock level is retired, and at this ledger version a new quantity puts it on sale. To keep it retired, use Adjust.${howToSell}`,
    );
  }
  const sellable = sellableWith(stock, onHand);
  const missing = Math.max(0, (stock?.reserved ?? 0) - sellable);
  const advice = "Your change was not saved. Review it and try again.";
  const guards = { expectedVersion: stock?.version ?? 0, force: missing > 0 };
  const available = staysRetired ? 0 : await availableWith(key, stock, sellable);
  return {
    steps: [{ method: "SetStock", request: { ...key, onHand, ...guards, reactivate: newFlag(reactivates) } }],
    words: `Set to ${number(onHand)}${missing > 0 ? " anyway" : ""}`,
    changes: [
      ["On hand", stock ? number(stock.onHand) : "not stocked", number(onHand)],
      ...(stock?.shortfall ? [shift("Shortfall", stock.shortfall, -stock.shortfall)] : []),
      ["Available", stock ? number(stock.available) : "", number(available)],
      ...(reactivates ? [/** @type {Change} */ (["Status", "retired", "on sale"])] : []),
    ],
    cautions: [
      await limitCaution(onHand - (stock?.onHand ?? 0)),
      staysRetired &&
        `${stock ? "This stock level stays retired" : "This SKU is retired everywhere, so the new stock level is retired too"}. To sell it, go back and select “${REACTIVATE}”.`,
      overcommitCaution(stock, missing),
      ...setCautions(stock, onHand),
    ],
    done: levelNotice,
    refused: ({ verdict, stock: now }) =>
      verdict === "VERSION_MISMATCH" || verdict === "ALREADY_EXISTS"
        ? `The stock level changed while you were editing: ${number(now?.onHand ?? 0)} on hand now. ${advice}`
        : verdict === "BELOW_RESERVED" && `Orders have now reserved ${number(now?.reserved ?? 0)}. ${advice}`,
  };
}

/** @param {Key} key @param {Stock | undefined} shown */
export function setStock(key, shown) {
  const reactivation = reactivationField(shown);
  openTask({
    ...titleOf(key, "Set"),
    fields: [
      quantityField("On hand", "onHand", {
        autofocus: true,
        placeholder: shown && `Currently ${number(shown.onHand)}`,
      }),
      reactivation,
    ],
    reasons: ["COUNT", "CORRECTION", "NEW"],
    plan: async (data) => planSet(key, await levelNow(key), data, reactivation),
  });
}

/** Adds the name and barcode to the plan for a new stock level. @param {Plan} plan @param {string} sku @param {FormData} data @returns {Promise<Plan>} */
async function withItem(plan, sku, data) {
  const given = Object.entries({ name: textOf(data, "name").trim(), barcode: textOf(data, "barcode").trim() }).filter(
    ([, text]) => text,
  );
  if (given.length === 0) {
    return plan;
  }
  /** @type {import('../messages.d.ts').GetItemResponse} */
  const { item } = await readNow("GetItem", { sku });
  /** @type {import('../forms/task_dialog.js').Change[]} */
  const rows = given.map(([part, text]) =>
    part === "name" ? ["Name", item?.name, text] : ["Barcode", item?.barcode, text],
  );
  return {
    ...plan,
    // Not atomic, because an atomic batch cannot wait for approval.
    steps: [{ method: "PutItem", request: { sku, ...Object.fromEntries(given) } }, ...plan.steps],
    independent: true,
    outcomeOf({ results = [] }) {
      const [ofItem, ofStock] = results;
      const saved = `The ${given.map(([part]) => part).join(" and ")} of the item ${given.length > 1 ? "were" : "was"} saved, but the stock has not changed.`;
      return ofItem.verdict === "OK"
        ? { ...ofStock, saved }
        : {
            ...ofItem,
            saved: ofStock.verdict === "OK" ? "The stock level was added without its name and barcode." : undefined,
          };
    },
    changes: [...rows, ...plan.changes],
  };
}

export function addSku() {
  const reactivation = reactivationField();
  openTask({
    title: "Add SKU",
    fields: [
      field("SKU", "sku", { required: true, autofocus: true, autocapitalize: "off" }),
      mayEditSomeItems() && fieldRow(field("Name", "name", { placeholder: "Optional" }), barcodeField()),
      fieldRow(warehouseField("Warehouse", "warehouse"), quantityField("On hand", "onHand")),
      reactivation,
    ],
    reasons: ["NEW"],
    reason: "NEW",
    async plan(data) {
      const key = { sku: trimmedOf(data, "sku", "SKU"), warehouse: await warehouseOf(data, "warehouse") };
      const stock = await levelNow(key);
      const { about } = titleOf(key, "");
      if (stock && !stock.retired) {
        throw new Slip(
          `${about} already exists, with ${number(stock.onHand)} on hand. Open it, and set or adjust its quantity.`,
        );
      }
      return {
        ...(await withItem(await planSet(key, stock, data, reactivation), key.sku, data)),
        doubts: [await skuDoubt([key.sku]), await barcodeDoubt(key.sku, textOf(data, "barcode").trim())],
        words: `Add ${about}`,
        done(outcome) {
          location.hash = stockHref(key.sku, key.warehouse);
          return levelNotice(outcome);
        },
      };
    },
  });
}

/* ---- adjust ---- */

/** @param {Stock} stock */
const incomingText = (stock) =>
  `An open delivery or transfer has ${counted(stock.incoming, "unit")} of this SKU. If these are its units, receive it instead, or they will be booked twice.`;

/** @param {Stock} stock */
function shortageText(stock) {
  const advice = [
    markedUnits(stock) > 0 && "To write off damaged or inspection units, use “Change condition”.",
    stock.blocked > 0 && "To remove blocked units, name their lot.",
    stock.reserved > 0 && "To record a quantity below the reserved one, use “Set quantity”.",
  ];
  const free = number(Math.max(0, stock.sellable - stock.reserved));
  return [`Only ${free} can be removed: ${onHandText(stock, stock.reserved)}.`, ...advice].filter(Boolean).join(" ");
}

/** @param {Key} key @param {FormData} data @returns {Promise<Plan>} */
async function planAdjust(key, data) {
  const units = positiveQuantityOf(data, "units", "Quantity");
  const by = textOf(data, "way") === "take" ? -units : units;
  const stock = await existingLevel(key);
  const force = forcing(data, by < 0 && data.has("force"));
  if (stock.onHand + by < 0 && !force.isForced) {
    throw new Shortage(`Only ${number(stock.onHand)} on hand.`);
  }
  const lots = singleLotOf(data, key, units);
  const free = Math.max(0, stock.sellable - stock.reserved);
  // A named lot may be blocked, and its units can then be removed too.
  if (-by > free + (lots.length > 0 ? stock.blocked : 0) && !force.isForced) {
    throw new Shortage(shortageText(stock));
  }
  const byLot = await previewLots(lots, by > 0 ? "receive" : "remove", force.isForced);
  const details =
    lots.length > 0 ? byLot.changes : await availableRows(stock, sellableWith(stock, onHandAfter(stock, by)));
  const mayDouble = by > 0 && stock.incoming > 0;
  // No expected version: the movement is true regardless of the sales since the preview.
  return {
    steps: [{ method: "AdjustStock", request: { ...key, change: by, lots: namedLots(lots), ...force.request } }],
    words: `${by > 0 ? "Add" : "Remove"} ${number(units)}${mayDouble ? " anyway" : force.suffix}`,
    changes: [...movementRows((what) => what, stock, by), ...details],
    doubts: await openCountDoubts(key, by),
    cautions: [
      await limitCaution(by),
      mayDouble && incomingText(stock),
      ...byLot.cautions,
      stock.hasLots && lots.length === 0 && (by > 0 ? UNASSIGNED_CAUTION : ASSUMED_CAUTION),
      by < 0 &&
        markedUnits(stock) > 0 &&
        `This removes sellable units, and leaves the ${number(markedUnits(stock))} that are damaged or in inspection. To write those off, use “Change condition”.`,
      ...force.cautions,
    ],
    done: levelNotice,
    refused: ({ verdict, stock: now }) =>
      verdict === "INSUFFICIENT_STOCK" &&
      now !== undefined &&
      !now.hasLots &&
      `Nothing was removed. ${shortageText(now)}`,
  };
}

/** @param {Stock} stock */
export function adjustStock(stock) {
  const key = { sku: stock.sku, warehouse: stock.warehouse };
  const leave = (/** @type {Event} */ event) => /** @type {Element} */ (event.target).closest("dialog")?.close();
  const link = el("a", { href: href(["transfers"], key), onclick: leave }, "Show its deliveries");
  const lot = singleLotFields(stock, true);
  openTask({
    ...titleOf(key, "Adjust"),
    fields: [
      stock.incoming > 0 && el("p", { class: "caution" }, incomingText(stock), " ", link),
      radioField("Add or remove", "way", [
        ["add", "Add"],
        ["take", "Remove"],
      ]),
      quantityField("Quantity", "units", { autofocus: true }),
      lot.node,
    ],
    takeScan: lot.takeScan,
    reasons: ["RECEIVE", "RETURN", "FOUND", "DAMAGE", "LOST", "ADJUST"],
    canForce: true,
    plan: (data) => planAdjust(key, data),
  });
}

/* ---- conditions ---- */

/** @type {[string, string][]} */
export const conditions = [
  ["SELLABLE", "Sellable"],
  ["DAMAGED", "Damaged"],
  ["INSPECTION", "In inspection"],
  ["DISCARD", "Written off"],
];

/** The fields of a request for a choice from `conditions`. @param {string} choice */
export const conditionFields = (choice) => (choice === "DISCARD" ? { discard: true } : { condition: choice });

/** The lot whose units change their condition, if one is named. @param {Stock} stock @param {string} lot @param {string} from @param {number} quantity */
async function lotToMark({ sku, warehouse, lotsRequired }, lot, from, quantity) {
  // The command may need `force` for an overcommitment, which would also skip the ledger's checks of the lot.
  if (lot === "") {
    if (lotsRequired) {
      throw new Slip(`${nameText(sku)} requires a lot for every unit. Scan the label, or enter the lot.`);
    }
    return undefined;
  }
  const [row] = await readLotStock({ sku, warehouse, lot });
  const units = row ? row.quantity - (from === "SELLABLE" ? row.marked : 0) : 0;
  if (units < quantity) {
    throw new Slip(
      `Lot ${nameText(lot)} has only ${counted(units, "such unit")} here. Check its name and the quantity.`,
    );
  }
  return row;
}

/** @param {Key} key @param {FormData} data @param {string} lot may be empty @returns {Promise<Plan>} */
export async function planMark(key, data, lot) {
  const quantity = positiveQuantityOf(data, "units", "Quantity");
  const [from, to] = [textOf(data, "from"), textOf(data, "to")];
  if (from === to) {
    throw new Slip("The units are already in this condition. Choose another one.");
  }
  const stock = await existingLevel(key);
  const row = await lotToMark(stock, lot, from, quantity);
  const labels = Object.fromEntries(conditions);
  /** @type {Record<string, number>} */
  const units = { SELLABLE: stock.sellable, DAMAGED: stock.damaged, INSPECTION: stock.inspection };
  if (isBlocked(row)) {
    labels.SELLABLE = "Blocked or expired";
    units.SELLABLE = stock.blocked;
  }
  if (units[from] < quantity) {
    throw new Slip(`Only ${counted(units[from], "unit is", "units are")} ${labels[from].toLowerCase()}.`);
  }
  const sellable = stock.sellable + (to === "SELLABLE" ? quantity : from === "SELLABLE" ? -quantity : 0);
  const missing = from === "SELLABLE" && !isBlocked(row) ? Math.max(0, stock.reserved - sellable) : 0;
  return {
    steps: [
      {
        method: "MarkStock",
        request: {
          ...key,
          quantity,
          fromCondition: from,
          ...conditionFields(to),
          lots: row && [{ lot, quantity }],
          force: missing > 0,
        },
      },
    ],
    words:
      to === "DISCARD" ? `Write off ${number(quantity)}` : `Mark ${number(quantity)} as ${labels[to].toLowerCase()}`,
    changes: [
      shift(labels[from], units[from], -quantity),
      to === "DISCARD" ? shift("On hand", stock.onHand, -quantity) : shift(labels[to], units[to], quantity),
      ...(row ? [shift(`Lot ${nameText(lot)}`, row.quantity, to === "DISCARD" ? -quantity : 0)] : []),
      ...(await availableRows(stock, sellable)),
    ],
    doubts: to === "DISCARD" ? await openCountDoubts(key, -quantity) : [],
    cautions: [
      to === "DISCARD" && (await limitCaution(quantity)),
      overcommitCaution(stock, missing),
      stock.hasLots && !row && ASSUMED_CAUTION,
    ],
    done: levelNotice,
  };
}

/** @param {Stock} stock */
export function markStock(stock) {
  const key = { sku: stock.sku, warehouse: stock.warehouse };
  const lot = stock.hasLots ? singleLotFields(stock, false) : undefined;
  openTask({
    ...titleOf(key, "Change the condition of"),
    fields: [
      quantityField("Quantity", "units", { autofocus: true }),
      fieldRow(selectField("From", "from", conditions.slice(0, 3)), selectField("To", "to", conditions, "DAMAGED")),
      lot?.node,
    ],
    takeScan: lot?.takeScan,
    reasons: ["DAMAGE", "INSPECTED", "REPAIRED", "EXPIRED"],
    plan: (data) => planMark(key, data, textOf(data, "lot").trim()),
  });
}
