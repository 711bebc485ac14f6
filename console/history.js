// Changes of stocks as rows of a table: of one stock, of an order, of everything.
import { href, stockHref } from './address.js';
import { el } from './dom.js';
import { Table, warehouseColumn } from './table.js';
import { change, name, number, word } from './words.js';

/** @typedef {import('./messages.d.ts').HistoryRow} HistoryRow */
/** @template Row @typedef {import('./table.js').Column<Row>} Column */

/** What has no units to show says something in words. @param {HistoryRow} row */
function told(row) {
  switch (row.op) {
    case 'LOW_STOCK':
    case 'RECOVERED':
      return `${number(row.available)} available (low-stock threshold: ${number(row.lowStockThreshold)})`;
    case 'OVERCOMMITTED':
      return `overcommitted by ${number(row.overcommitted)}`;
    case 'RESERVE_FAILED':
      return `${number(row.requested)} requested, ${number(row.available)} available`;
    case 'REJECTED':
      return `${change(row.requested)}, requested by ${row.askedBy}`;
    default: {
      // What has come, and is reserved now, is seen there.
      const waits = row.backorderedChange;
      return waits !== 0 && waits !== -row.reservedChange ? `backordered ${change(waits)}` : '';
    }
  }
}

/** The id may be an order's, a transfer's or a count's. @param {HistoryRow} row */
function pageOf(row) {
  return row.op.startsWith('TRANSFER') ? 'transfer' : row.op === 'COUNT' ? 'count' : 'order';
}

const alarms = new Set(['LOW_STOCK', 'OVERCOMMITTED', 'RESERVE_FAILED']);

/** @type {Column<HistoryRow>[]} */
const columns = [
  { head: 'Time', kind: 'time', main: true, value: (row) => row.time },
  {
    head: 'SKU',
    main: 'long',
    value: (row) => row.sku,
    show: (row) => el('a', { href: stockHref(row.sku, row.warehouse) }, name(row.sku)),
  },
  warehouseColumn,
  {
    head: 'Activity',
    csv: 'What',
    main: true,
    value: (row) => word(row.op),
    show: (row) => el('span', { class: alarms.has(row.op) && 'mark warn' }, word(row.op)),
  },
  { head: 'On hand', kind: 'number', quiet: true, value: (row) => row.onHandChange, show: (row) => change(row.onHandChange) },
  { head: 'After', csv: 'On hand after', kind: 'number', joined: true, value: (row) => row.onHandAfter, still: (row) => row.onHandChange === 0 },
  { head: 'Reserved', kind: 'number', quiet: true, value: (row) => row.reservedChange, show: (row) => change(row.reservedChange) },
  { head: 'After', csv: 'Reserved after', kind: 'number', joined: true, value: (row) => row.reservedAfter, still: (row) => row.reservedChange === 0 },
  {
    head: 'Order',
    quiet: true,
    value: (row) => row.orderId,
    show: (row) => el('a', { href: href([pageOf(row), row.orderId]) }, name(row.orderId)),
  },
  { head: 'Reason', csv: 'Why', quiet: true, value: (row) => [told(row), row.reason, row.remark].filter(Boolean).join(', ') },
  { head: 'Actor', csv: 'Who', quiet: true, value: (row) => row.actor, show: (row) => name(row.actor) },
  { head: 'Approved by', quiet: true, value: (row) => row.approvedBy, show: (row) => name(row.approvedBy) },
];

/** @param {string} title @param {string[]} known heads of columns in which all rows are the same */
export function historyTable(title, known) {
  const others = columns.filter((column) => !known.includes(column.head));
  return new Table(title, others, (row) => `${row.logIndex}.${row.sub}`, 'No changes yet.');
}
