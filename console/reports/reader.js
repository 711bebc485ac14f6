// Reads reports. A node computes few of them at once and may take seconds for each, so this tab asks for one at a time
// and reuses a reply for a time that grows with its cost.
import { CallError, read } from "../calls.js";
import { withinScope } from "../scope.js";
import { span } from "../words.js";

/** @typedef {import('../messages.d.ts').GetReportResponse} Report */
/** @typedef {import('../messages.d.ts').ReportRow} Row */

const TIMEOUT_MS = 15 * 60000;
/** A proxy or the browser may give up earlier, and does not always say why. A failure after this long counts as a timeout. */
const LONG_SCAN_MS = 10000;
/** The node needs seconds to notice a closed connection, so cancelling at each key would occupy all of its scans. */
const CANCEL_AFTER_MS = 3000;
const MIN_REUSE_MS = 5000;
const MAX_REUSE_MS = 30000;
/** Of the time that the report took. */
const REUSE_FACTOR = 50;
const MAX_PAGE_ROWS = 5000;
const MAX_SUMMARY_AGE = "86400s";

/** @type {Promise<unknown>} */
let queue = Promise.resolve();
/** @type {{key: string, report: Report, until: number} | undefined} */
let last;
let generation = 0;

export function expireReports() {
  generation++;
}

/** Asking again would only repeat the long scan, so a page must leave that to the user. */
export class ReportTimeout extends Error {}

/** If the signal aborts, a long scan is cancelled. @param {object} request @param {AbortSignal} [signal] @returns {Promise<Report>} */
async function scan(request, signal) {
  const started = performance.now();
  const call = new AbortController();
  const cancel = () => setTimeout(() => call.abort(), started + CANCEL_AFTER_MS - performance.now());
  signal?.addEventListener("abort", cancel);
  try {
    return await read("GetReport", request, call.signal, TIMEOUT_MS);
  } catch (error) {
    signal?.throwIfAborted();
    const tookMs = performance.now() - started;
    if (error instanceof CallError && !error.changedNothing && tookMs >= LONG_SCAN_MS) {
      throw new ReportTimeout(
        `it stopped after ${span(tookMs)} (${error.message}). Choose a shorter period, or try again later`,
        { cause: error },
      );
    }
    throw error;
  } finally {
    signal?.removeEventListener("abort", cancel);
  }
}

/** @param {object} request @param {boolean} addsTotals @param {AbortSignal} [signal] @returns {Promise<Report>} */
async function readNext(request, addsTotals, signal) {
  signal?.throwIfAborted();
  const key = `${generation} ${JSON.stringify(request)}`;
  if (last?.key !== key || performance.now() > last.until) {
    const started = performance.now();
    const report = await scan(request, signal);
    if (addsTotals) {
      const { since, until } = report;
      const { totals, rowCount, isFinal } = await scan({ ...request, since, until, totalsOnly: true }, signal);
      Object.assign(report, { totals, rowCount, isFinal: isFinal && report.isFinal });
    }
    const now = performance.now();
    last = { key, report, until: now + Math.min(Math.max(MIN_REUSE_MS, REUSE_FACTOR * (now - started)), MAX_REUSE_MS) };
  }
  signal?.throwIfAborted();
  return last.report;
}

/** @param {() => Promise<Report>} work */
function enqueue(work) {
  const reply = queue.then(work);
  queue = Promise.allSettled([reply]);
  return reply;
}

/** @param {object} request @param {AbortSignal} [signal] @param {boolean} [addsTotals] for a report whose pages have none */
export function readReport(request, signal, addsTotals = false) {
  return enqueue(() => readNext(withinScope(request), addsTotals, signal));
}

/**
 * Reads the node's last result for this request, which the node then refreshes in the background.
 * @param {object} request @param {AbortSignal} signal
 */
export async function readSummary(request, signal) {
  const report = await enqueue(() => {
    signal.throwIfAborted();
    return scan({ ...withinScope(request), maxAge: MAX_SUMMARY_AGE }, signal);
  });
  signal.throwIfAborted();
  return report;
}

/** Reads the pages until there are `count` rows, and joins them into one report. @param {object} request @param {number} count */
export async function readReportRows(request, count) {
  /** @type {Report[]} */
  const pages = [];
  /** @type {Row[]} */
  const rows = [];
  let pageToken = "";
  do {
    const page = await readReport({ ...request, maxRows: MAX_PAGE_ROWS, pageToken });
    pages.push(page);
    rows.push(...page.rows);
    pageToken = page.nextPageToken;
  } while (pageToken !== "" && rows.length < count);
  const isFinal = pages.every((page) => page.isFinal);
  return { ...pages[0], rows, isFinal, nextPageToken: pageToken, isComplete: pageToken === "" };
}
