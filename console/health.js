// How the node is, in the head of the page: whether it responds, and whether anything can be changed.
import { byId, fill } from './dom.js';
import { health } from './live.js';
import { time } from './words.js';

/** How it looks, and the words. @returns {[string, import('./dom.js').Child[]]} */
function healthText() {
  const { status, lostAt, live, busy, denied, trouble: why } = health;
  if (lostAt !== 0) {
    return ['bad', ['No response since ', time(lostAt)]];
  }
  if (status === null) {
    return ['', ['…']];
  }
  if (Number(status.removedIndex) !== 0) {
    return ['bad', ['This server is no longer in use']];
  }
  if (Number(status.leaderId) === 0) {
    return ['bad', ['Changes are unavailable']];
  }
  if (status.digestAlarm || status.refuses || status.diskStall || status.commandStall) {
    return ['bad', ['The server needs attention']];
  }
  if (busy) {
    return ['good', ['Busy: refreshing every few seconds']];
  }
  return live || denied ? ['good', ['Connected']] : ['warn', [`Live updates unavailable${why && `: ${why}`}`]];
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
