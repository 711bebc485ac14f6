// A table that shows one page of a list at a time, for lists that may be long: 100,000 stocks, a year of changes.
import { href } from './address.js';
import { read } from './calls.js';
import { el, fill } from './dom.js';
import { warn } from './notices.js';
import { counted, number } from './words.js';

/** @typedef {import('./address.js').Address} Address */

const PAGE_ROWS = 100;
/** In one file; a browser has to keep all of them at once. */
const SAVED_ROWS = 100000;

/**
 * So many rows of a list. A page of the ledger's may have fewer than were asked for, or none, and yet not be the last: then more are read.
 * @param {string} method @param {string} part where the rows stand in the answer @param {object} request @param {number} count
 * @param {string} pageToken empty: from the beginning @param {AbortSignal} signal
 */
export async function readRows(method, part, request, count, pageToken, signal) {
  const rows = [];
  let next = pageToken;
  do {
    /** @type {any} */
    const page = await read(method, { ...request, pageToken: next, pageSize: count - rows.length }, signal);
    rows.push(...page[part]);
    next = page.nextPageToken;
  } while (next !== '' && rows.length < count);
  return { rows, next };
}

export class List {
  /** @param {Address} address has the place in the list @param {import('./table.js').Table<any>} table */
  constructor(address, table) {
    this.address = address;
    this.table = table;
    table.everything = () => this.#everything();
    this.pager = el('nav', { class: 'pager', 'aria-label': 'Pagination' });
    this.node = el('div', {}, table.node, this.pager);
  }

  get #token() {
    return this.address.query.get('from') ?? '';
  }

  get isAtBeginning() {
    return this.#token === '';
  }

  /** The rows of this page. @param {string} method @param {string} part @param {object} request @param {AbortSignal} signal */
  async read(method, part, request, signal) {
    this.asked = { method, part, request };
    const { rows, next } = await readRows(method, part, request, PAGE_ROWS, this.#token, signal);
    this.#offer(next);
    return rows;
  }

  /** @param {string} method @param {string} part @param {object} request @param {AbortSignal} signal */
  async show(method, part, request, signal) {
    this.table.show(await this.read(method, part, request, signal));
  }

  /** The rows of all pages, for a file. Its button tells how many there are so far. */
  async #everything() {
    if (this.asked === undefined || this.pager.childElementCount === 0) {
      return this.table.rows;
    }
    const { method, part, request } = this.asked;
    const signal = new AbortController().signal;
    const all = [];
    let token = '';
    do {
      const { rows, next } = await readRows(method, part, request, 1000, token, signal);
      all.push(...rows);
      token = next;
      fill(this.table.saver, counted(all.length, 'row'));
    } while (token !== '' && all.length < SAVED_ROWS);
    if (token !== '') {
      warn(`Only the first ${number(SAVED_ROWS)} rows were exported. Use `, el('code', {}, 'holdfast export'), ' to export all rows.');
    }
    return all;
  }

  /** Links to the beginning, and to what follows. @param {string} next the page's token; empty: there is none */
  #offer(next) {
    const { path, query } = this.address;
    const { from, ...others } = Object.fromEntries(query);
    fill(
      this.pager,
      from && el('a', { href: href(path, others), 'aria-keyshortcuts': '[' }, 'First page'),
      next && el('a', { href: href(path, { ...others, from: next }), 'aria-keyshortcuts': ']' }, 'Next page'),
    );
  }
}
