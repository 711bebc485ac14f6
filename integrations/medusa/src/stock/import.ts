/** Moves an existing shop's levels and reservations into Holdfast. It can be interrupted and run again. */
import { assertOk } from "@holdfast/client";
import { importReservations } from "./compare";
import type { Database } from "./database";
import { readStocks, refreshCopy } from "./levels";
import { allLevels, linkLevels, linkLocations, placeOf, type Level } from "./links";
import { executeBatch } from "./reactivation";
import { ACTOR, type Shop } from "./shop";

async function importLevels(shop: Shop, transaction: Database, levels: Level[]): Promise<void> {
  await linkLevels(shop, transaction, levels);
  const stocks = await readStocks(shop, levels.map(placeOf));
  const commands = [];
  for (const [index, level] of levels.entries()) {
    const place = placeOf(level);
    const onHand = stocks[index]?.onHand ?? Math.max(0, level.stocked);
    if (stocks[index] === undefined) {
      const creation = { expectedVersion: 0, reactivate: true, reason: "IMPORT", actor: ACTOR };
      commands.push({ setStock: { ...place, onHand, ...creation } });
    }
    if (onHand !== level.stocked) {
      const why = stocks[index] === undefined ? "stock cannot be negative" : "Holdfast already has this stock level";
      const name = `SKU ${place.sku} in warehouse ${place.warehouse}`;
      shop.log.warn(`${name} has ${onHand} on hand instead of Medusa's ${level.stocked}: ${why}.`);
    }
  }
  if (commands.length > 0) {
    assertOk(await executeBatch(shop, { atomic: true, commands }));
  }
}

/** Returns the number of levels that it has linked. */
export async function importShop(shop: Shop): Promise<number> {
  let imported = 0;
  for await (const page of allLevels(shop.db)) {
    const unlinked = page.filter(({ place }) => place === null);
    for (const { id, stocked } of unlinked.filter(({ stocked }) => !Number.isSafeInteger(stocked))) {
      shop.log.warn(
        `Skipping level ${id}: its quantity ${stocked} is not a whole number. Correct it in Medusa's admin.`,
      );
    }
    const levels = unlinked.filter(({ stocked }) => Number.isSafeInteger(stocked));
    await linkLocations(
      shop,
      levels.map(({ locationId }) => locationId),
    );
    await shop.db.transaction((transaction) => importLevels(shop, transaction, levels));
    imported += levels.length;
  }
  await importReservations(shop);
  await refreshCopy(shop);
  return imported;
}
