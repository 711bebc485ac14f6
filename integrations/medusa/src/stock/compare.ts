/** Compares Medusa with Holdfast. Holdfast is right about quantities, and Medusa about which reservations exist. */
import { assertOk, VerdictError } from "@holdfast/client";
import { PAGE, pages } from "./database";
import { lockHolds, orderPrefix, readOrder, readOrderOf, unitsNeeded } from "./holds";
import { findMove } from "./identity";
import { isCurrent, readQuantities, readStocks, refreshCopy } from "./levels";
import { allLevels, placeOf, type Place } from "./links";
import { lotsOfParcel } from "./lots";
import { findRenamed } from "./relink";
import { lockReservations, recordChanges } from "./reservations";
import { deduct, settleReservations } from "./settle";
import { ACTOR, StockError, type Shop } from "./shop";

export interface Difference {
  kind:
    | "moved"
    | "not-imported"
    | "missing-stock"
    | "renamed"
    | "stale-copy"
    | "reservation"
    | "hold"
    | "orphan"
    | "blocked-sale";
  /** The id of the inventory level, the reservation or the Holdfast order; "database" if that has moved. */
  id: string;
  message: string;
}

/** Nothing can repair a blocked sale, so it is listed only long enough for a daily comparison to see it. */
const BLOCKED_SALE_MS = 48 * 3_600_000;

/** Finds this shop's recent shipments of recalled or expired units. */
async function* findBlockedSales({ db, ledger }: Shop, { sku, warehouse }: Place): AsyncGenerator<Difference> {
  const request = { sku, warehouse, since: new Date(Date.now() - BLOCKED_SALE_MS), pageSize: 1000 };
  for await (const { op, orderId, lots } of ledger.listHistoryIter(request)) {
    if (op !== "BLOCKED_SALE") {
      continue;
    }
    const orders = await db.query<{ id: string }>(
      `select distinct i.order_id as id from holdfast_parcel p join order_item i on i.item_id = p.line_item_id
       where p.order_id = ?`,
      orderId,
    );
    for (const { id } of orders) {
      const message = `${id} was shipped with the blocked lot ${lots.map(({ lot }) => lot).join(", ")} of SKU ${sku}`;
      yield { kind: "blocked-sale", id: orderId, message };
    }
  }
}

async function* compareIdentity({ db }: Shop): AsyncGenerator<Difference> {
  const message = await findMove(db);
  if (message !== undefined) {
    yield { kind: "moved", id: "database", message };
  }
}

async function* compareLevels(shop: Shop): AsyncGenerator<Difference> {
  for await (const page of allLevels(shop.db)) {
    for (const { id, itemId, locationId, stocked } of page.filter(({ place }) => place === null)) {
      const fix = Number.isSafeInteger(stocked) ? "run holdfast-medusa import" : "set its quantity to a whole number";
      const message = `item ${itemId} at location ${locationId} is not in Holdfast; ${fix}`;
      yield { kind: "not-imported", id, message };
    }
    const levels = page.filter(({ place }) => place !== null);
    const stocks = await readStocks(shop, levels.map(placeOf));
    for (const [index, level] of levels.entries()) {
      const name = `SKU ${placeOf(level).sku} in warehouse ${placeOf(level).warehouse}`;
      const actual = stocks[index] && (await readQuantities(shop, level, stocks[index]));
      if (actual === undefined) {
        const message = `Holdfast has no ${name}; check the endpoints, or create it with holdfast stock set`;
        yield { kind: "missing-stock", id: level.id, message };
      } else if (!isCurrent(level, actual)) {
        const copy = `Medusa's copy has ${level.stocked} and ${level.reserved}`;
        const message = `${name} has ${actual.stocked} stocked and ${actual.reserved} reserved; ${copy}`;
        yield { kind: "stale-copy", id: level.id, message };
      }
      if (stocks[index]?.hasLots === true) {
        yield* findBlockedSales(shop, placeOf(level));
      }
    }
  }
}

/** Finds levels whose item has a new SKU, once Holdfast has stock under that name. Until then the link does no harm. */
async function* compareSkus(shop: Shop): AsyncGenerator<Difference> {
  const levels = await findRenamed(shop.db);
  const stocks = await readStocks(shop, levels);
  for (const { id, itemId, sku, linkedSku, warehouse } of levels.filter((_, index) => stocks[index] !== undefined)) {
    const problem = `the item has SKU ${sku}, but sells the stock of ${linkedSku} in warehouse ${warehouse}`;
    yield { kind: "renamed", id, message: `${problem}; run holdfast-medusa relink ${itemId}` };
  }
}

/** Finds reservations that were changed without the module. */
async function* compareReservations({ db }: Shop): AsyncGenerator<Difference> {
  const rows = await db.query<{ id: string; wanted: number; held: number; warehouse: number | null }>(
    `with wanted as (
       select r.id, r.quantity, l.sku, l.warehouse from reservation_item r
       left join holdfast_level l using (inventory_item_id, location_id) where r.deleted_at is null),
     held as (
       select reservation_id as id, sum(quantity) as quantity, sku, warehouse from holdfast_hold
       group by reservation_id, sku, warehouse)
     select id, coalesce(wanted.quantity, 0)::float8 as wanted, coalesce(held.quantity, 0)::float8 as held,
       warehouse::float8
     from wanted full join held using (id, sku, warehouse)
     where coalesce(wanted.quantity, 0) <> coalesce(held.quantity, 0) order by id, warehouse`,
  );
  for (const { id, wanted, held, warehouse } of rows) {
    const where = warehouse === null ? "at a level that is not imported" : `in warehouse ${warehouse}`;
    yield { kind: "reservation", id, message: `Medusa reserves ${wanted} ${where}; its holds have ${held}` };
  }
}

/** Finds orders that were changed without the module, and changes that have not reached Holdfast. */
async function* compareHolds(shop: Shop): AsyncGenerator<Difference> {
  const fetch = (after: string): Promise<{ id: string }[]> =>
    shop.db.query("select order_id as id from holdfast_hold where order_id > ? order by 1 limit ?", after, PAGE);
  for await (const page of pages(fetch)) {
    for (const { id } of page) {
      yield* await shop.db.transaction(async (transaction): Promise<Difference[]> => {
        // A hold that is due later without a problem is being kept for an order edit, and must not be released yet.
        const condition = "order_id = ? and (due_at is null or due_at <= now() or problem is not null)";
        const [hold] = await lockHolds(transaction, condition, id);
        if (hold === undefined) {
          return [];
        }
        const order = await readOrderOf(shop, hold);
        const needed = unitsNeeded(hold, order);
        const unshipped = hold.shipped - order.deducted;
        if (!hold.pending && unshipped <= 0 && order.open === needed && (needed === 0 || order.confirmed)) {
          return [];
        }
        const state = hold.problem ?? (hold.pending ? "a change is pending" : "the order was changed in Holdfast");
        const shipment = unshipped > 0 ? ` and has not deducted ${unshipped} fulfilled` : "";
        const message = `needs ${needed} of SKU ${hold.sku}, and order ${id} holds ${order.open}${shipment}; ${state}`;
        return [{ kind: "hold", id: hold.reservationId, message }];
      });
    }
  }
}

/** Finds this shop's confirmed orders that no reservation owns, for example after a database restore. */
async function* findOrphans(shop: Shop): AsyncGenerator<Difference> {
  const prefix = await orderPrefix(shop.db);
  for await (const { orderId, lines } of shop.ledger.listOrdersIter({ confirmedOnly: true, pageSize: 1000 })) {
    if (!orderId.startsWith(prefix)) {
      continue;
    }
    // An order is confirmed after its row is committed, and closed before its row is deleted. So an order that is
    // still open after its row was found missing is an orphan, also in a running shop.
    const owners = await shop.db.query("select 1 from holdfast_hold where order_id = ?", orderId);
    const open = owners.length === 0 ? (await readOrder(shop, orderId)).open : 0;
    if (open > 0) {
      yield { kind: "orphan", id: orderId, message: `holds ${open} of SKU ${lines[0]?.sku} for no reservation` };
    }
  }
}

async function collect(...sources: AsyncGenerator<Difference>[]): Promise<Difference[]> {
  const differences = [];
  for (const source of sources) {
    for await (const difference of source) {
      differences.push(difference);
    }
  }
  return differences;
}

export function compare(shop: Shop): Promise<Difference[]> {
  return collect(
    compareIdentity(shop),
    compareLevels(shop),
    compareSkus(shop),
    compareReservations(shop),
    compareHolds(shop),
    findOrphans(shop),
  );
}

/** Gives reservations the holds that they should have. Medusa's ids sort by age, so the oldest get stock first. */
export async function repairReservations(shop: Shop, reservations: { id: string }[]): Promise<void> {
  for (const id of [...new Set(reservations.map((reservation) => reservation.id))].sort()) {
    try {
      await shop.db.transaction(async (transaction) => {
        const gone = { id, itemId: "", locationId: "", lineItemId: "", quantity: 0, allowBackorder: false };
        const [reservation = gone] = await lockReservations(transaction, "id", [id]);
        await recordChanges(shop, transaction, [reservation], [], { existing: true });
        await transaction.query("update holdfast_hold set due_at = now() where reservation_id = ?", id);
      });
    } catch (error) {
      if (!(error instanceof StockError)) {
        throw error;
      }
      shop.log.warn(`Cannot hold reservation ${id}: ${error.message}`);
    }
    await settleReservations(shop, [id]);
  }
}

/** Holds the reservations that have no holds yet. */
export async function importReservations(shop: Shop): Promise<void> {
  await repairReservations(shop, await collect(compareReservations(shop)));
}

/** Releases an orphan. In a restored ledger, it may still hold units that have left; those are deducted. */
async function closeOrphan(shop: Shop, orderId: string): Promise<void> {
  const order = await readOrder(shop, orderId);
  // With their times, the units are not subtracted from a count that was made since.
  const parcels = await shop.db.query<Place & { id: string; total: number; units: number; leftAt: number }>(
    `select id::text, sku, warehouse::float8, shipped_total::float8 as total, units::float8,
       round(extract(epoch from coalesce(left_at, created_at)) * 1000)::float8 as "leftAt"
     from holdfast_parcel where order_id = ? and shipped_total > ? and not cancelled order by shipped_total`,
    ...[orderId, order.deducted],
  );
  for (const { id, total, units, leftAt, ...place } of parcels) {
    const from = Math.max(total - units, order.deducted);
    const lots = (await lotsOfParcel(shop.db, id, total - from)) ?? [];
    await deduct(shop, { ...place, orderId, refusals: 0 }, { from, units: total - from, lots, leftAt });
  }
  if ((await readOrder(shop, orderId)).open > 0) {
    assertOk(await shop.ledger.releaseAll({ orderId, actor: ACTOR, reason: "REPAIR" }));
  }
}

/** Repairs what it can of these differences. It never changes on_hand to match Medusa's copy. */
export async function repair(shop: Shop, differences: Difference[]): Promise<void> {
  for (const { id } of differences.filter(({ kind }) => kind === "orphan")) {
    await closeOrphan(shop, id).catch((error: unknown) => {
      if (!(error instanceof VerdictError)) {
        throw error;
      }
      shop.log.warn(`Cannot close order ${id}: ${error.message}. Release it in Holdfast, and count its stock.`);
    });
  }
  const reservations = differences.filter(({ kind }) => kind === "reservation" || kind === "hold");
  await repairReservations(shop, reservations);
  // A release may have freed the units that an older reservation was just refused.
  await settleReservations(
    shop,
    reservations.map(({ id }) => id),
  );
  await refreshCopy(shop);
}
