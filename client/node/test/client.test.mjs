import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { getEventListeners } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { Server, ServerCredentials } from "@grpc/grpc-js";
import * as asModule from "@holdfast/client";
import { presentToken } from "../dist/dispatch.js";
import { UnderWay } from "../dist/underway.js";

const { Client, GetStockResponse } = asModule;
const directory = mkdtempSync(join(tmpdir(), "holdfast-client-"));
after(() => rmSync(directory, { recursive: true }));
const file = (name) => join(directory, name);

/** A node that answers GetStock, and notes who called. */
async function serve(credentials, address = "127.0.0.1:0") {
  const server = new Server();
  const callers = [];
  const reply = Buffer.from(GetStockResponse.encode(GetStockResponse.fromPartial({ verdict: "OK" })).finish());
  const asIs = (bytes) => bytes;
  const getStock = { path: "/holdfast.v1.Ledger/GetStock", requestStream: false, responseStream: false, requestDeserialize: asIs, responseSerialize: asIs };
  server.addService(
    { getStock },
    {
      getStock(call, callback) {
        callers.push(...call.metadata.get("authorization"));
        callback(null, reply);
      },
    },
  );
  const port = await new Promise((resolve, reject) => {
    server.bindAsync(address, credentials, (error, bound) => (error ? reject(error) : resolve(bound)));
  });
  return { address: `127.0.0.1:${port}`, callers, stop: () => server.forceShutdown() };
}

/** An authority of its own, which has signed itself for this address. */
function certify(name) {
  const [key, certificate] = [file(`${name}.key`), file(`${name}.crt`)];
  const subject = ["-subj", `/CN=${name}`, "-addext", "subjectAltName=IP:127.0.0.1"];
  const kind = ["-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-days", "2"];
  execFileSync("openssl", ["req", ...kind, ...subject, "-keyout", key, "-out", certificate], { stdio: "ignore" });
  return { key: readFileSync(key), certificate: readFileSync(certificate) };
}

const secured = ({ key, certificate }) => ServerCredentials.createSsl(certificate, [{ private_key: key, cert_chain: certificate }], true);

async function until(condition) {
  while (!(await condition())) {
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}

test("require and import give the same", () => {
  const required = createRequire(import.meta.url)("@holdfast/client");
  for (const [name, value] of Object.entries(required)) {
    assert.equal(asModule[name], value, name);
  }
});

test("an omitted request is an empty one", async (context) => {
  const node = await serve(ServerCredentials.createInsecure());
  const client = new Client({ endpoints: node.address });
  context.after(node.stop);
  context.after(() => client.close());
  assert.equal((await client.getStock()).verdict, "OK");
  await assert.rejects(client.listStock(), { kind: "unsupported" }); // it was sent, to a node that has only GetStock
  await assert.rejects(client.setStock(), { kind: "invalid", message: /onHand is required/ });
});

test("wrong options are refused with their names", () => {
  for (const [options, words] of [
    [{ endpoints: "nowhere" }, /^endpoints: invalid address "nowhere"/],
    [{ timeoutMs: 0 }, /^timeoutMs is 0/],
    [{ timeoutMs: Number.NaN }, /^timeoutMs is NaN/],
    [{ timeoutMs: "5000" }, /^timeoutMs must be a number/],
    [{ leaderHints: "false" }, /^leaderHints must be/],
    [{ token: "two words" }, /^token: /],
    [{ token: "a", tokenFile: "b" }, /^token and tokenFile/],
    [{ tokenFile: file("none") }, /^tokenFile: ENOENT/],
    [{ tls: { caFile: file("none") } }, /^tls: ENOENT/],
    [{ tls: { keyFile: import.meta.filename } }, /^tls: /],
  ]) {
    assert.throws(() => new Client(options), { name: "HoldfastError", kind: "invalid", message: words });
  }
});

test("what has been cancelled or closed before does not begin", async () => {
  const client = new Client({ endpoints: "127.0.0.1:1" });
  const reason = new Error("enough");
  const cancelled = { kind: "cancelled", mayHaveBeenExecuted: false, cause: reason };
  await assert.rejects(client.deduct({ orderId: "o" }, { signal: AbortSignal.abort(reason) }), cancelled);
  client.close();
  client.close();
  await assert.rejects(client.deduct({ orderId: "o" }), { kind: "closed", mayHaveBeenExecuted: false });
  await assert.rejects(client.watch().next(), { kind: "closed" });
});

test("one signal ends many calls, and whoever hangs for a token", async () => {
  const warnings = [];
  process.on("warning", (warning) => warnings.push(warning.name));
  const client = new Client({ endpoints: "127.0.0.1:1", token: () => new Promise(() => {}) });
  const controller = new AbortController();
  const calls = Array.from({ length: 50 }, () => client.deduct({ orderId: "o" }, { signal: controller.signal }));
  const watch = client.watch({}, { signal: controller.signal }).next();
  const all = Promise.all([...calls, watch].map((each) => assert.rejects(each, { kind: "cancelled", mayHaveBeenExecuted: false })));
  controller.abort();
  await all;
  client.close();
  await new Promise(setImmediate); // warnings come later
  assert.ok(!warnings.includes("MaxListenersExceededWarning"));
});

test("what is more than a client can hold is refused at once", () => {
  const underWay = new UnderWay();
  const places = Array.from({ length: 16_384 }, () => underWay.enter());
  assert.throws(() => underWay.enter(), { kind: "notExecuted", overloaded: true, mayHaveBeenExecuted: false });
  places[0].leave();
  underWay.enter();
});

test("a watch that no node serves ends when its time is up", async () => {
  const client = new Client({ endpoints: "127.0.0.1:1" });
  const begun = performance.now();
  await assert.rejects(client.watch({}, { timeoutMs: 300 }).next(), { kind: "notExecuted", message: /ECONNREFUSED/ });
  assert.ok(performance.now() - begun >= 300);
  client.close();
});

test("a token comes from a string, a function or a file, as it is then", async () => {
  const node = await serve(ServerCredentials.createInsecure());
  const ask = async (options) => {
    const client = new Client({ endpoints: node.address, ...options });
    await client.getStock({ sku: "A" });
    return client;
  };
  (await ask({ token: "fixed" })).close();
  let count = 0;
  const counting = await ask({ token: async () => `made-${++count}` });
  await counting.getStock({ sku: "A" });
  counting.close();
  assert.deepEqual(node.callers.splice(0), ["fixed", "made-1", "made-2"].map((token) => `Bearer ${token}`));

  writeFileSync(file("token"), "old\n");
  const reading = await ask({ tokenFile: file("token") });
  writeFileSync(file("token"), "new\n");
  await until(async () => {
    await reading.getStock({ sku: "A" });
    return node.callers.includes("Bearer new");
  });
  rmSync(file("token"));
  await reading.getStock({ sku: "A" });
  assert.equal(node.callers.at(-1), "Bearer new");
  reading.close();
  node.stop();
});

test("a token that has come leaves nothing waiting", async () => {
  const { signal } = new AbortController();
  assert.equal(await presentToken({ token: async () => "secret" }, 600_000, signal), "secret");
  assert.deepEqual(getEventListeners(signal, "abort"), []);
});

test("a token that can't be had ends the call, and is in no message", async () => {
  const node = await serve(ServerCredentials.createInsecure());
  for (const [token, words] of [
    [() => Promise.reject(new Error("the vault is shut")), /the vault is shut/],
    [() => "sec\nret", /^(?!.*sec\nret)/s],
    [() => new Promise(() => {}), /cannot get the token: timed out/],
  ]) {
    const client = new Client({ endpoints: node.address, token, timeoutMs: 500 });
    await assert.rejects(client.deduct({ orderId: "o" }), { kind: "denied", mayHaveBeenExecuted: false, message: words });
    client.close();
  }
  assert.deepEqual(node.callers, []);
  node.stop();
});

test("certificates of both sides are checked, and read again when they have changed", async () => {
  const first = certify("shop");
  const node = await serve(secured(first));
  const tls = { caFile: file("shop.crt"), certificateFile: file("shop.crt"), keyFile: file("shop.key") };
  const client = new Client({ endpoints: node.address, tls, timeoutMs: 60_000 });
  assert.equal((await client.getStock({ sku: "A" })).verdict, "OK");

  const nobody = new Client({ endpoints: node.address, tls: { caFile: tls.caFile }, timeoutMs: 500 });
  await assert.rejects(nobody.getStock({ sku: "A" }), { kind: "notExecuted" });
  nobody.close();

  node.stop();
  const second = await serve(secured(certify("shop")), node.address);
  assert.equal((await client.getStock({ sku: "A" })).verdict, "OK");
  client.close();
  second.stop();
});
