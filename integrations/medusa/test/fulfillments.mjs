import assert from "node:assert/strict";
import { test } from "node:test";
import { assertOk, HoldfastError } from "@holdfast/client";
import { recordClosedOrders } from "../dist/stock/closed.js";
import { compare, repair } from "../dist/stock/compare.js";
import { adjustLevels, checkLevels, readLevels, updateLevels } from "../dist/stock/levels.js";
import { findLevels } from "../dist/stock/links.js";
import { relink } from "../dist/stock/relink.js";
import { beginReceipt } from "../dist/stock/returns.js";
import { newRun } from "../dist/stock/runs.js";
import { DROP_FULFILLMENTS, ADD_FULFILLMENTS } from "../dist/stock/schema.js";
import { settleDue, settleReservations, settleShipments } from "../dist/stock/settle.js";
import { recordShipments } from "../dist/stock/shipments.js";
import { resendUnanswered } from "../dist/stock/unanswered.js";
import { startWorker } from "../dist/stock/worker.js";
import { at, insert, testShop, until } from "./fixture.mjs";

const LEVEL = "TEAPOT@berlin";

/** A shop with teapots in Berlin and the reservation r1. It takes the steps of Medusa's workflows in their order. */
async function shopWithOrder(context, deductAt, stocked, ordered) {
  const shop = await testShop(context, { deductAt });
  const { db, ledger } = shop;
  await shop.addLevel("TEAPOT", stocked);
  await shop.reserve("r1", "TEAPOT", ordered);
  const fulfillments = [];
  const move = (id, units, location, { cause, run, set = "", step = "change" } = {}) => {
    const sql = `update reservation_item set quantity = quantity + ${units} ${set} where id = 'r1'`;
    return shop[step](["r1"], sql, { ...at(location, String(id)), ...cause }, run);
  };
  const stamp = (id, column) => db.query(`update fulfillment set ${column} = now() where id = ?`, String(id));
  /** Adds a fulfillment to Medusa's tables only. */
  const create = async (units, named = "berlin", ships = true, time = undefined, lots = undefined) => {
    const id = fulfillments.push({ units, named }) - 1;
    const metadata = JSON.stringify({ holdfast_shipped_at: time, holdfast_lots: lots });
    await db.query("insert into fulfillment values (?, ?, ?, ?::text::jsonb)", String(id), named, ships, metadata);
    await db.query("insert into fulfillment_item values (?, 'line-r1', 'TEAPOT')", String(id));
    return id;
  };
  return {
    ...shop,
    move,
    stamp,
    create,

    /** Does the work of the background tasks, and returns the stock in Berlin. */
    async settled() {
      await recordShipments(db);
      await settleDue(shop);
      return shop.stock("TEAPOT");
    },

    /** `location` is where Medusa takes the units, and `named` the fulfillment's own location. */
    async fulfill(units, { location = "berlin", named = location, ships, time, lots, ...options } = {}) {
      const id = await create(units, named, ships, time, lots);
      await move(id, -units, location, options).catch(async (error) => {
        await stamp(id, "canceled_at");
        throw error;
      });
      return id;
    },

    async cancel(id) {
      await move(id, fulfillments[id].units, fulfillments[id].named);
      await stamp(id, "canceled_at");
    },

    async ship(id, column = "shipped_at") {
      await stamp(id, column);
      await recordShipments(db);
      await settleDue(shop);
    },

    /** Returns Medusa's [stocked, reserved]. */
    shown: async () => Object.values((await readLevels(shop, await findLevels(db, [LEVEL]))).get(LEVEL)),

    set: (stocked) =>
      db.transaction((inner) =>
        updateLevels(shop, inner, [LEVEL], [{ itemId: "TEAPOT", locationId: "berlin", stocked }]),
      ),

    /** Deducts from the order of r1, as a warehouse system does. */
    async deduct(quantity) {
      assertOk(await ledger.deductLines({ orderId: await shop.orderOf("r1"), lines: [{ sku: "TEAPOT", quantity }] }));
    },

    async feed(onHand) {
      await tick();
      assertOk(await ledger.setStock({ sku: "TEAPOT", onHand, asOf: new Date() }));
      await tick();
    },

    /** Returns the units that were [deducted, returned, adjusted]. */
    async movements() {
      const { rows } = await ledger.listHistory({ sku: "TEAPOT" });
      const total = (kind) => rows.filter(({ op }) => op === kind).reduce((sum, row) => sum + row.onHandChange, 0);
      return ["DEDUCT", "RETURN", "ADJUST"].map((kind) => Math.abs(total(kind)));
    },
  };
}

/** Receives a return of r1's line in Medusa. Returns its compensation. */
async function receiveReturn(shop, units) {
  const { db } = shop;
  await db.query("insert into order_change values ('c', 'return')");
  await db.query(`insert into order_change_action values ('c', 'RECEIVE_RETURN_ITEM', '{"reference_id": "line-r1"}')`);
  const receipt = await beginReceipt(db, "return");
  const adjust = async (change) =>
    adjustLevels(shop, db, await findLevels(db, [LEVEL]), new Map([[LEVEL, change]]), "RETURN", receipt);
  await adjust(units);
  return () => adjust(-units);
}

async function returnInHoldfast({ ledger }, orderId, quantity, fields = {}) {
  assertOk(await ledger.returnOrder({ orderId, lines: [{ sku: "TEAPOT", quantity }], ...fields }));
}

/** Waits for a later millisecond, so that no two events have the same time. */
async function tick() {
  const start = Date.now();
  await until(() => Date.now() > start + 1);
  return new Date().toISOString();
}

test("packed units stay held until they ship, and Medusa does not see them", async (context) => {
  const shop = await shopWithOrder(context, "shipment", 5, 3);
  const [first, second] = [await shop.fulfill(1), await shop.fulfill(2)];
  await shop.feed(5);
  await recordShipments(shop.db);
  await settleDue(shop);
  assert.deepEqual(
    [await shop.stock("TEAPOT"), await shop.shown()],
    [
      [5, 3, 3],
      [2, 0],
    ],
  );
  assert.deepEqual(
    (await compare(shop)).filter(({ kind }) => kind !== "stale-copy"),
    [],
  );
  await shop.ship(second, "delivered_at");
  assert.deepEqual(
    [await shop.stock("TEAPOT"), await shop.shown()],
    [
      [3, 1, 1],
      [2, 0],
    ],
  );

  // The feed has seen this shipment before the module does.
  await shop.stamp(first, "shipped_at");
  await shop.feed(2);
  const stop = startWorker(shop);
  await until(async () => (await shop.stock("TEAPOT"))[1] === 0);
  await stop();
  assert.deepEqual(await shop.stock("TEAPOT"), [2, 0, 0]);
  assert.deepEqual(await shop.db.query("select from holdfast_hold"), []);
});

test("a fulfillment that needs no shipping is deducted at once", async (context) => {
  const shop = await shopWithOrder(context, "shipment", 5, 3);
  await shop.fulfill(3, { ships: false });
  assert.deepEqual(await shop.stock("TEAPOT"), [2, 0, 0]);
});

test("the admin's stocked quantity excludes packed units, also those that have just shipped", async (context) => {
  const shop = await shopWithOrder(context, "shipment", 5, 3);
  const [first] = [await shop.fulfill(1), await shop.fulfill(2)];
  await shop.stamp(first, "shipped_at");
  await tick();
  await shop.set(7);
  await settleDue(shop);
  assert.deepEqual(
    [await shop.stock("TEAPOT"), await shop.shown()],
    [
      [9, 2, 2],
      [7, 0],
    ],
  );
});

test("packed units that a warehouse system has deducted are subtracted once", async (context) => {
  const shop = await shopWithOrder(context, "shipment", 5, 2);
  const fulfillment = await shop.fulfill(2);
  assertOk(await shop.ledger.deductAll({ orderId: await shop.orderOf("r1") }));
  assert.deepEqual(await shop.shown(), [3, 0]);
  await shop.ship(fulfillment);
  assert.deepEqual(await shop.stock("TEAPOT"), [3, 0, 0]);
});

test("a shipment whose units are missing waits for force, and is deducted once", async (context) => {
  const shop = await shopWithOrder(context, "shipment", 2, 2);
  const fulfillment = await shop.fulfill(2);
  await shop.feed(0);
  shop.rights.force = false;
  await shop.ship(fulfillment);
  assert.match(shop.warnings.join(), /refused reservation r1 of SKU TEAPOT: INSUFFICIENT_STOCK/);
  shop.rights.force = true;
  await settleReservations(shop, ["r1"]);
  await shop.ship(fulfillment);
  assert.equal((await shop.ledger.getStock({ sku: "TEAPOT" })).stock.shortfall, 2);
});

for (const deductAt of ["fulfillment", "shipment"]) {
  test(`a fulfillment with its shipping time is not subtracted from a later feed (${deductAt})`, async (context) => {
    const shop = await shopWithOrder(context, deductAt, 10, 2);
    const time = await tick();
    await shop.feed(8);
    for (const invalid of ["yesterday", "2026-01-01T10:00", "2999-01-01T10:00Z"]) {
      await assert.rejects(shop.fulfill(2, { time: invalid }), /must be a past time with a zone/);
    }
    await shop.cancel(await shop.fulfill(2, { time }));
    assert.deepEqual(await shop.stock("TEAPOT"), [8, 2, 2]);
    await shop.fulfill(2, { time });
    assert.deepEqual(await shop.stock("TEAPOT"), [8, 0, 0]);
  });

  for (const force of [true, false]) {
    test(`a cancelled fulfillment keeps its units and is no sale (${deductAt}, force: ${force})`, async (context) => {
      const shop = await shopWithOrder(context, deductAt, 2, 2);
      shop.rights.force = force;
      const fulfillment = await shop.fulfill(2);
      await shop.change(["r2"], insert("r2", "TEAPOT", 2, true));
      await shop.cancel(fulfillment);
      assert.deepEqual(await shop.shown(), [2, 4]);
      await shop.ship(await shop.fulfill(2));
      assert.deepEqual(await shop.movements(), deductAt === "shipment" ? [2, 0, 0] : [4, 2, 0]);
    });
  }

  test(`a cancelled fulfillment is held again when stock is short (${deductAt})`, async (context) => {
    const shop = await shopWithOrder(context, deductAt, 5, 3);
    await shop.reserve("r2", "TEAPOT", 2);
    const fulfillment = await shop.fulfill(3);
    await shop.set(1);
    await shop.cancel(fulfillment);
    assert.deepEqual(await shop.stock("TEAPOT"), [4, 5, 5]);
  });

  test(`the rest of a reservation moves only to a location that has it (${deductAt})`, async (context) => {
    const shop = await shopWithOrder(context, deductAt, 5, 3);
    await shop.addLevel("TEAPOT", 1, "hamburg");
    const fromHamburg = { location: "hamburg", set: ", location_id = 'hamburg'" };
    await shop.ship(await shop.fulfill(1, fromHamburg));
    assert.deepEqual(
      [await shop.stock("TEAPOT"), await shop.stock("TEAPOT", 2)],
      [
        [5, 2, 2],
        [0, 0, 0],
      ],
    );
    assertOk(await shop.ledger.setStock({ sku: "TEAPOT", warehouse: 2, onHand: 2 }));
    await shop.ship(await shop.fulfill(1, fromHamburg));
    assert.deepEqual(
      [await shop.stock("TEAPOT"), await shop.stock("TEAPOT", 2)],
      [
        [5, 0, 0],
        [1, 1, 1],
      ],
    );
  });

  test(`units go back where they came from, whatever location the fulfillment names (${deductAt})`, async (context) => {
    const shop = await shopWithOrder(context, deductAt, 2, 2);
    await shop.addLevel("TEAPOT", 0, "hamburg");
    const both = async () => [await shop.shown(), await shop.stock("TEAPOT", 2)];
    const fulfillment = await shop.fulfill(2, { named: "hamburg" });
    const run = newRun();
    await shop.move(fulfillment, 2, "hamburg", { run, set: ", location_id = 'hamburg'" });
    assert.deepEqual(await both(), [
      [2, 2],
      [0, 0, 0],
    ]);
    await shop.move(fulfillment, -2, "hamburg", { run, cause: { compensates: true } });
    await shop.ship(fulfillment);
    assert.deepEqual(await both(), [
      [0, 0],
      [0, 0, 0],
    ]);
  });
}

test("a past shipment is recorded even from a location without available units", async (context) => {
  const shop = await shopWithOrder(context, "fulfillment", 2, 2);
  await shop.addLevel("TEAPOT", 2, "hamburg");
  await tick();
  const late = { location: "hamburg", time: await tick() };
  await tick();
  assertOk(await shop.ledger.setStock({ sku: "TEAPOT", warehouse: 2, onHand: 0, asOf: new Date() }));
  shop.rights.force = false;
  await assert.rejects(shop.fulfill(2, late), { kind: "insufficient" });
  shop.rights.force = true;
  await shop.fulfill(2, late);
  assert.deepEqual(await shop.stock("TEAPOT"), [2, 0, 0]);
  const { stock } = await shop.ledger.getStock({ sku: "TEAPOT", warehouse: 2 });
  assert.deepEqual([stock.onHand, stock.reserved, stock.shortfall, shop.warnings], [0, 0, 0, []]);
});

test("a fulfillment without a recorded sale is cancelled ahead of backorders", async (context) => {
  const shop = await shopWithOrder(context, "fulfillment", 2, 2);
  const fulfillment = await shop.fulfill(2);
  await shop.db.query("delete from holdfast_parcel");
  await shop.change(["r2"], insert("r2", "TEAPOT", 2, true));
  await shop.cancel(fulfillment);
  assert.equal((await shop.ledger.getOrder({ orderId: await shop.orderOf("r2") })).order.lines[0].backordered, 2);
  assert.deepEqual(await shop.stock("TEAPOT"), [2, 2, 2]);
});

test("a fulfillment and its cancellation that a crash left unsent cancel out", async (context) => {
  const shop = await shopWithOrder(context, "fulfillment", 5, 2);
  const fulfillment = await shop.fulfill(2, { step: "commit" });
  await shop.move(fulfillment, 2, "berlin", { step: "commit" });
  await assert.rejects(settleDue(shop.failing("execute", "unknown")), { kind: "unknown" });
  await settleDue(shop);
  assert.deepEqual(
    [await shop.stock("TEAPOT"), await shop.movements()],
    [
      [5, 2, 2],
      [2, 2, 0],
    ],
  );
});

for (const [before, after] of [
  ["fulfillment", "shipment"],
  ["shipment", "fulfillment"],
]) {
  test(`open fulfillments finish correctly when deductAt changes to ${after}`, async (context) => {
    const shop = await shopWithOrder(context, before, 10, 7);
    const [shipped, cancelled] = [await shop.fulfill(1), await shop.fulfill(2)];
    shop.settings.deductAt = after;
    const later = await shop.fulfill(4);
    for (const step of [() => shop.cancel(cancelled), () => shop.ship(later), () => shop.ship(shipped)]) {
      await step();
      assert.deepEqual(await shop.shown(), [5, 2]);
    }
    assert.deepEqual(await shop.stock("TEAPOT"), [5, 2, 2]);
  });
}

test("a deducted fulfillment that is never shipped does not hide the shipment of another", async (context) => {
  const shop = await shopWithOrder(context, "fulfillment", 5, 4);
  await shop.fulfill(2);
  shop.settings.deductAt = "shipment";
  await shop.ship(await shop.fulfill(2));
  assert.deepEqual(await shop.stock("TEAPOT"), [1, 0, 0]);
});

for (const [end, expected] of [
  ["ship", [8, 0, 0]],
  ["cancel", [10, 2, 2]],
]) {
  test(`of two racing fulfillments, the one that is left keeps the packed units (${end})`, async (context) => {
    const shop = await shopWithOrder(context, "shipment", 10, 2);
    const [winner, loser] = [await shop.create(2), await shop.create(2)];
    await shop.move(winner, -2, "berlin");
    await shop.stamp(loser, "canceled_at");
    assert.deepEqual(await shop.settled(), [10, 2, 2]);
    await shop.feed(10);
    await shop[end](winner);
    assert.deepEqual(await shop.settled(), expected);
  });
}

test("a fulfillment from before the import does not delay the shipment of an equal one", async (context) => {
  const shop = await shopWithOrder(context, "shipment", 10, 2);
  await shop.create(2);
  await shop.cancel(await shop.fulfill(2));
  await shop.ship(await shop.fulfill(2));
  assert.deepEqual(await shop.stock("TEAPOT"), [8, 0, 0]);
});

for (const ordered of [2, 3]) {
  test(`the admin's quantity does not add packed units that a warehouse has deducted (${ordered})`, async (context) => {
    const shop = await shopWithOrder(context, "shipment", 10, ordered);
    const fulfillment = await shop.fulfill(2);
    await shop.deduct(2);
    await shop.set(8);
    await shop.ship(fulfillment);
    assert.deepEqual(await shop.stock("TEAPOT"), [8, ordered - 2, ordered - 2]);
  });
}

for (const cancelled of ["deducted", "packed"]) {
  test(`of a deducted and a packed fulfillment of equal size, the ${cancelled} one is cancelled`, async (context) => {
    const shop = await shopWithOrder(context, "fulfillment", 10, 4);
    const deducted = await shop.fulfill(2);
    shop.settings.deductAt = "shipment";
    const packed = await shop.fulfill(2);
    await shop.cancel(cancelled === "packed" ? packed : deducted);
    assert.deepEqual(await shop.settled(), cancelled === "packed" ? [8, 2, 2] : [10, 4, 4]);
    await shop.ship(cancelled === "packed" ? deducted : packed);
    assert.deepEqual(await shop.stock("TEAPOT"), [8, 2, 2]);
  });
}

test("fulfillments that name different locations share the packed units of one warehouse", async (context) => {
  const shop = await shopWithOrder(context, "shipment", 10, 3);
  await shop.addLevel("TEAPOT", 0, "hamburg");
  const [first, second] = [await shop.fulfill(1), await shop.fulfill(2, { named: "hamburg" })];
  assert.deepEqual(await shop.settled(), [10, 3, 3]);
  await shop.cancel(first);
  assert.deepEqual(await shop.settled(), [10, 3, 3]);
  await shop.ship(second);
  assert.deepEqual(await shop.stock("TEAPOT"), [8, 1, 1]);
});

test("a shipment is deducted in its own warehouse, although another fulfillment names the same", async (context) => {
  const shop = await shopWithOrder(context, "shipment", 5, 2);
  await shop.addLevel("TEAPOT", 1, "hamburg");
  await shop.fulfill(1, { named: "hamburg" });
  await shop.ship(await shop.fulfill(1, { location: "hamburg" }));
  assert.deepEqual(await shop.stock("TEAPOT"), [5, 1, 1]);
  assert.deepEqual(await shop.stock("TEAPOT", 2), [0, 0, 0]);
});

for (const deductAt of ["fulfillment", "shipment"]) {
  test(`a cancellation is refused if its reservation's location lacks the units (${deductAt})`, async (context) => {
    const shop = await shopWithOrder(context, deductAt, 2, 2);
    await shop.addLevel("TEAPOT", 1, "hamburg");
    const fulfillment = await shop.fulfill(1, { location: "hamburg" });
    await shop.reserve("r2", "TEAPOT", 1);
    await assert.rejects(shop.cancel(fulfillment), /Not enough stock available for item TEAPOT at location berlin/);
    assert.deepEqual(await shop.settled(), [2, 2, 2]);
    assert.deepEqual(await shop.stock("TEAPOT", 2), deductAt === "shipment" ? [1, 1, 1] : [0, 0, 0]);
    await shop.set(3);
    await shop.cancel(fulfillment);
    assert.deepEqual(await shop.settled(), [3, 3, 3]);
    assert.deepEqual(await shop.stock("TEAPOT", 2), [1, 0, 0]);
  });
}

test("an order edit does not give packed units to another line", async (context) => {
  const shop = await shopWithOrder(context, "shipment", 3, 3);
  const fulfillment = await shop.fulfill(1);
  const run = newRun();
  await shop.change(["r1"], "update reservation_item set deleted_at = now()", { replaces: true }, run);
  await shop.change(["r2"], insert("r2", "TEAPOT", 2), { replaces: true }, run);
  assert.notEqual(await shop.orderOf("r2"), await shop.orderOf("r1"));
  await shop.ship(fulfillment);
  assert.deepEqual(await shop.stock("TEAPOT"), [2, 2, 2]);
});

test("a return goes to the order that sold it, and the rest is an adjustment", async (context) => {
  const shop = await shopWithOrder(context, "shipment", 5, 3);
  await shop.reserve("r2", "TEAPOT", 2);
  await shop.update("r2", "deleted_at = now()", at("berlin"));
  const orderId = await shop.orderOf("r1");
  await shop.stamp(await shop.fulfill(3), "shipped_at");
  for (const line of ["r1", "r2"]) {
    await tick();
    await shop.db.query("insert into order_change values (?, ?)", line, `return-${line}`);
    await shop.db.query(
      `insert into order_change_action values ('${line}', 'RECEIVE_RETURN_ITEM', '{"reference_id": "line-${line}"}')`,
    );
  }
  await settleShipments(shop, ["TEAPOT"]);
  const levels = await findLevels(shop.db, [LEVEL]);
  await shop.create(1); // from before the import
  const receipt = await beginReceipt(shop.db, "return-r1");
  const receive = async (units) =>
    (await adjustLevels(shop, shop.db, levels, new Map([[LEVEL, units]]), "RETURN", receipt)).get(LEVEL);
  assert.deepEqual([(await receive(2)).stocked, await shop.movements()], [2, [5, 2, 0]]);
  await receive(2);
  assert.deepEqual(await shop.movements(), [5, 3, 1]);
  assert.equal((await shop.ledger.getOrder({ orderId })).order.state, "RETURNED");
});

for (const deductAt of ["fulfillment", "shipment"]) {
  test(`of equal fulfillments from two warehouses, the right one is cancelled (${deductAt})`, async (context) => {
    const shop = await shopWithOrder(context, deductAt, 5, 2);
    await shop.addLevel("TEAPOT", 1, "hamburg");
    const fromBerlin = await shop.fulfill(1, { named: "hamburg" });
    const fromHamburg = await shop.fulfill(1, { location: "hamburg" });
    await shop.cancel(fromBerlin);
    await shop.ship(fromHamburg);
    assert.deepEqual(await shop.stock("TEAPOT"), [5, 1, 1]);
    assert.deepEqual(await shop.stock("TEAPOT", 2), [0, 0, 0]);
  });

  test(`a fulfillment gives its units back only once (${deductAt})`, async (context) => {
    const shop = await shopWithOrder(context, deductAt, 5, 2);
    // The second one is from before the import.
    for (const fulfillment of [await shop.fulfill(2), await shop.create(1)]) {
      await shop.cancel(fulfillment);
      await assert.rejects(shop.cancel(fulfillment), /Another request has cancelled fulfillment/);
    }
    assert.deepEqual(await shop.settled(), [6, 3, 3]);
  });

  test(`a failed fulfillment does not take back the units of a later one (${deductAt})`, async (context) => {
    const shop = await shopWithOrder(context, deductAt, 5, 3);
    const run = newRun();
    const [failed, later] = [await shop.fulfill(1, { run }), await shop.fulfill(1)];
    // Medusa restores the quantity that it read before both.
    await shop.move(failed, 2, "berlin", { run, cause: { compensates: true } });
    await shop.stamp(failed, "canceled_at");
    await shop.ship(later);
    assert.deepEqual(await shop.stock("TEAPOT"), [4, 2, 2]);
    assert.deepEqual(await shop.db.query("select quantity::float8 from reservation_item"), [{ quantity: 2 }]);
  });
}

test("a cancellation that updates one of a line's two reservations gives back the units of both", async (context) => {
  const shop = await shopWithOrder(context, "fulfillment", 5, 2);
  await shop.change(["r2"], insert("r2", "TEAPOT", 1).replace("line-r2", "line-r1"));
  const fulfillment = await shop.fulfill(1);
  await shop.update("r2", "deleted_at = now()", at("berlin", String(fulfillment)));
  await shop.cancel(fulfillment);
  assert.deepEqual(await shop.settled(), [5, 2, 2]);
});

test("a cancellation has the shipping time of its own fulfillment", async (context) => {
  const shop = await shopWithOrder(context, "fulfillment", 10, 4);
  const time = await tick();
  await shop.feed(8);
  const late = await shop.fulfill(2, { time });
  await shop.fulfill(2);
  await shop.cancel(late);
  assert.deepEqual(await shop.settled(), [6, 2, 2]);
});

test("shipments that wait together keep their own times, also in a new order", async (context) => {
  const shop = await shopWithOrder(context, "shipment", 10, 7);
  await shop.ship(await shop.fulfill(4));
  const [unseen, seen] = [await shop.fulfill(1), await shop.fulfill(2)];
  await shop.stamp(seen, "shipped_at");
  await shop.feed(4);
  await shop.stamp(unseen, "shipped_at");
  assertOk(await shop.ledger.releaseAll({ orderId: await shop.orderOf("r1") }));
  assert.deepEqual(await shop.settled(), [3, 0, 0]);
});

test("the admin shows the same quantities whoever deducts fulfilled units, and when", async (context) => {
  const shop = await shopWithOrder(context, "shipment", 10, 4);
  await shop.reserve("r2", "TEAPOT", 3);
  const fulfillment = await shop.fulfill(4);
  for (const step of [
    () => shop.deduct(1),
    () => shop.deduct(2),
    () => shop.set(6),
    () => tick().then(() => shop.stamp(fulfillment, "shipped_at")),
    () => recordShipments(shop.db),
    () => settleDue(shop),
  ]) {
    await step();
    assert.deepEqual(await shop.shown(), [6, 3], String(step));
  }
});

for (const returned of [0, 2]) {
  test(`cancelled units that a warehouse has deducted are held again (${returned} returned)`, async (context) => {
    const shop = await shopWithOrder(context, "shipment", 10, 3);
    const fulfillment = await shop.fulfill(3);
    await shop.deduct(2);
    if (returned > 0) {
      const lines = [{ sku: "TEAPOT", quantity: returned }];
      assertOk(await shop.ledger.returnOrder({ orderId: await shop.orderOf("r1"), lines }));
    }
    await shop.cancel(fulfillment);
    assert.deepEqual(await shop.stock("TEAPOT"), [10, 3, 3]);
    await shop.ship(await shop.fulfill(3));
    assert.deepEqual(await shop.stock("TEAPOT"), [7, 0, 0]);
  });
}

for (const [end, expected] of [
  ["ship", [7, 0, 0]],
  ["cancel", [10, 3, 3]],
]) {
  for (const deducted of [0, 2, 3]) {
    test(`a purged order keeps the ${deducted} of 3 units that a warehouse has deducted (${end})`, async (context) => {
      const shop = await shopWithOrder(context, "shipment", 10, 3);
      await shop.reserve("r2", "TEAPOT", 4);
      const [fulfillment, orderId] = [await shop.fulfill(3), await shop.orderOf("r1")];
      if (deducted > 0) {
        await shop.deduct(deducted);
      }
      if (deducted < 3) {
        assertOk(await shop.ledger.releaseAll({ orderId }));
      }
      await recordClosedOrders(shop);
      shop.purged.add(orderId);
      await recordClosedOrders(shop);
      assert.equal((await shop.shown())[0], 7);
      await shop.update("r2", "deleted_at = now()");
      await shop[end](fulfillment);
      assert.deepEqual([await shop.settled(), shop.warnings], [expected, []]);
    });
  }
}

test("the worker records a deducted order, so that it can be fulfilled after its purge", async (context) => {
  const shop = await shopWithOrder(context, "fulfillment", 10, 3);
  await shop.deduct(3);
  const stop = startWorker(shop);
  await until(async () => (await shop.db.query("select from holdfast_hold where closed_deducted = 3")).length > 0);
  await stop();
  shop.purged.add(await shop.orderOf("r1"));
  assert.deepEqual(await compare(shop), []);
  await shop.fulfill(3);
  assert.deepEqual(await shop.settled(), [7, 0, 0]);
});

for (const quantity of [1, 3]) {
  test(`a cancellation does not add the ${quantity} of 3 units that were returned in Holdfast`, async (context) => {
    const shop = await shopWithOrder(context, "fulfillment", 10, 3);
    await shop.cancel(await shop.fulfill(3));
    const request = { orderId: await shop.orderOf("r1"), lines: [{ sku: "TEAPOT", quantity }] };
    const fulfillment = await shop.fulfill(3);
    assertOk(await shop.ledger.returnOrder(request));
    await shop.cancel(fulfillment);
    assert.notEqual((await shop.ledger.returnOrder(request)).verdict, "OK");
    assert.deepEqual(await shop.settled(), [10, 3, 3]);
    assert.deepEqual(await shop.movements(), [6, 6, 0]);
  });
}

test("a return of units from before the import does not reduce a cancellation", async (context) => {
  const shop = await shopWithOrder(context, "fulfillment", 10, 2);
  const fulfillment = await shop.fulfill(2);
  await shop.create(1);
  await receiveReturn(shop, 1);
  await shop.cancel(fulfillment);
  assert.deepEqual(await shop.settled(), [11, 2, 2]);
});

test("a return that may belong to another fulfillment does not reduce a cancellation", async (context) => {
  const shop = await shopWithOrder(context, "fulfillment", 10, 2);
  const orderId = await shop.orderOf("r1");
  await shop.update("r1", "quantity = 4");
  const fulfillment = await shop.fulfill(2);
  await shop.ship(await shop.fulfill(2));
  assertOk(await shop.ledger.returnOrder({ orderId, lines: [{ sku: "TEAPOT", quantity: 2 }] }));
  await shop.cancel(fulfillment);
  assert.deepEqual(await shop.settled(), [10, 2, 2]);
});

test("the check of a fulfillment's levels reads no orders", async (context) => {
  const shop = await shopWithOrder(context, "shipment", 10, 4);
  await shop.fulfill(4);
  const check = async () => checkLevels(shop.failing("getOrder", "notExecuted"), await findLevels(shop.db, [LEVEL]));
  await check();
  await shop.db.query("update holdfast_level set sku = 'POT'");
  await assert.rejects(check(), /Holdfast has no SKU POT/);
});

test("a level that has not changed is read without its orders", async (context) => {
  const shop = await shopWithOrder(context, "shipment", 10, 4);
  await shop.fulfill(4);
  await shop.shown();
  const levels = await readLevels(shop.failing("getOrder", "notExecuted"), await findLevels(shop.db, [LEVEL]));
  assert.deepEqual(levels.get(LEVEL), { stocked: 6, reserved: 0 });
});

test("the admin's quantity is not lowered by a Deduct that a crash left unsent", async (context) => {
  const shop = await shopWithOrder(context, "fulfillment", 10, 2);
  await shop.fulfill(2, { step: "commit" });
  await shop.set(8);
  assert.deepEqual(await shop.settled(), [8, 0, 0]);
});

test("the admin's quantity does not put back units that a warehouse deducts at that moment", async (context) => {
  const shop = await shopWithOrder(context, "shipment", 10, 2);
  await shop.fulfill(2);
  let deduction;
  const execute = async (request) => {
    await (deduction ??= shop.deduct(2));
    return shop.ledger.execute(request);
  };
  const ledger = new Proxy(shop.ledger, { get: (target, name) => (name === "execute" ? execute : target[name]) });
  await updateLevels({ ...shop, ledger }, shop.db, [LEVEL], [{ itemId: "TEAPOT", locationId: "berlin", stocked: 8 }]);
  assert.deepEqual(await shop.stock("TEAPOT"), [8, 0, 0]);
});

/** Renames the teapot to POT, which has these quantities in Berlin and Hamburg. */
async function rename(shop, ...quantities) {
  for (const [index, onHand] of quantities.entries()) {
    assertOk(await shop.ledger.setStock({ sku: "POT", warehouse: index + 1, onHand }));
  }
  await shop.db.query("update inventory_item set sku = 'POT'");
  await relink(shop, ["TEAPOT"]);
  await tick();
}

test("units that a warehouse has deducted are not deducted again after a relink", async (context) => {
  const shop = await shopWithOrder(context, "shipment", 10, 3);
  const fulfillment = await shop.fulfill(3);
  await shop.deduct(2);
  await rename(shop, 8);
  await shop.ship(fulfillment);
  assert.deepEqual(await shop.stock("POT"), [7, 0, 0]);
});

test("cancelled units go back to their warehouse after a relink", async (context) => {
  const shop = await shopWithOrder(context, "fulfillment", 10, 2);
  await shop.addLevel("TEAPOT", 0, "hamburg");
  const fulfillment = await shop.fulfill(2, { named: "hamburg" });
  await rename(shop, 8, 0);
  await shop.cancel(fulfillment);
  assert.deepEqual(await shop.stock("POT"), [10, 2, 2]);
  assert.deepEqual(await shop.stock("POT", 2), [0, 0, 0]);
});

test("reverting the migration deducts the packed units", async (context) => {
  const shop = await shopWithOrder(context, "shipment", 5, 3);
  await shop.fulfill(2);
  for (const statement of [...DROP_FULFILLMENTS, ...ADD_FULFILLMENTS]) {
    await shop.db.query(statement);
  }
  await settleDue(shop);
  assert.deepEqual(await shop.stock("TEAPOT"), [3, 1, 1]);
});

/** Returns the shop with one method of its client replaced. */
function replacing(shop, method, replacement) {
  const get = (target, name) => (name === method ? replacement : target[name]);
  return { ...shop, ledger: new Proxy(shop.ledger, { get }) };
}

/** Purges the order of r1 as if Medusa had been stopped for two days. */
async function purgeUnseen(shop) {
  shop.purged.add(await shop.orderOf("r1"));
  await shop.db.query("update holdfast_hold set created_at = now() - interval '2 days'");
}

for (const [end, expected] of [
  ["ship", [6, 0, 0]],
  ["cancel", [9, 3, 3]],
]) {
  test(`the history tells what an order that was purged unseen has deducted (${end})`, async (context) => {
    const shop = await shopWithOrder(context, "shipment", 10, 3);
    const fulfillment = await shop.fulfill(3);
    assertOk(await shop.ledger.deductNow({ orderId: "till", lines: [{ sku: "TEAPOT", quantity: 1 }] }));
    await shop.deduct(3);
    await purgeUnseen(shop);
    await shop[end](fulfillment);
    assert.deepEqual([await shop.settled(), shop.warnings], [expected, []]);
  });
}

test("the history of a purged order is read once, to its last page, and a gap is reported", async (context) => {
  const shop = await shopWithOrder(context, "fulfillment", 10, 3);
  await shop.deduct(3);
  await purgeUnseen(shop);
  const listHistory = async (request) => ({
    ...(await shop.ledger.listHistory({ ...request, pageSize: 1 })),
    incompleteUntil: new Date(),
  });
  await recordClosedOrders(replacing(shop, "listHistory", listHistory));
  assert.match(shop.warnings.join(), /may be deducted twice. Count SKU TEAPOT in warehouse 1/);
  await recordClosedOrders(shop.failing("listHistory", "notExecuted"));
  await shop.fulfill(3);
  assert.deepEqual(await shop.settled(), [7, 0, 0]);
});

for (const returned of [0, 1]) {
  for (const deducted of [2, 3]) {
    test(`${deducted} deducted units are cancelled after a relink (${returned} returned)`, async (context) => {
      const shop = await shopWithOrder(context, "shipment", 10, 3);
      const fulfillment = await shop.fulfill(3);
      await shop.deduct(deducted);
      if (returned > 0) {
        await returnInHoldfast(shop, await shop.orderOf("r1"), returned);
      }
      await rename(shop, 10 - deducted + returned);
      await shop.cancel(fulfillment);
      assert.deepEqual(await shop.stock("POT"), [10, 3, 3]);
      await shop.ship(await shop.fulfill(3));
      assert.deepEqual(await shop.stock("POT"), [7, 0, 0]);
    });
  }

  test(`cancelled units go back to the released orders that deducted them (${returned} returned)`, async (context) => {
    const shop = await shopWithOrder(context, "shipment", 10, 4);
    const [fulfillment, first] = [await shop.fulfill(4), await shop.orderOf("r1")];
    for (const units of [2, 1]) {
      await shop.deduct(units);
      assertOk(await shop.ledger.releaseAll({ orderId: await shop.orderOf("r1") }));
      await repair(shop, await compare(shop));
    }
    if (returned > 0) {
      await returnInHoldfast(shop, first, returned);
    }
    await shop.cancel(fulfillment);
    assert.deepEqual(await shop.settled(), [10, 4, 4]);
    assert.deepEqual(await shop.movements(), [3, 3, 0]);
  });
}

test("a cancellation skips returned units although the line has another fulfillment and a return", async (context) => {
  const shop = await shopWithOrder(context, "fulfillment", 10, 3);
  const orderId = await shop.orderOf("r1");
  await shop.ship(await shop.fulfill(1));
  const fulfillment = await shop.fulfill(2);
  await receiveReturn(shop, 1);
  await returnInHoldfast(shop, orderId, 2);
  await shop.cancel(fulfillment);
  assert.deepEqual(await shop.settled(), [10, 2, 2]);
});

test("a cancellation skips the returned units of a fulfillment that two orders have sold", async (context) => {
  const shop = await shopWithOrder(context, "fulfillment", 10, 2);
  const orderId = await shop.orderOf("r1");
  await shop.update("r1", "quantity = 4");
  const fulfillment = await shop.fulfill(4);
  await returnInHoldfast(shop, orderId, 2);
  await shop.cancel(fulfillment);
  assert.deepEqual(await shop.settled(), [10, 4, 4]);
});

for (const returned of [1, 3]) {
  test(`a received return skips the ${returned} of 3 units that were returned in Holdfast`, async (context) => {
    const shop = await shopWithOrder(context, "fulfillment", 10, 3);
    const orderId = await shop.orderOf("r1");
    await shop.ship(await shop.fulfill(3));
    await returnInHoldfast(shop, orderId, returned);
    const compensate = await receiveReturn(shop, 3);
    assert.deepEqual(await shop.settled(), [10, 0, 0]);
    assert.match(shop.warnings.join(), new RegExp(`already has ${returned} of the 3 units`));
    await compensate();
    assert.deepEqual(await shop.settled(), [7 + returned, 0, 0]);
  });
}

test("a return whose first receipt failed is not taken for a duplicate", async (context) => {
  const shop = await shopWithOrder(context, "fulfillment", 10, 3);
  await shop.ship(await shop.fulfill(3));
  const compensate = await receiveReturn(shop, 3);
  await compensate();
  await receiveReturn(shop, 3);
  assert.deepEqual(await shop.settled(), [10, 0, 0]);
});

test("a return of units that a warehouse has reshipped is not taken for a duplicate", async (context) => {
  const shop = await shopWithOrder(context, "fulfillment", 10, 3);
  const orderId = await shop.orderOf("r1");
  await shop.ship(await shop.fulfill(3));
  await returnInHoldfast(shop, orderId, 3, { holdAgain: "reship" });
  assertOk(await shop.ledger.deductAll({ orderId: "reship" }));
  await receiveReturn(shop, 3);
  assert.deepEqual(await shop.settled(), [10, 0, 0]);
});

const loseRequest = () => Promise.reject(new HoldfastError("unknown", "timeout", { mayHaveBeenExecuted: true }));

for (const lost of ["request", "reply"]) {
  test(`a received return is added once if the ${lost} is lost`, async (context) => {
    const shop = await shopWithOrder(context, "fulfillment", 10, 3);
    await shop.ship(await shop.fulfill(3));
    const losing = lost === "reply" ? shop.failing("execute", "unknown") : replacing(shop, "execute", loseRequest);
    await receiveReturn(losing, 1);
    await assert.rejects(resendUnanswered(losing), { kind: "unknown" });
    const stop = startWorker(shop);
    await until(async () => (await shop.db.query("select from holdfast_unanswered")).length === 0);
    await stop();
    assert.deepEqual(await shop.settled(), [8, 0, 0]);
    assert.doesNotMatch(shop.warnings.join(), /refused/);
  });
}

test("an unanswered return is not added to a feed that has seen its units", async (context) => {
  const shop = await shopWithOrder(context, "fulfillment", 10, 3);
  await shop.ship(await shop.fulfill(3));
  await shop.create(1); // from before the import, so that one unit is an adjustment
  await receiveReturn(replacing(shop, "execute", loseRequest), 4);
  await shop.feed(11);
  await resendUnanswered(shop);
  assert.deepEqual(await shop.settled(), [11, 0, 0]);
  assert.deepEqual(await shop.movements(), [3, 3, 1]);
});

test("an unanswered return that is too old to send again is reported", async (context) => {
  const shop = await shopWithOrder(context, "fulfillment", 10, 3);
  await shop.ship(await shop.fulfill(3));
  await receiveReturn(replacing(shop, "execute", loseRequest), 1);
  await shop.db.query("update holdfast_unanswered set requested_at = now() - interval '2 days'");
  await resendUnanswered(shop);
  assert.match(shop.warnings.at(-1), /REQUEST_EXPIRED.*book it in Holdfast.*TEAPOT/);
  assert.deepEqual(await shop.settled(), [7, 0, 0]);
});

for (const counted of [false, true]) {
  test(`the repair deducts the fulfilled units of an orphan once (counted: ${counted})`, async (context) => {
    const shop = await shopWithOrder(context, "fulfillment", 10, 4);
    await shop.fulfill(1);
    await tick();
    // The ledger is restored to this point: it lacks the second fulfillment, and the release of the rest.
    await shop.fulfill(2, { step: "commit" });
    await shop.db.query("delete from reservation_item");
    await shop.db.query("delete from holdfast_hold");
    if (counted) {
      await shop.feed(7);
    }
    await repair(shop, await compare(shop));
    assert.deepEqual([await shop.settled(), shop.warnings], [[7, 0, 0], []]);
  });
}

test("the history is not read for a missing order that was checked lately", async (context) => {
  const shop = await shopWithOrder(context, "fulfillment", 10, 3);
  await purgeUnseen(shop);
  await recordClosedOrders(shop);
  await assert.doesNotReject(recordClosedOrders(shop.failing("listHistory", "notExecuted")));
});

test("a cancellation skips packed units that were returned, whatever other orders have sold", async (context) => {
  const shop = await shopWithOrder(context, "shipment", 10, 2);
  await shop.update("r1", "quantity = 4");
  await shop.ship(await shop.fulfill(2));
  const fulfillment = await shop.fulfill(2);
  await shop.deduct(2);
  await returnInHoldfast(shop, await shop.orderOf("r1"), 2);
  await shop.cancel(fulfillment);
  assert.deepEqual(await shop.settled(), [8, 2, 2]);
});

/** 4 teapots are of lot L1 and 3 of L2, and r1 has reserved 5. */
async function shopWithLots(context, deductAt) {
  const shop = await shopWithOrder(context, deductAt, 7, 5);
  const sku = "TEAPOT";
  const lots = [
    { lot: "L1", quantity: 4, expires: "2045-03-31" },
    { lot: "L2", quantity: 3, expires: "2045-04-30" },
  ];
  assertOk(await shop.ledger.setStock({ sku, onHand: 7, lots }));
  return {
    ...shop,
    recall: async () => assertOk(await shop.ledger.blockLot({ sku, lot: "L1" })),
    lots: async () =>
      Object.fromEntries((await shop.ledger.listLotStock({ sku })).rows.map((row) => [row.lot, row.quantity])),
  };
}

const requireLots = async ({ ledger }) => assertOk(await ledger.setPolicy({ sku: "TEAPOT", lotsRequired: true }));

for (const deductAt of ["fulfillment", "shipment"]) {
  test(`${deductAt}: expired and pinned units are not fulfilled`, async (context) => {
    const shop = await shopWithLots(context, deductAt);
    const lines = [{ sku: "TEAPOT", quantity: 1 }];
    assertOk(await shop.ledger.reserve({ orderId: "pin", lines, lots: [{ lot: "L2" }] }));
    assertOk(await shop.ledger.putLot({ sku: "TEAPOT", lot: "L1", expires: "2020-01-01" }));
    await assert.rejects(shop.fulfill(3), /only 2 can ship/);
    await assert.rejects(shop.fulfill(1, { lots: { TEAPOT: { L1: 1 } } }), /only 0 of lot L1/);
    await shop.ship(await shop.fulfill(2));
    assert.deepEqual([await shop.lots(), shop.warnings], [{ L1: 4, L2: 1 }, []]);
  });

  test(`${deductAt}: a fulfillment names the required lots of all its holds`, async (context) => {
    const shop = await shopWithLots(context, deductAt);
    await shop.update("r1", "quantity = 6");
    await requireLots(shop);
    await assert.rejects(shop.fulfill(6), /name the lot of every unit/);
    await assert.rejects(shop.fulfill(6, { lots: { TEAPOT: { L1: 3, L2: 2 } } }), /name the lot of every unit/);
    await assert.rejects(shop.fulfill(6, { lots: { TEAPOT: "L1" } }), /must have the form/);
    await shop.ship(await shop.fulfill(6, { lots: { TEAPOT: { L1: 3, L2: 3 } } }));
    assert.deepEqual([await shop.lots(), shop.warnings], [{ L1: 1 }, []]);
  });
}

test("a parcel that ships despite a recall is recorded, logged and listed", async (context) => {
  const shop = await shopWithLots(context, "shipment");
  await shop.db.query("insert into order_item values ('line-r1', 'order_1')");
  const id = await shop.fulfill(5);
  await shop.recall();
  await tick();
  await shop.ship(id);
  assert.deepEqual(await shop.lots(), { L1: 2 });
  assert.match(shop.warnings.join(), /recorded by force/);
  assert.match((await compare(shop)).find(({ kind }) => kind === "blocked-sale").message, /order_1 .* lot L1/);
});

for (const force of [true, false]) {
  test(`units come back after lots have become required, ${force ? "with" : "without"} force`, async (context) => {
    const shop = await shopWithOrder(context, "fulfillment", 5, 3);
    shop.rights.force = force;
    const id = await shop.fulfill(2);
    await shop.ship(await shop.fulfill(1));
    await requireLots(shop);
    await shop.cancel(id);
    await receiveReturn(shop, 1);
    assert.deepEqual(await shop.settled(), [5, 2, 2]);
    assert.equal((await shop.ledger.getStock({ sku: "TEAPOT" })).stock.lotsRequired, true);
  });
}

test("a quota turns backorders off, and the other units sell", async (context) => {
  const shop = await testShop(context);
  await shop.addLevel("TEAPOT", 10);
  assertOk(await shop.ledger.putQuota({ sku: "TEAPOT", channel: "app", quantity: 6 }));
  await shop.change(["r1"], insert("r1", "TEAPOT", 4, true));
  await assert.rejects(shop.change(["r2"], insert("r2", "TEAPOT", 1, true)), /Not enough stock/);
});
