/**
 * Finds the Holdfast orders that have sold the units of Medusa's order lines. A line never gets back more than it has
 * sold: if a cancellation or a return exceeds what is outstanding, the excess was already returned in Holdfast.
 */
import type { Database } from "./database";
import { countReshipped } from "./history";
import { ORDER_COLUMNS, readOrderOf, type HoldOrder, type OrderState } from "./holds";
import type { Place } from "./links";
import type { Shop } from "./shop";

/** Order lines, and one of their inventory items with the SKU that it is linked to now. */
export interface Lines {
  lineItemIds: string[];
  itemId: string;
  sku: string;
}

export interface Sale extends Place {
  orderId: string;
  /** The orders of the parcels whose units it may have sold: itself, or those that have replaced it. */
  parcelOrderIds: string[];
  /** The units that have left and not come back, including those whose Deduct is pending. */
  outstanding: number;
  returned: number;
}

/** Records that a hold's parcels move to a new order, although a warehouse may have deducted them from the old one. */
export async function recordSuccessor(db: Database, hold: HoldOrder, order: OrderState, newId: string): Promise<void> {
  await db.query(
    `insert into holdfast_predecessor
     select ?::text, order_id, sku, warehouse, deducted, returnable from holdfast_predecessor where successor_id = ?`,
    ...[newId, hold.orderId],
  );
  if (order.deducted > 0) {
    await db.query(
      "insert into holdfast_predecessor values (?, ?, ?, ?, ?, ?)",
      ...[newId, hold.orderId, hold.sku, hold.warehouse, order.deducted, order.returnable],
    );
  }
}

export async function readSales(shop: Shop, db: Database, lines: Lines): Promise<Sale[]> {
  const orders = await db.query<HoldOrder & { parcelOrderIds: string[]; shipped: number }>(
    `with parcels as (
       select * from holdfast_parcel where line_item_id = any(?) and inventory_item_id = ? and order_id is not null),
     orders as (
       select order_id as successor_id, order_id, sku, warehouse, 0 as deducted, 0 as returnable, shipped_total
       from parcels
       union all
       select *, 0 from holdfast_predecessor where successor_id in (select order_id from parcels))
     select order_id as "orderId", sku, warehouse::float8, array_agg(successor_id) as "parcelOrderIds",
       max(deducted)::float8 as "closedDeducted", max(returnable)::float8 as "closedReturnable",
       null as "historySince", coalesce(max(shipped_total), 0)::float8 as shipped
     from orders group by 1, 2, 3 order by 1`,
    ...[lines.lineItemIds, lines.itemId],
  );
  const sales: Sale[] = [];
  for (const order of orders) {
    const { orderId, sku, warehouse, parcelOrderIds, shipped } = order;
    const [hold] = await db.query<HoldOrder>(`select ${ORDER_COLUMNS} from holdfast_hold where order_id = ?`, orderId);
    // After a relink, a return to the old order no longer reaches the item's stock.
    const { deducted, returnable } =
      sku === lines.sku
        ? await readOrderOf(shop, hold ?? order)
        : { deducted: order.closedDeducted, returnable: order.closedReturnable };
    const returned = deducted - returnable;
    const outstanding = Math.max(deducted, shipped) - returned;
    sales.push({ orderId, sku, warehouse, parcelOrderIds, outstanding, returned });
  }
  return sales;
}

/** Whether Medusa has begun to receive a return of these lines. The module books it on any of their orders. */
export async function hasReceipts(db: Database, { lineItemIds }: Lines): Promise<boolean> {
  const actions = await db.query(
    `select 1 from order_change_action
     where action = 'RECEIVE_RETURN_ITEM' and details ->> 'reference_id' = any(?) limit 1`,
    lineItemIds,
  );
  return actions.length > 0;
}

/** Whether more may be outstanding than the orders show: a return was undone, or may be of a sale before the import. */
async function hasUnrecordedUnits(db: Database, lines: Lines): Promise<boolean> {
  const exists = async (query: string): Promise<boolean> =>
    (await db.query(`select 1 from ${query} limit 1`, lines.lineItemIds, lines.itemId)).length > 0;
  const undone = "holdfast_parcel where line_item_id = any(?) and inventory_item_id = ? and return_undone";
  const withoutParcel = `fulfillment_item i join fulfillment f on f.id = i.fulfillment_id
    where i.line_item_id = any(?) and coalesce(i.inventory_item_id = ?, true)
      and f.canceled_at is null and f.deleted_at is null
      and not exists (select from holdfast_parcel p where p.fulfillment_id = f.id and p.line_item_id = i.line_item_id)`;
  return (await exists(undone)) || ((await exists(withoutParcel)) && (await hasReceipts(db, lines)));
}

/** Counts how many of `units` that come back must already have been returned to these sales. */
export async function countDuplicates(
  shop: Shop,
  db: Database,
  lines: Lines,
  sales: Sale[],
  units: number,
): Promise<number> {
  const total = (field: "outstanding" | "returned"): number => sales.reduce((sum, sale) => sum + sale[field], 0);
  let duplicates = Math.min(units - total("outstanding"), total("returned"));
  if (duplicates <= 0 || (await hasUnrecordedUnits(db, lines))) {
    return 0;
  }
  for (const { orderId } of sales) {
    duplicates -= await countReshipped(shop, orderId);
  }
  return Math.max(0, duplicates);
}
