/**
 * The table holdfast_parcel. Each row has the units of one order line and item that one fulfillment took from one hold.
 * A shipment or a cancellation moves exactly the parcels of its fulfillment. Lock a hold before its parcels.
 */
import type { Database, Parameter } from "./database";
import type { Hold } from "./holds";
import type { Place } from "./links";
import { lotsOfParcel, type NamedLot } from "./lots";

export interface Parcel extends Place {
  fulfillmentId: string;
  lineItemId: string;
  itemId: string;
  /** The order that holds or has sold the units. Null if the module has no record of the fulfillment's creation. */
  orderId: string | null;
  units: number;
  /** Whether the units are held until they ship. Otherwise they are sold. */
  packed: boolean;
  /** When sold units left the warehouse, in Unix milliseconds. Null stands for the time of their Deduct. */
  leftAt: number | null;
}

export interface StoredParcel extends Parcel {
  id: string;
  cancelled: boolean;
}

/** The condition for the parcels that add up to a hold's `packed`. */
export const IS_PACKED = "p.packed and not p.cancelled";

const LEFT_AT = `round(extract(epoch from left_at) * 1000)::float8 as "leftAt"`;
const COLUMNS = `p.id::text, fulfillment_id as "fulfillmentId", line_item_id as "lineItemId",
  inventory_item_id as "itemId", order_id as "orderId", sku, warehouse::float8, units::float8, packed, cancelled,
  ${LEFT_AT}`;

/** Locks and returns the parcels `p` that a condition selects, oldest first. */
export function lockParcels(db: Database, condition: string, ...parameters: Parameter[]): Promise<StoredParcel[]> {
  const query = `select ${COLUMNS} from holdfast_parcel p where ${condition} order by p.id for update`;
  return db.query<StoredParcel>(query, ...parameters);
}

/** Returns the new row. For sold units, `shippedTotal` is their hold's `shipped`, including them. */
export function insertParcel(db: Database, parcel: Parcel, shippedTotal: number | null): Promise<StoredParcel[]> {
  const { fulfillmentId, lineItemId, itemId, orderId, sku, warehouse, units, packed, leftAt } = parcel;
  return db.query<StoredParcel>(
    `insert into holdfast_parcel as p (fulfillment_id, line_item_id, inventory_item_id, order_id, sku, warehouse, units,
       packed, left_at, shipped_total)
     values (?, ?, ?, ?, ?, ?, ?, ?, to_timestamp(?::float8 / 1000), ?) returning ${COLUMNS}`,
    ...[fulfillmentId, lineItemId, itemId, orderId, sku, warehouse, units, packed, leftAt, shippedTotal],
  );
}

/** The condition for the holds that have packed parcels `p` which meet `condition`. */
export function packingHolds(condition: string): string {
  // The ids are selected first, because a hold may get a new order while the query waits for its lock.
  return `id = any(array(
    select o.id from holdfast_hold o join holdfast_parcel p using (order_id) where ${IS_PACKED} and ${condition}))`;
}

/** A Deduct of `units`, for an order that has deducted `from` so far. */
export interface Deduction {
  from: number;
  units: number;
  lots: NamedLot[];
  leftAt: number | null;
}

/** Lists what an order has yet to deduct. Each parcel keeps its own time, because a feed may have seen only some. */
export async function pendingDeductions(
  db: Database,
  { orderId, shipped }: Pick<Hold, "orderId" | "shipped">,
  deducted: number,
): Promise<Deduction[]> {
  if (shipped <= deducted) {
    return [];
  }
  const parcels = await db.query<{ id: string; total: number; leftAt: number | null }>(
    `select id::text, shipped_total::float8 as total, ${LEFT_AT} from holdfast_parcel
     where order_id = ? and shipped_total <= ? order by shipped_total`,
    ...[orderId, shipped],
  );
  const deductions: Deduction[] = [];
  // An earlier release of the module sold units without a parcel.
  for (const { id, total, leftAt } of [...parcels, { id: null, total: shipped, leftAt: null }]) {
    if (total > deducted) {
      const units = total - deducted;
      const lots = id === null ? [] : ((await lotsOfParcel(db, id, units)) ?? []);
      deductions.push({ from: deducted, units, lots, leftAt });
      deducted = total;
    }
  }
  return deductions;
}
