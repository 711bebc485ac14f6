/** Brings Holdfast's orders in line with committed holds. Every step can be repeated, by any process. */
import { assertOk, VerdictError } from "@holdfast/client";
import { PAGE, type Database } from "./database";
import { ifPermitted, isRejection } from "./force";
import {
  linesOf,
  lockHolds,
  newOrderId,
  orderPrefix,
  readOrderOf,
  shortHold,
  unitsNeeded,
  type OrderState,
  type StoredHold,
} from "./holds";
import { checkIdentity } from "./identity";
import { permitBackorders } from "./levels";
import { IS_PACKED, pendingDeductions, type Deduction } from "./parcels";
import { restock } from "./restock";
import { recordSuccessor } from "./sales";
import { recordShipments } from "./shipments";
import { ACTOR, StockError, type Shop } from "./shop";

const RETRY_SECONDS = 30;
/** At most: choose a new order id, create that order, and complete it. */
const STEPS = 3;

/** Replaces an order that has expired, was released, or was never created. A later step confirms the new one. */
async function holdAgain(shop: Shop, transaction: Database, hold: StoredHold, order: OrderState): Promise<void> {
  const orderId = newOrderId(await orderPrefix(transaction), hold.reservationId);
  const shipped = hold.shipped - order.deducted;
  await permitBackorders(shop, hold.allowBackorder ? [hold] : []);
  const reply = await shop.ledger.reserve(shortHold(shop, { ...hold, orderId, shipped }));
  if (!hold.promised && hold.packed === 0) {
    assertOk(reply);
  }
  if (reply.verdict !== "OK" && !order.exists) {
    // A forced order never expires, so it needs an id that is already committed.
    const lines = linesOf(hold, unitsNeeded(hold, order));
    const request = { orderId: hold.orderId, lines, confirm: true, force: true, actor: ACTOR };
    assertOk((await ifPermitted(shop.ledger.reserve(request))) ?? reply);
    return;
  }
  await recordSuccessor(transaction, hold, order, orderId);
  await transaction.query(
    `update holdfast_hold set order_id = ?, shipped = ?, closed_deducted = 0, closed_returnable = 0, checked_at = now()
     where id = ?`,
    ...[orderId, shipped, hold.id],
  );
  await transaction.query(
    `update holdfast_parcel p set order_id = ?, shipped_total = shipped_total - ?
     where order_id = ? and (${IS_PACKED} or shipped_total > ?)`,
    ...[orderId, order.deducted, hold.orderId, order.deducted],
  );
}

/** The units have left, so a refused Deduct is forced if possible. */
export async function deduct(
  { ledger, log }: Shop,
  hold: Pick<StoredHold, "orderId" | "sku" | "warehouse" | "refusals">,
  { from, units, lots, leftAt }: Deduction,
): Promise<void> {
  // If an earlier attempt is still in flight, it has the same request id, so only one of the two is applied.
  const requestId = `${hold.orderId}:ship:${from}:${hold.refusals}`;
  // A time in the future would be refused.
  const time = leftAt !== null && leftAt <= Date.now() && { occurredAt: new Date(leftAt) };
  const named = lots.length > 0 && { lots };
  const request = { orderId: hold.orderId, lines: linesOf(hold, units), actor: ACTOR, ...time, ...named };
  const reply = await ledger.deductLines({ ...request, requestId });
  if (reply.verdict === "OK" || reply.verdict === "IDEMPOTENCY_MISMATCH") {
    assertOk(reply);
    return;
  }
  const forced = await ifPermitted(ledger.deductLines({ ...request, requestId: `${requestId}:force`, force: true }));
  if (assertOk(forced ?? reply).lots.length > 0 || reply.verdict === "LOT_REQUIRED") {
    const problem = `Holdfast refused the shipment of order ${hold.orderId}: ${reply.message}`;
    log.warn(`${problem}. It has left, so it was recorded by force. Check which lots of SKU ${hold.sku} it had.`);
  }
}

/** Returns whether the hold has a new order, and has to be settled again. */
async function applyHold(shop: Shop, transaction: Database, hold: StoredHold): Promise<boolean> {
  const { ledger } = shop;
  const common = { orderId: hold.orderId, actor: ACTOR };
  let order = await readOrderOf(shop, hold);
  if (hold.restock > 0) {
    if (!order.exists) {
      await restock(shop, hold);
      order = await readOrderOf(shop, hold);
    }
    await transaction.query("update holdfast_hold set restock = 0 where id = ?", hold.id);
  }
  const needed = unitsNeeded(hold, order);
  if (needed > 0 && order.open === 0) {
    await holdAgain(shop, transaction, hold, order);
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
  for (const deduction of await pendingDeductions(transaction, hold, order.deducted)) {
    await deduct(shop, hold, deduction);
  }
  await transaction.query(
    hold.quantity + hold.packed === 0
      ? "delete from holdfast_hold where id = ?"
      : "update holdfast_hold set due_at = null, problem = null, promised = false where id = ?",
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
  for (let steps = 0, more = true; more && steps < STEPS; steps++) {
    more = await shop.db.transaction(step);
  }
}

/**
 * Settles the holds of these reservations. Releases come first, because the other holds may need their units. A sale
 * comes before its cancellation.
 */
export async function settleReservations(shop: Shop, ids: string[]): Promise<void> {
  const holds = await shop.db.query<{ id: string }>(
    `select h.id::text from holdfast_hold h
     where due_at is not null and (reservation_id = any(?) or order_id in (
       select restock_order_id from holdfast_hold where reservation_id = any(?) and restock > 0))
     order by restock > 0, quantity > 0, h.id`,
    ...[ids, ids],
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

/** Deducts what has shipped of these items, before their stock is set or returned. */
export async function settleShipments(shop: Shop, itemIds: string[]): Promise<void> {
  await recordShipments(shop.db, itemIds);
  const holds = await shop.db.query<{ id: string }>(
    `select h.id::text from holdfast_hold h where due_at <= now() and exists (
       select from holdfast_parcel p where p.order_id = h.order_id and p.inventory_item_id = any(?)) order by h.id`,
    itemIds,
  );
  for (const { id } of holds) {
    await settleHold(shop, id);
  }
}

/** Settles the holds that a crash, an outage or a refusal has left. */
export async function settleDue(shop: Shop, signal?: AbortSignal): Promise<void> {
  await checkIdentity(shop.db);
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
        // A rejection can concern a single hold, such as a SKU outside the scope of the shop's user.
        if (!isRejection(error)) {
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
