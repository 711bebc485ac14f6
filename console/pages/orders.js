// Orders by state, the latest first. Confirmed ones are a queue of work, so the oldest comes first.
import { href } from '../address.js';
import { actorColumn } from '../columns.js';
import { el, fill } from '../dom.js';
import { choice, filterForm, warehouseChoice } from '../filter.js';
import { itemLabel, itemName } from '../items.js';
import { List } from '../list.js';
import { heading, panel, primaryAction, resumable } from '../page.js';
import { latestFirst, recentOrders } from '../recent_orders.js';
import { maySell } from '../scope.js';
import { currentStore } from '../store.js';
import { EXPORT_ADVICE, Table } from '../table.js';
import { newOrderTask } from '../tasks/new_order.js';
import { orderStatus } from '../terms.js';
import { left, name, nameText, number, word } from '../words.js';

/** @typedef {import('../messages.d.ts').Order} Order */
/** @typedef {import('../messages.d.ts').OrderLine} OrderLine */

const LINES_SHOWN = 3;
/** These are read by their closing time. Returned orders are rare, and a scan by id finds them at a third of the cost. */
const RECENT_STATES = ['DEDUCTED', 'RELEASED', 'EXPIRED', 'any'];

/** Exports keep their released columns. @type {import('../table.js').Column<Order>} */
const closedColumn = { head: 'Closed', csv: null, asShown: [], kind: 'time', quiet: true, value: (order) => order.closedAt };

/** @param {Order} order */
const stateText = ({ state, confirmedAt }) => (state === 'ACTIVE' && confirmedAt ? 'confirmed' : word(state));

/** @param {Order} order */
export function stateMark(order) {
  const { state } = order;
  return el('span', { class: `mark ${state === 'ACTIVE' ? 'good' : ''}` }, orderStatus(order));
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
      value: (order) => (order.state === 'ACTIVE' ? order.expiresAt : undefined),
      show: (order) => (order.state !== 'ACTIVE' ? '' : order.confirmedAt ? 'never (confirmed)' : left(order.expiresAt)),
    },
    { head: 'Created', csv: 'Made', kind: 'time', value: (order) => order.createdAt },
    actorColumn,
  ];
}

/** "TEAPOT ×2, CUP ×6 and 3 more" @param {Order} order @param {(sku: string) => string} label */
function linesText({ lines }, label) {
  const shown = lines.slice(0, LINES_SHOWN).map((line) => `${label(line.sku)} ×${number(line.reserved)}`);
  const more = lines.length - shown.length;
  return `${shown.join(', ')}${more > 0 ? ` and ${number(more)} more` : ''}`;
}

/** @type {import('../table.js').Column<Order>} */
export const itemsColumn = {
  head: 'Items',
  whole: true,
  csv: 'What',
  skus: ({ lines }) => lines.slice(0, LINES_SHOWN).map(({ sku }) => sku),
  value: (order) => linesText(order, nameText),
  text: (order) => linesText(order, (sku) => `${nameText(sku)} ${itemName(sku)}`.trim()),
  show: ({ lines }) =>
    el(
      'ul',
      { class: 'plain' },
      lines.slice(0, LINES_SHOWN).map((line) => el('li', {}, `${number(line.reserved)} × `, itemLabel(line.sku))),
      lines.length > LINES_SHOWN && el('li', { class: 'still' }, `and ${number(lines.length - LINES_SHOWN)} more`),
    ),
};

/** All, or those with one stock. @param {import('../address.js').Address} address @param {() => void} again @returns {import('../page.js').Page} */
export function ordersPage(address, again) {
  const sku = address.query.get('sku') ?? '';
  const key = { sku, warehouse: 0 };
  const [id, ...others] = orderColumns(sku ? key : undefined);
  const table = new Table(
    'Orders',
    [id, { head: 'Status', csv: 'State', usual: 'active', main: true, value: stateText, text: orderStatus, show: stateMark }, itemsColumn, ...others.slice(0, -1), closedColumn, actorColumn],
    (order) => order.orderId,
    '',
  );
  const list = new List(address, table, again);
  list.advice = `${EXPORT_ADVICE} Search finds any order by its whole id.`;
  table.everything = async () => {
    const orders = await list.everything();
    return list.reader && !table.isSorted ? latestFirst(orders, (order) => order.createdAt) : orders;
  };
  // Reading 10,000 orders takes seconds, and a recent one is among those that are already here.
  table.finder.addEventListener('input', () => list.reader && !list.isCapped && void table.show(table.rows));
  table.finder.value = address.query.get('find') ?? '';
  /** @type {string | undefined} */
  let shownState;
  const filter = filterForm(address, again, [
    choice(address, 'state', 'Filter orders', [
      ['', 'Open'],
      ['confirmed', 'Confirmed'],
      ['DEDUCTED', 'Sold'],
      ['RELEASED', 'Cancelled'],
      ['EXPIRED', 'Expired'],
      ['RETURNED', 'Returned'],
      ['any', 'All'],
    ]),
    warehouseChoice(address, true),
  ]);
  const newOrder = newOrderTask();
  const create = maySell() && resumable('order', primaryAction('New order', 'n', newOrder.open));

  /** @param {string} state @param {AbortSignal} signal */
  async function show(state, signal) {
    const isRecent = RECENT_STATES.includes(state);
    if (state !== shownState) {
      shownState = state;
      fill(table.empty, state === 'ACTIVE' ? 'No open orders. Choose All to see closed ones.' : 'No orders found.');
      table.sortBy(isRecent || state === 'confirmed' ? '' : 'Created', -1);
    }
    const byState = { state: state === 'any' ? 'STATE_UNSPECIFIED' : state, ...key };
    list.reader = isRecent ? recentOrders(byState) : undefined;
    await list.show('ListOrders', 'orders', state === 'confirmed' ? { confirmedOnly: true, ...key } : byState, signal);
  }

  return {
    title: sku ? `Orders with ${nameText(sku)}` : 'Orders',
    node: el('div', {}, heading(sku ? ['Orders with ', name(sku)] : 'Orders', table.saver, create), panel([filter, table.finder], list.node)),
    async refresh(signal) {
      key.warehouse = currentStore(address);
      await Promise.all([show(address.query.get('state') ?? 'ACTIVE', signal), create && newOrder.refresh(signal)]);
    },
    warehouse: () => currentStore(address),
    heeds: ({ rows, left: others }) => others > 0 || rows.some((row) => row.orderId !== '' && [0, row.warehouse].includes(key.warehouse)),
  };
}
