// The lots of a file that is read by lot: how they differ from the ledger's, and what the console cannot import.
import { readNow } from "../calls.js";
import { Slip } from "../forms/fields.js";
import { hasExpired, lotNow, MAX_LOT_ROWS, readLevelLots } from "../lots/records.js";
import { readAll } from "../paging.js";
import { subject } from "../tasks/levels.js";
import { nameText, number } from "../words.js";

/** @typedef {import('./entries.js').Pair} Pair */
/** @typedef {import('./upload.js').FileLot} FileLot */
/** @typedef {import('../forms/task_dialog.js').Change} Change */

export const UNREAD_LOTS = "The lots in this file are not read. To read them, choose “Read by lot” under More options.";

/** @param {{lot: string, expires?: string}} lot */
export const lotText = ({ lot, expires }) => `Lot ${nameText(lot)}${expires ? `, expires ${expires}` : ""}`;

/** @param {{quantity: number}[]} lots */
export const unitsIn = (lots) => lots.reduce((sum, { quantity }) => sum + quantity, 0);

/** Adds the current lots to the pairs whose rows are by lot, after their stock levels were read. @param {Pair[]} pairs */
export async function loadLots(pairs) {
  /** @param {Pair} pair */
  const load = async (pair) => {
    const { sku, warehouse } = pair.row;
    const { rows, logIndex } = await readLevelLots({ sku, warehouse });
    pair.lots = rows.filter(({ lot }) => lot !== "");
    pair.unassigned = rows.find(({ lot }) => lot === "")?.quantity ?? 0;
    pair.lotsIndex = logIndex;
  };
  await Promise.all(pairs.filter(({ row, stock }) => row.lots && stock?.hasLots).map(load));
}

/**
 * The commands of an import succeed or fail one by one, so a recall among them could fail while its units go on sale.
 * @param {import('./upload.js').Reading} reading @param {Pair[]} pairs
 */
export async function refuseNewRecalls({ recalls = [] }, pairs) {
  const skus = new Set(pairs.map(({ row }) => row.sku));
  const seeded = new Set(pairs.filter(({ stock }) => !stock).map(({ row }) => row.sku));
  const needed = recalls.filter((recall) => (recall.isUnedited ? seeded : skus).has(recall.sku));
  const records = await Promise.all(needed.map(({ sku, lot }) => lotNow(sku, lot)));
  for (const [i, { line, sku, lot }] of needed.entries()) {
    if (!records[i]?.recalled) {
      throw new Slip(
        `Line ${line}: lot ${nameText(lot)} of ${nameText(sku)} is recalled in the file, but not in the ledger. Recall it first, or use the command holdfast import.`,
      );
    }
  }
}

/** The recalled and expired lots of these rows' SKUs. @param {{sku: string}[]} rows @returns {Promise<import('./upload.js').BlockedLot[]>} */
async function readBlockedLots(rows) {
  const skus = new Set(rows.map(({ sku }) => sku));
  /** @param {import('../messages.d.ts').Lot} lot */
  const keep = (lot) => skus.has(lot.sku) && (lot.recalled || hasExpired(lot));
  await readNow("ListLots", { pageSize: 1 }); // brings this node up to date
  const { rows: lots, next } = await readAll("ListLots", "lots", {}, MAX_LOT_ROWS, undefined, { keep });
  if (next !== "") {
    throw new Slip(
      `The file's SKUs have more than ${number(MAX_LOT_ROWS)} blocked lots. Read it by lot, or use the command holdfast import.`,
    );
  }
  return lots.map(({ sku, lot }) => ({ sku, lot }));
}

/** Reads a file's rows. An unread lot column is compared with the ledger's blocked lots. @param {import('./file_form.js').FileForm} form */
export async function readWithBlockedLots(form) {
  const { hasUnreadLots, levels, counts } = await form.rows();
  form.blockedLots = hasUnreadLots ? await readBlockedLots(levels ?? counts ?? []) : [];
  return form.rows();
}

/** @param {import('../messages.d.ts').LotStock} lot */
export const isBlockedLot = ({ state }) => state === "RECALLED" || state === "EXPIRED";

/** @param {Pair} pair @param {boolean} blocked */
export function omittedLots({ row, lots = [] }, blocked) {
  return lots.filter(
    (each) => each.quantity > 0 && isBlockedLot(each) === blocked && !row.lots?.some(({ lot }) => lot === each.lot),
  );
}

/** A row of the preview for each lot whose quantity or date differs. @param {Pair} pair @returns {Change[]} */
export function lotChanges(pair) {
  const { row, lots = [], since = [] } = pair;
  const emptied = omittedLots(pair, false).map((lot) => ({ ...lot, quantity: 0 }));
  /** @type {Change[]} */
  const changes = [];
  for (const stated of [...(row.lots ?? []), ...emptied]) {
    const { quantity = 0, expires = stated.expires } = lots.find(({ lot }) => lot === stated.lot) ?? {};
    if (quantity !== stated.quantity || expires !== (stated.expires ?? expires)) {
      const later = unitsIn(since.flatMap((movement) => movement.lots).filter(({ lot }) => lot === stated.lot));
      changes.push([subject(row, lotText(stated)), number(quantity), number(Math.max(0, stated.quantity + later))]);
    }
  }
  return changes;
}
