/** Cases for what the module relies on in Medusa, and for the methods of the service that no workflow calls. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { expectLevels } from "./cases.mjs";
import { quietEnvironment } from "./servers.mjs";

/** The public methods that the module inherits. They handle no quantity, or get it from a method that is wrapped. */
const INHERITED = [
  "confirmInventory",
  "createInventoryItems",
  "deleteInventoryItemLevelByLocationId",
  "deleteInventoryLevel",
  "deleteInventoryLevels",
  "restoreInventoryLevels",
  "retrieveInventoryLevelByItemAndLocation",
  "softDeleteInventoryLevels",
  "updateInventoryItems",
];
/** The other private methods begin or end with an underscore. */
const PRIVATE = [
  "adjustInventoryLevelsForReservationsDeletion",
  "adjustInventoryLevelsForReservationsRestore",
  "aggregatedEvents",
  "ensureInventoryLevels",
  "interceptEntityMutationEvents",
  "sanitizeInventoryItemInput",
  "sanitizeInventoryLevelInput",
];
const LOAD = 'require("@holdfast/medusa").default';

const evaluate = (shop, script) =>
  spawnSync(process.execPath, ["-e", script], { cwd: shop, env: quietEnvironment(shop), encoding: "utf8" });
const caller =
  (api) =>
  async (method, ...args) =>
    (await api.post("/admin/inventory-calls", { method, args })).result;

export const SERVICE_CASES = {
  "every public method is wrapped or known to need no wrapping"({ shop }) {
    const { stdout, stderr } = evaluate(
      shop,
      `const own = ${LOAD}.service.prototype;
       for (let base = own; (base = Object.getPrototypeOf(base)) !== Object.prototype; ) {
         console.log(Object.getOwnPropertyNames(base).filter((name) => !Object.hasOwn(own, name)).join("\\n"));
       }`,
    );
    const names = new Set(stdout.split("\n").filter((name) => /^[a-z]\w*[^_]$/.test(name) && !PRIVATE.includes(name)));
    assert.deepEqual([...names].sort(), INHERITED, stderr || undefined);
  },

  async "a reservation keeps the backorder flag that it was given"(context) {
    const { api, sql } = context;
    const call = caller(api);
    const product = await api.product([3]);
    const fields = { inventory_item_id: product.item, location_id: api.store.locations[0], quantity: 1 };
    const expectFlags = (reservations, expected) => {
      const stored = ({ id }) => sql(`select allow_backorder from reservation_item where id = '${id}'`) === "t";
      const returned = reservations.map((reservation) => reservation.allow_backorder);
      assert.deepEqual([returned, reservations.map(stored)], [expected, expected]);
    };
    const flags = [{}, { allow_backorder: true }, { allow_backorder: false }];
    const inputs = flags.map((flag) => ({ ...fields, ...flag }));
    const created = await call("createReservationItems", inputs);
    expectFlags(created, [false, true, false]);
    const [plain, backorder] = created.map(({ id }) => id);
    await assert.rejects(call("createReservationItems", fields), /400 Not enough stock/);
    await assert.rejects(call("updateReservationItems", { id: plain, quantity: 9 }), /400 Not enough stock/);
    expectFlags([await call("updateReservationItems", { id: backorder, quantity: 2 })], [true]);
    expectFlags([await call("updateReservationItems", { id: plain, description: "Gift" })], [false]);
    expectFlags([await call("updateReservationItems", { id: plain, allow_backorder: true })], [true]);
    expectFlags([await call("updateReservationItems", { id: backorder, allow_backorder: false })], [false]);
    await expectLevels(context, product, [3, 4]);
  },

  async "a shop's own calls reach Holdfast, also if they are repeated"(context) {
    const { api } = context;
    const call = caller(api);
    const product = await api.product([5]);
    const [location] = api.store.locations;
    const line = `line-${product.sku}`;
    const fields = { inventory_item_id: product.item, location_id: location, line_item_id: line, quantity: 2 };
    const { id } = await call("createReservationItems", fields);
    for (const [method, argument, reserved] of [
      ["softDeleteReservationItems", [id], 0],
      ["restoreReservationItems", [id], 2],
      ["deleteReservationItemsByLineItem", line, 0],
      ["restoreReservationItemsByLineItem", line, 2],
      ["softDeleteReservationItems", id, 0],
      ["deleteReservationItems", id, 0],
    ]) {
      await call(method, argument);
      await call(method, argument);
      await expectLevels(context, product, [5, reserved]);
    }
    const adjustments = [4, -1].map((adjustment) => ({
      inventoryItemId: product.item,
      locationId: location,
      adjustment,
    }));
    await call("adjustInventory", adjustments);
    await call("adjustInventory", product.item, location, -2);
    await expectLevels(context, product, [6, 0]);
    context.holdfast.command("order", "sell", `till-${product.sku}`, `${product.sku}=5`);
    assert.equal((await call("retrieveInventoryLevelByItemAndLocation", product.item, location)).stocked_quantity, 1);
    assert.equal(await call("confirmInventory", product.item, [location], 2), false);
  },

  "a Medusa that lacks a method or a workflow is refused"({ shop }) {
    const errorOf = (script) => evaluate(shop, script).stderr;
    assert.match(
      errorOf(`delete require("@medusajs/inventory").default.service.prototype.adjustInventory; ${LOAD}`),
      /This release of Medusa has no method adjustInventory/,
    );
    assert.match(
      errorOf(`require("@holdfast/medusa/dist/medusa/workflows").WORKFLOWS.push("renamed"); ${LOAD}.loaders[0]({})`),
      /This release of Medusa has no workflow renamed/,
    );
    const steps = 'require("@medusajs/core-flows"); WorkflowManager.getWorkflow("cancel-order-fulfillment").handlers_';
    assert.match(
      errorOf(`${steps}.clear(); ${LOAD}.loaders[0]({})`),
      /This release of Medusa has no step adjust-inventory-levels-step in its workflow cancel-order-fulfillment/,
    );
  },

  async "Medusa does not start with its optional workflow engine"(context) {
    if (!context.isAtLeast("2.25")) {
      return "this release has none";
    }
    await assert.rejects(context.start({ MEDUSA_FF_WORKFLOW_ENGINE_V2: "true" }), /has exited/);
    assert.match(context.startLog(), /Turn the feature flag workflow_engine_v2 off/);
  },

  async "Medusa does not start without the module's migrations"(context) {
    await assert.rejects(context.start({ DATABASE_URL: context.unmigratedUrl() }), /has exited/);
    assert.match(context.startLog(), /tables of @holdfast\/medusa are missing or out of date/);
  },
};
