// What happens in the ledger, and how the node is: one stream and one question every two seconds, for all tabs together.
//
// It runs in a shared worker, or, where browsers have none (on many phones), in the page itself. It keeps nothing: whoever has missed
// something reads anew, and is told when: `news.began`.
//
// What can fail: no answer, a stream that ends or falls silent, more changes than anybody can look at. Each time it waits, and begins anew
// from then on.
import { CallError, failureOf, status as askStatus } from './calls.js';

/** @typedef {import('./messages.d.ts').HistoryRow} HistoryRow */
/** @typedef {import('./messages.d.ts').Status} Status */

/**
 * What tabs are told.
 * @typedef {object} News
 * @property {HistoryRow[]} rows what has changed, the oldest first
 * @property {number} left changes besides, that are not told one by one
 * @property {boolean} began the stream has begun: what was before it is to be read anew
 * @property {Health} health
 */

/**
 * @typedef {object} Health
 * @property {Status | null} status what the node said last
 * @property {number} ahead milliseconds by which the ledger's time is ahead of this machine's
 * @property {number} lostAt since when it does not answer; 0: it does
 * @property {boolean} live changes are told as they happen
 * @property {boolean} busy there are too many: some are told
 * @property {boolean} denied the user's role does not cover the stream
 * @property {string} trouble why they are not
 */

/** These events repeat the row that caused them, and are not in the history. */
const REPEATING_OPS = new Set(['SOLD_OUT', 'BACK_IN_STOCK']);

const STATUS_EVERY_MS = 2000;
/** A quiet stream says something every 2 s. */
const SILENCE_MS = 7000;
const TELL_EVERY_MS = 300;
/** In one telling: nobody reads more. */
const ROWS_MOST = 30;
/** In a second: the node has better things to do than to write more of them for us. */
const RATE_MOST = 1000;
const BUSY_PAUSE_MS = 3000;
const DENIED_PAUSE_MS = 60000;
/** So long without too many, and it is not busy any more. */
const CALM_MS = 5000;
/** The limit of WatchRequest.warehouses. */
const MAX_WATCHED = 100;

/** @param {number} ms */
const pause = (ms) => new Promise((done) => setTimeout(done, ms));

/** Lines of a body as they come. @param {ReadableStream<Uint8Array>} body @param {() => void} onSilence */
async function* linesOf(body, onSilence) {
  const reader = body.getReader();
  const decoder = new TextDecoder();
  let rest = '';
  for (;;) {
    const silence = setTimeout(onSilence, SILENCE_MS);
    const { done, value } = await reader.read().finally(() => clearTimeout(silence));
    if (done) {
      return;
    }
    const lines = (rest + decoder.decode(value, { stream: true })).split('\n');
    rest = lines.pop() ?? '';
    yield lines.filter((line) => line !== '');
  }
}

/**
 * Returns a function that chooses the warehouses to watch; none means all. The feed starts with its first call.
 * @param {(news: News) => void} tell @param {() => boolean} isWanted while not, nothing is asked
 */
export function startFeed(tell, isWanted) {
  let request = '';
  /** Ends the current stream, or the pause after it. */
  let restart = () => {};
  /** @type {Health} */
  const health = { status: null, ahead: 0, lostAt: 0, live: false, busy: false, denied: false, trouble: '' };
  /** @type {HistoryRow[]} */
  let rows = [];
  let left = 0;
  let began = false;
  let timer = 0;

  function tellNow() {
    clearTimeout(timer);
    timer = 0;
    tell({ rows, left, began, health });
    rows = [];
    left = 0;
    began = false;
  }

  /** @param {HistoryRow} row */
  function take(row) {
    rows.push(row);
    if (rows.length > ROWS_MOST) {
      rows.shift();
      left++;
    }
    timer ||= setTimeout(tellNow, TELL_EVERY_MS);
  }

  /** @param {string[]} lines */
  function takeLines(lines) {
    for (const line of lines) {
      const event = JSON.parse(line);
      if (event.code) {
        throw new CallError(event.code, event.message || event.code, true);
      }
      if (event.warehouseChange) {
        left++; // it changes what is available in every row of that warehouse
        timer ||= setTimeout(tellNow, TELL_EVERY_MS);
      } else if (event.change && !REPEATING_OPS.has(event.change.op)) {
        take({ ...event.change, sku: event.sku, warehouse: event.warehouse });
      }
    }
    if (!health.live) {
      health.live = true;
      health.trouble = '';
      began = true;
      tellNow();
    }
  }

  /** Until the stream ends, which it does by an error. @param {AbortController} end */
  async function follow(end) {
    // Without the Connect header each message is a line.
    const response = await fetch('/holdfast.v1.Ledger/Watch', {
      method: 'POST',
      headers: { 'Content-Type': 'application/json' },
      body: request,
      signal: end.signal,
    });
    if (!response.ok || response.body === null) {
      throw failureOf(response, await response.json().catch(() => null));
    }
    const start = Date.now();
    let second = start;
    let count = 0;
    for await (const lines of linesOf(response.body, () => end.abort(new Error('the stream timed out')))) {
      takeLines(lines);
      if (Date.now() - second >= 1000) {
        second = Date.now();
        count = 0;
        health.busy &&= second - start < CALM_MS;
      }
      count += lines.length;
      if (count > RATE_MOST) {
        health.busy = true;
        throw new Error(`more than ${RATE_MOST} changes per second`);
      }
    }
    throw new Error('the stream was closed');
  }

  async function followForever() {
    for (let pauseMs = 500; ; ) {
      if (isWanted()) {
        const end = new AbortController();
        const restarted = new Promise((done) => (restart = () => done(end.abort(new Error('reconnecting')))));
        const look = setInterval(() => isWanted() || end.abort(), 1000);
        const why = await follow(end).catch((error) => error);
        clearInterval(look);
        end.abort();
        pauseMs = health.live ? 500 : Math.min(2 * pauseMs, 5000);
        health.live = false;
        health.trouble = why instanceof TypeError ? 'the node is not responding' : why.message;
        health.denied = why.code === 'permission_denied';
        await Promise.race([restarted, pause(health.denied ? DENIED_PAUSE_MS : health.busy ? BUSY_PAUSE_MS : pauseMs)]);
      } else {
        await pause(500);
      }
    }
  }

  async function askForever() {
    for (;;) {
      if (isWanted()) {
        const asked = Date.now();
        try {
          const status = await askStatus();
          health.status = status;
          health.lostAt = 0;
          if (status.ledgerTime) {
            // The node read its clock between the request and the reply, so a slow reply leaves the estimate as it is.
            const ledgerTime = Date.parse(status.ledgerTime);
            health.ahead = Math.min(Math.max(health.ahead, ledgerTime - Date.now()), ledgerTime - asked);
          }
        } catch {
          health.lostAt ||= asked;
        }
        tellNow();
      }
      await pause(STATUS_EVERY_MS);
    }
  }

  return (/** @type {number[]} */ warehouses) => {
    const previous = request;
    request = JSON.stringify({ warehouses: warehouses.length > MAX_WATCHED ? [] : warehouses });
    if (previous === '') {
      void followForever();
      void askForever();
    } else if (request !== previous) {
      restart();
    }
  };
}
