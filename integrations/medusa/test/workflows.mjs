import assert from "node:assert/strict";
import { test } from "node:test";
import { assertOk } from "@holdfast/client";
import { passSubjects } from "../dist/medusa/subjects.js";
import { reasonOf, Workflows } from "../dist/medusa/workflows.js";
import { compare } from "../dist/stock/compare.js";
import { confirmReservations, settleDue } from "../dist/stock/settle.js";
import { insert, testShop } from "./fixture.mjs";

const step = (workflow, name, run = "run:1") => ({
  idempotencyKey: `${workflow}:${run}:${name}:invoke`,
  holdfastSubject: "f1",
});
const adjust = (adjustment, locationId = "berlin") => ({ inventoryItemId: "TEAPOT", locationId, adjustment });
const adjustments = [adjust(1, "berlin"), adjust(1, "hamburg")];
const reservation = (locationId) => ({ id: "r1", itemId: "TEAPOT", locationId });

test("a fulfillment's adjustment is left to the reservations of the same run", () => {
  const workflows = new Workflows();
  for (const workflow of ["create-order-fulfillment", "cancel-order-fulfillment"]) {
    assert.ok(workflows.defer(step(workflow, "adjust-inventory-levels-step"), adjustments));
    const { movesStockAt } = workflows.causeOf(step(workflow, "delete-reservations"));
    assert.deepEqual(movesStockAt(reservation("hamburg"), 1), { fulfillmentId: "f1", locationId: "hamburg" });
    assert.deepEqual(movesStockAt(reservation("munich"), 1), { fulfillmentId: "f1", locationId: "berlin" });
    const other = workflows.causeOf(step(workflow, "delete-reservations", "run:2"));
    assert.throws(() => other.movesStockAt(reservation("berlin"), 1), /without adjusting its stock/);
  }
});

test("the adjusting step passes on its fulfillment or return, and a fulfillment without one is refused", () => {
  const steps = {};
  passSubjects((workflow, name) => (steps[`${workflow}:${name}`] = { invoke: ({ context }) => context }));
  const payload = { fulfillment_id: "cancelled", return_id: "received" };
  const invoke = { "create-fulfillment-workflow-as-step": { output: { output: { id: "created" } } } };
  const subjectOf = (workflow) =>
    steps[`${workflow}:adjust-inventory-levels-step`].invoke({ context: {}, payload, invoke }).holdfastSubject;
  const names = ["create-order-fulfillment", "cancel-order-fulfillment", "confirm-return-receive"];
  assert.deepEqual(names.map(subjectOf), ["created", "cancelled", "received"]);
  const { idempotencyKey } = step(names[0], "adjust-inventory-levels-step");
  assert.throws(() => new Workflows().defer({ idempotencyKey }, adjustments), /did not pass its fulfillment/);
});

test("other calls are taken as they are", () => {
  const workflows = new Workflows();
  const hooks = [step("create-order-fulfillment", "fulfillmentCreated"), step("complete-cart", "orderCreated")];
  for (const context of [{}, step("my-workflow", "adjust-inventory-levels-step"), ...hooks]) {
    assert.ok(!workflows.defer(context, adjustments));
    assert.deepEqual(workflows.causeOf(context), {});
    assert.equal(reasonOf(context), "ADJUST");
  }
  assert.deepEqual(workflows.causeOf(step("complete-cart", "reserve-inventory-step")), { checkoutId: "run:1" });
  assert.equal(reasonOf(step("confirm-return-receive", "adjust-inventory-levels-step")), "RETURN");
});

test("a fulfillment is refused if another one has changed its reservation", async (context) => {
  const shop = await testShop(context);
  await shop.addLevel("TEAPOT", 3);
  await shop.reserve("r1", "TEAPOT", 3);
  const workflows = new Workflows();
  const fulfill = (units, set) => {
    const key = step("create-order-fulfillment", "update-reservations-step");
    workflows.defer(key, [adjust(-units)]);
    return shop.update("r1", set, workflows.causeOf(key));
  };
  const stale = /Another request has changed reservation r1/;
  await fulfill(2, "quantity = 1");
  await assert.rejects(fulfill(2, "quantity = 1"), stale);
  await assert.rejects(fulfill(1, "quantity = 2"), stale);
  assert.deepEqual(await shop.stock("TEAPOT"), [1, 1, 1]);
  await fulfill(1, "deleted_at = now()");
  // If this step succeeded, its compensation would put the shipped unit back into stock.
  await assert.rejects(fulfill(1, "deleted_at = now()"), stale);
  assert.deepEqual(await shop.stock("TEAPOT"), [0, 0, 0]);
});

/** Returns the steps of one run of a workflow. Each takes the ids of reservations, and a statement that changes them. */
function runOf(shop, workflow) {
  const workflows = new Workflows();
  const call = (method, action) => (ids, sql) => {
    const key = { idempotencyKey: `${workflow}:run:step:${action}` };
    return shop[method](ids, sql, workflows.causeOf(key), workflows.runOf(key));
  };
  return {
    commit: call("commit", "invoke"),
    invoke: call("change", "invoke"),
    compensate: call("change", "compensate"),
  };
}

const EDIT = "confirm-order-edit-request";
const DELETE_ALL = "update reservation_item set deleted_at = now()";
const RESTORE_ALL = "update reservation_item set deleted_at = null";
const reserved = (shop) => shop.db.query("select id from reservation_item where deleted_at is null order by id");

test("a compensation restores only what its run has deleted, even if the units are gone", async (context) => {
  const shop = await testShop(context);
  await shop.addLevel("TEAPOT", 2);
  await shop.reserve("earlier", "TEAPOT", 1);
  await shop.update("earlier", "deleted_at = now()");
  await shop.reserve("r1", "TEAPOT", 2);
  const run = runOf(shop, "cancel-order");
  await run.invoke(["earlier", "r1"], DELETE_ALL);
  assertOk(await shop.ledger.reserve({ orderId: "till", lines: [{ sku: "TEAPOT", quantity: 1 }] }));
  await run.compensate(["earlier", "r1"], RESTORE_ALL);
  assert.deepEqual(await reserved(shop), [{ id: "r1" }]);
  assert.deepEqual(await shop.stock("TEAPOT"), [2, 1, 0]);
  assert.match(shop.warnings.join(), /refused reservation r1/);
  assertOk(await shop.ledger.releaseAll({ orderId: "till" }));
  await confirmReservations(shop, ["r1"]);
  assert.deepEqual(await shop.stock("TEAPOT"), [2, 2, 2]);
});

test("an order edit never puts the units that it keeps on sale", async (context) => {
  const shop = await testShop(context);
  await shop.addLevel("TEAPOT", 4);
  await shop.reserve("r1", "TEAPOT", 3);
  const orderId = await shop.orderOf("r1");

  const failed = runOf(shop, EDIT);
  await failed.invoke(["r1"], DELETE_ALL);
  assert.deepEqual(await shop.stock("TEAPOT"), [4, 3, 3]);
  await assert.rejects(failed.invoke(["r2"], insert("r2", "TEAPOT", 5)), { kind: "insufficient" });
  await failed.compensate(["r1"], RESTORE_ALL);
  assert.deepEqual(await shop.stock("TEAPOT"), [4, 3, 3]);

  const undone = runOf(shop, EDIT);
  await undone.invoke(["r1"], DELETE_ALL);
  await undone.invoke(["r2"], insert("r2", "TEAPOT", 4));
  assert.deepEqual(await shop.stock("TEAPOT"), [4, 4, 4]);
  await undone.compensate(["r2"], "delete from reservation_item where id = 'r2'");
  await undone.compensate(["r1"], RESTORE_ALL);
  assert.deepEqual(await shop.stock("TEAPOT"), [4, 3, 3]);

  // Units that were released now could not be reserved again.
  assertOk(await shop.ledger.setPolicy({ sku: "TEAPOT", safetyStock: 4 }));
  const reduced = runOf(shop, EDIT);
  await reduced.invoke(["r1"], DELETE_ALL);
  await reduced.invoke(["r2"], insert("r2", "TEAPOT", 2));
  assert.deepEqual(await shop.stock("TEAPOT"), [4, 2, 2]);
  assert.equal(await shop.orderOf("r2"), orderId);
  assert.deepEqual(shop.warnings, []);
});

test("an order edit moves units between its lines, and releases those of a removed line", async (context) => {
  const shop = await testShop(context);
  await shop.addLevel("TEAPOT", 4);
  await shop.reserve("red", "TEAPOT", 3);
  await shop.reserve("blue", "TEAPOT", 1);
  const moved = runOf(shop, EDIT);
  await moved.invoke(["red", "blue"], DELETE_ALL);
  const both = `${insert("r1", "TEAPOT", 1)}, ('r2', 'TEAPOT', 'berlin', 'line-r2', 3, false)`;
  await confirmReservations(shop, await moved.commit(["r1", "r2"], both));
  assert.deepEqual(await shop.stock("TEAPOT"), [4, 4, 4]);

  await runOf(shop, EDIT).invoke(["r2"], `${DELETE_ALL} where id = 'r2'`);
  const shift = (interval) => shop.db.query(`update holdfast_hold set due_at = due_at + interval '${interval}'`);
  const holdDifferences = async () => (await compare(shop)).filter(({ kind }) => kind !== "stale-copy");
  await shift("1 hour");
  assert.deepEqual(await holdDifferences(), [], "a repair must leave the edit alone");
  await shift("-1 hour -10 seconds");
  await settleDue(shop);
  assert.deepEqual(await shop.stock("TEAPOT"), [4, 1, 1]);
  assert.deepEqual(await holdDifferences(), []);
});
