/**
 * A simulated day. Customers order, a warehouse packs and ships, an offline till sells from the same shelf, and an ERP
 * reports that shelf late. The leader is killed halfway. The shelf is simulated here, and knows nothing of the books.
 */
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { until } from "./servers.mjs";

const PRODUCTS = 12;
const OPENING_STOCK = 20;
const ORDERS_PER_ROUND = 20;
const CLERKS = 4;
const TILL_SALES_PER_ROUND = 5;
const DELIVERIES_PER_ROUND = 3;
const DELIVERY_UNITS = 20;
/** In rounds. The till is slower than the feed, so each feed sees sales that Holdfast does not know yet. */
const FEED_DELAY = 1;
const TILL_DELAY = 2;

/** Returns a function that draws a whole number below a limit, always in the same sequence. */
function generator() {
  let state = 1;
  return (limit) => (state = (state * 48271) % 2147483647) % limit;
}

async function inParallel(jobs) {
  const clerk = async () => {
    while (jobs.length > 0) {
      await jobs.shift()();
    }
  };
  await Promise.all(Array.from({ length: CLERKS }, clerk));
}

class Day {
  random = generator();
  /** Each has `shelf`, the units in the warehouse, and `packed`, the part of them that is in parcels. */
  products = [];
  /** Each has a `state`: open, packed, shipped or closed. */
  orders = [];
  rounds = [];
  counts = { refused: 0, shipped: 0, unpacked: 0, cancelled: 0, returned: 0, till: 0, feeds: 0 };

  constructor(context, ledger, assertOk) {
    Object.assign(this, { context, ledger, assertOk });
  }

  pick = (list) => list[this.random(list.length)];
  server = () => this.pick([this.context.api, this.context.second]);

  /** Customers try other products until they get one. */
  async buy() {
    for (let attempt = 0; attempt < 20 * PRODUCTS; attempt++) {
      const [product, quantity] = [this.pick(this.products), 1 + this.random(3)];
      try {
        const api = this.server();
        const order = await api.buy(product, quantity, api.quickCart(product, quantity));
        this.orders.push({ ...order, product, quantity, state: "open" });
        return;
      } catch (error) {
        assert.match(error.message, /required inventory|Not enough stock/);
        this.counts.refused++;
      }
    }
    assert.fail("nothing is for sale");
  }

  /** Takes an order one step further. */
  async process(order) {
    const { product, quantity, state } = order;
    const [api, chance] = [this.server(), this.random(100)];
    if (state === "open" && chance < 4) {
      await api.post(`/admin/orders/${order.id}/cancel?fields=id`);
      order.state = "closed";
      this.counts.cancelled++;
    } else if (state === "open" && product.shelf - product.packed >= quantity) {
      product.packed += quantity;
      order.fulfillment = await api.fulfill(order, quantity);
      order.state = "packed";
    } else if (state === "packed" && chance < 6) {
      await api.cancelFulfillment(order, order.fulfillment);
      product.packed -= quantity;
      order.state = "open";
      this.counts.unpacked++;
    } else if (state === "packed") {
      await api.ship(order, order.fulfillment, quantity);
      product.packed -= quantity;
      product.shelf -= quantity;
      order.state = chance < 11 ? "shipped" : "closed";
      this.counts.shipped++;
    } else if (state === "shipped") {
      await api.receiveReturn(order, quantity);
      product.shelf += quantity;
      order.state = "closed";
      this.counts.returned++;
    }
  }

  /** The till sells whatever is on the shelf, also units that web orders hold. */
  sellAtTill(round) {
    const product = this.pick(this.products);
    if (product.shelf > product.packed) {
      product.shelf--;
      round.sales.push({ sku: product.sku, orderId: `till-${++this.counts.till}`, occurredAt: new Date() });
    }
  }

  async deliver() {
    const product = this.products.reduce((least, each) => (each.shelf < least.shelf ? each : least));
    this.assertOk(await this.ledger.adjustStock({ sku: product.sku, change: DELIVERY_UNITS, reason: "RECEIVE" }));
    product.shelf += DELIVERY_UNITS;
  }

  async upload({ sales }) {
    for (const { sku, ...sale } of sales) {
      this.assertOk(await this.ledger.deductNow({ ...sale, lines: [{ sku, quantity: 1 }], force: true }));
    }
  }

  /** A feed would hide errors by correcting them. So it may correct only the sales that the till has not uploaded. */
  async feed({ sales, levels, asOf }) {
    const importId = `feed-${++this.counts.feeds}`;
    for (const [sku, onHand] of levels) {
      const { correction } = this.assertOk(await this.ledger.setStock({ sku, onHand, asOf, importId }));
      const unknown = sales.filter((sale) => sale.sku === sku).length;
      assert.equal(correction + unknown, 0, `${importId} corrected ${sku} by ${correction}; the till sold ${unknown}`);
    }
  }

  /** Waits until the module has sent everything. */
  settled() {
    const packed = this.products.reduce((sum, product) => sum + product.packed, 0);
    const query = `select coalesce(sum(packed), 0), count(due_at) from holdfast_hold
                   where sku in (${this.products.map(({ sku }) => `'${sku}'`)})`;
    return until("the outbox", () => this.context.sql(query) === `${packed}|0`);
  }

  async round(orders, killsLeader) {
    const { holdfast } = this.context;
    const round = { sales: [] };
    const times = (count, job) => Array.from({ length: count }, () => job);
    const jobs = [
      ...times(orders, () => this.buy()),
      ...this.orders.filter(({ state }) => state !== "closed").map((order) => () => this.process(order)),
      ...times(TILL_SALES_PER_ROUND, () => this.sellAtTill(round)),
    ];
    const late = (delay) => this.rounds[this.rounds.length - delay];
    const [fed, uploaded] = [late(FEED_DELAY), late(TILL_DELAY)];
    jobs.push(...(fed ? [() => this.feed(fed)] : []), ...(uploaded ? [() => this.upload(uploaded)] : []));
    const shuffled = jobs
      .map((job) => [this.random(1e6), job])
      .sort(([a], [b]) => a - b)
      .map(([, job]) => job);
    const leader = killsLeader && holdfast.leader();
    if (killsLeader) {
      shuffled.splice(shuffled.length / 2, 0, () => holdfast.kill(leader));
    }
    await inParallel(shuffled);
    if (killsLeader) {
      assert.notEqual(holdfast.leader(), leader);
      holdfast.restart(leader);
    }
    for (let delivery = 0; delivery < DELIVERIES_PER_ROUND; delivery++) {
      await this.deliver();
    }
    // The ERP exports at a quiet moment, so that no movement is on both sides of its time.
    await sleep(100);
    Object.assign(round, { asOf: new Date(), levels: this.products.map(({ sku, shelf }) => [sku, shelf]) });
    await sleep(100);
    await this.settled();
    this.rounds.push(round);
  }

  /** The last export is never sent, so the final numbers do not come from a feed. */
  async close() {
    for (const round of this.rounds.slice(-TILL_DELAY)) {
      await this.upload(round);
    }
    for (const product of this.products) {
      const { sku, shelf, packed } = product;
      const open = this.orders.filter((order) => order.product === product && order.state === "open");
      const reserved = open.reduce((sum, order) => sum + order.quantity, 0);
      const { stock } = this.assertOk(await this.ledger.getStock({ sku }));
      assert.deepEqual([stock.onHand, stock.confirmed, stock.shortfall], [shelf, reserved + packed, 0], sku);
      assert.deepEqual(await this.context.api.levels(product), [[shelf - packed, reserved]], sku);
      const reservations = await this.context.api.reservations(product);
      assert.equal(
        reservations.reduce((sum, { quantity }) => sum + quantity, 0),
        reserved,
        sku,
      );
    }
    // The two that remain are the fractional level from before the move, and its reservation.
    const { stdout } = this.context.command("compare");
    assert.deepEqual(stdout.match(/^(?!stale-copy|Differences)\S+/gm), ["not-imported", "reservation"], stdout);
  }
}

export async function simulateDay(context, orders) {
  const { Client, assertOk } = createRequire(join(context.shop, "package.json"))("@holdfast/client");
  const ledger = new Client({ endpoints: context.holdfast.endpoints, int64: "number" });
  try {
    const day = new Day(context, ledger, assertOk);
    while (day.products.length < PRODUCTS) {
      day.products.push({ ...(await context.api.product([OPENING_STOCK])), shelf: OPENING_STOCK, packed: 0 });
    }
    const rounds = Math.ceil(orders / ORDERS_PER_ROUND);
    for (let round = 0; round < rounds; round++) {
      await day.round(Math.min(ORDERS_PER_ROUND, orders - day.orders.length), round === Math.floor(rounds / 2));
      console.log(`      ${day.orders.length} orders`);
    }
    await day.close();
    const counts = Object.entries({ orders: day.orders.length, ...day.counts });
    return counts.map(([name, count]) => `${name} ${count}`).join(", ");
  } finally {
    ledger.close();
  }
}
