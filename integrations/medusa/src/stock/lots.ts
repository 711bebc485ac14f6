/** Medusa knows no lots. A fulfillment can name them in its metadata; otherwise Holdfast assumes them. */
import type { Database } from "./database";
import { readOrder } from "./holds";
import type { Place } from "./links";
import type { StoredParcel } from "./parcels";
import { ACTOR, StockError, type Command, type Shop, type Stock } from "./shop";

/** The key in a new fulfillment's metadata that has the units of each lot, by SKU. */
const LOTS = "holdfast_lots";
const EXAMPLE = '{"MILK": {"L1": 2}}';

export interface NamedLot {
  lot: string;
  quantity: number;
}

type LotsBySku = Record<string, Record<string, number>>;

function isRecordOf(value: unknown, test: (member: unknown) => boolean): boolean {
  return typeof value === "object" && value !== null && !Array.isArray(value) && Object.values(value).every(test);
}

function isLotsBySku(value: unknown): value is LotsBySku {
  return isRecordOf(value, (lots) => isRecordOf(lots, (units) => Number.isSafeInteger(units) && Number(units) > 0));
}

/**
 * Returns the lots of a parcel's last `units`, or undefined if the metadata is invalid. The parcels of one fulfillment
 * and SKU take the named units in turn.
 */
export async function lotsOfParcel(db: Database, id: string, units: number): Promise<NamedLot[] | undefined> {
  const [parcel] = await db.query<{ sku: string; named: unknown; end: number }>(
    `select p.sku, f.metadata -> '${LOTS}' as named, (select sum(o.units)::float8 from holdfast_parcel o
       where o.line_item_id in (select line_item_id from fulfillment_item where fulfillment_id = f.id)
         and o.fulfillment_id = f.id and o.sku = p.sku and o.id <= p.id) as "end"
     from holdfast_parcel p join fulfillment f on f.id = p.fulfillment_id
     where p.id = ? and f.metadata ->> '${LOTS}' is not null`,
    id,
  );
  if (parcel === undefined) {
    return [];
  }
  if (!isLotsBySku(parcel.named)) {
    return undefined;
  }
  let position = 0;
  return Object.entries(parcel.named[parcel.sku] ?? {}).flatMap(([lot, all]) => {
    const quantity = Math.min(position + all, parcel.end) - Math.max(position, parcel.end - units);
    position += all;
    return quantity > 0 ? [{ lot, quantity }] : [];
  });
}

/** The units of each lot that any order may ship, and the total that is pinned. The module pins nothing itself. */
async function readFreeUnits(
  { ledger }: Shop,
  { sku, warehouse }: Place,
): Promise<{ free: Map<string, number>; pinned: number }> {
  const free = new Map<string, number>();
  let pinned = 0;
  for await (const row of ledger.listLotStockIter({ sku, warehouse })) {
    if (row.lot !== "" && row.state !== "EXPIRED" && row.state !== "RECALLED") {
      const taken = Math.min(row.pinned, row.quantity - row.marked);
      free.set(row.lot, row.quantity - row.marked - taken);
      pinned += taken;
    }
  }
  return { free, pinned };
}

function refusal({ sku, warehouse }: Place, problem: string): StockError {
  return new StockError("insufficient", `Cannot fulfill SKU ${sku} from warehouse ${warehouse}: ${problem}`);
}

/** Refuses if the fulfilled units of all holds could ship only by taking blocked or pinned ones. */
export async function checkFreeUnits(shop: Shop, db: Database, stock: Stock): Promise<void> {
  const { pinned } = await readFreeUnits(shop, stock);
  if (stock.blocked + pinned === 0) {
    return;
  }
  const holds = await db.query<{ orderId: string; fulfilled: number; closed: number }>(
    `select order_id as "orderId", (packed + shipped)::float8 as fulfilled, closed_deducted::float8 as closed
     from holdfast_hold where sku = ? and warehouse = ? and (packed > 0 or shipped > 0 and due_at is not null)`,
    ...[stock.sku, stock.warehouse],
  );
  let units = 0;
  for (const { orderId, fulfilled, closed } of holds) {
    units += Math.max(0, fulfilled - Math.max(closed, (await readOrder(shop, orderId)).deducted));
  }
  const free = Math.max(0, stock.sellable - pinned);
  if (units > free) {
    const problem = `only ${free} can ship, and open fulfillments would take ${units}`;
    throw refusal(stock, `${problem}. The other units are recalled, expired or pinned by other orders.`);
  }
}

/** Refuses a new parcel whose lots are missing or cannot ship. One that has already left needs only valid metadata. */
export async function checkNamedLots(shop: Shop, db: Database, parcel: StoredParcel, stock?: Stock): Promise<void> {
  const lots = await lotsOfParcel(db, parcel.id, parcel.units);
  if (lots === undefined) {
    throw new StockError("invalid", `The fulfillment's metadata.${LOTS} must have the form ${EXAMPLE}.`);
  }
  if (parcel.leftAt !== null) {
    return;
  }
  if (stock?.lotsRequired === true && lots.reduce((sum, { quantity }) => sum + quantity, 0) < parcel.units) {
    throw refusal(parcel, `name the lot of every unit in metadata.${LOTS}, as in ${EXAMPLE}.`);
  }
  if (lots.length > 0) {
    const { free } = await readFreeUnits(shop, parcel);
    const lot = lots.find((each) => each.quantity > (free.get(each.lot) ?? 0))?.lot;
    if (lot !== undefined) {
      throw refusal(parcel, `only ${free.get(lot) ?? 0} of lot ${lot} can ship. Pick another lot, or count by lot.`);
    }
  }
}

/**
 * Lets units that left without a lot come back to places that now have the policy lots_required, because Medusa cannot
 * name the lot of a return. The commands must be atomic, so that no other client finds the policy off.
 */
export function exemptFromLots(places: Place[], commands: Command[]): Command[] {
  const policies = (lotsRequired: boolean): Command[] =>
    places.map(({ sku, warehouse }) => ({ setPolicy: { sku, warehouse, lotsRequired, actor: ACTOR } }));
  return [...policies(false), ...commands, ...policies(true)];
}
