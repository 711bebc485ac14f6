// Deliveries from suppliers and transfers between warehouses: the list, and one of them.
import { href } from "../address.js";
import { readLevelHistory } from "../batches.js";
import { read, unlessUnsupported } from "../calls.js";
import { actorColumn, itemColumn } from "../columns.js";
import { el, fill } from "../dom.js";
import { choice, filterForm, warehouseChoice } from "../filter.js";
import { List } from "../list.js";
import { ledgerNow } from "../live.js";
import { lotsColumn } from "../lots/records.js";
import { action, facts, heading, mark, panel, primaryAction, resumable, section } from "../page.js";
import { readAll } from "../paging.js";
import { deliver, takeScans } from "../scanning/scanner.js";
import { mayRead, mayStock, mayStockSome, ownWarehouses } from "../scope.js";
import { currentStore } from "../store.js";
import { Table } from "../table.js";
import { cancelTransfer, expectDelivery, moveStock, pendingTexts, receiveTransfer } from "../tasks/transfers.js";
import { warehouseName } from "../warehouse_names.js";
import { dayText, name, nameText, number, someOf, time } from "../words.js";

/** @typedef {import('../address.js').Address} Address */
/** @typedef {import('../messages.d.ts').TransferOnItsWay} Transfer */
/** @typedef {import('../messages.d.ts').TransferProgress} Progress */
/** @template Row @typedef {import('../table.js').Column<Row>} Column */

const MAX_SEARCHED = 1000;
export const MAX_SEARCHED_PAGES = 5;
/** Of one stock level, while the transfer was open. */
const MAX_HISTORY_ROWS = 10000;
const MAX_SOURCES_NAMED = 3;

/** @param {Transfer} transfer */
function sourceText({ fromOutside, lines, progress }) {
  const sources = new Set([...progress, ...lines].map(({ warehouse }) => warehouseName(warehouse)));
  return fromOutside ? "Supplier" : someOf([...sources], MAX_SOURCES_NAMED);
}

/** @param {Progress | undefined} progress */
const inTransit = (progress) => progress && progress.shipped - progress.received - progress.lost - progress.cancelled;

/** @param {Transfer} transfer @returns {[string, '' | 'good' | 'warn']} */
function stateOf({ closedAt, expectedAt, total }) {
  if (closedAt) {
    return ["closed", ""];
  }
  if (Date.parse(expectedAt ?? "") < ledgerNow()) {
    return ["overdue", "warn"];
  }
  return [total?.received ? "partly received" : "in transit", "good"];
}

/** @type {Record<string, Column<Transfer>>} */
export const transferColumns = {
  id: {
    head: "Reference",
    csv: "Transfer",
    main: "long",
    value: (transfer) => transfer.transferId,
    show: (transfer) => el("a", { href: href(["transfer", transfer.transferId]) }, name(transfer.transferId)),
  },
  from: { head: "From", value: (transfer) => (transfer.fromOutside ? "outside" : "warehouses"), text: sourceText },
  to: {
    head: "To",
    value: (transfer) => transfer.toWarehouse,
    text: (transfer) => warehouseName(transfer.toWarehouse),
  },
  state: {
    head: "Status",
    csv: null,
    main: true,
    value: (transfer) => stateOf(transfer)[0],
    show: (transfer) => mark(...stateOf(transfer)),
  },
  expected: {
    head: "Expected",
    kind: "time",
    value: (transfer) => transfer.expectedAt,
    show: ({ expectedAt }) => expectedAt && time(expectedAt, dayText(expectedAt)),
  },
  lines: {
    head: "Lines",
    kind: "number",
    value: (transfer) => transfer.lineCount,
    text: (transfer) => transfer.progress.length || transfer.lineCount || undefined,
  },
  received: { head: "Received", csv: null, kind: "number", quiet: true, value: (transfer) => transfer.total?.received },
  units: {
    head: "Units in transit",
    csv: null,
    kind: "number",
    quiet: true,
    value: (transfer) => inTransit(transfer.total),
  },
  created: { head: "Created", csv: "Sent", kind: "time", value: (transfer) => transfer.createdAt },
  reason: { head: "Reason", quiet: true, value: (transfer) => transfer.reason },
  actor: actorColumn,
};

/** ListTransfers has no filter. @param {number} warehouse 0: any */
export const goingTo = (warehouse) =>
  warehouse === 0 ? undefined : (/** @type {Transfer} */ row) => row.toWarehouse === warehouse;

/** @param {number} store 0: any */
const fromOrTo = (store) =>
  store === 0
    ? undefined
    : (/** @type {Transfer} */ { toWarehouse, fromOutside, progress, lines }) =>
        toWarehouse === store || (!fromOutside && [...progress, ...lines].some(({ warehouse }) => warehouse === store));

/** The transfers that bring a SKU to a warehouse; 0: to any. @param {string} sku @param {number} warehouse @param {AbortSignal} signal */
async function transfersOf(sku, warehouse, signal) {
  /** @param {Transfer} transfer */
  const keep = ({ toWarehouse, lines }) =>
    [0, toWarehouse].includes(warehouse) && lines.some((line) => line.sku === sku);
  const reading = { keep, maxPages: MAX_SEARCHED_PAGES };
  const { rows, next } = await readAll(
    "ListTransfers",
    "transfers",
    { withLines: true },
    MAX_SEARCHED,
    signal,
    reading,
  );
  return { found: rows, isPartial: next !== "" };
}

/** @param {Address} address @param {() => void} again @returns {import('../page.js').Page} */
export function transfersPage(address, again) {
  const sku = address.query.get("sku") ?? "";
  const table = new Table(
    "Transfers",
    Object.values(transferColumns),
    (transfer) => transfer.transferId,
    "No deliveries or transfers found.",
  );
  const list = new List(address, table, again);
  const states = choice(address, "state", "Filter transfers", [
    ["", "In transit"],
    ["closed", "Closed"],
  ]);
  const tasks = [
    resumable(
      "move",
      action("Move stock", "m", () => moveStock()),
    ),
    resumable(
      "expect",
      primaryAction("Expect delivery", "n", () => expectDelivery()),
    ),
  ];
  return {
    title: sku ? `Transfers of ${nameText(sku)}` : "Transfers",
    node: el(
      "div",
      {},
      heading(sku ? ["Transfers of ", name(sku)] : "Transfers", table.saver, ...(mayStockSome() ? tasks : [])),
      panel([!sku && filterForm(address, again, [states, warehouseChoice(address, true)]), table.finder], list.node),
    ),
    async refresh(signal) {
      const warehouse = currentStore(address);
      if (sku) {
        const { found, isPartial } = await transfersOf(sku, warehouse, signal);
        const advice = ["For all of them, run ", el("code", {}, "holdfast export transfers"), "."];
        table.setPartial(isPartial && { which: "the matches among the first transfers", advice });
        await table.show(found);
      } else {
        list.keep = fromOrTo(warehouse);
        const request = { closed: address.query.get("state") === "closed", withLines: true };
        await list.show("ListTransfers", "transfers", request, signal);
      }
    },
    warehouse: () => currentStore(address),
    heeds: () => !sku, // an expected delivery writes no history
  };
}

/** @param {string} transferId @param {AbortSignal} [signal] */
export async function closedTransfer(transferId, signal) {
  /** @type {import('../messages.d.ts').GetTransferResponse | undefined} */
  const reply = await unlessUnsupported(read("GetTransfer", { transferId, closed: true }, signal));
  return reply?.transfer;
}

/** @param {Transfer} transfer */
function outcomeOf({ total }) {
  return total
    ? `: ${number(total.shipped)} shipped, ${number(total.received)} received, ${number(total.lost)} lost, ${number(total.cancelled)} cancelled.`
    : ".";
}

/** `warehouse` is the destination, to which the SKU links. @typedef {Progress & {source: number, damaged: number}} LineRow */

/** @type {Column<LineRow>[]} */
const lineColumns = [
  itemColumn,
  {
    head: "From",
    csv: "From warehouse",
    value: (line) => line.source || "outside",
    text: (line) => (line.source ? warehouseName(line.source) : "Supplier"),
  },
  { head: "Shipped", csvLast: true, kind: "number", value: (line) => line.shipped },
  { head: "Received", csvLast: true, kind: "number", value: (line) => line.received },
  { head: "Of which damaged", csv: null, kind: "number", quiet: true, value: (line) => line.damaged },
  { head: "Lost", csvLast: true, kind: "number", quiet: true, value: (line) => line.lost },
  { head: "Cancelled", csvLast: true, kind: "number", quiet: true, value: (line) => line.cancelled },
  { head: "In transit", csv: "On its way", kind: "number", main: true, value: inTransit },
  lotsColumn(
    "Lots shipped",
    (line) => line.lots,
    ({ quantity }) => [number(quantity)],
  ),
];

/** Before ledger version 4, a transfer has only the lines that are in transit. @param {Transfer} transfer @param {Map<string, number>} damaged by SKU @returns {LineRow[]} */
function lineRows({ progress, lines, toWarehouse }, damaged) {
  const all =
    progress.length > 0
      ? progress
      : lines.map((line) => ({ ...line, shipped: line.quantity, received: 0, lost: 0, cancelled: 0, lots: [] }));
  const rest = new Map(damaged); // the history does not say from which source they came
  return all.map((line) => {
    const units = Math.min(rest.get(line.sku) ?? 0, line.received);
    rest.set(line.sku, (rest.get(line.sku) ?? 0) - units);
    return { ...line, source: line.warehouse, warehouse: toWarehouse, damaged: units };
  });
}

/** The units that were received as damaged. Only the history has them, so each SKU is read again only after a receipt. */
class DamagedUnits {
  /** @type {Map<string, {received: number, damaged: number, isPartial: boolean}>} */
  #known = new Map();

  /** @param {Transfer} transfer @param {AbortSignal} signal */
  async read({ transferId, progress, toWarehouse, createdAt, closedAt }, signal) {
    /** @type {Map<string, number>} */
    const received = new Map();
    progress.forEach((line) => received.set(line.sku, (received.get(line.sku) ?? 0) + line.received));
    const until = closedAt && new Date(Date.parse(closedAt) + 1).toISOString();
    const request = { warehouse: toWarehouse, since: createdAt, until, op: "TRANSFER_IN", newestFirst: true };
    /** @param {[string, number]} receipt */
    const load = async ([sku, units]) => {
      const { rows, isPartial } = await readLevelHistory({ ...request, sku, count: MAX_HISTORY_ROWS }, signal);
      const own = rows.filter((row) => row.orderId === transferId);
      const damaged = own.reduce((sum, row) => sum + row.damagedChange, 0);
      const lacksReceipts = own.reduce((sum, row) => sum + row.onHandChange, 0) < units;
      this.#known.set(sku, { received: units, damaged, isPartial: isPartial && lacksReceipts });
    };
    const changed = [...received].filter(([sku, units]) => units > 0 && this.#known.get(sku)?.received !== units);
    await Promise.all(changed.filter(([sku]) => mayRead(sku, toWarehouse)).map(load));
  }

  /** A sentence for each SKU that may have receipts in history that was not read. */
  get caveats() {
    const cause = `only its newest ${number(MAX_HISTORY_ROWS)} changes were checked`;
    return [...this.#known]
      .filter(([, { isPartial }]) => isPartial)
      .map(([sku]) => `More units of ${nameText(sku)} may have arrived damaged than are shown: ${cause}.`);
  }

  get bySku() {
    return new Map([...this.#known].map(([sku, { damaged }]) => [sku, damaged]));
  }
}

/** @param {Transfer} transfer */
function factsOf(transfer) {
  return facts([
    ["Status", mark(...stateOf(transfer))],
    ["From", sourceText(transfer)],
    ["To", warehouseName(transfer.toWarehouse)],
    [
      "Condition",
      transfer.condition === "DAMAGED" ? "Damaged" : transfer.condition === "INSPECTION" && "In inspection",
    ],
    ["Expected", transfer.expectedAt && time(transfer.expectedAt, dayText(transfer.expectedAt))],
    ["Created", time(transfer.createdAt)],
    ["Created by", transfer.actor],
    ["Reason", transfer.reason],
  ]);
}

/** @param {Transfer} transfer */
const mayReceive = ({ lines, toWarehouse }) => lines.every(({ sku }) => mayStock(sku, toWarehouse));

/** @param {Transfer} transfer */
const mayCancel = (transfer) =>
  transfer.fromOutside ? mayReceive(transfer) : transfer.lines.every(({ sku, warehouse }) => mayStock(sku, warehouse));

/** @param {Address} address @returns {import('../page.js').Page} */
export function transferPage(address) {
  const transferId = address.path[1] ?? "";
  /** @type {Transfer | undefined} */
  let open;
  /** @type {string[]} */
  let pending = [];
  let isMissing = false;
  const head = el("div", { class: "numbers card" });
  const lines = new Table(
    `Lines of transfer ${nameText(transferId)}`,
    lineColumns,
    (line) => `${line.source} ${line.sku}`,
    "No lines.",
  );
  const buttons = [
    action("Cancel the rest", "x", () => open && cancelTransfer(open)),
    resumable(
      "receive",
      primaryAction("Receive", "r", () => open && receiveTransfer(open, pending)),
    ),
  ];
  takeScans(buttons[1], (code, at) => {
    if (open === undefined || !mayReceive(open) || document.querySelector("dialog[open]")) {
      return false;
    }
    receiveTransfer(open, pending);
    deliver(code, at);
    return true;
  });
  const damaged = new DamagedUnits();
  const caveats = el("div", {});
  buttons.forEach((button) => (button.hidden = true));
  return {
    title: `Transfer ${nameText(transferId)}`,
    node: el(
      "div",
      {},
      heading(["Transfer ", name(transferId)], ...buttons),
      head,
      section("Lines", [lines.saver], el("div", {}, caveats, lines.node)),
    ),
    async refresh(signal) {
      /** @type {import('../messages.d.ts').GetTransferResponse} */
      const { transfer } = await read("GetTransfer", { transferId }, signal);
      const closed = await closedTransfer(transferId, signal);
      const shown = transfer ?? closed;
      const waiting = transfer ? await pendingTexts(transferId, signal) : [];
      await lines.show(shown ? lineRows(shown, damaged.bySku) : []);
      signal.throwIfAborted(); // a newer refresh may have finished meanwhile
      [open, pending, isMissing] = [transfer, waiting, !shown];
      buttons[0].hidden = !open || !mayCancel(open);
      buttons[1].hidden = !open || !mayReceive(open);
      const closing = open ? "This id was also used by an earlier transfer, closed " : "Closed ";
      fill(
        head,
        shown
          ? factsOf(shown)
          : el("p", {}, "Transfer not found. Closed transfers are purged after the order retention period."),
        closed && el("p", { class: open && "caution" }, closing, time(closed.closedAt), outcomeOf(closed)),
        pending.map((text) => el("p", { class: "caution" }, text)),
      );
      if (shown) {
        await damaged.read(shown, signal);
        signal.throwIfAborted();
        fill(caveats, ...damaged.caveats.map((text) => el("p", { class: "caution" }, text)));
        await lines.show(lineRows(shown, damaged.bySku));
      }
    },
    // A scoped user's feed lacks the transfer's other warehouse.
    heeds: ({ rows, left }) =>
      isMissing ||
      ownWarehouses().length > 0 ||
      pending.length > 0 ||
      left > 0 ||
      rows.some((row) => row.orderId === transferId),
  };
}
