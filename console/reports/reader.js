// Reads reports. A node computes few of them at once and may take seconds for each, so this tab asks for one at a time
// and reuses a reply for a time that grows with its cost.
import { read } from "../calls.js";
import { withinScope } from "../scope.js";

/** @typedef {import('../messages.d.ts').GetReportResponse} Report */
/** @typedef {import('../messages.d.ts').ReportRow} Row */

const TIMEOUT_MS = 120000;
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

/** @param {object} request @param {AbortSignal} [signal] @returns {Promise<Report>} */
async function readNext(request, signal) {
  signal?.throwIfAborted();
  const key = `${generation} ${JSON.stringify(request)}`;
  if (last?.key !== key || performance.now() > last.until) {
    const started = performance.now();
    // Not aborted with the signal: the node would go on computing while the next request arrives.
    /** @type {Report} */
    const report = await read("GetReport", request, undefined, TIMEOUT_MS);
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

/** @param {object} request @param {AbortSignal} [signal] */
export function readReport(request, signal) {
  return enqueue(() => readNext(withinScope(request), signal));
}

/**
 * Reads the node's last result for this request, which the node then refreshes in the background.
 * @param {object} request @param {AbortSignal} signal
 */
export async function readSummary(request, signal) {
  const report = await enqueue(() => {
    signal.throwIfAborted();
    return read("GetReport", { ...withinScope(request), maxAge: MAX_SUMMARY_AGE }, undefined, TIMEOUT_MS);
  });
  signal.throwIfAborted();
  return report;
}

/** Reads the rows of all pages, until there are `count`. @param {object} request @param {number} count */
export async function readReportRows(request, count) {
  /** @type {Row[]} */
  const rows = [];
  let pageToken = "";
  do {
    const page = await readReport({ ...request, maxRows: MAX_PAGE_ROWS, pageToken });
    rows.push(...page.rows);
    pageToken = page.nextPageToken;
  } while (pageToken !== "" && rows.length < count);
  return { rows, isComplete: pageToken === "" };
}
