import assert from "node:assert/strict";
import { test } from "node:test";
import { reasonOf, Workflows } from "../dist/medusa/workflows.js";
import { testShop } from "./fixture.mjs";

const step = (workflow, name, run = "run:1") => ({ idempotencyKey: `${workflow}:${run}:${name}:invoke` });
const adjust = (adjustment, locationId = "berlin") => ({ inventoryItemId: "TEAPOT", locationId, adjustment });
const adjustments = [adjust(1, "berlin"), adjust(1, "hamburg")];
const reservation = (locationId) => ({ id: "r1", itemId: "TEAPOT", locationId });

test("a fulfillment's adjustment is left to the reservations of the same run", () => {
  const workflows = new Workflows();
  for (const workflow of ["create-order-fulfillment", "cancel-order-fulfillment"]) {
    assert.ok(workflows.defer(step(workflow, "adjust-inventory-levels-step"), adjustments));
    const { movesStockAt } = workflows.causeOf(step(workflow, "delete-reservations"));
    assert.equal(movesStockAt(reservation("hamburg"), 1), "hamburg");
    assert.equal(movesStockAt(reservation("munich"), 1), "berlin");
    const other = workflows.causeOf(step(workflow, "delete-reservations", "run:2"));
    assert.throws(() => other.movesStockAt(reservation("berlin"), 1), /without adjusting its stock/);
  }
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
