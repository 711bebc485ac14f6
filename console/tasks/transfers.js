// Tasks on goods in motion: expect a delivery, move or ship stock, receive a transfer, and cancel the rest of it.
import { href } from "../address.js";
import { CallError, read, readNow, unlessDenied } from "../calls.js";
import { el } from "../dom.js";
import { readPending } from "../forms/basis.js";
import { field, fieldRow, radioField, selectField, Slip, textOf, timeOf, trimmedOf } from "../forms/fields.js";
import { forcing, Shortage } from "../forms/force.js";
import { gridPart, LineEditor, QuantityGrid } from "../forms/lines.js";
import { skuDoubt } from "../forms/lookalikes.js";
import { approvalCaution } from "../forms/review.js";
import { openTask } from "../forms/task_dialog.js";
import { destinationsFrom, proposedWarehouse, warehouseField, warehouseOf } from "../forms/warehouse_field.js";
import { newFlag } from "../ledger_version.js";
import { proposePicks } from "../lots/picking.js";
import { namedLots, previewLots, UNASSIGNED_CAUTION } from "../lots/preview.js";
import { Draft } from "../scanning/draft.js";
import { mayStock } from "../scope.js";
import { inWarehouse, warehouseName } from "../warehouse_names.js";
import { change, counted, name, nameText, number, timeText } from "../words.js";
import { keyText, levelsNow, shift, shifts, subject, suggestId, unitsOf } from "./levels.js";
import { retiredCaution } from "./retirement.js";
import { conditions } from "./stock.js";

/** @typedef {import('../forms/task_dialog.js').Plan} Plan */
/** @typedef {import('../forms/lines.js').GridValues} GridValues */
/** @typedef {import('../messages.d.ts').Line} Line */
/** @typedef {import('../messages.d.ts').TransferOnItsWay} Transfer */
/** @typedef {import('./levels.js').Key} Key */

/** @param {string} transferId */
const transferLink = (transferId) => el("a", { href: href(["transfer", transferId]) }, name(transferId));

/** @template {Line} T @param {T[]} lines @param {number} warehouse */
const at = (lines, warehouse) => lines.map((line) => ({ ...line, warehouse }));

/** @param {string} transferId @returns {Pick<Plan, 'refused'>} */
const duplicateId = (transferId) => ({
  refused: ({ verdict }) =>
    verdict === "ALREADY_EXISTS" &&
    `${nameText(transferId)} is already in transit, or was just received. Check it under Transfers, or choose another reference.`,
});

/** Throws a Slip if a transfer with this id is in transit. @param {string} transferId */
async function requireFreeId(transferId) {
  /** @type {import('../messages.d.ts').GetTransferResponse | undefined} */
  const open = await unlessDenied(readNow("GetTransfer", { transferId }));
  if (open?.transfer) {
    const { actor, createdAt, lines } = open.transfer;
    throw new Slip(
      `${nameText(transferId)} is already in transit, with ${counted(unitsOf(lines), "unit")}. It was created${actor && ` by ${actor}`} at ${timeText(createdAt ?? "")}. Check it under Transfers, or choose another reference.`,
    );
  }
}

/** The closed transfer with this id, if it has received units. @param {string} transferId */
async function receivedBefore(transferId) {
  /** @type {import('../messages.d.ts').GetTransferResponse | undefined} */
  const closed = await unlessDenied(readNow("GetTransfer", { transferId, closed: true }));
  return (closed?.transfer?.total?.received ?? 0) > 0 ? closed?.transfer : undefined;
}

/** @param {Transfer | undefined} closed from receivedBefore */
const reusedIdCaution = (closed) =>
  closed !== undefined &&
  `${nameText(closed.transferId)} was already received (${counted(closed.total?.received ?? 0, "unit")}, ${timeText(closed.closedAt ?? "")}). If these are the same goods, they will be booked twice.`;

/** The quantity of a stock level that counts units in this condition. @param {string | undefined} condition */
const markOf = (condition) =>
  condition === "DAMAGED" ? "damaged" : condition === "INSPECTION" ? "inspection" : undefined;

/** Rows for the marks that move with the units. @param {Line[]} lines @param {string | undefined} condition @param {1 | -1} sign */
async function markShifts(lines, condition, sign) {
  const mark = markOf(condition);
  return mark ? shifts(lines, mark, sign) : [];
}

/* ---- expect ---- */

/** @param {LineEditor} editor @param {FormData} data @returns {Promise<Plan>} */
async function planDelivery(editor, data) {
  const transferId = trimmedOf(data, "id", "Reference");
  const toWarehouse = await warehouseOf(data, "to");
  const { lines } = await editor.movement(toWarehouse);
  const levels = await levelsNow(lines);
  const unknown = lines.filter((_, i) => levels[i] === undefined).map(({ sku }) => sku);
  await requireFreeId(transferId);
  const closed = await receivedBefore(transferId);
  const isInstallment = closed?.fromOutside === true && closed.toWarehouse === toWarehouse;
  const reused = reusedIdCaution(closed);
  const request = {
    transferId,
    toWarehouse,
    fromOutside: true,
    reuseId: newFlag(isInstallment),
    expectedAt: timeOf(data, "expected"),
    lines: at(lines, 0),
  };
  return {
    steps: [{ method: "ShipTransfer", request }],
    basis: String(reused),
    doubts: [isInstallment && `${reused} Confirm only if this is a further installment.`, await skuDoubt(unknown)],
    words: `Expect ${counted(unitsOf(lines), "unit")}`,
    changes: lines.map((line, i) => shift(subject(line, "Incoming"), levels[i]?.incoming ?? 0, line.quantity)),
    cautions: [
      unknown.length > 0 &&
        `Not yet stocked${inWarehouse(toWarehouse)}, and added by this delivery: ${unknown.map(nameText).join(", ")}.`,
      await retiredCaution(lines),
      !isInstallment && reused,
    ],
    done: () => ["Delivery ", transferLink(transferId), " is expected."],
    ...duplicateId(transferId),
  };
}

/** @param {Key} [key] the first line */
export function expectDelivery(key) {
  const draft = new Draft("expect", "Expect a delivery", href(["transfers"], { task: "expect" }));
  const editor = new LineEditor(draft, { acceptsNew: true, suggested: key?.sku });
  openTask({
    list: editor,
    title: "Expect a delivery",
    wide: true,
    fields: [
      fieldRow(
        field("Reference", "id", { required: true, autofocus: true, placeholder: "Purchase order number" }),
        warehouseField("To", "to", key?.warehouse),
        field("Expected on", "expected", { type: "date" }),
      ),
      editor.node,
    ],
    reasons: ["PURCHASE", "REORDER"],
    reason: "PURCHASE",
    withoutRemark: true,
    plan: (data) => planDelivery(editor, data),
  });
}

/* ---- move and ship ---- */

/** @param {LineEditor} editor @param {FormData} data @returns {Promise<Plan>} */
async function planMove(editor, data) {
  const [from, toWarehouse] = [await warehouseOf(data, "from"), await warehouseOf(data, "to")];
  if (from === toWarehouse) {
    throw new Slip("The source and the destination are the same. Choose another destination.");
  }
  const { lines, lots } = await editor.movement(from);
  const levels = await levelsNow(lines);
  const force = forcing(data);
  const condition = textOf(data, "condition");
  const mark = markOf(condition);
  lines.forEach(({ sku, quantity }, i) => {
    const available = levels[i]?.[mark ?? "availableIfEnabled"] ?? 0;
    // The ledger checks a line with lots, because blocked and short-dated units can move if they are named.
    if (available < quantity && !lots.some((lot) => lot.sku === sku) && !force.isForced) {
      const what = mark === "inspection" ? "in inspection" : (mark ?? "available");
      throw new Shortage(`${nameText(sku)}: only ${number(available)} ${what} in ${warehouseName(from)}.`);
    }
  });
  const isShipped = textOf(data, "way") === "ship";
  if (!isShipped && lines.some(({ sku }) => mayStock(sku, from) && !mayStock(sku, toWarehouse))) {
    throw new Slip(`Your role does not cover ${warehouseName(toWarehouse)}. Choose “Ship, and receive later”.`);
  }
  const arriving = at(lines, toWarehouse);
  const byLot = await previewLots(lots, "remove", force.isForced);
  byLot.cautions.push(await retiredCaution(arriving));
  const unnamed = mark ? [] : lines.filter(({ sku }) => !lots.some((lot) => lot.sku === sku));
  const picks = await proposePicks(unnamed);
  byLot.cautions.push(
    ...unnamed.map(({ sku }, i) => picks[i] !== "" && `${nameText(sku)}: ${picks[i]}, or scan what you take.`),
  );
  const changes = [
    ...(await shifts(lines, "onHand", -1)),
    ...byLot.changes,
    ...(force.isForced ? [] : await markShifts(lines, condition, -1)),
    ...(await shifts(arriving, isShipped ? "incoming" : "onHand", 1)),
    ...(isShipped ? [] : await markShifts(arriving, condition, 1)),
  ];
  const request = { lines, lots: namedLots(lots), toWarehouse, fromCondition: mark && condition, ...force.request };
  const units = counted(unitsOf(lines), "unit");
  if (!isShipped) {
    return {
      steps: [{ method: "Transfer", request }],
      words: `Move ${units}${force.suffix}`,
      changes,
      cautions: [...byLot.cautions, ...force.cautions],
      done: () => [`Moved ${units} to ${warehouseName(toWarehouse)}.`],
    };
  }
  if (mark && timeOf(data, "expected")) {
    throw new Slip(
      "An expected date lets units be promised to customers. Leave it empty for units that are not sellable.",
    );
  }
  const transferId = textOf(data, "id").trim() || suggestId("transfer");
  await requireFreeId(transferId);
  const reused = reusedIdCaution(await receivedBefore(transferId));
  return {
    steps: [{ method: "ShipTransfer", request: { ...request, transferId, expectedAt: timeOf(data, "expected") } }],
    basis: String(reused),
    words: `Ship ${units}${force.suffix}`,
    changes,
    cautions: [reused, ...byLot.cautions, ...force.cautions],
    done: () => ["Transfer ", transferLink(transferId), ` is in transit to ${warehouseName(toWarehouse)}.`],
    ...duplicateId(transferId),
  };
}

/** @param {Key} [key] the first line */
export function moveStock(key) {
  const draft = new Draft("move", "Move stock", href(["transfers"], { task: "move" }));
  const editor = new LineEditor(draft, { suggested: key?.sku, lots: "named" });
  const from = key?.warehouse ?? proposedWarehouse();
  const shipment = fieldRow(
    field("Reference", "id", { value: suggestId("transfer") }),
    field("Expected on", "expected", { type: "date" }),
  );
  const way = radioField("When the units arrive", "way", [
    ["move", "Move now"],
    ["ship", "Ship, and receive later"],
  ]);
  shipment.hidden = true;
  way.addEventListener(
    "input",
    (event) => (shipment.hidden = /** @type {HTMLInputElement} */ (event.target).value !== "ship"),
  );
  const { proposed: to, offered } = destinationsFrom(from);
  if (!mayStock(key?.sku ?? "", to) && mayStock(key?.sku ?? "", from)) {
    // Moving at once needs a role in the destination too.
    Object.assign(way.querySelectorAll("input")[1], { checked: true, autofocus: true });
    shipment.hidden = false;
  }
  openTask({
    list: editor,
    title: "Move stock",
    wide: true,
    fields: [
      way,
      fieldRow(warehouseField("From", "from", from), warehouseField("To", "to", to, offered)),
      shipment,
      selectField("Condition of the units", "condition", conditions.slice(0, 3)),
      editor.node,
    ],
    reasons: ["REPLENISH", "REBALANCE"],
    reason: "REPLENISH",
    canForce: true,
    plan: (data) => planMove(editor, data),
  });
}

/* ---- receive ---- */

/** @param {string} transferId */
async function transferNow(transferId) {
  /** @type {import('../messages.d.ts').GetTransferResponse} */
  const { transfer } = await readNow("GetTransfer", { transferId });
  if (transfer === undefined) {
    throw new Slip("Nothing is in transit any longer. This transfer was received or cancelled meanwhile.");
  }
  return transfer;
}

/** A sentence for each command on the transfer that awaits approval. @param {string} transferId @param {AbortSignal} [signal] */
export async function pendingTexts(transferId, signal) {
  return (await readPending(signal))
    .filter((waiting) => waiting.transferId === transferId)
    .map(
      ({ command, actor, askedAt, sku, change: by }) =>
        `A ${command === "receive_transfer" ? "receipt" : "change"} by ${actor} from ${timeText(askedAt ?? "")} awaits approval, including ${change(by)} of ${nameText(sku)}. Do not enter it again.`,
    );
}

/** @param {GridValues[number]} entered arrived and damaged units @param {number} left in transit */
function checkArrival({ line, values, lots }, left) {
  if (values[0] > left) {
    throw new Slip(
      `${nameText(line.sku)}: only ${number(left)} in transit. Receive those, and book the surplus with Adjust.`,
    );
  }
  const withoutLot = values.map((total, i) => lots.reduce((rest, lot) => rest - lot.values[i], total));
  for (const [arrived, damaged] of [withoutLot, ...lots.map((lot) => lot.values)]) {
    if (damaged > arrived) {
      throw new Slip(
        `${nameText(line.sku)}: ${number(damaged)} damaged, but only ${number(arrived)} arrived${lots.length > 0 ? " in that row" : ""}. Arrived includes the damaged units.`,
      );
    }
  }
}

/** Warns of units that arrive without a lot in stock levels that have lots. @param {Line[]} lines @param {Line[]} lots */
async function unassignedCaution(lines, lots) {
  const unnamed = lines.filter(({ sku, quantity }) => quantity > unitsOf(lots.filter((lot) => lot.sku === sku)));
  const skus = (await levelsNow(unnamed)).flatMap((stock) => (stock?.hasLots ? nameText(stock.sku) : []));
  return skus.length > 0 && `${skus.join(", ")}: ${UNASSIGNED_CAUTION}`;
}

/** What is left after a receipt. Its reply does not say, and others may have received units too. @param {string} transferId */
async function restText(transferId) {
  try {
    /** @type {import('../messages.d.ts').GetTransferResponse} */
    const { transfer } = await read("GetTransfer", { transferId });
    return transfer ? ` ${number(unitsOf(transfer.lines))} still in transit.` : " It is complete.";
  } catch (error) {
    if (error instanceof CallError) {
      return ""; // the receipt is booked, and the page reports the failure
    }
    throw error;
  }
}

/** @param {string} transferId @param {GridValues} entered arrived and damaged units @returns {Promise<Plan>} */
async function planReceipt(transferId, entered) {
  const transfer = await transferNow(transferId);
  const inTransit = new Map(transfer.lines.map((line) => [keyText(line), line.quantity]));
  entered.forEach((each) => checkArrival(each, inTransit.get(keyText(each.line)) ?? 0));
  const { lines: arrived, lots } = gridPart(entered, ([all]) => all);
  const { lines: damaged, lots: damagedLots } = gridPart(entered, ([, bad]) => bad);
  if (arrived.length === 0) {
    throw new Slip("Enter the quantity that arrived for at least one SKU.");
  }
  // These keep the condition in which they were shipped.
  const { lines: unchanged, lots: unchangedLots } = gridPart(entered, ([all, bad]) => all - bad);
  const receipts = [
    { lines: unchanged, lots: namedLots(unchangedLots) },
    { lines: damaged, lots: namedLots(damagedLots), condition: "DAMAGED" },
  ];
  const byLot = await previewLots(at(lots, transfer.toWarehouse), "receive");
  // The ledger judges each command by itself, and an atomic batch cannot wait.
  const largest = [...unchanged, ...damaged].map(({ quantity }) => quantity);
  const approval = transfer.fromOutside && (await approvalCaution(largest, true));
  if (approval && unchanged.length > 0 && damaged.length > 0) {
    throw new Slip(
      `This receipt needs approval, so it cannot mix damaged and undamaged units. Receive the ${counted(unitsOf(damaged), "damaged unit")} first, and then the other ${number(unitsOf(unchanged))}.`,
    );
  }
  const isAllDamaged = transfer.condition === "DAMAGED";
  const rest = unitsOf(transfer.lines) - unitsOf(arrived);
  const units = counted(unitsOf(arrived), "unit");
  return {
    steps: receipts
      .filter(({ lines }) => lines.length > 0)
      .map((receipt) => ({ method: "ReceiveTransfer", request: { transferId, ...receipt } })),
    basis: JSON.stringify(transfer),
    warehouse: transfer.toWarehouse,
    doubts: await pendingTexts(transferId),
    words: `Receive ${units}`,
    changes: [
      ...(await shifts(at(arrived, transfer.toWarehouse), "onHand", 1)),
      ...(await shifts(at(isAllDamaged ? arrived : damaged, transfer.toWarehouse), "damaged", 1)),
      ...(isAllDamaged ? [] : await markShifts(at(unchanged, transfer.toWarehouse), transfer.condition, 1)),
      ...byLot.changes,
    ],
    cautions: [
      ...byLot.cautions,
      transfer.fromOutside && (await unassignedCaution(at(arrived, transfer.toWarehouse), lots)),
      rest > 0 && `${counted(rest, "unit stays", "units stay")} in transit. Receive or cancel the rest later.`,
      await retiredCaution(at(arrived, transfer.toWarehouse)),
      reusedIdCaution(await receivedBefore(transferId)),
      approval,
    ],
    refused: ({ verdict, message }) =>
      verdict === "LIMIT_EXCEEDED" &&
      unchanged.length > 0 &&
      damaged.length > 0 &&
      `Refused: ${message}. Receive the damaged units and the others in two steps.`,
    done: async () => [`Received ${units} of `, transferLink(transferId), ".", await restText(transferId)],
  };
}

/** @param {Transfer} transfer @param {string[]} pending from pendingTexts */
export function receiveTransfer({ transferId, createdAt, lines, fromOutside, toWarehouse }, pending) {
  const inputs = [
    { name: "arrived", head: "Arrived", isFull: true },
    { name: "damaged", head: "Of which damaged", isFull: false },
  ];
  const address = href(["transfer", transferId], { task: "receive" });
  const grid = new QuantityGrid(
    new Draft(`receive ${createdAt} ${transferId}`, `Receive ${nameText(transferId)}`, address),
    lines,
    "In transit",
    inputs,
    { lots: "dated" },
    fromOutside ? undefined : (line) => `From ${warehouseName(line.warehouse)}`,
  );
  openTask({
    title: `Receive ${nameText(transferId)}${inWarehouse(toWarehouse)}`,
    about: nameText(transferId),
    wide: true,
    list: grid,
    fields: [
      ...pending.map((text) => el("p", { class: "caution" }, text)),
      el("p", {}, "Scan each unit, or edit the quantities. Once you scan, only scanned and typed units count."),
      grid.node,
    ],
    reasons: ["RECEIVE"],
    reason: "RECEIVE",
    plan: async () => planReceipt(transferId, await grid.values()),
  });
}

/** @param {Transfer} transfer */
export function cancelTransfer({ transferId, fromOutside }) {
  openTask({
    title: `Cancel the rest of ${nameText(transferId)}`,
    about: nameText(transferId),
    fields: [
      radioField("What became of the units", "fate", [
        ["back", fromOutside ? "No longer expected" : "Back at the source"],
        ["lost", "Lost in transit"],
      ]),
    ],
    reasons: fromOutside ? undefined : ["SHORT_SHIPPED", "CANCELLED", "LOST"], // a delivery changes no stock level
    async plan(data) {
      const transfer = await transferNow(transferId);
      const { lines, toWarehouse, condition } = transfer;
      const lost = textOf(data, "fate") === "lost";
      return {
        steps: [{ method: "CancelTransfer", request: { transferId, lost } }],
        basis: JSON.stringify(transfer),
        doubts: await pendingTexts(transferId),
        withoutActor: fromOutside && !lost,
        words: `${lost ? "Write off" : "Cancel"} ${counted(unitsOf(lines), "unit")}`,
        changes: [
          ...(await shifts(at(lines, toWarehouse), "incoming", -1)),
          ...(await shifts(lost || fromOutside ? [] : lines, "onHand", 1)),
          ...(await markShifts(lost || fromOutside ? [] : lines, condition, 1)),
        ],
        cautions: [lost && !fromOutside && (await approvalCaution(lines.map(({ quantity }) => quantity)))],
        done: () => [transferLink(transferId), " is closed."],
      };
    },
  });
}
