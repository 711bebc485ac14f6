// Checks that previews share: whether a quantity is plausible, and whether a change will wait for approval.
import { read, unlessDenied } from "../calls.js";
import { levelsNow } from "../tasks/levels.js";
import { nameText, number } from "../words.js";

/** @typedef {import('./task_dialog.js').Plan} Plan */
/** @typedef {{sku: string, warehouse: number, quantity: number}} Entered */

/** A quantity is questioned from this size on, if it is also that many times the stock on hand and incoming. */
const MIN_DOUBTFUL = 1000;
const DOUBTFUL_FACTOR = 10;
const MAX_NAMED = 5;
const QUANTITY_FIELDS = ["onHand", "change", "quantity", "lowStockThreshold", "safetyStock", "backorderLimit"];
/** An order or a transfer limits the quantities of these commands. */
const BOUNDED_METHODS = new Set(["Deduct", "ReturnOrder", "ReceiveTransfer"]);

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
export async function doubtsAbout(plan) {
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

/** `limit` is 0 unless large changes wait for approval. */
export async function approvalRules() {
  /** @type {import('../messages.d.ts').GetSettingsResponse} */
  const { settings } = await read("GetSettings", {});
  const values = new Map(settings.map(({ name, value }) => [name, Number(value)]));
  return {
    limit: values.get("larger_adjustments_wait") ? (values.get("largest_adjustment") ?? 0) : 0,
    coversDeliveries: Boolean(values.get("larger_deliveries_wait")),
  };
}

/** Announces that a change will wait. @param {number[]} changes units created or destroyed in each stock level @param {boolean} [isDelivery] */
export async function approvalCaution(changes, isDelivery = false) {
  const { limit, coversDeliveries } = await approvalRules();
  return (
    limit > 0 &&
    (coversDeliveries || !isDelivery) &&
    changes.some((change) => Math.abs(change) > limit) &&
    `This needs approval, because it changes a stock level by more than ${number(limit)}. Nothing changes until another person approves it.`
  );
}
