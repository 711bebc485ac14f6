import assert from "node:assert/strict";
import { test } from "node:test";
import { assertOk } from "@holdfast/client";
import { overlay } from "../dist/medusa/overlay.js";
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

test("stock can be set and adjusted below what is reserved, but not below zero", async (context) => {
  const shop = await testShop(context);
  const levels = [...(await shop.addLevel("TEAPOT", 5)), ...(await shop.addLevel("MUG", 1))];
  const adjust = (...changes) =>
    adjustLevels(shop, levels, new Map(levels.map(({ id }, index) => [id, changes[index]])), "ADJUST");
  await shop.reserve("r1", "TEAPOT", 4);
  assert.deepEqual((await adjust(-2, 1)).get("TEAPOT@berlin"), { stocked: 3, reserved: 4 });
  await assert.rejects(adjust(1, -3), /Cannot remove 3 of item MUG/);
  assert.deepEqual(await shop.stock("TEAPOT"), [3, 4, 4]);
  assert.deepEqual(await shop.stock("MUG"), [2, 0, 0]);
  await setLevels(shop, [{ ...levels[0], stocked: 1 }]);
  assert.deepEqual(await shop.stock("TEAPOT"), [1, 4, 4]);
});

test("an adjustment whose reply is lost says that it may have been applied", async (context) => {
  const shop = await testShop(context);
  const levels = await shop.addLevel("TEAPOT", 5);
  const adjust = (kind) => adjustLevels(shop.failing("execute", kind), levels, new Map([[levels[0].id, 1]]), "RETURN");
  await assert.rejects(adjust("notExecuted"), { name: "HoldfastError" });
  await assert.rejects(adjust("unknown"), /may have changed the stock. Check the stocked quantity/);
  assert.deepEqual(await shop.stock("TEAPOT"), [6, 0, 0]);
});

test("an update sets the requested quantity, whatever the copy has", async (context) => {
  const shop = await testShop(context);
  const levels = [...(await shop.addLevel("TEAPOT", 5)), ...(await shop.addLevel("MUG", 1))];
  assertOk(await shop.ledger.setStock({ sku: "MUG", onHand: 2 }));
  const result = await updateLevels(shop, levels, [{ itemId: "TEAPOT", locationId: "berlin", stocked: 7 }]);
  assert.deepEqual(await shop.stock("TEAPOT"), [7, 0, 0]);
  assert.deepEqual(result.get("MUG@berlin"), { stocked: 2, reserved: 0 });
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

  await assert.rejects(readLevels(shop, await shop.insertLevel("MUG", 4)), /Run holdfast-medusa import/);
  await refreshCopy(shop);
  const copy = async (id) => (await findLevels(shop.db, [id])).flatMap(({ stocked, reserved }) => [stocked, reserved]);
  assert.deepEqual(await copy("TEAPOT@berlin"), [9, 2]);
  assert.deepEqual(await copy("MUG@berlin"), [4, 0]);
});

test("invalid options are refused", () => {
  const open = (options) => () => openShop(undefined, options, console);
  assert.throws(open({}), /endpoints is missing/);
  assert.throws(open({ endpoint: "127.0.0.1:1" }), /Unknown Holdfast option endpoint\./);
  assert.throws(open({ endpoints: "127.0.0.1:1", holdSeconds: 0 }), /holdSeconds is 0/);
  assert.throws(open({ endpoints: "127.0.0.1:1", checkoutSeconds: "60" }), /checkoutSeconds is "60"/);
});
