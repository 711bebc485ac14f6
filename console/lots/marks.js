// Damaged and inspection marks that belong to no lot, such as those of a recall's quarantine.
import { stockHref } from "../address.js";
import { el } from "../dom.js";
import { readAll } from "../paging.js";
import { levelsNow } from "../tasks/levels.js";
import { counted, name, nameText } from "../words.js";
import { lotLink, MAX_LOT_ROWS, readLotStock } from "./records.js";

/** @typedef {import('../messages.d.ts').Stock} Stock */

/** The reason by which the history shows that marks are only a precaution. */
export const QUARANTINE_REASON = "RECALL_CHECK";

/** The units that were marked with that reason in the newest history, and not yet released. @param {Stock} stock @param {AbortSignal} [signal] */
export async function quarantinedUnits({ sku, warehouse, inspection }, signal) {
  if (inspection === 0) {
    return 0;
  }
  /** @type {{rows: import('../messages.d.ts').HistoryRow[]}} */
  const { rows } = await readAll("ListHistory", "rows", { sku, warehouse, newestFirst: true }, MAX_LOT_ROWS, signal);
  return rows.reduceRight((units, { reason, inspectionChange, inspectionAfter }) => {
    const change = reason === QUARANTINE_REASON ? inspectionChange : 0;
    return Math.max(0, Math.min(units + change, inspectionAfter));
  }, 0);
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
  const quarantined = await quarantinedUnits(stock);
  const inLots = (await readLotStock(stock)).reduce((sum, { marked }) => sum + marked, 0);
  const others = stock.damaged + stock.inspection - inLots - quarantined;
  const lot = quarantined > 0 && (await lotOfQuarantine(sku));
  return [
    ...(lot ? [` To end a quarantine of ${nameText(sku)}, open lot `, lotLink(lot), "."] : []),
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
  const advice = [];
  for (const stock of await levelsNow(skus.map((sku) => ({ sku, warehouse })))) {
    if (stock && stock.damaged + stock.inspection > 0) {
      advice.push(...(await adviceFor(stock)));
    }
  }
  return advice;
}
