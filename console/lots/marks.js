// Damaged and inspection marks that belong to no lot, such as those of a recall's quarantine.
import { stockHref } from "../address.js";
import { readLevelHistory } from "../batches.js";
import { el } from "../dom.js";
import { readAll } from "../paging.js";
import { levelsNow } from "../tasks/levels.js";
import { counted, name, nameText } from "../words.js";
import { lotLink, MAX_LOT_ROWS, readLotStock } from "./records.js";

/** @typedef {import('../messages.d.ts').Stock} Stock */

/** The reason by which the history shows that marks are only a precaution. */
export const QUARANTINE_REASON = "RECALL_CHECK";

/**
 * The units that were marked with that reason, and not yet released. If history that was not read could add to them,
 * `caveat` is a sentence that says so.
 * @param {Stock} stock @param {AbortSignal} [signal]
 * @returns {Promise<{units: number, caveat?: string}>}
 */
export async function readQuarantine({ sku, warehouse, inspection }, signal) {
  if (inspection === 0) {
    return { units: 0 };
  }
  const request = { sku, warehouse, newestFirst: true, count: MAX_LOT_ROWS };
  const { rows, isPartial } = await readLevelHistory(request, signal);
  /** @param {number} initial the units in quarantine before these rows */
  const replay = (initial) =>
    rows.reduceRight((units, { reason, inspectionChange, inspectionAfter }) => {
      const change = reason === QUARANTINE_REASON ? inspectionChange : 0;
      return Math.max(0, Math.min(units + change, inspectionAfter));
    }, initial);
  const units = replay(0);
  const most = isPartial ? replay(Infinity) : units;
  const caveat = `Up to ${counted(most, "unit")} of ${nameText(sku)} may be in quarantine: only the newest ${counted(rows.length, "change")} were checked.`;
  return most > units ? { units, caveat } : { units };
}

/** The lot whose page offers to end a quarantine: the one that was recalled last, or else any. @param {string} sku */
async function lotOfQuarantine(sku) {
  /** @type {{rows: import('../messages.d.ts').Lot[]}} */
  const { rows } = await readAll("ListLots", "lots", { sku }, MAX_LOT_ROWS);
  return rows.sort((a, b) => (Date.parse(b.recalledAt ?? "") || 0) - (Date.parse(a.recalledAt ?? "") || 0)).at(0);
}

/** @param {Stock} stock */
async function adviceFor(stock) {
  const { sku, warehouse } = stock;
  const [{ units: quarantined, caveat }, lots] = await Promise.all([readQuarantine(stock), readLotStock(stock)]);
  const inLots = lots.reduce((sum, { marked }) => sum + marked, 0);
  const others = stock.damaged + stock.inspection - inLots - quarantined;
  const lot = quarantined > 0 && (await lotOfQuarantine(sku));
  return [
    ...(lot ? [` To end a quarantine of ${nameText(sku)}, open lot `, lotLink(lot), "."] : []),
    ...(caveat ? [` ${caveat}`] : []),
    ...(others > 0
      ? [
          ` ${counted(others, "unit is", "units are")} still marked as damaged or in inspection, without a lot. If you found no such units, open `,
          el("a", { href: stockHref(sku, warehouse) }, name(sku)),
          " and choose Change condition.",
        ]
      : []),
  ];
}

/** For the notice of a posted count: how to clear the marks that it leaves. @param {string[]} skus counted by lot @param {number} warehouse */
export async function markAdvice(skus, warehouse) {
  const levels = await levelsNow(skus.map((sku) => ({ sku, warehouse })));
  const marked = levels.flatMap((stock) => (stock && stock.damaged + stock.inspection > 0 ? stock : []));
  return (await Promise.all(marked.map(adviceFor))).flat();
}
