// Lots: those in stock, those that expire soon, the date check, and the lots of one stock level.
import { itemColumn, warehouseColumn } from "../columns.js";
import { el, fill } from "../dom.js";
import { notForImportColumn } from "../exports.js";
import { choice, filterForm, lookupChoice, skuPrefixField, warehouseChoice } from "../filter.js";
import { List } from "../list.js";
import { ledgerNow } from "../live.js";
import { lotLookup } from "../lookups.js";
import { expiredPart } from "../lots/expired.js";
import { DAY_MS, hasExpired, lotLink, readLotStock, statusOf } from "../lots/records.js";
import { addLot, writeOffLot } from "../lots/tasks.js";
import { CANNOT_TELL, countButton, readUnverified, reasonText, unlessFailed } from "../lots/unverified.js";
import { action, heading, mark, panel, section } from "../page.js";
import { mayEditSomeItems, mayStock } from "../scope.js";
import { currentStore } from "../store.js";
import { Table } from "../table.js";
import { keyText } from "../tasks/levels.js";
import { counted, dayText, nameText } from "../words.js";

/** @typedef {import('../address.js').Address} Address */
/** @typedef {import('../messages.d.ts').Lot} Lot */
/** @typedef {import('../messages.d.ts').LotStock} LotStock */
/** @template Row @typedef {import('../table.js').Column<Row>} Column */

const DEFAULT_DAYS = 30;
const MAX_DAYS = 3660;
const DATE_CHECK_ADVICE =
  "These shelves may have expired units on sale, because a date has passed and their lots are unverified. Count each by lot, and write off what has expired.";
const NO_LOTS = "No lots found. To create one, enter or scan it when you receive a delivery, adjust or count.";

/** @type {Column<{sku: string, lot: string, quantity?: number}>} */
const lotColumn = {
  head: "Lot",
  main: true,
  value: (row) => row.lot,
  show: (row) => (row.lot ? lotLink(row) : (row.quantity ?? 0) < 0 ? "Missing from lots" : "Without lot"),
};

/** @type {Column<{expires: string}>} */
const expiresColumn = {
  head: "Expires",
  value: (row) => row.expires,
  cell: ({ expires }) => ({ date: expires }),
  show: ({ expires }) => expires && el("time", {}, expires),
};

/** 0 on the last day. @param {LotStock} row */
function daysLeft(row) {
  const days = (Date.parse(row.expires) - Date.parse(dayText(ledgerNow()))) / DAY_MS;
  return row.expires === "" || hasExpired(row) ? undefined : Math.max(0, days);
}

/** The last day of shipping, if a minimum shelf life makes it an earlier one. @param {LotStock} row */
function lastShippingDay({ shipsUntil, expiresAt }) {
  // A change of the clocks can move shipsUntil an hour past midnight.
  return shipsUntil && shipsUntil !== expiresAt ? dayText(Date.parse(shipsUntil) - DAY_MS / 2) : "";
}

/** @type {Column<LotStock>[]} */
const stockColumns = [
  lotColumn,
  itemColumn,
  warehouseColumn,
  { head: "Status", value: (row) => statusOf(row)[0], show: (row) => mark(...statusOf(row)) },
  expiresColumn,
  { head: "Days left", kind: "number", value: daysLeft },
  { head: "Ship by", quiet: true, value: lastShippingDay, show: (row) => el("time", {}, lastShippingDay(row)) },
  { head: "On hand", kind: "number", value: (row) => row.quantity },
  { head: "Reserved by lot", csv: "Pinned", kind: "number", quiet: true, value: (row) => row.pinned },
  { head: "Damaged or in inspection", csv: "Marked", kind: "number", quiet: true, value: (row) => row.marked },
  {
    head: "Actions",
    csv: null,
    kind: "actions",
    main: true,
    quiet: true,
    // The button is drawn again when this value changes, so that it opens the current row.
    value: (row) =>
      row.lot && row.quantity > 0 && mayStock(row.sku, row.warehouse)
        ? `${row.quantity} ${row.marked} ${row.state}`
        : "",
    show: (row) => action("Write off", "", () => writeOffLot(row)),
  },
  { ...notForImportColumn, csv: null },
];

/** @type {Column<import('../messages.d.ts').UnverifiedStock>[]} */
const dateCheckColumns = [
  itemColumn,
  warehouseColumn,
  { ...expiresColumn, head: "Look for dates up to" },
  { head: "Sellable", kind: "number", value: (row) => row.sellable },
  { head: "Counted by lot", kind: "time", quiet: true, value: (row) => row.countedAt },
  {
    head: "Actions",
    csv: null,
    kind: "actions",
    main: true,
    quiet: true,
    value: (row) => (mayStock(row.sku, row.warehouse) ? "count" : ""),
    show: countButton,
  },
];

/** @param {Lot} lot */
export const recordStatus = (lot) => (lot.recalled ? "blocked" : hasExpired(lot) ? "expired" : "");

/** @type {Column<Lot>[]} */
export const recordColumns = [
  lotColumn,
  itemColumn,
  { head: "Status", quiet: true, value: recordStatus, show: (lot) => mark(recordStatus(lot), "bad") },
  expiresColumn,
  { head: "Blocked since", kind: "time", quiet: true, value: (lot) => lot.recalledAt },
];

/** @param {string} title @param {string[]} known heads of columns in which all rows are the same @returns {Table<LotStock>} */
export function lotStockTable(title, known) {
  const [first, ...others] = stockColumns.filter(({ head }) => !known.includes(head));
  /** @type {Column<LotStock>[]} */
  const columns = [known.includes("SKU") ? { ...first, main: "long" } : first, ...others];
  return new Table(title, columns, (row) => JSON.stringify([row.sku, row.warehouse, row.lot]), "No units on hand.");
}

/** A section of a stock level's page, hidden unless it has lots or is unverified. @param {string} sku */
export function lotsSection(sku) {
  const table = lotStockTable(`Lots of ${nameText(sku)}`, ["SKU", "Warehouse"]);
  const note = el("p", { class: "note" });
  const caution = el("div", { class: "lot-notices" });
  const node = section("Lots", [table.saver], caution, note, table.node);
  node.hidden = true;
  return {
    node,
    /** @param {import('../messages.d.ts').Stock | undefined} stock @param {AbortSignal} signal */
    async refresh(stock, signal) {
      const [rows, levels] = await Promise.all([
        stock?.hasLots ? readLotStock(stock, signal) : [],
        stock ? unlessFailed(readUnverified(stock, signal)) : [],
      ]);
      signal.throwIfAborted();
      await table.show(rows);
      const unverified = levels?.[0];
      const doubt = unverified ? `Unverified: ${reasonText(unverified)}, so the shelf may have other lots. ` : "";
      const shown = `${stock?.warehouse} ${doubt}`;
      if (caution.dataset.shown !== shown) {
        caution.dataset.shown = shown; // redrawing would take the focus from its button
        fill(caution, unverified && el("p", { class: "caution" }, doubt, countButton(unverified)));
      }
      const { shortDated = 0, unassigned = 0 } = stock ?? {};
      fill(
        note,
        "Open a lot to block or trace it.",
        !levels && ` ${CANNOT_TELL}`,
        shortDated > 0 && " Short-dated units can still be shipped, but are not available for new orders.",
        unassigned > 0 && " Units without a lot never expire and cannot be blocked, so count them by lot.",
      );
      note.hidden = table.node.hidden = !stock?.hasLots;
      node.hidden = !stock?.hasLots && !unverified;
    },
  };
}

/** @param {Address} address */
function daysOf({ query }) {
  const days = Number(query.get("days"));
  return Number.isInteger(days) && days > 0 ? Math.min(days, MAX_DAYS) : DEFAULT_DAYS;
}

/** Just after the end of the day that is this many days ahead. @param {number} days */
function horizon(days) {
  const now = new Date(ledgerNow());
  return new Date(now.getFullYear(), now.getMonth(), now.getDate() + days + 1, 0, 0, 1).toISOString();
}

/** @param {Address} address @param {() => void} again */
function filters(address, again) {
  const periods = [...new Set([7, 14, 30, 90, 180, daysOf(address)])].map((value) =>
    el("option", { value, selected: value === daysOf(address) }, `Within ${counted(value, "day")}`),
  );
  const days = el("select", { name: "days", "aria-label": "Expires within" }, periods);
  const warehouse = warehouseChoice(address, true);
  const views = choice(address, "show", "Filter lots", [
    ["", "In stock"],
    ["expiring", "Expiring"],
    ["dates", "Date check"],
    ["blocked", "Blocked"],
    ["all", "All"],
  ]);
  const lots = lotLookup(() => address.query.get("sku") ?? "");
  const lot = lookupChoice(address, again, lots, "lot", "Lot");
  const fields = [...skuPrefixField(address, again).nodes, ...lot.nodes];
  return { form: filterForm(address, again, [views, days, warehouse, ...fields]), days, warehouse, lot: lot.input };
}

/** @param {Address} address @param {() => void} again @returns {import('../page.js').Page} */
export function lotsPage(address, again) {
  const inStock = new List(address, lotStockTable("Lots in stock", []), again);
  const expiring = new List(address, lotStockTable("Expiring lots", []), again);
  const records = new List(
    address,
    new Table("Lots", recordColumns, ({ sku, lot }) => JSON.stringify([sku, lot]), ""),
    again,
  );
  const dates = new List(address, new Table("Date check", dateCheckColumns, keyText, ""), again);
  const expired = expiredPart(lotStockTable("Expired lots", ["Status", "Days left", "Ship by"]));
  const advice = el("p", { class: "note" }, DATE_CHECK_ADVICE);
  expiring.table.sortBy("Expires", 1);
  const { form, days, warehouse, lot } = filters(address, again);
  const [tools, body] = [el("span"), el("div")];

  const chosenWarehouse = () => currentStore(address);

  /** The list, the filter and the text for no rows. @returns {[List, object, string]} */
  function view() {
    const place = { warehouse: chosenWarehouse() };
    switch (address.query.get("show")) {
      case "expiring":
        return [
          expiring,
          { ...place, expiresBefore: horizon(daysOf(address)) },
          "No matching lots expire in this period.",
        ];
      case "dates":
        return [dates, { ...place, dateCheck: true }, "No shelf needs a date check."];
      case "blocked":
        return [
          records,
          { recalledOnly: true },
          "No matching lots are recalled or in quarantine. Expired lots are under Expiring.",
        ];
      case "all":
        return [records, {}, NO_LOTS];
      default:
        return [
          inStock,
          place,
          address.query.has("lot") ? "No such lot is in stock here. Sold-out lots are under All." : NO_LOTS,
        ];
    }
  }

  return {
    title: "Lots",
    node: el(
      "div",
      {},
      heading("Lots", tools, mayEditSomeItems() && action("Add lot", "", addLot)),
      panel([form], body),
    ),
    async refresh(signal) {
      const [list, filter, whenEmpty] = view();
      days.hidden = list !== expiring;
      warehouse.hidden = list === records || warehouse.options.length < 2;
      lot.hidden = list === dates;
      const ofLot = list !== dates && { lot: address.query.get("lot") ?? "" };
      const request = { skuPrefix: address.query.get("sku") ?? "", ...ofLot, ...filter };
      const [method, part] =
        list === records ? ["ListLots", "lots"] : [list === dates ? "ListUnverifiedStock" : "ListLotStock", "rows"];
      await Promise.all([
        list.show(method, part, request, signal),
        list === dates && expired.refresh({ skuPrefix: request.skuPrefix, warehouse: chosenWarehouse() }, signal),
      ]);
      signal.throwIfAborted();
      fill(list.table.empty, list === dates && !expired.node.hidden ? "No other shelf needs a date check." : whenEmpty);
      advice.hidden = dates.table.rows.length === 0;
      if (!body.contains(list.node)) {
        fill(body, list === dates && [expired.node, advice], list.node);
        fill(tools, list.table.saver);
      }
    },
    warehouse: () => (view()[0] === records ? 0 : chosenWarehouse()),
    heeds: ({ rows, left }) => left > 0 || rows.length > 0,
  };
}
