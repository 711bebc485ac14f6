// One lot: where its units are, where they came from, and which orders got them.
import { href } from "../address.js";
import { read, unlessUnsupported } from "../calls.js";
import { actorColumn, warehouseColumn } from "../columns.js";
import { el, fill } from "../dom.js";
import { referenceOf } from "../history.js";
import { itemLabel, loadItems } from "../items.js";
import { readPossibleOrders, unitsWithoutLot } from "../lots/possible_orders.js";
import { quarantineNotices } from "../lots/quarantine.js";
import { lotText, MAX_LOT_ROWS, readLotStock } from "../lots/records.js";
import { blockLot, correctDate, unblockLot } from "../lots/tasks.js";
import { action, facts, heading, mark, section } from "../page.js";
import { mayRead, mayStock } from "../scope.js";
import { Table } from "../table.js";
import { unitsOf } from "../tasks/levels.js";
import { activityName } from "../terms.js";
import { change, name, number, time, timeText, word } from "../words.js";
import { lotStockTable, recordStatus } from "./lots.js";

/** @typedef {import('../messages.d.ts').HistoryRow} HistoryRow */
/** @typedef {import('../messages.d.ts').Lot} Lot */
/** @typedef {HistoryRow & {activity: string}} TraceRow */
/** @typedef {{orderId: string, shipped: number, returned: number, isAssumed: boolean, time?: string}} Recipient */

/** @param {HistoryRow} row */
const isAssumed = (row) => row.lots.some(({ assumed }) => assumed);

/** A BLOCKED_SALE row only repeats its sale. @param {HistoryRow} row */
const movedUnits = (row) => (row.op === "BLOCKED_SALE" ? 0 : unitsOf(row.lots));

/** @param {HistoryRow} row */
const markedUnits = (row) => row.lots[0]?.marked ?? 0;

/** @template Row @param {(row: Row) => boolean} test @returns {import('../table.js').Column<Row>} */
const sourceColumn = (test) => ({
  head: "Lot was",
  csv: "Source",
  value: (row) => (test(row) ? "assumed" : "reported"),
  show: (row) => (test(row) ? mark("assumed", "warn") : "reported"),
});

/** @type {import('../table.js').Column<Recipient>[]} */
const orderColumns = [
  {
    head: "Order",
    main: "long",
    value: (row) => row.orderId,
    show: ({ orderId }) => el("a", { href: href(["order", orderId]) }, name(orderId)),
  },
  { head: "Shipped", kind: "number", value: (row) => row.shipped },
  { head: "Returned", kind: "number", quiet: true, value: (row) => row.returned },
  sourceColumn((row) => row.isAssumed),
  { head: "Last shipment", kind: "time", value: (row) => row.time },
];

/** @type {import('../table.js').Column<TraceRow>[]} */
const traceColumns = [
  { head: "Time", kind: "time", value: (row) => row.time },
  warehouseColumn,
  { head: "Activity", main: "long", value: (row) => word(row.op), text: (row) => row.activity },
  { head: "Units", kind: "number", value: movedUnits, show: (row) => change(movedUnits(row)) },
  {
    head: "Damaged or in inspection",
    csv: "Marked",
    kind: "number",
    quiet: true,
    value: markedUnits,
    show: (row) => change(markedUnits(row)),
  },
  { head: "Reference", quiet: true, value: (row) => row.orderId, show: referenceOf },
  sourceColumn(isAssumed),
  {
    head: "Reason",
    quiet: true,
    value: (row) => [row.forced && "forced", row.reason, row.remark].filter(Boolean).join(", "),
  },
  actorColumn,
];

/** @type {import('../table.js').Column<HistoryRow>[]} */
const possibleColumns = [
  { head: "Order", main: "long", value: (row) => row.orderId, show: referenceOf },
  warehouseColumn,
  { head: "Units without a lot", kind: "number", value: unitsWithoutLot },
  { head: "Time", kind: "time", value: (row) => row.occurredAt ?? row.time },
];

/** @param {HistoryRow} row */
const rowKey = (row) => `${row.logIndex}.${row.sub}`;

/** @param {HistoryRow[]} rows oldest first */
function recipientsOf(rows) {
  /** @type {Map<string, Recipient>} */
  const orders = new Map();
  for (const row of rows) {
    const order = orders.get(row.orderId) ?? { orderId: row.orderId, shipped: 0, returned: 0, isAssumed: false };
    if (row.op === "DEDUCT" && movedUnits(row) < 0) {
      order.shipped -= movedUnits(row);
      order.isAssumed ||= isAssumed(row);
      order.time = row.occurredAt ?? row.time;
      orders.set(row.orderId, order);
    } else if (row.op === "RETURN") {
      order.returned += movedUnits(row);
    }
  }
  return [...orders.values()];
}

/** The rows, oldest first, and the reasons why some may be missing. @param {Lot} record @param {AbortSignal} signal */
async function readTrace({ sku, lot }, signal) {
  /** @type {HistoryRow[]} */
  const rows = [];
  let pageToken = "";
  let purgedUntil = "";
  do {
    /** @type {import('../messages.d.ts').TraceLotResponse} */
    const page = await read("TraceLot", { sku, lot, pageToken, pageSize: 1000 }, signal);
    rows.push(...page.rows);
    pageToken = page.nextPageToken;
    purgedUntil = page.incompleteUntil ?? purgedUntil;
  } while (pageToken !== "" && rows.length < MAX_LOT_ROWS);
  const gaps = [
    pageToken && `Only ${number(rows.length)} movements are included. For all of them, run holdfast lot trace.`,
    purgedUntil && `The history up to ${timeText(purgedUntil)} was purged, so earlier orders are missing.`,
    !mayRead(sku, 0) && "Only your warehouses are included.",
  ];
  return {
    rows: rows.sort((a, b) => Number(a.logIndex) - Number(b.logIndex) || a.sub - b.sub),
    gaps,
    isPurged: purgedUntil !== "",
  };
}

/** Covers each warehouse in the trace. @param {Lot} record @param {HistoryRow[]} rows oldest first @param {boolean} isPurged @param {AbortSignal} signal */
async function possibleOrdersOf({ sku, lot }, rows, isPurged, signal) {
  const arrivals = new Map(rows.toReversed().map((row) => [row.warehouse, row.time]));
  const found = await Promise.all(
    [...arrivals]
      .sort(([a], [b]) => a - b)
      .map(([warehouse, since]) =>
        readPossibleOrders({ sku, warehouse, lot, since: isPurged ? undefined : since }, signal),
      ),
  );
  return {
    sales: found.flatMap(({ sales }) => sales),
    gap:
      found.some(({ isComplete }) => !isComplete) &&
      "The history is too long to list all orders that may have got this lot. Run holdfast lot trace.",
  };
}

/**
 * Names the activities. A LOT row does not say which command wrote it. But if some of the lot's units were not blocked
 * before or after it, that was neither a recall nor its end.
 * @param {HistoryRow[]} rows oldest first @param {boolean} isPurged @returns {TraceRow[]}
 */
function withActivities(rows, isPurged) {
  /** @type {Map<number, number>} */
  const unmarked = new Map();
  return rows.map((row) => {
    const units = (unmarked.get(row.warehouse) ?? 0) + movedUnits(row) - markedUnits(row);
    unmarked.set(row.warehouse, units);
    const isDate = row.op === "LOT" && row.blockedChange === 0 && units > row.blockedAfter && !isPurged;
    return { ...row, activity: isDate ? "date changed" : activityName(row) };
  });
}

/** @param {Lot} record @param {number} onHand */
function factsOf(record, onHand) {
  return facts([
    ["SKU", itemLabel(record.sku, 0)],
    ["Status", recordStatus(record) && mark(recordStatus(record), "bad")],
    ["Blocked since", time(record.recalledAt)],
    ["Expires", time(record.expiresAt, record.expires) || "never"],
    ["On hand", number(onHand)],
  ]);
}

/** @param {import('../address.js').Address} address @returns {import('../page.js').Page} */
export function lotPage({ path: [, sku = "", lot = ""] }) {
  /** @type {Lot | undefined} */
  let record;
  const about = lotText({ sku, lot });
  const head = el("div", { class: "numbers card" });
  const places = lotStockTable(`Stock of lot ${about}`, ["Lot", "SKU", "Expires"]);
  const orders = new Table(`Orders with lot ${about}`, orderColumns, (row) => row.orderId, "No shipments on record.");
  const trace = new Table(`Trace of lot ${about}`, traceColumns, rowKey, "No movements.");
  const cautions = el("div");
  const doubted = el("div", { class: "lot-notices" });
  const possible = new Table(`Possible orders with lot ${about}`, possibleColumns, rowKey, "");
  const possibleSection = section("Orders that may have got this lot", [possible.saver], possible.node);
  possibleSection.hidden = true;
  const advice =
    "If a shipment names no lot, the ledger assumes one, and may be wrong. In a recall, check all such orders of this SKU, even those that are not listed here.";
  const traced = el(
    "div",
    { hidden: true },
    section("Stock", [], doubted, places.node),
    section("Orders that got this lot", [orders.saver], el("p", { class: "note" }, advice), cautions, orders.node),
    possibleSection,
    section("Trace", [trace.saver], trace.node),
  );
  const edit = action("Correct date", "e", () => record && correctDate(record));
  const block = action("Block", "b", () => record && blockLot(record));
  const unblock = action("Unblock", "u", () => record && unblockLot(record));
  const offer = () => {
    edit.hidden = !record || !mayStock(sku, 0); // all warehouses share a lot
    block.hidden = edit.hidden || Boolean(record?.recalled);
    unblock.hidden = edit.hidden || !record?.recalled;
  };
  offer();
  return {
    title: `Lot ${about}`,
    node: el("div", {}, heading(["Lot ", name(lot)], edit, block, unblock), head, traced),
    async refresh(signal) {
      /** @type {import('../messages.d.ts').ListLotsResponse | undefined} */
      const reply = await unlessUnsupported(read("ListLots", { sku, lot }, signal));
      const found = reply?.lots.find((each) => each.sku === sku && each.lot === lot);
      const [stock] = await Promise.all([found ? readLotStock(found, signal) : [], loadItems([sku])]);
      signal.throwIfAborted();
      record = found;
      offer();
      traced.hidden = !found;
      fill(head, found ? factsOf(found, unitsOf(stock)) : el("p", {}, "Lot not found."));
      await places.show(stock);
      if (found) {
        const { rows, gaps, isPurged } = await readTrace(found, signal);
        await Promise.all([
          orders.show(recipientsOf(rows).reverse()),
          trace.show(withActivities(rows, isPurged).reverse()),
        ]);
        const [notices, { sales, gap }] = await Promise.all([
          quarantineNotices(found, signal),
          possibleOrdersOf(found, rows, isPurged, signal),
        ]);
        signal.throwIfAborted();
        fill(
          cautions,
          [...gaps, gap].map((text) => text && el("p", { class: "caution" }, text)),
        );
        fill(doubted, notices);
        await possible.show(sales);
        possibleSection.hidden = possible.rows.length === 0;
      }
    },
    heeds: ({ rows, left }) => left > 0 || rows.some((row) => row.sku === sku),
  };
}
