/**
 * Medusa commits an order and its reservations before it authorizes the payment. If the process dies in between, no
 * compensation runs, and the unpaid order would hold its units forever.
 */
import { PAGE, type Database } from "./database";
import { checkIdentity } from "./identity";
import { lockReservations, recordChanges } from "./reservations";
import type { Shop } from "./shop";

export const CHECKOUT_WORKFLOW = "complete-cart";

/**
 * Whether the checkout that created a reservation neither ran to its end nor got its payment accepted. Medusa deletes
 * the record of a finished run after three days, so after that time only a record can show that the run did not finish.
 */
async function isAbandoned(transaction: Database, reservationId: string): Promise<boolean> {
  const holds = await transaction.query(
    `select 1 from holdfast_hold h join reservation_item r on r.id = h.reservation_id
     where r.id = ? and r.deleted_at is null and h.checkout_id is not null
       and not exists (
         select from workflow_execution w
         where w.workflow_id = ? and w.transaction_id = h.checkout_id and w.state = 'done')
       and (h.created_at > now() - interval '71 hours' or exists (
         select from workflow_execution w where w.workflow_id = ? and w.transaction_id = h.checkout_id))
       and not exists (
         select from order_item i
         join order_payment_collection c on c.order_id = i.order_id and c.deleted_at is null
         join payment_session s on s.payment_collection_id = c.payment_collection_id and s.deleted_at is null
         where i.item_id = r.line_item_id and i.deleted_at is null
           and s.status in ('authorized', 'captured', 'pending_authorization'))`,
    reservationId,
    CHECKOUT_WORKFLOW,
    CHECKOUT_WORKFLOW,
  );
  return holds.length > 0;
}

/** Examines each checkout once, checkoutSeconds after it reserved, and deletes the reservations of abandoned ones. */
export async function releaseAbandoned(shop: Shop): Promise<void> {
  await checkIdentity(shop.db);
  for (let more = shop.settings.checkoutSeconds > 0; more;) {
    const due = await shop.db.query<{ id: string }>(
      `select reservation_id as id from holdfast_hold
       where checkout_id is not null and created_at < now() - make_interval(secs => ?) limit ?`,
      shop.settings.checkoutSeconds,
      PAGE,
    );
    for (const { id } of due) {
      await shop.db.transaction(async (transaction) => {
        const before = await lockReservations(transaction, "id", [id]);
        if (await isAbandoned(transaction, id)) {
          await transaction.query("update reservation_item set deleted_at = now() where id = ?", id);
          await recordChanges(shop, transaction, before, [], {});
          shop.log.warn(`Deleting reservation ${id}: its checkout was interrupted before the payment was authorized.`);
        }
        await transaction.query("update holdfast_hold set checkout_id = null where reservation_id = ?", id);
      });
    }
    more = due.length === PAGE;
  }
}
