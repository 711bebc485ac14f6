// Finds the rows that would sell units which the file shows as not for sale. cluster/commands/import/stock_file/unsellable.h
// has the rule, and cluster/commands/import/edits/feed_gain.h its exception for feeds.
import { unlessDenied } from "../calls.js";
import { lotNow } from "../lots/records.js";
import { isBlockedLot, omittedLots, unitsIn } from "./file_lots.js";
import { isSuperseded, movementsAfter } from "./later_movements.js";

/** @typedef {import('./entries.js').Pair} Pair */
/** @typedef {import('../messages.d.ts').HistoryRow} HistoryRow */
/** @typedef {import('../messages.d.ts').Stock} Stock */

/** @param {Stock | undefined} stock @param {HistoryRow[]} later the movements to take back */
const levelBefore = (stock, later) => (/** @type {'onHand' | 'damaged' | 'inspection' | 'blocked'} */ part) =>
  later.reduce((sum, movement) => sum - movement[`${part}Change`], stock?.[part] ?? 0);

/** @param {Pair} pair @param {HistoryRow[]} later */
function wouldSell({ row, stock }, later) {
  if (!row.unsellable) {
    return false;
  }
  const { units, isMarks, isPartlyExpired, isCertain } = row.unsellable;
  const past = levelBefore(stock, later);
  const withheld = past("damaged") + past("inspection") + (isMarks ? 0 : past("blocked"));
  const isMarkedByImport = isMarks && !stock && !row.asOf;
  const isStale = isSuperseded(row, stock);
  const isBlocked = isPartlyExpired && past("blocked") > 0;
  return isCertain || (Math.min(units, row.onHand ?? 0) > withheld && !isMarkedByImport && !isStale && !isBlocked);
}

/** The units that a row by lot keeps off sale. Omitted blocked lots take its unassigned units. @param {Pair} pair */
async function blockedUnits(pair) {
  const { sku, onHand = 0, lots = [] } = pair.row;
  const shelfLifeMs = 1000 * Number.parseFloat(pair.stock?.minShelfLife ?? "0");
  let units = Math.min(unitsIn(omittedLots(pair, true)), onHand - unitsIn(lots));
  const stocked = lots.map(({ lot }) => pair.lots?.find((each) => each.lot === lot));
  const records = await Promise.all(lots.map(({ lot }, i) => (stocked[i] ? undefined : lotNow(sku, lot))));
  for (const [i, { quantity, expiresAt }] of lots.entries()) {
    const [present, known] = [stocked[i], records[i]];
    const hasExpired = Date.parse(known?.expiresAt ?? expiresAt ?? "") - shelfLifeMs <= Date.now();
    units += (present ? isBlockedLot(present) : known?.recalled || hasExpired) ? quantity : 0;
  }
  return units;
}

/**
 * The minimum number of units by which a feed's row raises the stock on sale.
 * @param {Pair} pair @param {Stock} stock @param {HistoryRow[]} later @param {import('./upload.js').Reading['net']} net
 */
async function minimumGain(pair, stock, later, net = {}) {
  const { onHand = 0, damaged, inspection, statesMarks, policy, lots } = pair.row;
  const past = levelBefore(stock, later);
  const confirmed = later.reduce((sum, row) => sum - row.confirmedAfter + row.confirmedBefore, stock.confirmed);
  const hasUnknownOrders = Date.parse(stock.updatedAt ?? "") > Date.parse(net.ordersUntil ?? "");
  const orders = net.netOfConfirmed && !hasUnknownOrders ? Math.max(confirmed, 0) : 0;
  const marks =
    (damaged ?? past("damaged")) - past("damaged") + (inspection ?? past("inspection")) - past("inspection");
  const byPolicy =
    Math.max((policy.safetyStock ?? 0) - stock.safetyStock, 0) +
    Math.max(stock.backorderLimit - (policy.backorderLimit ?? Infinity), 0);
  const blocked = lots ? (await blockedUnits(pair)) - Math.min(stock.blocked, past("blocked")) : 0;
  return onHand + orders - (past("onHand") - stock.shortfall) - (statesMarks ? marks : 0) - byPolicy - blocked;
}

/**
 * Returns the stop that applies to a row, if any. `isApplied` means that a feed applies the row nevertheless.
 * @param {import('./upload.js').Reading} reading @param {Pair} pair
 */
export async function unsellableStop({ unsellable = [], net }, pair) {
  const { row, stock } = pair;
  if (!row.unsellable || !wouldSell(pair, [])) {
    return undefined;
  }
  const stop = unsellable[row.unsellable.stop];
  if (!stock || !row.asOf) {
    return { ...stop, isApplied: false };
  }
  const hasChanged = Date.parse(stock.updatedAt ?? "") > Date.parse(row.asOf);
  const later = hasChanged ? await unlessDenied(movementsAfter(stock, row.asOf)) : [];
  // Units that were written off or repaired after a feed's time were still withheld at that time.
  if (later && !wouldSell(pair, later)) {
    return undefined;
  }
  return { ...stop, isApplied: !later || (await minimumGain(pair, stock, later, net)) <= 0 };
}
