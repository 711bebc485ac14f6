// One search for SKUs, names, barcodes, orders, transfers and lots. Every lookup uses an index of the ledger, except
// that a part of an order's id is looked for in the latest changes, and a lot in the first pages of lots.
import { href, stockHref } from "../address.js";
import { CallError, read } from "../calls.js";
import { itemColumn } from "../columns.js";
import { el, fill } from "../dom.js";
import { Slip } from "../forms/fields.js";
import { pageOf } from "../history.js";
import { heading, section } from "../page.js";
import { readAll } from "../paging.js";
import { itemsWithBarcode, matchLabel } from "../scanning/codes.js";
import { GROUP_SEPARATOR, looksLikeGs1 } from "../scanning/gs1.js";
import { fitsId, skusStartingWith, spellings } from "../sku_list.js";
import { readFirstSums, readSums } from "../stock_sums.js";
import { Table } from "../table.js";
import { warehouseName } from "../warehouse_names.js";
import { counted, name } from "../words.js";
import { recordColumns } from "./lots.js";
import { itemsColumn, orderColumns, stateMark } from "./orders.js";
import { closedTransfer, transferColumns } from "./transfers.js";

/** @typedef {import('../messages.d.ts').Order} Order */
/** @typedef {{sku: string} & Partial<import('../stock_sums.js').Sum>} StockSum */
/** @typedef {import('../messages.d.ts').TransferOnItsWay} Transfer */

const MAX_SKUS = 30;
const MAX_ORDERS = 20;
const MIN_ID_PART = 3;
const RECENT_CHANGES = 2000;
const MAX_HISTORY_PAGES = 3;
/** A sum comes with each of its stock levels, so in a chain only the first SKUs are summed unless the user asks. */
const MAX_SUMMED_LEVELS = 2000;
const MAX_NAMED_WAREHOUSES = 5;
/** The node examines 10,000 lots for each page. */
const MAX_LOT_PAGES = 10;
const MAX_LOTS = 100;

/** What the user's role does not cover, or the node cannot search for, is not found. @template T @param {Promise<T>} lookup */
async function ifPossible(lookup) {
  try {
    return await lookup;
  } catch (error) {
    if (error instanceof CallError && ["permission_denied", "invalid_argument"].includes(error.code)) {
      return undefined;
    }
    throw error;
  }
}

/** @param {string} text */
const isSearchable = (text) => text.trim() !== "" && fitsId(text);

/** @param {string} method @param {string} part @param {object} request @param {AbortSignal} [signal] @returns {Promise<string[]>} */
async function skusOf(method, part, request, signal) {
  const found = await ifPossible(readAll(method, part, request, 2 * MAX_SKUS, signal));
  return found?.rows.map(({ sku }) => sku) ?? [];
}

/** @param {object} request @param {AbortSignal} [signal] */
const itemSkus = (request, signal) => skusOf("SearchItems", "items", request, signal);

/** @param {string} barcode */
const barcodedSkus = async (barcode) => (await ifPossible(itemsWithBarcode(barcode)))?.map(({ sku }) => sku) ?? [];

/** @param {string} orderId @param {AbortSignal} [signal] */
async function findOrder(orderId, signal) {
  /** @type {import('../messages.d.ts').GetOrderResponse | undefined} */
  const reply = await ifPossible(read("GetOrder", { orderId }, signal));
  return reply?.order;
}

/** The ids of the orders in the latest changes, newest first. @param {AbortSignal} signal */
async function recentOrderIds(signal) {
  const request = { allSkus: true, newestFirst: true };
  /** @type {{rows: import('../messages.d.ts').HistoryRow[], next: string} | undefined} */
  const changes = await ifPossible(
    readAll("ListHistory", "rows", request, RECENT_CHANGES, signal, { maxPages: MAX_HISTORY_PAGES }),
  );
  const ofOrders = changes?.rows.filter((row) => row.orderId !== "" && pageOf(row) === "order") ?? [];
  return { ids: [...new Set(ofOrders.map(({ orderId }) => orderId))], hasMore: Boolean(changes?.next) };
}

/** @param {string} transferId @param {AbortSignal} [signal] */
async function findTransfer(transferId, signal) {
  /** @type {import('../messages.d.ts').GetTransferResponse | undefined} */
  const reply = await ifPossible(read("GetTransfer", { transferId }, signal));
  return reply?.transfer ?? ifPossible(closedTransfer(transferId, signal));
}

/** The address of a GS1 barcode's lot, or else of its SKU, or the reason why it has neither. @param {string} code */
async function lookUpLabel(code) {
  try {
    const { sku, label: { lot = "" } = {} } = await matchLabel(code);
    const isKnown = lot !== "" && (await skusOf("ListLots", "lots", { sku, lot })).length > 0;
    return { address: isKnown ? href(["lot", sku, lot]) : stockHref(sku, 0) };
  } catch (error) {
    if (error instanceof Slip) {
      return { problem: error.message };
    }
    throw error;
  }
}

/** The address of the page that a scan or a search opens directly. @param {string} text */
export async function exactMatch(text) {
  const address = text.includes(GROUP_SEPARATOR) ? undefined : await matchId(text);
  return address ?? (looksLikeGs1(text) ? (await lookUpLabel(text)).address : undefined);
}

/** The address of the SKU, barcode, order or transfer that is exactly this text, in that order. @param {string} text */
async function matchId(text) {
  if (!isSearchable(text)) {
    return undefined;
  }
  const [barcoded, order, transfer] = await Promise.all([barcodedSkus(text), findOrder(text), findTransfer(text)]);
  const [own, byBarcode] = await readSums(barcoded.length === 1 ? [text, barcoded[0]] : [text]);
  const sum = own.places.length > 0 ? own : byBarcode;
  return sum ? stockHref(sum.sku, 0) : order ? href(["order", text]) : transfer && href(["transfer", text]);
}

/** @param {string[]} skus @param {number} maxLevels @param {AbortSignal} signal @returns {Promise<StockSum[]>} */
async function withSums(skus, maxLevels, signal) {
  const sums = await ifPossible(readFirstSums(skus, maxLevels, signal));
  return skus.map((sku, i) => sums?.[i] ?? { sku });
}

/** @param {string} text @param {number} maxLevels @param {AbortSignal} signal */
async function findSkus(text, maxLevels, signal) {
  const [barcoded, stocked = { skus: [], hasMore: false }, named] = await Promise.all([
    barcodedSkus(text),
    ifPossible(skusStartingWith(text, MAX_SKUS + 1, signal)),
    /[\p{L}\p{N}]/u.test(text) ? itemSkus({ query: text }, signal) : [],
  ]);
  // The exact spelling may sort after many others.
  const exact = stocked.hasMore
    ? await skusOf("ListStock", "stocks", { skuPrefix: text, retiredToo: true }, signal)
    : [];
  const skus = [...new Set([...barcoded, ...exact, ...stocked.skus, ...named])];
  const hasMore = skus.length > MAX_SKUS || stocked.hasMore;
  return { sums: await withSums(skus.slice(0, MAX_SKUS), maxLevels, signal), hasMore };
}

/** The lots of any SKU that have this name. @param {string} lot @param {AbortSignal} signal */
async function lotsNamed(lot, signal) {
  const list = await ifPossible(readAll("ListLots", "lots", { lot }, MAX_LOTS, signal, { maxPages: MAX_LOT_PAGES }));
  return { rows: list?.rows ?? [], hasMore: Boolean(list?.next) };
}

/** @param {string[]} names @param {AbortSignal} signal */
async function findLots(names, signal) {
  const lists = await Promise.all(names.map((lot) => lotsNamed(lot, signal)));
  return { rows: lists.flatMap(({ rows }) => rows), hasMore: lists.some(({ hasMore }) => hasMore) };
}

/** @param {StockSum} sum */
function placesText({ places }) {
  if (places === undefined) {
    return "not totalled";
  }
  const names = places.map(({ stock }) => warehouseName(stock?.warehouse ?? 1));
  return names.length > MAX_NAMED_WAREHOUSES ? counted(names.length, "warehouse") : names.join(", ") || "nowhere";
}

/** @type {import('../table.js').Column<StockSum>[]} */
const skuColumns = [
  itemColumn,
  { head: "Stocked in", value: placesText },
  { head: "Available", kind: "number", main: true, value: (sum) => sum.available },
  { head: "On hand", kind: "number", value: (sum) => sum.onHand },
  { head: "Incoming", kind: "number", quiet: true, value: (sum) => sum.incoming },
];

/** @param {import('../address.js').Address} address @returns {import('../page.js').Page} */
export function searchPage(address) {
  const [id, ...others] = orderColumns();
  const state = { head: "Status", value: (/** @type {Order} */ order) => order.state, show: stateMark };
  const skus = new Table("SKUs", skuColumns, (sum) => sum.sku, "");
  const orders = new Table("Orders", [id, state, itemsColumn, ...others], (order) => order.orderId, "");
  const transfers = new Table("Transfers", Object.values(transferColumns), (transfer) => transfer.transferId, "");
  const lots = new Table("Lots", recordColumns, ({ sku, lot }) => JSON.stringify([sku, lot]), "");
  const tables = [skus, orders, transfers, lots];
  const sections = ["SKUs", "Orders", "Transfers", "Lots"].map((title, i) => section(title, [], tables[i].node));
  const summary = el("p", { class: "note", role: "status" });
  sections.forEach((each) => (each.hidden = true));
  /** Read once, because the page refreshes with every key. @type {{ids: string[], hasMore: boolean} | undefined} */
  let recent;

  /** @param {string[]} ids spellings of the text @param {AbortSignal} signal */
  async function findOrders(ids, signal) {
    const part = (ids[0] ?? "").trim().toLowerCase();
    const searched = part.length >= MIN_ID_PART ? (recent ??= await recentOrderIds(signal)) : undefined;
    const containing = searched?.ids.filter((each) => each.toLowerCase().includes(part)).slice(0, MAX_ORDERS) ?? [];
    const found = await Promise.all([...new Set([...ids, ...containing])].map((each) => findOrder(each, signal)));
    return { rows: found.flatMap((order) => order ?? []), hasMore: searched?.hasMore };
  }

  return {
    title: "Search",
    node: el("div", {}, heading("Search"), summary, sections),
    async refresh(signal) {
      const text = address.query.get("q") ?? "";
      const maxLevels = address.query.get("total") === text ? Infinity : MAX_SUMMED_LEVELS;
      const ids = isSearchable(text) ? spellings(text) : [];
      const [found, foundOrders, foundTransfers, foundLots, label] = await Promise.all([
        ids.length > 0 ? findSkus(text, maxLevels, signal) : { sums: [], hasMore: false },
        findOrders(ids, signal),
        Promise.all(ids.map((each) => findTransfer(each, signal))),
        findLots(ids, signal),
        looksLikeGs1(text) ? lookUpLabel(text) : undefined,
      ]);
      await Promise.all([
        skus.show(found.sums),
        lots.show(foundLots.rows),
        orders.show(foundOrders.rows),
        transfers.show(foundTransfers.flatMap((transfer) => transfer ?? [])),
      ]);
      signal.throwIfAborted();
      sections.forEach((each, i) => (each.hidden = tables[i].rows.length === 0));
      const advice =
        "Enter the start of a SKU or of a word in a name, a part of a recent order's id, or a whole barcode, lot or transfer reference.";
      const more = found.hasMore && " Only the first SKUs are shown. Type more to narrow the search.";
      const isEmpty = sections.every((each) => each.hidden);
      const none =
        found.hasMore || foundLots.hasMore || foundOrders.hasMore ? "No match so far for “" : "Nothing matches “";
      fill(
        summary,
        text === ""
          ? advice
          : isEmpty
            ? [none, name(text), `”. ${label?.problem ?? advice}`]
            : ["Results for “", name(text), "”.", more],
        foundLots.hasMore && " Only the first lots were searched.",
        foundOrders.hasMore && isEmpty && " Older orders were searched only by their whole id.",
        found.sums.some(({ places }) => !places) && [
          " ",
          el("a", { href: href(["search"], { q: text, total: text }) }, "Total all SKUs"),
        ],
        text !== "" && [" ", el("a", { href: href(["orders"], { state: "any", find: text }) }, "Look in older orders")],
        foundLots.hasMore && [" ", el("a", { href: href(["lots"], { show: "all", lot: text }) }, "Look in all lots")],
      );
    },
  };
}
