// Changes of stocks that one person may not make alone: what waits for another one, who can say yes or no here.
import { stockHref } from '../address.js';
import { askForApproval, askForRejection } from '../commands.js';
import { el } from '../dom.js';
import { List } from '../list.js';
import { heading } from '../page.js';
import { Table, warehouseColumn } from '../table.js';
import { change, left, name } from '../words.js';

/** @typedef {import('../messages.d.ts').WaitingAdjustment} WaitingAdjustment */

/** @param {() => void} again @returns {import('../table.js').Column<WaitingAdjustment>[]} */
const columnsWith = (again) => [
  {
    head: 'SKU',
    main: 'long',
    value: (row) => row.sku,
    show: (row) => el('a', { href: stockHref(row.sku, row.warehouse) }, name(row.sku)),
  },
  warehouseColumn,
  { head: 'On hand at request', csv: 'On hand then', kind: 'number', value: (row) => row.onHand },
  { head: 'Change', kind: 'number', main: true, value: (row) => row.change, show: (row) => el('strong', {}, change(row.change)) },
  { head: 'Requested by', csv: 'Who asks', value: (row) => row.actor, show: (row) => name(row.actor) },
  { head: 'Reason', csv: 'Why', quiet: true, value: (row) => [row.reason, row.remark].filter(Boolean).join(', ') },
  { head: 'Requested', csv: 'Asked', kind: 'time', value: (row) => row.askedAt },
  { head: 'Expires in', csv: 'Time left', value: (row) => row.endsAt, show: (row) => left(row.endsAt) },
  {
    head: 'Actions',
    csv: 'Number',
    main: true,
    value: (row) => String(row.adjustment),
    show: (row) =>
      el(
        'span',
        {},
        el('button', { type: 'button', onclick: () => askForApproval(row, again) }, 'Approve'),
        ' ',
        el('button', { type: 'button', class: 'quiet', onclick: () => askForRejection(row, again) }, 'Reject'),
      ),
  },
];

/** @param {import('../address.js').Address} address @param {() => void} again @returns {import('../page.js').Page} */
export function approvalsPage(address, again) {
  const table = new Table('Approvals', columnsWith(again), (row) => String(row.adjustment), 'No pending adjustments.');
  const list = new List(address, table);
  return {
    title: 'Approvals',
    node: el('div', {}, heading('Approvals', table.saver), list.node),
    refresh: (signal) => list.show('ListWaitingAdjustments', 'adjustments', {}, signal),
    heeds: () => true, // what begins to wait is no change yet
  };
}
