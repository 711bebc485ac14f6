/**
 * Reads from Medusa's fulfillments when units leave, because Medusa does not tell its inventory module about shipments.
 *
 * A fulfillment is open before its units are packed, and is still open when a cancellation unpacks them. So a packed
 * parcel whose fulfillment is not open has left, and no crash can lose that fact.
 */
import { PAGE, type Database } from "./database";
import { lockHolds, saveHold } from "./holds";
import { IS_PACKED, packingHolds, type Parcel } from "./parcels";
import { StockError, type Shop } from "./shop";

/** The key in a new fulfillment's metadata that says when its units left the warehouse. */
const SHIPPED_AT = "holdfast_shipped_at";
const ISO_TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-]\d\d:\d\d)$/;
/** As much as Holdfast accepts. */
const CLOCK_SKEW_MS = 10_000;
const CLOSED_AT = "least(f.shipped_at, f.delivered_at, f.canceled_at, f.deleted_at)";

function parseTime(text: string): number {
  const time = ISO_TIME.test(text) ? Date.parse(text) : NaN;
  if (!(time > 0 && time <= Date.now() + CLOCK_SKEW_MS)) {
    const problem = `The fulfillment's metadata.${SHIPPED_AT} is ${JSON.stringify(text)}`;
    throw new StockError("invalid", `${problem}. It must be a past time with a zone, such as 2026-01-31T14:05:00Z.`);
  }
  return time;
}

/** Decides whether a new fulfillment packs its units or sells them, and as of when. */
export async function departureOf(shop: Shop, db: Database, id: string): Promise<Pick<Parcel, "packed" | "leftAt">> {
  const [{ ships, time } = { ships: false, time: null }] = await db.query<{ ships: boolean; time: string | null }>(
    `select requires_shipping as ships, metadata ->> '${SHIPPED_AT}' as time from fulfillment where id = ?`,
    id,
  );
  const packed = shop.settings.deductAt === "shipment" && ships && time === null;
  return { packed, leftAt: time === null ? null : parseTime(time) };
}

/** Sells a parcel, unless another process has sold or cancelled it. */
async function ship(transaction: Database, id: string): Promise<void> {
  for (const hold of await lockHolds(transaction, packingHolds("p.id = ?"), id)) {
    const [parcel] = await transaction.query<{ units: number }>(
      `update holdfast_parcel p set packed = false, shipped_total = units + ?,
         left_at = (select ${CLOSED_AT} from fulfillment f where f.id = p.fulfillment_id)
       where id = ? and order_id = ? and ${IS_PACKED} returning units::float8`,
      ...[hold.shipped, id, hold.orderId],
    );
    if (parcel !== undefined) {
      const sold = { packed: hold.packed - parcel.units, shipped: hold.shipped + parcel.units, promised: true };
      await saveHold(transaction, { ...hold, ...sold }, "keep");
    }
  }
}

/** Marks the packed units that have left for deduction: those of some items, or of all. */
export async function recordShipments(db: Database, itemIds?: string[]): Promise<void> {
  const packed = `holdfast_parcel p join holdfast_hold h using (order_id)
    where ${IS_PACKED} and (? or p.inventory_item_id = any(?))`;
  const items = [itemIds === undefined, itemIds ?? []];
  // A shop without packed units needs no fulfillment module.
  for (let more = (await db.query(`select 1 from ${packed} limit 1`, ...items)).length > 0; more;) {
    const parcels = await db.query<{ id: string }>(
      `select p.id::text from ${packed}
         and not exists (select from fulfillment f where f.id = p.fulfillment_id and ${CLOSED_AT} is null)
       order by h.id, p.id limit ?`,
      ...[...items, PAGE],
    );
    for (const { id } of parcels) {
      await db.transaction((transaction) => ship(transaction, id));
    }
    more = parcels.length === PAGE;
  }
}
