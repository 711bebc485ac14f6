// The home page: sales, and everything that needs attention today.
import { href } from "../address.js";
import { CallError, status as readStatus, unlessDenied } from "../calls.js";
import { itemColumn, warehouseColumn } from "../columns.js";
import { el, fill } from "../dom.js";
import { filterForm, warehouseChoice } from "../filter.js";
import { pageOf } from "../history.js";
import { loadItems } from "../items.js";
import { health, ledgerNow } from "../live.js";
import { lotsPart } from "../lots/attention.js";
import { action, heading, mark, primaryAction, section } from "../page.js";
import { COSTLY_REST_MS, paced } from "../pacing.js";
import { readAll } from "../paging.js";
import { basisText } from "../reports/basis.js";
import { DayChart, salesSeries, tile } from "../reports/charts.js";
import { topBars } from "../reports/kinds.js";
import { incompleteNotice, periodChoice, periodOf } from "../reports/period.js";
import { readSummary, ReportTimeout } from "../reports/reader.js";
import { mayStock, mayStockSome, ownWarehouses } from "../scope.js";
import { currentStore } from "../store.js";
import { Table } from "../table.js";
import { heldLines } from "../tasks/orders.js";
import { keyText, unitsOf } from "../tasks/levels.js";
import { loadSampleData } from "../tasks/sample_data.js";
import { addSku } from "../tasks/stock.js";
import { expectDelivery, moveStock } from "../tasks/transfers.js";
import { warehouses } from "../warehouse_names.js";
import { change, counted, elapsed, name, number, span, updatedAgo } from "../words.js";
import { concerning } from "./approvals.js";
import { troublesOf } from "./nodes.js";
import { orderColumns } from "./orders.js";
import { goingTo, MAX_SEARCHED_PAGES, transferColumns } from "./transfers.js";

/** @typedef {import('../address.js').Address} Address */
/** @typedef {import('../messages.d.ts').Order} Order */
/** @typedef {import('../messages.d.ts').TransferOnItsWay} Transfer */
/** @typedef {import('../messages.d.ts').WaitingAdjustment} WaitingAdjustment */
/** @template Row @typedef {import('../table.js').Column<Row>} Column */

const DAYS = 30;
const ROWS = 6;
/** Longer lists are counted as "1,000+". */
const MAX_COUNTED = 1000;
/** Orders are large, so fewer are read. */
const MAX_ORDERS = 100;
/** The node examines 4,000 order lines for each page, whatever their warehouse. */
const MAX_ORDER_PAGES = 12;
/** The node announces no refreshed summary, pending adjustment or new delivery, so the page polls for them. */
const POLL_MS = 3000;
/** For a summary that the node has not refreshed for this long, although it was polled. */
const SLOW_POLL_MS = 15000;
/** For the other parts, while the sales figures wait for a scan. */
const SCAN_POLL_MS = 10000;
const MAX_POLLED_ROWS = 100;
/** With more, a short list of deliveries may hide many that the node had to skip. */
const MAX_POLLED_WAREHOUSES = 10;
/** @type {import('../table.js').Part} */
const FIRST_ROWS = { advice: "For the whole list, choose “View all”.", isEvident: true };

/** @type {Column<import('../messages.d.ts').ReportRow>[]} */
const lowColumns = [
  itemColumn,
  warehouseColumn,
  { head: "Incoming", kind: "number", quiet: true, value: (row) => row.incoming },
  {
    head: "Available",
    kind: "number",
    main: true,
    value: (row) => row.available,
    show: ({ available }) => (available === 0 ? mark("sold out", "bad") : mark(`${number(available)} left`, "warn")),
  },
];

/** @type {Column<WaitingAdjustment>[]} */
const approvalColumns = [
  itemColumn,
  { head: "By", value: (row) => row.actor, show: (row) => name(row.actor) },
  { head: "Change", kind: "number", main: true, value: (row) => row.change, show: (row) => change(row.change) },
];

/** @param {Order} order in whole minutes, so that the cell changes seldom */
const waitingMs = (order) => Math.floor((ledgerNow() - Date.parse(order.confirmedAt ?? "")) / 60000) * 60000;

/** @type {Column<Order>[]} */
const confirmedColumns = [
  orderColumns()[0],
  { head: "Units", kind: "number", value: (order) => unitsOf(heldLines(order)) },
  {
    head: "Waiting",
    kind: "number",
    main: true,
    value: waitingMs,
    show: (order) => (waitingMs(order) > 0 ? span(waitingMs(order)) : "just now"),
  },
];

/** 0: all. @param {Address} address */
const chosenWarehouse = (address) => currentStore(address) || (ownWarehouses()[0] ?? 0);

/** @param {string} target */
const viewAll = (target) => el("a", { href: target }, "View all");

/** @param {{age?: string}} report */
const ageMs = ({ age = "0" }) => 1000 * parseFloat(age);

/** Shows a part of the page. If the user's role does not cover it, its cards say so instead. @param {Promise<void>} work @param {Table<any>[]} tables */
async function ifPermitted(work, ...tables) {
  try {
    await work;
    tables.forEach((table) => fill(table.empty, table.whenEmpty));
    return true;
  } catch (error) {
    if (!(error instanceof CallError && error.code === "permission_denied")) {
      throw error;
    }
    for (const table of tables) {
      fill(table.empty, "Not available with your role.");
      table.setPartial(false);
      await table.show([]);
    }
    return false;
  }
}

/** The parts that come from the overview report. @param {Address} address */
function salesPart(address) {
  const tiles = [tile("Net units sold", "#/reports"), tile("Low stock", "#/stocks"), tile("Sold out", "#/stocks")];
  const links = [viewAll("#/reports"), viewAll("#/stocks")];
  const chart = new DayChart(salesSeries);
  const best = el("div", {}, el("p", { class: "empty busy" }, "Calculating…"));
  const low = new Table("Low and sold-out stock", lowColumns, keyText, "No stock is low or sold out.");
  const notice = el("div");
  const age = el("span", { class: "note" });
  /** Identifies the result on display. @type {string | undefined} */
  let shown;
  /** The filters of that result. */
  let shownQuery = "";
  let pollMs = POLL_MS;

  /** @param {AbortSignal} signal */
  async function show(signal) {
    const warehouse = chosenWarehouse(address);
    [tiles[0].node, links[0]].forEach((link) =>
      link.setAttribute("href", href(["reports"], { ...Object.fromEntries(address.query), by: "occurred" })),
    );
    [tiles[1].node, tiles[2].node, links[1]].forEach((link) =>
      link.setAttribute("href", href(["stocks"], { show: "low", warehouse })),
    );
    const period = { ...periodOf(address, DAYS), byOccurred: true };
    const request = { kind: "REPORT_KIND_OVERVIEW", maxRows: ROWS, warehouse, ...period };
    const previous = shown;
    if (shown === undefined || shownQuery !== String(address.query)) {
      fill(age, "Calculating… ", elapsed());
    }
    if (shown === undefined) {
      // A summary with this tab's latest change may need a new scan, so show any summary first.
      await draw(await readSummary({ ...request, minLogIndex: 0 }, signal), warehouse, signal);
    }
    const report = await readSummary(request, signal);
    await draw(report, warehouse, signal);
    pollMs = shown === previous && ageMs(report) > SLOW_POLL_MS ? SLOW_POLL_MS : POLL_MS;
  }

  /** @param {import('../messages.d.ts').GetReportResponse} report @param {number} warehouse @param {AbortSignal} signal */
  async function draw(report, warehouse, signal) {
    const { totals } = report;
    const result = [warehouse, report.since, report.days.length, report.logIndex].join();
    if (result !== shown && totals) {
      low.setPartial(Number(totals.lowLevels) + Number(totals.soldOutLevels) > ROWS && FIRST_ROWS);
      await Promise.all([low.show(report.lowStock.slice(0, ROWS)), loadItems(report.rows.map(({ sku }) => sku))]);
      signal.throwIfAborted(); // a newer refresh may have finished meanwhile
      shown = result;
      tiles[0].show(number(totals.netSold), `${number(totals.returned)} returned`);
      tiles[1].show(
        number(totals.lowLevels),
        `of ${counted(totals.stockLevels, "stock level")}`,
        totals.lowLevels ? "warn" : "",
      );
      tiles[2].show(
        number(totals.soldOutLevels),
        `of ${counted(totals.stockLevels, "stock level")}`,
        totals.soldOutLevels ? "bad" : "",
      );
      const sellers = report.rows.map(({ sku, netSold }) => `${sku} ${netSold}`).join();
      if (best.dataset.shown !== `${warehouse} ${sellers}`) {
        best.dataset.shown = `${warehouse} ${sellers}`; // redrawing would take the focus from its links
        fill(
          best,
          topBars(report.rows, (row) => row.netSold, number),
        );
      }
      fill(notice, incompleteNotice(report));
      chart.show(report.days);
    }
    shownQuery = String(address.query);
    fill(age, `Figures from ${span(ageMs(report))} ago`);
  }

  /** @param {string} reason */
  function clear(reason) {
    fill(best, el("p", { class: "empty" }, reason));
    tiles.forEach((each) => each.show("–"));
    fill(notice);
    fill(age);
    chart.show([]);
    shown = best.dataset.shown = undefined;
  }

  return {
    tiles,
    notice,
    sales: section("Sales over time", [age], chart.node, el("p", { class: "note" }, basisText({ byOccurred: true }))),
    best: section("Best sellers", [links[0]], best),
    low: section("Low and sold-out stock", [links[1]], low.node),
    refresh: paced(
      () => String(address.query),
      async (signal) => {
        try {
          if (!(await ifPermitted(show(signal), low))) {
            clear("Not available. Choose a warehouse that your role covers.");
          }
          return pollMs;
        } catch (error) {
          if (!(error instanceof ReportTimeout)) {
            throw error;
          }
          if (shown !== undefined && shownQuery === String(address.query)) {
            throw error.cause; // this period was scanned before, so the failure is probably the network's
          }
          clear("Not available.");
          fill(notice, el("p", { class: "trouble bad" }, `The sales figures cannot be shown: ${error.message}.`));
          low.setPartial(false);
          fill(low.empty, "Not available.");
          await low.show([]);
          return Infinity;
        }
      },
    ),
  };
}

/**
 * @template Row
 * @typedef {object} WorkList
 * @property {string} label of the tile
 * @property {string} title of the card
 * @property {Column<Row>[]} columns
 * @property {(row: Row) => string} key
 * @property {string} whenEmpty
 * @property {(warehouse: number) => string} target the page with the whole list
 * @property {(warehouse: number, signal: AbortSignal) => Promise<{rows: Row[], next: string, pages: number, restMs?: number}>} read
 * @property {(rows: Row[], isPartial: boolean) => [note: string, look?: '' | 'warn']} describe
 * @property {(change: import('../messages.d.ts').HistoryRow) => boolean} isChangedBy
 * @property {boolean} [isAnnounced] the feed has every change of the list
 */

/** @param {Transfer} transfer */
const due = ({ expectedAt }) => Date.parse(expectedAt ?? "") || Number.MAX_SAFE_INTEGER;

/** @type {WorkList<Transfer>} */
const DELIVERIES = {
  label: "Open deliveries",
  title: "Open deliveries",
  columns: [transferColumns.id, transferColumns.to, transferColumns.expected, transferColumns.state],
  key: (row) => row.transferId,
  whenEmpty: "No deliveries or transfers are in transit.",
  target: (warehouse) => href(["transfers"], { warehouse }),
  async read(warehouse, signal) {
    const reading = { keep: goingTo(warehouse), maxPages: MAX_SEARCHED_PAGES };
    const list = await readAll("ListTransfers", "transfers", {}, MAX_COUNTED, signal, reading);
    list.rows.sort((a, b) => due(a) - due(b));
    const isShort =
      list.pages === 1 && list.rows.length <= MAX_POLLED_ROWS && warehouses().length <= MAX_POLLED_WAREHOUSES;
    return { ...list, restMs: isShort ? POLL_MS : COSTLY_REST_MS };
  },
  describe(rows, isPartial) {
    const overdue = rows.filter((row) => due(row) < ledgerNow()).length;
    if (overdue === 0) {
      return [isPartial ? "not all were checked" : "none overdue"];
    }
    return [`${number(overdue)}${isPartial ? "+" : ""} overdue`];
  },
  isChangedBy: (row) => pageOf(row) === "transfer",
};

/** @type {WorkList<Order>} */
const ORDERS = {
  label: "Orders to ship",
  title: "Oldest confirmed orders",
  columns: confirmedColumns,
  key: (row) => row.orderId,
  whenEmpty: "No confirmed orders are waiting.",
  target: (warehouse) => href(["orders"], { state: "confirmed", warehouse }),
  read: (warehouse, signal) =>
    readAll("ListOrders", "orders", { confirmedOnly: true, warehouse }, MAX_ORDERS, signal, {
      maxPages: MAX_ORDER_PAGES,
    }),
  describe: ([oldest]) => [oldest && waitingMs(oldest) > 0 ? `oldest: ${span(waitingMs(oldest))}` : "confirmed"],
  isChangedBy: (row) => row.confirmedAfter !== row.confirmedBefore,
  isAnnounced: true,
};

/** @type {WorkList<WaitingAdjustment>} */
const APPROVALS = {
  label: "Pending approvals",
  title: "Pending approvals",
  columns: approvalColumns,
  key: (row) => String(row.adjustment),
  whenEmpty: "No adjustments await approval.",
  target: (warehouse) => href(["approvals"], { warehouse }),
  async read(warehouse, signal) {
    const list = await readAll("ListWaitingAdjustments", "adjustments", {}, MAX_COUNTED, signal);
    const rows = list.rows.filter(concerning(warehouse));
    return { ...list, rows, restMs: list.rows.length > MAX_POLLED_ROWS ? COSTLY_REST_MS : POLL_MS };
  },
  describe: (rows) => ["large adjustments", rows.length > 0 ? "warn" : ""],
  isChangedBy: () => false,
};

/**
 * A tile and a card for one list. If the list took one call, a change to it is shown at once. If a change can take a
 * minute to appear, the card shows its age.
 * @template Row @param {Address} address @param {WorkList<Row>} work
 */
function workPart(address, work) {
  const counter = tile(work.label, work.target(0));
  const table = new Table(work.title, work.columns, work.key, work.whenEmpty);
  const [all, rest] = [viewAll(work.target(0)), el("a", {}, "Search the whole list")];
  table.noneYet.append(" ", rest);
  const age = el("span", { class: "note" });
  let isCheap = false;
  let changes = 0;
  let heededChanges = 0;
  let restMs = COSTLY_REST_MS;

  /** @param {AbortSignal} signal */
  async function show(signal) {
    const warehouse = chosenWarehouse(address);
    [counter.node, all, rest].forEach((link) => link.setAttribute("href", work.target(warehouse)));
    const { rows, next, pages, ...list } = await work.read(warehouse, signal);
    signal.throwIfAborted();
    const isPartial = next !== "";
    isCheap = pages <= 1;
    restMs = list.restMs ?? COSTLY_REST_MS;
    const count = `${number(rows.length)}${isPartial ? "+" : ""}`;
    counter.show(isPartial && rows.length === 0 ? "?" : count, ...work.describe(rows, isPartial));
    fill(age, restMs === COSTLY_REST_MS && !(isCheap && work.isAnnounced) && updatedAgo());
    table.setPartial((isPartial || rows.length > ROWS) && FIRST_ROWS);
    await table.show(rows.slice(0, ROWS));
  }

  return {
    tile: counter,
    node: section(work.title, [age, all], table.node),
    refresh: paced(
      () => {
        heededChanges = isCheap ? changes : heededChanges;
        return [chosenWarehouse(address), heededChanges];
      },
      async (signal) => {
        if (!(await ifPermitted(show(signal), table))) {
          counter.show("–");
        }
        return restMs;
      },
    ),
    /** @param {import('../feed.js').News} news */
    notice({ rows, left, began }) {
      const own = rows.filter(({ warehouse }) => [0, warehouse].includes(chosenWarehouse(address)));
      if (began || left > 0 || own.some(work.isChangedBy)) {
        changes++;
      }
    },
  };
}

function clusterPart() {
  const content = el("div", { class: "stack" });

  /** @param {AbortSignal} signal */
  async function show(signal) {
    const status = (health.lostAt === 0 && health.status) || (await readStatus(signal));
    const troubles = troublesOf(status);
    const nodes = status.members.map(({ nodeId, connected }) => {
      const isUp = connected || nodeId === status.nodeId;
      const state = isUp ? "connected" : "not connected";
      return { isUp, item: el("li", {}, `Node ${nodeId}`, mark(state, isUp ? "good" : "bad")) };
    });
    fill(
      content,
      troubles.map(([look, text]) => el("p", { class: `trouble ${look}` }, text)),
      el(
        "ul",
        { class: "members plain" },
        nodes.map(({ item }) => item),
      ),
      troubles.length === 0 &&
        nodes.every(({ isUp }) => isUp) &&
        el("p", { class: "note" }, "The cluster is healthy, and accepts changes."),
    );
  }

  return {
    node: section("Cluster health", [el("a", { href: "#/nodes" }, "Details")], content),
    /** @param {AbortSignal} signal */
    refresh: async (signal) =>
      (await ifPermitted(show(signal))) || fill(content, el("p", { class: "empty" }, "Not available with your role.")),
  };
}

/** @param {AbortSignal} signal */
async function mayHaveStock(signal) {
  const list = await unlessDenied(readAll("ListStock", "stocks", { retiredToo: true }, 1, signal, { maxPages: 1 }));
  return list === undefined || list.rows.length > 0 || list.next !== "";
}

/** What an empty ledger shows instead of figures. */
function firstSteps() {
  /** @param {HTMLElement} control @param {string} text */
  const step = (control, text) => el("li", {}, control, el("span", {}, text));
  const steps = [
    step(primaryAction("Add SKU", "n", addSku), "Enter one product and its quantity."),
    step(
      action("Import a file", "", () => (location.hash = "#/import")),
      "Bring your stock list from a spreadsheet or a shop.",
    ),
    mayStock("", 0) && step(action("Load sample data", "", loadSampleData), "Try the console with a small tea shop."),
  ];
  return section("There is no stock yet", [], mayStockSome() && el("ul", { class: "steps plain" }, steps));
}

/** @typedef {{refresh: (signal: AbortSignal) => Promise<unknown>}} Refreshable */

/**
 * Refreshes all parts, and keeps the others current while `slow` waits for a long scan.
 * @param {Refreshable} slow @param {Refreshable[]} others @param {AbortSignal} signal
 */
async function refreshParts(slow, others, signal) {
  const scan = slow.refresh(signal);
  const scanEnded = Promise.allSettled([scan]);
  let parts;
  do {
    parts = others.map((part) => part.refresh(signal));
    // The retry after one part's failure would otherwise abort the others, and start them again.
    await Promise.allSettled(parts);
  } while (
    !(await Promise.race([scanEnded, new Promise((done) => setTimeout(done, SCAN_POLL_MS))])) &&
    !signal.aborted
  );
  await Promise.all([scan, ...parts]);
}

/** @param {Address} address @param {() => void} again @returns {import('../page.js').Page} */
export function overviewPage(address, again) {
  const [sales, cluster] = [salesPart(address), clusterPart()];
  const work = [workPart(address, DELIVERIES), workPart(address, ORDERS), workPart(address, APPROVALS)];
  const [deliveries, orders, approvals] = work.map(({ node }) => node);
  const filter = filterForm(address, again, [...periodChoice(address, DAYS), warehouseChoice(address)]);
  const tools = [
    filter,
    ...(mayStockSome()
      ? [action("Move stock", "m", () => moveStock()), primaryAction("Expect delivery", "d", () => expectDelivery())]
      : []),
  ];
  const lots = lotsPart(() => chosenWarehouse(address));
  const start = firstSteps();
  const figures = el(
    "div",
    {},
    sales.notice,
    lots.node,
    el(
      "div",
      { class: "tiles" },
      [...sales.tiles, ...work.map((part) => part.tile)].map(({ node }) => node),
    ),
    el("div", { class: "columns lead" }, sales.sales, sales.best),
    el("div", { class: "columns" }, sales.low, deliveries),
    el("div", { class: "columns thirds" }, orders, approvals, cluster.node),
  );
  const head = heading("Overview", ...tools);
  let hasStock = false;
  start.hidden = true;
  return {
    title: "Overview",
    node: el("div", {}, head, start, figures),
    async refresh(signal) {
      hasStock ||= await mayHaveStock(signal);
      start.hidden = hasStock;
      [figures, ...tools].forEach((each) => (each.hidden = !hasStock));
      if (hasStock) {
        await refreshParts(sales, [...work, lots, cluster], signal);
      }
    },
    warehouse: () => chosenWarehouse(address),
    heeds(news) {
      work.forEach((part) => part.notice(news));
      return true;
    },
  };
}
