// Tasks on an order: confirm, extend, ship, release, cancel, and take a return.
import { href } from "../address.js";
import { readNow, unlessDenied } from "../calls.js";
import { el } from "../dom.js";
import { checkField, fieldRow, positiveQuantityOf, quantityField, selectField, Slip, textOf } from "../forms/fields.js";
import { forcing, occurredField, Shortage } from "../forms/force.js";
import { gridPart, QuantityGrid } from "../forms/lines.js";
import { readSettings } from "../forms/review.js";
import { openTask } from "../forms/task_dialog.js";
import { allWarehouses } from "../forms/warehouse_field.js";
import { loadItems } from "../items.js";
import { ledgerNow } from "../live.js";
import { proposePicks, refuseBlockedLot } from "../lots/picking.js";
import { namedLots, previewLots } from "../lots/preview.js";
import { isBlocked, lotText, readLotStock, statusOf } from "../lots/records.js";
import { readAll } from "../paging.js";
import { Draft } from "../scanning/draft.js";
import { mayRecord, maySellLines } from "../scope.js";
import { currentStore } from "../store.js";
import { isImplied, warehouseName } from "../warehouse_names.js";
import { orderStatus } from "../terms.js";
import { counted, name, nameText, number, someOf, span, timeText } from "../words.js";
import { keyText, levelsNow, onHandText, shift, shifts, subject, unitsOf } from "./levels.js";
import { conditionFields, conditions } from "./stock.js";

/** @typedef {import('../forms/task_dialog.js').Plan} Plan */
/** @typedef {import('../messages.d.ts').Line} Line */
/** @typedef {import('../messages.d.ts').Order} Order */
/** @typedef {(order: Order) => Line[]} Part */

const MAX_HISTORY_ROWS = 10000;
const MAX_SKUS_NAMED = 5;

/** @param {(line: import('../messages.d.ts').OrderLine) => number} units @returns {Part} */
const part = (units) => (order) =>
  order.lines
    .map((line) => ({ sku: line.sku, warehouse: line.warehouse, quantity: units(line) }))
    .filter(({ quantity }) => quantity > 0);

export const heldLines = part((line) => line.open);
export const shippableLines = part((line) => line.open - line.backordered);
export const returnableLines = part((line) => line.deducted - line.returned);
const endedLines = part((line) => line.released + line.expired);

/** Cancelling such an order would restock units that have left. @param {Order} order */
export const isPartlyShipped = (order) => heldLines(order).length > 0 && returnableLines(order).length > 0;

/** Whether the user may date a return back to the sale. @param {Order} order */
const mayBackdate = ({ lines, channel }) => maySellLines(lines, "") || mayRecord(lines, channel);

/**
 * Shipped units come back through a return: those of a confirmed order, unless the sale was a mistake, and those of any
 * order whose rest was cancelled or has expired.
 * @param {Order} order
 */
export function canCancel(order) {
  if (returnableLines(order).length === 0) {
    return heldLines(order).length > 0;
  }
  const isSoldWhole = heldLines(order).length + endedLines(order).length === 0;
  return isSoldWhole && (!order.confirmedAt || mayBackdate(order));
}

/** The units that a forced shipment can take. @type {Part} */
const unshippedLines = (order) => (order.state === "ACTIVE" ? heldLines(order) : endedLines(order));

/** Units can have left although they are backordered, or although their hold has ended. @param {Order} order */
export function canRecordShipment(order) {
  const hasUnheldUnits =
    order.state === "ACTIVE" ? order.lines.some((line) => line.backordered > 0) : canConfirm(order);
  return hasUnheldUnits && mayRecord(order.lines, order.channel);
}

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
 * Opens a task whose plan gets the order as it is at the time of the preview, and is based on it.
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
      return { ...(await plan(order, data)), basis: JSON.stringify(order) };
    },
  });
}

/** @param {Order} shown */
export function confirmOrder(shown) {
  openOrderTask(shown, "Confirm", { fields: [], reasons: ["PAID"], reason: "PAID" }, async (order) => {
    if (!canConfirm(order)) {
      throw new Slip(
        `This order cannot be confirmed: it is ${order.state === "ACTIVE" ? "already confirmed" : orderStatus(order)}.`,
      );
    }
    const reacquire = order.state !== "ACTIVE";
    return {
      steps: [{ method: "Confirm", request: { orderId: order.orderId, reacquire } }],
      words: "Confirm order",
      changes: [
        ["Status", orderStatus(order), "confirmed"],
        ["Hold expires", reacquire ? "no hold" : timeText(order.expiresAt ?? ""), "never"],
      ],
      cautions: [reacquire && "The hold has ended. Its units are reserved again if they are still available."],
      done: notice(order.orderId, "was confirmed"),
    };
  });
}

/** Throws a Slip if the ledger will refuse to hold the order for so much longer. @param {Order} order @param {number} ms */
async function checkHoldLimits({ lines, createdAt }, ms) {
  const settings = await readSettings();
  const [atOnce = Infinity, inTotal = Infinity] = [settings.get("longest_ttl"), settings.get("longest_hold")];
  if (ms > atOnce && lines.every(({ backordered }) => backordered === 0)) {
    throw new Slip(`The settings allow a hold for at most ${span(atOnce)} from now. Enter a shorter duration.`);
  }
  const latest = Date.parse(createdAt ?? "") + inTotal;
  if (ledgerNow() + ms > latest) {
    throw new Slip(
      `The settings allow a hold for at most ${span(inTotal)} in total, so this one must end by ${timeText(latest)}. Enter a shorter duration, or confirm the order.`,
    );
  }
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
  openOrderTask(shown, "Extend", { fields, withoutActor: true }, async (order, data) => {
    const seconds = positiveQuantityOf(data, "duration", "Hold for") * Number(textOf(data, "unit"));
    const until = ledgerNow() + seconds * 1000;
    if (order.state !== "ACTIVE" || order.confirmedAt) {
      throw new Slip(`This order cannot be extended: it is ${orderStatus(order)}.`);
    }
    if (until <= Date.parse(order.expiresAt ?? "")) {
      throw new Slip(`The hold already lasts until ${timeText(order.expiresAt ?? "")}. Enter a longer duration.`);
    }
    await checkHoldLimits(order, seconds * 1000);
    return {
      steps: [{ method: "Extend", request: { orderId: order.orderId, ttl: `${seconds}s` } }],
      words: "Extend hold",
      changes: [["Hold expires", timeText(order.expiresAt ?? ""), timeText(until)]],
      done: ({ expiresAt }) => notice(order.orderId, `is held until ${timeText(expiresAt ?? until)}`)(),
    };
  });
}

/** @param {Line[]} held */
const releases = (held) =>
  held.map((line) => shift(subject(line, "Held by this order"), line.quantity, -line.quantity));

/** Cancel would also restock units that ship after the preview. Release cannot. @param {Order} order @param {string} verb @param {string} result @returns {Plan} */
function planRelease(order, verb, result) {
  const [held, sold] = [heldLines(order), unitsOf(returnableLines(order))];
  if (held.length === 0) {
    throw new Slip(`This order has no reserved units: it is ${orderStatus(order)}.`);
  }
  return {
    steps: [{ method: "Release", request: { orderId: order.orderId } }],
    words: `${verb} ${counted(unitsOf(held), "unit")}`,
    changes: releases(held),
    cautions: [
      "The units go back on sale immediately.",
      sold > 0 &&
        `${counted(sold, "shipped unit stays", "shipped units stay")} sold. Take a return for any that come back.`,
    ],
    done: notice(order.orderId, result),
  };
}

const RELEASE_FORM = { fields: [], reasons: ["CUSTOMER_CANCELLED", "NOT_PAID", "MISTAKE"] };

/** @param {Order} shown */
export function releaseOrder(shown) {
  openOrderTask(shown, "Release", RELEASE_FORM, async (order) => planRelease(order, "Release", "was released"));
}

/** @param {Order} shown */
export function cancelRest(shown) {
  openOrderTask(shown, "Cancel the rest of", RELEASE_FORM, async (order) =>
    planRelease(order, "Cancel", "is closed, and its unshipped units were released"),
  );
}

/** The sold lines whose stock level was set or counted after they had left. @param {Order} order @param {Line[]} sold */
async function countedSinceSale({ orderId, createdAt }, sold) {
  const history = await unlessDenied(readAll("ListHistory", "rows", { orderId }, MAX_HISTORY_ROWS));
  /** @type {import('../messages.d.ts').HistoryRow[]} */
  const sales = (history?.rows ?? []).filter(({ op }) => op === "DEDUCT");
  const soldAt = new Map(sales.map((row) => [keyText(row), row.occurredAt ?? row.time]));
  const levels = await levelsNow(sold);
  return sold.filter(
    (line, i) => Date.parse(levels[i]?.observedAt ?? "") > Date.parse(soldAt.get(keyText(line)) ?? createdAt ?? ""),
  );
}

/** @param {Order} shown @param {Order} order @param {FormData} data @returns {Promise<Plan>} */
async function planCancellation(shown, order, data) {
  const { orderId } = order;
  const [held, sold] = [heldLines(order), returnableLines(order)];
  if (held.length + sold.length === 0) {
    throw new Slip("This order has no reserved or sold units, so there is nothing to cancel.");
  }
  if (sold.length === 0) {
    return { ...planRelease(order, "Cancel", "was cancelled"), words: "Cancel order" };
  }
  if (held.length > 0) {
    throw new Slip("A part of this order has shipped. Close this form, and use “Cancel the rest”.");
  }
  if (returnableLines(shown).length === 0) {
    throw new Slip("This order has shipped. Take a return when its units are back.");
  }
  const isMistake = data.has("mistake");
  if (order.confirmedAt && !isMistake) {
    throw new Slip(
      "This order has shipped. Take a return when its units are back. If they never left, select “The sale was a mistake”.",
    );
  }
  // The ledger moves a time that precedes the sale to the time of the sale.
  const request = { orderId, occurredAt: isMistake ? order.createdAt : undefined };
  const recounted = await countedSinceSale(order, sold);
  const arriving = sold.map((line) => (isMistake && recounted.includes(line) ? { ...line, quantity: 0 } : line));
  const named = someOf(
    recounted.map(({ sku }) => nameText(sku)),
    MAX_SKUS_NAMED,
  );
  return {
    steps: [
      order.confirmedAt ? { method: "ReturnOrder", request: { ...request, all: true } } : { method: "Cancel", request },
    ],
    words: "Cancel order",
    changes: await shifts(arriving, "onHand", 1),
    cautions: [
      "Sold units go back on sale immediately. If they have left the warehouse, take a return when they are back instead.",
      recounted.length > 0 &&
        !isMistake &&
        `Set or counted since the sale: ${named}. If the units never left, that figure includes them, and this adds them again. In that case, go back and select “The sale was a mistake”.`,
    ],
    done: notice(orderId, "was cancelled"),
  };
}

/** @param {Order} shown */
export function cancelOrder(shown) {
  const canBackdate = returnableLines(shown).length > 0 && mayBackdate(shown);
  const fields = [canBackdate && checkField("The sale was a mistake: the units never left", "mistake")];
  const reasons = ["CUSTOMER_CANCELLED", "NOT_PAID", "FRAUD", "MISTAKE"];
  openOrderTask(shown, "Cancel", { fields, reasons }, (order, data) => planCancellation(shown, order, data));
}

/** @param {import('../messages.d.ts').OrderLine} line */
const pinTexts = ({ lots }) =>
  lots.filter(({ pinned }) => pinned > 0).map(({ lot, pinned }) => `pick ${number(pinned)} of lot ${nameText(lot)}`);

/**
 * Quantity fields for a part of an order.
 * @param {string} task its name in the order's address
 * @param {Order} shown @param {Part} partOf @param {string} limitHead @param {string} head @param {boolean} isFull
 */
function partGrid(task, shown, partOf, limitHead, head, isFull) {
  const pins = new Map(shown.lines.map((line) => [keyText(line), task === "return" ? [] : pinTexts(line)]));
  const unpinned = task === "ship" ? partOf(shown).filter((line) => !pins.get(keyText(line))?.length) : [];
  const picks = new Map(unpinned.map((line) => [keyText(line), el("div")]));
  proposePicks(unpinned).then(
    (texts) => [...picks.values()].forEach((node, i) => node.append(texts[i])),
    () => {}, // the preview reports a failure
  );
  /** @param {Line} line */
  const detail = (line) => [
    [...(isImplied(line.warehouse) ? [] : [warehouseName(line.warehouse)]), ...(pins.get(keyText(line)) ?? [])].join(
      ", ",
    ),
    picks.get(keyText(line)),
  ];
  /** @type {import('../scanning/scan_list.js').Options} */
  const options = {
    lots: "named",
    check: task === "ship" ? (sku, lot) => refuseBlockedLot(partOf(shown), sku, lot) : undefined,
  };
  const { orderId, createdAt } = shown;
  const title = `${head}: order ${nameText(orderId)}`;
  const draft = new Draft(`${task} ${createdAt} ${orderId}`, title, href(["order", orderId], { task }));
  const grid = new QuantityGrid(draft, partOf(shown), limitHead, [{ name: "units", head, isFull }], options, detail);
  return {
    list: grid,
    /** The entered lines and lots, checked against the current order. @param {Order} order */
    async read(order) {
      const limits = new Map(partOf(order).map((line) => [keyText(line), line.quantity]));
      const { lines, lots } = gridPart(await grid.values(), ([quantity]) => quantity);
      const excess = lines.find((line) => line.quantity > (limits.get(keyText(line)) ?? 0));
      if (excess) {
        throw new Slip(
          `${nameText(excess.sku)}: only ${number(limits.get(keyText(excess)) ?? 0)} ${limitHead.toLowerCase()}.`,
        );
      }
      if (lines.length === 0) {
        throw new Slip("Enter a quantity for at least one SKU.");
      }
      return { lines, lots };
    },
  };
}

/** Throws a Shortage if the ledger will refuse these lines, which name no lots. @param {Order} order @param {Line[]} lines */
async function checkShippable(order, lines) {
  const levels = await levelsNow(lines);
  const ordered = new Map(order.lines.map((line) => [keyText(line), line]));
  const hasPins = (/** @type {Line} */ line) => ordered.get(keyText(line))?.lots.some(({ pinned }) => pinned > 0);
  const lotStock = await Promise.all(lines.map((line) => (hasPins(line) ? readLotStock(line) : [])));
  for (const [i, line] of lines.entries()) {
    const stock = levels[i];
    const { lots = [], open = 0 } = ordered.get(keyText(line)) ?? {};
    const pins = lots.filter(({ pinned }) => pinned > 0);
    const blocked = lotStock[i].filter(isBlocked);
    const stuck = pins.filter(({ lot }) => blocked.some((row) => row.lot === lot));
    const row = blocked.find(({ lot }) => lot === stuck[0]?.lot);
    if (row && line.quantity > stuck.reduce((rest, { pinned }) => rest - pinned, open)) {
      throw new Shortage(
        `This order has reserved lot ${lotText(row)}, which is ${statusOf(row)[0]}. Name another lot with “+ Lot”.`,
      );
    }
    const held = order.confirmedAt ? 0 : (stock?.confirmed ?? 0); // confirmed orders ship first
    if (stock && line.quantity > stock.sellable - held) {
      const units = number(Math.max(0, stock.sellable - held));
      throw new Shortage(`${nameText(line.sku)}: only ${units} can be shipped: ${onHandText(stock, held)}.`);
    }
  }
}

/** @param {Order} order @param {ReturnType<typeof gridPart>} entered @param {ReturnType<typeof forcing>} force @returns {Promise<Plan>} */
async function planShipment(order, { lines, lots }, force) {
  const byLot = await previewLots(lots, "sell", force.isForced);
  if (!force.isForced) {
    const named = new Set(lots.map(keyText));
    await checkShippable(
      order,
      lines.filter((line) => !named.has(keyText(line))),
    );
  }
  const rest = unitsOf(heldLines(order)) - unitsOf(lines);
  const units = counted(unitsOf(lines), "unit");
  return {
    steps: [{ method: "Deduct", request: { orderId: order.orderId, lines, lots: namedLots(lots), ...force.request } }],
    words: `Ship ${units}${force.suffix}`,
    changes: [...(await shifts(lines, "onHand", -1)), ...byLot.changes],
    cautions: [
      rest > 0 && `${counted(rest, "unit stays", "units stay")} held for this order.`,
      ...byLot.cautions,
      ...force.cautions,
    ],
    done: notice(order.orderId, `has shipped ${units}`),
  };
}

const SHIPMENT_FORM = { wide: true, reasons: ["SHIPPED", "PICKED_UP"], reason: "SHIPPED" };

/** @param {Order} shown */
export function shipOrder(shown) {
  const grid = partGrid("ship", shown, shippableLines, "Reserved", "Ship", true);
  openOrderTask(
    shown,
    "Ship",
    { ...SHIPMENT_FORM, list: grid.list, fields: [grid.list.node], canForce: mayRecord(shown.lines, shown.channel) },
    async (order, data) => planShipment(order, await grid.read(order), forcing(data)),
  );
}

/** @param {Order} shown */
export function recordShipment(shown) {
  const grid = partGrid("record", shown, unshippedLines, "Not shipped", "Shipped", true);
  const about = el("p", {}, "Use this only for units that have already left, although the order does not hold them.");
  const form = { ...SHIPMENT_FORM, list: grid.list, fields: [about, grid.list.node, occurredField()] };
  openOrderTask(shown, "Record a shipment of", form, async (order, data) =>
    planShipment(order, await grid.read(order), forcing(data, true)),
  );
}

/** @param {Order} order @param {import('../lots/preview.js').EnteredLot} returned */
function otherLotCaution({ lines }, { sku, lot }) {
  const shipped = lines.flatMap((line) => (line.sku === sku ? line.lots : []));
  return (
    !shipped.some((units) => units.lot === lot && units.quantity > 0) &&
    `This order has no shipment of lot ${nameText(lot)} on record. Check the label.`
  );
}

/** The warehouses to which the user may return the order's units. 0: where they were sold from. @param {Order} order */
export function returnPlaces(order) {
  const lines = returnableLines(order);
  return [0, ...allWarehouses()].filter((place) =>
    maySellLines(
      lines.map(({ sku, warehouse }) => ({ sku, warehouse: place || warehouse })),
      order.channel,
    ),
  );
}

/** @param {Order} shown */
export function returnOrder(shown) {
  const grid = partGrid(
    "return",
    shown,
    returnableLines,
    "Returnable",
    "Returned",
    returnableLines(shown).length === 1,
  );
  /** @type {[number, string][]} */
  const places = returnPlaces(shown).map((place) => [place, place ? warehouseName(place) : "Where it was sold from"]);
  // Units that are handed in at another store stay there.
  const isOwnSale = returnableLines(shown).every(({ warehouse }) => warehouse === currentStore());
  const destinations = selectField("Return to", "to", places, isOwnSale ? 0 : currentStore());
  const options = fieldRow(selectField("Condition", "condition", conditions), destinations);
  const form = {
    wide: true,
    list: grid.list,
    fields: [grid.list.node, options],
    reasons: ["RETURN", "DEFECTIVE", "WRONG_ITEM"],
    reason: "RETURN",
  };
  openOrderTask(shown, "Take a return for", form, async (order, data) => {
    const { lines, lots } = await grid.read(order);
    const condition = textOf(data, "condition");
    const destination = Number(textOf(data, "to")) || undefined;
    const arriving = lines.map((line) => ({ ...line, warehouse: destination ?? line.warehouse }));
    const byLot = await previewLots(
      lots.map((lot) => ({ ...lot, warehouse: destination ?? lot.warehouse })),
      "return",
    );
    const marked = condition === "DAMAGED" ? "damaged" : condition === "INSPECTION" && "inspection";
    const request = {
      orderId: order.orderId,
      lines,
      lots: namedLots(lots),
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
        ...(condition === "DISCARD" ? [] : byLot.changes),
      ],
      cautions: [
        condition === "DISCARD" && "The units count as returned, and are written off at once.",
        ...byLot.cautions,
        ...lots.map((lot) => otherLotCaution(order, lot)),
      ],
      done: () => [
        `Returned ${units} of order `,
        el("a", { href: href(["order", order.orderId]) }, name(order.orderId)),
        ".",
      ],
    };
  });
}
