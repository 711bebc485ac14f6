/** A shop for each test: a real node, and PostgreSQL (PGlite) with the columns of Medusa's tables that the module uses. */
import { after } from "node:test";
import { PGlite } from "@electric-sql/pglite";
import { assertOk, HoldfastError } from "@holdfast/client";
import { startNode } from "@holdfast/client/testing";
import { createLevels } from "../dist/stock/levels.js";
import { findLevels } from "../dist/stock/links.js";
import { lockReservations, recordChanges } from "../dist/stock/reservations.js";
import {
  ADD_FULFILLMENTS,
  ADD_IDENTITY,
  CREATE_TABLES,
  DROP_FULFILLMENTS,
  DROP_IDENTITY,
  DROP_TABLES,
} from "../dist/stock/schema.js";
import { settleReservations } from "../dist/stock/settle.js";
import { openShop } from "../dist/stock/shop.js";

const MEDUSA_TABLES = {
  inventory_item: "id text, sku text",
  inventory_level: `id text, inventory_item_id text, location_id text, stocked_quantity numeric, updated_at timestamptz,
    reserved_quantity numeric default 0, raw_stocked_quantity jsonb, raw_reserved_quantity jsonb`,
  reservation_item: `id text, inventory_item_id text, location_id text, line_item_id text, quantity numeric,
    allow_backorder boolean, raw_quantity jsonb`,
  stock_location: "id text",
  workflow_execution: "workflow_id text, transaction_id text, state text",
  order_item: "item_id text, order_id text",
  order_payment_collection: "order_id text, payment_collection_id text",
  payment_session: "payment_collection_id text, status text",
  fulfillment: `id text, location_id text, requires_shipping boolean, metadata jsonb, shipped_at timestamptz,
    delivered_at timestamptz, canceled_at timestamptz`,
  fulfillment_item: "fulfillment_id text, line_item_id text, inventory_item_id text",
  order_change: "id text, return_id text",
  order_change_action: "order_change_id text, action text, details jsonb, created_at timestamptz default now()",
};
const MIGRATE = [...CREATE_TABLES, ...ADD_FULFILLMENTS, ADD_IDENTITY];

const postgres = await PGlite.create();
for (const [table, columns] of Object.entries(MEDUSA_TABLES)) {
  await postgres.exec(`create table ${table} (${columns}, deleted_at timestamptz)`);
}
await postgres.exec(MIGRATE.join(";"));
after(() => postgres.close());

function databaseOf(connection) {
  return {
    async query(sql, ...parameters) {
      let number = 0;
      const numbered = sql.replaceAll("?", () => `$${++number}`);
      return (await connection.query(numbered, parameters)).rows;
    },
    // PGlite has no nested transactions.
    transaction: (work) => connection.transaction?.((inner) => work(databaseOf(inner))) ?? work(databaseOf(connection)),
  };
}

export async function until(condition) {
  while (!(await condition())) {
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
}

/** Returns a client that is denied forced commands unless `rights.force` is set. */
function forcingIf(ledger, rights) {
  const isForced = (request) => request?.force === true && request.orderId !== undefined;
  const get = (target, name) => (request) => {
    const commands = [request, ...(request?.commands ?? []).flatMap(Object.values)];
    if (!rights.force && commands.some(isForced)) {
      return Promise.reject(new HoldfastError("denied", "force requires the role record or stock"));
    }
    return target[name](request);
  };
  return new Proxy(ledger, { get });
}

/** Returns a client that does not find the orders in `purged`. A node keeps closed orders for at least a day. */
function hiding(ledger, purged) {
  const getOrder = ({ orderId }) => ledger.getOrder({ orderId: purged.has(orderId) ? "purged" : orderId });
  return new Proxy(ledger, { get: (target, name) => (name === "getOrder" ? getOrder : target[name]) });
}

/** Items are named by their SKU. The locations "berlin" and "hamburg" become warehouses 1 and 2. */
export async function testShop(context, options = {}) {
  const truncate = `truncate ${Object.keys(MEDUSA_TABLES).join()}`;
  await postgres.exec([truncate, DROP_IDENTITY, ...DROP_FULFILLMENTS, DROP_TABLES, ...MIGRATE].join(";"));
  const node = await startNode();
  const db = databaseOf(postgres);
  const warnings = [];
  const all = { endpoints: node.address, timeoutMs: 120_000, holdSeconds: 3600, ...options };
  const shop = openShop(db, all, { warn: (message) => warnings.push(message) });
  const { ledger } = shop;
  const rights = { force: true };
  const purged = new Set();
  shop.ledger = hiding(forcingIf(ledger, rights), purged);
  context.after(async () => {
    ledger.close();
    await node.stop();
  });

  const fixture = {
    ...shop,
    warnings,
    /** Set `force` to false for a user with only the role `sell`. */
    rights,
    purged,

    /** Adds a level to Medusa's tables only. */
    async insertLevel(sku, stocked, location = "berlin", item = sku) {
      await db.query(
        "insert into inventory_item select ?::text, ? where not exists (select from inventory_item where id = ?)",
        ...[item, sku, item],
      );
      await db.query("insert into inventory_level values (?, ?, ?, ?)", `${item}@${location}`, item, location, stocked);
      return findLevels(db, [`${item}@${location}`]);
    },

    async addLevel(...args) {
      const levels = await fixture.insertLevel(...args);
      await db.transaction((transaction) => createLevels(shop, transaction, levels));
      return levels;
    },

    /** Runs a statement on reservations as the service does, up to the commit. */
    commit: (ids, sql, cause = {}, run = undefined) =>
      db.transaction(async (transaction) => {
        const before = await lockReservations(transaction, "id", ids);
        await transaction.query(sql);
        const created = ids.filter((id) => !before.some((reservation) => reservation.id === id));
        return recordChanges(shop, transaction, before, created, cause, run);
      }),

    change: async (...args) => settleReservations(shop, await fixture.commit(...args)),
    reserve: (id, sku, quantity, cause) => fixture.change([id], insert(id, sku, quantity), cause),
    update: (id, set, cause) => fixture.change([id], `update reservation_item set ${set} where id = '${id}'`, cause),

    /** Returns [on hand, reserved, confirmed]. */
    async stock(sku, warehouse = 1) {
      const { stock } = assertOk(await ledger.getStock({ sku, warehouse }));
      return [stock.onHand, stock.reserved, stock.confirmed];
    },

    orderOf: async (id) => (await db.query("select * from holdfast_hold where reservation_id = ?", id))[0].order_id,

    /** Returns a shop whose client fails in one method: before it sends the request, or after it was executed. */
    failing(method, kind) {
      const fail = async (request) => {
        if (kind === "unknown") {
          await shop.ledger[method](request);
        }
        throw new HoldfastError(kind, "no node answered", { mayHaveBeenExecuted: kind === "unknown" });
      };
      const get = (target, name) => (name === method ? fail : target[name]);
      return { ...shop, ledger: new Proxy(shop.ledger, { get }) };
    },
  };
  return fixture;
}

/** The cause of a change by a fulfillment or its cancellation. */
export function at(locationId, fulfillmentId = "fulfillment") {
  return { movesStockAt: () => ({ locationId, fulfillmentId }) };
}

export function insert(id, sku, quantity, backorder = false) {
  return `insert into reservation_item values ('${id}', '${sku}', 'berlin', 'line-${id}', ${quantity}, ${backorder})`;
}
