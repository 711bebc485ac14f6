// Stocks: all of them, those that begin like this, those that want somebody's attention.
import { href, stockHref } from '../address.js';
import { askForStock } from '../commands.js';
import { el, fill } from '../dom.js';
import { choice, Filter, warehouseChoice } from '../filter.js';
import { List, readRows } from '../list.js';
import { heading } from '../page.js';
import { Table, warehouseColumn } from '../table.js';
import { name, number } from '../words.js';

/** @typedef {import('../address.js').Address} Address */
/** @typedef {import('../messages.d.ts').Stock} Stock */

/** What should not be overlooked. @param {Stock} stock @returns {[string, string][]} text, and how it looks */
function marksOf(stock) {
  /** @type {[string, string][]} */
  const marks = [];
  if (stock.overcommitted > 0) {
    marks.push([`overcommitted by ${number(stock.overcommitted)}`, 'bad']);
  }
  if (stock.retired) {
    marks.push(['retired', '']);
  }
  if (stock.available < stock.availableIfEnabled) {
    marks.push(['warehouse disabled', 'warn']);
  }
  if (marks.length === 0 && stock.available <= stock.lowStockThreshold) {
    marks.push(stock.available === 0 ? ['sold out', 'bad'] : ['low', 'warn']);
  }
  return marks;
}

/** @param {Stock} stock */
export function marks(stock) {
  return marksOf(stock).map(([text, look]) => el('span', { class: `mark ${look}` }, text));
}

/** Numbers that both stocks and their places have. @type {import('../table.js').Column<Stock>[]} */
export const stockNumbers = [
  { head: 'Available', kind: 'number', main: true, value: (stock) => stock.available, show: (stock) => el('strong', {}, number(stock.available)) },
  { head: 'On hand', kind: 'number', main: true, value: (stock) => stock.onHand },
  { head: 'Reserved', kind: 'number', main: true, value: (stock) => stock.reserved, still: (stock) => stock.reserved === 0 },
  { head: 'Confirmed', csvLast: true, kind: 'number', quiet: true, value: (stock) => stock.confirmed },
  { head: 'Damaged', csvLast: true, kind: 'number', quiet: true, value: (stock) => stock.damaged },
  { head: 'Inspection', csvLast: true, kind: 'number', quiet: true, value: (stock) => stock.inspection },
  { head: 'Safety stock', csv: 'Kept back', kind: 'number', quiet: true, value: (stock) => stock.safetyStock },
  { head: 'Incoming', csv: 'Coming', kind: 'number', quiet: true, value: (stock) => stock.incoming },
  { head: 'Backordered', kind: 'number', quiet: true, value: (stock) => stock.backordered },
  { head: 'Low-stock threshold', csv: 'Low from', kind: 'number', quiet: true, value: (stock) => stock.lowStockThreshold },
  { head: 'Status', csv: 'State', quiet: true, value: (stock) => marksOf(stock).map(([text]) => text).join(', '), show: (stock) => el('span', {}, marks(stock)) },
];

/** @type {import('../table.js').Column<Stock>[]} */
const columns = [
  {
    head: 'SKU',
    main: 'long',
    value: (stock) => stock.sku,
    show: (stock) => el('a', { href: stockHref(stock.sku, stock.warehouse) }, name(stock.sku)),
  },
  warehouseColumn,
  ...stockNumbers,
];

/** SKUs are told apart by their case, and people type them in lower case. @param {string} sku @param {AbortSignal} signal */
async function inOtherCase(sku, signal) {
  for (const other of [sku.toUpperCase(), sku.toLowerCase()]) {
    if (other !== sku && (await readRows('ListStock', 'stocks', { skuPrefix: other }, 1, '', signal)).rows.length > 0) {
      return other;
    }
  }
  return '';
}

/** @param {Address} address @param {() => void} again @returns {import('../page.js').Page} */
export function stocksPage(address, again) {
  const table = new Table('Inventory', columns, (stock) => `${stock.warehouse} ${stock.sku}`, 'No matching SKUs.');
  const list = new List(address, table);
  const filter = new Filter(address, again, [
    choice(address, 'show', 'Filter inventory', [
      ['', 'All'],
      ['low', 'Low stock'],
      ['overcommitted', 'Overcommitted'],
      ['retired', 'Include retired'],
    ]),
    warehouseChoice(address),
  ]);
  const create = el('button', { type: 'button', 'aria-keyshortcuts': 'n', onclick: () => askForStock(again) }, 'Add SKU');
  return {
    title: 'Inventory',
    node: el('div', {}, heading('Inventory', filter.node, create, table.saver), list.node),
    async refresh(signal) {
      const { query } = address;
      const asked = {
        skuPrefix: query.get('sku') ?? '',
        warehouse: Number(query.get('warehouse') ?? 0),
        lowStockOnly: query.get('show') === 'low',
        overcommittedOnly: query.get('show') === 'overcommitted',
        retiredToo: query.get('show') === 'retired',
      };
      await list.show('ListStock', 'stocks', asked, signal);
      const other = table.rows.length === 0 && asked.skuPrefix !== '' && (await inOtherCase(asked.skuPrefix, signal));
      const isAsked = Object.values(asked).some(Boolean);
      fill(table.empty, isAsked ? 'No matching SKUs.' : 'No inventory yet. Select Add SKU, or run holdfast import.', other && [' Did you mean ', el('a', { href: href(['stocks'], { sku: other }) }, name(other)), '?']);
    },
    heeds: () => true,
  };
}
