/** Books received returns on the orders that sold their units, so that reports no longer count the sale. */
import type { Database } from "./database";
import { linesOf, readOrder } from "./holds";
import type { Place } from "./links";
import type { StoredParcel } from "./parcels";
import { ACTOR, type Command, type Shop } from "./shop";

/**
 * Counts the units of a sold parcel that have already been returned in Holdfast. A return names no parcel, and may be
 * booked on any order of the line. So only the returned units that no other parcel can account for are counted.
 */
export async function countReturned(shop: Shop, db: Database, parcel: StoredParcel): Promise<number> {
  const sales = await db.query<{ orderId: string; units: number }>(
    `select order_id as "orderId", sum(units)::float8 as units from holdfast_parcel where order_id in (
       select order_id from holdfast_parcel where line_item_id = ? and inventory_item_id = ?) group by 1`,
    ...[parcel.lineItemId, parcel.itemId],
  );
  let returned = parcel.units;
  for (const { orderId, units } of sales) {
    const { deducted, returnable } = await readOrder(shop, orderId);
    returned -= units - Math.min(units, deducted - returnable);
  }
  if (parcel.orderId === null || returned <= 0) {
    return 0;
  }
  // A return that Medusa has received may be for a fulfillment from before the import, which has no parcel.
  const received = await db.query(
    `select 1 from order_change_action
     where deleted_at is null and action = 'RECEIVE_RETURN_ITEM' and details ->> 'reference_id' = ? limit 1`,
    parcel.lineItemId,
  );
  return received.length > 0 ? 0 : returned;
}

/** Returns the commands that take back up to `units` of an item, and how many units they leave over. */
export async function returnCommands(
  shop: Shop,
  db: Database,
  { returnId, itemId, place }: { returnId: string; itemId: string; place: Place },
  units: number,
): Promise<{ commands: Command[]; rest: number }> {
  const sales = await db.query<Place & { orderId: string }>(
    `select p.order_id as "orderId", p.sku, p.warehouse::float8
     from order_change c
     join order_change_action a on a.order_change_id = c.id and a.deleted_at is null
     join holdfast_parcel p on p.line_item_id = a.details ->> 'reference_id'
     where c.deleted_at is null and c.return_id = ? and a.action = 'RECEIVE_RETURN_ITEM'
       and p.inventory_item_id = ? and p.sku = ? and not p.packed and not p.cancelled
     group by 1, 2, 3 order by max(a.created_at) desc, 1`,
    ...[returnId, itemId, place.sku],
  );
  const commands: Command[] = [];
  for (const sale of sales) {
    const { orderId } = sale;
    const part = units === 0 ? 0 : Math.min(units, (await readOrder(shop, orderId)).returnable);
    if (part > 0) {
      const common = { orderId, lines: linesOf(sale, part), reason: "RETURN", actor: ACTOR };
      const elsewhere = sale.warehouse !== place.warehouse;
      commands.push({ returnOrder: elsewhere ? { ...common, destination: place.warehouse } : common });
      units -= part;
    }
  }
  return { commands, rest: units };
}
