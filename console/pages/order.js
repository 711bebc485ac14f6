// One order: what it has, and what has happened to it.
import { readLevelHistory } from '../batches.js';
import { read } from '../calls.js';
import { itemColumn, warehouseColumn } from '../columns.js';
import { el, fill } from '../dom.js';
import { purchaseLimitText } from '../forms/order_terms.js';
import { historyTable } from '../history.js';
import { lotsColumn } from '../lots/records.js';
import { action, facts, heading, resumable, section } from '../page.js';
import { readAll } from '../paging.js';
import { maySellLines } from '../scope.js';
import { Table } from '../table.js';
import * as tasks from '../tasks/orders.js';
import { left, name, nameText, number, time } from '../words.js';
import { stateMark } from './orders.js';

/** @typedef {import('../messages.d.ts').Order} Order */
/** @typedef {import('../messages.d.ts').OrderLine} OrderLine */

const HISTORY_ROWS = 1000;

/** @type {import('../table.js').Column<OrderLine>[]} */
const columns = [
  itemColumn,
  warehouseColumn,
  { head: 'Ordered', kind: 'number', main: true, value: (line) => line.reserved },
  { head: 'Reserved', csv: 'Holds', kind: 'number', main: true, value: (line) => line.open - line.backordered },
  { head: 'Backordered', kind: 'number', quiet: true, value: (line) => line.backordered },
  { head: 'Sold', kind: 'number', quiet: true, value: (line) => line.deducted },
  { head: 'Released', kind: 'number', quiet: true, value: (line) => line.released },
  { head: 'Expired', kind: 'number', quiet: true, value: (line) => line.expired },
  { head: 'Returned', kind: 'number', quiet: true, value: (line) => line.returned },
  lotsColumn('Lots', (line) => line.lots, ({ pinned, quantity, arrived }) => [
    pinned > 0 && `${number(pinned)} reserved`,
    quantity > 0 && `${number(quantity)} shipped`,
    arrived > 0 && `${number(arrived)} returned`,
  ]),
];

/** @param {Order} order */
function factsOf(order) {
  return facts([
    ['Status', stateMark(order)],
    ['Expires in', order.state === 'ACTIVE' && !order.confirmedAt && left(order.expiresAt)],
    ['Confirmed', time(order.confirmedAt)],
    ['Channel', order.channel && name(order.channel)],
    ['Purchase limits', order.purchaseLimits.map(purchaseLimitText).join('; ')],
    ['Replaced by', order.replacedBy],
    ['Created', time(order.createdAt)],
    ['Closed', time(order.closedAt)],
    ['Created by', order.actor],
    ['Reason', order.reason],
  ]);
}

/** The label, shortcut and task of each button, and when it is offered. @type {[string, string, (order: Order) => void, (order: Order) => boolean][]} */
const actions = [
  ['Confirm', 'c', tasks.confirmOrder, tasks.canConfirm],
  ['Extend', 'e', tasks.extendOrder, (order) => order.state === 'ACTIVE' && !order.confirmedAt],
  ['Ship', 's', tasks.shipOrder, (order) => tasks.shippableLines(order).length > 0],
  ['Record shipment', 'd', tasks.recordShipment, tasks.canRecordShipment],
  ['Take return', 't', tasks.returnOrder, (order) => tasks.returnableLines(order).length > 0],
  ['Release', 'r', tasks.releaseOrder, (order) => tasks.heldLines(order).length > 0 && !tasks.isPartlyShipped(order)],
  ['Cancel the rest', 'x', tasks.cancelRest, tasks.isPartlyShipped],
  ['Cancel order', 'x', tasks.cancelOrder, tasks.canCancel],
];

/** A return needs a role only where its units arrive. @param {(typeof actions)[number]} entry @param {Order} order */
function isOffered([, , task, fits], order) {
  return fits(order) && (task === tasks.returnOrder ? tasks.returnPlaces(order).length > 0 : maySellLines(order.lines, order.channel));
}

/**
 * Adds the write-offs of discarded returns, which the ledger does not list with their order. Such a return arrives as
 * damaged units, and is written off in the same log entry.
 * @param {import('../messages.d.ts').HistoryRow[]} rows newest first @param {AbortSignal} signal
 */
async function withWriteOffs(rows, signal) {
  /** @param {import('../messages.d.ts').HistoryRow} arrival */
  const writeOffsOf = async ({ sku, warehouse, time = '', logIndex, orderId }) => {
    const period = { since: time, until: new Date(Date.parse(time) + 1).toISOString() };
    const found = await readLevelHistory({ sku, warehouse, ...period, op: 'WRITE_OFF', count: HISTORY_ROWS }, signal);
    return found.rows.filter((row) => row.logIndex === logIndex && row.orderId === orderId);
  };
  const writeOffs = await Promise.all(rows.filter(({ op, damagedChange }) => op === 'RETURN' && damagedChange > 0).map(writeOffsOf));
  const all = new Map([...rows, ...writeOffs.flat()].map((row) => [`${row.logIndex}.${row.sub}`, row]));
  return [...all.values()].sort((a, b) => Number(b.logIndex) - Number(a.logIndex) || b.sub - a.sub);
}

/** The tasks that keep a draft. @type {Record<string, string>} */
const taskNames = { Ship: 'ship', 'Record shipment': 'record', 'Take return': 'return' };

/** @param {import('../address.js').Address} address @returns {import('../page.js').Page} */
export function orderPage(address) {
  const orderId = address.path[1] ?? '';
  /** @type {Order | undefined} */
  let order;
  const head = el('div', { class: 'numbers card' });
  const lines = new Table(`Lines of order ${nameText(orderId)}`, columns, (line) => `${line.warehouse} ${line.sku}`, 'This order has no lines.');
  const history = historyTable(`History of order ${nameText(orderId)}`, ['Reference']);
  const buttons = actions.map(([label, key, task]) => resumable(taskNames[label] ?? '', action(label, key, () => order && task(order))));
  const offer = () => buttons.forEach((button, i) => (button.hidden = !order || !isOffered(actions[i], order)));
  offer();
  const content = el('div', {}, head, section('Lines', [lines.saver], lines.node), section('History', [history.saver], history.node));
  const missing = el('p', { class: 'empty', hidden: true }, 'Order not found. Closed orders are purged after their retention period.');

  /** @param {AbortSignal} signal */
  async function refresh(signal) {
    /** @type {import('../messages.d.ts').GetOrderResponse} */
    const response = await read('GetOrder', { orderId }, signal);
    await lines.show(response.order?.lines ?? []);
    signal.throwIfAborted(); // a newer refresh may have finished meanwhile
    order = response.order;
    content.hidden = order === undefined;
    missing.hidden = order !== undefined;
    offer();
    if (order) {
      fill(head, factsOf(order));
      const { rows, next } = await readAll('ListHistory', 'rows', { orderId, newestFirst: true }, HISTORY_ROWS, signal);
      const advice = ['For all of them, run ', el('code', {}, 'holdfast order history'), '.'];
      history.setPartial(next !== '' && { which: `the latest ${number(rows.length)} changes`, advice });
      await history.show(await withWriteOffs(rows, signal));
    }
  }

  return {
    title: `Order ${nameText(orderId)}`,
    node: el('div', {}, heading(['Order ', name(orderId)], ...buttons), missing, content),
    refresh,
    heeds: ({ rows, left: others }) => !order || others > 0 || rows.some((row) => row.orderId === orderId),
  };
}
