// Finds the rows that would sell units which the file shows as not for sale. cluster/commands/import/stock_file/unsellable.h
// has the rule.
import { unlessDenied } from "../calls.js";
import { movementsAfter } from "./later_movements.js";

/** @typedef {import('./entries.js').Pair} Pair */
/** @typedef {import('../messages.d.ts').HistoryRow} HistoryRow */

/** @param {Pair} pair @param {HistoryRow[]} later the movements to take back */
function wouldSell({ row, stock }, later) {
  if (!row.unsellable) {
    return false;
  }
  const { units, isMarks, isPartlyExpired } = row.unsellable;
  const past = (/** @type {'damaged' | 'inspection' | 'blocked'} */ part) =>
    later.reduce((sum, movement) => sum - movement[`${part}Change`], stock?.[part] ?? 0);
  const withheld = past("damaged") + past("inspection") + (isMarks ? 0 : past("blocked"));
  const isMarkedByImport = isMarks && !stock && !row.asOf;
  const isStale = row.asOf !== undefined && Date.parse(stock?.observedAt ?? "") > Date.parse(row.asOf);
  const isBlocked = isPartlyExpired && past("blocked") > 0;
  return Math.min(units, row.onHand ?? 0) > withheld && !isMarkedByImport && !isStale && !isBlocked;
}

/** Returns the stop that applies to a row, if any. @param {import('./upload.js').Reading} reading @param {Pair} pair */
export async function unsellableStop({ unsellable = [] }, pair) {
  const { row, stock } = pair;
  let sells = wouldSell(pair, []);
  // Units that were written off or repaired after a feed's time were still withheld at that time.
  if (sells && stock && row.asOf && Date.parse(stock.updatedAt ?? "") > Date.parse(row.asOf)) {
    sells = wouldSell(pair, (await unlessDenied(movementsAfter(stock, row.asOf))) ?? []);
  }
  return row.unsellable && (row.unsellable.isCertain || sells) ? unsellable[row.unsellable.stop] : undefined;
}
