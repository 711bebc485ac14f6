import assert from "node:assert/strict";
import { test } from "node:test";
import { assertOk } from "@holdfast/client";
import { parseCommand } from "../dist/commands.js";
import { releaseAbandoned } from "../dist/stock/checkouts.js";
import { PAGE } from "../dist/stock/database.js";
import { ADD_IDENTITY, DROP_IDENTITY } from "../dist/stock/schema.js";
import { settleDue } from "../dist/stock/settle.js";
import { startWorker } from "../dist/stock/worker.js";
import { at, insert, testShop, until } from "./fixture.mjs";

const ENVIRONMENT = { HOLDFAST_ENDPOINTS: "127.0.0.1:1" };

async function run(shop, ...args) {
  const lines = [];
  const status = await parseCommand(args, ENVIRONMENT).run(shop, (line) => lines.push(line));
  return { status, output: lines.join("\n") };
}

test("import moves levels and reservations, and can be repeated", async (context) => {
  const shop = await testShop(context);
  await shop.db.query("insert into stock_location values ('hamburg'), ('berlin')");
  await run(shop, "link", "berlin", "1");
  await run(shop, "link", "hamburg", "5");
  await assert.rejects(run(shop, "link", "berlin", "6"), /berlin is already linked to warehouse 1/);
  await assert.rejects(run(shop, "link", "munich", "6"), /no stock location munich/);
  for (let number = 0; number < PAGE; number++) {
    await shop.insertLevel(`CUP-${number}`, number, "hamburg");
  }
  await shop.insertLevel("TEAPOT", 5);
  await shop.insertLevel("MUG", 1);
  await shop.db.query(insert("r1", "TEAPOT", 2));
  await shop.db.query(insert("r2", "MUG", 3, true));
  assert.match((await run(shop, "compare")).output, /^not-imported TEAPOT@berlin/m);

  await assert.rejects(run(shop.failing("execute", "unknown"), "import"), { kind: "unknown" });
  const { status, output } = await run(shop, "import");
  assert.equal(status, 0, output);
  assert.match(output, new RegExp(`imported: ${PAGE + 2}\n`));
  assert.deepEqual(await shop.stock("CUP-7", 5), [7, 0, 0]);
  assert.deepEqual(await shop.stock("MUG"), [1, 1, 1]);
  assertOk(await shop.ledger.adjustStock({ sku: "TEAPOT", change: 1, reason: "RECEIVE" }));
  assert.match((await run(shop, "import")).output, /imported: 0\n/);
  assert.deepEqual(await shop.stock("TEAPOT"), [6, 2, 2]);
  assert.deepEqual(shop.warnings, []);
});

test("import reports what it cannot move as it is", async (context) => {
  const shop = await testShop(context);
  assertOk(await shop.ledger.setStock({ sku: "KNOWN", onHand: 8 }));
  for (const [sku, stocked] of Object.entries({ KNOWN: 3, NEGATIVE: -2, FRACTION: 1.5, OVERSOLD: 1 })) {
    await shop.insertLevel(sku, stocked);
  }
  await shop.db.query(insert("r1", "OVERSOLD", 1));
  await shop.db.query(insert("r2", "OVERSOLD", 1));
  const { status, output } = await run(shop, "import");
  assert.equal(status, 1);
  assert.match(output, /^not-imported FRACTION@berlin.*\nhold r2: .*INSUFFICIENT_STOCK.*\nDifferences: 2$/m);
  assert.match(shop.warnings.join("\n"), /KNOWN in warehouse 1 has 8 on hand instead of Medusa's 3/);
  assert.match(shop.warnings.join("\n"), /NEGATIVE in warehouse 1 has 0 on hand/);
  assertOk(await shop.ledger.setStock({ sku: "OVERSOLD", onHand: 2 }));
  await run(shop, "compare", "--repair");
  assert.deepEqual(await shop.stock("OVERSOLD"), [2, 2, 2]);
});

for (const [origin, statements] of Object.entries({
  "copied from another name": ["update holdfast_database set database_name = 'production'"],
  "copied from another server": ["update holdfast_database set system_identifier = '1'"],
  "in use before its migration": [DROP_IDENTITY, ADD_IDENTITY],
})) {
  test(`a database that was ${origin} sells, but releases nothing until it is adopted`, async (context) => {
    const shop = await testShop(context);
    await shop.addLevel("TEAPOT", 10);
    await shop.reserve("later", "TEAPOT", 2);
    await shop.reserve("deleted", "TEAPOT", 3);
    await shop.commit(["deleted"], "delete from reservation_item where id = 'deleted'");
    await shop.db.query("delete from reservation_item");
    await shop.db.query("delete from holdfast_hold where reservation_id = 'later'");
    for (const statement of statements) {
      await shop.db.query(statement);
    }

    for (const attempt of [
      () => run(shop, "compare", "--repair"),
      () => run(shop, "import"),
      () => run(shop, "relink", "TEAPOT"),
      () => settleDue(shop),
      () => releaseAbandoned(shop),
    ]) {
      await assert.rejects(attempt, { kind: "setup", message: /run holdfast-medusa adopt/ });
    }
    assert.match((await run(shop, "compare")).output, /^moved database: /);
    await shop.reserve("new", "TEAPOT", 1);
    assert.deepEqual(await shop.stock("TEAPOT"), [10, 6, 6]);

    assert.equal((await run(shop, "adopt")).status, 0);
    await settleDue(shop);
    assert.equal((await run(shop, "compare", "--repair")).status, 0);
    assert.deepEqual(await shop.stock("TEAPOT"), [10, 1, 1]);
  });
}

test("a database that is published for logical replication can be adopted", async (context) => {
  const shop = await testShop(context);
  await shop.db.query("update holdfast_database set system_identifier = '1'");
  await shop.db.query("create publication everything for all tables");
  context.after(() => shop.db.query("drop publication everything"));
  assert.equal((await run(shop, "adopt")).status, 0);
  assert.deepEqual(await run(shop, "compare"), { status: 0, output: "No differences." });
});

test(
  "a worker reports a move that follows an outage, and resumes after adopt",
  { timeout: 60_000 },
  async (context) => {
    const shop = await testShop(context);
    await shop.addLevel("TEAPOT", 10);
    await shop.reserve("deleted", "TEAPOT", 3);
    await shop.commit(["deleted"], "delete from reservation_item");
    await shop.db.query("update holdfast_database set system_identifier = '1'");
    let isDown = true;
    const query = (...args) => (isDown ? Promise.reject(new Error("connection refused")) : shop.db.query(...args));
    const logged = (pattern) => until(() => context.signal.aborted || shop.warnings.some((line) => pattern.test(line)));
    const stop = startWorker({ ...shop, db: { ...shop.db, query } });
    try {
      await logged(/cannot send pending reservations: connection refused/);
      isDown = false;
      await logged(/cannot send pending reservations: .* run holdfast-medusa adopt/);
      assert.deepEqual(await shop.stock("TEAPOT"), [10, 3, 3]);
      await run(shop, "adopt");
      await until(async () => (await shop.stock("TEAPOT"))[1] === 0);
    } finally {
      await stop();
    }
  },
);

test("compare reports differences, and repairs them only on request", async (context) => {
  const shop = await testShop(context);
  await shop.addLevel("TEAPOT", 20);
  for (const id of ["intact", "released", "shrunk", "edited", "deleted", "orphan"]) {
    await shop.reserve(id, "TEAPOT", 2);
  }
  const lines = [{ sku: "TEAPOT", quantity: 1 }];
  assertOk(await shop.ledger.reserve({ orderId: "medusa-othershop-1", lines, confirm: true }));
  assertOk(await shop.ledger.releaseAll({ orderId: await shop.orderOf("released") }));
  assertOk(await shop.ledger.releaseLines({ orderId: await shop.orderOf("shrunk"), lines }));
  const orphan = await shop.orderOf("orphan");
  await shop.db.query("update reservation_item set quantity = 3 where id = 'edited'");
  await shop.db.query("delete from reservation_item where id in ('deleted', 'orphan')");
  await shop.db.query("delete from holdfast_hold where reservation_id = 'orphan'");

  const { status, output } = await run(shop, "compare");
  assert.equal(status, 1);
  const expected = ["stale-copy TEAPOT@berlin", "reservation deleted", "reservation edited", "hold released"];
  assert.deepEqual(output.match(/^[^:]+/gm), [...expected, "hold shrunk", `orphan ${orphan}`, "Differences"]);
  assert.deepEqual(await shop.stock("TEAPOT"), [20, 10, 10]);
  await shop.db.query("update inventory_level set stocked_quantity = 99");
  assert.equal((await run(shop, "compare", "--repair")).status, 0);
  assert.deepEqual(await shop.stock("TEAPOT"), [20, 10, 10]);
  assert.deepEqual(await run(shop, "compare"), { status: 0, output: "No differences." });

  await shop.db.query("update holdfast_level set warehouse = 9");
  assert.match((await run(shop, "compare")).output, /^missing-stock TEAPOT@berlin/);
});

test("compare finds a partial fulfillment that a restored ledger lacks", async (context) => {
  const shop = await testShop(context);
  await shop.addLevel("TEAPOT", 5);
  await shop.reserve("r1", "TEAPOT", 3);
  await shop.commit(["r1"], "update reservation_item set quantity = 2", at("berlin"));
  await shop.db.query("update holdfast_hold set due_at = null");
  assert.match((await run(shop, "compare")).output, /^hold r1: .* holds 3 and has not deducted 1 fulfilled/m);
  assert.equal((await run(shop, "compare", "--repair")).status, 0);
  assert.deepEqual(await shop.stock("TEAPOT"), [4, 2, 2]);
});

test("compare reports a renamed SKU, and relink moves its holds", async (context) => {
  const shop = await testShop(context);
  await shop.addLevel("TEAPOT", 5);
  await shop.addLevel("MUG", 1);
  await shop.reserve("r1", "TEAPOT", 2);
  const rename = (id, sku) => shop.db.query("update inventory_item set sku = ? where id = ?", sku, id);
  await assert.rejects(run(shop, "relink", "TEAPOT"), /no inventory item TEAPOT that is linked to another SKU/);
  await rename("TEAPOT", "POT");
  assert.doesNotMatch((await run(shop, "compare")).output, /renamed/);
  await assert.rejects(run(shop, "relink", "TEAPOT"), /no SKU POT in warehouse 1. Create it/);
  assertOk(await shop.ledger.setStock({ sku: "POT", onHand: 0 }));
  assert.match((await run(shop, "compare")).output, /^renamed TEAPOT@berlin: .*relink TEAPOT$/m);
  assert.equal((await run(shop, "relink", "TEAPOT")).status, 0);
  assert.deepEqual(
    [await shop.stock("TEAPOT"), await shop.stock("POT")],
    [
      [5, 0, 0],
      [0, 2, 2],
    ],
  );

  await rename("TEAPOT", "MUG");
  await rename("MUG", "POT");
  await assert.rejects(run(shop, "relink", "TEAPOT"), /Item MUG is still linked to SKU MUG/);
  assert.equal((await run(shop, "relink", "TEAPOT", "MUG")).status, 0);
  assert.deepEqual(
    [await shop.stock("MUG"), await shop.stock("POT")],
    [
      [1, 2, 2],
      [0, 0, 0],
    ],
  );
});

test("the command line is validated", () => {
  for (const [line, message] of Object.entries({
    sync: /Unknown command sync/,
    "import --repair": /--repair is an option of compare/,
    "compare all": /Wrong number of arguments/,
    relink: /needs the id of an inventory item/,
    "link berlin": /Wrong number of arguments/,
    "link berlin 0": /not a number from 1/,
    "import --backorder-limit x": /not a whole number/,
  })) {
    assert.throws(() => parseCommand(line.split(" "), ENVIRONMENT), message);
  }
  assert.throws(() => parseCommand(["import"], {}), /HOLDFAST_ENDPOINTS is not set/);
  assert.equal(parseCommand(["--help"], {}), undefined);
  const secure = { ...ENVIRONMENT, HOLDFAST_TLS_CA: "system", HOLDFAST_TOKEN_FILE: "shop.token" };
  const { tls, tokenFile } = parseCommand(["import"], secure).options;
  assert.deepEqual([tls, tokenFile], [{}, "shop.token"]);
});
