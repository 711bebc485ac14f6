// Tasks on an order: confirm, extend, ship, release, cancel, and take a return.
import { href } from "../address.js";
import { readNow } from "../calls.js";
import { el } from "../dom.js";
import { fieldRow, positiveQuantityOf, quantityField, selectField, Slip, textOf } from "../forms/fields.js";
import { quantityGrid } from "../forms/lines.js";
import { openTask } from "../forms/task_dialog.js";
import { usualWarehouses } from "../forms/warehouse_field.js";
import { loadItems } from "../items.js";
import { ledgerNow } from "../live.js";
import { isImplied, warehouseName } from "../warehouse_names.js";
import { counted, name, nameText, number, timeText, word } from "../words.js";
import { keyText, shift, shifts, subject, unitsOf } from "./levels.js";
import { conditionFields, conditions } from "./stock.js";

/** @typedef {import('../forms/task_dialog.js').Plan} Plan */
/** @typedef {import('../messages.d.ts').Line} Line */
/** @typedef {import('../messages.d.ts').Order} Order */
/** @typedef {(order: Order) => Line[]} Part */

/** @param {(line: import('../messages.d.ts').OrderLine) => number} units @returns {Part} */
const part = (units) => (order) =>
  order.lines
    .map((line) => ({ sku: line.sku, warehouse: line.warehouse, quantity: units(line) }))
    .filter(({ quantity }) => quantity > 0);

export const heldLines = part((line) => line.open);
export const shippableLines = part((line) => line.open - line.backordered);
export const returnableLines = part((line) => line.deducted - line.returned);

/** A late payment can revive a hold that has expired or was released. @param {Order} order */
export function canConfirm({ state, confirmedAt, replacedBy, lines }) {
  return state === "ACTIVE"
    ? !confirmedAt
    : (state === "EXPIRED" || state === "RELEASED") && !replacedBy && lines.length > 0;
}

/** @param {string} orderId @param {string} text */
const notice = (orderId, text) => () => [
  "Order ",
  el("a", { href: href(["order", orderId]) }, name(orderId)),
  ` ${text}.`,
];

/**
 * Opens a task whose plan gets the order as it is at the time of the preview.
 * @param {Order} shown @param {string} verb
 * @param {Omit<import('../forms/task_dialog.js').Task, 'title' | 'plan'>} form
 * @param {(order: Order, data: FormData) => Promise<Plan>} plan
 */
function openOrderTask({ orderId }, verb, form, plan) {
  openTask({
    title: `${verb} order ${nameText(orderId)}`,
    about: `Order ${nameText(orderId)}`,
    ...form,
    async plan(data) {
      /** @type {import('../messages.d.ts').GetOrderResponse} */
      const { order } = await readNow("GetOrder", { orderId });
      if (order === undefined) {
        throw new Slip("This order no longer exists.");
      }
      await loadItems(order.lines.map(({ sku }) => sku));
      return plan(order, data);
    },
  });
}

/** @param {Order} shown */
export function confirmOrder(shown) {
  openOrderTask(shown, "Confirm", { fields: [], reasons: ["PAID"], reason: "PAID" }, async (order) => {
    if (!canConfirm(order)) {
      throw new Slip(
        `This order cannot be confirmed: it is ${order.state === "ACTIVE" ? "already confirmed" : word(order.state)}.`,
      );
    }
    const reacquire = order.state !== "ACTIVE";
    return {
      steps: [{ method: "Confirm", request: { orderId: order.orderId, reacquire } }],
      words: "Confirm order",
      changes: [
        ["Status", word(order.state), "confirmed"],
        ["Hold expires", reacquire ? "no hold" : timeText(order.expiresAt ?? ""), "never"],
      ],
      cautions: [reacquire && "The hold has ended. Its units are reserved again if they are still available."],
      done: notice(order.orderId, "was confirmed"),
    };
  });
}

/** @param {Order} shown */
export function extendOrder(shown) {
  const units = selectField(
    "Unit",
    "unit",
    [
      [60, "minutes from now"],
      [3600, "hours from now"],
      [86400, "days from now"],
    ],
    3600,
  );
  const fields = [fieldRow(quantityField("Hold for", "duration", { autofocus: true }), units)];
  openOrderTask(
    shown,
    "Extend",
    { fields, reasons: ["PAYMENT_PENDING", "CUSTOMER_REQUEST"], reason: "PAYMENT_PENDING" },
    async (order, data) => {
      const seconds = positiveQuantityOf(data, "duration", "Hold for") * Number(textOf(data, "unit"));
      const until = ledgerNow() + seconds * 1000;
      if (order.state !== "ACTIVE" || order.confirmedAt) {
        throw new Slip(
          `This order cannot be extended: it is ${order.state === "ACTIVE" ? "confirmed" : word(order.state)}.`,
        );
      }
      if (until <= Date.parse(order.expiresAt ?? "")) {
        throw new Slip(`The hold already lasts until ${timeText(order.expiresAt ?? "")}. Enter a longer duration.`);
      }
      if (Number.isNaN(new Date(until).getTime())) {
        throw new Slip("This duration is too long.");
      }
      return {
        steps: [{ method: "Extend", request: { orderId: order.orderId, ttl: `${seconds}s` } }],
        words: "Extend hold",
        changes: [["Hold expires", timeText(order.expiresAt ?? ""), timeText(until)]],
        done: ({ expiresAt }) => notice(order.orderId, `is held until ${timeText(expiresAt ?? until)}`)(),
      };
    },
  );
}

/** @param {Line[]} held */
const releases = (held) =>
  held.map((line) => shift(subject(line, "Held by this order"), line.quantity, -line.quantity));

/** @param {Order} shown */
export function releaseOrder(shown) {
  openOrderTask(
    shown,
    "Release",
    { fields: [], reasons: ["CUSTOMER_CANCELLED", "NOT_PAID", "MISTAKE"] },
    async (order) => {
      const held = heldLines(order);
      if (held.length === 0) {
        throw new Slip("This order has no reserved units.");
      }
      return {
        steps: [{ method: "Release", request: { orderId: order.orderId } }],
        words: `Release ${counted(unitsOf(held), "unit")}`,
        changes: releases(held),
        cautions: ["The units go back on sale immediately."],
        done: notice(order.orderId, "was released"),
      };
    },
  );
}

/** @param {Order} shown */
export function cancelOrder(shown) {
  openOrderTask(
    shown,
    "Cancel",
    { fields: [], reasons: ["CUSTOMER_CANCELLED", "NOT_PAID", "FRAUD", "MISTAKE"] },
    async (order) => {
      const [held, sold] = [heldLines(order), returnableLines(order)];
      if (held.length + sold.length === 0) {
        throw new Slip("This order has no reserved or sold units, so there is nothing to cancel.");
      }
      // Cancel would also restock units that ship after the preview. Release cannot.
      return {
        steps: [{ method: sold.length > 0 ? "Cancel" : "Release", request: { orderId: order.orderId } }],
        basis: sold.length > 0 ? JSON.stringify(sold) : undefined,
        words: "Cancel order",
        changes: [...releases(held), ...(await shifts(sold, "onHand", 1))],
        cautions: [
          sold.length > 0
            ? "Sold units go back on sale immediately. If they have left the warehouse, take a return when they are back instead."
            : "The units go back on sale immediately.",
        ],
        done: notice(order.orderId, "was cancelled"),
      };
    },
  );
}

/**
 * Quantity fields for a part of an order.
 * @param {Order} shown @param {Part} partOf @param {string} limitHead @param {string} head @param {boolean} isFull
 */
function partGrid(shown, partOf, limitHead, head, isFull) {
  const detail = (/** @type {Line} */ line) => (isImplied(line.warehouse) ? "" : warehouseName(line.warehouse));
  const grid = quantityGrid(partOf(shown), limitHead, [{ name: "units", head, isFull }], detail);
  return {
    node: grid.node,
    /** The entered lines, checked against the current order. @param {Order} order @param {FormData} data */
    read(order, data) {
      const limits = new Map(partOf(order).map((line) => [keyText(line), line.quantity]));
      const lines = grid
        .read(data)
        .flatMap(({ line, values: [quantity] }) => (quantity > 0 ? [{ ...line, quantity }] : []));
      const excess = lines.find((line) => line.quantity > (limits.get(keyText(line)) ?? 0));
      if (excess) {
        throw new Slip(
          `${nameText(excess.sku)}: only ${number(limits.get(keyText(excess)) ?? 0)} ${limitHead.toLowerCase()}.`,
        );
      }
      if (lines.length === 0) {
        throw new Slip("Enter a quantity for at least one SKU.");
      }
      return lines;
    },
  };
}

/** @param {Order} shown */
export function shipOrder(shown) {
  const grid = partGrid(shown, shippableLines, "Reserved", "Ship", true);
  openOrderTask(
    shown,
    "Ship",
    { wide: true, fields: [grid.node], reasons: ["SHIPPED", "PICKED_UP"], reason: "SHIPPED" },
    async (order, data) => {
      const lines = grid.read(order, data);
      const rest = unitsOf(heldLines(order)) - unitsOf(lines);
      const units = counted(unitsOf(lines), "unit");
      return {
        steps: [{ method: "Deduct", request: { orderId: order.orderId, lines } }],
        words: `Ship ${units}`,
        changes: await shifts(lines, "onHand", -1),
        cautions: [rest > 0 && `${counted(rest, "unit stays", "units stay")} held for this order.`],
        done: notice(order.orderId, `has shipped ${units}`),
      };
    },
  );
}

/** @param {Order} shown */
export function returnOrder(shown) {
  const grid = partGrid(shown, returnableLines, "Returnable", "Returned", returnableLines(shown).length === 1);
  /** @type {[number, string][]} */
  const places = usualWarehouses().map((warehouse) => [warehouse, warehouseName(warehouse)]);
  const options = fieldRow(
    selectField("Condition", "condition", conditions),
    selectField("Return to", "to", [[0, "Where it was sold from"], ...places]),
  );
  const form = {
    wide: true,
    fields: [grid.node, options],
    reasons: ["RETURN", "DEFECTIVE", "WRONG_ITEM"],
    reason: "RETURN",
  };
  openOrderTask(shown, "Take a return for", form, async (order, data) => {
    const lines = grid.read(order, data);
    const condition = textOf(data, "condition");
    const destination = Number(textOf(data, "to")) || undefined;
    const arriving = lines.map((line) => ({ ...line, warehouse: destination ?? line.warehouse }));
    const marked = condition === "DAMAGED" ? "damaged" : condition === "INSPECTION" && "inspection";
    const request = {
      orderId: order.orderId,
      lines,
      destination,
      ...(condition !== "SELLABLE" && conditionFields(condition)),
    };
    const units = counted(unitsOf(lines), "unit");
    return {
      steps: [{ method: "ReturnOrder", request }],
      words: `Return ${units}`,
      changes: [
        ...(await shifts(
          condition === "DISCARD" ? arriving.map((line) => ({ ...line, quantity: 0 })) : arriving,
          "onHand",
          1,
        )),
        ...(marked ? await shifts(arriving, marked, 1) : []),
      ],
      cautions: [condition === "DISCARD" && "The units count as returned, and are written off at once."],
      done: () => [
        `Returned ${units} of order `,
        el("a", { href: href(["order", order.orderId]) }, name(order.orderId)),
        ".",
      ],
    };
  });
}
