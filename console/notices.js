// Answers in words, below the page's head, where screen readers hear of them.
import { byId, el } from './dom.js';

/** @typedef {import('./dom.js').Child} Child */

const GONE_AFTER_MS = 15000;

/** @param {Child[]} words @returns {() => void} takes it away */
export function tell(...words) {
  return put('good', words, GONE_AFTER_MS);
}

/** Stays until somebody has seen to it. @param {Child[]} words @returns {() => void} */
export function warn(...words) {
  return put('warn', words, 0);
}

/** @param {string} look @param {Child[]} words @param {number} goneAfterMs 0: never by itself */
function put(look, words, goneAfterMs) {
  const close = el('button', { type: 'button', class: 'quiet', 'aria-label': 'Dismiss notification', onclick: () => notice.remove() }, '✕');
  const notice = el('div', { class: `notice ${look}` }, el('p', {}, words), close);
  byId('notices').append(notice);
  if (goneAfterMs > 0) {
    setTimeout(() => notice.remove(), goneAfterMs);
  }
  return () => notice.remove();
}
