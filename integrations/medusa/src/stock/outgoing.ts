/**
 * Counts outgoing units: those that Medusa has fulfilled and Holdfast still has on hand. Only their orders can tell,
 * because a warehouse system may deduct from an order before Medusa learns of the shipment.
 */
import { PAGE, type Database } from "./database";
import { readOrderOf, type HoldOrder } from "./holds";
import type { Level } from "./links";
import { pendingDeductions } from "./parcels";
import type { Shop, Stock } from "./shop";

const REMEMBERED_ORDERS = 100_000;

/** A Deduct changes its stock level, so an order is read again only after such a change. */
async function deductedOf(shop: Shop, hold: HoldOrder, stock: Stock): Promise<number> {
  const state = [stock.version, stock.shortfall, stock.confirmed].join();
  const known = shop.deducted.get(hold.orderId);
  if (known?.state === state) {
    return known.units;
  }
  const { deducted: units } = await readOrderOf(shop, hold);
  if (shop.deducted.size >= REMEMBERED_ORDERS) {
    shop.deducted.clear();
  }
  shop.deducted.set(hold.orderId, { state, units });
  return units;
}

export async function countOutgoing(shop: Shop, { outgoing }: Level, stock: Stock): Promise<number> {
  const count = async (hold: Level["outgoing"][number]): Promise<number> =>
    Math.max(0, hold.packed + hold.shipped - (await deductedOf(shop, hold, stock)));
  let units = 0;
  for (let start = 0; start < outgoing.length; start += PAGE) {
    const counts = await Promise.all(outgoing.slice(start, start + PAGE).map(count));
    units += counts.reduce((sum, each) => sum + each, 0);
  }
  return units;
}

/** Counts the outgoing units whose Deduct will have a past time. Setting `on_hand` now offsets that Deduct. */
export async function countDeparted(shop: Shop, db: Database, { outgoing }: Level, stock: Stock): Promise<number> {
  let departed = 0;
  for (const hold of outgoing) {
    for (const { units, leftAt } of await pendingDeductions(db, hold, await deductedOf(shop, hold, stock))) {
      departed += leftAt === null ? 0 : units;
    }
  }
  return departed;
}
