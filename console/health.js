// How the node is, in the head of the page: who leads, and whether anything can be changed.
import { byId, fill } from './dom.js';
import { health } from './live.js';
import { time } from './words.js';

/** How it looks, and the words. @returns {[string, import('./dom.js').Child[]]} */
function healthText() {
  const { status, lostAt, live, busy, denied, trouble: why } = health;
  if (lostAt !== 0) {
    return ['bad', ['no response since ', time(lostAt)]];
  }
  if (status === null) {
    return ['', ['…']];
  }
  if (Number(status.removedIndex) !== 0) {
    return ['bad', [`node ${status.nodeId} was removed from the cluster`]];
  }
  if (Number(status.leaderId) === 0) {
    return ['bad', ['no leader: changes are unavailable']];
  }
  const leads = status.nodeId === status.leaderId ? `node ${status.nodeId} (leader)` : `node ${status.nodeId} (leader: node ${status.leaderId})`;
  if (status.digestAlarm || status.refuses) {
    return ['bad', [`${leads}: needs attention`]];
  }
  if (busy) {
    return ['good', [`${leads}; high activity, refreshing every few seconds`]];
  }
  return live || denied ? ['good', [leads]] : ['warn', [`${leads}; live updates unavailable${why && `: ${why}`}`]];
}

let shownHealth = '';

export function showHealth() {
  const [look, words] = healthText();
  const pill = byId('health');
  const text = words.map((word) => (word instanceof Node ? word.textContent : word)).join('');
  if (text !== shownHealth) {
    shownHealth = text; // what stays the same is not read aloud again
    pill.className = look;
    pill.title = text;
    fill(pill, words);
  }
}
