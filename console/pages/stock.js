// One SKU: how many there are, where, who holds them, and how it came to be so.
import { href, stockHref } from '../address.js';
import { read, unlessDenied } from '../calls.js';
import { el, fill } from '../dom.js';
import { dropdown } from '../dropdown.js';
import { Graph } from '../graph.js';
import { activityChoice, activityFilter, historyTable } from '../history.js';
import { readItems } from '../items.js';
import { durationText } from '../lots/policies.js';
import { action, facts, heading, primaryAction, section } from '../page.js';
import { MAX_PENDING, readAll } from '../paging.js';
import { drawPast } from '../past.js';
import { mayStock } from '../scope.js';
import { readSums } from '../stock_sums.js';
import { currentStore, storeOfSku } from '../store.js';
import { Table } from '../table.js';
import { editItem } from '../tasks/catalog.js';
import { editPolicy } from '../tasks/policies.js';
import { editQuota } from '../tasks/quotas.js';
import { adjustStock, markStock, setStock } from '../tasks/stock.js';
import { expectDelivery, moveStock } from '../tasks/transfers.js';
import { inWarehouse, isImplied, warehouseName } from '../warehouse_names.js';
import { counted, name, nameText, number, time } from '../words.js';
import { concerning, pendingTable } from './approvals.js';
import { lotsSection } from './lots.js';
import { linesWith, orderColumns } from './orders.js';
import { quotasSection } from './quotas.js';
import { marks, stockNumbers } from './stocks.js';

/** @typedef {import('../messages.d.ts').Item} Item */
/** @typedef {import('../messages.d.ts').Order} Order */
/** @typedef {import('../messages.d.ts').Stock} Stock */
/** @typedef {{sku: string, warehouse: number}} Key */

/** Of each list: it has a page of its own. */
const ROWS = 20;
/** The ledger cannot filter the history by activity, so this many rows are searched. */
const SEARCHED_ROWS = 1000;

/* ---- the numbers ---- */

/** Why so many are available. @param {Stock} stock */
function sum(stock) {
  const offSale = stock.sellable - stock.shortDated - stock.reserved - stock.safetyStock - stock.backordered - stock.inQuotas - stock.available;
  /** @param {string} sign @param {number} value @param {string} what */
  const part = (sign, value, what) => el('div', {}, el('dt', {}, what), el('dd', {}, sign && el('span', { class: 'sign' }, sign), number(value)));
  return el(
    'dl',
    { class: 'sum' },
    part('', stock.onHand, 'On hand'),
    stock.damaged > 0 && part('−', stock.damaged, 'Damaged'),
    stock.inspection > 0 && part('−', stock.inspection, 'In inspection'),
    stock.blocked > 0 && part('−', stock.blocked, 'Blocked or expired'),
    stock.shortDated > 0 && part('−', stock.shortDated, 'Short-dated'),
    part('−', stock.reserved, 'Reserved'),
    stock.safetyStock > 0 && part('−', stock.safetyStock, 'Safety stock'),
    stock.backordered > 0 && part('−', stock.backordered, 'Backordered'),
    stock.inQuotas > 0 && part('−', stock.inQuotas, 'In quotas'),
    offSale > 0 && part('−', offSale, stock.retired ? 'Retired' : 'Warehouse disabled'),
    part('=', stock.available, 'Available'),
  );
}

/** @param {Stock} stock @param {Item | undefined} item */
function factsOf(stock, item) {
  return facts([
    ['Barcode', item?.barcode],
    ['Confirmed (part of reserved)', stock.confirmed > 0 && number(stock.confirmed)],
    ['Shortfall (arrivals repay it first)', stock.shortfall > 0 && number(stock.shortfall)],
    ['Incoming', stock.incoming > 0 && el('a', { href: href(['transfers'], { sku: stock.sku, warehouse: stock.warehouse }) }, number(stock.incoming))],
    ['Low-stock threshold', stock.lowStockThreshold > 0 && number(stock.lowStockThreshold)],
    ['Backorder limit', stock.backorderLimit > 0 && number(stock.backorderLimit)],
    ['Minimum shelf life', durationText(stock.minShelfLife)],
    ['Shipping window', durationText(stock.shippingWindow)],
    ['Lots required', stock.lotsRequired && 'yes'],
    ['Last counted', time(stock.countedAt)],
    ['Last updated', time(stock.updatedAt)],
  ]);
}

/* ---- the places ---- */

/** @typedef {import('../stock_sums.js').Sum} Sum */

/** @param {Sum} sum @returns {Stock[]} each warehouse, and all together where there are several */
function placesOf({ places, onHand, reserved, available, incoming }) {
  const stocks = places.flatMap(({ stock }) => stock ?? []);
  /** @param {'confirmed' | 'damaged' | 'inspection' | 'inQuotas' | 'blocked' | 'shortDated'} part */
  const total = (part) => stocks.reduce((units, stock) => units + stock[part], 0);
  const parts = { confirmed: total('confirmed'), damaged: total('damaged'), inspection: total('inspection'), inQuotas: total('inQuotas') };
  const byLot = { blocked: total('blocked'), shortDated: total('shortDated'), unassigned: stocks.reduce((units, stock) => units + Math.max(0, stock.unassigned), 0) };
  const all = { onHand, reserved, available, incoming, ...parts, ...byLot, warehouse: 0, lowStockThreshold: 0, safetyStock: 0, backordered: 0, overcommitted: 0, retired: false };
  return stocks.length > 1 ? [...stocks, /** @type {Stock} */ (/** @type {unknown} */ (all))] : stocks;
}

/** @param {Key} key */
function placesTable(key) {
  const { sku } = key;
  /** @param {Stock} place */
  const link = (place) => el('a', { href: stockHref(sku, place.warehouse), 'aria-current': place.warehouse === key.warehouse && 'true' }, warehouseName(place.warehouse));
  return new Table(
    `${nameText(sku)} by warehouse`,
    [{ head: 'Warehouse', main: 'long', value: (place) => place.warehouse || 'all', text: (place) => (place.warehouse ? warehouseName(place.warehouse) : 'Total'), show: (place) => (place.warehouse ? link(place) : 'Total') }, ...stockNumbers],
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
  const key = { sku, warehouse: currentStore(address) || 1 };
  /** @type {Stock | undefined} */
  let stock;
  /** @type {Item | undefined} */
  let item;
  const head = el('div', { class: 'numbers card' });
  const graph = new Graph();
  const days = el(
    'select',
    { 'aria-label': 'Chart time range', onchange: again },
    [1, 7, 30, 90].map((count) => el('option', { value: count, selected: count === 7 }, counted(count, 'day'))),
  );
  const places = placesTable(key);
  const byWarehouse = section('By warehouse', [], places.node);
  const pending = pendingTable(`Pending changes of ${nameText(sku)}`);
  const awaiting = section('Awaiting approval', [], pending.node);
  const subtitle = el('small');
  const orders = new Table(`Open orders with ${nameText(sku)}`, orderColumns(key), (/** @type {Order} */ order) => order.orderId, 'No open orders.');
  const history = historyTable(`History of ${nameText(sku)}`, ['SKU', 'Warehouse']);
  const [allOrders, allChanges] = [el('a', {}, 'View all'), el('a', {}, 'View all')];
  const holders = section('Open orders', [allOrders, orders.saver], orders.node);
  const activity = activityChoice('');
  activity.addEventListener('input', again);
  fill(history.noneYet, `None among the last ${number(SEARCHED_ROWS)} changes.`);
  const quotas = quotasSection(key);
  const lots = lotsSection(sku);
  const addQuota = action('Add quota', 'q', () => editQuota(key));
  const past = section('History', [days, activity, allChanges, history.saver], graph.node, history.node);
  const create = primaryAction('Set quantity', 's', () => setStock(key, stock));
  const adjust = primaryAction('Adjust', 'a', () => stock && adjustStock(stock));
  const ifStocked = [
    action('Set quantity', 's', () => setStock(key, stock)),
    action('Move stock', 'm', () => moveStock(key)),
    action('Expect delivery', 'd', () => expectDelivery(key)),
    action('Change condition', 'c', () => stock && markStock(stock)),
    action('Edit policy', 'p', () => stock && editPolicy(stock)),
  ];
  const edit = action('Edit item', 'e', () => editItem(sku, item));
  const more = dropdown('More actions', [...ifStocked, addQuota, edit]).node;
  [create, adjust, more, byWarehouse, awaiting].forEach((each) => (each.hidden = true));

  /** @param {AbortSignal} signal */
  async function refresh(signal) {
    const [total] = await readSums([sku], signal);
    key.warehouse = storeOfSku(address, sku, total);
    allOrders.href = href(['orders'], key);
    allChanges.href = href(['changes'], activity.value ? { ...key, activity: activity.value } : key);
    const latest = readAll('ListHistory', 'rows', { ...key, newestFirst: true }, activity.value ? SEARCHED_ROWS : ROWS, signal);
    const [{ rows, next }, items, waiting] = await Promise.all([latest, readItems([sku]), readAll('ListWaitingAdjustments', 'adjustments', {}, MAX_PENDING, signal)]);
    signal.throwIfAborted(); // a newer refresh may have finished meanwhile
    await Promise.all([places.show(placesOf(total)), pending.show(waiting.rows.filter((row) => row.sku === sku).filter(concerning(currentStore(address) && key.warehouse)))]);
    awaiting.hidden = pending.rows.length === 0;
    stock = total.places.find((place) => place.stock?.warehouse === key.warehouse)?.stock;
    item = items.get(sku);
    byWarehouse.hidden = total.places.length < (stock ? 2 : 1);
    const where = !(byWarehouse.hidden && isImplied(key.warehouse)) && warehouseName(key.warehouse);
    fill(subtitle, [item?.name, where].filter(Boolean).join(' · '));
    const mayChange = mayStock(sku, key.warehouse);
    [holders, past].forEach((each) => (each.hidden = stock === undefined));
    [adjust, ...ifStocked, addQuota].forEach((each) => (each.hidden = stock === undefined || !mayChange));
    create.hidden = stock !== undefined || !mayChange;
    edit.hidden = !mayStock(sku, 0);
    more.hidden = adjust.hidden && edit.hidden;
    fill(head, stock ? [sum(stock), el('div', {}, marks(stock)), factsOf(stock, item)] : el('p', {}, `This SKU is not stocked${inWarehouse(key.warehouse)}.`, mayChange && ' Set a quantity to add it.'));
    await Promise.all([lots.refresh(stock, signal), quotas.refresh(stock !== undefined, signal)]);
    if (stock) {
      history.only = activityFilter(activity.value);
      history.setPartial(next !== '' && { which: `the latest ${number(rows.length)} changes`, advice: 'For the whole list, choose “View all”.', isEvident: true });
      await history.show(rows);
      signal.throwIfAborted();
      const [held] = await Promise.all([unlessDenied(holdersOf(stock, signal)), drawPast(graph, stock, Number(days.value), signal)]);
      fill(orders.empty, held ? 'No open orders.' : 'Not available with your role.');
      orders.setPartial(held?.length === ROWS && { advice: 'For the whole list, choose “View all”.', isEvident: true });
      await orders.show(held ?? []);
    }
  }

  return {
    title: nameText(sku),
    node: el(
      'div',
      {},
      heading([name(sku), ' ', subtitle], more, create, adjust),
      head,
      awaiting,
      lots.node,
      quotas.node,
      byWarehouse,
      holders,
      past,
    ),
    refresh,
    heeds: ({ rows, left }) => left > 0 || pending.rows.length > 0 || rows.some((row) => row.sku === sku),
  };
}
