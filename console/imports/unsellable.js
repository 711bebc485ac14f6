// Finds the rows that would sell units which the file shows as not for sale. cluster/commands/import/stock_file/unsellable.h
// has the rule.

/** @typedef {import('./entries.js').Pair} Pair */

/** Returns the stop that applies to a row, if any. @param {import('./upload.js').Reading} reading @param {Pair} pair */
export function unsellableStop({ unsellable = [] }, { row, stock }) {
  if (!row.unsellable) {
    return undefined;
  }
  const { units, stop, isMarks, isCertain } = row.unsellable;
  const withheld = stock ? stock.damaged + stock.inspection + (isMarks ? 0 : stock.blocked) : 0;
  const isMarkedByImport = isMarks && !stock && !row.asOf;
  const isStale = row.asOf !== undefined && Date.parse(stock?.observedAt ?? "") > Date.parse(row.asOf);
  const sells = Math.min(units, row.onHand ?? 0) > withheld && !isMarkedByImport && !isStale;
  return isCertain || sells ? unsellable[stop] : undefined;
}
