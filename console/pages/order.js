// One order: what it has, and what has happened to it.
import { stockHref } from '../address.js';
import { read } from '../calls.js';
import { askForRelease } from '../commands.js';
import { el, fill } from '../dom.js';
import { historyTable } from '../history.js';
import { readRows } from '../list.js';
import { facts, heading, section } from '../page.js';
import { Table, warehouseColumn } from '../table.js';
import { left, name, nameText, time } from '../words.js';
import { stateMark } from './orders.js';

/** @typedef {import('../messages.d.ts').Order} Order */
/** @typedef {import('../messages.d.ts').OrderLine} OrderLine */

const HISTORY_ROWS = 1000;

/** @type {import('../table.js').Column<OrderLine>[]} */
const columns = [
  {
    head: 'SKU',
    main: 'long',
    value: (line) => line.sku,
    show: (line) => el('a', { href: stockHref(line.sku, line.warehouse) }, name(line.sku)),
  },
  warehouseColumn,
  { head: 'Ordered', kind: 'number', main: true, value: (line) => line.reserved },
  { head: 'Reserved', csv: 'Holds', kind: 'number', main: true, value: (line) => line.open - line.backordered },
  { head: 'Backordered', kind: 'number', quiet: true, value: (line) => line.backordered },
  { head: 'Sold', kind: 'number', quiet: true, value: (line) => line.deducted },
  { head: 'Released', kind: 'number', quiet: true, value: (line) => line.released },
  { head: 'Expired', kind: 'number', quiet: true, value: (line) => line.expired },
  { head: 'Returned', kind: 'number', quiet: true, value: (line) => line.returned },
];

/** @param {Order} order */
function factsOf(order) {
  return facts([
    ['Status', stateMark(order)],
    ['Expires in', order.state === 'ACTIVE' && !order.confirmedAt && left(order.expiresAt)],
    ['Confirmed', time(order.confirmedAt)],
    ['Replaced by', order.replacedBy],
    ['Created', time(order.createdAt)],
    ['Closed', time(order.closedAt)],
    ['Created by', order.actor],
    ['Reason', order.reason],
  ]);
}

/** @param {import('../address.js').Address} address @param {() => void} again @returns {import('../page.js').Page} */
export function orderPage(address, again) {
  const orderId = address.path[1] ?? '';
  /** @type {Order | undefined} */
  let order;
  const head = el('div', { class: 'numbers' });
  const lines = new Table(`Lines of order ${nameText(orderId)}`, columns, (line) => `${line.warehouse} ${line.sku}`, 'This order has no lines.');
  const history = historyTable(`History of order ${nameText(orderId)}`, ['Order']);
  const release = el('button', { type: 'button', 'aria-keyshortcuts': 'r', onclick: () => order && askForRelease(order, again) }, 'Release');
  const content = el('div', {}, head, section('Lines', [lines.saver], lines.node), section('History', [history.saver], history.node));
  const missing = el('p', { class: 'empty', hidden: true }, 'Order not found. Closed orders are purged after their retention period.');

  /** @param {AbortSignal} signal */
  async function refresh(signal) {
    /** @type {import('../messages.d.ts').GetOrderResponse} */
    const response = await read('GetOrder', { orderId }, signal);
    order = response.order;
    content.hidden = order === undefined;
    missing.hidden = order !== undefined;
    release.disabled = !order?.lines.some((line) => line.open > 0);
    if (order) {
      const { rows } = await readRows('ListHistory', 'rows', { orderId, newestFirst: true }, HISTORY_ROWS, '', signal);
      fill(head, factsOf(order));
      lines.show(order.lines);
      history.show(rows);
    }
  }

  return {
    title: `Order ${nameText(orderId)}`,
    node: el('div', {}, heading(['Order ', name(orderId)], release), missing, content),
    refresh,
    heeds: ({ rows, left: others }) => others > 0 || rows.some((row) => row.orderId === orderId),
  };
}
