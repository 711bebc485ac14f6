/**
 * Reads Medusa's fulfillments, because Medusa does not tell its inventory module about shipments.
 *
 * A fulfillment is open before its units are packed, and is still open when a cancellation unpacks them. So if a parcel
 * has more packed units than its open fulfillments contain, the difference has left, and no crash can lose that fact.
 * Only the fulfillments in holdfast_packed count: the others were deducted at once, and may never be marked as shipped.
 */
import { PAGE, type Database } from "./database";
import { lockHolds, saveHold, type Parcel } from "./holds";
import { sell } from "./sales";
import { StockError, type Shop } from "./shop";

/** The key in a new fulfillment's metadata that says when its units left the warehouse. */
const SHIPPED_AT = "holdfast_shipped_at";
const ISO_TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-]\d\d:\d\d)$/;
/** As much as Holdfast accepts. */
const CLOCK_SKEW_MS = 10_000;

const ITEMS = "fulfillment_item i join fulfillment f on f.id = i.fulfillment_id";
const PACKED_ITEMS = `${ITEMS} join holdfast_packed p on p.fulfillment_item_id = i.id`;
const IS_OPEN = "coalesce(f.shipped_at, f.delivered_at, f.canceled_at, f.deleted_at, i.deleted_at) is null";

export interface Fulfillment {
  locationId: string;
  /** Whether the units stay held until they ship. */
  packs: boolean;
  /** In Unix milliseconds, if the units had left before the fulfillment was created. */
  shippedAt: number | null;
}

interface FulfillmentItem {
  id: string;
  locationId: string;
  ships: boolean;
  time: string | null;
  packed: boolean;
}

function parseTime(text: string): number {
  const time = ISO_TIME.test(text) ? Date.parse(text) : NaN;
  if (!(time > 0 && time <= Date.now() + CLOCK_SKEW_MS)) {
    const problem = `The fulfillment's metadata.${SHIPPED_AT} is ${JSON.stringify(text)}`;
    throw new StockError("invalid", `${problem}. It must be a past time with a zone, such as 2026-01-31T14:05:00Z.`);
  }
  return time;
}

/**
 * Finds the fulfillment that is taking these units, and decides whether it packs them. Its location differs from theirs
 * if the request named none. `restores` is set when a cancellation is undone; the first decision then still stands.
 */
export async function claimFulfillment(
  { settings }: Shop,
  transaction: Database,
  parcel: Parcel,
  units: number,
  restores: boolean,
): Promise<Fulfillment> {
  const [found] = await transaction.query<FulfillmentItem>(
    `select i.id, f.location_id as "locationId", f.requires_shipping as ships, f.metadata ->> '${SHIPPED_AT}' as time,
       p.fulfillment_item_id is not null as packed
     from ${ITEMS} left join holdfast_packed p on p.fulfillment_item_id = i.id
     where i.line_item_id = ? and i.inventory_item_id = ? and i.quantity = ? and ${IS_OPEN}
       and case when ? then f.location_id = ? else p.fulfillment_item_id is null end
     order by packed desc, f.id desc limit 1`,
    ...[parcel.lineItemId, parcel.itemId, units, restores, parcel.locationId],
  );
  if (found === undefined) {
    return { locationId: parcel.locationId, packs: false, shippedAt: null };
  }
  const shippedAt = found.time === null ? null : parseTime(found.time);
  const packs = restores ? found.packed : settings.deductAt === "shipment" && found.ships && shippedAt === null;
  if (packs) {
    await transaction.query("insert into holdfast_packed values (?) on conflict do nothing", found.id);
  }
  return { locationId: found.locationId, packs, shippedAt };
}

async function shipParcel(transaction: Database, parcel: Parcel): Promise<void> {
  const key = [parcel.lineItemId, parcel.itemId, parcel.locationId];
  const holds = await lockHolds(
    transaction,
    "packed > 0 and line_item_id = ? and inventory_item_id = ? and fulfillment_location_id = ?",
    ...key,
  );
  const [state] = await transaction.query<{ open: number; leftAt: number | null }>(
    `select coalesce(sum(i.quantity) filter (where ${IS_OPEN}), 0)::float8 as open,
       round(extract(epoch from max(least(f.shipped_at, f.delivered_at))) * 1000)::float8 as "leftAt"
     from ${PACKED_ITEMS} where i.line_item_id = ? and i.inventory_item_id = ? and f.location_id = ?`,
    ...key,
  );
  const { open = 0, leftAt = null } = state ?? {};
  let left = holds.reduce((sum, hold) => sum + hold.packed, 0) - open;
  for (const hold of holds) {
    const units = Math.min(hold.packed, left);
    if (units > 0) {
      hold.packed -= units;
      left -= units;
      await sell(transaction, hold, parcel, units, leftAt);
      await saveHold(transaction, hold, "keep");
    }
  }
}

/** Marks the packed units that have left for deduction: those of some items, or of all. */
export async function recordShipments(db: Database, itemIds?: string[]): Promise<void> {
  const packed = "holdfast_hold h where packed > 0 and (? or inventory_item_id = any(?))";
  const items = [itemIds === undefined, itemIds ?? []];
  // A shop without packed units needs no fulfillment module.
  for (let more = (await db.query(`select 1 from ${packed} limit 1`, ...items)).length > 0; more;) {
    const parcels = await db.query<Parcel>(
      `select line_item_id as "lineItemId", inventory_item_id as "itemId", fulfillment_location_id as "locationId"
       from ${packed} group by 1, 2, 3
       having sum(packed) > (
         select coalesce(sum(i.quantity), 0) from ${PACKED_ITEMS}
         where i.line_item_id = h.line_item_id and i.inventory_item_id = h.inventory_item_id
           and f.location_id = h.fulfillment_location_id and ${IS_OPEN})
       order by min(h.id) limit ?`,
      ...[...items, PAGE],
    );
    for (const parcel of parcels) {
      await db.transaction((transaction) => shipParcel(transaction, parcel));
    }
    more = parcels.length === PAGE;
  }
}
