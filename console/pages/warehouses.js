// Warehouses, and what lies in each.
import { href } from '../address.js';
import { el, fill } from '../dom.js';
import { ledgerNow } from '../live.js';
import { action, heading, mark, panel, primaryAction } from '../page.js';
import { readAll } from '../paging.js';
import { readReport } from '../reports/reader.js';
import { mayStock, ownWarehouses } from '../scope.js';
import { Table } from '../table.js';
import { addWarehouse, editWarehouse } from '../tasks/catalog.js';
import { loadWarehouses, warehouseName, warehouseNumbers, warehouses } from '../warehouse_names.js';
import { counted, fullTimeText, name } from '../words.js';
import { poolsSection } from './pools.js';

/** @typedef {import('../messages.d.ts').Stock} Stock */
/** @typedef {import('../messages.d.ts').Warehouse} Warehouse */

/** What all stocks of a warehouse come to. @typedef {{stocks: number, onHand: number, reserved: number, available: number, low: number}} Sum */
/** A report's sums are text if they exceed 2^53-1. @typedef {Partial<Record<keyof Sum, import('../messages.d.ts').Int>>} Totals */
/** @typedef {Partial<Warehouse> & Totals & {warehouse: number}} Row */

/** Up to so many stock levels are totalled in the browser. */
const MAX_LEVELS_READ = 10000;
const MAX_PAGES_READ = 50;

/** @param {number} warehouse */
const isOwn = (warehouse) => ownWarehouses().length === 0 || ownWarehouses().includes(warehouse);

/** @type {import('../table.js').Column<Row>[]} */
const columns = [
  {
    head: 'Warehouse',
    main: 'long',
    value: (row) => row.warehouse,
    text: (row) => warehouseName(row.warehouse),
    show: ({ warehouse }) => (isOwn(warehouse) ? el('a', { href: href(['stocks'], { warehouse }) }, name(warehouseName(warehouse))) : name(warehouseName(warehouse))),
  },
  { head: 'Number', csv: null, value: (row) => row.warehouse },
  { head: 'Kind', quiet: true, value: (row) => row.kind },
  { head: 'Accepts orders', csv: 'New orders', value: (row) => (row.enabled === false ? 'no' : 'yes'), show: (row) => (row.enabled === false ? mark('no', 'warn') : mark('yes', 'good')) },
  { head: 'SKUs', kind: 'number', quiet: true, value: (row) => row.stocks },
  { head: 'On hand', kind: 'number', quiet: true, value: (row) => row.onHand },
  { head: 'Reserved', kind: 'number', quiet: true, value: (row) => row.reserved },
  { head: 'Available', kind: 'number', quiet: true, value: (row) => row.available },
  { head: 'Low or sold out', kind: 'number', quiet: true, value: (row) => row.low },
  { head: 'Contact', quiet: true, value: (row) => row.contact },
  { head: 'Address', quiet: true, value: (row) => row.address },
  { head: 'Position', csvLast: true, quiet: true, value: (row) => row.position },
  { head: 'Edit', csv: null, kind: 'actions', main: true, value: (row) => String(row.lastIndex), show: (row) => mayStock('', row.warehouse) && action('Edit', '', () => editWarehouse(row)) },
];

/** @param {Map<number, Sum>} sums @param {Stock[]} stocks */
function add(sums, stocks) {
  for (const stock of stocks) {
    const sum = sums.get(stock.warehouse) ?? { stocks: 0, onHand: 0, reserved: 0, available: 0, low: 0 };
    sums.set(stock.warehouse, sum);
    sum.stocks += 1;
    sum.onHand += stock.onHand;
    sum.reserved += stock.reserved;
    sum.available += stock.available;
    sum.low += stock.available <= stock.lowStockThreshold ? 1 : 0;
  }
}

/** The node's totals. One report covers all warehouses, but a scoped user needs one for each. */
async function reportedSums() {
  /** @type {Map<number, Totals>} */
  const sums = new Map();
  let levels = 0;
  const since = new Date(ledgerNow() - 60000).toISOString(); // a short period reads little history
  for (const warehouse of ownWarehouses().length > 0 ? ownWarehouses() : [0]) {
    const { totals, warehouseTotals = [] } = await readReport({ kind: 'REPORT_KIND_STOCK', warehouse, since, maxRows: 1, maxAge: '1s' });
    levels += Number(totals?.stockLevels);
    for (const row of warehouse !== 0 && totals ? [totals] : warehouseTotals) {
      const low = Number(row.lowLevels) + Number(row.soldOutLevels);
      sums.set(row.warehouse, { stocks: Number(row.stockLevels), onHand: row.onHand, available: row.available, low });
    }
  }
  return { sums, levels };
}

/** @returns {import('../page.js').Page} */
export function warehousesPage() {
  const table = new Table('Warehouses', columns, (row) => String(row.warehouse), 'No named warehouses. Select Calculate totals to list all warehouses with stock.');
  /** @type {Map<number, Totals>} */
  let sums = new Map();
  const told = el('p', { role: 'status' });
  const pools = poolsSection();
  const adder = el('button', { type: 'button', onclick: () => addUp() }, 'Calculate totals');

  function show() {
    /** @type {Map<number, Row>} */
    const rows = new Map([...sums].map(([warehouse, sum]) => [warehouse, { warehouse, ...sum }]));
    warehouseNumbers().forEach((warehouse) => rows.set(warehouse, { warehouse, ...rows.get(warehouse) }));
    warehouses().forEach((each) => rows.set(each.warehouse, { ...rows.get(each.warehouse), ...each }));
    return table.show([...rows.values()].sort((a, b) => a.warehouse - b.warehouse));
  }

  /** That takes a while if there are many stock levels, so the user has to ask for it. */
  async function addUp() {
    adder.disabled = true;
    fill(told, 'Calculating…');
    const startedAt = ledgerNow();
    try {
      /** @type {Map<number, Sum>} */
      const found = new Map();
      const { rows, next } = await readAll('ListStock', 'stocks', {}, MAX_LEVELS_READ, undefined, { maxPages: MAX_PAGES_READ });
      add(found, rows);
      const all = next === '' ? { sums: found, levels: rows.length } : await reportedSums();
      sums = all.sums;
      await show();
      const levels = [...sums.values()].reduce((count, sum) => count + Number(sum.stocks), 0);
      fill(told, `Totals include ${counted(levels, 'stock level')}. They are from ${fullTimeText(startedAt)}, and do not update by themselves.`, next && ' For so many, reserved units are not totalled.', levels < all.levels && ' Some warehouses are left out.');
    } catch (error) {
      fill(told, `Could not calculate the totals: ${/** @type {Error} */ (error).message}.`);
    }
    adder.disabled = false;
  }

  return {
    title: 'Warehouses',
    node: el('div', {}, heading('Warehouses', table.saver, adder, mayStock('', 0) && primaryAction('Add warehouse', 'n', addWarehouse)), panel([table.finder], table.node), told, pools.node),
    async refresh(signal) {
      await loadWarehouses(0, signal);
      await Promise.all([show(), pools.refresh(signal)]);
    },
  };
}
