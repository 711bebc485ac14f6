// Merges the reads of single stock levels that start together, so that a list needs calls for its pages and not for
// its rows. Start them with Promise.all.
import { CallError } from "./calls.js";
import { groupBy } from "./imports/groups.js";
import { chunks, readAll } from "./paging.js";
import { mayRead } from "./scope.js";
import { keyText } from "./tasks/levels.js";

/** @typedef {import('./messages.d.ts').HistoryRow} HistoryRow */
/** @typedef {{sku: string, warehouse: number}} Key */

/** The `keys` of a request, each once. @param {Key[]} levels */
export const keysOf = (levels) => [
  ...new Map(levels.map(({ sku, warehouse }) => [keyText({ sku, warehouse }), { sku, warehouse }])).values(),
];

/**
 * Returns a function like `readOne`.
 * @template Request, Result
 * @param {(request: Request, signal?: AbortSignal) => Promise<Result>} readOne
 * @param {(requests: Request[], signal?: AbortSignal) => Promise<Result[]>} readMany takes up to 1,000 requests of a kind
 * @param {(request: Request) => string | false} kindOf false for a request that must be read by itself
 * @returns {(request: Request, signal?: AbortSignal) => Promise<Result>}
 */
export function batched(readOne, readMany, kindOf) {
  /** @typedef {{request: Request, signal?: AbortSignal, resolve: (result: Promise<Result>) => void}} Waiting */
  /** @type {Waiting[]} */
  const waiting = [];

  /** @param {Request[]} requests @param {AbortSignal} [signal] */
  async function readBatch(requests, signal) {
    try {
      if (requests.length > 1) {
        return await readMany(requests, signal);
      }
    } catch (error) {
      // One request is invalid, or a node of the previous release has answered, which lacks `keys`.
      if (!(error instanceof CallError && error.code === "invalid_argument")) {
        throw error;
      }
    }
    const results = [];
    for (const request of requests) {
      results.push(await readOne(request, signal));
    }
    return results;
  }

  function flush() {
    for (const [signal, alike] of groupBy(waiting.splice(0), (each) => each.signal)) {
      for (const batch of [...groupBy(alike, ({ request }) => kindOf(request)).values()].flatMap(chunks)) {
        const requests = batch.map(({ request }) => request);
        const results = readBatch(requests, signal);
        batch.forEach(({ resolve }, i) => resolve(results.then((all) => all[i])));
      }
    }
  }

  return (request, signal) =>
    kindOf(request) === false
      ? readOne(request, signal)
      : new Promise((resolve) => waiting.push({ request, signal, resolve }) === 1 && setTimeout(flush));
}

/* ---- the history of a stock level ---- */

/** `count` limits the rows that are read. @typedef {Key & {count: number, since?: string, until?: string, op?: string, newestFirst?: boolean, minLogIndex?: number}} HistoryRequest */
/** @typedef {{rows: HistoryRow[], isPartial: boolean}} History */

/** @param {HistoryRequest} request @param {AbortSignal} [signal] @returns {Promise<History>} */
async function historyOfOne({ count, op, ...request }, signal) {
  const { rows, next } = await readAll("ListHistory", "rows", { ...request, op }, count, signal).catch((error) => {
    if (op && error instanceof CallError && error.code === "invalid_argument") {
      return readAll("ListHistory", "rows", request, count, signal); // a node of the previous release lacks `op`
    }
    throw error;
  });
  return { rows: rows.filter((row) => !op || row.op === op), isPartial: next !== "" };
}

/** One request that covers all of these. @param {HistoryRequest[]} requests */
function unionOf(requests) {
  /** @param {'since' | 'until'} edge @param {(...times: number[]) => number} pick */
  const widest = (edge, pick) => {
    const time = pick(...requests.map((request) => Date.parse(request[edge] ?? "")));
    return Number.isNaN(time) ? undefined : new Date(time).toISOString();
  };
  const minLogIndex = Math.max(...requests.map((request) => request.minLogIndex ?? 0));
  return {
    allSkus: true,
    byStockLevel: true,
    keys: keysOf(requests),
    op: requests[0].op,
    since: widest("since", Math.min),
    until: widest("until", Math.max),
    ...(minLogIndex > 0 && { minLogIndex }),
  };
}

/** @param {HistoryRequest} request @param {HistoryRow[]} rows all of its stock level, oldest first @returns {History} */
function partFor({ since = "", until = "", newestFirst }, rows) {
  const [start, end] = [Date.parse(since) || 0, Date.parse(until) || Infinity];
  const own = rows.filter(({ time = "" }) => Date.parse(time) >= start && Date.parse(time) < end);
  return { rows: newestFirst ? own.reverse() : own, isPartial: false };
}

/** A stock level in which the limit is reached is read by itself, and the others continue. @param {HistoryRequest[]} requests @param {AbortSignal} [signal] */
async function historyOfMany(requests, signal) {
  /** @type {Map<HistoryRequest, History>} */
  const results = new Map();
  for (let rest = requests; rest.length > 0; rest = rest.filter((request) => !results.has(request))) {
    /** @type {{rows: HistoryRow[], next: string}} */
    const { rows, next } = await readAll("ListHistory", "rows", unionOf(rest), rest[0].count, signal);
    const byLevel = groupBy(rows, keyText);
    const unfinished = next !== "" && keyText(rows[rows.length - 1]);
    for (const request of rest) {
      if (keyText(request) === unfinished) {
        results.set(request, await historyOfOne(request, signal));
      } else if (next === "" || byLevel.has(keyText(request))) {
        results.set(request, partFor(request, byLevel.get(keyText(request)) ?? []));
      }
    }
  }
  return requests.map((request) => /** @type {History} */ (results.get(request)));
}

/** A list would silently omit a stock level that the user may not read, so such a read is made, and refused, by itself. */
export const readLevelHistory = batched(
  historyOfOne,
  historyOfMany,
  ({ sku, warehouse, op, count }) => mayRead(sku, warehouse) && `${op} ${count}`,
);
