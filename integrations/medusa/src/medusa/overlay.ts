/** Replaces the quantities in the results of Medusa's queries with Holdfast's. */
import type { Database } from "../stock/database";
import { readLevels, type Quantities } from "../stock/levels";
import { findLevels } from "../stock/links";
import type { Shop } from "../stock/shop";

export type Entity = "item" | "level" | "reservation";
export type Row = { id: string } & Record<string, unknown>;

const RELATIONS: Record<Entity, Record<string, Entity>> = {
  item: { location_levels: "level", reservation_items: "reservation" },
  level: { inventory_item: "item" },
  reservation: { inventory_item: "item" },
};
const FIELDS = ["stocked_quantity", "reserved_quantity", "available_quantity"] as const;

/** Sets the quantity fields that the row has. */
export function setQuantities(row: Row, { stocked, reserved }: Quantities): void {
  const values = { stocked_quantity: stocked, reserved_quantity: reserved, available_quantity: stocked - reserved };
  for (const field of FIELDS) {
    if (field in row) {
      row[field] = values[field];
    }
    if (`raw_${field}` in row) {
      row[`raw_${field}`] = { value: String(values[field]), precision: 20 };
    }
  }
}

function collect(value: unknown, entity: Entity, found: Record<Entity, Row[]>): void {
  for (const row of [value].flat().filter((each): each is Row => typeof each === "object" && each !== null)) {
    if (FIELDS.some((field) => field in row || `raw_${field}` in row)) {
      found[entity].push(row);
    }
    for (const [relation, related] of Object.entries(RELATIONS[entity])) {
      collect(row[relation], related, found);
    }
  }
}

export function sum(quantities: Iterable<Quantities>): Quantities {
  const total = { stocked: 0, reserved: 0 };
  for (const { stocked, reserved } of quantities) {
    total.stocked += stocked;
    total.reserved += reserved;
  }
  return total;
}

/** `result` is a row or a list of rows. Holdfast is asked only if the result has quantities. */
export async function overlay(shop: Shop, db: Database, entity: Entity, result: unknown): Promise<void> {
  const found: Record<Entity, Row[]> = { item: [], level: [], reservation: [] };
  collect(result, entity, found);
  if (found.item.length + found.level.length === 0) {
    return;
  }
  const ids = (rows: Row[]): string[] => rows.map(({ id }) => id);
  const levels = await findLevels(db, ids(found.level), ids(found.item));
  const byLevel = await readLevels(shop, levels);
  const byItem = new Map<string, Quantities>();
  for (const { id, itemId } of levels) {
    byItem.set(itemId, sum([byItem.get(itemId) ?? [], byLevel.get(id) ?? []].flat()));
  }
  for (const [rows, quantities] of [
    [found.level, byLevel],
    [found.item, byItem],
  ] as const) {
    for (const row of rows) {
      // A deleted level, or an item without levels, has nothing in Holdfast.
      const current = quantities.get(row.id);
      if (current !== undefined) {
        setQuantities(row, current);
      }
    }
  }
}
