// The movements of a stock level after a feed's time, as in cluster/commands/import/edits/later_changes.h.
import { readLevelHistory } from "../batches.js";
import { wholeRows } from "../paging.js";
import { occurredMs } from "../terms.js";

/** @typedef {import('./entries.js').Pair} Pair */
/** @typedef {import('../messages.d.ts').HistoryRow} HistoryRow */

const NO_MOVEMENTS = ["SET", "COUNT", "CORRECTION", "BLOCKED_SALE"];
const MAX_MOVEMENTS = 100000;

/** @param {HistoryRow[]} history @param {string} asOf @param {number} lastIndex */
const movementsIn = (history, asOf, lastIndex) =>
  history.filter(
    (row) => Number(row.logIndex) <= lastIndex && !NO_MOVEMENTS.includes(row.op) && occurredMs(row) > Date.parse(asOf),
  );

/**
 * @param {import('../messages.d.ts').Stock} stock @param {string} asOf
 * @param {number} [minLogIndex] the movements end here, where the caller has read the quantities
 */
export async function movementsAfter({ sku, warehouse, lastIndex }, asOf, minLogIndex = Number(lastIndex)) {
  const request = { sku, warehouse, since: asOf, minLogIndex, count: MAX_MOVEMENTS };
  const history = wholeRows(await readLevelHistory(request), MAX_MOVEMENTS, "changes");
  return movementsIn(history, asOf, minLogIndex);
}

/** Whether a newer observation makes the ledger refuse a row. @param {{asOf?: string}} row @param {import('../messages.d.ts').Stock} [stock] */
export const isSuperseded = ({ asOf = "" }, stock) => Date.parse(stock?.observedAt ?? "") > Date.parse(asOf);

/** Sets `since` for the quantities that have a time, unless the history is too long. @param {Pair[]} pairs */
export async function loadSince(pairs) {
  /** @param {Pair} pair */
  const load = async (pair) => {
    const { sku, warehouse, onHand, asOf } = pair.row;
    if (asOf && onHand !== undefined) {
      const hasChanged = Date.parse(pair.stock?.updatedAt ?? "") > Date.parse(asOf);
      const request = { sku, warehouse, since: asOf, count: MAX_MOVEMENTS };
      const { rows, isPartial } = hasChanged ? await readLevelHistory(request) : { rows: [], isPartial: false };
      pair.since = isPartial ? undefined : movementsIn(rows, asOf, Number(pair.stock?.lastIndex));
    }
  };
  await Promise.all(pairs.map(load));
}

/** The quantity on hand that a row leads to. @param {Pair} pair */
export function expectedOnHand({ row, stock, since = [] }) {
  const quantity = since.reduce((sum, { onHandChange }) => sum + onHandChange, row.onHand ?? 0);
  return stock && isSuperseded(row, stock) ? stock.onHand : Math.max(0, quantity);
}
