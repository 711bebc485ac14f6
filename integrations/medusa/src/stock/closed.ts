/**
 * A warehouse system closes an order by deducting it, and Holdfast may purge that order before Medusa ships. It would
 * then look like one that has yet to be created and deducted. So a hold keeps the totals of its closed order.
 */
import { PAGE, pages } from "./database";
import { isRejection } from "./force";
import { readOrder } from "./holds";
import type { Shop } from "./shop";

/** Holdfast keeps a closed order for at least a day. */
export const CLOSED_POLL_SECONDS = 3600;

async function recordIfClosed(shop: Shop, orderId: string): Promise<void> {
  const { exists, open, deducted, returnable } = await readOrder(shop, orderId);
  if (exists && open === 0) {
    const query = "update holdfast_hold set closed_deducted = ?, closed_returnable = ? where order_id = ?";
    await shop.db.query(query, deducted, returnable, orderId);
  }
}

export async function recordClosedOrders(shop: Shop, signal?: AbortSignal): Promise<void> {
  const fetch = (after: string): Promise<{ id: string }[]> =>
    shop.db.query("select order_id as id from holdfast_hold where order_id > ? order by 1 limit ?", after, PAGE);
  for await (const page of pages(fetch)) {
    for (const { id } of page) {
      if (signal?.aborted === true) {
        return;
      }
      await recordIfClosed(shop, id).catch((error: unknown) => {
        // A rejection can concern a single order, and must not hide the later ones.
        if (!isRejection(error)) {
          throw error;
        }
        shop.log.warn(`Holdfast: cannot read order ${id}: ${error.message}. Check the rights of the shop's user.`);
      });
    }
  }
}
