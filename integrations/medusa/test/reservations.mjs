import assert from "node:assert/strict";
import { test } from "node:test";
import { assertOk } from "@holdfast/client";
import { releaseAbandoned } from "../dist/stock/checkouts.js";
import { recordChanges } from "../dist/stock/reservations.js";
import { confirmReservations, settleDue, settleReservations } from "../dist/stock/settle.js";
import { startWorker } from "../dist/stock/worker.js";
import { at, insert, testShop, until } from "./fixture.mjs";

const DELETE = "deleted_at = now()";
const RESTORE = "deleted_at = null";
const count = async (shop, table) => (await shop.db.query(`select 1 from ${table}`)).length;

test("a reservation is held before its commit and confirmed after it", async (context) => {
  const shop = await testShop(context);
  await shop.addLevel("TEAPOT", 2);
  await shop.commit(["r1"], insert("r1", "TEAPOT", 2));
  assert.deepEqual(await shop.stock("TEAPOT"), [2, 2, 0]);
  const stop = startWorker(shop);
  await until(async () => (await shop.stock("TEAPOT"))[2] === 2);
  await stop();
  assert.deepEqual(shop.warnings, []);
  await assert.rejects(shop.reserve("r2", "TEAPOT", 1), { kind: "insufficient" });
  await assert.rejects(shop.reserve("r2", "TEAPOT", 0.5), { kind: "invalid" });
  assert.equal(await count(shop, "reservation_item"), 1);
});

test("the hold of a transaction that rolls back expires", async (context) => {
  const shop = await testShop(context, { holdSeconds: 1 });
  await shop.addLevel("TEAPOT", 1);
  const rollBack = async (transaction) => {
    await transaction.query(insert("r1", "TEAPOT", 1));
    await recordChanges(shop, transaction, [], ["r1"], {});
    throw new Error("rolled back");
  };
  await assert.rejects(shop.db.transaction(rollBack), /rolled back/);
  await settleDue(shop);
  const [order] = (await shop.ledger.listOrders({ sku: "TEAPOT" })).orders;
  assert.equal(order.confirmedAt, undefined);
  assert.ok(order.expiresAt - order.createdAt < 120_000);
  await until(async () => (await shop.stock("TEAPOT"))[1] === 0);
});

test("two lines that share an item are held together or not at all", async (context) => {
  const shop = await testShop(context);
  await shop.addLevel("TEAPOT", 1);
  const both = `${insert("r1", "TEAPOT", 1)}, ('r2', 'TEAPOT', 'berlin', 'line-r2', 1, false)`;
  await assert.rejects(
    shop.change(["r1", "r2"], both),
    /Not enough stock available for item TEAPOT at location berlin/,
  );
  assert.deepEqual(await shop.stock("TEAPOT"), [1, 0, 0]);
});

test("a reservation is edited, moved, deleted and restored", async (context) => {
  const shop = await testShop(context);
  await shop.addLevel("TEAPOT", 5);
  await shop.addLevel("TEAPOT", 2, "hamburg");
  await shop.reserve("r1", "TEAPOT", 3);
  await shop.update("r1", "quantity = 5");
  assert.deepEqual(await shop.stock("TEAPOT"), [5, 5, 5]);
  await assert.rejects(shop.update("r1", "location_id = 'hamburg'"), { kind: "insufficient" });
  await shop.update("r1", "quantity = 2");
  assert.deepEqual(await shop.stock("TEAPOT"), [5, 2, 2]);
  await shop.update("r1", "location_id = 'hamburg'");
  assert.deepEqual(await shop.stock("TEAPOT"), [5, 0, 0]);
  await shop.update("r1", DELETE);
  assert.deepEqual(await shop.stock("TEAPOT", 2), [2, 0, 0]);
  await shop.update("r1", RESTORE);
  assert.deepEqual(await shop.stock("TEAPOT", 2), [2, 2, 2]);

  await shop.commit(["r1"], "delete from reservation_item");
  assert.deepEqual(await shop.stock("TEAPOT", 2), [2, 2, 2], "nothing is released before the commit");
  await settleDue(shop);
  assert.deepEqual(await shop.stock("TEAPOT", 2), [2, 0, 0]);
  assert.equal(await count(shop, "holdfast_hold"), 0);
});

test("a fulfillment deducts the last units, and its cancellation holds them again", async (context) => {
  const shop = await testShop(context);
  await shop.addLevel("TEAPOT", 3);
  await shop.addLevel("TEAPOT", 1, "hamburg");
  await shop.reserve("r1", "TEAPOT", 3);
  const orderId = await shop.orderOf("r1");
  await shop.update("r1", "quantity = 2", at("berlin"));
  assert.deepEqual(await shop.stock("TEAPOT"), [2, 2, 2]);
  await assert.rejects(shop.update("r1", DELETE, at("hamburg")), { kind: "insufficient" });
  await shop.update("r1", DELETE, at("berlin"));
  assert.deepEqual(await shop.stock("TEAPOT"), [0, 0, 0]);
  assert.equal((await shop.ledger.getOrder({ orderId })).order.lines[0].deducted, 3);

  await shop.update("r1", `${RESTORE}, quantity = 1`, at("berlin"));
  assert.deepEqual(await shop.stock("TEAPOT"), [1, 1, 1]);
  await shop.update("r1", DELETE, at("hamburg"));
  assert.deepEqual(await shop.stock("TEAPOT"), [1, 0, 0]);
  assert.deepEqual(await shop.stock("TEAPOT", 2), [0, 0, 0]);
});

test("a step whose reply is lost is applied once", async (context) => {
  const shop = await testShop(context);
  await shop.addLevel("TEAPOT", 5);
  await shop.reserve("r1", "TEAPOT", 4);
  for (const [quantity, method, expected] of [
    [3, "deductLines", [4, 3, 3]],
    [4, "execute", [5, 4, 4]],
  ]) {
    await shop.commit(["r1"], `update reservation_item set quantity = ${quantity}`, at("berlin"));
    await assert.rejects(settleDue(shop.failing(method, "notExecuted")), { kind: "notExecuted" });
    await assert.rejects(settleDue(shop.failing(method, "unknown")), { kind: "unknown" });
    await settleDue(shop);
    assert.deepEqual(await shop.stock("TEAPOT"), expected);
  }
  assert.equal(await count(shop, "holdfast_hold where due_at is not null"), 0);
});

test("units that a warehouse system has deducted are not deducted again", async (context) => {
  const shop = await testShop(context);
  await shop.addLevel("TEAPOT", 5);
  await shop.reserve("r1", "TEAPOT", 2);
  assertOk(await shop.ledger.deductAll({ orderId: await shop.orderOf("r1") }));
  await shop.update("r1", DELETE, at("berlin"));
  assert.deepEqual(await shop.stock("TEAPOT"), [3, 0, 0]);
});

test("a hold that ended before it was confirmed is placed again, or reported", async (context) => {
  const shop = await testShop(context);
  await shop.addLevel("TEAPOT", 1);
  await shop.commit(["r1"], insert("r1", "TEAPOT", 1));
  assertOk(await shop.ledger.releaseAll({ orderId: await shop.orderOf("r1") }));
  assertOk(await shop.ledger.reserve({ orderId: "other", lines: [{ sku: "TEAPOT", quantity: 1 }] }));
  await assert.rejects(confirmReservations(shop, ["r1"]), /Cannot keep SKU TEAPOT reserved: INSUFFICIENT_STOCK/);
  await settleReservations(shop, ["r1"]);
  assert.equal(shop.warnings.length, 1);
  assertOk(await shop.ledger.releaseAll({ orderId: "other" }));
  await confirmReservations(shop, ["r1"]);
  assert.deepEqual(await shop.stock("TEAPOT"), [1, 1, 1]);
});

test("backordered units cannot be fulfilled, and missing ones only with force", async (context) => {
  const shop = await testShop(context, { backorderLimit: 2 });
  await shop.addLevel("TEAPOT", 1);
  await shop.change(["r1"], insert("r1", "TEAPOT", 3, true));
  await assert.rejects(shop.change(["r2"], insert("r2", "TEAPOT", 1, true)));
  await assert.rejects(shop.update("r1", DELETE, at("berlin")), /Cannot fulfill 3 of SKU TEAPOT.*: 1 in stock/);
  await shop.update("r1", "quantity = 2", at("berlin"));
  assert.deepEqual(await shop.stock("TEAPOT"), [0, 0, 0]);

  await shop.addLevel("MUG", 1);
  await shop.reserve("r3", "MUG", 1);
  assertOk(await shop.ledger.setStock({ sku: "MUG", onHand: 0, force: true }));
  shop.rights.force = false;
  await assert.rejects(shop.update("r3", DELETE, at("berlin")), /Cannot fulfill 1 of SKU MUG.*: 0 in stock/);
  shop.rights.force = true;
  await shop.update("r3", DELETE, at("berlin"));
  assert.deepEqual(await shop.stock("MUG"), [0, 0, 0]);
  assert.equal((await shop.ledger.getStock({ sku: "MUG" })).stock.shortfall, 1);
});

test("only an old checkout that neither ended nor was paid loses its reservation", async (context) => {
  const shop = await testShop(context);
  await shop.addLevel("TEAPOT", 10);
  for (const id of ["abandoned", "edited", "finished", "paid", "recent"]) {
    await shop.reserve(id, "TEAPOT", id === "edited" ? 2 : 1, { checkoutId: `run-${id}` });
    await shop.db.query("insert into order_item values (?, ?)", `line-${id}`, id);
    await shop.db.query("insert into order_payment_collection values (?, ?)", id, id);
    await shop.db.query("insert into payment_session values (?, ?)", id, id === "paid" ? "authorized" : "pending");
    const state = id === "finished" ? "done" : "invoking";
    await shop.db.query("insert into workflow_execution values ('complete-cart', ?, ?)", `run-${id}`, state);
  }
  await shop.reserve("manual", "TEAPOT", 1);
  await shop.update("edited", "quantity = 1");
  await shop.db.query("update holdfast_hold set created_at = now() - interval '1h' where reservation_id <> 'recent'");
  await releaseAbandoned({ ...shop, settings: { ...shop.settings, checkoutSeconds: 0 } });
  assert.deepEqual(shop.warnings, []);
  await releaseAbandoned(shop);
  await settleDue(shop);
  const deleted = await shop.db.query("select id from reservation_item where deleted_at is not null");
  assert.deepEqual(deleted, [{ id: "abandoned" }]);
  assert.deepEqual(await shop.stock("TEAPOT"), [10, 5, 5]);
});

test("the units of a cancelled fulfillment come back even if they cannot be held", async (context) => {
  const shop = await testShop(context);
  await shop.addLevel("TEAPOT", 2);
  await shop.reserve("r1", "TEAPOT", 2);
  await shop.update("r1", DELETE, at("berlin"));
  // Only a fulfillment without a recorded sale needs available units, and only in a shop that cannot force.
  await shop.db.query("delete from holdfast_parcel");
  shop.rights.force = false;
  assertOk(await shop.ledger.setPolicy({ sku: "TEAPOT", safetyStock: 1 }));
  await shop.commit(["r1"], `update reservation_item set ${RESTORE}`, at("berlin"));
  // The outage rolls back the record that the units were added.
  await assert.rejects(settleDue(shop.failing("reserve", "notExecuted")), { kind: "notExecuted" });
  assert.deepEqual(await shop.stock("TEAPOT"), [2, 0, 0]);
  await settleDue(shop);
  assert.match(shop.warnings.join(), /refused reservation r1 of SKU TEAPOT: INSUFFICIENT_STOCK/);
  assert.equal(await count(shop, "holdfast_hold where restock > 0"), 0);
  assertOk(await shop.ledger.setPolicy({ sku: "TEAPOT", safetyStock: 0 }));
  await settleReservations(shop, ["r1"]);
  assert.deepEqual(await shop.stock("TEAPOT"), [2, 2, 2]);
});

test("a hold that Holdfast rejects does not block the outbox", async (context) => {
  const shop = await testShop(context);
  await shop.addLevel("TEAPOT", 5);
  await shop.reserve("r1", "TEAPOT", 2);
  await shop.commit(["r1"], "update reservation_item set quantity = 1", at("berlin"));
  await shop.commit(["r2"], insert("r2", "TEAPOT", 1));
  await settleDue(shop.failing("deductLines", "denied"));
  assert.deepEqual(await shop.stock("TEAPOT"), [5, 3, 3]);
  assert.match(shop.warnings.join(), /refused reservation r1/);
  await settleReservations(shop, ["r1"]);
  assert.deepEqual(await shop.stock("TEAPOT"), [4, 2, 2]);
});

test("a checkout without a payment keeps its reservation after Medusa has purged its record", async (context) => {
  const shop = await testShop(context, { checkoutSeconds: 4 * 24 * 3600 });
  await shop.addLevel("TEAPOT", 2);
  for (const id of ["free", "interrupted"]) {
    await shop.reserve(id, "TEAPOT", 1, { checkoutId: id });
  }
  await shop.db.query("insert into workflow_execution values ('complete-cart', 'interrupted', 'not_started')");
  await shop.db.query("update holdfast_hold set created_at = now() - interval '5 days'");
  await releaseAbandoned(shop);
  const deleted = await shop.db.query("select id from reservation_item where deleted_at is not null");
  assert.deepEqual(deleted, [{ id: "interrupted" }]);
});
