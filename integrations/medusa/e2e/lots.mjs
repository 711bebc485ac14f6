/** Cases with lots and quotas, which only Holdfast knows of. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { expectLevels } from "./cases.mjs";
import { until } from "./servers.mjs";

const GUIDE = new URL("../../../docs/guides/medusa.md", import.meta.url);

/** It has 4 units of L1, and 3 of L2. */
async function productWithLots({ api, holdfast }) {
  const product = await api.product([0]);
  const receive = (units, lot, date) =>
    holdfast.command("stock", "adjust", product.sku, units, "--reason", "RECEIVE", "--lot", lot, "--expires", date);
  receive("+4", "L1", "2045-03-31");
  receive("+3", "L2", "2045-04-30");
  return product;
}

function waitForLots({ holdfast }, { sku }, expected) {
  const lots = () => Object.fromEntries(holdfast.list("lot", "list", sku).map(({ lot, quantity }) => [lot, quantity]));
  return until(`the lots ${JSON.stringify(expected)}`, () => isDeepStrictEqual(lots(), expected), 30);
}

export const LOT_CASES = {
  async "a recalled lot is not fulfilled, unless it has left"(context) {
    const { api, holdfast, command } = context;
    const product = await productWithLots(context);
    const order = await api.buy(product, 5);
    holdfast.command("lot", "block", product.sku, "L1");
    await assert.rejects(api.fulfill(order, 5), /400 .*only 3 can ship/);
    await api.fulfill(order, 5, { metadata: { holdfast_shipped_at: new Date().toISOString() } });
    await waitForLots(context, product, { L1: 2 });
    assert.match(command("compare").stdout, new RegExp(`^blocked-sale.*${order.id}`, "m"));
  },

  async "a fulfillment names its required lots, and the trace leads to its order"(context) {
    const { api, holdfast, sql } = context;
    const product = await productWithLots(context);
    holdfast.command("stock", "policy", product.sku, "--lots-required");
    const order = await api.buy(product, 2);
    await assert.rejects(api.fulfill(order, 2), /400 .*holdfast_lots/);
    await api.ship(
      order,
      await api.fulfill(order, 2, { metadata: { holdfast_lots: { [product.sku]: { L2: 2 } } } }),
      2,
    );
    await waitForLots(context, product, { L1: 4, L2: 1 });
    const sale = holdfast.list("lot", "trace", product.sku, "L2").find(({ op }) => op === "DEDUCT");
    const [query] = /^select distinct [^;]*/m.exec(readFileSync(GUIDE, "utf8"));
    assert.match(String(sql(query.replace("ID_1", sale.order_id))), new RegExp(order.id));
  },

  async "units come back after lots have become required"(context) {
    const { api, holdfast } = context;
    const product = await api.product([5]);
    const [cancelled, returned] = [await api.buy(product, 2), await api.buy(product, 1)];
    const fulfillment = await api.fulfill(cancelled, 2);
    await api.ship(returned, await api.fulfill(returned, 1), 1);
    holdfast.command("stock", "policy", product.sku, "--lots-required");
    await api.cancelFulfillment(cancelled, fulfillment);
    await api.receiveReturn(returned, 1);
    await expectLevels(context, product, [5, 2]);
  },

  async "a quota leaves the other units of a backorder product for sale"({ api, holdfast }) {
    const product = await api.product([10], { backorder: true });
    holdfast.command("quota", "put", product.sku, "app", "--quantity", "6");
    await api.buy(product, 4);
    await assert.rejects(api.buy(product, 1), /Not enough stock/);
  },
};
