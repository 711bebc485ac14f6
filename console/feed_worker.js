// The feed as a worker that all tabs of one node and user share. It lives as long as one of them.
import { startFeed } from './feed.js';

/** A tab answers all news with the warehouses that it needs, so one that stays silent was closed. */
const SILENT_TAB_MS = 10000;

/** @type {Map<MessagePort, {warehouses: number[], at: number}>} */
const tabs = new Map();
const channel = new BroadcastChannel(self.name);
const watch = startFeed(
  (news) => channel.postMessage(news),
  () => true,
);

/** Watches what any open tab needs. @param {MessagePort} port @param {number[]} warehouses none: all */
function onMessage(port, warehouses) {
  const now = performance.now();
  tabs.set(port, { warehouses, at: now });
  tabs.forEach(({ at }, tab) => now - at > SILENT_TAB_MS && tabs.delete(tab));
  const lists = [...tabs.values()].map((tab) => tab.warehouses);
  watch(lists.some((list) => list.length === 0) ? [] : [...new Set(lists.flat())].sort((a, b) => a - b));
}

addEventListener('connect', (event) => {
  const [port] = /** @type {MessageEvent} */ (event).ports;
  port.onmessage = ({ data }) => onMessage(port, data);
});
