/**
 * Recognizes the Medusa workflows whose calls mean more than they say.
 *
 * A fulfillment lowers the stock and then reduces the reservations; cancelling one raises the stock and then reserves
 * it again. In Holdfast each pair is one atomic step. So in these workflows and their compensations, the adjustment
 * only notes its location, and the change of the reservation moves the stock.
 */
import { CHECKOUT_WORKFLOW } from "../stock/checkouts";
import type { Cause } from "../stock/plan";
import type { Receipt } from "../stock/returns";
import { newRun, type Run } from "../stock/runs";
import { StockError } from "../stock/shop";

/** The part of Medusa's context that identifies a step. */
export interface StepContext {
  /** "WORKFLOW:TRANSACTION:STEP:ACTION" */
  idempotencyKey?: string | undefined;
  /** The id of the workflow's fulfillment or return. See subjects.ts. */
  holdfastSubject?: string | undefined;
}

export interface Adjustment {
  inventoryItemId: string;
  locationId: string;
  adjustment: number;
}

export const FULFILL_WORKFLOW = "create-order-fulfillment";
export const CANCEL_WORKFLOW = "cancel-order-fulfillment";
/** Each with its hook. The shop's own code in a hook makes ordinary calls. */
const FULFILLMENT_WORKFLOWS = new Map([
  [FULFILL_WORKFLOW, "fulfillmentCreated"],
  [CANCEL_WORKFLOW, "orderFulfillmentCanceled"],
]);
const EDIT_WORKFLOW = "confirm-order-edit-request";
export const RETURN_WORKFLOW = "confirm-return-receive";
/** Medusa must have a workflow with each of these names. */
export const WORKFLOWS = [...FULFILLMENT_WORKFLOWS.keys(), EDIT_WORKFLOW, RETURN_WORKFLOW, CHECKOUT_WORKFLOW];
const CHECKOUT_HOOKS = ["validate", "beforePaymentAuthorization", "orderCreated"];
/** Medusa does not report the end of a run, so the oldest ones are dropped. */
const REMEMBERED_RUNS = 10_000;

function parse({ idempotencyKey = "" }: StepContext) {
  const [workflow = "", ...rest] = idempotencyKey.split(":");
  const step = rest.at(-2) ?? "";
  const hook = FULFILLMENT_WORKFLOWS.get(workflow);
  return {
    workflow,
    step,
    transaction: rest.slice(0, -2).join(":"),
    fulfills: hook !== undefined && step !== hook,
    compensates: rest.at(-1) === "compensate",
  };
}

/** The reason for an adjustment in the ledger's history. */
export function reasonOf(context: StepContext): string {
  return parse(context).workflow === RETURN_WORKFLOW ? "RETURN" : "ADJUST";
}

interface WorkflowRun extends Run {
  adjustments: Adjustment[];
  fulfillmentId: string;
  receipt?: Receipt;
}

export class Workflows {
  readonly #runs = new Map<string, WorkflowRun>();

  /** Returns what is known about the workflow run that makes a call. A call outside a workflow is a run of its own. */
  runOf(context: StepContext): WorkflowRun {
    const { workflow, transaction } = parse(context);
    const key = `${workflow}:${transaction}`;
    const run = this.#runs.get(key) ?? { ...newRun(), adjustments: [], fulfillmentId: "" };
    if (transaction !== "") {
      this.#runs.set(key, run);
    }
    const [oldest] = this.#runs.keys();
    if (oldest !== undefined && this.#runs.size > REMEMBERED_RUNS) {
      this.#runs.delete(oldest);
    }
    return run;
  }

  /** Returns whether the adjustments are left to the change of the reservations. */
  defer(context: StepContext, adjustments: Adjustment[]): boolean {
    const { workflow, fulfills, compensates } = parse(context);
    if (fulfills && !compensates) {
      if (context.holdfastSubject === undefined) {
        const problem = `The workflow ${workflow} did not pass its fulfillment to @holdfast/medusa`;
        throw new StockError("setup", `${problem}. Install a single, supported release of @medusajs/core-flows.`);
      }
      Object.assign(this.runOf(context), { adjustments, fulfillmentId: context.holdfastSubject });
    }
    return fulfills;
  }

  causeOf(context: StepContext): Cause {
    const { workflow, transaction, step, fulfills, compensates } = parse(context);
    const cause: Cause = compensates ? { compensates } : {};
    if (workflow === EDIT_WORKFLOW) {
      return { ...cause, replaces: true };
    }
    if (workflow === CHECKOUT_WORKFLOW && !CHECKOUT_HOOKS.includes(step)) {
      return { ...cause, checkoutId: transaction };
    }
    if (!fulfills) {
      return cause;
    }
    const { adjustments, fulfillmentId } = this.runOf(context);
    return {
      ...cause,
      movesStockAt: ({ id, itemId, locationId }, change) => {
        const ofItem = adjustments.filter((each) => each.inventoryItemId === itemId);
        if (ofItem.length === 0) {
          throw new Error(`${workflow} changed reservation ${id} without adjusting its stock in this process`);
        }
        // Medusa computes the new quantity from a reservation that it has read without a lock.
        const matching = ofItem.filter(({ adjustment }) => compensates || adjustment === change);
        const match = matching.find((each) => each.locationId === locationId) ?? matching[0];
        if (match === undefined) {
          throw new StockError("invalid", `Another request has changed reservation ${id}. Check the order and retry.`);
        }
        return { fulfillmentId, locationId: match.locationId };
      },
    };
  }
}
