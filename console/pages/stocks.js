// Stocks: all of them, those that begin like this, those that want somebody's attention.
import { stockHref } from '../address.js';
import { warehouseColumn } from '../columns.js';
import { el, fill } from '../dom.js';
import { choice, filterForm, skuPrefixField, warehouseChoice } from '../filter.js';
import { Slip } from '../forms/fields.js';
import { exportedColumn, warnIfNotImportable } from '../imports/exported.js';
import { itemName } from '../items.js';
import { List, MAX_ARRANGED_ROWS } from '../list.js';
import { readNamedStock } from '../named_stock.js';
import { warn } from '../notices.js';
import { action, heading, panel, primaryAction } from '../page.js';
import { readAll } from '../paging.js';
import { mayStock, mayStockSome } from '../scope.js';
import { Selection } from '../selection.js';
import { currentStore } from '../store.js';
import { EXPORT_ADVICE, Table } from '../table.js';
import { keyText } from '../tasks/levels.js';
import { editPolicies } from '../tasks/policies.js';
import { addSku } from '../tasks/stock.js';
import { moveStock } from '../tasks/transfers.js';
import { importableName, inWarehouse } from '../warehouse_names.js';
import { counted, name, number } from '../words.js';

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
    const none = stock.inQuotas > 0 ? 'only in quotas' : 'sold out';
    marks.push(stock.available === 0 ? [none, 'bad'] : ['low', 'warn']);
  }
  if (stock.shortfall > 0) {
    marks.push([`shortfall of ${number(stock.shortfall)}`, 'bad']);
  }
  if (stock.unassigned < 0) {
    marks.push(['needs a count by lot', 'warn']);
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
  { head: 'Blocked or expired', csv: null, kind: 'number', quiet: true, value: (stock) => stock.blocked },
  { head: 'Short-dated', csv: null, kind: 'number', quiet: true, value: (stock) => stock.shortDated },
  { head: 'Without lot', csv: null, kind: 'number', quiet: true, value: (stock) => Math.max(0, stock.unassigned) },
  { head: 'Safety stock', csv: 'Kept back', kind: 'number', quiet: true, value: (stock) => stock.safetyStock },
  { head: 'In quotas', csvLast: true, kind: 'number', quiet: true, value: (stock) => stock.inQuotas },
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
    skus: (stock) => [stock.sku],
    value: (stock) => stock.sku,
    show: (stock) => el('a', { href: stockHref(stock.sku, stock.warehouse) }, name(stock.sku)),
  },
  { head: 'Name', csv: null, whole: true, quiet: true, value: (stock) => itemName(stock.sku), show: (stock) => el('bdi', {}, itemName(stock.sku)) },
  {
    ...warehouseColumn,
    get usual() {
      return warehouseColumn.usual;
    },
    asShown: [{ head: 'Warehouse', value: (stock) => importableName(stock.warehouse) }],
  },
  ...stockNumbers,
  exportedColumn,
];

/** @param {Address} address */
function requestOf(address) {
  const { query } = address;
  return {
    skuPrefix: query.get('sku') ?? '',
    warehouse: currentStore(address),
    lowStockOnly: query.get('show') === 'low',
    overcommittedOnly: query.get('show') === 'overcommitted',
    retiredToo: query.get('show') === 'retired',
  };
}

/** Edits the selected stock levels, or all that the filters match. @param {Address} address @param {Table<Stock>} table @param {Stock[]} selected */
function editPoliciesOf(address, table, selected) {
  if (selected.length > 0) {
    editPolicies(`For the ${counted(selected.length, 'selected stock level')}.`, async () => selected);
    return;
  }
  editPolicies('For all your stock levels that match the filters, on all pages. To edit fewer, select their rows first.', async () => {
    const { rows, next } = await readAll('ListStock', 'stocks', requestOf(address), MAX_ARRANGED_ROWS + 1);
    if (next !== '' || rows.length > MAX_ARRANGED_ROWS) {
      throw new Slip(`More than ${number(MAX_ARRANGED_ROWS)} stock levels match. Narrow the filters, or use holdfast import.`);
    }
    return table.filter(rows.filter(({ sku, warehouse }) => mayStock(sku, warehouse)));
  });
}

/**
 * Returns the function that reads and shows the list. If it is capped, the filter also gets later rows that match by name.
 * @param {Address} address @param {List} list
 */
function withNamedStock(address, list) {
  const { table } = list;
  /** @type {Stock[]} */
  let listed = [];
  let search = new AbortController();

  async function show() {
    search.abort();
    const { signal } = (search = new AbortController());
    const text = list.isCapped ? table.finder.value.trim() : '';
    const named = await readNamedStock(text, requestOf(address), listed, signal).catch((error) => {
      if (!signal.aborted) {
        warn(`The names of further SKUs could not be searched: ${error.message}.`);
      }
      return [];
    });
    if (!signal.aborted) {
      if (list.isCapped) {
        const further = named.length > 0 ? ` and ${counted(named.length, 'later row')} found by name` : '';
        table.setPartial({ which: `the first ${counted(listed.length, 'row')}${further}`, advice: list.advice });
      }
      await table.show([...listed, ...named]);
    }
  }

  const { onArranged } = table;
  table.onArranged = () => (list.isCapped && table.isArranged ? void show() : onArranged());
  /** @param {AbortSignal} signal */
  return async (signal) => {
    listed = await list.read('ListStock', 'stocks', requestOf(address), signal);
    await show();
  };
}

/** @param {Address} address @param {() => void} again @returns {import('../page.js').Page} */
export function stocksPage(address, again) {
  /** @type {Selection<Stock>} */
  const selection = new Selection((stock) => keyText(stock), (count) => fill(policies, count > 0 ? `Edit ${counted(count, 'policy', 'policies')}` : 'Edit policies'));
  const table = new Table('Inventory', [selection.column, ...columns], keyText, 'No matching SKUs.');
  table.onExported = warnIfNotImportable;
  const list = new List(address, table, again);
  list.advice = `${EXPORT_ADVICE} To see what is running out, choose “Low stock”.`;
  const showList = withNamedStock(address, list);
  selection.follow(table);
  table.finder.placeholder = 'Filter by name';
  const prefix = skuPrefixField(address, again);
  prefix.input.setAttribute('aria-keyshortcuts', 'f');
  const filter = filterForm(address, again, [
    choice(address, 'show', 'Filter inventory', [
      ['', 'All'],
      ['low', 'Low stock'],
      ['overcommitted', 'Overcommitted'],
      ['retired', 'Include retired'],
    ]),
    warehouseChoice(address, true),
    ...prefix.nodes,
  ]);
  const policies = action('Edit policies', 'p', () => editPoliciesOf(address, table, selection.rows));
  const tools = [table.saver, ...(mayStockSome() ? [policies, action('Move stock', 'm', () => moveStock()), primaryAction('Add SKU', 'n', addSku)] : [])];
  return {
    title: 'Inventory',
    node: el('div', {}, heading('Inventory', ...tools), panel([filter, table.finder], selection.allBox, list.node)),
    async refresh(signal) {
      const asked = requestOf(address);
      await showList(signal);
      const isAsked = Object.values({ ...asked, warehouse: 0 }).some(Boolean);
      const none = asked.warehouse ? `No inventory${inWarehouse(asked.warehouse)} yet.` : 'No inventory yet.';
      fill(table.empty, isAsked ? 'No matching SKUs.' : `${none} Add a SKU, or import a sheet.`);
    },
    heeds: () => true,
    warehouse: () => requestOf(address).warehouse,
  };
}
