/** Reads and changes the quantities of inventory levels in Holdfast. */
import { randomUUID } from "node:crypto";
import { assertOk, HoldfastError, VerdictError } from "@holdfast/client";
import { rawQuantity, type Database } from "./database";
import { allLevels, findLevels, isAt, linkLevels, placeOf, type Level, type Place } from "./links";
import { exemptFromLots } from "./lots";
import { countDeparted, countOutgoing } from "./outgoing";
import { executeBatch } from "./reactivation";
import { returnCommands, undoReceipt, unitsToReceive, type Receipt } from "./returns";
import { recordShipments } from "./shipments";
import { ACTOR, StockError, wholeNumber, type Command, type Shop, type Stock } from "./shop";
import { saveUnanswered } from "./unanswered";

/** A level's quantities as Medusa understands them: stocked minus reserved is what can be sold. */
export interface Quantities {
  stocked: number;
  reserved: number;
}

/** By the id of the level. */
export type QuantityMap = Map<string, Quantities>;

const KEYS_PER_READ = 10_000;
const ATTEMPTS = 5;
/** The verdicts which mean that the stock has changed since it was read. */
const RACES = ["VERSION_MISMATCH", "BELOW_RESERVED", "ALREADY_EXISTS", "QUANTITY_EXCEEDS_OPEN"];
/** A quantity that was entered in Medusa is for sale, even if the stock level or its SKU was retired. */
const ENTERED = { force: true, reactivate: true, actor: ACTOR };

/**
 * Medusa knows no safety stock and no damaged units, so everything that is not for sale counts as reserved. Outgoing
 * units are neither stocked nor reserved.
 */
export function quantitiesOf(stock: Stock, outgoing: number): Quantities {
  const reserved = Math.max(stock.onHand - stock.available, stock.reserved + stock.backordered);
  const gone = Math.min(outgoing, reserved);
  return { stocked: stock.onHand - gone, reserved: reserved - gone };
}

export async function readQuantities(shop: Shop, level: Level, stock: Stock): Promise<Quantities> {
  return quantitiesOf(stock, await countOutgoing(shop, level, stock));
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

/** Throws unless Holdfast has all of these levels. */
export async function checkLevels(shop: Shop, levels: Level[]): Promise<void> {
  const stocks = await readStocks(shop, levels.map(placeOf));
  levels.forEach((level, index) => existing(stocks[index], level));
}

/** A level that Holdfast cannot answer for has nothing for sale. It does not fail the read of the others. */
export async function readLevels(shop: Shop, levels: Level[]): Promise<QuantityMap> {
  const linked = levels.filter(({ place }) => place !== null);
  const stocks = await readStocks(shop, linked.map(placeOf));
  const quantities: QuantityMap = new Map();
  for (const { id, stocked, reserved } of levels) {
    quantities.set(id, { stocked, reserved: Math.max(stocked, reserved) });
  }
  for (const [index, level] of linked.entries()) {
    const stock = stocks[index];
    if (stock !== undefined) {
      quantities.set(level.id, await readQuantities(shop, level, stock));
    }
  }
  return quantities;
}

/**
 * Executes commands on these levels, all or none. Returns the stock levels that the reply has. With `outbox`, a lost
 * reply is not an error: the request is saved there, to be sent again.
 */
async function change(shop: Shop, levels: Level[], commands: Command[], outbox?: Database): Promise<Stock[]> {
  const { log } = shop;
  const batch = { atomic: true, requestId: randomUUID(), requestedAt: new Date(), commands };
  try {
    const results = commands.length === 0 ? [] : assertOk(await executeBatch(shop, batch)).results;
    for (const { sku, warehouse, requested, available } of results.flatMap(({ failedLines }) => failedLines)) {
      const problem = `Holdfast restocked ${available} of ${requested} returned units of SKU ${sku}`;
      log.warn(`${problem} in warehouse ${warehouse}. If the others are on the shelf, count the stock level.`);
    }
    return results.flatMap(({ stock }) => stock ?? []);
  } catch (error) {
    if (error instanceof HoldfastError && error.mayHaveBeenExecuted) {
      log.warn(`Holdfast did not reply to a change of ${levels.map(({ id }) => id).join(", ")}: ${error.message}`);
      if (outbox !== undefined) {
        await saveUnanswered(outbox, batch);
        return [];
      }
      const problem = "Holdfast did not reply, and may have changed the stock";
      throw new StockError("unknown", `${problem}. Check the stocked quantity before you try again.`);
    }
    throw error;
  }
}

/** `stocks` and `outgoing` have one element for each level. */
function byLevel(levels: Level[], stocks: Stock[], outgoing: number[] = []): QuantityMap {
  return new Map(
    levels.map((level, index) => [level.id, quantitiesOf(existing(stocks[index], level), outgoing[index] ?? 0)]),
  );
}

/** Repeats work that reads the stock and then changes it, if another change came in between. */
async function withRetries(work: () => Promise<QuantityMap>): Promise<QuantityMap> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await work();
    } catch (error) {
      if (!(error instanceof VerdictError && RACES.includes(error.verdict)) || attempt === ATTEMPTS) {
        throw error;
      }
    }
  }
}

/** Sets on_hand to each level's `stocked` plus its outgoing units. As in Medusa, that may be less than is reserved. */
export function setLevels(shop: Shop, db: Database, levels: Level[]): Promise<QuantityMap> {
  return withRetries(async () => {
    const commands: Command[] = [];
    const outgoing: number[] = [];
    for (const level of levels) {
      const [stock] = level.outgoing.length === 0 ? [] : await readStocks(shop, [placeOf(level)]);
      const all = stock === undefined ? 0 : await countOutgoing(shop, level, stock);
      const present = stock === undefined ? 0 : all - (await countDeparted(shop, db, level, stock));
      const onHand = wholeNumber(level.stocked, -present) + present;
      // Outgoing units that are deducted after this count would otherwise be put back.
      const condition = stock && { expectedVersion: stock.version };
      commands.push({ setStock: { ...placeOf(level), onHand, ...condition, ...ENTERED } });
      outgoing.push(present);
    }
    return byLevel(levels, await change(shop, levels, commands), outgoing);
  });
}

/**
 * Sets the levels that have an update, and reads the others. Their own `stocked` is the copy, and may be refreshed. An
 * update of a level that was not imported creates it. The levels must be locked, so that no units are packed meanwhile.
 */
export async function updateLevels(
  shop: Shop,
  transaction: Database,
  ids: string[],
  updates: Pick<Level, "itemId" | "locationId" | "stocked">[],
): Promise<QuantityMap> {
  const keyOf = ({ itemId, locationId }: (typeof updates)[number]): string => `${itemId}:${locationId}`;
  const wanted = new Map(updates.map((update) => [keyOf(update), update.stocked]));
  // The packed units must not include shipped ones, whose Deduct the set will offset.
  await recordShipments(
    transaction,
    updates.map(({ itemId }) => itemId),
  );
  const levels = await findLevels(transaction, ids);
  const unchanged = levels.filter((level) => !wanted.has(keyOf(level)));
  const changed = levels.flatMap((level) => {
    const stocked = wanted.get(keyOf(level));
    return stocked === undefined ? [] : [{ ...level, stocked }];
  });
  const linked = changed.filter(({ place }) => place !== null);
  const unlinked = changed.filter(({ place }) => place === null);
  return new Map([
    ...(await readLevels(shop, unchanged)),
    ...(await createLevels(shop, transaction, unlinked)),
    ...(await setLevels(shop, transaction, linked)),
  ]);
}

/** Whether this shop created a stock level, and nothing has changed its `on_hand` since. */
async function isUntouched(transaction: Database, { sku, warehouse, version }: Stock): Promise<boolean> {
  const query = "select 1 from holdfast_level where sku = ? and warehouse = ? and created_version = ?";
  return (await transaction.query(query, sku, warehouse, version)).length > 0;
}

/**
 * Links new levels, and creates their stock levels. A level adopts the stock that Holdfast already has, unless that is
 * only what an earlier attempt to create it has left.
 */
export async function createLevels(shop: Shop, transaction: Database, levels: Level[]): Promise<QuantityMap> {
  if (levels.length === 0) {
    return new Map();
  }
  await linkLevels(shop, transaction, levels);
  return withRetries(async () => {
    const stocks = await readStocks(shop, levels.map(placeOf));
    const adopted: QuantityMap = new Map();
    const commands: Command[] = [];
    for (const [index, level] of levels.entries()) {
      const stock = stocks[index];
      const onHand = wholeNumber(level.stocked, 0);
      const mayReplace = onHand !== 0 && level.outgoing.length === 0;
      if (stock === undefined || (mayReplace && (await isUntouched(transaction, stock)))) {
        const expectedVersion = stock?.version ?? 0;
        commands.push({ setStock: { ...placeOf(level), onHand, expectedVersion, ...ENTERED } });
        continue;
      }
      adopted.set(level.id, await readQuantities(shop, level, stock));
      if (onHand !== 0 && onHand !== stock.onHand) {
        const problem = `Holdfast already has ${stock.onHand} of SKU ${stock.sku} in warehouse ${stock.warehouse}`;
        shop.log.warn(`${problem}. The new level ${level.id} uses that stock instead of ${onHand}.`);
      }
    }
    const others = levels.filter(({ id }) => !adopted.has(id));
    const created = await change(shop, others, commands);
    for (const { sku, warehouse, version } of created) {
      const query = "update holdfast_level set created_version = ? where sku = ? and warehouse = ?";
      await transaction.query(query, version, sku, warehouse);
    }
    return new Map([...adopted, ...byLevel(others, created)]);
  });
}

function adjustment(level: Level, stock: Stock, amount: number, reason: string): Command {
  const { sku, warehouse, onHand, sellable, reserved, version } = stock;
  const common = { sku, warehouse, reason, actor: ACTOR };
  if (onHand + amount < 0) {
    const problem = `Cannot remove ${-amount} of item ${level.itemId} at location ${level.locationId}`;
    throw new StockError("insufficient", `${problem}: ${onHand} in stock`);
  }
  return amount > 0 || sellable + amount >= reserved
    ? { adjustStock: { ...common, change: amount } }
    : { setStock: { ...common, onHand: onHand + amount, expectedVersion: version, force: true } };
}

/**
 * Adds to on_hand. `changes` is by the id of the level. As in Medusa, reserved units can be removed. With a
 * `receipt`, added units are returned to the orders that sold them, as far as those are known.
 */
export function adjustLevels(
  shop: Shop,
  db: Database,
  levels: Level[],
  changes: Map<string, number>,
  reason: string,
  receipt?: Receipt,
): Promise<QuantityMap> {
  const changeOf = (level: Level): number => wholeNumber(changes.get(level.id) ?? 0, -Infinity);
  return withRetries(async () => {
    const stocks = await readStocks(shop, levels.map(placeOf));
    const commands: Command[] = [];
    const outgoing: number[] = [];
    const amounts: number[] = [];
    for (const [index, level] of levels.entries()) {
      const stock = existing(stocks[index], level);
      outgoing.push(await countOutgoing(shop, level, stock));
      const { itemId } = level;
      let amount = changeOf(level);
      if (receipt !== undefined) {
        amount =
          amount > 0
            ? await unitsToReceive(shop, db, receipt, { itemId, sku: stock.sku }, amount)
            : -(await undoReceipt(db, receipt, itemId, -amount));
      }
      amounts.push(amount);
      if (amount > 0 && receipt !== undefined) {
        const returns = await returnCommands(shop, db, { returnId: receipt.returnId, itemId, place: stock }, amount);
        commands.push(...returns.commands);
        amount = returns.rest;
      }
      if (amount !== 0) {
        commands.push(adjustment(level, stock, amount, reason));
      }
    }
    const changed = await change(shop, levels, commands, receipt && db).catch(async (error: unknown) => {
      if (receipt === undefined || !(error instanceof VerdictError && error.verdict === "LOT_REQUIRED")) {
        throw error;
      }
      const strict = stocks.flatMap((stock) => (stock?.lotsRequired === true ? [stock] : []));
      return (await change(shop, levels, exemptFromLots(strict, commands), db)).slice(strict.length);
    });
    const quantities: QuantityMap = new Map();
    for (const [index, level] of levels.entries()) {
      // The reply to a return has no stock level. Reading it now could fail a change that has been made.
      const { stocked, reserved } = quantitiesOf(existing(stocks[index], level), outgoing[index] ?? 0);
      const stock = changed.find((each) => isAt(each, placeOf(level)));
      const expected = { stocked: stocked + (amounts[index] ?? 0), reserved };
      quantities.set(level.id, stock === undefined ? expected : quantitiesOf(stock, outgoing[index] ?? 0));
    }
    return quantities;
  });
}

/** Gives a backorder limit to the stock levels that have none, because Medusa's backorders are unlimited. */
export async function permitBackorders(shop: Shop, places: Place[]): Promise<void> {
  const { backorderLimit } = shop.settings;
  for (const stock of backorderLimit === 0 ? [] : await readStocks(shop, places)) {
    if (stock?.backorderLimit === 0) {
      const { sku, warehouse } = stock;
      const reply = await shop.ledger.setPolicy({ sku, warehouse, backorderLimit, actor: ACTOR });
      // A stock level with quotas cannot have backorders, but still sells what is available.
      if (reply.verdict !== "LIMIT_EXCEEDED") {
        assertOk(reply);
      }
    }
  }
}

export function isCurrent(level: Level, { stocked, reserved }: Quantities): boolean {
  return level.stocked === stocked && level.reserved === reserved;
}

/** Stores quantities in Medusa's table, unless the level has changed since it was read. */
export async function writeCopy(db: Database, level: Level, { stocked, reserved }: Quantities): Promise<void> {
  await db.query(
    `update inventory_level set stocked_quantity = ?, raw_stocked_quantity = ?::text::jsonb,
       reserved_quantity = ?, raw_reserved_quantity = ?::text::jsonb, updated_at = now()
     where id = ? and stocked_quantity::float8 = ? and reserved_quantity::float8 = ?`,
    ...[stocked, rawQuantity(stocked), reserved, rawQuantity(reserved), level.id, level.stocked, level.reserved],
  );
}

/**
 * Refreshes the copy, which Medusa's queries filter and sort by. Returns the number of levels that are not in Holdfast.
 * They keep their values.
 */
export async function refreshCopy(shop: Shop): Promise<number> {
  let unknown = 0;
  for await (const page of allLevels(shop.db)) {
    const levels = page.filter(({ place }) => place !== null);
    const stocks = await readStocks(shop, levels.map(placeOf));
    unknown += page.length - stocks.filter((stock) => stock !== undefined).length;
    for (const [index, level] of levels.entries()) {
      const stock = stocks[index];
      const current = stock && (await readQuantities(shop, level, stock));
      if (current !== undefined && !isCurrent(level, current)) {
        await writeCopy(shop.db, level, current);
      }
    }
  }
  return unknown;
}
