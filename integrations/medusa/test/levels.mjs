import assert from "node:assert/strict";
import { test } from "node:test";
import { assertOk, HoldfastError } from "@holdfast/client";
import { overlay } from "../dist/medusa/overlay.js";
import { importShop } from "../dist/stock/import.js";
import { adjustLevels, readLevels, refreshCopy, setLevels, updateLevels } from "../dist/stock/levels.js";
import { findLevels } from "../dist/stock/links.js";
import { openShop } from "../dist/stock/shop.js";
import { testShop } from "./fixture.mjs";

test("a new level gets a SKU and a warehouse of its own", async (context) => {
  const shop = await testShop(context);
  const place = async (...args) => (await shop.addLevel(...args))[0].place;
  assert.deepEqual(await place("TEAPOT", 3), { sku: "TEAPOT", warehouse: 1 });
  assertOk(await shop.ledger.putWarehouse({ warehouse: 7, name: "Outlet" }));
  await shop.db.query("update inventory_item set sku = 'RENAMED'");
  assert.deepEqual(await place("TEAPOT", 4, "hamburg"), { sku: "TEAPOT", warehouse: 8 });
  assert.deepEqual(await place("TEAPOT", 5, "berlin", "item-2"), { sku: "item-2", warehouse: 1 });
  assert.deepEqual(await place(null, 6, "berlin", "item-3"), { sku: "item-3", warehouse: 1 });
  assert.deepEqual(await shop.stock("TEAPOT"), [3, 0, 0]);

  assertOk(await shop.ledger.setStock({ sku: "MUG", onHand: 9 }));
  await shop.addLevel("MUG", 0);
  assert.deepEqual(await shop.stock("MUG"), [9, 0, 0]);
  await assert.rejects(shop.addLevel("TEA", 1.5), /1.5 is not a whole number/);
});

test("a blank quantity, which Medusa reads as NaN, or a boolean changes nothing", async (context) => {
  const shop = await testShop(context);
  const [level] = await shop.addLevel("TEAPOT", 3);
  for (const stocked of [NaN, "", " ", false, true]) {
    await assert.rejects(updateLevels(shop, shop.db, [level.id], [{ ...level, stocked }]), /not a whole number/);
    const changes = new Map([[level.id, stocked]]);
    await assert.rejects(adjustLevels(shop, shop.db, [level], changes, "ADJUST"), /not a whole number/);
  }
  assert.deepEqual(await shop.stock("TEAPOT"), [3, 0, 0]);
});

test("a new location skips the warehouses that have stock, except the default one", async (context) => {
  const shop = await testShop(context);
  for (const warehouse of [1, 2, 3]) {
    assertOk(await shop.ledger.setStock({ sku: "MUG", warehouse, onHand: 40 }));
  }
  assert.equal((await shop.addLevel("TEAPOT", 2))[0].place.warehouse, 1);
  assert.equal((await shop.addLevel("MUG", 2, "hamburg"))[0].place.warehouse, 4);
  assert.deepEqual(await shop.stock("MUG", 2), [40, 0, 0]);
  assert.equal((await shop.addLevel("x".repeat(256), 1, "berlin", "long"))[0].place.sku, "long");
});

test("a new level overwrites only the untouched stock that an earlier attempt created", async (context) => {
  const shop = await testShop(context);
  const create = async (sku, units) => {
    await shop.db.query("delete from inventory_level");
    await shop.addLevel(sku, units);
    return (await shop.stock(sku))[0];
  };
  assertOk(await shop.ledger.setStock({ sku: "MUG", onHand: 40 }));
  assert.deepEqual([await create("MUG", 3), await create("MUG", 5)], [40, 40]);
  assert.match(shop.warnings[0], /already has 40 of SKU MUG in warehouse 1/);
  assert.deepEqual([await create("JUG", 3), await create("JUG", 5), await create("JUG", 0)], [3, 5, 5]);
  assertOk(await shop.ledger.adjustStock({ sku: "JUG", change: 1, reason: "RECEIVE" }));
  assert.equal(await create("JUG", 9), 6);
});

test("a level that Holdfast lacks has nothing for sale until it is corrected", async (context) => {
  const shop = await testShop(context);
  await shop.addLevel("TEAPOT", 5);
  await shop.addLevel("LOST", 3);
  await shop.db.query("update holdfast_level set sku = 'UNKNOWN' where sku = 'LOST'");
  await shop.insertLevel("TEA", 2.5);
  const ids = ["TEAPOT@berlin", "LOST@berlin", "TEA@berlin"];
  const read = async () => {
    const quantities = await readLevels(shop, await findLevels(shop.db, ids));
    return ids.map((id) => Object.values(quantities.get(id)));
  };
  assert.deepEqual(await read(), [
    [5, 0],
    [3, 3],
    [2.5, 2.5],
  ]);
  const updates = ["LOST", "TEA"].map((itemId) => ({ itemId, locationId: "berlin", stocked: 2 }));
  await shop.db.transaction((transaction) => updateLevels(shop, transaction, ids, updates));
  assert.deepEqual(await read(), [
    [5, 0],
    [2, 0],
    [2, 0],
  ]);
});

test("stock can be set and adjusted below what is reserved, but not below zero", async (context) => {
  const shop = await testShop(context);
  const levels = [...(await shop.addLevel("TEAPOT", 5)), ...(await shop.addLevel("MUG", 1))];
  const adjust = (...changes) =>
    adjustLevels(shop, shop.db, levels, new Map(levels.map(({ id }, index) => [id, changes[index]])), "ADJUST");
  await shop.reserve("r1", "TEAPOT", 4);
  assert.deepEqual((await adjust(-2, 1)).get("TEAPOT@berlin"), { stocked: 3, reserved: 4 });
  await assert.rejects(adjust(1, -3), /Cannot remove 3 of item MUG/);
  assert.deepEqual(await shop.stock("TEAPOT"), [3, 4, 4]);
  assert.deepEqual(await shop.stock("MUG"), [2, 0, 0]);
  await setLevels(shop, shop.db, [{ ...levels[0], stocked: 1 }]);
  assert.deepEqual(await shop.stock("TEAPOT"), [1, 4, 4]);
});

test("an adjustment whose reply is lost says that it may have been applied", async (context) => {
  const shop = await testShop(context);
  const levels = await shop.addLevel("TEAPOT", 5);
  const adjust = (kind) =>
    adjustLevels(shop.failing("execute", kind), shop.db, levels, new Map([[levels[0].id, 1]]), "RETURN");
  await assert.rejects(adjust("notExecuted"), { name: "HoldfastError" });
  await assert.rejects(adjust("unknown"), /may have changed the stock. Check the stocked quantity/);
  assert.deepEqual(await shop.stock("TEAPOT"), [6, 0, 0]);
});

test("an update sets the requested quantity, whatever the copy has", async (context) => {
  const shop = await testShop(context);
  const levels = [...(await shop.addLevel("TEAPOT", 5)), ...(await shop.addLevel("MUG", 1))];
  assertOk(await shop.ledger.setStock({ sku: "MUG", onHand: 2 }));
  const result = await updateLevels(
    shop,
    shop.db,
    levels.map(({ id }) => id),
    [{ itemId: "TEAPOT", locationId: "berlin", stocked: 7 }],
  );
  assert.deepEqual(await shop.stock("TEAPOT"), [7, 0, 0]);
  assert.deepEqual(result.get("MUG@berlin"), { stocked: 2, reserved: 0 });
});

/** Returns [on hand, available]. */
async function forSale(shop, sku, warehouse = 1) {
  const { stock } = assertOk(await shop.ledger.getStock({ sku, warehouse }));
  return [stock.onHand, stock.available];
}

function enter(shop, [{ id, itemId, locationId }], stocked) {
  return updateLevels(shop, shop.db, [id], [{ itemId, locationId, stocked }]);
}

test("an entered quantity reactivates a retired stock level, and a removal does not", async (context) => {
  const shop = await testShop(context);
  const levels = await shop.addLevel("TEAPOT", 10);
  await shop.reserve("r1", "TEAPOT", 8);
  assertOk(await shop.ledger.retireSku({ sku: "TEAPOT" }));
  for (const change of [-5, 6]) {
    await adjustLevels(shop, shop.db, levels, new Map([[levels[0].id, change]]), "ADJUST");
  }
  assert.deepEqual(await forSale(shop, "TEAPOT"), [11, 0]);
  await enter(shop, levels, 12);
  assert.deepEqual(await forSale(shop, "TEAPOT"), [12, 4]);
});

test("a new or imported level of a retired SKU is for sale", async (context) => {
  const shop = await testShop(context);
  for (const sku of ["TEAPOT", "MUG"]) {
    await shop.addLevel(sku, 10);
    assertOk(await shop.ledger.retireSku({ sku }));
  }
  await shop.addLevel("TEAPOT", 3, "hamburg");
  await shop.insertLevel("MUG", 3, "hamburg");
  await importShop(shop);
  for (const sku of ["TEAPOT", "MUG"]) {
    assert.deepEqual([...(await forSale(shop, sku)), ...(await forSale(shop, sku, 2))], [10, 0, 3, 3]);
  }
});

test("a quantity can be entered while a node does not know reactivate", async (context) => {
  const shop = await testShop(context);
  const levels = await shop.addLevel("TEAPOT", 10);
  const execute = (batch) =>
    batch.commands.some(({ setStock }) => "reactivate" in setStock)
      ? Promise.reject(new HoldfastError("invalid", "SetStockRequest has an unknown field, number 45"))
      : shop.ledger.execute(batch);
  const ledger = new Proxy(shop.ledger, { get: (target, name) => (name === "execute" ? execute : target[name]) });
  await enter({ ...shop, ledger }, levels, 7);
  assert.deepEqual(await forSale(shop, "TEAPOT"), [7, 7]);
});

test("results show Holdfast's quantities, and never the copy", async (context) => {
  const shop = await testShop(context);
  await shop.addLevel("TEAPOT", 5);
  await shop.addLevel("TEAPOT", 1, "hamburg");
  assertOk(await shop.ledger.setStock({ sku: "TEAPOT", onHand: 9 }));
  assertOk(await shop.ledger.setPolicy({ sku: "TEAPOT", safetyStock: 2 }));
  const level = { id: "TEAPOT@berlin", stocked_quantity: 5, available_quantity: 5, raw_reserved_quantity: {} };
  const item = { id: "TEAPOT", stocked_quantity: 6, location_levels: [level] };
  await overlay(shop, shop.db, "reservation", [{ id: "r1", inventory_item: item }]);
  assert.equal(item.stocked_quantity, 10);
  assert.deepEqual([level.stocked_quantity, level.available_quantity, level.raw_reserved_quantity.value], [9, 7, "2"]);

  const unreachable = shop.failing("batchGetStock", "notExecuted");
  await assert.rejects(overlay(unreachable, shop.db, "item", item), { name: "HoldfastError" });
  await overlay(unreachable, shop.db, "item", { id: "TEAPOT", sku: "TEAPOT" });

  await shop.insertLevel("MUG", 4);
  assert.equal(await refreshCopy(shop), 1);
  const copy = async (id) => (await findLevels(shop.db, [id])).flatMap(({ stocked, reserved }) => [stocked, reserved]);
  assert.deepEqual(await copy("TEAPOT@berlin"), [9, 2]);
  assert.deepEqual(await copy("MUG@berlin"), [4, 0]);
});

test("invalid options are refused", () => {
  const open = (options) => () => openShop(undefined, options, console);
  assert.throws(open({ endpoints: "127.0.0.1:1", deductAt: "payment" }), /deductAt is "payment"/);
  assert.throws(open({}), /endpoints is missing/);
  assert.throws(open({ endpoint: "127.0.0.1:1" }), /Unknown Holdfast option endpoint\./);
  assert.throws(open({ endpoints: "127.0.0.1:1", holdSeconds: 0 }), /holdSeconds is 0/);
  assert.throws(open({ endpoints: "127.0.0.1:1", checkoutSeconds: "60" }), /checkoutSeconds is "60"/);
});
