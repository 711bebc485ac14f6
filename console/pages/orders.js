// Orders: the open ones, those whose hold ends next first; or others.
import { href } from '../address.js';
import { el } from '../dom.js';
import { field, textOf } from '../fields.js';
import { choice, Filter } from '../filter.js';
import { List } from '../list.js';
import { heading } from '../page.js';
import { Table } from '../table.js';
import { left, name, nameText, number, word } from '../words.js';

/** @typedef {import('../messages.d.ts').Order} Order */
/** @typedef {import('../messages.d.ts').OrderLine} OrderLine */

const LINES_SHOWN = 3;

/** @param {Order} order */
const stateText = ({ state, confirmedAt }) => (state === 'ACTIVE' && confirmedAt ? 'confirmed' : word(state));

/** @param {Order} order */
export function stateMark(order) {
  const { state } = order;
  return el('span', { class: `mark ${state === 'ACTIVE' ? 'good' : ''}` }, stateText(order));
}

/** Lines that are about one stock; warehouse 0 is any. @param {Order} order @param {{sku: string, warehouse: number}} key */
export function linesWith({ lines }, { sku, warehouse }) {
  return lines.filter((line) => line.sku === sku && (!warehouse || line.warehouse === warehouse));
}

/** Columns of orders. With a key: how many of that stock each one has. @param {{sku: string, warehouse: number}} [key] @returns {import('../table.js').Column<Order>[]} */
export function orderColumns(key) {
  /** @param {Order} order */
  const linesOf = (order) => (key ? linesWith(order, key) : order.lines);
  /** @param {(line: OrderLine) => number} units @returns {(order: Order) => number} */
  const sum = (units) => (order) => linesOf(order).reduce((total, line) => total + units(line), 0);
  return [
    {
      head: 'Order',
      main: 'long',
      value: (order) => order.orderId,
      show: (order) => el('a', { href: href(['order', order.orderId]) }, name(order.orderId)),
    },
    { head: 'Reserved', csv: 'Holds', kind: 'number', main: true, value: sum((line) => line.open - line.backordered) },
    { head: 'Backordered', kind: 'number', quiet: true, value: sum((line) => line.backordered) },
    { head: 'Sold', kind: 'number', quiet: true, value: sum((line) => line.deducted - line.returned) },
    {
      head: 'Expires in',
      csv: 'Held for',
      kind: 'time',
      main: true,
      value: (order) => (order.state === 'ACTIVE' ? order.expiresAt : undefined),
      show: (order) => (order.state !== 'ACTIVE' ? '' : order.confirmedAt ? 'never (confirmed)' : left(order.expiresAt)),
    },
    { head: 'Created', csv: 'Made', kind: 'time', value: (order) => order.createdAt },
    { head: 'Actor', csv: 'Who', quiet: true, value: (order) => order.actor, show: (order) => name(order.actor) },
  ];
}

/** "TEAPOT ×2, CUP ×6 and 3 more" @param {Order} order */
function linesText({ lines }) {
  const shown = lines.slice(0, LINES_SHOWN).map((line) => `${nameText(line.sku)} ×${number(line.reserved)}`);
  const more = lines.length - shown.length;
  return `${shown.join(', ')}${more > 0 ? ` and ${number(more)} more` : ''}`;
}

/** All, or those with one stock. @param {import('../address.js').Address} address @param {() => void} again @returns {import('../page.js').Page} */
export function ordersPage(address, again) {
  const sku = address.query.get('sku') ?? '';
  const warehouse = Number(address.query.get('warehouse') ?? 0);
  const [id, ...others] = orderColumns(sku ? { sku, warehouse } : undefined);
  const table = new Table(
    'Orders',
    [id, { head: 'Status', csv: 'State', usual: 'active', value: stateText, show: stateMark }, { head: 'Items', csv: 'What', value: linesText }, ...others],
    (order) => order.orderId,
    'No orders found.',
  );
  const list = new List(address, table);
  const filter = new Filter(address, again, [
    choice(address, 'state', 'Filter orders', [
      ['', 'Open'],
      ['confirmed', 'Confirmed'],
      ['DEDUCTED', 'Sold'],
      ['RELEASED', 'Released'],
      ['EXPIRED', 'Expired'],
      ['RETURNED', 'Returned'],
      ['any', 'All'],
    ]),
  ]);
  const finder = el(
    'form',
    {
      class: 'find',
      onsubmit: (/** @type {Event} */ event) => {
        event.preventDefault();
        location.hash = href(['order', textOf(new FormData(finder), 'order')]);
      },
    },
    field('Order id', 'order', { type: 'search', required: true, 'aria-keyshortcuts': 'o' }),
  );

  return {
    title: sku ? `Orders with ${nameText(sku)}` : 'Orders',
    node: el('div', {}, heading(sku ? ['Orders with ', name(sku)] : 'Orders', filter.node, finder, table.saver), list.node),
    refresh(signal) {
      const state = address.query.get('state') ?? 'ACTIVE';
      const which = state === 'confirmed' ? { confirmedOnly: true } : { state: state === 'any' ? 'STATE_UNSPECIFIED' : state };
      return list.show('ListOrders', 'orders', { ...which, sku, warehouse }, signal);
    },
    heeds: ({ rows, left: others }) => others > 0 || rows.some((row) => row.orderId !== ''),
  };
}
