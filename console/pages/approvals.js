// Changes of stocks that one person may not make alone: what waits for another one, who can say yes or no here.
import { itemColumn, warehouseColumn } from '../columns.js';
import { el } from '../dom.js';
import { List } from '../list.js';
import { heading, panel } from '../page.js';
import { Table } from '../table.js';
import { approveAdjustment, commandLabel, commandText, rejectAdjustment } from '../tasks/approvals.js';
import { change, left, name } from '../words.js';

/** @typedef {import('../messages.d.ts').WaitingAdjustment} WaitingAdjustment */

/** @type {import('../table.js').Column<WaitingAdjustment>[]} */
const columns = [
  itemColumn,
  warehouseColumn,
  { head: 'Command', csvLast: true, whole: true, value: commandText, show: commandLabel },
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
        el('button', { type: 'button', onclick: () => approveAdjustment(row) }, 'Approve'),
        ' ',
        el('button', { type: 'button', class: 'quiet', onclick: () => rejectAdjustment(row) }, 'Reject'),
      ),
  },
];

/** @param {import('../address.js').Address} address @param {() => void} again @returns {import('../page.js').Page} */
export function approvalsPage(address, again) {
  const table = new Table('Approvals', columns, (row) => String(row.adjustment), 'No pending adjustments.');
  const list = new List(address, table, again);
  return {
    title: 'Approvals',
    node: el('div', {}, heading('Approvals', table.saver), panel([table.finder], list.node)),
    refresh: (signal) => list.show('ListWaitingAdjustments', 'adjustments', {}, signal),
    heeds: () => true, // what begins to wait is no change yet
  };
}
