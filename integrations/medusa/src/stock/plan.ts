/** Changes the holds of one reservation to fit it. Holdfast is only read here. */
import { claimNew, findCancelled, findFailed, shippedAtOf } from "./claims";
import type { Database } from "./database";
import { newHold, type Hold, type Parcel } from "./holds";
import { readStocks } from "./levels";
import { findPlace, isAt, type Place } from "./links";
import type { Run } from "./runs";
import { sell, takeSales, type Sale } from "./sales";
import { wholeNumber, type Shop } from "./shop";

export interface Reservation {
  id: string;
  itemId: string;
  locationId: string;
  /** Empty if the reservation belongs to no order. */
  lineItemId: string;
  /** 0 if the reservation is deleted. */
  quantity: number;
  allowBackorder: boolean;
}

export interface Cause {
  /** The run of the checkout workflow that creates the reservations. */
  checkoutId?: string;
  /**
   * Set by a fulfillment and its cancellation: units that leave a reservation are fulfilled, and units that join it
   * come back. Returns the location whose stock Medusa adjusts, or throws if the quantity's change is unexpected.
   */
  movesStockAt?: (reservation: Reservation, change: number) => string;
  /** The reservations exist already and cannot be refused. Their holds wait for stock if necessary. */
  existing?: boolean;
  /** The change undoes an earlier step. Nothing would handle its failure, so it is not refused either. */
  compensates?: boolean;
  /** Set by an order edit, which deletes reservations in one step and creates their successors in the next. */
  replaces?: boolean;
}

export interface Plan {
  shop: Shop;
  transaction: Database;
  cause: Cause;
  run: Run;
  /** The beginning of new order ids. */
  prefix: string;
  /** All locked holds, followed by the new ones. */
  holds: Hold[];
}

function holdsOf({ holds }: Plan, { id }: Reservation): Hold[] {
  return holds.filter(({ reservationId }) => reservationId === id);
}

function addHold(plan: Plan, { id, allowBackorder }: Reservation, place: Place, fields: Partial<Hold>): Hold {
  const hold = { ...newHold(plan.prefix, id, place), allowBackorder, ...fields };
  plan.holds.push(hold);
  return hold;
}

async function relocate({ transaction }: Plan, reservation: Reservation, locationId: string): Promise<void> {
  await transaction.query("update reservation_item set location_id = ? where id = ?", locationId, reservation.id);
  reservation.locationId = locationId;
}

/** Packs or sells units that have left a reservation. */
async function fulfill(plan: Plan, reservation: Reservation, adjusted: Parcel, units: number): Promise<void> {
  const { shop, transaction, run } = plan;
  const place = run.origins.get(reservation.id) ?? (await findPlace(transaction, adjusted.itemId, adjusted.locationId));
  // When a cancellation is undone, the fulfillment's first claim still stands.
  const claim =
    plan.cause.compensates === true
      ? await findCancelled(transaction, adjusted, units, place.warehouse)
      : await claimNew(shop, transaction, adjusted, units, place.warehouse);
  const shippedAt = shippedAtOf(claim);
  const parcel = { ...adjusted, locationId: claim.locationId };
  const book = async (hold: Hold, part: number): Promise<void> => {
    if (claim.packed) {
      Object.assign(hold, { parcel, packed: hold.packed + part, promised: true });
    } else {
      await sell(transaction, hold, parcel, part, shippedAt);
    }
  };
  for (const hold of holdsOf(plan, reservation)) {
    const part = isAt(hold, place) ? Math.min(hold.quantity, units) : 0;
    if (part > 0) {
      hold.quantity -= part;
      units -= part;
      await book(hold, part);
    }
  }
  if (units > 0) {
    await book(addHold(plan, reservation, place, { allowBackorder: false }), units);
  }
}

/** Medusa moves the rest of a reservation to the location of a partial fulfillment. It stays if units are lacking. */
async function keepRest(plan: Plan, reservation: Reservation, previous: Reservation): Promise<void> {
  const place = await findPlace(plan.transaction, reservation.itemId, reservation.locationId);
  const [stock] = await readStocks(plan.shop, [place]);
  if ((stock?.available ?? 0) < previous.quantity) {
    await relocate(plan, reservation, previous.locationId);
  }
}

/** Takes up to `units` out of the packed units of a line, first those in `warehouse`. */
function unpack(holds: Hold[], { lineItemId, itemId }: Parcel, warehouse: number, units: number) {
  const ofLine = holds.filter(({ parcel }) => parcel?.lineItemId === lineItemId && parcel.itemId === itemId);
  const taken: { hold: Hold; units: number }[] = [];
  for (const hold of [...ofLine.filter((each) => each.warehouse === warehouse), ...ofLine]) {
    const part = Math.min(hold.packed, units);
    if (part > 0) {
      hold.packed -= part;
      units -= part;
      taken.push({ hold, units: part });
    }
  }
  return taken;
}

/** Moves a new reservation to the location of a stock level, if the item still has a level there. */
async function follow(plan: Plan, reservation: Reservation, { warehouse }: Place): Promise<void> {
  const [level] = await plan.transaction.query<{ locationId: string }>(
    `select location_id as "locationId" from inventory_level join holdfast_level using (inventory_item_id, location_id)
     where deleted_at is null and inventory_item_id = ? and warehouse = ?`,
    ...[reservation.itemId, warehouse],
  );
  if (level !== undefined && level.locationId !== reservation.locationId) {
    await relocate(plan, reservation, level.locationId);
  }
}

/**
 * Gives the units of a cancelled fulfillment to its reservation. They return to the stock level that they left. If the
 * reservation is elsewhere, planHolds releases them and requests others at its location, which Holdfast may refuse.
 */
async function takeBack(plan: Plan, reservation: Reservation, parcel: Parcel, units: number): Promise<void> {
  const { transaction, cause, run } = plan;
  const sum = (parts: { units: number }[]): number => parts.reduce((total, part) => total + part.units, 0);
  const adjusted = await findPlace(transaction, parcel.itemId, parcel.locationId);
  const find = cause.compensates === true ? findFailed : findCancelled;
  const claim = await find(transaction, parcel, units, adjusted.warehouse);
  const unpacked = claim.packed ? unpack(plan.holds, parcel, claim.warehouse, units) : [];
  const sales = await takeSales(transaction, parcel, claim.warehouse, units - sum(unpacked));
  const { sku, warehouse } = unpacked[0]?.hold ?? sales[0] ?? adjusted;
  if (cause.compensates !== true) {
    run.origins.set(reservation.id, { sku, warehouse });
    if (reservation.quantity === units) {
      await follow(plan, reservation, { sku, warehouse });
    }
  }

  const home = await findPlace(transaction, reservation.itemId, reservation.locationId);
  for (const { hold, units: quantity } of unpacked) {
    if (isAt(hold, home) && (hold.quantity === 0 || hold.reservationId === reservation.id)) {
      Object.assign(hold, { reservationId: reservation.id, quantity: hold.quantity + quantity });
    } else if (hold.warehouse === home.warehouse) {
      addHold(plan, reservation, home, { quantity, promised: true });
    }
  }
  const restock = (quantity: number, from: Place, sale?: Sale): void => {
    const source = { restockOrder: sale?.orderId ?? null, restockAt: sale?.occurredAt ?? null };
    const fields = { quantity, restock: quantity, restockWarehouse: from.warehouse, promised: true };
    addHold(plan, reservation, { sku: home.sku, warehouse: from.warehouse }, { ...fields, ...source });
  };
  for (const sale of sales) {
    restock(sale.units, sale, sale);
  }
  // The module has no record of a fulfillment that was created before the import.
  const unknown = units - sum(unpacked) - sum(sales);
  if (unknown > 0) {
    restock(unknown, adjusted);
  }
}

/** `previous` is the reservation before the change, if it existed. */
export async function planHolds(plan: Plan, reservation: Reservation, previous?: Reservation): Promise<void> {
  const { itemId, lineItemId } = reservation;
  const quantity = wholeNumber(reservation.quantity, 0);
  const change = quantity - (previous?.quantity ?? 0);
  const locationId = plan.cause.movesStockAt?.(reservation, change);
  if (locationId !== undefined && change > 0) {
    await takeBack(plan, reservation, { lineItemId, itemId, locationId }, change);
  }
  if (locationId !== undefined && change < 0) {
    await fulfill(plan, reservation, { lineItemId, itemId, locationId }, -change);
    if (previous !== undefined && previous.locationId !== reservation.locationId && plan.cause.compensates !== true) {
      await keepRest(plan, reservation, previous);
    }
  }

  const home = quantity > 0 ? await findPlace(plan.transaction, itemId, reservation.locationId) : undefined;
  let lacking = quantity;
  for (const hold of holdsOf(plan, reservation)) {
    hold.quantity = isAt(hold, home) ? Math.min(hold.quantity, lacking) : 0;
    lacking -= hold.quantity;
  }
  if (lacking > 0 && home !== undefined) {
    addHold(plan, reservation, home, { quantity: lacking });
  }
}
