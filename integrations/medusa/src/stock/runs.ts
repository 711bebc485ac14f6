/** What one run of a Medusa workflow has done to reservations, for its later steps and its compensation. */
import { rawQuantity, type Database } from "./database";
import { lockHolds, type StoredHold } from "./holds";
import { findPlace, isAt } from "./links";
import { IS_PACKED, lockParcels, type StoredParcel } from "./parcels";
import type { Reservation } from "./plan";

export interface Run {
  /** The reservations that the run has touched, and whether they existed at any time during it. */
  existed: Map<string, boolean>;
  /** The holds whose release it has put off, by id, with the units that they had. */
  kept: Map<string, number>;
  /** By reservation, the parcels that it has created or cancelled. */
  parcels: Map<string, StoredParcel[]>;
  /** By reservation, the change of its quantity that came with those parcels. */
  changes: Map<string, number>;
}

export function newRun(): Run {
  return { existed: new Map(), kept: new Map(), parcels: new Map(), changes: new Map() };
}

/** How long an order edit has to replace the reservations that it has deleted. */
export const KEEP_SECONDS = 10;

export function remember(run: Run, reservations: Reservation[]): void {
  for (const { id, quantity } of reservations) {
    run.existed.set(id, quantity > 0 || run.existed.get(id) === true);
  }
}

/**
 * Medusa compensates a deletion by restoring every deleted reservation of the line or item, including those that were
 * fulfilled or replaced long ago. This deletes those again.
 */
export async function undoExcessRestores(transaction: Database, run: Run, before: Reservation[]): Promise<void> {
  const ids = before.filter(({ id, quantity }) => quantity === 0 && run.existed.get(id) === false).map(({ id }) => id);
  await transaction.query(
    "update reservation_item set deleted_at = now() where id = any(?) and deleted_at is null and quantity > 0",
    ids,
  );
}

/** Medusa cannot compensate its update of a reservation that another fulfillment has since used up and deleted. */
export async function restoreUsedUp(transaction: Database, run: Run, before: Reservation[]): Promise<void> {
  const ids = before.filter(({ id, quantity }) => quantity === 0 && run.changes.has(id)).map(({ id }) => id);
  await transaction.query("update reservation_item set deleted_at = null where id = any(?)", ids);
}

/**
 * Medusa compensates a fulfillment or its cancellation by writing back the old quantity, which also undoes what other
 * requests have done since. This reverses only the run's own change.
 */
export async function keepLaterChanges(transaction: Database, run: Run, before: Reservation[]): Promise<void> {
  for (const { id, quantity: current } of before.filter(({ id }) => run.changes.has(id))) {
    const quantity = Math.max(0, current - (run.changes.get(id) ?? 0));
    await transaction.query(
      `update reservation_item set quantity = ?, raw_quantity = ?::text::jsonb, deleted_at = case when ? then now() end
       where id = ? and deleted_at is null`,
      ...[quantity, rawQuantity(quantity), quantity === 0, id],
    );
  }
}

/** Locks the kept holds that have been neither released nor reused. */
export function lockKeptHolds(transaction: Database, run: Run): Promise<StoredHold[]> {
  return lockHolds(transaction, "id = any(?::bigint[]) and quantity = 0", [...run.kept.keys()]);
}

/** Gives kept holds to a new or restored reservation. Its units are never for sale, and a backorder keeps its place. */
export async function reuseHolds(
  transaction: Database,
  run: Run,
  reservation: Reservation,
  holds: StoredHold[],
): Promise<void> {
  const place = await findPlace(transaction, reservation.itemId, reservation.locationId);
  const others = await lockParcels(
    transaction,
    `${IS_PACKED} and order_id = any(?) and line_item_id <> ?`,
    ...[holds.map(({ orderId }) => orderId), reservation.lineItemId],
  );
  let lacking = reservation.quantity;
  for (const hold of holds) {
    const fits = isAt(hold, place) && (reservation.allowBackorder || !hold.allowBackorder);
    // A hold has the packed units of one line only.
    const ofOtherLine = others.some(({ orderId }) => orderId === hold.orderId);
    if (fits && !ofOtherLine && lacking > 0 && hold.quantity === 0 && run.kept.has(hold.id)) {
      hold.reservationId = reservation.id;
      hold.quantity = Math.min(lacking, run.kept.get(hold.id) ?? 0);
      lacking -= hold.quantity;
    }
  }
}
