// Fills a count by lot with the lots that may be on the shelf, so that the user types only quantities.
import { newId } from "../calls.js";
import { ledgerNow } from "../live.js";
import { readAll } from "../paging.js";
import { lotKey } from "../scanning/draft.js";
import { hasExpired, MAX_LOT_ROWS, readLotStock } from "./records.js";
import { unlessFailed } from "./unverified.js";

/** @typedef {import('../messages.d.ts').Lot} Lot */
/** @typedef {import('../tasks/levels.js').Key} Key */

/** For each kind of lot that is not on the books. A SKU can have thousands, and each row needs a quantity. */
const MAX_OF_A_KIND = 3;

/** Earliest first, and lots without a date last. @param {{expires: string}} a @param {{expires: string}} b */
const byDate = (a, b) => (a.expires || "9999").localeCompare(b.expires || "9999");

/** The latest printed date that must not be sold, if the shelf is on the date check. @param {Key} key @param {AbortSignal} signal @returns {Promise<string | undefined>} */
async function checkedDate(key, signal) {
  const found = await unlessFailed(readAll("ListUnverifiedStock", "rows", { ...key, dateCheck: true }, 1, signal));
  return found?.rows[0]?.expires;
}

/**
 * The lots on the books. Unscanned sales may have left others on the shelf, so it adds those that were recalled last,
 * that became too old last, and that will do so next.
 * @param {Key} key @param {AbortSignal} signal
 */
async function likelyLots(key, signal) {
  const [stock, all, lastDate] = await Promise.all([
    readLotStock(key, signal),
    readAll("ListLots", "lots", { sku: key.sku }, MAX_LOT_ROWS, signal),
    checkedDate(key, signal),
  ]);
  const booked = stock.filter(({ lot }) => lot !== "");
  /** @type {Lot[]} */
  const others = all.rows.filter(({ lot }) => !booked.some((row) => row.lot === lot)).sort(byDate);
  /** @param {Lot} lot */
  const isTooOld = (lot) => hasExpired(lot) || (lot.expires !== "" && lot.expires <= (lastDate ?? ""));
  const recalled = others
    .filter((lot) => lot.recalled)
    .sort((a, b) => Date.parse(a.recalledAt ?? "") - Date.parse(b.recalledAt ?? ""));
  const added = new Set([
    ...recalled.slice(-MAX_OF_A_KIND),
    ...others.filter(isTooOld).slice(-MAX_OF_A_KIND),
    ...others.filter((lot) => !isTooOld(lot)).slice(0, MAX_OF_A_KIND),
  ]);
  return [...booked, ...added].sort(byDate);
}

/** Leaves a draft alone unless it is empty. @param {import('../scanning/draft.js').Draft} draft @param {Key} key @param {AbortSignal} signal */
export async function listLikelyLots(draft, key, signal) {
  const { sku } = key;
  const entries = (await likelyLots(key, signal)).map(({ lot: name, expires }) => {
    const lot = { row: newId(), name, expires };
    return { id: newId(), key: lotKey(sku, lot.row), sku, quantity: "", at: ledgerNow(), lot };
  });
  signal.throwIfAborted();
  if (!draft.hasUnsent && draft.read().sent.length === 0) {
    draft.update((content) => (content.entries = entries));
  }
}
