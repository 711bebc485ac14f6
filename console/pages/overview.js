// The home page: sales, and everything that needs attention today.
import { href } from "../address.js";
import { CallError, status as readStatus, unlessDenied } from "../calls.js";
import { itemColumn, warehouseColumn } from "../columns.js";
import { el, fill } from "../dom.js";
import { filterForm, warehouseChoice } from "../filter.js";
import { hasItems, loadItems } from "../items.js";
import { ledgerNow } from "../live.js";
import { lotsPart } from "../lots/attention.js";
import { action, heading, mark, primaryAction, section } from "../page.js";
import { readAll } from "../paging.js";
import { DayChart, salesSeries, tile } from "../reports/charts.js";
import { topBars } from "../reports/kinds.js";
import { incompleteNotice, periodChoice, periodOf } from "../reports/period.js";
import { readSummary } from "../reports/reader.js";
import { mayStock, ownWarehouses } from "../scope.js";
import { Table } from "../table.js";
import { heldLines } from "../tasks/orders.js";
import { keyText, unitsOf } from "../tasks/levels.js";
import { loadSampleData } from "../tasks/sample_data.js";
import { addSku } from "../tasks/stock.js";
import { expectDelivery, moveStock } from "../tasks/transfers.js";
import { change, counted, name, number, span } from "../words.js";
import { troublesOf } from "./nodes.js";
import { orderColumns } from "./orders.js";
import { transferColumns } from "./transfers.js";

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
/** The node does not announce a refreshed summary, so the page polls for it. */
const POLL_MS = 3000;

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
const chosenWarehouse = ({ query }) => Number(query.get("warehouse") ?? ownWarehouses()[0] ?? 0);

/** @param {string} target */
const viewAll = (target) => el("a", { href: target }, "View all");

/** @param {{rows: unknown[], next: string}} list @param {number} [count] of its rows that matter */
const countText = ({ rows, next }, count = rows.length) => `${number(count)}${next ? "+" : ""}`;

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
      await table.show([]);
    }
    return false;
  }
}

/** The parts that come from the overview report. @param {Address} address @param {() => void} again */
function salesPart(address, again) {
  const tiles = [tile("Net units sold", "#/reports"), tile("Low stock", "#/stocks"), tile("Sold out", "#/stocks")];
  const links = [viewAll("#/reports"), viewAll("#/stocks")];
  const chart = new DayChart(salesSeries);
  const best = el("div", {}, el("p", { class: "empty busy" }, "Calculating…"));
  const low = new Table("Low and sold-out stock", lowColumns, keyText, "No stock is low or sold out.");
  const notice = el("div");
  const age = el("span", { class: "note" });
  /** Identifies the result on display. @type {string | undefined} */
  let shown;

  /** @param {AbortSignal} signal */
  function pollLater(signal) {
    setTimeout(() => {
      if (signal.aborted) {
        return;
      }
      if (document.hidden) {
        pollLater(signal);
      } else {
        show(signal).catch(() => signal.aborted || again()); // a full refresh reports the error
      }
    }, POLL_MS);
  }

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
    if (shown === undefined) {
      // A summary with this tab's latest change may need a new scan, so show any summary first.
      await draw(await readSummary({ ...request, minLogIndex: 0 }, signal), warehouse, signal);
    }
    await draw(await readSummary(request, signal), warehouse, signal);
    pollLater(signal);
  }

  /** @param {import('../messages.d.ts').GetReportResponse} report @param {number} warehouse @param {AbortSignal} signal */
  async function draw(report, warehouse, signal) {
    const { totals } = report;
    const result = [warehouse, report.since, report.days.length, report.logIndex].join();
    if (result !== shown && totals) {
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
    fill(age, `Figures from ${span(1000 * parseFloat(report.age ?? "0"))} ago`);
  }

  return {
    tiles,
    notice,
    sales: section("Sales over time", [age], chart.node),
    best: section("Best sellers", [links[0]], best),
    low: section("Low and sold-out stock", [links[1]], low.node),
    /** @param {AbortSignal} signal */
    async refresh(signal) {
      if (!(await ifPermitted(show(signal), low))) {
        fill(best, el("p", { class: "empty" }, "Not available. Choose a warehouse that your role covers."));
        tiles.forEach((each) => each.show("–"));
        fill(notice);
        fill(age);
        chart.show([]);
        shown = best.dataset.shown = undefined;
      }
    },
  };
}

/** The parts that come from lists. @param {Address} address */
function workPart(address) {
  const tiles = [
    tile("Open deliveries", "#/transfers"),
    tile("Orders to ship", "#/orders?state=confirmed"),
    tile("Pending approvals", "#/approvals"),
  ];
  const { id, to, expected, state } = transferColumns;
  const deliveries = new Table(
    "Open deliveries",
    [id, to, expected, state],
    (row) => row.transferId,
    "No deliveries or transfers are in transit.",
  );
  const orders = new Table(
    "Oldest confirmed orders",
    confirmedColumns,
    (row) => row.orderId,
    "No confirmed orders are waiting.",
  );
  const approvals = new Table(
    "Pending approvals",
    approvalColumns,
    (row) => String(row.adjustment),
    "No adjustments await approval.",
  );
  /** @param {number} warehouse */
  const isChosen = (warehouse) => [0, warehouse].includes(chosenWarehouse(address));
  /** @param {Transfer} transfer */
  const due = ({ expectedAt }) => Date.parse(expectedAt ?? "") || Number.MAX_SAFE_INTEGER;

  /** @param {AbortSignal} signal */
  async function showDeliveries(signal) {
    /** @type {{rows: Transfer[], next: string}} */
    const list = await readAll("ListTransfers", "transfers", {}, MAX_COUNTED, signal);
    const rows = list.rows.filter(({ toWarehouse }) => isChosen(toWarehouse)).sort((a, b) => due(a) - due(b));
    const overdue = rows.filter((row) => due(row) < ledgerNow()).length;
    tiles[0].show(countText(list, rows.length), overdue > 0 ? `${number(overdue)} overdue` : "none overdue");
    await deliveries.show(rows.slice(0, ROWS));
  }

  /** @param {AbortSignal} signal */
  async function showOrders(signal) {
    /** @type {{rows: Order[], next: string}} */
    const list = hasItems()
      ? await readAll("ListOrders", "orders", { confirmedOnly: true }, MAX_ORDERS, signal)
      : { rows: [], next: "" };
    const rows = list.rows.filter(({ lines }) => lines.some(({ warehouse }) => isChosen(warehouse)));
    tiles[1].show(
      countText(list, rows.length),
      rows.length > 0 && waitingMs(rows[0]) > 0 ? `oldest: ${span(waitingMs(rows[0]))}` : "confirmed",
    );
    await orders.show(rows.slice(0, ROWS));
  }

  /** @param {AbortSignal} signal */
  async function showApprovals(signal) {
    /** @type {{rows: WaitingAdjustment[], next: string}} */
    const list = await readAll("ListWaitingAdjustments", "adjustments", {}, MAX_COUNTED, signal);
    const rows = list.rows.filter(({ warehouse }) => isChosen(warehouse));
    tiles[2].show(countText(list, rows.length), "large adjustments", rows.length > 0 ? "warn" : "");
    await approvals.show(rows.slice(0, ROWS));
  }

  return {
    tiles,
    deliveries: section("Open deliveries", [viewAll("#/transfers")], deliveries.node),
    orders: section("Oldest confirmed orders", [viewAll("#/orders?state=confirmed")], orders.node),
    approvals: section("Pending approvals", [viewAll("#/approvals")], approvals.node),
    /** @param {AbortSignal} signal */
    refresh: (signal) =>
      Promise.all([
        ifPermitted(showDeliveries(signal), deliveries),
        ifPermitted(showOrders(signal), orders),
        ifPermitted(showApprovals(signal), approvals),
      ]),
  };
}

function clusterPart() {
  const content = el("div", { class: "stack" });

  /** @param {AbortSignal} signal */
  async function show(signal) {
    const status = await readStatus(signal);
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
    hasItems() &&
      mayStock("", 0) &&
      step(action("Load sample data", "", loadSampleData), "Try the console with a small tea shop."),
  ];
  return section("There is no stock yet", [], el("ul", { class: "steps plain" }, steps));
}

/** @param {Address} address @param {() => void} again @returns {import('../page.js').Page} */
export function overviewPage(address, again) {
  const [sales, work, cluster] = [salesPart(address, again), workPart(address), clusterPart()];
  const filter = filterForm(address, again, [...periodChoice(address, DAYS), warehouseChoice(address)]);
  const tools = [
    filter,
    action("Move stock", "m", () => moveStock()),
    primaryAction("Expect delivery", "d", () => expectDelivery()),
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
      [...sales.tiles, ...work.tiles].map(({ node }) => node),
    ),
    el("div", { class: "columns lead" }, sales.sales, sales.best),
    el("div", { class: "columns" }, sales.low, work.deliveries),
    el("div", { class: "columns thirds" }, work.orders, work.approvals, cluster.node),
  );
  const head = heading("Overview", ...tools);
  let hasStock = false;
  start.hidden = true;
  return {
    title: "Overview",
    node: el("div", {}, head, start, figures),
    async refresh(signal) {
      hasStock ||=
        (await unlessDenied(readAll("ListStock", "stocks", { retiredToo: true }, 1, signal)))?.rows.length !== 0;
      start.hidden = hasStock;
      [figures, ...tools].forEach((each) => (each.hidden = !hasStock));
      if (hasStock) {
        await Promise.all([sales, work, lots, cluster].map((part) => part.refresh(signal)));
      }
    },
    heeds: () => true,
  };
}
