// The cluster as the node sees it that has served this page: who leads, who lags, what needs somebody's attention.
import { status as ask } from '../calls.js';
import { el, fill } from '../dom.js';
import { leads, noteLeader } from '../leadership.js';
import { REQUIRED_VERSION } from '../ledger_version.js';
import { facts, heading, panel, section } from '../page.js';
import { Table } from '../table.js';
import { change, number, size, span, time, word } from '../words.js';

/** @typedef {import('../messages.d.ts').Int} Int */
/** @typedef {import('../messages.d.ts').Member} Member */
/** @typedef {import('../messages.d.ts').Status} Status */
/** @typedef {{member: Member, status: Status}} Row */

/** @param {Int} a @param {Int} b */
const difference = (a, b) => Math.max(0, Number(a) - Number(b));

/** @param {Row} row */
const isSelf = ({ member, status }) => member.nodeId === status.nodeId;

/** @param {Row} row */
function stateOf(row) {
  const { member, status } = row;
  if (member.nodeId === status.leaderId) {
    return Number(status.transferringTo) !== 0 ? `transferring leadership to node ${status.transferringTo}` : 'leader';
  }
  if (!isSelf(row)) {
    return member.connected ? 'connected' : 'not connected';
  }
  return status.fetching ? 'receiving snapshot' : word(status.state);
}

/** Entries that it has still to get, or to apply. Of others the leader alone knows. @param {Row} row */
function lagOf({ member, status }) {
  if (member.nodeId === status.nodeId) {
    return difference(status.commitIndex, status.appliedIndex);
  }
  return status.state === 'LEADER' && member.heard ? difference(status.commitIndex, member.matchIndex) : undefined;
}

/** @param {string} address @param {string} text */
const consoleLink = (address, text) => el('a', { href: `http://${address}/#/nodes` }, text);

/** @type {import('../table.js').Column<Row>[]} */
const columns = [
  {
    head: 'Node',
    main: 'long',
    value: ({ member }) => Number(member.nodeId),
    show: (row) => el(isSelf(row) ? 'strong' : 'span', {}, `${row.member.nodeId}${isSelf(row) ? ' (this node)' : ''}`),
  },
  {
    head: 'State',
    main: true,
    value: stateOf,
    show: (row) => el('span', { class: `mark ${stateOf(row) === 'leader' ? 'good' : stateOf(row) === 'not connected' ? 'bad' : ''}` }, stateOf(row)),
  },
  { head: 'Role', value: ({ member }) => word(member.role) },
  { head: 'Lag', kind: 'number', main: true, value: lagOf, show: (row) => (lagOf(row) === undefined ? '' : number(lagOf(row) ?? 0)) },
  {
    head: 'Last contact',
    csv: 'Heard',
    value: (row) => (row.status.state === 'LEADER' && !isSelf(row) ? (row.member.heard ? `${number(row.member.lastContactMs)} ms ago` : 'never') : ''),
    quiet: true,
  },
  {
    head: 'Clock offset',
    csv: 'Clock',
    quiet: true,
    value: (row) => (row.member.clockOffsetMs === undefined || isSelf(row) ? '' : `${change(row.member.clockOffsetMs) || '0'} ms`),
  },
  {
    head: 'Console',
    quiet: true,
    value: ({ member }) => member.clientAddress,
    show: ({ member }) => consoleLink(member.clientAddress, member.clientAddress),
  },
  { head: 'Peer address', csv: 'Address for nodes', value: ({ member }) => member.peerAddress },
];

/** What should not be overlooked. @param {Status} status @returns {[string, string][]} how it looks, and the words */
export function troublesOf(status) {
  /** @type {[string, string | false][]} */
  const troubles = [
    ['bad', Number(status.removedIndex) !== 0 && 'This node was removed from the cluster. Open the console of a current member.'],
    ['bad', status.leaderId === 0 && 'The cluster has no leader. Changes are unavailable until one is elected.'],
    ['bad', status.digestAlarm && `State digest mismatch: ${status.digestAlarm}`],
    ['bad', status.possibleLoss && `Possible data loss: ${status.possibleLoss}`],
    ['bad', status.damage.map((each) => `Data corruption: ${each.message}`).join('. ')],
    ['bad', status.refuses && `This node is refusing commands: ${status.refuses}`],
    ['bad', status.diskStall && `This node's disk is stalled: ${status.diskStall}`],
    ['bad', status.commandStall && `Changes are stalled: ${status.commandStall}`],
    ['warn', status.unreachablePorts && `This node ${status.unreachablePorts}`],
    ['warn', status.clockWarning && `Clock warning: ${status.clockWarning}`],
    ['warn', status.readOnly],
    ['warn', status.historyWaits && 'History past its retention period is kept until it is exported. Run: holdfast export history --done FILE'],
    [
      'warn',
      status.ledgerVersion >= REQUIRED_VERSION &&
        status.ledgerVersionReady > status.ledgerVersion &&
        `All members support ledger version ${status.ledgerVersionReady} (current: ${status.ledgerVersion}). Raising it cannot be undone. Upgrade the gateways, the archiver and the backup machine first, then run: holdfast cluster upgrade --to ${status.ledgerVersionReady}`,
    ],
  ];
  return /** @type {[string, string][]} */ (troubles.filter(([, words]) => words));
}

/** @param {Status} status */
function leaderText(status) {
  if (status.leaderId === 0) {
    return el('p', {}, 'No leader.');
  }
  const [lead] = leads(status.clusterId);
  return el(
    'p',
    {},
    el('strong', {}, `Node ${status.leaderId} is the leader`),
    ` in term ${number(status.term)}`,
    lead && [' since ', time(lead.at), !lead.seen && ' or earlier'],
    '. ',
    status.state !== 'LEADER' && status.leaderClientAddress && ['Replication lag is shown in ', consoleLink(status.leaderClientAddress, "the leader's console"), '.'],
  );
}

/** @param {Status} status */
function factsOf(status) {
  const fetching = status.fetching;
  return facts([
    ['Version', `${status.version}, ledger ${status.ledgerVersion}`],
    ['Commit index', number(status.commitIndex)],
    ['Applied index', number(status.appliedIndex)],
    ['Log', `${number(difference(Number(status.lastIndex) + 1, status.logFirstIndex))} entries, ${size(status.logBytes)}`],
    ['Snapshot', Number(status.snapshotIndex) !== 0 && `at index ${number(status.snapshotIndex)}`],
    ['Disk free', Number(status.diskFreeBytes) !== 0 && `${size(status.diskFreeBytes)}, reserve ${size(status.diskReserveBytes)}`],
    ['State digests', Number(status.digestComparedIndex) !== 0 && `${status.digestsAgree ? 'match' : 'differ'} at index ${number(status.digestComparedIndex)}`],
    ['Receiving snapshot', fetching && `from node ${fetching.fromNodeId}: ${size(fetching.bytesDone)} of ${size(fetching.bytesTotal)}`],
    ['Cluster id', el('code', {}, status.clusterId)],
  ]);
}

/** @returns {import('../page.js').Page} */
export function nodesPage() {
  const head = el('div');
  const told = el('div');
  const table = new Table('Nodes', columns, ({ member }) => String(member.nodeId), 'No known members.');
  const seen = el('ol', { class: 'plain' });
  return {
    title: 'Nodes',
    node: el('div', {}, heading('Nodes', table.saver), head, panel([], table.node), section('This node', [], told), section('Leader history (as seen by this browser)', [], seen)),
    async refresh(signal) {
      const status = await ask(signal);
      noteLeader(status);
      fill(head, leaderText(status), troublesOf(status).map(([look, words]) => el('p', { class: `trouble ${look}` }, words)));
      await table.show(status.members.map((member) => ({ member, status })));
      fill(told, factsOf(status));
      fill(
        seen,
        leads(status.clusterId).map((lead, i, all) =>
          el('li', {}, time(lead.at), ` node ${lead.leader}, term ${lead.term}`, i > 0 && `, for ${span(all[i - 1].at - lead.at)}`),
        ),
      );
    },
    heeds: () => true,
  };
}
