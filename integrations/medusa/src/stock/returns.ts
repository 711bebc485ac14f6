/** Books received returns on the orders that sold their units, so that reports no longer count the sale. */
import type { Database } from "./database";
import { linesOf, readOrder } from "./holds";
import type { Place } from "./links";
import { countDuplicates, readSales } from "./sales";
import { ACTOR, type Command, type Shop } from "./shop";

/** One attempt to receive a return. Medusa compensates it with the opposite adjustments. */
export interface Receipt {
  returnId: string;
  lineItemIds: string[];
  /** By item, the units that it did not add because they had already been returned in Holdfast. */
  skipped: Map<string, number>;
}

export async function beginReceipt(db: Database, returnId: string): Promise<Receipt> {
  const lines = await db.query<{ id: string }>(
    `select distinct a.details ->> 'reference_id' as id
     from order_change c join order_change_action a on a.order_change_id = c.id and a.deleted_at is null
     where c.deleted_at is null and c.return_id = ? and a.action = 'RECEIVE_RETURN_ITEM'`,
    returnId,
  );
  return { returnId, lineItemIds: lines.map(({ id }) => id), skipped: new Map() };
}

/** Returns how many of the received units have yet to be added. */
export async function unitsToReceive(
  shop: Shop,
  db: Database,
  { returnId, lineItemIds, skipped }: Receipt,
  item: { itemId: string; sku: string },
  units: number,
): Promise<number> {
  const lines = { ...item, lineItemIds };
  const duplicates = await countDuplicates(shop, db, lines, await readSales(shop, db, lines), units);
  skipped.set(item.itemId, duplicates);
  if (duplicates > 0) {
    const problem = `Holdfast already has ${duplicates} of the ${units} units of SKU ${item.sku} in return ${returnId}`;
    shop.log.warn(`${problem}, so they are not added again. Book each return only once.`);
  }
  return units - duplicates;
}

/** Returns how many units a failed receipt has added. Records that their orders still show them as returned. */
export async function undoReceipt(db: Database, receipt: Receipt, itemId: string, units: number): Promise<number> {
  const added = units - (receipt.skipped.get(itemId) ?? 0);
  if (added > 0) {
    await db.query(
      "update holdfast_parcel set return_undone = true where line_item_id = any(?) and inventory_item_id = ?",
      ...[receipt.lineItemIds, itemId],
    );
  }
  return added;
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
