// One SKU: how many there are, where, who holds them, and how it came to be so.
import { href, stockHref } from '../address.js';
import { read } from '../calls.js';
import { askForAdjust, askForPolicy, askForSet } from '../commands.js';
import { el, fill } from '../dom.js';
import { Graph } from '../graph.js';
import { historyTable } from '../history.js';
import { facts, heading, section } from '../page.js';
import { drawPast } from '../past.js';
import { Table } from '../table.js';
import { counted, name, nameText, number, time } from '../words.js';
import { linesWith, orderColumns } from './orders.js';
import { marks, stockNumbers } from './stocks.js';

/** @typedef {import('../messages.d.ts').Order} Order */
/** @typedef {import('../messages.d.ts').Stock} Stock */
/** @typedef {{sku: string, warehouse: number}} Key */

/** Of each list: it has a page of its own. */
const ROWS = 20;

/* ---- the numbers ---- */

/** Why so many are available. @param {Stock} stock */
function sum(stock) {
  const offSale = stock.sellable - stock.reserved - stock.safetyStock - stock.backordered - stock.available;
  /** @param {string} sign @param {number} value @param {string} what */
  const part = (sign, value, what) => el('div', {}, el('dt', {}, what), el('dd', {}, sign && el('span', { class: 'sign' }, sign), number(value)));
  return el(
    'dl',
    { class: 'sum' },
    part('', stock.onHand, 'On hand'),
    stock.damaged > 0 && part('−', stock.damaged, 'Damaged'),
    stock.inspection > 0 && part('−', stock.inspection, 'In inspection'),
    part('−', stock.reserved, 'Reserved'),
    stock.safetyStock > 0 && part('−', stock.safetyStock, 'Safety stock'),
    stock.backordered > 0 && part('−', stock.backordered, 'Backordered'),
    offSale > 0 && part('−', offSale, stock.retired ? 'Retired' : 'Warehouse disabled'),
    part('=', stock.available, 'Available'),
  );
}

/** @param {Stock} stock */
function factsOf(stock) {
  return facts([
    ['Confirmed (part of reserved)', stock.confirmed > 0 && number(stock.confirmed)],
    ['Incoming', stock.incoming > 0 && el('a', { href: href(['transfers']) }, number(stock.incoming))],
    ['Low-stock threshold', stock.lowStockThreshold > 0 && number(stock.lowStockThreshold)],
    ['Backorder limit', stock.backorderLimit > 0 && number(stock.backorderLimit)],
    ['Last counted', time(stock.countedAt)],
    ['Last updated', time(stock.updatedAt)],
  ]);
}

/* ---- the places ---- */

/** @param {import('../messages.d.ts').StockSum} sum @returns {Stock[]} each warehouse, and all together where there are several */
function placesOf({ places, onHand, reserved, available, incoming }) {
  const stocks = places.flatMap(({ stock }) => stock ?? []);
  /** @param {'confirmed' | 'damaged' | 'inspection'} part */
  const total = (part) => stocks.reduce((units, stock) => units + stock[part], 0);
  const parts = { confirmed: total('confirmed'), damaged: total('damaged'), inspection: total('inspection') };
  const all = { onHand, reserved, available, incoming, ...parts, warehouse: 0, lowStockThreshold: 0, safetyStock: 0, backordered: 0, overcommitted: 0, retired: false };
  return stocks.length > 1 ? [...stocks, /** @type {Stock} */ (/** @type {unknown} */ (all))] : stocks;
}

/** @param {Key} key */
function placesTable({ sku, warehouse }) {
  /** @param {Stock} place */
  const link = (place) => el('a', { href: stockHref(sku, place.warehouse), 'aria-current': place.warehouse === warehouse && 'true' }, String(place.warehouse));
  return new Table(
    `${nameText(sku)} by warehouse`,
    [{ head: 'Warehouse', main: 'long', value: (place) => place.warehouse || 'all', show: (place) => (place.warehouse ? link(place) : 'all') }, ...stockNumbers],
    (place) => String(place.warehouse),
    '',
  );
}

/* ---- the orders ---- */

/** Those that hold units, until all units are found: the ledger looks through all open orders for them. @param {Stock} stock @param {AbortSignal} signal */
async function holdersOf(stock, signal) {
  /** @type {Order[]} */
  const holders = [];
  let units = stock.reserved + stock.backordered;
  let pageToken = '';
  while (units > 0 && holders.length < ROWS) {
    const asked = { sku: stock.sku, warehouse: stock.warehouse, state: 'ACTIVE', pageSize: ROWS - holders.length, pageToken };
    /** @type {import('../messages.d.ts').ListOrdersResponse} */
    const { orders, nextPageToken } = await read('ListOrders', asked, signal);
    holders.push(...orders);
    units -= orders.flatMap((order) => linesWith(order, stock)).reduce((sum, line) => sum + line.open, 0);
    if (nextPageToken === '') {
      break;
    }
    pageToken = nextPageToken;
  }
  return holders;
}

/* ---- the page ---- */

/** @param {import('../address.js').Address} address @param {() => void} again @returns {import('../page.js').Page} */
export function stockPage(address, again) {
  const sku = address.path[1] ?? '';
  const key = { sku, warehouse: Number(address.query.get('warehouse') ?? 1) };
  /** @type {Stock | undefined} */
  let stock;
  const head = el('div', { class: 'numbers' });
  const graph = new Graph();
  const days = el(
    'select',
    { 'aria-label': 'Chart time range', onchange: again },
    [1, 7, 30, 90].map((count) => el('option', { value: count, selected: count === 7 }, counted(count, 'day'))),
  );
  const places = placesTable(key);
  const where = el('small', {}, ` warehouse ${key.warehouse}`);
  const orders = new Table(`Open orders with ${nameText(sku)}`, orderColumns(key), (/** @type {Order} */ order) => order.orderId, 'No open orders.');
  const history = historyTable(`History of ${nameText(sku)}`, ['SKU', 'Warehouse']);
  const holders = section('Open orders', [el('a', { href: href(['orders'], key) }, 'View all'), orders.saver], orders.node);
  const past = section('History', [days, el('a', { href: href(['changes'], key) }, 'View all'), history.saver], graph.node, history.node);
  const adjust = el('button', { type: 'button', 'aria-keyshortcuts': 'a', onclick: () => askForAdjust(key, again) }, 'Adjust');
  const set = el('button', { type: 'button', 'aria-keyshortcuts': 's', onclick: () => askForSet(key, stock, again) }, 'Set');
  const policy = el('button', { type: 'button', 'aria-keyshortcuts': 'p', onclick: () => stock && askForPolicy(stock, again) }, 'Policy');

  /** @param {AbortSignal} signal */
  async function refresh(signal) {
    /** @type {Promise<import('../messages.d.ts').SumStockResponse>} */
    const sums = read('SumStock', { skus: [sku] }, signal);
    /** @type {Promise<import('../messages.d.ts').ListHistoryResponse>} */
    const latest = read('ListHistory', { ...key, newestFirst: true, pageSize: ROWS }, signal);
    const [all, { rows }] = await Promise.all([sums, latest]);
    const [total] = all.sums;
    stock = total.places.find((place) => place.stock?.warehouse === key.warehouse)?.stock;
    places.show(placesOf(total));
    places.node.hidden = total.places.length < (stock ? 2 : 1);
    where.hidden = places.node.hidden && key.warehouse === 1;
    holders.hidden = past.hidden = adjust.disabled = policy.disabled = stock === undefined;
    fill(head, stock ? [sum(stock), marks(stock), factsOf(stock)].flat() : el('p', {}, `This SKU is not stocked in warehouse ${key.warehouse}. Use Set to add it.`));
    if (stock) {
      history.show(rows);
      const [held] = await Promise.all([holdersOf(stock, signal), drawPast(graph, stock, Number(days.value), signal)]);
      orders.show(held);
    }
  }

  return {
    title: nameText(sku),
    node: el(
      'div',
      {},
      heading([name(sku), where], adjust, set, policy),
      head,
      places.node,
      holders,
      past,
    ),
    refresh,
    heeds: ({ rows, left }) => left > 0 || rows.some((row) => row.sku === sku),
  };
}
