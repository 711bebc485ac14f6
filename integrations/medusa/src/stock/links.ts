/** Links between Medusa's inventory levels and Holdfast's stock levels. Only relink.ts changes a link. */
import { PAGE, pages, type Database, type Parameter } from "./database";
import { ORDER_COLUMNS, type HoldOrder } from "./holds";
import { StockError, type Shop } from "./shop";

/** The longest SKU that Holdfast accepts. */
export const SKU_BYTES = 255;
/** The warehouse of requests that name none. */
const DEFAULT_WAREHOUSE = 1;

/** A stock level in Holdfast. */
export interface Place {
  sku: string;
  warehouse: number;
}

/** An inventory level in Medusa. Its quantities are the copy. */
export interface Level {
  id: string;
  itemId: string;
  locationId: string;
  stocked: number;
  reserved: number;
  place: Place | null;
  /** The holds with fulfilled units that may still be on hand. See outgoing.ts. */
  outgoing: (HoldOrder & { packed: number; shipped: number })[];
}

export function isAt(hold: Place, place: Place | undefined): boolean {
  return hold.sku === place?.sku && hold.warehouse === place.warehouse;
}

function selectLevels(db: Database, condition: string, ...parameters: Parameter[]): Promise<Level[]> {
  return db.query<Level>(
    `select l.id, l.inventory_item_id as "itemId", l.location_id as "locationId",
       l.stocked_quantity::float8 as stocked, l.reserved_quantity::float8 as reserved,
       case when h.sku is not null then json_build_object('sku', h.sku, 'warehouse', h.warehouse) end as place,
       (select coalesce(json_agg(hold), '[]') from (
          select ${ORDER_COLUMNS}, packed, shipped from holdfast_hold o
          where o.sku = h.sku and o.warehouse = h.warehouse
            and (packed > 0 or (shipped > 0 and due_at is not null))) hold) as outgoing
     from inventory_level l left join holdfast_level h using (inventory_item_id, location_id)
     where l.deleted_at is null and ${condition}`,
    ...parameters,
  );
}

/** Returns the levels that have one of these ids or belong to one of these items. */
export function findLevels(db: Database, ids: string[], itemIds: string[] = []): Promise<Level[]> {
  return selectLevels(db, "(l.id = any(?) or l.inventory_item_id = any(?))", ids, itemIds);
}

/** Locks all levels of these items. The order is Medusa's: by id, and after the reservations. */
export async function lockLevels(transaction: Database, itemIds: string[]): Promise<void> {
  await transaction.query(
    "select from inventory_level where inventory_item_id = any(?) and deleted_at is null order by id for update",
    itemIds,
  );
}

export function allLevels(db: Database): AsyncGenerator<Level[]> {
  return pages((after) => selectLevels(db, "l.id > ? order by l.id limit ?", after, PAGE));
}

export function notImported(itemId: string, locationId: string): StockError {
  const problem = `Item ${itemId} at location ${locationId} is not in Holdfast`;
  return new StockError("setup", `${problem}. Run holdfast-medusa import.`);
}

export function placeOf(level: Level): Place {
  if (level.place === null) {
    throw notImported(level.itemId, level.locationId);
  }
  return level.place;
}

export async function findPlace(db: Database, itemId: string, locationId: string): Promise<Place> {
  const [place] = await db.query<Place>(
    "select sku, warehouse::float8 from holdfast_level where inventory_item_id = ? and location_id = ?",
    itemId,
    locationId,
  );
  if (place === undefined) {
    throw notImported(itemId, locationId);
  }
  return place;
}

export function listWarehouses(db: Database): Promise<{ locationId: string; warehouse: number }[]> {
  return db.query(`select location_id as "locationId", warehouse::float8 from holdfast_location order by warehouse`);
}

export async function assignWarehouse(db: Database, locationId: string, warehouse: number): Promise<void> {
  await db.query("insert into holdfast_location values (?, ?) on conflict do nothing", locationId, warehouse);
  const other = (await listWarehouses(db)).find(
    (each) => (each.locationId === locationId) !== (each.warehouse === warehouse),
  );
  if (other !== undefined) {
    const problem = `Location ${other.locationId} is already linked to warehouse ${other.warehouse}`;
    throw new StockError("invalid", `${problem}. A location has one warehouse, and the link cannot be changed.`);
  }
}

async function hasStock({ ledger }: Shop, warehouse: number): Promise<boolean> {
  const first = await ledger.listStockIter({ warehouse, retiredToo: true, pageSize: 1 }).next();
  return first.done !== true;
}

/** Returns the warehouse of a location, and chooses one if it has none. The caller must have locked the links. */
async function warehouseOf(shop: Shop, transaction: Database, locationId: string): Promise<number> {
  const assigned = await listWarehouses(transaction);
  const known = assigned.find((each) => each.locationId === locationId);
  if (known !== undefined) {
    return known.warehouse;
  }
  // A new location must not sell the stock of a warehouse that is declared or in use for another purpose.
  let highest = assigned.at(-1)?.warehouse ?? 0;
  for await (const { warehouse } of shop.ledger.listWarehousesIter({ pageSize: 1000 })) {
    highest = Math.max(highest, warehouse);
  }
  let warehouse = highest + 1;
  // The exception is the first location of a shop, which shares the default warehouse.
  while (warehouse !== DEFAULT_WAREHOUSE && (await hasStock(shop, warehouse))) {
    warehouse++;
  }
  await assignWarehouse(transaction, locationId, warehouse);
  return warehouse;
}

/** Commits warehouses for locations before they get any stock. A retry would otherwise take them for another's. */
export function linkLocations(shop: Shop, locationIds: string[]): Promise<void> {
  return shop.db.transaction(async (transaction) => {
    await transaction.query("lock table holdfast_location in exclusive mode");
    for (const locationId of new Set(locationIds)) {
      await warehouseOf(shop, transaction, locationId);
    }
  });
}

/** Links the levels that are not linked yet, and sets their `place`. */
export async function linkLevels(shop: Shop, transaction: Database, levels: Level[]): Promise<void> {
  const warehouses = new Map<string, number>();
  await transaction.query("lock table holdfast_location in exclusive mode");
  for (const level of levels.filter(({ place }) => place === null)) {
    const warehouse = warehouses.get(level.locationId) ?? (await warehouseOf(shop, transaction, level.locationId));
    warehouses.set(level.locationId, warehouse);
    // An item keeps its first SKU. It uses its id if it has no valid one, or if a renamed item is still linked to it.
    await transaction.query(
      `insert into holdfast_level (inventory_item_id, location_id, sku, warehouse)
       select i.id, ?, coalesce(
         (select sku from holdfast_level where inventory_item_id = i.id limit 1),
         (select i.sku where octet_length(i.sku) between 1 and ${SKU_BYTES} and not exists (
           select from holdfast_level h join inventory_item other on other.id = h.inventory_item_id
           where h.sku = i.sku and other.deleted_at is null)),
         i.id), ?
       from inventory_item i where i.id = ? on conflict do nothing`,
      level.locationId,
      warehouse,
      level.itemId,
    );
    level.place = await findPlace(transaction, level.itemId, level.locationId);
  }
}
