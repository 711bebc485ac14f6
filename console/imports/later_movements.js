// The movements of a stock level after a feed's time, as in cluster/commands/import/edits/later_changes.h.
import { readWhole } from "../paging.js";

const NO_MOVEMENTS = ["SET", "COUNT", "CORRECTION", "BLOCKED_SALE"];
const MAX_MOVEMENTS = 100000;

/**
 * @param {import('../messages.d.ts').Stock} stock @param {string} asOf
 * @param {number} [minLogIndex] the movements end here, where the caller has read the quantities
 */
export async function movementsAfter({ sku, warehouse, lastIndex }, asOf, minLogIndex = Number(lastIndex)) {
  /** @type {import('../messages.d.ts').HistoryRow[]} */
  const history = await readWhole("ListHistory", "rows", { sku, warehouse, since: asOf, minLogIndex }, MAX_MOVEMENTS);
  return history.filter(
    ({ op, logIndex, time = "", occurredAt = time }) =>
      Number(logIndex) <= minLogIndex && !NO_MOVEMENTS.includes(op) && Date.parse(occurredAt) > Date.parse(asOf),
  );
}
