// Changes of stocks that one person may not make alone: what waits for another one, who can say yes or no here.
import { itemColumn, warehouseColumn } from '../columns.js';
import { el, fill } from '../dom.js';
import { filterForm, warehouseChoice } from '../filter.js';
import { heading, panel, primaryAction } from '../page.js';
import { MAX_PENDING, readAll } from '../paging.js';
import { mayStockSome } from '../scope.js';
import { Selection } from '../selection.js';
import { currentStore } from '../store.js';
import { Table } from '../table.js';
import { approveAdjustment, approveMany, commandLabel, commandText, mayApprove, mayReject, rejectAdjustment } from '../tasks/approvals.js';
import { change, counted, left, name, number } from '../words.js';

/** @typedef {import('../messages.d.ts').WaitingAdjustment} WaitingAdjustment */

/** @type {import('../table.js').Column<WaitingAdjustment>[]} */
const columns = [
  itemColumn,
  warehouseColumn,
  { head: 'Activity', csv: 'Command', csvLast: true, whole: true, value: commandText, show: commandLabel },
  { head: 'On hand at request', csv: 'On hand then', kind: 'number', value: (row) => row.onHand },
  { head: 'Change', kind: 'number', main: true, value: (row) => row.change, show: (row) => el('strong', {}, change(row.change)) },
  { head: 'Requested by', csv: 'Who asks', value: (row) => row.actor, show: (row) => name(row.actor) },
  { head: 'Reason', csv: 'Why', quiet: true, value: (row) => [row.reason, row.remark].filter(Boolean).join(', ') },
  { head: 'Requested', csv: 'Asked', kind: 'time', value: (row) => row.askedAt },
  { head: 'Expires in', csv: 'Time left', kind: 'time', value: (row) => row.endsAt, show: (row) => left(row.endsAt) },
  {
    head: 'Actions',
    csv: 'Number',
    kind: 'actions',
    whole: true,
    value: (row) => String(row.adjustment),
    show: (row) =>
      el(
        'span',
        {},
        mayApprove(row) && el('button', { type: 'button', onclick: () => approveAdjustment(row) }, 'Approve'),
        ' ',
        mayReject(row) && el('button', { type: 'button', class: 'quiet', onclick: () => rejectAdjustment(row) }, 'Reject'),
      ),
  },
];

/** @param {WaitingAdjustment} row */
const keyOf = (row) => String(row.adjustment);

/** @param {string} title @param {import('../table.js').Column<WaitingAdjustment>[]} [first] further columns */
export function pendingTable(title, first = []) {
  return new Table(title, [...first, ...columns], keyOf, 'No pending adjustments.');
}

/** A request for a transfer names one warehouse, but concerns both ends. @param {number} store 0: all */
export const concerning = (store) => (/** @type {WaitingAdjustment} */ row) => [0, row.warehouse].includes(store) || row.transferId !== '';

/** @param {import('../address.js').Address} address @param {() => void} again @returns {import('../page.js').Page} */
export function approvalsPage(address, again) {
  const approve = primaryAction('Approve selected', 'a', () => approveMany(selection.rows));
  /** @type {Selection<WaitingAdjustment>} */
  const selection = new Selection(keyOf, (count) => {
    approve.disabled = count === 0;
    fill(approve, count > 0 ? `Approve ${number(count)} selected` : 'Approve selected');
  });
  const table = pendingTable('Approvals', [selection.column]);
  selection.follow(table);
  const filter = filterForm(address, again, [warehouseChoice(address, true)]);
  const elsewhere = el('p', { class: 'note' });
  return {
    title: 'Approvals',
    node: el('div', {}, heading('Approvals', table.saver, mayStockSome() && approve), panel([filter, table.finder], elsewhere, selection.allBox, table.node)),
    async refresh(signal) {
      const { rows, next } = await readAll('ListWaitingAdjustments', 'adjustments', {}, MAX_PENDING, signal);
      table.setPartial(next !== '' && { advice: ['For all of them, run ', el('code', {}, 'holdfast stock waiting'), '.'] });
      const own = rows.filter(concerning(currentStore(address)));
      fill(elsewhere, own.length < rows.length && `${counted(rows.length - own.length, 'more change is', 'more changes are')} pending in other warehouses.`);
      await table.show(own);
    },
    heeds: () => true, // what begins to wait is no change yet
  };
}
