/**
 * The table holdfast_hold. Each row states what one Holdfast order should hold and have sold for one reservation.
 * reservations.ts changes the rows in Medusa's transaction, and settle.ts brings the orders in line after the commit.
 */
import { randomBytes } from "node:crypto";
import { assertOk } from "@holdfast/client";
import type { Database, Parameter } from "./database";
import { readPurgedTotals } from "./history";
import type { Place } from "./links";
import { ACTOR, type Shop } from "./shop";

export interface HoldOrder extends Place {
  orderId: string;
  /** The order's totals when it was last seen closed, or 0. See closed.ts. */
  closedDeducted: number;
  closedReturnable: number;
  /** The hold's creation time, if its order was last checked so long ago that it may have been closed and purged. */
  historySince: number | null;
}

/** Selects a HoldOrder from holdfast_hold. Holdfast keeps a closed order for at least a day. */
export const ORDER_COLUMNS = `order_id as "orderId", sku, warehouse::float8,
  closed_deducted::float8 as "closedDeducted", closed_returnable::float8 as "closedReturnable",
  case when coalesce(checked_at, created_at) < now() - interval '23 hours'
    then round(extract(epoch from created_at) * 1000)::float8 end as "historySince"`;

/** Times are in Unix milliseconds. */
export interface Hold extends HoldOrder {
  reservationId: string;
  /** The units to hold for the reservation. The holds of a reservation add up to its quantity. */
  quantity: number;
  /** Further units to hold: they are fulfilled, but have not shipped. See parcels.ts. */
  packed: number;
  /** The units to deduct, in total. It starts below 0 if a warehouse has deducted ahead, from an earlier order. */
  shipped: number;
  /** Units that come back from a cancelled fulfillment. They are added to restockWarehouse as the order is created. */
  restock: number;
  restockWarehouse: number;
  /** The order that sold them and the `leftAt` of their parcel, if known. */
  restockOrder: string | null;
  restockAt: number | null;
  allowBackorder: boolean;
  /** The pending change records a fact, such as a fulfillment. Its units are held even if they are not available. */
  promised: boolean;
  /** Whether the stored row waits to be settled, so that the order may differ from it. */
  pending: boolean;
}

export interface StoredHold extends Hold {
  id: string;
  /** How often Holdfast has refused to settle it. A refusal is final for its request id, so the ids include this. */
  refusals: number;
  problem: string | null;
}

/** The state of a hold's order. An order that does not exist has no units. */
export interface OrderState {
  exists: boolean;
  confirmed: boolean;
  open: number;
  backordered: number;
  deducted: number;
  /** The deducted units that have not been returned. */
  returnable: number;
}

/** Returns a hold without units, for a new order. */
export function newHold(prefix: string, reservationId: string, { sku, warehouse }: Place): Hold {
  return {
    ...{ sku, warehouse, reservationId, orderId: newOrderId(prefix, reservationId) },
    ...{ quantity: 0, packed: 0, shipped: 0, closedDeducted: 0, closedReturnable: 0, historySince: null },
    ...{ restock: 0, restockWarehouse: 0, restockOrder: null, restockAt: null },
    ...{ allowBackorder: false, promised: false, pending: false },
  };
}

/** Locks and returns the holds that a condition selects, oldest first. */
export function lockHolds(transaction: Database, condition: string, ...parameters: Parameter[]): Promise<StoredHold[]> {
  return transaction.query<StoredHold>(
    `select h.id::text, ${ORDER_COLUMNS}, reservation_id as "reservationId",
       quantity::float8, packed::float8, shipped::float8,
       restock::float8, restock_warehouse::float8 as "restockWarehouse", restock_order_id as "restockOrder",
       round(extract(epoch from restock_at) * 1000)::float8 as "restockAt",
       allow_backorder as "allowBackorder", promised, due_at is not null as pending, refusals, problem
     from holdfast_hold h where ${condition} order by h.id for update`,
    ...parameters,
  );
}

const CHANGING_COLUMNS = "reservation_id, quantity, packed, shipped, promised";
const CHANGING_VALUES = "?, ?, ?, ?, ?";
const TIME = "to_timestamp(?::float8 / 1000)";

function changingValues({ reservationId, quantity, packed, shipped, promised }: Hold): Parameter[] {
  return [reservationId, quantity, packed, shipped, promised];
}

export async function insertHold(transaction: Database, hold: Hold, checkoutId: string | null): Promise<void> {
  await transaction.query(
    `insert into holdfast_hold (${CHANGING_COLUMNS}, order_id, sku, warehouse, allow_backorder, checkout_id, restock,
       restock_warehouse, restock_order_id, restock_at) values (${CHANGING_VALUES}, ?, ?, ?, ?, ?, ?, ?, ?, ${TIME})`,
    ...changingValues(hold),
    ...[hold.orderId, hold.sku, hold.warehouse, hold.allowBackorder, checkoutId],
    ...[hold.restock, hold.restockWarehouse, hold.restockOrder, hold.restockAt],
  );
}

/**
 * Stores a changed hold, to be settled after `delay` seconds. With "keep", a hold that is pending keeps its time. A
 * reservation that someone has changed no longer belongs to an interrupted checkout.
 */
export async function saveHold(transaction: Database, hold: StoredHold, delay: number | "keep"): Promise<void> {
  await transaction.query(
    `update holdfast_hold set (${CHANGING_COLUMNS}) = (${CHANGING_VALUES}), checkout_id = null,
       due_at = coalesce(now() + make_interval(secs => ?), due_at, now()) where id = ?`,
    ...[...changingValues(hold), delay === "keep" ? null : delay, hold.id],
  );
}

/** Returns the beginning of the ids of this shop's orders. */
export async function orderPrefix(db: Database): Promise<string> {
  const [shop] = await db.query<{ id: string }>("select id from holdfast_shop");
  if (shop === undefined) {
    throw new Error("The table holdfast_shop is empty. Restore its row from a backup.");
  }
  return `medusa-${shop.id}-`;
}

/** Order ids cannot be reused, and a rolled-back transaction forgets the ids it has used. So they are random. */
export function newOrderId(prefix: string, reservationId: string): string {
  return `${prefix}${reservationId}-${randomBytes(6).toString("hex")}`;
}

export function linesOf({ sku, warehouse }: Place, quantity: number): (Place & { quantity: number })[] {
  return [{ sku, warehouse, quantity }];
}

/** The Reserve that holds a new order's units until its row is committed. If it never is, the order expires. */
export function shortHold({ settings }: Shop, hold: Hold) {
  return {
    orderId: hold.orderId,
    lines: linesOf(hold, hold.quantity + hold.packed + hold.shipped),
    allowBackorder: hold.allowBackorder,
    ttl: { seconds: settings.holdSeconds },
    actor: ACTOR,
  };
}

export async function readOrder({ ledger }: Shop, orderId: string): Promise<OrderState> {
  const reply = await ledger.getOrder({ orderId });
  const order = reply.verdict === "ORDER_NOT_FOUND" ? undefined : assertOk(reply).order;
  const { open = 0, backordered = 0, deducted = 0, returned = 0 } = order?.lines[0] ?? {};
  const confirmed = order?.confirmedAt !== undefined;
  return { exists: order !== undefined, confirmed, open, backordered, deducted, returnable: deducted - returned };
}

/** Like readOrder, but an order that Holdfast has purged keeps its deducted units. */
export async function readOrderOf(shop: Shop, hold: HoldOrder): Promise<OrderState> {
  const order = await readOrder(shop, hold.orderId);
  if (order.exists) {
    return order;
  }
  const totals =
    hold.closedDeducted === 0 && hold.historySince !== null
      ? await readPurgedTotals(shop, hold, hold.historySince)
      : { deducted: hold.closedDeducted, returnable: hold.closedReturnable };
  return { ...order, ...totals, exists: totals.deducted > 0 };
}

/** The units that the order has to hold now. Units that a warehouse system has already deducted are not held again. */
export function unitsNeeded(hold: Hold, order: OrderState): number {
  return Math.max(0, hold.quantity + hold.packed + hold.shipped - order.deducted);
}
