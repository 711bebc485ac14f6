/** Cases in which a request waits for a row lock for longer than the 3 s that Medusa 2.25 allows. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { closeGate, expectLevels, openGate, ordersOf, waitAtGate } from "./cases.mjs";
import { until } from "./servers.mjs";

const LONG_WAIT_MS = 3500;

const waiters = (sql) => Number(sql("select count(*) from pg_stat_activity where wait_event_type = 'Lock'"));

export const LOCK_CASES = {
  async "two buyers at once outlast a slow failover"(context) {
    const { api, second, holdfast, sql } = context;
    const [enough, last] = [await api.product([2]), await api.product([1])];
    const carts = [];
    for (const product of [enough, last, enough, last]) {
      carts.push(await api.cart(product));
    }
    const leader = holdfast.leader();
    const follower = (leader % 3) + 1;
    // The first buyers stop with their levels locked, before they have asked Holdfast.
    sql("create trigger early_gate after insert on reservation_item for each row execute function wait_at_gate()");
    [enough, last].forEach((product) => closeGate(sql, product));
    const checkouts = carts.slice(0, 2).map((cart) => api.complete(cart));
    await waitAtGate(sql, 2);
    checkouts.push(...carts.slice(2).map((cart) => second.complete(cart)));
    await until("the second buyers", () => waiters(sql) >= 2);
    holdfast.signal(follower, "SIGSTOP");
    holdfast.kill(leader);
    [enough, last].forEach((product) => openGate(sql, product, "commit"));
    await sleep(LONG_WAIT_MS);
    holdfast.signal(follower, "SIGCONT");
    const results = await Promise.all(checkouts);
    holdfast.restart(leader);
    sql("drop trigger early_gate on reservation_item");

    const outcomes = results.map(({ order, code, message }) => (order ? "sold" : (code ?? message)));
    assert.deepEqual(outcomes, ["sold", "sold", "sold", "insufficient_inventory"]);
    assert.deepEqual([ordersOf(sql, enough), ordersOf(sql, last)], [2, 1]);
    await expectLevels(context, enough, [2, 2]);
    await expectLevels(context, last, [1, 1]);
  },

  async "a reservation is deleted while its hold is being settled"(context) {
    const { api, second, sql } = context;
    const product = await api.product([2]);
    const fields = { inventory_item_id: product.item, location_id: api.store.locations[0], quantity: 2 };
    const path = `/admin/reservations/${(await api.post("/admin/reservations", fields)).reservation.id}`;
    // The gate keeps the hold locked, as a slow reply from Holdfast would.
    const gate = { item: product.sku };
    sql(`create trigger settle_gate after update on holdfast_hold for each row when (new.due_at is null)
         execute function wait_at_gate('sku')`);
    closeGate(sql, gate);
    const requests = [api.request("POST", path, { quantity: 1 })];
    await waitAtGate(sql, 1);
    requests.push(second.request("DELETE", path));
    const deletions = `select count(*) from pg_stat_activity
      where wait_event_type = 'Lock' and query like '%from holdfast_hold h where reservation_id%'`;
    await until("the deletion", () => sql(deletions) === "1");
    await sleep(LONG_WAIT_MS);
    openGate(sql, gate, "commit");
    const statuses = (await Promise.all(requests)).map(({ status }) => status);
    sql("drop trigger settle_gate on holdfast_hold");
    // The update's reply reads the reservation, which may be gone by then.
    assert.equal(statuses[1], 200);
    await expectLevels(context, product, [2, 0]);
  },
};
