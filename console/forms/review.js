// Checks that previews share: whether a reason and a quantity are plausible, and whether a change will wait for approval.
import { read, unlessDenied } from "../calls.js";
import { ledgerNow } from "../live.js";
import { levelsNow } from "../tasks/levels.js";
import { warehouseNumbers } from "../warehouse_names.js";
import { nameText, number, someOf } from "../words.js";
import { Slip } from "./fields.js";

/** @typedef {import('./task_dialog.js').Plan} Plan */
/** @typedef {{sku: string, warehouse: number, quantity: number}} Entered */

/** A quantity is questioned from this size on, if it is also that many times the stock on hand and incoming. */
const MIN_DOUBTFUL = 1000;
const DOUBTFUL_FACTOR = 10;
const MAX_NAMED = 5;
const QUANTITY_FIELDS = ["onHand", "change", "quantity", "lowStockThreshold", "safetyStock", "backorderLimit"];
/** An order or a transfer limits the quantities of these commands. */
const BOUNDED_METHODS = new Set(["Deduct", "ReturnOrder", "ReceiveTransfer"]);

const DOCUMENT_IDS = ["orderId", "transferId", "countId"];
const MISSING_REASONS = ["LOST", "LOSS", "MISSING", "STOLEN", "THEFT", "SHRINKAGE"];
const LOSS_REASONS = [...MISSING_REASONS, "DAMAGE", "DAMAGED", "BROKEN", "EXPIRED"];
const GAIN_REASONS = ["FOUND", "RECEIVE", "RECEIVED"];

/** The reasons that contradict a command, and what to do instead. @param {import('../calls.js').Step} step @returns {[string[], string]} */
function contradictionOf({ method, request }) {
  switch (method) {
    case "AdjustStock":
      return Number(request.change) > 0
        ? [LOSS_REASONS, "this adds units. Choose “Remove”"]
        : [GAIN_REASONS, "this removes units. Choose “Add”"];
    case "CancelTransfer":
      return [request.lost ? [] : MISSING_REASONS, "this does not write the units off. Choose “Lost in transit”"];
    case "ReceiveTransfer":
    case "ReturnOrder":
    case "Cancel":
      return [request.discard ? [] : MISSING_REASONS, "this adds units. Book only units that are there"];
    default:
      return [[], ""];
  }
}

/** Throws a Slip if the reason contradicts a command. @param {Plan} plan @param {string} reason */
export function checkSteps({ steps, basis }, reason) {
  for (const step of steps) {
    if (basis === undefined && DOCUMENT_IDS.some((id) => id in step.request)) {
      throw new Error(`a plan with ${step.method} needs a basis, or it can repeat another user's change`);
    }
    const [reasons, advice] = contradictionOf(step);
    if (reasons.includes(reason.toUpperCase())) {
      throw new Slip(`The reason is ${reason}, but ${advice}, or enter another reason.`);
    }
  }
}

/** Points out a date in the past, and a warehouse that may be a typing error. @param {Plan} plan */
export function cautionsAbout({ steps }) {
  const known = new Set(warehouseNumbers().length > 0 ? warehouseNumbers() : [1]);
  const creating = steps.filter(({ method, request }) =>
    method !== "SetStock" ? "toWarehouse" in request : request.expectedVersion === 0,
  );
  const unknown = new Set(
    creating.map(({ request }) => Number(request.toWarehouse ?? request.warehouse)).filter((each) => !known.has(each)),
  );
  return [
    unknown.size > 0 &&
      `Not a registered warehouse: ${someOf([...unknown].map(String))}. Check the number, or add it under Warehouses.`,
    steps.some(({ request }) => Date.parse(String(request.expectedAt)) < ledgerNow()) &&
      "The expected date is in the past, so this is overdue at once.",
  ];
}

/** The quantities in a plan's commands. Those of an import come from a file or a report, not from a field. @param {Plan} plan @returns {Entered[]} */
function enteredIn(plan) {
  const steps = plan.steps.filter(({ method, request }) => !BOUNDED_METHODS.has(method) && !request.importId);
  return steps.flatMap(({ request }) => {
    const lines = /** @type {Record<string, unknown>[]} */ (request.lines ?? [request]);
    return lines.map((line) => ({
      sku: String(line.sku),
      warehouse: Number(line.warehouse || request.toWarehouse || plan.warehouse),
      quantity: Math.max(...QUANTITY_FIELDS.map((name) => Math.abs(Number(line[name] ?? 0)))),
    }));
  });
}

/** Names the plan's implausible quantities. Empty if it has none. @param {Plan} plan */
async function largeQuantities(plan) {
  const large = enteredIn(plan).filter(({ quantity }) => quantity >= MIN_DOUBTFUL);
  const levels = (await unlessDenied(levelsNow(large))) ?? [];
  const doubtful = large
    .map((entered, i) => ({ ...entered, onHand: levels[i]?.onHand ?? 0, incoming: levels[i]?.incoming ?? 0 }))
    .filter(({ quantity, onHand, incoming }) => quantity > DOUBTFUL_FACTOR * (onHand + incoming));
  const named = doubtful
    .slice(0, MAX_NAMED)
    .map(
      ({ sku, quantity, onHand }) => `${number(quantity)} for ${nameText(sku)}, which has ${number(onHand)} on hand`,
    );
  const more = doubtful.length > named.length ? `; and ${number(doubtful.length - named.length)} more` : "";
  return named.length === 0
    ? ""
    : `Unusually large: ${named.join("; ")}${more}. Check for a typing error or a barcode.`;
}

/** What the user must confirm. @param {Plan} plan */
export async function doubtsAbout(plan) {
  return [await largeQuantities(plan), ...(plan.doubts ?? [])].flatMap((text) => text || []);
}

/** The ledger's settings by name. Durations are in milliseconds. */
export async function readSettings() {
  /** @type {import('../messages.d.ts').GetSettingsResponse} */
  const { settings } = await read("GetSettings", {});
  return new Map(settings.map(({ name, value }) => [name, Number(value)]));
}

/** `limit` is 0 unless large changes wait for approval, and `maximum` is 0 unless they are refused. */
export async function approvalRules() {
  const values = await readSettings();
  const [largest, waits] = [values.get("largest_adjustment") ?? 0, values.get("larger_adjustments_wait")];
  return {
    limit: waits ? largest : 0,
    maximum: waits ? 0 : largest,
    coversDeliveries: Boolean(values.get("larger_deliveries_wait")),
  };
}

/** As approvalCaution, for a change of one stock level. Without approvals, the ledger refuses a large one. @param {number} change */
export async function limitCaution(change) {
  const { maximum } = await approvalRules();
  if (maximum > 0 && Math.abs(change) > maximum) {
    throw new Slip(
      `This changes the stock level by ${number(Math.abs(change))}, but the settings allow at most ${number(maximum)}. Check the quantity, or ask an administrator to raise the limit.`,
    );
  }
  return approvalCaution([change]);
}

/** Announces that a change will wait. @param {number[]} changes units created or destroyed in each stock level @param {boolean} [isDelivery] */
export async function approvalCaution(changes, isDelivery = false) {
  const { limit, coversDeliveries } = await approvalRules();
  return (
    limit > 0 &&
    (coversDeliveries || !isDelivery) &&
    changes.some((change) => Math.abs(change) > limit) &&
    `This needs approval, because it changes a stock level by more than ${number(limit)}. The stock does not change until another person approves it.`
  );
}
