// Limits how often an open page rereads what is costly for the node. A chain may have a console open in every store.

export const COSTLY_REST_MS = 60000;
/** A refresh that fails rests this many times its duration, so that retries do not keep a slow node overloaded. */
const FAILURE_REST_FACTOR = 5;

let ownChanges = 0;
/** @type {WeakSet<AbortSignal>} */
const costlyRefreshes = new WeakSet();

/** The user has changed the ledger, and must see the result at once. */
export function endRests() {
  ownChanges++;
}

/** Makes the whole page rest after the refresh that has this signal. @param {AbortSignal} signal */
export const markCostly = (signal) => costlyRefreshes.add(signal);

/** @param {AbortSignal} signal */
export const wasCostly = (signal) => costlyRefreshes.has(signal);

/**
 * Wraps the refresh of one part of a page, so that it is skipped while that part rests.
 * @param {() => unknown} subject what the part shows; a change of it ends the rest
 * @param {(signal: AbortSignal) => Promise<number | void>} refresh returns how long to rest; default: COSTLY_REST_MS
 * @returns {(signal: AbortSignal) => Promise<void>}
 */
export function paced(subject, refresh) {
  let shown = "";
  let restsUntil = 0;
  let outcome = Promise.resolve();
  return async (signal) => {
    const wanted = JSON.stringify([ownChanges, subject()]);
    const began = performance.now();
    if (wanted !== shown || began >= restsUntil) {
      shown = "";
      const attempt = refresh(signal);
      const restMs = await attempt.catch(() =>
        Math.min(FAILURE_REST_FACTOR * (performance.now() - began), COSTLY_REST_MS),
      );
      signal.throwIfAborted();
      shown = wanted;
      restsUntil = performance.now() + (restMs ?? COSTLY_REST_MS);
      outcome = attempt.then(() => {});
    }
    return outcome; // a failure is reported for as long as the part rests
  };
}
