// What a page is, and what most of them have.
import { el } from './dom.js';

/** @typedef {import('./dom.js').Child} Child */
/** @typedef {import('./feed.js').News} News */

/**
 * @typedef {object} Page
 * @property {string} title plain text
 * @property {Node} node what stands in <main>; its h1 gets the focus
 * @property {(signal: AbortSignal) => Promise<void>} refresh reads what it shows, and shows it: when it is opened, and whenever that has changed
 * @property {(news: News) => boolean} [heeds] whether to refresh for these changes; else only when something may have been missed
 */

/** A part of a page. @param {Child} title @param {Child[]} tools beside the title @param {Child[]} content */
export function section(title, tools, ...content) {
  return el('section', {}, el('header', {}, el('h2', {}, title), tools), content);
}

/** What there is to say of something; what is empty is left out. @param {[string, Child][]} all */
export function facts(all) {
  const said = all.filter(([, value]) => value);
  return el('dl', { class: 'facts' }, said.map(([what, value]) => el('div', {}, el('dt', {}, what), el('dd', {}, value))));
}

/** @param {Child | Child[]} title @param {Child[]} tools */
export function heading(title, ...tools) {
  return el('header', { class: 'page' }, el('h1', { tabindex: -1 }, title), ...tools);
}
