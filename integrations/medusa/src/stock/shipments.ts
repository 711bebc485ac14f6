/**
 * Reads Medusa's fulfillments, because Medusa does not tell its inventory module about shipments.
 *
 * A fulfillment is open before its units are packed, and is still open when a cancellation unpacks them. So if a line
 * has more packed units than its open fulfillments contain, the difference has left, and no crash can lose that fact.
 * Only fulfillments with a packed claim count: the others were deducted at once, and may never be marked as shipped.
 */
import { CLAIMS, IS_OPEN } from "./claims";
import { PAGE, type Database } from "./database";
import { lockHolds, saveHold, type Parcel } from "./holds";
import { sell } from "./sales";

type Line = Pick<Parcel, "lineItemId" | "itemId">;

/** The line's total decides how many units have left, and its claims decide from which warehouses. */
async function shipLine(transaction: Database, { lineItemId, itemId }: Line): Promise<void> {
  const key = [lineItemId, itemId];
  const holds = await lockHolds(transaction, "packed > 0 and line_item_id = ? and inventory_item_id = ?", ...key);
  const claims = await transaction.query<{ warehouse: number; open: number; leftAt: number | null }>(
    `select c.warehouse::float8, coalesce(sum(i.quantity) filter (where ${IS_OPEN}), 0)::float8 as open,
       round(extract(epoch from max(least(f.shipped_at, f.delivered_at, f.canceled_at))) * 1000)::float8 as "leftAt"
     from ${CLAIMS} where c.packed and i.line_item_id = ? and i.inventory_item_id = ? group by 1`,
    ...key,
  );
  const excess = (isCounted: (each: { warehouse: number }) => boolean): number =>
    holds.filter(isCounted).reduce((sum, { packed }) => sum + packed, 0) -
    claims.filter(isCounted).reduce((sum, { open }) => sum + open, 0);
  for (const hold of holds) {
    const isHere = ({ warehouse }: { warehouse: number }): boolean => warehouse === hold.warehouse;
    const ofLine = excess(() => true);
    const units = Math.min(hold.packed, ofLine, excess(isHere));
    if (units > 0 && hold.parcel !== null) {
      hold.packed -= units;
      await sell(transaction, hold, hold.parcel, units, claims.find(isHere)?.leftAt ?? null);
      await saveHold(transaction, hold, "keep");
    }
  }
}

/** Marks the packed units that have left for deduction: those of some items, or of all. */
export async function recordShipments(db: Database, itemIds?: string[]): Promise<void> {
  const packed = "holdfast_hold h where packed > 0 and (? or inventory_item_id = any(?))";
  const items = [itemIds === undefined, itemIds ?? []];
  // A shop without packed units needs no fulfillment module.
  for (let more = (await db.query(`select 1 from ${packed} limit 1`, ...items)).length > 0; more;) {
    const lines = await db.query<Line>(
      `select line_item_id as "lineItemId", inventory_item_id as "itemId" from ${packed} group by 1, 2
       having sum(packed) > (
         select coalesce(sum(i.quantity), 0) from ${CLAIMS}
         where i.line_item_id = h.line_item_id and i.inventory_item_id = h.inventory_item_id
           and c.packed and ${IS_OPEN})
       order by min(h.id) limit ?`,
      ...[...items, PAGE],
    );
    for (const line of lines) {
      await db.transaction((transaction) => shipLine(transaction, line));
    }
    more = lines.length === PAGE;
  }
}
