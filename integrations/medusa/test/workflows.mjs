import assert from "node:assert/strict";
import { test } from "node:test";
import { reasonOf, Workflows } from "../dist/medusa/workflows.js";

const step = (workflow, name, run = "run:1") => ({ idempotencyKey: `${workflow}:${run}:${name}:invoke` });
const adjustments = ["berlin", "hamburg"].map((locationId) => ({ inventoryItemId: "TEAPOT", locationId }));
const reservation = (locationId) => ({ id: "r1", itemId: "TEAPOT", locationId });

test("a fulfillment's adjustment is left to the reservations of the same run", () => {
  const workflows = new Workflows();
  for (const workflow of ["create-order-fulfillment", "cancel-order-fulfillment"]) {
    assert.ok(workflows.defer(step(workflow, "adjust-inventory-levels-step"), adjustments));
    const { movesStockAt } = workflows.causeOf(step(workflow, "delete-reservations"));
    assert.equal(movesStockAt(reservation("hamburg")), "hamburg");
    assert.equal(movesStockAt(reservation("munich")), "berlin");
    const other = workflows.causeOf(step(workflow, "delete-reservations", "run:2"));
    assert.throws(() => other.movesStockAt(reservation("berlin")), /without adjusting its stock/);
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
