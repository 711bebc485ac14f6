/**
 * The table holdfast_claim: from which warehouse each fulfillment took its units, and whether it packed them.
 *
 * Medusa does not tell its inventory module which fulfillment it is creating or cancelling. So the module looks for an
 * open one with the same line and quantity. If several fit, it chooses so that a wrong choice keeps the units held.
 */
import type { Database } from "./database";
import type { Parcel } from "./holds";
import { StockError, type Shop } from "./shop";

/** The key in a new fulfillment's metadata that says when its units left the warehouse. */
const SHIPPED_AT = "holdfast_shipped_at";
const ISO_TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-]\d\d:\d\d)$/;
/** As much as Holdfast accepts. */
const CLOCK_SKEW_MS = 10_000;

/**
 * Fulfillment items `i`, their fulfillments `f` and their claims `c`. If two requests race, the winner may claim the
 * loser's fulfillment, which Medusa then cancels. So an item without a claim has that of such a cancelled twin.
 */
export const CLAIMS = `fulfillment_item i join fulfillment f on f.id = i.fulfillment_id left join lateral (
  select claim.* from holdfast_claim claim
  join fulfillment_item ti on ti.id = claim.fulfillment_item_id join fulfillment tf on tf.id = ti.fulfillment_id
  where ti.line_item_id = i.line_item_id and ti.inventory_item_id = i.inventory_item_id and ti.quantity = i.quantity
    and (ti.id = i.id or (tf.canceled_at is not null and tf.created_at < f.created_at + interval '10 minutes'))
  order by ti.id <> i.id, claim.packed desc, tf.id desc limit 1) c on true`;
export const IS_OPEN = "coalesce(f.shipped_at, f.delivered_at, f.canceled_at, f.deleted_at, i.deleted_at) is null";

export interface Claim {
  /** The location that the fulfillment names. If the request named none, it is that of the shipping option. */
  locationId: string;
  /** The warehouse that its units were taken from. */
  warehouse: number;
  /** Whether the units stay held until they ship. */
  packed: boolean;
  /** The text in its metadata, if the units had left before the fulfillment was created. */
  time: string | null;
}

/** A fulfillment that was created before the import has no claim, and counts as deducted. */
interface Candidate {
  id: string;
  locationId: string;
  ships: boolean;
  time: string | null;
  warehouse: number | null;
  packed: boolean;
  hasOwnClaim: boolean;
}

/** Returns the time of a past shipment in Unix milliseconds. */
export function shippedAtOf({ time: text }: Claim): number | null {
  if (text === null) {
    return null;
  }
  const time = ISO_TIME.test(text) ? Date.parse(text) : NaN;
  if (!(time > 0 && time <= Date.now() + CLOCK_SKEW_MS)) {
    const problem = `The fulfillment's metadata.${SHIPPED_AT} is ${JSON.stringify(text)}`;
    throw new StockError("invalid", `${problem}. It must be a past time with a zone, such as 2026-01-31T14:05:00Z.`);
  }
  return time;
}

/** Lists the open fulfillments that have these units of the parcel's line, newest first. */
function listCandidates(transaction: Database, { lineItemId, itemId }: Parcel, units: number): Promise<Candidate[]> {
  return transaction.query<Candidate>(
    `select i.id, f.location_id as "locationId", f.requires_shipping as ships, f.metadata ->> '${SHIPPED_AT}' as time,
       c.warehouse::float8, c.packed is true as packed, (c.fulfillment_item_id = i.id) is true as "hasOwnClaim"
     from ${CLAIMS} where i.line_item_id = ? and i.inventory_item_id = ? and i.quantity = ? and ${IS_OPEN}
     order by f.id desc`,
    ...[lineItemId, itemId, units],
  );
}

/** The parcel's location and `warehouse` stand in for what is not known. */
function claimOf(found: Candidate | undefined, { locationId }: Parcel, warehouse: number): Claim {
  return {
    locationId: found?.locationId ?? locationId,
    warehouse: found?.warehouse ?? warehouse,
    packed: found?.packed ?? false,
    time: found?.time ?? null,
  };
}

/** Finds the new fulfillment that is taking these units from `warehouse`, and decides whether it packs them. */
export async function claimNew(
  { settings }: Shop,
  transaction: Database,
  parcel: Parcel,
  units: number,
  warehouse: number,
): Promise<Claim> {
  const candidates = await listCandidates(transaction, parcel, units);
  const found = candidates.find(({ hasOwnClaim }) => !hasOwnClaim) ?? candidates[0];
  if (found === undefined) {
    return claimOf(undefined, parcel, warehouse);
  }
  const packed = settings.deductAt === "shipment" && found.ships && found.time === null;
  await transaction.query(
    `insert into holdfast_claim values (?, ?, ?)
     on conflict (fulfillment_item_id) do update set packed = excluded.packed, warehouse = excluded.warehouse`,
    ...[found.id, packed, warehouse],
  );
  return { locationId: found.locationId, warehouse, packed, time: found.time };
}

/** Finds the claim of a new fulfillment that has failed after it took these units from `warehouse`. */
export async function findFailed(db: Database, parcel: Parcel, units: number, warehouse: number): Promise<Claim> {
  const candidates = await listCandidates(db, parcel, units);
  const found = candidates.find((each) => each.hasOwnClaim && each.warehouse === warehouse);
  return claimOf(found, parcel, warehouse);
}

/**
 * Finds the claim of the fulfillment that is being cancelled at the parcel's location, and prefers a deducted one. If
 * a packed one was cancelled instead, shipments.ts deducts its units, which cancels out the return of the other's.
 */
export async function findCancelled(db: Database, parcel: Parcel, units: number, warehouse: number): Promise<Claim> {
  const candidates = (await listCandidates(db, parcel, units)).filter((each) => each.locationId === parcel.locationId);
  return claimOf(candidates.find(({ packed }) => !packed) ?? candidates[0], parcel, warehouse);
}
