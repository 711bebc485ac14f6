/**
 * A warehouse system closes an order by deducting it, and Holdfast may purge that order before Medusa ships. It would
 * then look like one that has yet to be created and deducted. So a hold keeps the totals of its closed order.
 * If no process ran in time to record them, they come from the history.
 */
import { PAGE, pages } from "./database";
import { isRejection } from "./force";
import { ORDER_COLUMNS, readOrderOf, type HoldOrder } from "./holds";
import type { Shop } from "./shop";

/** Holdfast keeps a closed order for at least a day. */
export const CLOSED_POLL_SECONDS = 3600;

async function checkOrder(shop: Shop, hold: HoldOrder): Promise<void> {
  const { open, deducted, returnable } = await readOrderOf(shop, hold);
  const totals = open === 0 ? [deducted, returnable] : [0, 0];
  await shop.db.query(
    "update holdfast_hold set closed_deducted = ?, closed_returnable = ?, checked_at = now() where order_id = ?",
    ...[...totals, hold.orderId],
  );
}

export async function recordClosedOrders(shop: Shop, signal?: AbortSignal): Promise<void> {
  const query = `select order_id as id, ${ORDER_COLUMNS} from holdfast_hold where order_id > ? order by 1 limit ?`;
  for await (const page of pages((after) => shop.db.query<HoldOrder & { id: string }>(query, after, PAGE))) {
    for (const { id, ...hold } of page) {
      if (signal?.aborted === true) {
        return;
      }
      await checkOrder(shop, hold).catch((error: unknown) => {
        // A rejection can concern a single order, and must not hide the later ones.
        if (!isRejection(error)) {
          throw error;
        }
        shop.log.warn(`Holdfast: cannot read order ${id}: ${error.message}. Check the rights of the shop's user.`);
      });
    }
  }
}
