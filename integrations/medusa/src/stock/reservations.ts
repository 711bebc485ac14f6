/**
 * Keeps the holds equal to Medusa's reservations, inside the transaction that changes them.
 *
 * The only change that Holdfast sees before the commit is a short hold on additional units, which is harmless if the
 * transaction rolls back. Everything else is recorded in the holds and sent afterwards.
 */
import { assertOk } from "@holdfast/client";
import type { Database } from "./database";
import { insertHold, lockHolds, newOrderId, orderPrefix, readOrder, shortHold, type Hold } from "./holds";
import { permitBackorders, readStocks } from "./levels";
import { findPlace, isAt, type Place } from "./links";
import { KEEP_SECONDS, lockKeptHolds, remember, reuseHolds, undoExcessRestores, type Run } from "./runs";
import { StockError, wholeNumber, type Shop } from "./shop";

export interface Reservation {
  id: string;
  itemId: string;
  locationId: string;
  /** 0 if the reservation is deleted. */
  quantity: number;
  allowBackorder: boolean;
}

export interface Cause {
  /** The run of the checkout workflow that creates the reservations. */
  checkoutId?: string;
  /**
   * Set by a fulfillment and its cancellation: units that leave a reservation are shipped, and units that join it come
   * back into stock. Returns the location at which that happens, or throws if the quantity's change is unexpected.
   */
  movesStockAt?: (reservation: Reservation, change: number) => string;
  /** The reservations exist already and cannot be refused. Their holds wait for stock if necessary. */
  existing?: boolean;
  /** The change undoes an earlier step. Nothing would handle its failure, so it is not refused either. */
  compensates?: boolean;
  /** Set by an order edit, which deletes reservations in one step and creates their successors in the next. */
  replaces?: boolean;
}

export type Column = "id" | "line_item_id" | "location_id" | "inventory_item_id";

/** Locks and returns reservations, including soft-deleted ones. */
export function lockReservations(transaction: Database, column: Column, values: string[]): Promise<Reservation[]> {
  return transaction.query<Reservation>(
    `select id, inventory_item_id as "itemId", location_id as "locationId",
       case when deleted_at is null then quantity::float8 else 0 end as quantity,
       coalesce(allow_backorder, false) as "allowBackorder"
     from reservation_item where ${column} = any(?) order by id for update`,
    values,
  );
}

/** Takes up to `units` from the holds in turn, and returns how many they lacked. */
function take(holds: Hold[], units: number, ship: boolean): number {
  for (const hold of holds) {
    const taken = Math.min(hold.quantity, units);
    hold.quantity -= taken;
    hold.shipped += ship ? taken : 0;
    units -= taken;
  }
  return units;
}

/** Changes the existing holds of one reservation to fit it, and returns the new holds that it needs. */
async function plan(
  transaction: Database,
  prefix: string,
  reservation: Reservation,
  previousQuantity: number,
  holds: Hold[],
  cause: Cause,
): Promise<Hold[]> {
  const { id, itemId, locationId, allowBackorder } = reservation;
  const quantity = wholeNumber(reservation.quantity, 0);
  const home = quantity > 0 ? await findPlace(transaction, itemId, locationId) : undefined;
  const added: Hold[] = [];
  const add = (place: Place, fields: Partial<Hold>): void => {
    const empty = { quantity: 0, shipped: 0, restock: 0, restockWarehouse: 0, allowBackorder };
    added.push({ ...place, ...empty, orderId: newOrderId(prefix, id), reservationId: id, ...fields });
  };

  const moved = quantity - previousQuantity;
  const movedAt = cause.movesStockAt?.(reservation, moved);
  if (movedAt !== undefined && moved !== 0) {
    const place = await findPlace(transaction, itemId, movedAt);
    if (home !== undefined && moved > 0) {
      add(home, { quantity: moved, restock: moved, restockWarehouse: place.warehouse });
    } else {
      const there = holds.filter((hold) => isAt(hold, place));
      const lacking = take(there, -moved, true);
      if (lacking > 0) {
        add(place, { shipped: lacking, allowBackorder: false });
      }
    }
  }

  for (const hold of holds.filter((hold) => !isAt(hold, home))) {
    hold.quantity = 0;
  }
  const surplus = [...holds, ...added].reduce((sum, hold) => sum + hold.quantity, 0) - quantity;
  if (surplus > 0) {
    take([...holds].reverse(), surplus, false);
  } else if (surplus < 0 && home !== undefined) {
    add(home, { quantity: -surplus });
  }
  return added;
}

/** Refuses to ship units that are backordered, missing from the warehouse, or no longer held. */
async function checkShipments(shop: Shop, holds: Hold[]): Promise<void> {
  const stocks = await readStocks(shop, holds);
  const taken = new Map<string, number>();
  for (const [index, hold] of holds.entries()) {
    const order = await readOrder(shop, hold.orderId);
    const key = `${hold.warehouse}:${hold.sku}`;
    const units = Math.max(0, hold.shipped - order.deducted);
    const ready = Math.min(order.open - order.backordered, (stocks[index]?.sellable ?? 0) - (taken.get(key) ?? 0));
    if (units > ready) {
      const problem = `Cannot fulfill ${units} of SKU ${hold.sku} from warehouse ${hold.warehouse}`;
      throw new StockError("insufficient", `${problem}: ${ready} in stock for this reservation. Add the stock first.`);
    }
    taken.set(key, (taken.get(key) ?? 0) + units);
  }
}

/** Places short holds, all or none. Holdfast decides here whether there is enough stock. */
async function acquire(shop: Shop, holds: Hold[]): Promise<void> {
  if (holds.length === 0) {
    return;
  }
  const backorders = holds.filter((hold) => hold.allowBackorder);
  await permitBackorders(shop, backorders);
  const commands = holds.map((hold) => ({ reserve: shortHold(shop, hold) }));
  const reply = await shop.ledger.execute({ atomic: true, commands });
  const line = reply.results.flatMap(({ failedLines }) => failedLines)[0];
  if (line?.reason === "INSUFFICIENT_STOCK") {
    const problem = `Not enough stock available for SKU ${line.sku} in warehouse ${line.warehouse}`;
    throw new StockError("insufficient", problem);
  }
  assertOk(reply);
}

/**
 * Records what has happened to reservations since `before` was locked. `created` lists the ids of new ones. Returns
 * the ids to settle after the commit. If it throws, the transaction must roll back.
 */
export async function recordChanges(
  shop: Shop,
  transaction: Database,
  before: Reservation[],
  created: string[],
  cause: Cause,
  run: Run = { existed: new Map(), kept: new Map() },
): Promise<string[]> {
  if (cause.compensates === true) {
    await undoExcessRestores(transaction, run, before);
  } else {
    remember(run, before);
  }
  const previous = new Map(before.map(({ id, quantity }) => [id, quantity]));
  const ids = [...previous.keys(), ...created];
  const current = new Map(before.map((reservation) => [reservation.id, { ...reservation, quantity: 0 }]));
  for (const reservation of await lockReservations(transaction, "id", ids)) {
    current.set(reservation.id, reservation);
  }
  const keeps = cause.replaces === true && [...current.values()].every(({ quantity }) => quantity === 0);
  const own = await lockHolds(transaction, "reservation_id = any(?)", ids);
  const kept = keeps || run.kept.size === 0 ? [] : await lockKeptHolds(transaction, run);
  const stored = [...own, ...kept.filter(({ reservationId }) => !current.has(reservationId))];
  const holds = stored.map((hold) => ({ ...hold }));
  const prefix = await orderPrefix(transaction);
  const added: Hold[] = [];
  for (const [id, reservation] of current) {
    const previousQuantity = previous.get(id) ?? 0;
    if (kept.length > 0 && previousQuantity === 0 && reservation.quantity > 0) {
      await reuseHolds(transaction, run, reservation, holds);
    }
    const its = holds.filter(({ reservationId }) => reservationId === id);
    added.push(...(await plan(transaction, prefix, reservation, previousQuantity, its, cause)));
  }

  for (const [index, { id, reservationId, quantity, shipped }] of holds.entries()) {
    const previousQuantity = stored[index]?.quantity ?? 0;
    if (quantity !== previousQuantity) {
      // A reservation that someone has changed no longer belongs to an interrupted checkout.
      await transaction.query(
        `update holdfast_hold set reservation_id = ?, quantity = ?, shipped = ?, checkout_id = null,
           due_at = now() + make_interval(secs => ?) where id = ?`,
        ...[reservationId, quantity, shipped, keeps ? KEEP_SECONDS : 0, id],
      );
      if (keeps) {
        run.kept.set(id, previousQuantity);
      }
    }
  }
  for (const hold of added) {
    await insertHold(transaction, hold, cause.checkoutId ?? null);
  }
  if (cause.existing !== true && cause.compensates !== true) {
    await checkShipments(
      shop,
      holds.filter((hold, index) => hold.shipped !== stored[index]?.shipped),
    );
    // A hold that may need units which the edit is about to release is placed after the commit instead.
    const shrinking = holds.filter(({ id, quantity }) => quantity < (run.kept.get(id) ?? 0));
    await acquire(
      shop,
      added.filter((hold) => hold.restock === 0 && !shrinking.some((other) => isAt(other, hold))),
    );
  }
  return keeps ? [] : [...new Set([...ids, ...holds.map(({ reservationId }) => reservationId)])];
}
