// When the page that is open reads: now, if somebody has asked for something; soon, if something has changed.
//
// The more a reading takes, the longer it rests: a page that looks through all stocks must not keep the node busy.
import { COSTLY_REST_MS, wasCostly } from './pacing.js';

const REST_LEAST_MS = 1000;
/** One stalled read must not freeze the page for minutes. */
const MAX_REST_MS = 30000;
/** Of the time that the last reading took. */
const REST_FACTOR = 10;
const AFTER_FAILURE_MS = 2000;
/** Many changes are not in the feed, and a follower may not have had them yet. So every page reads again after this long. */
const MAX_AGE_MS = 30000;

export class Refresher {
  #reading = new AbortController();
  #isReading = false;
  #isWanted = false;
  #restsUntil = 0;
  #staleAt = Infinity;
  #timer = 0;

  /** @param {(signal: AbortSignal) => Promise<void>} read @param {(error: Error | null) => void} onRead null: all is well */
  constructor(read, onRead) {
    this.read = read;
    this.onRead = onRead;
    document.addEventListener('visibilitychange', () => this.#plan());
  }

  /** What was being read is not wanted any more. */
  async now() {
    clearTimeout(this.#timer);
    this.#reading.abort();
    const { signal } = (this.#reading = new AbortController());
    const began = performance.now();
    this.#isReading = true;
    this.#isWanted = false;
    /** @type {Error | null} */
    const error = await this.read(signal).then(
      () => null,
      (why) => why,
    );
    if (signal.aborted) {
      return;
    }
    const ended = performance.now();
    this.#isReading = false;
    this.#isWanted ||= error !== null;
    const restMs = wasCostly(signal) ? COSTLY_REST_MS : Math.min(Math.max(REST_LEAST_MS, REST_FACTOR * (ended - began)), MAX_REST_MS);
    this.#restsUntil = ended + (error ? AFTER_FAILURE_MS : restMs);
    this.#staleAt = ended + MAX_AGE_MS;
    this.onRead(error);
    this.#plan();
  }

  /** Once it has rested, and somebody looks. */
  soon() {
    this.#isWanted = true;
    this.#plan();
  }

  #plan() {
    clearTimeout(this.#timer);
    const dueAt = Math.max(this.#restsUntil, this.#isWanted ? 0 : this.#staleAt);
    if (dueAt !== Infinity && !this.#isReading && document.visibilityState === 'visible') {
      this.#timer = setTimeout(() => this.now(), Math.max(0, dueAt - performance.now()));
    }
  }
}
