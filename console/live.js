// News of the ledger and the node for this tab, from the feed that all tabs share.
import { status as readStatus } from './calls.js';
import { startFeed } from './feed.js';
import { ownName } from './session.js';

/** @typedef {import('./feed.js').News} News */
/** @typedef {import('./feed.js').Health} Health */

/** @type {Health} */
export let health = { status: null, ahead: 0, lostAt: 0, live: false, busy: false, denied: false, trouble: '' };

/** The ledger's time, in milliseconds: holds end by it, and not by the clock of this machine. */
export function ledgerNow() {
  return Date.now() + health.ahead;
}

/** The feed's first report can take two seconds. */
export async function loadStatus() {
  const asked = Date.now();
  const status = await readStatus();
  if (health.status === null && status.ledgerTime) {
    const ledgerTime = Date.parse(status.ledgerTime);
    health.ahead = Math.min(Math.max(0, ledgerTime - Date.now()), ledgerTime - asked); // as the feed estimates it
  }
  health.status ??= status;
}

/** A worker's address, for browsers that take none from a mere text under this page's policy. */
function workerAddress() {
  const address = new URL('./feed_worker.js', import.meta.url).href;
  const types = /** @type {any} */ (globalThis).trustedTypes;
  return types ? types.createPolicy('holdfast', { createScriptURL: () => address }).createScriptURL('') : address;
}

/** The warehouses whose changes this tab needs; none means all. @type {number[] | undefined} */
let watched;
/** @type {(warehouses: number[]) => void} */
let tellFeed = () => {};

/** Other tabs may add the changes of further warehouses. @param {number[] | undefined} warehouses */
export function watch(warehouses) {
  watched = warehouses;
  if (watched) {
    tellFeed(watched);
  }
}

/** News arrive once a tab has called watch(). @param {(news: News) => void} listener */
export function follow(listener) {
  /** @param {News} news */
  const take = (news) => {
    health = { ...news.health, status: news.health.status ?? health.status };
    watch(watched); // shows the worker that this tab is still open
    listener(news);
  };
  const followHere = () => {
    tellFeed = startFeed(take, () => document.visibilityState === 'visible');
    watch(watched);
  };
  if (typeof SharedWorker === 'undefined') {
    followHere();
    return;
  }
  const name = ownName('holdfast'); // a stream keeps the roles of the user who opened it
  new BroadcastChannel(name).addEventListener('message', (event) => take(event.data));
  const worker = new SharedWorker(workerAddress(), { type: 'module', name });
  tellFeed = (warehouses) => worker.port.postMessage(warehouses);
  worker.addEventListener('error', followHere, { once: true });
}
