// The stock levels whose lots may differ from the shelf, as the node lists them, and the count that verifies one.
import { CallError } from "../calls.js";
import { openTask } from "../forms/task_dialog.js";
import { action } from "../page.js";
import { readWhole } from "../paging.js";
import { mayStock } from "../scope.js";
import { countIdField, countIdOf, planCount } from "../tasks/counts.js";
import { inWarehouse } from "../warehouse_names.js";
import { nameText } from "../words.js";
import { MAX_LOT_ROWS } from "./records.js";

/** @typedef {import('../messages.d.ts').UnverifiedStock} UnverifiedStock */

/** @param {{sku: string, warehouse?: number}} filter @param {AbortSignal} [signal] @returns {Promise<UnverifiedStock[]>} */
export async function readUnverified({ sku, warehouse }, signal) {
  return readWhole("ListUnverifiedStock", "rows", { sku, warehouse }, MAX_LOT_ROWS, signal);
}

export const CANNOT_TELL = "Cannot tell which stock levels are unverified.";

/**
 * Gives undefined if the read fails.
 * @template Reply @param {Promise<Reply>} reply @returns {Promise<Reply | undefined>}
 */
export async function unlessFailed(reply) {
  try {
    return await reply;
  } catch (error) {
    if (error instanceof CallError) {
      return undefined;
    }
    throw error;
  }
}

/** @param {UnverifiedStock} level */
export function reasonText({ reason, unassigned }) {
  switch (reason) {
    case "UNASSIGNED":
      return unassigned > 0 ? "some units have no lot" : "the lots add up to more than is on hand";
    case "NO_HISTORY":
      return "the history is purged or too long to check";
    default:
      return "units moved without a scan of their lot";
  }
}

/** Marks a count whose purpose is to verify lots. */
export const LOT_CHECK = "LOT_CHECK";

/** @param {{sku: string, warehouse: number}} level */
function countByLot({ sku, warehouse }) {
  openTask({
    title: `Count ${nameText(sku)}${inWarehouse(warehouse)} by lot`,
    fields: [countIdField()],
    reasons: [LOT_CHECK],
    reason: LOT_CHECK,
    withoutRemark: true,
    skipsForm: true,
    async plan(data) {
      const plan = await planCount(countIdOf(data), warehouse, [sku], false, { lots: sku });
      return { ...plan, cautions: ["Scan or enter every lot on the shelf, including expired and recalled ones."] };
    },
  });
}

/** @param {{sku: string, warehouse: number}} level */
export const countButton = (level) =>
  mayStock(level.sku, level.warehouse) && action("Count by lot", "", () => countByLot(level));
