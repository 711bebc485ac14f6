// The units in transit between warehouses, now or at a past time, by their destination. Suppliers' deliveries are left
// out. cluster/commands/reports/in_transit.h and transit_history.h describe the rules.
import { read } from "../calls.js";
import { Slip } from "../forms/fields.js";
import { groupBy } from "../imports/groups.js";
import { ledgerNow } from "../live.js";
import { readAll } from "../paging.js";
import { mayRead } from "../scope.js";
import { keyText } from "../tasks/levels.js";
import { number } from "../words.js";
import { readReport } from "./reader.js";

/** @typedef {import('../messages.d.ts').HistoryRow} HistoryRow */
/** `logIndex` is that of its page. @typedef {import('../messages.d.ts').TransferOnItsWay & {logIndex: number}} Transfer */
/** `at` is inclusive, and absent for now. @typedef {import('./basis.js').Basis & {warehouse: number, skuPrefix: string, at?: number}} Filter */
/** @typedef {{sku: string, warehouse: number, units: number}} Units */
/** `isKnown` is false if the user's roles hide a part of a transfer. @typedef {{levels: Units[], isKnown: boolean, isIncomplete: boolean}} Transit */

const MAX_ROWS = 100000;
const RECENT_MS = 600000;

/** @param {string | undefined} time @param {number} [absent] */
const ms = (time, absent = 0) => (time ? Date.parse(time) : absent);

/** @template T @param {T[]} all @param {(each: T) => number} units */
const sumOf = (all, units) => all.reduce((sum, each) => sum + units(each), 0);

/** @param {string} method @param {string} part @param {object} request @param {(page: any) => void} onPage */
async function readEvery(method, part, request, onPage) {
  const { rows, next } = await readAll(method, part, request, MAX_ROWS, undefined, { onPage });
  if (next !== "") {
    throw new Slip(`The transfers have more than ${number(MAX_ROWS)} records. Use the command holdfast report value.`);
  }
  return rows;
}

/** @param {boolean} closed @returns {Promise<Transfer[]>} */
const readTransfers = (closed) =>
  readEvery("ListTransfers", "transfers", { closed, withLines: true }, ({ transfers, logIndex }) =>
    transfers.forEach((/** @type {Transfer} */ transfer) => (transfer.logIndex = Number(logIndex))),
  );

/** The rows of all transfers, in log order. Units can be received in any warehouse. @param {string} skuPrefix @param {number} since */
async function readMovements(skuPrefix, since) {
  const request = { allSkus: true, byStockLevel: true, skuPrefix, since: new Date(since).toISOString() };
  let purgedUntil = 0;
  /** @param {{incompleteUntil?: string}} page */
  const onPage = (page) => (purgedUntil = Math.max(purgedUntil, ms(page.incompleteUntil)));
  /** @type {HistoryRow[][]} */
  const lists = await Promise.all(
    ["TRANSFER_OUT", "TRANSFER_IN", "LOST"].map((op) => readEvery("ListHistory", "rows", { ...request, op }, onPage)),
  );
  const rows = lists.flat().sort((a, b) => Number(a.logIndex) - Number(b.logIndex) || a.sub - b.sub);
  return { rows, purgedUntil };
}

/** Whether a row counts up to the filter's time. @param {HistoryRow} row @param {Filter} filter */
function isPast({ time, occurredAt }, { at = 0, byOccurred, cutOff }) {
  const earliest = cutOff ? ms(time) - 1000 * Number.parseFloat(cutOff) : 0;
  return (byOccurred && occurredAt ? Math.max(ms(occurredAt), earliest) : ms(time)) <= at;
}

/**
 * One SKU of one transfer. If its first rows may have been purged, the later arrivals are added to its current state.
 * @param {Transfer} transfer @param {Transfer['progress']} sources @param {HistoryRow[]} candidates with its id and SKU
 * @param {Filter} filter @param {number} purgedUntil
 */
function pastLine({ createdAt, closedAt, toWarehouse, logIndex }, sources, candidates, filter, purgedUntil) {
  const countsBackward = ms(createdAt) <= purgedUntil;
  const since = countsBackward ? (filter.at ?? 0) + 1 : ms(createdAt);
  const rows = candidates.filter(({ time }) => ms(time) >= since && ms(time) <= ms(closedAt, Infinity));
  const arrived = sumOf(sources, ({ received, cancelled }) => received + cancelled);
  const arrivals = rows.filter((row) => row.op === "TRANSFER_IN" && Number(row.logIndex) <= logIndex);
  const past = rows.filter((row) => isPast(row, filter));
  const lost = sumOf(past, ({ op, requested }) => (op === "LOST" ? requested : 0));
  const notArrived = countsBackward
    ? sumOf(sources, ({ shipped }) => shipped) -
      arrived +
      sumOf(arrivals, (row) => (isPast(row, filter) ? 0 : row.onHandChange))
    : -sumOf(past, ({ op, onHandChange }) => (op === "LOST" ? 0 : onHandChange));
  const lacksArrivals = sumOf(arrivals, ({ onHandChange }) => onHandChange) < arrived;
  return { sku: sources[0].sku, warehouse: toWarehouse, units: notArrived - lost, lacksArrivals };
}

/** Whether units left transit later whose transfer has no record, because its id was reused. @param {Transfer[]} transfers @param {HistoryRow[]} rows @param {Filter} filter */
function hasUnexplainedRows(transfers, rows, filter) {
  const oldestLast = transfers.toSorted((a, b) => ms(b.createdAt) - ms(a.createdAt));
  const records = new Map(
    oldestLast.map((each) => [each.transferId, { since: ms(each.createdAt), hasBegun: each.fromOutside }]),
  );
  const readAt = Math.min(...new Set(transfers.map(({ logIndex }) => logIndex)));
  /** In the millisecond of a shipment, the rows before it belong to the previous transfer. @param {HistoryRow} row */
  const hasRecord = ({ orderId, time, op }) => {
    const record = records.get(orderId);
    return record && ms(time) >= record.since && (record.hasBegun ||= ms(time) > record.since || op === "TRANSFER_OUT");
  };
  const unexplained = rows
    .filter((row) => ms(row.time) > (filter.at ?? 0) && Number(row.logIndex) <= readAt)
    .filter((row) => !row.otherWarehouse && !row.fromOutside && !hasRecord(row) && !isPast(row, filter));
  return [...groupBy(unexplained, ({ sku }) => sku).values()].some(
    (some) => sumOf(some, (row) => (row.op === "LOST" ? row.requested : row.onHandChange)) !== 0,
  );
}

/** @param {string} skuPrefix */
async function hasOneWarehouse(skuPrefix) {
  const request = { kind: "REPORT_KIND_STOCK", skuPrefix, maxRows: 1 };
  const since = new Date(ledgerNow() - RECENT_MS).toISOString(); // a recent period reads little history
  return mayRead(skuPrefix, 0) && (await readReport({ ...request, since })).warehouseTotals.length <= 1;
}

/** A transfer is purged order_retention after it closes. @param {number} at */
async function precedesRetention(at) {
  /** @type {import('../messages.d.ts').GetSettingsResponse} */
  const { settings } = await read("GetSettings", {});
  return at + Number(settings.find(({ name }) => name === "order_retention")?.value ?? 0) < ledgerNow();
}

/** @param {Transfer[]} open @param {Filter} filter @param {number} at @returns {Promise<Transit>} */
async function pastTransit(open, filter, at) {
  const { skuPrefix, warehouse, byOccurred } = filter;
  // Closed transfers are read second, so that one which closes meanwhile is not missed, and only then listed twice.
  const openSince = new Map(open.map(({ transferId, createdAt }) => [transferId, ms(createdAt)]));
  const closed = await readTransfers(true);
  const all = [...open, ...closed.filter((each) => ms(each.closedAt) <= (openSince.get(each.transferId) ?? Infinity))];
  const lines = all
    .filter((each) => !each.fromOutside && [0, each.toWarehouse].includes(warehouse))
    .filter((each) => (byOccurred || ms(each.createdAt) <= at) && ms(each.closedAt, Infinity) > at)
    .flatMap((transfer) => {
      const selected = transfer.progress.filter(({ sku }) => sku.startsWith(skuPrefix));
      return [...groupBy(selected, ({ sku }) => sku).values()].map((sources) => ({ transfer, sources }));
    });
  const isKnown = lines.every(({ transfer, sources }) =>
    sources.every((source) => mayRead(source.sku, source.warehouse) && mayRead(source.sku, transfer.toWarehouse)),
  );
  if (!isKnown || (lines.length === 0 && (await hasOneWarehouse(skuPrefix)))) {
    return { levels: [], isKnown, isIncomplete: false };
  }
  const since = lines.reduce((first, { transfer }) => Math.min(first, ms(transfer.createdAt)), at + 1);
  const { rows, purgedUntil } = await readMovements(skuPrefix, since);
  const byLine = groupBy(rows, ({ orderId, sku }) => JSON.stringify([orderId, sku]));
  const levels = lines.map(({ transfer, sources }) => {
    const candidates = byLine.get(JSON.stringify([transfer.transferId, sources[0].sku])) ?? [];
    return pastLine(transfer, sources, candidates, filter, purgedUntil);
  });
  const isIncomplete =
    (!mayRead(skuPrefix, 0) && levels.some(({ lacksArrivals }) => lacksArrivals)) ||
    (await precedesRetention(at)) ||
    hasUnexplainedRows(all, rows, filter);
  return { levels, isKnown, isIncomplete };
}

/** @param {Transfer[]} open @param {Filter} filter @returns {Transit} */
function currentTransit(open, { warehouse, skuPrefix }) {
  const levels = open
    .filter(({ fromOutside, toWarehouse }) => !fromOutside && [0, toWarehouse].includes(warehouse))
    .flatMap(({ lines, toWarehouse }) =>
      lines.map(({ sku, quantity }) => ({ sku, warehouse: toWarehouse, units: quantity })),
    )
    .filter(({ sku }) => sku.startsWith(skuPrefix));
  return { levels, isKnown: true, isIncomplete: false };
}

/** The result has each stock level once. Units are negative if a receipt is dated before its shipment. @param {Filter} filter @returns {Promise<Transit>} */
export async function readInTransit(filter) {
  const open = await readTransfers(false);
  const transit = filter.at === undefined ? currentTransit(open, filter) : await pastTransit(open, filter, filter.at);
  const levels = [...groupBy(transit.levels, keyText).values()].map((some) => ({
    sku: some[0].sku,
    warehouse: some[0].warehouse,
    units: sumOf(some, ({ units }) => units),
  }));
  return { ...transit, levels: levels.filter(({ units }) => units !== 0) };
}
