// Reads lists across pages. A page of the ledger can be short or empty without being the last.
import { read } from "./calls.js";

const MAX_PAGE_SIZE = 1000;

/**
 * Reads up to `count` rows. `next` is the token of the rest, or empty at the end of the list.
 * @param {string} method
 * @param {string} part the field of the reply that has the rows
 * @param {object} request
 * @param {number} count
 * @param {AbortSignal} [signal]
 * @param {string} [pageToken] where to start
 * @returns {Promise<{rows: any[], next: string}>}
 */
export async function readAll(method, part, request, count, signal, pageToken = "") {
  const rows = [];
  let next = pageToken;
  do {
    const pageSize = Math.min(count - rows.length, MAX_PAGE_SIZE);
    /** @type {any} */
    const page = await read(method, { ...request, pageToken: next, pageSize }, signal);
    rows.push(...page[part]);
    next = page.nextPageToken;
  } while (next !== "" && rows.length < count);
  return { rows, next };
}

/** Splits a list for a request that takes at most 1,000 entries. @template T @param {T[]} all @returns {T[][]} */
export function chunks(all) {
  const count = Math.ceil(all.length / MAX_PAGE_SIZE);
  return Array.from({ length: count }, (_, i) => all.slice(i * MAX_PAGE_SIZE, (i + 1) * MAX_PAGE_SIZE));
}
