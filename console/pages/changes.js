// What happens, as it happens; and what has happened before, page by page.
import { el, fill } from '../dom.js';
import { filterForm } from '../filter.js';
import { activityChoice, activityFilter, historyTable } from '../history.js';
import { List, MAX_ARRANGED_ROWS } from '../list.js';
import { heading, panel } from '../page.js';
import { dayRange } from '../reports/period.js';
import { ownWarehouses } from '../scope.js';
import { EXPORT_ADVICE } from '../table.js';
import { name, nameText, number } from '../words.js';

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
  const warehouse = Number(address.query.get('warehouse') ?? 0);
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
  const filter = filterForm(address, again, [activity, day('since', 'From'), day('until', 'To')]);
  let shownRange = '';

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
    node: el('div', {}, heading(sku ? ['Changes to ', name(sku)] : 'Changes', hold, table.saver), panel([filter, table.finder], list.node)),
    async refresh(signal) {
      const asked = sku ? { sku, warehouse: warehouse || (ownWarehouses()[0] ?? 1) } : { allSkus: true, warehouse };
      const range = dayRange(address);
      table.only = activityFilter(activity.value);
      const rows = await list.read('ListHistory', 'rows', { ...asked, ...range, newestFirst: true }, signal);
      if (JSON.stringify([range, activity.value]) !== shownRange) {
        shownRange = JSON.stringify([range, activity.value]);
        [table.rows, waiting, isHeld] = [[], [], false];
      }
      const read = new Set(rows.map(keyOf));
      if (!isHeld && !table.rows.some((row) => read.has(keyOf(row)))) {
        table.rows = []; // there are others in between, which nobody has read
      }
      await take(rows);
    },
    warehouse: () => warehouse,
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
