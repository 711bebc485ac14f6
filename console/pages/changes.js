// What happens, as it happens; and what has happened before, page by page.
import { el, fill } from '../dom.js';
import { historyTable } from '../history.js';
import { List } from '../list.js';
import { heading } from '../page.js';
import { name, nameText, number } from '../words.js';

/** @typedef {import('../messages.d.ts').HistoryRow} HistoryRow */

/** Older ones leave at the bottom while new ones come. */
const SHOWN_MOST = 200;

/** @param {HistoryRow} row */
const keyOf = (row) => `${row.logIndex}.${row.sub}`;

/** Each once, the newest first. @param {HistoryRow[]} rows */
function merge(rows) {
  const each = new Map(rows.map((row) => [keyOf(row), row]));
  return [...each.values()].sort((a, b) => Number(b.logIndex) - Number(a.logIndex) || b.sub - a.sub).slice(0, SHOWN_MOST);
}

/** Of everything, or of one stock. @param {import('../address.js').Address} address @returns {import('../page.js').Page} */
export function changesPage(address) {
  const sku = address.query.get('sku') ?? '';
  const warehouse = Number(address.query.get('warehouse') ?? 0);
  const table = historyTable('Changes', sku ? ['SKU', 'Warehouse'] : []);
  const list = new List(address, table);
  let isHeld = false;
  /** What has come since. @type {HistoryRow[]} */
  let waiting = [];
  const hold = el('button', { type: 'button', 'aria-keyshortcuts': 'h', hidden: !list.isAtBeginning, onclick: () => turn() }, 'Pause');

  function turn() {
    isHeld = !isHeld;
    const rows = waiting;
    waiting = [];
    take(rows);
  }

  /** @param {HistoryRow[]} rows that follow those that are shown */
  function take(rows) {
    if (isHeld) {
      waiting = merge([...waiting, ...rows]);
    } else {
      table.show(merge([...rows, ...table.rows]));
    }
    const since = waiting.length === SHOWN_MOST ? `${SHOWN_MOST} or more` : number(waiting.length);
    fill(hold, !isHeld ? 'Pause' : waiting.length > 0 ? `Resume (${since} new)` : 'Resume');
  }

  return {
    title: sku ? `Changes to ${nameText(sku)}` : 'Changes',
    node: el('div', {}, heading(sku ? ['Changes to ', name(sku)] : 'Changes', hold, table.saver), list.node),
    async refresh(signal) {
      const asked = sku ? { sku, warehouse: warehouse || 1 } : { allSkus: true, warehouse };
      const rows = await list.read('ListHistory', 'rows', { ...asked, newestFirst: true }, signal);
      const read = new Set(rows.map(keyOf));
      if (!isHeld && !table.rows.some((row) => read.has(keyOf(row)))) {
        table.show([]); // there are others in between, which nobody has read
      }
      take(rows);
    },
    heeds({ rows, left }) {
      if (list.isAtBeginning && left === 0) {
        take(rows.filter((row) => (!sku || row.sku === sku) && (!warehouse || row.warehouse === warehouse)));
      }
      return list.isAtBeginning && left > 0;
    },
  };
}
