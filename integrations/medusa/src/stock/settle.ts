/** Brings Holdfast's orders in line with committed holds. Every step can be repeated, by any process. */
import { assertOk, HoldfastError, VerdictError } from "@holdfast/client";
import { PAGE, type Database } from "./database";
import {
  linesOf,
  lockHolds,
  newOrderId,
  orderPrefix,
  readOrder,
  shortHold,
  unitsNeeded,
  type StoredHold,
} from "./holds";
import { permitBackorders } from "./levels";
import { ACTOR, StockError, type Shop } from "./shop";

const RETRY_SECONDS = 30;
/** Errors that can concern a single hold, such as a SKU outside the scope of the shop's user. */
const REJECTIONS = ["invalid", "denied", "refused"];

/**
 * Adds returning units and holds them in one step, so that no other buyer can take them. If they cannot be held, they
 * are still added. Either way the order exists afterwards, which shows a later attempt that the step is done.
 */
async function restock({ ledger }: Shop, hold: StoredHold): Promise<void> {
  const { orderId, sku, restock: change, restockWarehouse: warehouse, allowBackorder } = hold;
  const adjust = { adjustStock: { sku, warehouse, change, reason: "FULFILLMENT_CANCELED", actor: ACTOR } };
  const reserve = { reserve: { orderId, lines: linesOf(hold, change), allowBackorder, confirm: true, actor: ACTOR } };
  const requestId = `${orderId}:restock`;
  let reply = await ledger.execute({
    atomic: true,
    requestId: `${requestId}:${hold.refusals}`,
    commands: [adjust, reserve],
  });
  if (reply.results[0]?.verdict === "BATCH_REFUSED") {
    // Releasing an unknown order creates it as a closed order.
    const release = { release: { orderId, actor: ACTOR } };
    reply = await ledger.execute({ atomic: true, requestId, commands: [adjust, release] });
  }
  assertOk(reply);
}

/** Replaces an order that has expired, was released, or was never created. The new one is confirmed after the commit. */
async function holdAgain(shop: Shop, transaction: Database, hold: StoredHold, deducted: number): Promise<void> {
  const orderId = newOrderId(await orderPrefix(transaction), hold.reservationId);
  const shipped = hold.shipped - deducted;
  await permitBackorders(shop, hold.allowBackorder ? [hold] : []);
  assertOk(await shop.ledger.reserve(shortHold(shop, { ...hold, orderId, shipped })));
  await transaction.query(
    "update holdfast_hold set order_id = ?, shipped = ? where id = ?",
    ...[orderId, shipped, hold.id],
  );
}

/** Returns whether the hold has a new order, and has to be settled again. */
async function applyHold(shop: Shop, transaction: Database, hold: StoredHold): Promise<boolean> {
  const { ledger } = shop;
  const common = { orderId: hold.orderId, actor: ACTOR };
  let order = await readOrder(shop, hold.orderId);
  if (hold.restock > 0) {
    if (!order.exists) {
      await restock(shop, hold);
      order = await readOrder(shop, hold.orderId);
    }
    await transaction.query("update holdfast_hold set restock = 0 where id = ?", hold.id);
  }
  const needed = unitsNeeded(hold, order);
  if (needed > 0 && order.open === 0) {
    await holdAgain(shop, transaction, hold, order.deducted);
    return true;
  }
  if (needed === 0 && order.open > 0) {
    assertOk(await ledger.releaseAll(common));
  }
  if (needed > 0 && needed !== order.open) {
    const { allowBackorder } = hold;
    assertOk(await ledger.reserve({ ...common, mode: "SET_LINES", lines: linesOf(hold, needed), allowBackorder }));
  }
  if (needed > 0 && !order.confirmed) {
    assertOk(await ledger.confirm(common));
  }
  if (hold.shipped > order.deducted) {
    // If an earlier attempt is still in flight, it has the same request id, so only one of the two is applied.
    const requestId = `${hold.orderId}:ship:${order.deducted}:${hold.refusals}`;
    assertOk(await ledger.deductLines({ ...common, requestId, lines: linesOf(hold, hold.shipped - order.deducted) }));
  }
  await transaction.query(
    hold.quantity === 0
      ? "delete from holdfast_hold where id = ?"
      : "update holdfast_hold set due_at = null, problem = null where id = ?",
    hold.id,
  );
  return false;
}

/** Records why a hold is not settled, and when to try again. */
async function postpone(shop: Shop, transaction: Database, hold: StoredHold, error: Error): Promise<void> {
  if (error.message !== hold.problem) {
    const reservation = `reservation ${hold.reservationId} of SKU ${hold.sku}`;
    shop.log.warn(`Holdfast refused ${reservation}: ${error.message}. Retrying every ${RETRY_SECONDS} s.`);
  }
  // Without a verdict, an earlier attempt may still be in flight, so the request ids must stay the same.
  await transaction.query(
    `update holdfast_hold set problem = ?, refusals = refusals + ?, due_at = now() + make_interval(secs => ?)
     where id = ?`,
    ...[error.message, error instanceof VerdictError ? 1 : 0, RETRY_SECONDS, hold.id],
  );
}

/** Settles one hold. A refusal is recorded and retried later. Throws if Holdfast gives no verdict. */
async function settleHold(shop: Shop, id: string): Promise<void> {
  const step = async (transaction: Database): Promise<boolean> => {
    const [hold] = await lockHolds(transaction, "id = ? and due_at is not null", id);
    try {
      return hold !== undefined && (await applyHold(shop, transaction, hold));
    } catch (error) {
      if (!(error instanceof VerdictError) || hold === undefined) {
        throw error;
      }
      await postpone(shop, transaction, hold, error);
      return false;
    }
  };
  if (await shop.db.transaction(step)) {
    await shop.db.transaction(step);
  }
}

/** Settles the holds of these reservations. Releases come first, because the other holds may need their units. */
export async function settleReservations(shop: Shop, ids: string[]): Promise<void> {
  const holds = await shop.db.query<{ id: string }>(
    `select h.id::text from holdfast_hold h where reservation_id = any(?) and due_at is not null
     order by quantity > 0, h.id`,
    ids,
  );
  for (const { id } of holds) {
    await settleHold(shop, id);
  }
}

/** Settles new reservations, and throws unless all of their units are confirmed. */
export async function confirmReservations(shop: Shop, ids: string[]): Promise<void> {
  await settleReservations(shop, ids);
  const [refused] = await shop.db.query<{ sku: string; problem: string | null }>(
    "select sku, problem from holdfast_hold where reservation_id = any(?) and due_at is not null",
    ids,
  );
  if (refused !== undefined) {
    throw new StockError("insufficient", `Cannot keep SKU ${refused.sku} reserved: ${refused.problem ?? "it expired"}`);
  }
}

/** Settles the holds that a crash, an outage or a refusal has left. */
export async function settleDue(shop: Shop, signal?: AbortSignal): Promise<void> {
  for (let more = true; more;) {
    const holds = await shop.db.query<{ id: string }>(
      "select h.id::text from holdfast_hold h where due_at <= now() order by due_at, h.id limit ?",
      PAGE,
    );
    for (const { id } of holds) {
      if (signal?.aborted === true) {
        return;
      }
      await settleHold(shop, id).catch(async (error: unknown) => {
        if (!(error instanceof HoldfastError && REJECTIONS.includes(error.kind))) {
          throw error;
        }
        // Otherwise this hold would stay first in line, and block all the others.
        await shop.db.transaction(async (transaction) => {
          for (const hold of await lockHolds(transaction, "id = ? and due_at is not null", id)) {
            await postpone(shop, transaction, hold, error);
          }
        });
      });
    }
    more = holds.length === PAGE;
  }
}
