/**
 * Keeps the holds equal to Medusa's reservations, inside the transaction that changes them.
 *
 * The only change that Holdfast sees before the commit is a short hold on additional units, which is harmless if the
 * transaction rolls back. Everything else is recorded in the holds and sent afterwards.
 */
import { isDeepStrictEqual } from "node:util";
import { assertOk } from "@holdfast/client";
import type { Database } from "./database";
import { canForce } from "./force";
import {
  insertHold,
  lockHolds,
  orderPrefix,
  readOrderOf,
  saveHold,
  shortHold,
  type Hold,
  type StoredHold,
} from "./holds";
import { permitBackorders, readStocks } from "./levels";
import { isAt } from "./links";
import { checkFreeUnits, checkNamedLots } from "./lots";
import { packingHolds } from "./parcels";
import { planHolds, type Cause, type Plan, type Reservation } from "./plan";
import {
  KEEP_SECONDS,
  keepLaterChanges,
  lockKeptHolds,
  newRun,
  remember,
  reuseHolds,
  undoExcessRestores,
  type Run,
} from "./runs";
import { StockError, type Shop } from "./shop";

export type Column = "id" | "line_item_id" | "location_id" | "inventory_item_id";

/** Locks and returns reservations, including soft-deleted ones. */
export function lockReservations(transaction: Database, column: Column, values: string[]): Promise<Reservation[]> {
  return transaction.query<Reservation>(
    `select id, inventory_item_id as "itemId", location_id as "locationId",
       coalesce(line_item_id, '') as "lineItemId",
       case when deleted_at is null then quantity::float8 else 0 end as quantity,
       coalesce(allow_backorder, false) as "allowBackorder"
     from reservation_item where ${column} = any(?) order by id for update`,
    values,
  );
}

/** Returns the holds, except those of a fulfillment that reports a past shipment. That is recorded in any case. */
async function refusable({ shop, late }: Plan, holds: Hold[]): Promise<Hold[]> {
  const result = [];
  for (const hold of holds) {
    if (!late.has(hold) || !(await canForce(shop, hold))) {
      result.push(hold);
    }
  }
  return result;
}

/**
 * Refuses to fulfill units that are backordered or no longer held. Held units may be missing from `on_hand` because a
 * feed has already seen them leave, so they are refused only if their Deduct could not be forced.
 */
async function checkFulfillments(shop: Shop, holds: Hold[]): Promise<void> {
  const stocks = await readStocks(shop, holds);
  const taken = new Map<string, number>();
  for (const [index, hold] of holds.entries()) {
    const order = await readOrderOf(shop, hold);
    const key = `${hold.warehouse}:${hold.sku}`;
    const units = Math.max(0, hold.packed + hold.shipped - order.deducted);
    const held = order.open - order.backordered;
    const ready = Math.min(held, (stocks[index]?.sellable ?? 0) - (taken.get(key) ?? 0));
    if (units > held || (units > ready && !(await canForce(shop, hold)))) {
      const problem = `Cannot fulfill ${units} of SKU ${hold.sku} from warehouse ${hold.warehouse}`;
      throw new StockError("insufficient", `${problem}: ${ready} in stock for this reservation. Add the stock first.`);
    }
    taken.set(key, (taken.get(key) ?? 0) + units);
  }
}

/** Refuses new parcels that could ship only by force, because of their lots. */
async function checkLots({ shop, transaction, parcels }: Plan): Promise<void> {
  const stocks = await readStocks(shop, parcels);
  for (const [index, parcel] of parcels.entries()) {
    const stock = stocks[index];
    await checkNamedLots(shop, transaction, parcel, stock);
    if (stock?.hasLots === true && parcel.leftAt === null) {
      await checkFreeUnits(shop, transaction, stock);
    }
  }
}

/** Places short holds, all or none. Holdfast decides here whether there is enough stock. */
async function acquire({ shop, transaction }: Plan, holds: Hold[]): Promise<void> {
  if (holds.length === 0) {
    return;
  }
  const backorders = holds.filter((hold) => hold.allowBackorder);
  await permitBackorders(shop, backorders);
  const commands = holds.map((hold) => ({ reserve: shortHold(shop, hold) }));
  const reply = await shop.ledger.execute({ atomic: true, commands });
  const index = reply.results.findIndex(({ failedLines }) => failedLines[0]?.reason === "INSUFFICIENT_STOCK");
  const short = holds[index];
  if (short !== undefined) {
    // Storefronts may match on this message, so it is Medusa's own.
    const [level] = await transaction.query<{ item: string; location: string }>(
      `select r.inventory_item_id as item, l.location_id as location
       from reservation_item r, holdfast_location l where r.id = ? and l.warehouse = ?`,
      ...[short.reservationId, short.warehouse],
    );
    const problem = `Not enough stock available for item ${level?.item} at location ${level?.location}`;
    throw new StockError("insufficient", problem);
  }
  assertOk(reply);
}

/** Lets Holdfast refuse the planned change. `holds` are the changed copies of `stored`. */
async function admit(plan: Plan, stored: StoredHold[], holds: StoredHold[], added: Hold[]): Promise<void> {
  const { shop, run } = plan;
  const fulfilled = (hold?: Hold): number => (hold?.packed ?? 0) + (hold?.shipped ?? 0);
  const fulfilling = holds.filter((hold, index) => fulfilled(hold) > fulfilled(stored[index]));
  await checkFulfillments(shop, await refusable(plan, fulfilling));
  await checkLots(plan);
  // A hold that may need units which the edit is about to release is placed after the commit instead.
  const shrinking = holds.filter(({ id, quantity }) => quantity < (run.kept.get(id) ?? 0));
  const takesBack = (hold: Hold): boolean => hold.restock > 0 || (hold.promised && hold.quantity > 0);
  const wanted = added.filter((hold) => !takesBack(hold) && !shrinking.some((other) => isAt(other, hold)));
  await acquire(plan, await refusable(plan, wanted));
}

/** Locks the holds of the reservations. A cancelled fulfillment also needs the packed units of their lines. */
function lockOwnHolds(transaction: Database, reservations: Reservation[], cause: Cause): Promise<StoredHold[]> {
  const lines = cause.movesStockAt === undefined ? [] : reservations.map(({ lineItemId }) => lineItemId);
  const ids = reservations.map(({ id }) => id);
  return lockHolds(transaction, `reservation_id = any(?) or ${packingHolds("p.line_item_id = any(?)")}`, ids, lines);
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
  run: Run = newRun(),
): Promise<string[]> {
  if (cause.compensates === true) {
    await undoExcessRestores(transaction, run, before);
    await keepLaterChanges(transaction, run, before);
  } else {
    remember(run, before);
  }
  const previous = new Map(before.map((reservation) => [reservation.id, reservation]));
  const ids = [...previous.keys(), ...created];
  const current = new Map(before.map((reservation) => [reservation.id, { ...reservation, quantity: 0 }]));
  for (const reservation of await lockReservations(transaction, "id", ids)) {
    current.set(reservation.id, reservation);
  }
  const keeps = cause.replaces === true && [...current.values()].every(({ quantity }) => quantity === 0);
  const own = await lockOwnHolds(transaction, [...current.values()], cause);
  const kept = keeps || run.kept.size === 0 ? [] : await lockKeptHolds(transaction, run);
  const stored = [...own, ...kept.filter(({ reservationId }) => !current.has(reservationId))];
  const holds = stored.map((hold) => ({ ...hold }));
  const prefix = await orderPrefix(transaction);
  const plan: Plan = {
    shop,
    transaction,
    cause,
    run,
    prefix,
    holds: [...holds],
    late: new Set(),
    parcels: [],
    taken: new Map(),
  };
  for (const [id, reservation] of current) {
    if (kept.length > 0 && (previous.get(id)?.quantity ?? 0) === 0 && reservation.quantity > 0) {
      await reuseHolds(transaction, run, reservation, holds);
    }
    await planHolds(plan, reservation, previous.get(id));
  }

  for (const [index, hold] of holds.entries()) {
    if (!isDeepStrictEqual(hold, stored[index])) {
      await saveHold(transaction, hold, keeps ? KEEP_SECONDS : 0);
      if (keeps) {
        run.kept.set(hold.id, stored[index]?.quantity ?? 0);
      }
    }
  }
  const added = plan.holds.slice(holds.length);
  for (const hold of added) {
    await insertHold(transaction, hold, cause.checkoutId ?? null);
  }
  if (cause.existing !== true && cause.compensates !== true) {
    await admit(plan, stored, holds, added);
  }
  return keeps ? [] : [...new Set([...ids, ...holds.map(({ reservationId }) => reservationId)])];
}
