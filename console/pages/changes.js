// What happens, as it happens; and what has happened before, page by page.
import { href, isOpen } from '../address.js';
import { el, fill } from '../dom.js';
import { filterForm, warehouseChoice } from '../filter.js';
import { lookupFilter } from '../forms/lookup_field.js';
import { activityChoice, activityFilter, historyTable } from '../history.js';
import { List, MAX_ARRANGED_ROWS } from '../list.js';
import { skuLookup } from '../lookups.js';
import { heading, panel } from '../page.js';
import { dayRange } from '../reports/period.js';
import { readSums } from '../stock_sums.js';
import { currentStore, storeOfSku } from '../store.js';
import { EXPORT_ADVICE } from '../table.js';
import { inWarehouse, warehouseName } from '../warehouse_names.js';
import { name, nameText, number, someOf } from '../words.js';

/** @typedef {import('../messages.d.ts').HistoryRow} HistoryRow */

/** Older ones leave at the bottom while new ones come. */
const SHOWN_MOST = 200;

/** @param {HistoryRow} row */
const keyOf = (row) => `${row.logIndex}.${row.sub}`;

/** Each once, the newest first. @param {HistoryRow[]} rows @param {number} [most] */
function merge(rows, most = SHOWN_MOST) {
  const each = new Map(rows.map((row) => [keyOf(row), row]));
  return [...each.values()].sort((a, b) => Number(b.logIndex) - Number(a.logIndex) || b.sub - a.sub).slice(0, most);
}

/** Of everything, or of one stock. @param {import('../address.js').Address} address @param {() => void} again @returns {import('../page.js').Page} */
export function changesPage(address, again) {
  const sku = address.query.get('sku') ?? '';
  const chosen = () => currentStore(address);
  /** The one that is shown; 0: all. */
  let warehouse = chosen();
  const table = historyTable('Changes', sku ? ['SKU', 'Warehouse'] : []);
  const list = new List(address, table, again);
  list.advice = `Choose dates to see older changes. ${EXPORT_ADVICE}`;
  let isHeld = false;
  /** What has come since. @type {HistoryRow[]} */
  let waiting = [];
  const hold = el('button', { type: 'button', 'aria-keyshortcuts': 'h', hidden: !list.isAtBeginning, onclick: () => turn() }, 'Pause');

  /** @param {string} field @param {string} label */
  const day = (field, label) => el('label', { class: 'inline' }, label, el('input', { type: 'date', name: field, value: address.query.get(field) }));
  const activity = activityChoice(address.query.get('activity'));
  const places = warehouseChoice(address, true);
  if (sku) {
    places.querySelector('option[value=""]')?.remove();
  }
  const filter = filterForm(address, again, [places, activity, day('since', 'From'), day('until', 'To')]);
  let shownRange = '';
  // The columns depend on the SKU, so another one opens another page.
  const skuFilter = lookupFilter(skuLookup, { name: 'sku', value: sku, placeholder: 'SKU, name or barcode', 'aria-label': 'SKU', class: false }, 'change', (value, isInitial) => {
    if (value !== sku && isOpen(address)) {
      location[isInitial ? 'replace' : 'assign'](href(['changes'], { ...Object.fromEntries(address.query), from: '', sku: value }));
    }
  });
  const skuForm = el('form', { class: 'filter', onsubmit: (event) => event.preventDefault() }, skuFilter.nodes);
  const place = el('span');
  const elsewhere = el('p', { class: 'note' });

  /** The ledger lists the changes of a SKU for one warehouse. Without a choice, that is the first one that has it. @param {AbortSignal} signal */
  async function chooseWarehouse(signal) {
    const [sum] = sku ? await readSums([sku], signal) : [];
    const stocked = sum?.places.flatMap(({ stock }) => stock?.warehouse ?? []) ?? [];
    signal.throwIfAborted();
    warehouse = sum ? storeOfSku(address, sku, sum) : chosen();
    fill(table.empty, sku && !stocked.includes(warehouse) ? `No such SKU is stocked${inWarehouse(warehouse)}.` : table.whenEmpty);
    const others = stocked.filter((each) => each !== warehouse).map((each) => warehouseName(each));
    if (sku && [...places.options].some(({ value }) => value === String(warehouse))) {
      places.value = String(warehouse);
    }
    fill(place, sku && inWarehouse(warehouse));
    fill(elsewhere, others.length > 0 && `This SKU is also stocked in ${someOf(others)}. Choose a warehouse to see its changes.`);
    elsewhere.hidden = others.length === 0;
  }

  function turn() {
    isHeld = !isHeld;
    const rows = waiting;
    waiting = [];
    void take(rows);
  }

  /** @param {HistoryRow[]} rows that follow those that are shown */
  async function take(rows) {
    if (isHeld) {
      waiting = merge([...waiting, ...rows]);
    }
    await table.show(merge(isHeld ? table.rows : [...rows, ...table.rows], table.isArranged ? MAX_ARRANGED_ROWS : SHOWN_MOST));
    const since = waiting.length === SHOWN_MOST ? `${SHOWN_MOST} or more` : number(waiting.length);
    fill(hold, !isHeld ? 'Pause' : waiting.length > 0 ? `Resume (${since} new)` : 'Resume');
  }

  return {
    title: sku ? `Changes to ${nameText(sku)}` : 'Changes',
    node: el('div', {}, heading(sku ? ['Changes to ', name(sku), place] : 'Changes', hold, table.saver), panel([skuForm, filter, table.finder], elsewhere, list.node)),
    async refresh(signal) {
      await chooseWarehouse(signal);
      const asked = sku ? { sku, warehouse } : { allSkus: true, warehouse };
      const range = dayRange(address);
      table.only = activityFilter(activity.value);
      const rows = await list.read('ListHistory', 'rows', { ...asked, ...range, newestFirst: true }, signal);
      if (JSON.stringify([range, activity.value, warehouse]) !== shownRange) {
        shownRange = JSON.stringify([range, activity.value, warehouse]);
        [table.rows, waiting, isHeld] = [[], [], false];
      }
      const read = new Set(rows.map(keyOf));
      if (!isHeld && !table.rows.some((row) => read.has(keyOf(row)))) {
        table.rows = []; // there are others in between, which nobody has read
      }
      await take(rows);
    },
    warehouse: chosen,
    heeds({ rows, left }) {
      if (address.query.has('since') || address.query.has('until')) {
        return list.isAtBeginning && left + rows.length > 0;
      }
      if (list.isAtBeginning && left === 0 && rows.length > 0) {
        void take(rows.filter((row) => (!sku || row.sku === sku) && (!warehouse || row.warehouse === warehouse)));
      }
      return list.isAtBeginning && left > 0;
    },
  };
}
