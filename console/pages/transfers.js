// What is on its way: between warehouses, and from outside.
import { href, stockHref } from '../address.js';
import { CallError, read } from '../calls.js';
import { el, fill } from '../dom.js';
import { List } from '../list.js';
import { health } from '../live.js';
import { facts, heading, section } from '../page.js';
import { Table } from '../table.js';
import { name, nameText, number, time } from '../words.js';

/** @typedef {import('../messages.d.ts').Line} Line */
/** @typedef {import('../messages.d.ts').TransferOnItsWay} Transfer */

/** @param {Transfer} transfer */
const from = (transfer) => (transfer.fromOutside ? 'outside' : 'warehouses');

/** @type {import('../table.js').Column<Transfer>[]} */
const columns = [
  {
    head: 'Transfer',
    main: 'long',
    value: (transfer) => transfer.transferId,
    show: (transfer) => el('a', { href: href(['transfer', transfer.transferId]) }, name(transfer.transferId)),
  },
  { head: 'From', value: from },
  { head: 'To', main: true, value: (transfer) => transfer.toWarehouse },
  { head: 'Expected', kind: 'time', main: true, value: (transfer) => transfer.expectedAt },
  { head: 'Lines', kind: 'number', value: (transfer) => transfer.lineCount },
  { head: 'Sent', kind: 'time', value: (transfer) => transfer.createdAt },
  { head: 'Reason', quiet: true, value: (transfer) => transfer.reason },
  { head: 'Actor', csv: 'Who', quiet: true, value: (transfer) => transfer.actor, show: (transfer) => name(transfer.actor) },
];

/** @param {import('../address.js').Address} address @returns {import('../page.js').Page} */
export function transfersPage(address) {
  const table = new Table('Transfers', columns, (transfer) => transfer.transferId, 'No transfers in transit.');
  const list = new List(address, table);
  return {
    title: 'Transfers',
    node: el('div', {}, heading('Transfers', table.saver), list.node),
    refresh: (signal) => list.show('ListTransfers', 'transfers', {}, signal),
    heeds: ({ rows, left }) => left > 0 || rows.some((row) => row.op.startsWith('TRANSFER') || row.op === 'LOST' || row.op === 'CREATE'),
  };
}

/** Below ledger version 4 none are kept, and the request is refused. @param {string} transferId @param {AbortSignal} signal */
async function closedTransfer(transferId, signal) {
  try {
    /** @type {import('../messages.d.ts').GetTransferResponse} */
    const { transfer } = await read('GetTransfer', { transferId, closed: true }, signal);
    return transfer;
  } catch (error) {
    if (error instanceof CallError && (health.status?.ledgerVersion ?? 0) < 4) {
      return undefined;
    }
    throw error;
  }
}

/** @param {Transfer} transfer */
function outcomeOf({ total }) {
  return total ? `: ${number(total.shipped)} shipped, ${number(total.received)} received, ${number(total.lost)} lost, ${number(total.cancelled)} cancelled.` : '.';
}

/** @param {import('../address.js').Address} address @returns {import('../page.js').Page} */
export function transferPage(address) {
  const transferId = address.path[1] ?? '';
  const head = el('div', { class: 'numbers' });
  const lines = new Table(
    `Lines of transfer ${nameText(transferId)}`,
    [
      {
        head: 'SKU',
        main: 'long',
        value: (/** @type {Line} */ line) => line.sku,
        show: (/** @type {Line} */ line) => el('a', { href: stockHref(line.sku, line.warehouse) }, name(line.sku)),
      },
      { head: 'From warehouse', value: (line) => line.warehouse || 'outside' },
      { head: 'In transit', csv: 'On its way', kind: 'number', main: true, value: (line) => line.quantity },
    ],
    (line) => `${line.warehouse} ${line.sku}`,
    'Nothing is in transit for this transfer. It may have been received or cancelled.',
  );
  return {
    title: `Transfer ${nameText(transferId)}`,
    node: el('div', {}, heading(['Transfer ', name(transferId)]), head, section('Lines', [lines.saver], lines.node)),
    async refresh(signal) {
      /** @type {import('../messages.d.ts').GetTransferResponse} */
      const { transfer } = await read('GetTransfer', { transferId }, signal);
      const closed = await closedTransfer(transferId, signal);
      fill(
        head,
        closed && el('p', { class: transfer && 'caution' }, transfer ? 'This id was also used by an earlier transfer, closed ' : 'Closed ', time(closed.closedAt), outcomeOf(closed)),
        transfer &&
          facts([
            ['From', from(transfer)],
            ['To warehouse', transfer.toWarehouse],
            ['Expected', time(transfer.expectedAt)],
            ['Sent', time(transfer.createdAt)],
            ['Created by', transfer.actor],
            ['Reason', transfer.reason],
          ]),
      );
      lines.show(transfer?.lines ?? []);
    },
    heeds: ({ rows, left }) => left > 0 || rows.some((row) => row.orderId === transferId),
  };
}
