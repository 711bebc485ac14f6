// Changes of stocks as rows of a table: of one stock, of an order, of everything.
import { href } from './address.js';
import { actorColumn, itemColumn, warehouseColumn } from './columns.js';
import { el } from './dom.js';
import { lotsColumn } from './lots/records.js';
import { Table } from './table.js';
import { activityName } from './terms.js';
import { change, fullTimeText, name, nameText, number, word } from './words.js';

/** @typedef {import('./messages.d.ts').HistoryRow} HistoryRow */
/** @template Row @typedef {import('./table.js').Column<Row>} Column */

/** The values that a POLICY row changes. @param {HistoryRow} row */
function policyText(row) {
  /** @type {[string, number, number][]} */
  const values = [
    ['safety stock', row.safetyStockBefore, row.safetyStock],
    ['low-stock threshold', row.lowStockThresholdBefore, row.lowStockThreshold],
    ['backorder limit', row.backorderLimitBefore, row.backorderLimit],
  ];
  const changed = values.filter(([, before, after]) => before !== after);
  return changed.map(([what, before, after]) => `${what} ${number(before)} to ${number(after)}`).join(', ');
}

/** @param {HistoryRow} row */
function conditionText(row) {
  const changes = { damaged: row.damagedChange, inspection: row.inspectionChange, blocked: row.blockedChange, 'short-dated': row.shortDatedChange };
  return Object.entries(changes).flatMap(([what, by]) => (by ? `${what} ${change(by)}` : [])).join(', ');
}

/** A removed quota has the quantity 0. @param {HistoryRow} row */
function quotaText({ channel, requested, orderId }) {
  if (channel === '') {
    return orderId ? 'a return was credited to a quota' : 'a quota started or ended';
  }
  return `quota for ${nameText(channel)} ${requested > 0 ? `set to ${number(requested)}` : 'removed or set to 0'}`;
}

/** What has no units to show says something in words. @param {HistoryRow} row */
function told(row) {
  switch (row.op) {
    case 'LOW_STOCK':
    case 'RECOVERED':
      return `${number(row.available)} available (low-stock threshold: ${number(row.lowStockThreshold)})`;
    case 'OVERCOMMITTED':
      return `overcommitted by ${number(row.overcommitted)}`;
    case 'RESERVE_FAILED':
      return `${number(row.requested)} requested, ${number(row.available)} available`;
    case 'REJECTED':
      return `${change(row.requested)}, requested by ${row.askedBy}`;
    case 'QUOTA':
      return quotaText(row);
    case 'UNUSUAL':
      return `unusually large change of ${change(row.requested)}`;
    case 'POLICY':
      return policyText(row);
    case 'LOT':
      return row.blockedChange || row.shortDatedChange ? '' : 'a lot or a policy for lots changed';
    case 'BLOCKED_SALE':
      return 'the sale included blocked or expired units';
    case 'CONFIRM':
      return `confirmed ${change(row.confirmedAfter - row.confirmedBefore)}`;
    case 'LOST':
      return `${number(row.requested)} lost in transit`;
    case 'CORRECTION':
      return row.importId ? `undo of import ${row.importId}` : 'makes up for a shortfall, or for a movement that was already counted';
    default: {
      // What has come, and is reserved now, is seen there.
      const waits = row.backorderedChange;
      const backordered = waits !== 0 && waits !== -row.reservedChange ? `backordered ${change(waits)}` : '';
      return [backordered, row.channel && `channel ${nameText(row.channel)}`].filter(Boolean).join(', ');
    }
  }
}

/** The id may be an order's, a transfer's or a count's. @param {HistoryRow} row */
export function pageOf(row) {
  return row.op.startsWith('TRANSFER') || row.op === 'LOST' || row.op === 'CREATE' ? 'transfer' : row.op === 'COUNT' ? 'count' : 'order';
}

/** @param {HistoryRow} row */
export function referenceOf(row) {
  // These rows follow an order or a transfer, and do not say which.
  return ['WRITE_OFF', 'CORRECTION', 'UNUSUAL'].includes(row.op) ? name(row.orderId) : el('a', { href: href([pageOf(row), row.orderId]) }, name(row.orderId));
}

/** @param {HistoryRow} row */
const reasonText = (row) => [row.forced && 'forced', told(row), conditionText(row), row.reason, row.remark].filter(Boolean).join(', ');

/** The reason, and the facts that too few rows have to deserve a column. @param {HistoryRow} row */
function notesOf(row) {
  return [
    reasonText(row),
    row.occurredAt && `occurred ${fullTimeText(row.occurredAt)}`,
    row.op !== 'CORRECTION' && row.importId && `import ${nameText(row.importId)}`,
    row.approvedBy && `approved by ${nameText(row.approvedBy)}`,
    row.metadata,
  ].filter(Boolean);
}

/** @type {Column<HistoryRow>} */
const lots = lotsColumn('Lots', (row) => row.lots, ({ quantity, marked }) => [change(quantity), marked !== 0 && `damaged or in inspection ${change(marked)}`]);

const alarms = new Set(['LOW_STOCK', 'OVERCOMMITTED', 'RESERVE_FAILED', 'UNUSUAL', 'BLOCKED_SALE']);

/** @type {Column<HistoryRow>[]} */
const columns = [
  { head: 'Time', kind: 'time', value: (row) => row.time },
  itemColumn,
  warehouseColumn,
  {
    head: 'Activity',
    csv: 'What',
    main: true,
    value: (row) => word(row.op),
    text: activityName,
    show: (row) => el('span', { class: alarms.has(row.op) || row.forced ? 'mark warn' : 'words' }, activityName(row)),
  },
  { head: 'On hand change', csv: 'On hand', kind: 'number', quiet: true, value: (row) => row.onHandChange, show: (row) => change(row.onHandChange) },
  // By this heading, an import recognizes an exported history and refuses it.
  { head: 'On hand after', kind: 'number', value: (row) => row.onHandAfter, still: (row) => row.onHandChange === 0 },
  { head: 'Reserved change', csv: 'Reserved', kind: 'number', quiet: true, value: (row) => row.reservedChange, show: (row) => change(row.reservedChange) },
  { head: 'Reserved after', csvOnly: true, value: (row) => row.reservedAfter },
  { head: 'Available', csvLast: true, kind: 'number', value: (row) => row.availableAfter, still: (row) => row.availableAfter === row.availableBefore },
  { head: 'Occurred', csvOnly: true, csvLast: true, value: (row) => row.occurredAt },
  {
    head: 'Reference',
    csv: 'Order',
    quiet: true,
    value: (row) => row.orderId,
    show: referenceOf,
  },
  {
    head: 'Details',
    csv: 'Why',
    quiet: true,
    whole: true,
    value: reasonText,
    text: (row) => [...notesOf(row), lots.value(row)].filter(Boolean).join('; '),
    show: (row) => el('div', {}, notesOf(row).map((note) => el('div', {}, note)), row.lots.length > 0 && lots.show?.(row)),
  },
  actorColumn,
  { head: 'Approved by', csvOnly: true, value: (row) => row.approvedBy },
  { head: 'Metadata', csvOnly: true, csvLast: true, value: (row) => row.metadata },
];

/** A choice of the activities that are rare among the others. @param {string | null} chosen */
export function activityChoice(chosen) {
  const choices = [
    ['', 'All activity'],
    ['QUOTA', 'Quotas'],
    ['UNUSUAL', 'Unusual changes'],
  ];
  const options = choices.map(([value, text]) => el('option', { value, selected: value === chosen }, text));
  return el('select', { name: 'activity', 'aria-label': 'Activity' }, options);
}

/** The table's filter for such a choice. @param {string} op empty: all rows */
export const activityFilter = (op) => (op ? (/** @type {HistoryRow} */ row) => row.op === op : undefined);

/** @param {string} title @param {string[]} known heads of columns in which all rows are the same */
export function historyTable(title, known) {
  const others = columns.filter((column) => !known.includes(column.head));
  return new Table(title, others, (row) => `${row.logIndex}.${row.sub}`, 'No changes yet.');
}
