// Reads lists across pages. A page of the ledger can be short or empty without being the last.
//
// A list with a `next` token is partial, and never shows that there is "none". Pass that on to Table.setPartial, or use
// readWhole.
import { CallError, read, unlessUnsupported } from "./calls.js";
import { number } from "./words.js";

export const MAX_PAGE_SIZE = 1000;
/** The ledger's limit on pending adjustments. */
export const MAX_PENDING = 1000;

/**
 * @typedef {object} Reading
 * @property {string} [from] the page token at which to start
 * @property {number} [maxPages] bounds the node's work if few rows match
 * @property {(page: any) => void} [onPage] gets each reply
 * @property {(row: any) => boolean} [keep] a filter that the request lacks; the last page can then exceed the count
 */

/**
 * Reads up to `count` rows. `next` is the token of the rest, or empty at the end of the list.
 * @param {string} method
 * @param {string} part the field of the reply that has the rows
 * @param {object} request
 * @param {number} count
 * @param {AbortSignal} [signal]
 * @param {Reading} [reading]
 * @returns {Promise<{rows: any[], next: string, pages: number}>}
 */
export async function readAll(method, part, request, count, signal, reading = {}) {
  const { from = "", maxPages = Infinity, keep, onPage } = reading;
  const rows = [];
  let next = from;
  let pages = 0;
  do {
    const pageSize = keep ? MAX_PAGE_SIZE : Math.min(count - rows.length, MAX_PAGE_SIZE);
    /** @type {any} */
    const page = await unlessUnsupported(read(method, { ...request, pageToken: next, pageSize }, signal));
    if (page === undefined) {
      return { rows: [], next: "", pages };
    }
    onPage?.(page);
    rows.push(...(keep ? page[part].filter(keep) : page[part]));
    next = page.nextPageToken;
    pages++;
  } while (next !== "" && rows.length < count && pages < maxPages);
  return { rows, next, pages };
}

/**
 * Reads a list of which a part would mislead. Fails if it has more than `count` rows.
 * @param {string} method @param {string} part @param {object} request @param {number} count @param {AbortSignal} [signal]
 * @param {Reading} [reading]
 */
export async function readWhole(method, part, request, count, signal, reading) {
  const { rows } = await readAll(method, part, request, count + 1, signal, reading);
  return wholeRows({ rows, isPartial: rows.length > count }, count, part);
}

/** Fails if only a part of the list was read. @template Row @param {{rows: Row[], isPartial: boolean}} list @param {number} count its limit @param {string} what */
export function wholeRows({ rows, isPartial }, count, what) {
  if (isPartial) {
    const problem = `the list has more than ${number(count)} ${what}. Use the holdfast command instead`;
    throw new CallError("out_of_range", problem, true);
  }
  return rows;
}

/** Splits a list for a request that takes at most 1,000 entries. @template T @param {T[]} all @returns {T[][]} */
export function chunks(all) {
  const count = Math.ceil(all.length / MAX_PAGE_SIZE);
  return Array.from({ length: count }, (_, i) => all.slice(i * MAX_PAGE_SIZE, (i + 1) * MAX_PAGE_SIZE));
}
