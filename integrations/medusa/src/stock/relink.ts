/** Moves the links of items whose SKU was edited in Medusa. */
import type { Database } from "./database";
import { insertHold, lockHolds, newHold, orderPrefix, readOrderOf, saveHold } from "./holds";
import { readStocks, refreshCopy } from "./levels";
import { SKU_BYTES, type Place } from "./links";
import { IS_PACKED, packingHolds } from "./parcels";
import { lockReservations } from "./reservations";
import { recordSuccessor } from "./sales";
import { settleReservations } from "./settle";
import { StockError, type Shop } from "./shop";

/** A level with the stock level that its item's SKU now names. */
export interface Renamed extends Place {
  id: string;
  itemId: string;
  linkedSku: string;
}

export function findRenamed(db: Database): Promise<Renamed[]> {
  return db.query<Renamed>(
    `select l.id, i.id as "itemId", i.sku, h.sku as "linkedSku", h.warehouse::float8
     from inventory_level l join holdfast_level h using (inventory_item_id, location_id)
     join inventory_item i on i.id = l.inventory_item_id
     where l.deleted_at is null and i.sku <> h.sku and octet_length(i.sku) between 1 and ? order by l.id`,
    SKU_BYTES,
  );
}

/** Refuses unless every item was renamed, and Holdfast has each of its new stock levels. */
async function check(shop: Shop, itemIds: string[], levels: Renamed[]): Promise<void> {
  const unchanged = itemIds.find((id) => !levels.some(({ itemId }) => itemId === id));
  if (unchanged !== undefined) {
    const problem = `Medusa has no inventory item ${unchanged} that is linked to another SKU than its own`;
    throw new StockError("invalid", `${problem}. holdfast-medusa compare lists the items to relink.`);
  }
  const stocks = await readStocks(shop, levels);
  const missing = levels.find((_, index) => stocks[index] === undefined);
  if (missing !== undefined) {
    const problem = `Holdfast has no SKU ${missing.sku} in warehouse ${missing.warehouse}`;
    throw new StockError("invalid", `${problem}. Create it with holdfast stock set, then relink.`);
  }
}

/** Returns the reservations to settle. */
async function moveLinks(shop: Shop, transaction: Database, itemIds: string[], levels: Renamed[]): Promise<string[]> {
  const skus = new Map(levels.map(({ linkedSku, sku }) => [linkedSku, sku]));
  const reservations = await lockReservations(transaction, "inventory_item_id", itemIds);
  const holds = await lockHolds(
    transaction,
    `(quantity > 0 and reservation_id = any(?)) or ${packingHolds("p.inventory_item_id = any(?)")}`,
    ...[reservations.map(({ id }) => id), itemIds],
  );
  await transaction.query(
    `update holdfast_level set sku = i.sku, created_version = null
     from inventory_item i where i.id = inventory_item_id and i.id = any(?)`,
    itemIds,
  );
  const [shared] = await transaction.query<{ sku: string; itemId: string }>(
    `select h.sku, i.id as "itemId" from holdfast_level h join inventory_item i on i.id = h.inventory_item_id
     where i.deleted_at is null and h.sku = any(?) and i.id <> all(?)`,
    ...[[...skus.values()], itemIds],
  );
  if (shared !== undefined) {
    throw new StockError("invalid", `Item ${shared.itemId} is still linked to SKU ${shared.sku}. Relink it as well.`);
  }

  const prefix = await orderPrefix(transaction);
  for (const hold of holds) {
    const { reservationId, warehouse, quantity, packed, allowBackorder } = hold;
    const successor = newHold(prefix, reservationId, { sku: skus.get(hold.sku) ?? hold.sku, warehouse });
    const order = await readOrderOf(shop, hold);
    await recordSuccessor(transaction, hold, order, successor.orderId);
    // Units that a warehouse system has already deducted must not be held and deducted again.
    const shipped = Math.min(0, hold.shipped - order.deducted);
    await saveHold(transaction, { ...hold, quantity: 0, packed: 0 }, 0);
    await insertHold(transaction, { ...successor, quantity, packed, shipped, allowBackorder, promised: true }, null);
    await transaction.query(
      `update holdfast_parcel p set order_id = ?, sku = ? where order_id = ? and ${IS_PACKED}`,
      ...[successor.orderId, successor.sku, hold.orderId],
    );
  }
  return [...new Set(holds.map(({ reservationId }) => reservationId))];
}

/** Links items to their current SKUs, and moves their holds there. No `on_hand` changes. Returns the moved levels. */
export async function relink(shop: Shop, itemIds: string[]): Promise<Renamed[]> {
  const [levels, reservationIds] = await shop.db.transaction(async (transaction) => {
    await transaction.query("lock table holdfast_location in exclusive mode");
    const renamed = (await findRenamed(transaction)).filter(({ itemId }) => itemIds.includes(itemId));
    await check(shop, itemIds, renamed);
    return [renamed, await moveLinks(shop, transaction, itemIds, renamed)] as const;
  });
  await settleReservations(shop, reservationIds);
  await refreshCopy(shop);
  return levels;
}
