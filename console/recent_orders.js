// Reads the orders with the latest activity: the node lists the closed ones that way, and the open ones are merged in.
import { MAX_ARRANGED_ROWS } from "./list.js";
import { readAll } from "./paging.js";
import { number } from "./words.js";

/** @typedef {import('./messages.d.ts').Order} Order */

/** @param {Order[]} orders @param {(order: Order) => string | undefined} timeOf */
export function latestFirst(orders, timeOf) {
  return orders
    .map((order) => ({ order, ms: Date.parse(timeOf(order) ?? "") }))
    .sort((a, b) => b.ms - a.ms)
    .map(({ order }) => order);
}

/**
 * With any state, the first page also has all open orders.
 * @param {{state: string, sku: string, warehouse: number}} request
 * @returns {import('./list.js').Reader}
 */
export function recentOrders(request) {
  return async (count, signal, reading) => {
    // Open orders are read first, so that one which closes meanwhile is in both lists instead of neither.
    const open =
      request.state === "STATE_UNSPECIFIED" && reading.from === ""
        ? await readAll("ListOrders", "orders", { ...request, state: "ACTIVE" }, MAX_ARRANGED_ROWS, signal, reading)
        : { rows: [], next: "", pages: 0 };
    const closed = await readAll("ListOrders", "orders", { ...request, recentlyClosed: true }, count, signal, reading);
    /** @type {Map<string, Order>} */
    const orders = new Map([...open.rows, ...closed.rows].map((order) => [order.orderId, order]));
    const which = [
      open.next !== "" && `the ${number(open.rows.length)} open orders that expire first`,
      open.next === "" && open.rows.length > 0 && "the open orders",
      closed.next === "" ? "the closed orders" : `the ${number(closed.rows.length)} most recently closed orders`,
    ];
    return {
      rows: latestFirst([...orders.values()], (order) => order.closedAt ?? order.createdAt),
      next: closed.next,
      pages: Math.max(open.pages, closed.pages),
      which: which.filter(Boolean).join(" and "),
      hasGap: open.next !== "",
    };
  };
}
