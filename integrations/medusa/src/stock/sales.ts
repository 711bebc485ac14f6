/**
 * The table holdfast_sale: which Holdfast orders have sold the units of an order line. With it, a cancelled fulfillment
 * or a return takes a sale back. Without a row, it can only adjust the stock, and reports still count the sale.
 */
import type { Database } from "./database";
import { linesOf, readOrder, type Hold, type Parcel } from "./holds";
import type { Place } from "./links";
import { ACTOR, type Command, type Shop } from "./shop";

export interface Sale extends Place {
  orderId: string;
  units: number;
  /** In Unix milliseconds, if the sale was reported late. */
  occurredAt: number | null;
}

/** Medusa confirms the receipt of a return in parallel with its adjustment, so either can come first. */
const RECEIPT_SECONDS = 10;

/** Marks units of a hold for deduction. `occurredAt` is when they left, or null for the time of the Deduct. */
export async function sell(
  transaction: Database,
  hold: Hold,
  parcel: Parcel,
  units: number,
  occurredAt: number | null,
): Promise<void> {
  // Units that still wait to be deducted share one Deduct. The later time can undersell, but never oversell.
  const earlier = hold.pending && hold.shipped > 0 ? hold.shippedAt : occurredAt;
  hold.shippedAt = earlier === null || occurredAt === null ? null : Math.max(earlier, occurredAt);
  hold.shipped += units;
  hold.promised = true;
  await transaction.query(
    `insert into holdfast_sale (line_item_id, inventory_item_id, location_id, order_id, sku, warehouse, units,
       occurred_at) values (?, ?, ?, ?, ?, ?, ?, to_timestamp(?::float8 / 1000))`,
    ...[parcel.lineItemId, parcel.itemId, parcel.locationId, hold.orderId, hold.sku, hold.warehouse, units],
    hold.shippedAt,
  );
}

/** Removes up to `units` from the sales of a line in `warehouse`, then from those of the parcel, and returns them. */
export async function takeSales(
  transaction: Database,
  { lineItemId, itemId, locationId }: Parcel,
  warehouse: number,
  units: number,
): Promise<Sale[]> {
  const sales = await transaction.query<Sale & { id: string }>(
    `select s.id::text, order_id as "orderId", sku, warehouse::float8, units::float8,
       round(extract(epoch from occurred_at) * 1000)::float8 as "occurredAt"
     from holdfast_sale s
     where line_item_id = ? and inventory_item_id = ? and (location_id = ? or warehouse = ?) and units > 0
     order by warehouse <> ?, location_id <> ?, s.id desc for update`,
    ...[lineItemId, itemId, locationId, warehouse, warehouse, locationId],
  );
  const taken: Sale[] = [];
  for (const sale of sales) {
    const part = Math.min(sale.units, units);
    if (part > 0) {
      await transaction.query("update holdfast_sale set units = units - ? where id = ?", part, sale.id);
      taken.push({ ...sale, units: part });
      units -= part;
    }
  }
  return taken;
}

/**
 * Returns the commands that take back up to `units` of an item, and how many units they leave over. Medusa does not say
 * which return it is receiving, so this looks for the open receipts at the location, and starts with the newest.
 */
export async function returnCommands(
  shop: Shop,
  db: Database,
  { itemId, locationId, place }: { itemId: string; locationId: string; place: Place },
  units: number,
): Promise<{ commands: Command[]; rest: number }> {
  const sales = await db.query<Place & { orderId: string }>(
    `select s.order_id as "orderId", s.sku, s.warehouse::float8
     from order_change c
     join "return" r on r.id = c.return_id
     join order_change_action a on a.order_change_id = c.id and a.deleted_at is null
     join holdfast_sale s on s.line_item_id = a.details ->> 'reference_id'
     where c.deleted_at is null and r.location_id = ? and a.action = 'RECEIVE_RETURN_ITEM'
       and (c.status in ('pending', 'requested') or c.confirmed_at > now() - make_interval(secs => ?))
       and s.inventory_item_id = ? and s.sku = ? and s.units > 0
     group by 1, 2, 3 order by max(a.created_at) desc, 1`,
    ...[locationId, RECEIPT_SECONDS, itemId, place.sku],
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
