/** Cases in which the shop shares its stock with an ERP, a warehouse system or a till. */
import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import { Api } from "./api.mjs";
import { expectLevels } from "./cases.mjs";
import { until } from "./servers.mjs";

const now = () => new Date().toISOString();
const feed = ({ holdfast }, sku, units, warehouse = 1) =>
  holdfast.command("stock", "set", sku, String(units), "--as-of", now(), "--warehouse", String(warehouse));

/** Returns [on hand, reserved]. */
function stockOf({ holdfast }, sku, warehouse = 1) {
  const { stock } = holdfast.command("stock", "get", sku, "--warehouse", String(warehouse));
  return [stock.on_hand, stock.reserved];
}

async function waitForStock(context, sku, expected, warehouse = 1) {
  const reached = () => isDeepStrictEqual(stockOf(context, sku, warehouse), expected);
  await until(`${expected} in Holdfast`, reached, 30).catch((error) => {
    throw new Error(`${error.message}; it has ${stockOf(context, sku, warehouse)}`);
  });
}

/** Returns the units that were [deducted, returned, adjusted]. */
function movements({ holdfast }, { sku }) {
  const rows = holdfast.list("stock", "history", sku);
  const total = (kind) => rows.filter(({ op }) => op === kind).reduce((sum, row) => sum + row.on_hand_change, 0);
  return ["DEDUCT", "RETURN", "ADJUST"].map((kind) => Math.abs(total(kind)));
}

export const CHANNEL_CASES = {
  async "a feed counts packed units"(context) {
    const { api, deductAt } = context;
    const product = await api.product([3]);
    const order = await api.buy(product, 3);
    const fulfillment = await api.fulfill(order, 3);
    await expectLevels(context, product, [0, 0]);
    feed(context, product.sku, 3);
    if (deductAt === "fulfillment") {
      await expectLevels(context, product, [3, 0]);
      return "they are for sale again, which is why such a shop needs deductAt";
    }
    await expectLevels(context, product, [0, 0]);
    await assert.rejects(api.cart(product), /required inventory/);
    await api.ship(order, fulfillment, 3);
    await assert.rejects(api.cart(product), /required inventory/);
    await waitForStock(context, product.sku, [0, 0]);
  },

  async "the warehouse ships and reports before Medusa fulfills"(context) {
    const { api } = context;
    for (const [stocked, givesTime, expected] of [
      [10, true, 8],
      [10, false, 6],
      [2, true, 0],
      [2, false, 0],
    ]) {
      const product = await api.product([stocked]);
      const order = await api.buy(product, 2);
      const fields = givesTime ? { metadata: { holdfast_shipped_at: now() } } : {};
      feed(context, product.sku, stocked - 2);
      await api.ship(order, await api.fulfill(order, 2, fields), 2);
      await waitForStock(context, product.sku, [expected, 0]);
      feed(context, product.sku, stocked - 2);
      await expectLevels(context, product, [stocked - 2, 0]);
    }
  },

  async "a late fulfillment that is invalid or fails changes nothing"(context) {
    const { api, sql } = context;
    const product = await api.product([10]);
    const order = await api.buy(product, 2);
    const fulfill = (time) => api.fulfill(order, 2, { metadata: { holdfast_shipped_at: time } });
    const left = now();
    feed(context, product.sku, 8);
    await assert.rejects(fulfill("yesterday"), /400 .*holdfast_shipped_at is "yesterday"/);
    sql(`alter table order_fulfillment add constraint refuse check (order_id <> '${order.id}') not valid`);
    await assert.rejects(fulfill(left));
    sql("alter table order_fulfillment drop constraint refuse");
    await expectLevels(context, product, [8, 2]);
    await fulfill(left);
    await expectLevels(context, product, [8, 0]);
  },

  async "a fractional level breaks no list, and the admin corrects it"(context) {
    const { api, command, existing } = context;
    const { product, order } = existing.fractional;
    const { inventory_items: items } = await api.get("/admin/inventory-items?limit=1000");
    assert.equal(items.find(({ id }) => id === product.item).stocked_quantity, 2.5);
    const { products } = await api.get("/store/products?limit=1000&fields=id,*variants,%2Bvariants.inventory_quantity");
    const shown = ({ id }) => products.find((each) => each.id === id).variants[0].inventory_quantity;
    assert.deepEqual([shown(product), shown(existing.product)], [0, 3]);
    await assert.rejects(api.setStock(product, 3.5), /400 .*not a whole number/);
    await api.setStock(product, 2);
    await expectLevels(context, product, [2, 1]);
    await api.fulfill(order, 1);
    await expectLevels(context, product, [1, 0]);
    assert.doesNotMatch(command("compare").stdout, /^not-imported/m);
  },

  async "a cancelled fulfillment keeps its units when stock is short"(context) {
    const { api } = context;
    const product = await api.product([5]);
    const late = await api.cart(product, 2);
    const [first] = [await api.buy(product, 3), await api.buy(product, 2)];
    const fulfillment = await api.fulfill(first, 3);
    await api.setStock(product, 1);
    await expectLevels(context, product, [1, 2]);
    await api.cancelFulfillment(first, fulfillment);
    await expectLevels(context, product, [4, 5]);
    assert.equal((await api.complete(late)).code, "insufficient_inventory");
  },

  async "a cancelled fulfillment keeps its units from a backorder"(context) {
    const { api } = context;
    const product = await api.product([2], { backorder: true });
    const first = await api.buy(product, 2);
    const fulfillment = await api.fulfill(first, 2);
    const second = await api.buy(product, 2);
    await api.cancelFulfillment(first, fulfillment);
    await expectLevels(context, product, [2, 4]);
    await assert.rejects(api.fulfill(second, 2), /400 Cannot fulfill 2/);
    await api.ship(first, await api.fulfill(first, 2), 2);
    await waitForStock(context, product.sku, [0, 0]);
    await expectLevels(context, product, [0, 2]);
  },

  async "a cancellation that fails leaves the fulfillment as it was"(context) {
    const { api, sql } = context;
    const product = await api.product([3]);
    const order = await api.buy(product, 2);
    const fulfillment = await api.fulfill(order, 2);
    sql(`alter table fulfillment add constraint refuse check (id <> '${fulfillment}' or canceled_at is null)`);
    await assert.rejects(api.cancelFulfillment(order, fulfillment));
    sql("alter table fulfillment drop constraint refuse");
    await expectLevels(context, product, [1, 0]);
    await api.ship(order, fulfillment, 2);
    await waitForStock(context, product.sku, [1, 0]);
  },

  async "a fulfillment that fails after a later one restores only its own units"(context) {
    const { api, second, sql } = context;
    // The first fulfillment of an order in `gate` waits until that row is deleted, and then fails.
    sql(`create sequence arrivals;
      create function fail_first() returns trigger language plpgsql as $$ begin
        if nextval('arrivals') > 1 then return new; end if;
        while exists (select from gate where item = new.order_id) loop perform pg_sleep(0.1); end loop;
        raise 'the test fails this fulfillment';
      end $$;
      create trigger fail_first before insert on order_fulfillment for each row execute function fail_first()`);
    for (const later of [1, 2]) {
      const product = await api.product([5]);
      const order = await api.buy(product, 3);
      sql(`alter sequence arrivals restart; insert into gate values ('${order.id}', null)`);
      const failed = assert.rejects(api.fulfill(order, 1));
      const fulfilled = `select max(fulfilled_quantity)::int from order_item where order_id = '${order.id}'`;
      const isWaiting = async () => sql(fulfilled) === "1" && (await api.reservations(product))[0].quantity === 2;
      await until("the first fulfillment", isWaiting);
      await second.fulfill(order, later); // Medusa 2.25 locks the order, but by default only within a process
      sql(`delete from gate where item = '${order.id}'`);
      await failed;
      await expectLevels(context, product, [5 - later, 3 - later]);
      assert.equal((await api.reservations(product))[0].quantity, 3 - later);
    }
    sql("drop function fail_first cascade");
  },

  async "a renamed SKU is reported and relinked"(context) {
    const { api, command } = context;
    const product = await api.product([5]);
    const order = await api.buy(product, 2);
    const fulfillment = await api.fulfill(order, 1);
    const sku = `${product.sku}-NEW`;
    await api.post(`/admin/inventory-items/${product.item}`, { sku });
    feed(context, sku, 0);
    const found = command("compare");
    assert.equal(found.status, 1);
    assert.match(found.stdout, new RegExp(`^renamed .*run holdfast-medusa relink ${product.item}$`, "m"));
    assert.doesNotMatch(command("relink", product.item).stdout, /^renamed/m);
    await assert.rejects(api.cart(product), /required inventory/);
    assert.equal(stockOf(context, product.sku)[1], 0);
    const packed = context.deductAt === "shipment" ? 1 : 0;
    feed(context, sku, 4 + packed);
    command("compare", "--repair");
    await api.ship(order, fulfillment, 1);
    await waitForStock(context, sku, [4, 1]);
    await expectLevels(context, { ...product, sku }, [4, 1]);
  },

  async "cancelled fulfillments and returns are not sales"(context) {
    const { api, holdfast, deductAt } = context;
    const product = await api.product([5]);
    const order = await api.buy(product, 5);
    await api.cancelFulfillment(order, await api.fulfill(order, 2));
    await api.shipAndReturn(order, await api.fulfill(order, 5), 5);
    await expectLevels(context, product, [5, 0]);
    assert.deepEqual(movements(context, product), deductAt === "shipment" ? [5, 5, 0] : [7, 7, 0]);
    const rows = holdfast.list("report", "turnover", "--since", "1h", "--sku-prefix", product.sku);
    assert.equal(rows.find(({ sku }) => sku === product.sku).net_sold ?? 0, 0);
  },

  async "a return is added once if Holdfast already has it, or its first receipt fails"(context) {
    const { api, holdfast, sql } = context;
    for (const returned of [0, 2]) {
      const product = await api.product([5]);
      const order = await api.buy(product, 2);
      const orderId = sql(`select order_id from holdfast_hold where sku = '${product.sku}'`);
      await api.ship(order, await api.fulfill(order, 2), 2);
      await waitForStock(context, product.sku, [3, 0]);
      if (returned > 0) {
        holdfast.command("order", "return", orderId, "--all");
      }
      sql(`alter table return add constraint refuse check (order_id <> '${order.id}' or status <> 'received')`);
      await assert.rejects(api.receiveReturn(order, 2));
      sql("alter table return drop constraint refuse");
      await expectLevels(context, product, [3 + returned, 0]);
      await api.post(`/admin/returns/${sql(`select id from return where order_id = '${order.id}'`)}/receive/confirm`);
      await expectLevels(context, product, [5, 0]);
    }
  },

  async "a new location gets a warehouse that no till uses"(context) {
    const { api, sql } = context;
    const product = await api.product([1]);
    feed(context, product.sku, 40, 3);
    const { id } = (await api.post("/admin/stock-locations", { name: "Munich" })).stock_location;
    await api.post(`/admin/inventory-items/${product.item}/location-levels`, { location_id: id, stocked_quantity: 2 });
    assert.equal(sql(`select warehouse from holdfast_location where location_id = '${id}'`), "4");
    assert.deepEqual([stockOf(context, product.sku, 3)[0], stockOf(context, product.sku, 4)[0]], [40, 2]);
  },

  async "a new level never overwrites stock, even in a batch that fails"(context) {
    const { api } = context;
    const [shared, own] = [await api.product([1]), await api.product([1])];
    feed(context, shared.sku, 40, 2);
    const batch = ({ item }, units, update = []) =>
      api.post(`/admin/inventory-items/${item}/location-levels/batch`, {
        create: [{ location_id: api.store.locations[1], stocked_quantity: units }],
        update,
      });
    for (const product of [shared, own]) {
      await assert.rejects(batch(product, 3, [{ location_id: "sloc_unknown", stocked_quantity: 1 }]), /404/);
      await expectLevels(context, product, [1, 0]);
    }
    assert.deepEqual(stockOf(context, shared.sku, 2), [40, 0]);
    await batch(shared, 5);
    await batch(own, 5);
    await expectLevels(context, shared, [1, 0], [40, 0]);
    await expectLevels(context, own, [1, 0], [5, 0]);
  },

  async "a part of an order is fulfilled from another location"(context) {
    const { api } = context;
    const product = await api.product([5, 1]);
    const order = await api.buy(product, 3);
    const fulfillment = await api.fulfill(order, 1, { location_id: api.store.locations[1] });
    await expectLevels(context, product, [5, 2], [0, 0]);
    await api.ship(order, fulfillment, 1);
    await waitForStock(context, product.sku, [0, 0], 2);
    await api.receiveReturn(order, 1);
    await expectLevels(context, product, [6, 2], [0, 0]);
  },

  async "a cancellation is refused if its reservation's location is sold out"(context) {
    const { api } = context;
    const product = await api.product([2, 1]);
    const order = await api.buy(product, 2);
    const fulfillment = await api.fulfill(order, 1, { location_id: api.store.locations[1] });
    await api.buy(product, 1);
    await assert.rejects(api.cancelFulfillment(order, fulfillment), /400 Not enough stock/);
    await expectLevels(context, product, [2, 2], [0, 0]);
    await api.setStock(product, 3);
    await api.cancelFulfillment(order, fulfillment);
    await expectLevels(context, product, [3, 3], [1, 0]);
  },

  async "cancelled units go back to the location that they came from"(context) {
    const { api } = context;
    const product = await api.product([0, 2]);
    const order = await api.buy(product, 2);
    // Medusa takes the units from the reservation's location, but gives the fulfillment that of the shipping option.
    await api.cancelFulfillment(order, await api.fulfill(order, 2));
    await expectLevels(context, product, [0, 0], [2, 2]);
    await api.ship(order, await api.fulfill(order, 2), 2);
    await waitForStock(context, product.sku, [0, 0], 2);
  },

  async "of two equal fulfillments from different warehouses, the right one is cancelled"(context) {
    const { api } = context;
    const product = await api.product([0, 2]);
    const order = await api.buy(product, 2);
    await api.setStock(product, 1);
    // Both name Berlin, which is the location of the shipping option.
    const fromHamburg = await api.fulfill(order, 1);
    const fromBerlin = await api.fulfill(order, 1, { location_id: api.store.locations[0] });
    await api.cancelFulfillment(order, fromHamburg);
    await expectLevels(context, product, [0, 0], [2, 1]);
    await api.ship(order, fromBerlin, 1);
    await waitForStock(context, product.sku, [0, 0]);
    await expectLevels(context, product, [0, 0], [2, 1]);
  },

  async "the admin saves the quantity that it shows after a warehouse has deducted"(context) {
    const { api, holdfast, sql, deductAt } = context;
    const product = await api.product([10]);
    const order = await api.buy(product, 2);
    const orderId = sql(`select order_id from holdfast_hold where sku = '${product.sku}'`);
    await api.buy(product, 3);
    const fulfillment = await api.fulfill(order, 2);
    if (deductAt === "shipment") {
      holdfast.command("order", "deduct", orderId);
    }
    assert.deepEqual(await api.levels(product), [[8, 3]]);
    await api.setStock(product, 8);
    await api.ship(order, fulfillment, 2);
    const holds = `select count(*) from holdfast_hold where order_id = '${orderId}'`;
    await until("the shipment", () => sql(holds) === "0");
    await expectLevels(context, product, [8, 3]);
  },

  async "orders that are open when deductAt changes finish correctly"(context) {
    const { api, deductAt } = context;
    const product = await api.product([10]);
    const server = await context.start({ DEDUCT_AT: deductAt === "shipment" ? "fulfillment" : "shipment" });
    const before = new Api(server.url, api.store);
    const order = await before.buy(product, 7);
    const [shipped, cancelled] = [await before.fulfill(order, 1), await before.fulfill(order, 2)];
    await server.stop("SIGKILL");
    const later = await api.fulfill(order, 4);
    await expectLevels(context, product, [3, 0]);
    await api.cancelFulfillment(order, cancelled);
    await expectLevels(context, product, [5, 2]);
    await api.ship(order, shipped, 1);
    await api.ship(order, later, 4);
    await waitForStock(context, product.sku, [5, 2]);
    const [deducted, returned, adjusted] = movements(context, product);
    assert.deepEqual([deducted - returned, adjusted], [5, 0]);
  },
};
