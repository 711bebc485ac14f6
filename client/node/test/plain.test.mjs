/** Requests that contain class instances: getters, durations and collections. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Server, ServerCredentials } from "@grpc/grpc-js";
import { Client, LedgerDefinition } from "@holdfast/client";
import { makeCall } from "../dist/requests.js";

const UNITS = "years months weeks days hours minutes milliseconds microseconds nanoseconds".split(" ");

/** An instance of a class that has these fields as getters. */
function instance(fields) {
  class Instance {}
  for (const [name, value] of Object.entries(fields)) {
    Object.defineProperty(Instance.prototype, name, { get: () => value });
  }
  return new Instance();
}

/** A Temporal.Duration, or its shape if the runtime has none. */
function duration(parts) {
  const zeros = Object.fromEntries([...UNITS, "seconds"].map((unit) => [unit, 0]));
  return globalThis.Temporal?.Duration.from(parts) ?? instance({ ...zeros, ...parts, sign: 1, blank: false });
}

const sent = (method, request) => LedgerDefinition.methods[method].requestType.decode(makeCall(method, request).bytes);
const refused = (method, request, message) =>
  assert.throws(() => makeCall(method, request), { kind: "invalid", message });

test("a duration with other units than seconds is refused", () => {
  for (const unit of UNITS) {
    const ttl = duration({ [unit]: 15, seconds: 30 });
    refused("reserve", { orderId: "o", ttl }, new RegExp(`^reserve: ttl has ${unit};`));
    refused("execute", { commands: [{ extend: { orderId: "o", ttl } }] }, /ttl has/);
    refused("getStock", { sku: "A", maxAge: ttl }, /maxAge has/);
  }
  refused("setPolicy", { sku: "A", minShelfLife: duration({ days: 30 }) }, /minShelfLife has days/);
});

test("a duration of seconds alone is sent", () => {
  for (const quantity of [1, 1n]) {
    const request = { orderId: "o", lines: [{ sku: "A", quantity }], ttl: duration({ seconds: 930 }) };
    assert.deepEqual(sent("reserve", request).ttl, { seconds: 930n, nanos: 0 });
  }
});

test("fields behind getters are sent, and other getters are ignored", () => {
  const lines = [{ sku: "A", quantity: 2 }];
  const identity = { requestId: "r", requestedAt: new Date(1) };
  const plain = { orderId: "o", lines, ...identity };
  const release = instance({ ...plain, lines: [instance({ ...lines[0], price: 5 })], total: 10 });
  assert.deepEqual(sent("release", release), sent("release", plain));
  for (const batch of [{}, { atomic: true, ...identity }]) {
    assert.deepEqual(
      sent("execute", instance({ ...batch, commands: [instance({ release })] })),
      sent("execute", { ...batch, commands: [{ release: plain }] }),
    );
  }
  assert.equal(sent("setStock", instance({ sku: "A", onHand: 7 })).onHand, 7n);
});

test("fields behind getters are checked", () => {
  refused("getStock", instance({ sku: "A", maxAge: 2 }), /maxAge must be an object/);
  refused("reserve", instance({ split: "false" }), /split must be a boolean/);
  refused("reserve", { lines: [instance({ sku: { id: 7 } })] }, /sku must be a string/);
  refused("reserve", { lines: [instance({ sku: "A", quantity: 2 ** 53 })] }, /quantity is 9007199254740992/);
  refused("release", instance({ orderId: "o", lines: [] }), /lines is empty/);
  refused("release", instance({ orderId: "o", lines: new Set([{ sku: "A" }]) }), /lines/);
});

test("a collection or a promise is not read as an empty message", () => {
  for (const value of [new Map([["a", "1"]]), new Set(["a"]), new URLSearchParams("a=1"), Promise.resolve({})]) {
    refused("listStock", value, /the request must be a plain object, but its type is /);
    refused("reserve", { orderId: "o", ttl: value }, /ttl must be a plain object/);
    refused("reserve", { orderId: "o", lines: [value] }, /lines\[0\] must be a plain object/);
  }
});

test("later pages and a resumed watch keep the fields behind getters", async (context) => {
  const requests = [];
  const describe = ({ name, requestType, responseType, responseStream }) => ({
    path: `/${LedgerDefinition.fullName}/${name}`,
    responseStream,
    requestDeserialize: (bytes) => requestType.decode(bytes),
    responseSerialize: (reply) => Buffer.from(responseType.encode(responseType.fromPartial(reply)).finish()),
  });
  const { listStock, watch } = LedgerDefinition.methods;
  const server = new Server();
  server.addService(
    { listStock: describe(listStock), watch: describe(watch) },
    {
      listStock({ request }, reply) {
        requests.push(request.skuPrefix);
        reply(null, request.pageToken === "" ? { nextPageToken: "more" } : { stocks: [{ sku: "TEAPOT" }] });
      },
      watch(call) {
        requests.push(call.request.skus);
        call.write({ position: `${call.request.position}x` });
        call.end();
      },
    },
  );
  context.after(() => server.forceShutdown());
  const port = await new Promise((resolve, reject) => {
    server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (error, bound) =>
      error ? reject(error) : resolve(bound),
    );
  });
  const client = new Client({ endpoints: `127.0.0.1:${port}`, timeoutMs: 120_000 });
  context.after(() => client.close());

  await client.listStockIter(instance({ skuPrefix: "TEA" })).next();
  for await (const event of client.watch(instance({ skus: ["MUG"] }))) {
    if (event.position === "xx") break;
  }
  assert.deepEqual(requests, ["TEA", "TEA", ["MUG"], ["MUG"]]);
});
