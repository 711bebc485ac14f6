/** Verdict checks, explicit forms, plain numbers, iterators and the fixture, on a real node. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { assertOk, Client, GetStockResponse, LedgerDefinition, VerdictError } from "@holdfast/client";
import { startNode, testClient } from "@holdfast/client/testing";
import { iterate } from "../dist/pages.js";

const lines = (quantity, sku = "TEAPOT") => [{ sku, quantity }];

async function stocked(context, options) {
  const client = await testClient(context, options);
  assertOk(await client.setStock({ sku: "TEAPOT", onHand: 10 }));
  return client;
}

function assertRefused(reply, verdict) {
  assert.equal(reply.ok, false);
  assert.throws(
    () => assertOk(reply),
    (error) => error instanceof VerdictError && error.verdict === verdict && error.reply === reply,
  );
}

async function collect(iterator) {
  const items = [];
  for await (const item of iterator) items.push(item);
  return items;
}

test("a success is ok", async (context) => {
  const client = await stocked(context);
  const stock = await client.getStock({ sku: "TEAPOT" });
  for (const reply of [stock, await client.listStock(), await client.checkStock({ lines: lines(1) })]) {
    assert.equal(reply.ok, true);
    assert.equal(assertOk(reply), reply);
  }
  assert.deepEqual(stock, GetStockResponse.fromPartial(stock), "ok is not enumerable");
  assert.throws(() => assertOk(Promise.resolve(stock)), /await the call first/);
});

test("refusals and unknown SKUs are not ok", async (context) => {
  const client = await stocked(context);
  const refused = await client.reserve({ orderId: "order", lines: lines(11) });
  assertRefused(refused, "INSUFFICIENT_STOCK");
  const message = `INSUFFICIENT_STOCK: ${refused.message}`;
  assert.throws(() => assertOk(refused), { message, failedLines: refused.failedLines });
  assertRefused(await client.checkStock({ lines: lines(11) }), "INSUFFICIENT_STOCK");
  assertRefused(await client.getStock({ sku: "MUG" }), "SKU_NOT_FOUND");
  assertRefused(await client.sumStock({ skus: ["TEAPOT", "MUG"] }), "SKU_NOT_FOUND");
  const batch = await client.batchGetStock({ keys: [{ sku: "TEAPOT" }, { sku: "MUG" }] });
  assertRefused(batch, "SKU_NOT_FOUND");
  assert.deepEqual([batch.stocks[0].ok, batch.stocks[1].ok], [true, false]);
  const commands = [1, 11].map((quantity) => ({ reserve: { orderId: `order-${quantity}`, lines: lines(quantity) } }));
  const atomic = await client.execute({ commands, atomic: true });
  assert.equal(atomic.results[0].verdict, "BATCH_REFUSED");
  assertRefused(atomic, "INSUFFICIENT_STOCK");
});

test("explicit forms select some lines or all", async (context) => {
  const client = await stocked(context);
  const orderId = "order";
  async function expectStock(onHand, reserved) {
    const { stock } = await client.getStock({ sku: "TEAPOT" });
    assert.deepEqual([stock.onHand, stock.reserved], [onHand, reserved]);
  }
  assertOk(await client.reserve({ orderId, lines: lines(6) }));
  assertOk(await client.releaseLines({ orderId, lines: lines(1) }));
  assertOk(await client.deductLines({ orderId, lines: lines(1) }));
  await expectStock(9n, 4n);
  assertOk(await client.deductAll({ orderId }));
  assertOk(await client.returnOrderLines({ orderId, lines: lines(1) }));
  await expectStock(6n, 0n);
  await assert.rejects(client.returnOrder({ orderId, lines: undefined }), { kind: "invalid", message: /set `all`/ });
  assertOk(await client.returnOrderAll({ orderId }));
  await expectStock(10n, 0n);
});

test("explicit forms refuse the other meaning", async () => {
  const client = new Client();
  client.close(); // whatever is not refused fails with `closed`
  for (const name of ["deduct", "release", "returnOrder", "receiveTransfer", "openCount", "postCount"]) {
    const whole = LedgerDefinition.methods[name].requestType.fromPartial({});
    for (const request of [undefined, null, {}, { lines: undefined }, { lines: null }, { lines: [] }, whole]) {
      await assert.rejects(client[`${name}Lines`](request), { kind: "invalid", message: /lines is missing or empty/ });
    }
    await assert.rejects(client[`${name}All`]({ lines: lines(1) }), { kind: "invalid", message: /takes no lines/ });
    await assert.rejects(client[`${name}All`]({ lines: [] }), { kind: "invalid" });
  }
});

test("64-bit fields take plain numbers, but only exact ones", async (context) => {
  const client = await stocked(context);
  const stale = await client.setStock({ sku: "TEAPOT", warehouse: 1, onHand: 0, expectedVersion: 99 });
  assert.equal(stale.verdict, "VERSION_MISMATCH");
  const held = assertOk(await client.reserve({ orderId: "order", lines: lines(2), ttl: { seconds: 86400 } }));
  assert.ok(held.expiresAt - Date.now() > 80_000_000);
  class Item {
    sku = "TEAPOT";
    get quantity() {
      return 3n;
    }
  }
  assertOk(await client.deductNow({ orderId: "sale", lines: [new Item()], sources: [1] }));
  for (const change of [1.5, NaN, Infinity, 2 ** 53]) {
    const request = { sku: "TEAPOT", change, reason: "RECEIVE" };
    await assert.rejects(client.adjustStock(request), { kind: "invalid", message: /change is .*must be an integer/ });
  }
  await assert.rejects(client.reserve({ orderId: "o", lines: lines(1), ttl: 900 }), { kind: "invalid" });
  assert.equal((await client.getStock({ sku: "TEAPOT" })).stock.available, 5n);
});

test("with int64: number, replies and events are JSON", async (context) => {
  const client = await stocked(context, { int64: "number" });
  const reply = await client.getStock({ sku: "TEAPOT" });
  assert.equal(JSON.parse(JSON.stringify(reply)).stock.onHand, 10);
  assert.ok(reply.ok && reply.stock.createdAt instanceof Date);
  const refused = await client.reserve({ orderId: "order", lines: lines(11) });
  assert.equal(JSON.parse(JSON.stringify(refused)).failedLines[0].available, 10);
  for await (const event of client.watch({ fromOldest: true, ops: ["SET"] })) {
    if (event.change !== undefined) {
      assert.equal(JSON.parse(JSON.stringify(event)).change.onHandAfter, 10);
      break;
    }
  }
  assert.throws(() => new Client({ int64: "string" }), { kind: "invalid" });
});

test("iterators return the items of all pages", async (context) => {
  const client = await testClient(context);
  const skus = Array.from({ length: 7 }, (_, number) => `SKU-${number}`);
  assertOk(await client.execute({ commands: skus.map((sku) => ({ setStock: { sku, onHand: 1 } })) }));
  for (const request of [undefined, { pageSize: 3 }, { pageSize: 2, consistency: "STALE" }]) {
    const stocks = await collect(client.listStockIter(request));
    assert.deepEqual(
      stocks.map((stock) => stock.sku),
      skus,
    );
  }
  await assert.rejects(collect(client.listHistoryIter({ sku: "MUG" })), { verdict: "SKU_NOT_FOUND" });
});

test("an empty page is not the end, and stale pages do not go back in time", async () => {
  const pages = [
    { stocks: [], nextPageToken: "more", logIndex: 7n },
    { stocks: ["last"], nextPageToken: "", logIndex: 8n },
  ];
  const requests = [];
  const read = async (request) => pages[requests.push(request) - 1];
  assert.deepEqual(await collect(iterate(read, { consistency: "STALE" })), ["last"]);
  assert.deepEqual(requests[1], { consistency: "STALE", pageToken: "more", minLogIndex: 7n });
});

test("the node ends with the test process", async (context) => {
  const directory = mkdtempSync(join(tmpdir(), "holdfast-testing-"));
  context.after(() => rmSync(directory, { recursive: true }));
  const program = `require("@holdfast/client/testing").startNode().then(async (node) => {
    console.log(node.address);
    await require("node:events").once(process.stdin.resume(), "end");
    if (process.argv[1] === "stop") await node.stop().then(node.stop);
  });`;
  for (const ending of ["stop", "exit", "kill"]) {
    const options = { env: { ...process.env, TMPDIR: directory }, stdio: ["pipe", "pipe", "inherit"] };
    const child = spawn(process.execPath, ["-e", program, ending], options);
    await once(child.stdout, "data");
    assert.equal(readdirSync(directory).length, 1);
    if (ending === "kill") child.kill("SIGKILL");
    else child.stdin.end();
    assert.deepEqual(await once(child, "exit"), ending === "kill" ? [null, "SIGKILL"] : [0, null]);
    while (ending !== "stop" && readdirSync(directory).length > 0) await sleep(10);
    assert.deepEqual(readdirSync(directory), []);
  }
});

test("a node that does not start is an error", async () => {
  await assert.rejects(startNode({ args: ["--no-such-option"] }), /exited with status 2/);
  await assert.rejects(startNode({ program: join(tmpdir(), "no", "holdfastd") }), /cannot run .* set HOLDFASTD/);
});
