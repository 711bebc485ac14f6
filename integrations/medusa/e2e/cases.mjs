/** The cases. Each may return a note. `holdfast` is undefined for plain Medusa. */
import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import { Api } from "./api.mjs";
import { until } from "./servers.mjs";

/**
 * A row in `gate` stops the commit of an item's new reservations until its verdict is "commit" or "fail". A trigger on
 * another table passes the name of the column to compare.
 */
export const GATES = `
  create table gate (item text primary key, verdict text);
  create function wait_at_gate() returns trigger language plpgsql as $$
  declare subject text := to_jsonb(new) ->> coalesce(tg_argv[0], 'inventory_item_id');
  begin
    while exists (select from gate where item = subject and verdict is null) loop
      perform pg_sleep(0.1);
    end loop;
    if exists (select from gate where item = subject and verdict = 'fail') then
      raise 'the test fails this commit';
    end if;
    return null;
  end $$;
  create constraint trigger gate after insert on reservation_item initially deferred
    for each row execute function wait_at_gate()`;

export const closeGate = (sql, { item }) => sql(`insert into gate values ('${item}', null)`);
export const openGate = (sql, { item }, verdict) =>
  sql(`update gate set verdict = '${verdict}' where item = '${item}'`);
export const waitAtGate = (sql, count) =>
  until("the commit", () => Number(sql("select count(*) from pg_stat_activity where wait_event = 'PgSleep'")) >= count);
export const ordersOf = (sql, { id }) =>
  Number(
    sql(`select count(distinct o.id) from "order" o join order_item i on i.order_id = o.id
         join order_line_item l on l.id = i.item_id where l.product_id = '${id}' and o.deleted_at is null`),
  );

/** Checks [stocked, reserved] at each location, in Medusa's API and in Holdfast, which also has the packed units. */
export async function expectLevels({ api, holdfast, sql }, product, ...expected) {
  const actual = await api.levels(product);
  assert.deepEqual(actual, expected, `levels are ${JSON.stringify(actual)}, not ${JSON.stringify(expected)}`);
  for (const [index, level] of holdfast ? expected.entries() : []) {
    const warehouse = String(index + 1);
    const { stock } = holdfast.command("stock", "get", product.sku, "--warehouse", warehouse);
    const packed = sql(
      `select sum(packed) from holdfast_hold where sku = '${product.sku}' and warehouse = ${warehouse}`,
    );
    const inHoldfast = level.map((units) => units + Number(packed));
    assert.deepEqual([stock.on_hand, stock.reserved + (stock.backordered ?? 0)], inHoldfast);
  }
}

const waitForLevels = ({ api }, product, expected) =>
  until(`the level ${expected}`, async () => isDeepStrictEqual(await api.levels(product), [expected]));

export const CASES = {
  async "an order from before the move is fulfilled"(context) {
    const { product, order } = context.existing;
    if (context.imported) {
      // The level with a fractional quantity, and its reservation.
      const { stdout, stderr } = context.imported;
      assert.match(stdout, /^not-imported .*whole number\nreservation .*\nDifferences: 2$/m, stdout + stderr);
    }
    await expectLevels(context, product, [5, 2]);
    await context.api.fulfill(order, 2);
    await expectLevels(context, product, [3, 0]);
  },

  async "fulfillments from before the move are cancelled and shipped"(context) {
    const { product, order, fulfillments } = context.existing.packed;
    await expectLevels(context, product, [3, 0]);
    await context.api.cancelFulfillment(order, fulfillments[0]);
    await expectLevels(context, product, [4, 1]);
    await context.api.shipAndReturn(order, fulfillments[1], 2);
    await expectLevels(context, product, [6, 1]);
  },

  async "the last unit is sold, fulfilled and returned"(context) {
    const { api, holdfast } = context;
    const product = await api.product([1]);
    const [cart, late] = [await api.cart(product), await api.cart(product)];
    await expectLevels(context, product, [1, 0]);
    const { order } = await api.complete(cart);
    await expectLevels(context, product, [1, 1]);
    assert.equal((await api.complete(late)).status, 400);
    await assert.rejects(api.cart(product), /required inventory/);
    const fulfillment = await api.fulfill(order, 1);
    await expectLevels(context, product, [0, 0]);
    await api.shipAndReturn(order, fulfillment, 1);
    await expectLevels(context, product, [1, 0]);
    if (holdfast) {
      const rows = holdfast.list("stock", "history", product.sku);
      const history = rows.map(({ op, reason }) => (op === "ADJUST" ? reason : op));
      assert.deepEqual(history.sort(), ["CONFIRM", "DEDUCT", "RESERVE", "RETURN", "SET"]);
    }
  },

  async "an order and its fulfillments are cancelled"(context) {
    const { api } = context;
    const product = await api.product([3]);
    const order = await api.buy(product, 3);
    const first = await api.fulfill(order, 1);
    await expectLevels(context, product, [2, 2]);
    const second = await api.fulfill(order, 2);
    await expectLevels(context, product, [0, 0]);
    await api.post(`/admin/orders/${order.id}/fulfillments/${second}/cancel`);
    await expectLevels(context, product, [2, 2]);
    await api.post(`/admin/orders/${order.id}/fulfillments/${first}/cancel`);
    await expectLevels(context, product, [3, 3]);
    await api.post(`/admin/orders/${order.id}/cancel`);
    await expectLevels(context, product, [3, 0]);
  },

  async "a payment fails, and the next one succeeds"(context) {
    const { api, sql } = context;
    const product = await api.product([1]);
    const cart = await api.cart(product, 1, "decline");
    assert.equal((await api.complete(cart)).order, undefined);
    await expectLevels(context, product, [1, 0]);
    assert.equal(ordersOf(sql, product), 0);
    await api.pay(cart, "accept");
    assert.ok((await api.complete(cart)).order);
    await expectLevels(context, product, [1, 1]);
  },

  async "a failed fulfillment restores its reservation"(context) {
    const { api, sql } = context;
    const product = await api.product([2]);
    const order = await api.buy(product, 2);
    sql(`alter table order_fulfillment add constraint refuse check (order_id <> '${order.id}')`);
    for (const quantity of [1, 2]) {
      await assert.rejects(api.fulfill(order, quantity));
      await expectLevels(context, product, [2, 2]);
    }
    sql("alter table order_fulfillment drop constraint refuse");
    await api.fulfill(order, 2);
    await expectLevels(context, product, [0, 0]);
  },

  async "an order is fulfilled from another location"(context) {
    const { api } = context;
    const product = await api.product([2, 0]);
    const order = await api.buy(product, 2);
    const location = api.store.locations[1];
    await api.post(`/admin/inventory-items/${product.item}/location-levels/${location}`, { stocked_quantity: 2 });
    await api.fulfill(order, 2, { location_id: location });
    await expectLevels(context, product, [2, 0], [0, 0]);
  },

  async "an order is edited"(context) {
    const { api } = context;
    const product = await api.product([3]);
    const order = await api.buy(product, 1);
    await api.edit(order, 3);
    await expectLevels(context, product, [3, 3]);
  },

  async "a second edit fails, and the order keeps its units"(context) {
    const { api, holdfast } = context;
    const product = await api.product([3]);
    const order = await api.buy(product, 3);
    const orderIds = () => holdfast?.list("order", "list", "--confirmed", "--sku", product.sku).map((o) => o.order_id);
    const before = orderIds();
    await api.edit(order, 2);
    await expectLevels(context, product, [3, 2]);
    await assert.rejects(api.edit(order, 4), /confirm: 400 Not enough stock/);
    await expectLevels(context, product, [3, 2]);
    assert.equal((await api.reservations(product)).length, 1);
    assert.deepEqual(orderIds(), before);
  },

  async "the same fulfillment is requested twice at once"(context) {
    const { api, second, sql } = context;
    const product = await api.product([2]);
    const order = await api.buy(product, 2);
    // Both requests read the reservation before either can delete it.
    sql(`create constraint trigger update_gate after update on reservation_item initially deferred
         for each row execute function wait_at_gate()`);
    closeGate(sql, product);
    const requests = Promise.allSettled([api, second].map((server) => server.fulfill(order, 2)));
    await waitAtGate(sql, 1);
    const fulfillments = `select count(*) from fulfillment_item where inventory_item_id = '${product.item}'`;
    await until("the second fulfillment", () => sql(fulfillments) === "2");
    openGate(sql, product, "commit");
    const done = (await requests).filter(({ status }) => status === "fulfilled").length;
    sql("drop trigger update_gate on reservation_item");
    assert.ok(done < 2, "both requests succeeded");
    await expectLevels(context, product, done === 1 ? [0, 0] : [2, 2]);
    return `${done} succeeded`;
  },

  async "the same fulfillment is cancelled twice at once"(context) {
    const { api, second, sql } = context;
    const product = await api.product([2]);
    const order = await api.buy(product, 2);
    const fulfillment = await api.fulfill(order, 2);
    closeGate(sql, product);
    const requests = Promise.allSettled([api, second].map((server) => server.cancelFulfillment(order, fulfillment)));
    await waitAtGate(sql, 1);
    const waiting = "select count(*) from pg_stat_activity where wait_event_type = 'Lock' or wait_event = 'PgSleep'";
    await until("the second cancellation", () => Number(sql(waiting)) >= 2).finally(() =>
      openGate(sql, product, "commit"),
    );
    const done = (await requests).filter(({ status }) => status === "fulfilled").length;
    await expectLevels(context, product, done > 0 ? [2, 2] : [0, 0]);
    return `${done} succeeded`;
  },

  async "a kit is sold, fulfilled in parts and returned"(context) {
    const { api } = context;
    const cups = await api.product([5]);
    const set = await api.product([3], { kit: [{ inventory_item_id: cups.item, required_quantity: 2 }] });
    const expectKit = async (ofSet, ofCups) => {
      await expectLevels(context, set, ofSet);
      await expectLevels(context, cups, ofCups);
    };
    const order = await api.buy(set, 2);
    await expectKit([3, 2], [5, 4]);
    const cancelled = await api.fulfill(order, 1);
    await expectKit([2, 1], [3, 2]);
    await api.post(`/admin/orders/${order.id}/fulfillments/${cancelled}/cancel`);
    await expectKit([3, 2], [5, 4]);
    await api.shipAndReturn(order, await api.fulfill(order, 2), 2);
    await expectKit([3, 0], [5, 0]);
  },

  async "a backorder is fulfilled when its stock arrives"(context) {
    const { api } = context;
    const product = await api.product([1], { backorder: true });
    const order = await api.buy(product, 3);
    await expectLevels(context, product, [1, 3]);
    const level = `/admin/inventory-items/${product.item}/location-levels/${api.store.locations[0]}`;
    await api.post(level, { stocked_quantity: 4 });
    const covered = () => !context.holdfast?.command("stock", "get", product.sku).stock.backordered;
    await until("the backorder to be covered", covered);
    await api.fulfill(order, 3);
    await expectLevels(context, product, [1, 0]);
  },

  async "a merchant manages reservations and items"(context) {
    const { api } = context;
    const product = await api.product([4, 4]);
    const [here, there] = api.store.locations;
    const fields = { inventory_item_id: product.item, location_id: here, quantity: 2 };
    const path = `/admin/reservations/${(await api.post("/admin/reservations", fields)).reservation.id}`;
    await api.post(path, { quantity: 4 });
    await assert.rejects(api.post(path, { quantity: 5 }), /Not enough stock/);
    await expectLevels(context, product, [4, 4], [4, 0]);
    await assert.rejects(api.call("DELETE", `/admin/inventory-items/${product.item}`), /reservations/);
    await api.call("DELETE", path);
    await api.post(`/admin/inventory-items/${product.item}/location-levels/${there}`, { incoming_quantity: 0 });
    await expectLevels(context, product, [4, 0], [4, 0]);
    await api.call("DELETE", `/admin/inventory-items/${product.item}`);
  },

  async "two lines that share an inventory item are not oversold"(context) {
    const { api } = context;
    const product = await api.product([2], { variants: 2 });
    // The stock falls after the cart is filled, because Medusa 2.25 adds up the lines of a new cart.
    const cart = await api.cart(product);
    await api.setStock(product, 1);
    const { order, code } = await api.complete(cart);
    assert.ok(!order, `sold 2 of 1; the level is ${await api.levels(product)}`);
    assert.equal(code, "insufficient_inventory");
    await expectLevels(context, product, [1, 0]);
  },

  async "two processes race for the last units while the leader is killed"(context) {
    const { api, second, holdfast, sql } = context;
    const [units, buyers] = [3, 10];
    const product = await api.product([units]);
    const carts = [];
    for (let buyer = 0; buyer < buyers; buyer++) {
      const server = buyer % 2 === 0 ? api : second;
      carts.push([server, await server.cart(product)]);
    }
    // The gate keeps the first reservation from committing until a second one waits for it, in the other process
    // unless they share their locks. So the race does not depend on timing, and the leader dies in the middle of it.
    const leader = holdfast?.leader();
    closeGate(sql, product);
    const checkouts = Promise.all(carts.map(([server, cart]) => server.complete(cart)));
    await waitAtGate(sql, 1);
    const waiting = "select count(*) from pg_stat_activity where wait_event_type = 'Lock'";
    const deadline = Date.now() + 3000;
    await until("a second reservation", () => sql(waiting) !== "0" || Date.now() > deadline);
    holdfast?.kill(leader);
    openGate(sql, product, "commit");
    const results = await checkouts;
    const during = results.filter(({ order }) => order).length;
    let sold = during;
    for (const [server, cart] of carts.filter((_, index) => !results[index].order)) {
      await server.pay(cart, "accept");
      sold += (await server.complete(cart)).order ? 1 : 0;
    }
    if (holdfast) {
      assert.notEqual(holdfast.leader(), leader);
      holdfast.restart(leader);
    }
    assert.equal(sold, units, `sold ${sold} of ${units}; the level is ${await api.levels(product)}`);
    assert.equal(ordersOf(sql, product), units);
    await expectLevels(context, product, [units, units]);
    return `${buyers} buyers, ${units} units; ${during} sold in the race and ${sold - during} on a retry`;
  },
};

/** These end the second process, so they come last. */
export const CRASH_CASES = {
  async "a process that is killed in mid-checkout leaves nothing held"(context) {
    const { api, second, sql } = context;
    const products = {};
    for (const point of ["before the commit", "after the commit", "during the payment"]) {
      products[point] = await api.product([1]);
    }
    const [uncommitted, committed, paying] = Object.values(products);
    const paid = await api.product([1]);
    await second.buy(paid);
    closeGate(sql, uncommitted);
    closeGate(sql, committed);
    const carts = [await api.cart(uncommitted), await api.cart(committed), await api.cart(paying, 1, "hang")];
    const checkouts = Promise.allSettled(carts.map((cart) => second.complete(cart)));
    await waitAtGate(sql, 2);
    await until("the reservation", async () => (await api.reservations(paying)).length === 1);
    await expectLevels(context, uncommitted, [1, context.holdfast ? 1 : 0]);
    await context.killSecond();
    await checkouts;
    openGate(sql, uncommitted, "fail");
    openGate(sql, committed, "commit");
    await until("the commit", async () => (await api.reservations(committed)).length === 1);

    const started = Date.now();
    const held = async () => {
      const points = [];
      for (const [point, product] of Object.entries(products)) {
        const free = isDeepStrictEqual(await api.levels(product), [[1, 0]]);
        points.push(...(free && (await api.reservations(product)).length === 0 ? [] : [point]));
      }
      return points;
    };
    const freed = async () => (await held()).length === 0 || Date.now() - started > 90_000;
    await until("the units", freed, 180, 3000);
    assert.deepEqual(await held(), [], `still held after 90 s if killed ${(await held()).join(" or ")}`);
    await expectLevels(context, paid, [1, 1]);
    return `all units were free after ${Math.round((Date.now() - started) / 1000)} s`;
  },
};

/** These have no counterpart in plain Medusa. */
export const LEDGER_CASES = {
  async "Medusa decides by Holdfast, not by its copy"(context) {
    const { api, holdfast } = context;
    const product = await api.product([1, 0]);
    const cart = await api.cart(product);
    holdfast.command("order", "sell", `till-${product.sku}`, `${product.sku}=1`);
    assert.equal((await api.complete(cart)).code, "insufficient_inventory");
    holdfast.command("stock", "set", product.sku, "2", "--warehouse", "2");
    const shown = await api.get(`/store/products/${product.id}?fields=*variants,%2Bvariants.inventory_quantity`);
    assert.equal(shown.product.variants[0].inventory_quantity, 2);
    const { inventory_item: item } = await api.get(`/admin/inventory-items/${product.item}`);
    assert.deepEqual([item.stocked_quantity, item.reserved_quantity], [2, 0]);
    await api.buy(product, 2);
    await expectLevels(context, product, [0, 0], [2, 2]);
  },

  async "checkout fails cleanly while Holdfast is unreachable"(context) {
    const { api, holdfast, sql } = context;
    const [before, during] = [await api.product([1]), await api.product([1])];
    const carts = [await api.cart(before), await api.cart(during)];
    closeGate(sql, during);
    const interrupted = api.complete(carts[1]);
    await waitAtGate(sql, 1);
    [1, 2, 3].forEach(holdfast.kill);
    openGate(sql, during, "commit");
    const results = await Promise.all([api.complete(carts[0]), interrupted]);
    [1, 2, 3].forEach(holdfast.restart);
    holdfast.command("stock", "get", before.sku);
    for (const [index, product] of [before, during].entries()) {
      assert.equal(results[index].status, 500);
      assert.equal(results[index].code, "inventory_unavailable");
      assert.match(results[index].message, /inventory service \(Holdfast\) is unavailable/);
      assert.equal(ordersOf(sql, product), 0);
      assert.deepEqual(await api.reservations(product), []);
      await waitForLevels(context, product, [1, 0]);
      await api.pay(carts[index], "accept");
      assert.ok((await api.complete(carts[index])).order);
    }
    return results[0].message;
  },

  async "compare finds and repairs differences"(context) {
    const { api, holdfast, command } = context;
    assert.doesNotMatch(command("compare", "--repair").stdout, /^(reservation|hold|orphan) /m);
    const product = await api.product([2]);
    await api.buy(product, 1);
    const [{ order_id: orderId }] = holdfast.list("order", "list", "--sku", product.sku);
    holdfast.command("order", "release", orderId);
    const found = command("compare");
    assert.equal(found.status, 1);
    assert.match(found.stdout, new RegExp(`^hold .*${orderId} holds 0`, "m"));
    assert.equal(command("compare", "--repair").status, 0);
    await expectLevels(context, product, [2, 1]);
    return found.stdout;
  },

  async "a copied database sells, but repairs only once it is adopted"(context) {
    const { api, holdfast } = context;
    const product = await api.product([5]);
    const held = () => holdfast.command("stock", "get", product.sku, "--warehouse", "1").stock.reserved;
    const copy = { DATABASE_URL: await context.copyElsewhere() };
    const command = (...args) => context.commandWith(copy, ...args);
    await api.buy(product, 2); // the copy lacks this order

    const refused = command("compare", "--repair");
    assert.equal(refused.status, 2, refused.stdout);
    assert.match(refused.stderr, /run holdfast-medusa adopt/);
    const moved = await context.start(copy);
    await new Api(moved.url, api.store).buy(product, 1);
    await until("the worker's error", () => /cannot send pending reservations.* adopt/.test(context.startLog()));
    assert.equal(held(), 3);

    assert.equal(command("adopt").status, 0);
    const repaired = command("compare", "--repair");
    assert.match(repaired.stdout, /^orphan /m);
    assert.equal(held(), 1);
    await moved.stop();
    return refused.stderr.trim();
  },
};
