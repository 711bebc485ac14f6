/** Changes the holds of one reservation to fit it. Holdfast is only read here. */
import type { Database } from "./database";
import { newHold, readOrderOf, type Hold } from "./holds";
import { readStocks } from "./levels";
import { findPlace, isAt, type Place } from "./links";
import { insertParcel, lockParcels, type Parcel, type StoredParcel } from "./parcels";
import type { Run } from "./runs";
import { countDuplicates, hasReceipts, readSales, type Sale } from "./sales";
import { departureOf } from "./shipments";
import { StockError, wholeNumber, type Shop } from "./shop";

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

/** A fulfillment, and the location whose stock Medusa adjusts for it. */
export interface Movement {
  fulfillmentId: string;
  locationId: string;
}

export interface Cause {
  /** The run of the checkout workflow that creates the reservations. */
  checkoutId?: string;
  /**
   * Set by a fulfillment and its cancellation: units that leave a reservation are fulfilled, and units that join it
   * come back. Throws if the quantity's change is unexpected.
   */
  movesStockAt?: (reservation: Reservation, change: number) => Movement;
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
  /** The holds whose fulfillment reports a past shipment. */
  late: Set<Hold>;
  /** The parcels of a new fulfillment. */
  parcels: StoredParcel[];
  /** By order, the sold units that this plan takes back. */
  taken: Map<string, number>;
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

/** Packs or sells units that have left a reservation. Returns a parcel for each hold that they come from. */
async function fulfill(plan: Plan, reservation: Reservation, wanted: Parcel): Promise<StoredParcel[]> {
  const parcels: StoredParcel[] = [];
  const book = async (hold: Hold, units: number): Promise<void> => {
    hold[wanted.packed ? "packed" : "shipped"] += units;
    hold.promised = true;
    if (wanted.leftAt !== null) {
      plan.late.add(hold);
    }
    const parcel = { ...wanted, orderId: hold.orderId, units };
    parcels.push(...(await insertParcel(plan.transaction, parcel, wanted.packed ? null : hold.shipped)));
  };
  let lacking = wanted.units;
  for (const hold of holdsOf(plan, reservation)) {
    const part = isAt(hold, wanted) ? Math.min(hold.quantity, lacking) : 0;
    if (part > 0) {
      hold.quantity -= part;
      lacking -= part;
      await book(hold, part);
    }
  }
  if (lacking > 0) {
    await book(addHold(plan, reservation, wanted, { allowBackorder: false }), lacking);
  }
  plan.parcels.push(...parcels);
  return parcels;
}

/** Medusa moves the rest of a reservation to the location of a partial fulfillment. It stays if units are lacking. */
async function keepRest(plan: Plan, reservation: Reservation, previous: Reservation): Promise<void> {
  const place = await findPlace(plan.transaction, reservation.itemId, reservation.locationId);
  const [stock] = await readStocks(plan.shop, [place]);
  if ((stock?.available ?? 0) < previous.quantity) {
    await relocate(plan, reservation, previous.locationId);
  }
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

/** Brings back `units` of a parcel that were deducted, except those that are already back. Returns how many come. */
async function restock(plan: Plan, reservation: Reservation, parcel: Parcel, units: number): Promise<number> {
  const { shop, transaction, taken } = plan;
  const { sku } = await findPlace(transaction, reservation.itemId, reservation.locationId);
  const place = { sku, warehouse: parcel.warehouse };
  const add = (quantity: number, restockOrder: string | null): void => {
    // After a relink, the units belong to a SKU that their order did not sell.
    const sale = parcel.sku === sku && { restockOrder, restockAt: parcel.leftAt };
    const fields = { quantity, restock: quantity, restockWarehouse: place.warehouse, promised: true };
    if (quantity > 0) {
      addHold(plan, reservation, place, { ...fields, ...sale });
    }
  };
  const { orderId } = parcel;
  if (units === 0 || orderId === null || plan.cause.compensates === true) {
    add(units, orderId);
    return units;
  }

  const lines = { lineItemIds: [parcel.lineItemId], itemId: parcel.itemId, sku };
  const all = await readSales(shop, transaction, lines);
  all.forEach((sale) => (sale.outstanding -= taken.get(sale.orderId) ?? 0));
  const isOwn = (sale: Sale): boolean => sale.parcelOrderIds.includes(orderId);
  const others = all.filter((sale) => !isOwn(sale));
  // A warehouse returns packed units to the order that it deducted. Other returns may be on any order of the line.
  const ownOnly = parcel.packed && others.length > 0 && !(await hasReceipts(transaction, lines));
  const sales = [...all.filter(isOwn), ...(ownOnly ? [] : others)];
  const missing = units - (await countDuplicates(shop, transaction, lines, sales, units));
  let rest = missing;
  for (const sale of sales) {
    const part = Math.min(rest, sale.outstanding);
    // Holdfast would move the parcel's time to that of another order's sale.
    add(part, isAt(sale, place) && (isOwn(sale) || parcel.leftAt === null) ? sale.orderId : null);
    taken.set(sale.orderId, (taken.get(sale.orderId) ?? 0) + part);
    rest -= part;
  }
  add(rest, null);
  return missing;
}

/**
 * Cancels a parcel, and gives its units to a reservation. They return to the warehouse that they left. If the
 * reservation is elsewhere, planHolds releases them and requests others at its location, which Holdfast may refuse.
 */
async function takeBack(plan: Plan, reservation: Reservation, parcel: StoredParcel): Promise<void> {
  const { units, warehouse } = parcel;
  await plan.transaction.query("update holdfast_parcel set cancelled = true where id = ?", parcel.id);
  const home = await findPlace(plan.transaction, reservation.itemId, reservation.locationId);
  if (!parcel.packed) {
    const returned = units - (await restock(plan, reservation, parcel, units));
    if (returned > 0 && warehouse === home.warehouse) {
      addHold(plan, reservation, home, { quantity: returned, promised: true });
    }
    return;
  }
  const hold = plan.holds.find(({ orderId }) => orderId === parcel.orderId);
  if (hold === undefined) {
    throw new StockError("invalid", `Another request has changed fulfillment ${parcel.fulfillmentId}. Try again.`);
  }
  hold.packed -= units;
  // Units that a warehouse system has deducted come back like sold ones, unless it has also returned them. A
  // fulfillment that merely failed says nothing about where they are.
  const order = plan.cause.compensates === true ? undefined : await readOrderOf(plan.shop, hold);
  const sold = order === undefined ? 0 : Math.max(0, Math.min(units, order.deducted - hold.shipped - hold.packed));
  hold.shipped += sold;
  const quantity = units - (await restock(plan, reservation, parcel, sold));
  if (isAt(hold, home) && (hold.quantity === 0 || hold.reservationId === reservation.id)) {
    Object.assign(hold, { reservationId: reservation.id, quantity: hold.quantity + quantity });
  } else if (warehouse === home.warehouse && quantity > 0) {
    addHold(plan, reservation, home, { quantity, promised: true });
  }
}

/** Locks the parcels that a cancellation can take back. A fulfillment from before the import gets `assumed`. */
async function lockCancellable({ transaction, run }: Plan, assumed: Parcel): Promise<StoredParcel[]> {
  const { fulfillmentId, lineItemId, itemId } = assumed;
  // Medusa lets two requests cancel the same fulfillment, and there may be no row to lock.
  await transaction.query("select from pg_advisory_xact_lock(hashtextextended(?, 0))", `holdfast:${fulfillmentId}`);
  const condition = "fulfillment_id = ? and line_item_id = ? and inventory_item_id = ?";
  const own = [...run.parcels.values()].flat().map(({ id }) => id);
  const all = await lockParcels(transaction, condition, fulfillmentId, lineItemId, itemId);
  if (all.every(({ id }) => own.includes(id))) {
    return insertParcel(transaction, assumed, null);
  }
  if (all.every(({ cancelled }) => cancelled)) {
    throw new StockError("invalid", `Another request has cancelled fulfillment ${fulfillmentId}. Check the order.`);
  }
  return all.filter(({ cancelled }) => !cancelled);
}

/**
 * Returns the parcels that it has cancelled. If a fulfillment took from several reservations of a line, Medusa either
 * creates each of them again, or updates a single one. That one then stands for all.
 */
async function cancel(plan: Plan, reservation: Reservation, assumed: Parcel): Promise<StoredParcel[]> {
  const isNew = reservation.quantity === assumed.units;
  const parcels: StoredParcel[] = [];
  let lacking = isNew ? assumed.units : Infinity;
  for (const parcel of await lockCancellable(plan, assumed)) {
    if (lacking > 0) {
      if (isNew) {
        await follow(plan, reservation, parcel);
      }
      await takeBack(plan, reservation, parcel);
      parcels.push({ ...parcel, sku: assumed.sku, cancelled: true });
      lacking -= parcel.units;
    }
  }
  return parcels;
}

/** Fulfills the units that have left a reservation, or takes back those that have joined it. */
async function move(plan: Plan, reservation: Reservation, movement: Movement, change: number): Promise<void> {
  const { shop, transaction, run } = plan;
  const { id, lineItemId, itemId } = reservation;
  const { fulfillmentId, locationId } = movement;
  const place = await findPlace(transaction, itemId, locationId);
  const parcel = { ...place, fulfillmentId, lineItemId, itemId, orderId: null, units: Math.abs(change) };
  const parcels =
    change > 0
      ? await cancel(plan, reservation, { ...parcel, packed: false, leftAt: null })
      : await fulfill(plan, reservation, { ...parcel, ...(await departureOf(shop, transaction, fulfillmentId)) });
  run.parcels.set(id, parcels);
  run.changes.set(id, change);
}

/** Reverses what `move` did. */
async function undoMove(plan: Plan, reservation: Reservation): Promise<void> {
  for (const parcel of plan.run.parcels.get(reservation.id) ?? []) {
    if (parcel.cancelled) {
      await fulfill(plan, reservation, parcel);
    } else {
      for (const current of await lockParcels(plan.transaction, "id = ? and not cancelled", parcel.id)) {
        await takeBack(plan, reservation, current);
      }
    }
  }
  plan.run.parcels.delete(reservation.id);
  plan.run.changes.delete(reservation.id);
}

/** `previous` is the reservation before the change, if it existed. */
export async function planHolds(plan: Plan, reservation: Reservation, previous?: Reservation): Promise<void> {
  const { itemId } = reservation;
  const quantity = wholeNumber(reservation.quantity, 0);
  const change = quantity - (previous?.quantity ?? 0);
  const movement = plan.cause.movesStockAt?.(reservation, change);
  if (movement !== undefined && plan.cause.compensates === true) {
    await undoMove(plan, reservation);
  } else if (movement !== undefined && change !== 0) {
    await move(plan, reservation, movement, change);
    if (change < 0 && previous !== undefined && previous.locationId !== reservation.locationId) {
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
