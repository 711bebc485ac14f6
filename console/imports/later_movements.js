// The movements of a stock level after a feed's time, as in cluster/commands/import/edits/later_changes.h.
import { readLevelHistory } from "../batches.js";
import { wholeRows } from "../paging.js";

const NO_MOVEMENTS = ["SET", "COUNT", "CORRECTION", "BLOCKED_SALE"];
const MAX_MOVEMENTS = 100000;

/**
 * @param {import('../messages.d.ts').Stock} stock @param {string} asOf
 * @param {number} [minLogIndex] the movements end here, where the caller has read the quantities
 */
export async function movementsAfter({ sku, warehouse, lastIndex }, asOf, minLogIndex = Number(lastIndex)) {
  const request = { sku, warehouse, since: asOf, minLogIndex, count: MAX_MOVEMENTS };
  const history = wholeRows(await readLevelHistory(request), MAX_MOVEMENTS, "changes");
  return history.filter(
    ({ op, logIndex, time = "", occurredAt = time }) =>
      Number(logIndex) <= minLogIndex && !NO_MOVEMENTS.includes(op) && Date.parse(occurredAt) > Date.parse(asOf),
  );
}
