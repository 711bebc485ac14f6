/** Reads and changes the quantities of inventory levels in Holdfast. */
import { assertOk, HoldfastError, VerdictError, type Client } from "@holdfast/client";
import type { Database } from "./database";
import { allLevels, linkLevels, placeOf, type Level, type Place } from "./links";
import { ACTOR, StockError, wholeNumber, type Shop } from "./shop";

type Ledger = Client<"number">;
export type Stock = NonNullable<Awaited<ReturnType<Ledger["getStock"]>>["stock"]>;
export type Command = NonNullable<NonNullable<Parameters<Ledger["execute"]>[0]>["commands"]>[number];

/** A level's quantities as Medusa understands them: stocked minus reserved is what can be sold. */
export interface Quantities {
  stocked: number;
  reserved: number;
}

/** By the id of the level. */
export type QuantityMap = Map<string, Quantities>;

const KEYS_PER_READ = 10_000;
const ADJUST_ATTEMPTS = 5;

/** Medusa knows no safety stock and no damaged units, so everything that is not for sale counts as reserved. */
export function quantitiesOf(stock: Stock): Quantities {
  const reserved = Math.max(stock.onHand - stock.available, stock.reserved + stock.backordered);
  return { stocked: stock.onHand, reserved };
}

/** Returns a stock level for each place, or undefined if Holdfast has none. */
export async function readStocks({ ledger }: Shop, places: Place[]): Promise<(Stock | undefined)[]> {
  const stocks = [];
  for (let start = 0; start < places.length; start += KEYS_PER_READ) {
    const keys = places.slice(start, start + KEYS_PER_READ).map(({ sku, warehouse }) => ({ sku, warehouse }));
    stocks.push(...(await ledger.batchGetStock({ keys })).stocks.map(({ stock }) => stock));
  }
  return stocks;
}

function existing(stock: Stock | undefined, level: Level): Stock {
  if (stock === undefined) {
    const { sku, warehouse } = placeOf(level);
    const problem = `Holdfast has no SKU ${sku} in warehouse ${warehouse}`;
    throw new StockError("setup", `${problem}. Check the option endpoints, or run holdfast-medusa compare.`);
  }
  return stock;
}

function byLevel(levels: Level[], stocks: (Stock | undefined)[]): QuantityMap {
  return new Map(levels.map((level, index) => [level.id, quantitiesOf(existing(stocks[index], level))]));
}

export async function readLevels(shop: Shop, levels: Level[]): Promise<QuantityMap> {
  return byLevel(levels, await readStocks(shop, levels.map(placeOf)));
}

/** Executes one command for each level, all or none. */
async function change({ ledger, log }: Shop, levels: Level[], commands: Command[]): Promise<QuantityMap> {
  try {
    const results = commands.length === 0 ? [] : assertOk(await ledger.execute({ atomic: true, commands })).results;
    return byLevel(
      levels,
      results.map(({ stock }) => stock),
    );
  } catch (error) {
    if (error instanceof HoldfastError && error.mayHaveBeenExecuted) {
      log.warn(`Holdfast did not reply to a change of ${levels.map(({ id }) => id).join(", ")}: ${error.message}`);
      const problem = "Holdfast did not reply, and may have changed the stock";
      throw new StockError("unknown", `${problem}. Check the stocked quantity before you try again.`);
    }
    throw error;
  }
}

/** Sets on_hand to each level's `stocked`. As in Medusa, that may be less than is reserved. */
export function setLevels(shop: Shop, levels: Level[]): Promise<QuantityMap> {
  const commands = levels.map((level) => ({
    setStock: { ...placeOf(level), onHand: wholeNumber(level.stocked, 0), force: true, actor: ACTOR },
  }));
  return change(shop, levels, commands);
}

/** Sets the levels that have an update, and reads the others. Their own `stocked` is the copy, and may be refreshed. */
export async function updateLevels(
  shop: Shop,
  levels: Level[],
  updates: Pick<Level, "itemId" | "locationId" | "stocked">[],
): Promise<QuantityMap> {
  const keyOf = ({ itemId, locationId }: (typeof updates)[number]): string => `${itemId}:${locationId}`;
  const wanted = new Map(updates.map((update) => [keyOf(update), update.stocked]));
  const unchanged = levels.filter((level) => !wanted.has(keyOf(level)));
  const changed = levels.flatMap((level) => {
    const stocked = wanted.get(keyOf(level));
    return stocked === undefined ? [] : [{ ...level, stocked }];
  });
  return new Map([...(await readLevels(shop, unchanged)), ...(await setLevels(shop, changed))]);
}

/** Links new levels. One that is created without a quantity adopts the stock that Holdfast already has. */
export async function createLevels(shop: Shop, transaction: Database, levels: Level[]): Promise<QuantityMap> {
  await linkLevels(shop, transaction, levels);
  const stocks = await readStocks(shop, levels.map(placeOf));
  const adopts = (level: Level, index: number): boolean => level.stocked === 0 && stocks[index] !== undefined;
  const adopted = await readLevels(shop, levels.filter(adopts));
  const others = levels.filter(({ id }) => !adopted.has(id));
  return new Map([...adopted, ...(await setLevels(shop, others))]);
}

/** Adds to on_hand. `changes` is by the id of the level. As in Medusa, reserved units can be removed. */
export async function adjustLevels(
  shop: Shop,
  levels: Level[],
  changes: Map<string, number>,
  reason: string,
): Promise<QuantityMap> {
  const changeOf = (level: Level): number => wholeNumber(changes.get(level.id) ?? 0, -Infinity);
  const changed = levels.filter((level) => changeOf(level) !== 0);
  for (let attempt = 1; ; attempt++) {
    const stocks = await readStocks(shop, levels.map(placeOf));
    const commands = changed.map((level): Command => {
      const { sku, warehouse, onHand, sellable, reserved, version } = existing(stocks[levels.indexOf(level)], level);
      const amount = changeOf(level);
      const common = { sku, warehouse, reason, actor: ACTOR };
      if (onHand + amount < 0) {
        const problem = `Cannot remove ${-amount} of item ${level.itemId} at location ${level.locationId}`;
        throw new StockError("insufficient", `${problem}: ${onHand} in stock`);
      }
      return amount > 0 || sellable + amount >= reserved
        ? { adjustStock: { ...common, change: amount } }
        : { setStock: { ...common, onHand: onHand + amount, expectedVersion: version, force: true } };
    });
    try {
      return new Map([...byLevel(levels, stocks), ...(await change(shop, changed, commands))]);
    } catch (error) {
      const raced = error instanceof VerdictError && ["VERSION_MISMATCH", "BELOW_RESERVED"].includes(error.verdict);
      if (!raced || attempt === ADJUST_ATTEMPTS) {
        throw error;
      }
    }
  }
}

/** Gives a backorder limit to the stock levels that have none, because Medusa's backorders are unlimited. */
export async function permitBackorders(shop: Shop, places: Place[]): Promise<void> {
  const { backorderLimit } = shop.settings;
  for (const stock of backorderLimit === 0 ? [] : await readStocks(shop, places)) {
    if (stock?.backorderLimit === 0) {
      const { sku, warehouse } = stock;
      assertOk(await shop.ledger.setPolicy({ sku, warehouse, backorderLimit, actor: ACTOR }));
    }
  }
}

export function isCurrent(level: Level, { stocked, reserved }: Quantities): boolean {
  return level.stocked === stocked && level.reserved === reserved;
}

/** Stores quantities in Medusa's table, unless the level has changed since it was read. */
export async function writeCopy(db: Database, level: Level, { stocked, reserved }: Quantities): Promise<void> {
  const raw = (value: number): string => JSON.stringify({ value: String(value), precision: 20 });
  await db.query(
    `update inventory_level set stocked_quantity = ?, raw_stocked_quantity = ?::text::jsonb,
       reserved_quantity = ?, raw_reserved_quantity = ?::text::jsonb, updated_at = now()
     where id = ? and stocked_quantity::float8 = ? and reserved_quantity::float8 = ?`,
    ...[stocked, raw(stocked), reserved, raw(reserved), level.id, level.stocked, level.reserved],
  );
}

/** Refreshes the copy, which Medusa's queries filter and sort by. Levels that are not imported keep their values. */
export async function refreshCopy(shop: Shop): Promise<void> {
  for await (const page of allLevels(shop.db)) {
    const levels = page.filter(({ place }) => place !== null);
    const stocks = await readStocks(shop, levels.map(placeOf));
    for (const [index, level] of levels.entries()) {
      const stock = stocks[index];
      if (stock !== undefined && !isCurrent(level, quantitiesOf(stock))) {
        await writeCopy(shop.db, level, quantitiesOf(stock));
      }
    }
  }
}
