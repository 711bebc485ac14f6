// The reads that the tasks of a count share.
import { readNow } from "../calls.js";
import { Slip } from "../forms/fields.js";
import { readAll, readWhole } from "../paging.js";

/** @typedef {import('../messages.d.ts').Count} Count */
/** @typedef {import('../messages.d.ts').CountedLine} CountedLine */

/** A preview reads no more lines than this. */
export const MAX_LINES_READ = 100000;
const MAX_COUNTS = 100;
const MAX_PAGES = 100;

/** The linearizable read also brings this node up to date for the lines. @param {string} countId */
export async function openCountNow(countId) {
  /** @type {import('../messages.d.ts').GetCountResponse} */
  const { count } = await readNow("GetCount", { countId });
  if (count?.state !== "OPEN") {
    throw new Slip("This count is no longer open.");
  }
  return count;
}

/** @param {(count: Count) => boolean} keep @returns {Promise<Count[]>} */
export async function findCounts(keep) {
  return (await readAll("ListCounts", "counts", {}, MAX_COUNTS, undefined, { keep, maxPages: MAX_PAGES })).rows;
}

/** @param {string} countId @param {'COUNTED' | 'DIFFERENT' | 'TO_COUNT'} which @param {Set<string>} skus @returns {Promise<CountedLine[]>} */
export async function findLines(countId, which, skus) {
  const reading = { keep: (/** @type {CountedLine} */ line) => skus.has(line.sku), maxPages: MAX_PAGES };
  return (await readAll("ListCountLines", "lines", { countId, which }, skus.size, undefined, reading)).rows;
}

/** @param {string} countId @returns {Promise<CountedLine[]>} */
export const submittedLines = (countId) =>
  readWhole("ListCountLines", "lines", { countId, which: "COUNTED" }, MAX_LINES_READ);

/** The SKUs of a count of selected SKUs. @param {string} countId @returns {Promise<Set<string>>} */
export async function skusOf(countId) {
  // In this order, a line that is counted meanwhile is not missed.
  const uncounted = await readWhole("ListCountLines", "lines", { countId, which: "TO_COUNT" }, MAX_LINES_READ);
  return new Set([...uncounted, ...(await submittedLines(countId))].map(({ sku }) => sku));
}
