// Finds the SKUs that have a stock level, however their case is spelled.
import { CallError, unlessDenied } from "./calls.js";
import { chunks, readAll } from "./paging.js";

const MAX_ID_BYTES = 255;
/** Only a user who may see few of the stock levels needs more than a few. */
const MAX_PAGES = 50;
const MAX_LOOKALIKES = 10000;

/** @param {string} text */
export const fitsId = (text) => text !== "" && new TextEncoder().encode(text).length <= MAX_ID_BYTES;

/** For comparing names without their case. @param {string} text */
export const folded = (text) => text.normalize("NFKC").toUpperCase();

/** Without case, spaces and punctuation. @param {string} text */
export const essenceOf = (text) => folded(text).replace(/[^\p{L}\p{N}]/gu, "");

/** For an exact lookup. Ids are case-sensitive, but people type them in any case. @param {string} text */
export const spellings = (text) =>
  [...new Set([text, text.trim(), text.trim().toUpperCase(), text.trim().toLowerCase()])].filter(fitsId);

/** The node ignores only the case of ASCII letters. @param {string} text */
const termsOf = (text) => (/^[ -~]*$/.test(text) ? [text] : [text, ...spellings(text.normalize("NFKC"))]);

/**
 * A load balancer can send the call to a node of the previous release, which lists SKUs only by an exact prefix.
 * @param {string[]} terms @param {(sku: string) => boolean} matches @param {AbortSignal} [signal]
 */
async function scanInitials(terms, matches, signal) {
  const reading = { keep: (/** @type {{sku: string}} */ { sku }) => matches(sku), maxPages: MAX_PAGES };
  const lists = [];
  for (const skuPrefix of new Set(terms.flatMap(([initial]) => spellings(initial)))) {
    const request = { skuPrefix, retiredToo: true };
    const list = readAll("ListStock", "stocks", request, MAX_LOOKALIKES, signal, reading);
    lists.push((await unlessDenied(list)) ?? { rows: [], next: "" });
  }
  return { rows: lists.flatMap(({ rows }) => rows), next: lists.map(({ next }) => next).join("") };
}

/** @param {{terms: string[], whole: boolean}} request @param {(sku: string) => boolean} matches @param {number} count @param {AbortSignal} [signal] */
async function searchSkus(request, matches, count, signal) {
  /** @type {{rows: {sku: string}[], next: string}} */
  const { rows, next } = await readAll("SearchSkus", "keys", request, count, signal, { maxPages: MAX_PAGES }).catch(
    (error) => {
      if (error instanceof CallError && error.code === "unimplemented") {
        return scanInitials(request.terms, matches, signal);
      }
      throw error;
    },
  );
  const skus = [...new Set(rows.map(({ sku }) => sku))];
  return { skus: skus.slice(0, count), hasMore: next !== "" || skus.length > count };
}

/** Up to `count` SKUs that begin with this text, in any case. @param {string} text @param {number} count @param {AbortSignal} [signal] */
export async function skusStartingWith(text, count, signal) {
  const terms = [...new Set([text, text.trim()].flatMap(termsOf))].filter(fitsId);
  const matches = (/** @type {string} */ sku) => terms.some((term) => folded(sku).startsWith(folded(term)));
  return terms.length > 0 ? searchSkus({ terms, whole: false }, matches, count, signal) : { skus: [], hasMore: false };
}

/** The SKUs that equal one of these, apart from case, spaces and punctuation. @param {string[]} skus */
export async function skusLike(skus) {
  const essences = new Set(skus.map(essenceOf).filter(Boolean));
  const matches = (/** @type {string} */ sku) => essences.has(essenceOf(sku));
  const lists = [];
  for (const terms of chunks([...new Set(skus.filter(matches).flatMap(termsOf))].filter(fitsId).sort())) {
    lists.push(await searchSkus({ terms, whole: true }, matches, MAX_LOOKALIKES));
  }
  const found = new Set(lists.flatMap((list) => list.skus));
  return { skus: [...found].filter(matches), hasMore: lists.some(({ hasMore }) => hasMore) };
}
