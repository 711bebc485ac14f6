/**
 * The table holdfast_hold. Each row states what one Holdfast order should hold and have sold for one reservation.
 * reservations.ts changes the rows in Medusa's transaction, and settle.ts brings the orders in line after the commit.
 */
import { randomBytes } from "node:crypto";
import { assertOk } from "@holdfast/client";
import type { Database, Parameter } from "./database";
import type { Place } from "./links";
import { ACTOR, type Shop } from "./shop";

export interface Hold extends Place {
  orderId: string;
  reservationId: string;
  /** The units to hold. The holds of a reservation add up to its quantity. */
  quantity: number;
  /** The units to deduct, in total. */
  shipped: number;
  /** Units that come back from a cancelled fulfillment. They are added to restockWarehouse as the order is created. */
  restock: number;
  restockWarehouse: number;
  allowBackorder: boolean;
}

export interface StoredHold extends Hold {
  id: string;
  /** Whether the order may differ from this row. */
  pending: boolean;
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
}

/** Locks and returns the holds that a condition selects, oldest first. */
export function lockHolds(transaction: Database, condition: string, ...parameters: Parameter[]): Promise<StoredHold[]> {
  return transaction.query<StoredHold>(
    `select h.id::text, order_id as "orderId", reservation_id as "reservationId", sku, warehouse::float8,
       quantity::float8, shipped::float8, restock::float8, restock_warehouse::float8 as "restockWarehouse",
       allow_backorder as "allowBackorder", due_at is not null as pending, refusals, problem
     from holdfast_hold h where ${condition} order by h.id for update`,
    ...parameters,
  );
}

export async function insertHold(transaction: Database, hold: Hold, checkoutId: string | null): Promise<void> {
  await transaction.query(
    `insert into holdfast_hold (order_id, reservation_id, sku, warehouse, quantity, shipped, restock,
       restock_warehouse, allow_backorder, checkout_id) values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)`,
    ...[hold.orderId, hold.reservationId, hold.sku, hold.warehouse, hold.quantity, hold.shipped, hold.restock],
    ...[hold.restockWarehouse, hold.allowBackorder, checkoutId],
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
    lines: linesOf(hold, hold.quantity + hold.shipped),
    allowBackorder: hold.allowBackorder,
    ttl: { seconds: settings.holdSeconds },
    actor: ACTOR,
  };
}

export async function readOrder({ ledger }: Shop, orderId: string): Promise<OrderState> {
  const reply = await ledger.getOrder({ orderId });
  const order = reply.verdict === "ORDER_NOT_FOUND" ? undefined : assertOk(reply).order;
  const { open = 0, backordered = 0, deducted = 0 } = order?.lines[0] ?? {};
  return { exists: order !== undefined, confirmed: order?.confirmedAt !== undefined, open, backordered, deducted };
}

/** The units that the order has to hold now. Units that a warehouse system has already deducted are not held again. */
export function unitsNeeded(hold: Hold, order: OrderState): number {
  return Math.max(0, hold.quantity + hold.shipped - order.deducted);
}
