// Stocktakings: how far they are, and what was found.
import { href, stockHref } from '../address.js';
import { read } from '../calls.js';
import { el, fill } from '../dom.js';
import { choice, Filter } from '../filter.js';
import { List } from '../list.js';
import { facts, heading, section } from '../page.js';
import { Table, warehouseColumn } from '../table.js';
import { change, name, nameText, number, time, word } from '../words.js';

/** @typedef {import('../messages.d.ts').Count} Count */
/** @typedef {import('../messages.d.ts').CountedLine} CountedLine */

/** @param {Count} count */
const stateMark = ({ state }) => el('span', { class: `mark ${state === 'OPEN' ? 'good' : ''}` }, word(state));

/** @type {import('../table.js').Column<Count>[]} */
const columns = [
  {
    head: 'Count',
    main: 'long',
    value: (count) => count.countId,
    show: (count) => el('a', { href: href(['count', count.countId]) }, name(count.countId)),
  },
  warehouseColumn,
  { head: 'Status', csv: 'State', main: true, value: (count) => word(count.state), show: stateMark },
  { head: 'SKUs', kind: 'number', value: (count) => (count.whole ? 'all' : count.totals?.lines), show: (count) => (count.whole ? 'all' : number(count.totals?.lines ?? 0)) },
  { head: 'Counted', kind: 'number', value: (count) => count.totals?.counted },
  { head: 'Posted', kind: 'number', value: (count) => count.totals?.posted },
  { head: 'Opened', kind: 'time', value: (count) => count.openedAt },
  { head: 'Reason', quiet: true, value: (count) => count.reason },
  { head: 'Actor', csv: 'Who', quiet: true, value: (count) => count.actor, show: (count) => name(count.actor) },
];

/** @param {import('../address.js').Address} address @returns {import('../page.js').Page} */
export function countsPage(address) {
  const table = new Table('Counts', columns, (count) => count.countId, 'No counts in the last 90 days.');
  const list = new List(address, table);
  return {
    title: 'Counts',
    node: el('div', {}, heading('Counts', table.saver), list.node),
    refresh: (signal) => list.show('ListCounts', 'counts', {}, signal),
  };
}

/** @param {CountedLine} line */
function notes(line) {
  return line.posted ? 'posted' : line.stale ? 'recount needed: stock changed after counting' : '';
}

/** @type {import('../table.js').Column<CountedLine>[]} */
const lineColumns = [
  { head: 'SKU', main: 'long', value: (line) => line.sku },
  { head: 'Expected', kind: 'number', value: (line) => (line.countedAt ? line.expected : undefined) },
  { head: 'Counted', kind: 'number', main: true, value: (line) => (line.countedAt ? line.counted : undefined) },
  { head: 'Difference', kind: 'number', main: true, value: (line) => line.difference, show: (line) => change(line.difference) },
  { head: 'On hand now', kind: 'number', value: (line) => line.onHand },
  { head: 'Status', csv: 'State', quiet: true, value: notes },
  { head: 'Counted at', csv: 'When', kind: 'time', value: (line) => line.countedAt },
  { head: 'Actor', csv: 'Who', quiet: true, value: (line) => line.actor, show: (line) => name(line.actor) },
];

/** @param {import('../address.js').Address} address @param {() => void} again @returns {import('../page.js').Page} */
export function countPage(address, again) {
  const countId = address.path[1] ?? '';
  /** @type {Count | undefined} */
  let count;
  const head = el('div', { class: 'numbers' });
  const [sku, ...others] = lineColumns;
  /** @param {CountedLine} line */
  const link = (line) => el('a', { href: stockHref(line.sku, count?.warehouse ?? 1) }, name(line.sku));
  const lines = new Table(`Count ${nameText(countId)}`, [{ ...sku, show: link }, ...others], (line) => line.sku, 'No lines found.');
  const list = new List(address, lines);
  const filter = new Filter(address, again, [
    choice(address, 'which', 'Filter lines', [
      ['', 'Counted'],
      ['DIFFERENT', 'Discrepancies'],
      ['TO_COUNT', 'To count'],
    ]),
  ]);
  return {
    title: `Count ${nameText(countId)}`,
    node: el('div', {}, heading(['Count ', name(countId)]), head, section('Lines', [filter.node, lines.saver], list.node)),
    async refresh(signal) {
      const which = address.query.get('which') ?? 'COUNTED';
      ({ count } = /** @type {import('../messages.d.ts').GetCountResponse} */ (await read('GetCount', { countId }, signal)));
      fill(
        head,
        count
          ? facts([
              ['Status', stateMark(count)],
              ['Warehouse', count.warehouse],
              ['Counted', number(count.totals?.counted ?? 0)],
              ['Posted', number(count.totals?.posted ?? 0)],
              ['Opened', time(count.openedAt)],
              ['Closed', time(count.closedAt)],
              ['Opened by', count.actor],
              ['Reason', count.reason],
            ])
          : el('p', { class: 'empty' }, 'Count not found. It may have been purged.'),
      );
      await list.show('ListCountLines', 'lines', { countId, which }, signal);
    },
    heeds: ({ rows, left }) => left > 0 || rows.some((row) => row.orderId === countId),
  };
}
