/** Requests that contain class instances: getters, durations and collections. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { runInNewContext } from "node:vm";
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

/** A Temporal.Duration, or its shape if Node.js was built without Temporal, as conda-forge's is. */
function duration(parts) {
  const zeros = Object.fromEntries([...UNITS, "seconds"].map((unit) => [unit, 0]));
  const standIn = instance({ ...zeros, ...parts, sign: 1, blank: false });
  Object.defineProperty(Object.getPrototypeOf(standIn), Symbol.toStringTag, { value: "Temporal.Duration" });
  return globalThis.Temporal?.Duration.from(parts) ?? standIn;
}

const withMethod = (name, fields) => Object.assign(Object.create({ [name]() {} }), fields);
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

test("a method that is named like an action or a description is ignored", () => {
  class Order {
    orderId = "o";
    lines = [{ sku: "A", quantity: 2 }];
    requestId = "r";
    requestedAt = new Date(1);
    confirm() {}
    split() {}
    reason() {}
  }
  const order = new Order();
  // As MobX binds an action.
  Object.defineProperty(order, "split", { value: order.split.bind(order) });
  assert.deepEqual(sent("reserve", order), sent("reserve", { ...order }));
  assert.deepEqual(
    sent("execute", { commands: [{ reserve: order }] }),
    sent("execute", { commands: [{ reserve: { ...order } }] }),
  );
  // These fields are optional, so their types do not show in an empty message.
  const { name, address } = sent("putWarehouse", instance({ warehouse: 2, name() {}, address() {} }));
  assert.deepEqual([name, address], [undefined, undefined]);
});

test("a method that is named like any other field is refused", () => {
  refused("release", withMethod("lines", { orderId: "o" }), /lines must be an array/);
  refused("execute", { commands: [{ release: withMethod("lines", { orderId: "o" }) }] }, /lines must be an array/);
  refused("reserve", { lines: [withMethod("warehouse", { sku: "A", quantity: 1 })] }, /lines\[0\]\.warehouse/);
  refused("submitCount", { lines: [withMethod("quantity", { sku: "A" })] }, /lines\[0\]\.quantity/);
  refused("setStock", withMethod("expectedVersion", { sku: "A", onHand: 1 }), /expectedVersion/);
  refused("setStock", withMethod("asOf", { sku: "A", onHand: 1 }), /asOf must be a valid Date/);
  refused("reserve", withMethod("ttl", { orderId: "o" }), /ttl must be an object/);
  refused("reserve", withMethod("mode", { orderId: "o" }), /mode has no value/);
  refused("sumStock", withMethod("skus", {}), /skus must be an array/);
});

test("a method that is named like a safeguard or a selector of stock is refused", () => {
  refused("release", withMethod("unlessConfirmed", { orderId: "o" }), /unlessConfirmed must be a boolean/);
  refused("undoImport", withMethod("dryRun", { importId: "i" }), /dryRun must be a boolean/);
  refused("execute", withMethod("atomic", { commands: [{ release: { orderId: "o" } }] }), /atomic must be a boolean/);
  refused("adjustStock", withMethod("requestId", { sku: "A" }), /requestId must be a string/);
  refused("listLotStock", withMethod("lot", { sku: "A" }), /lot must be a string/);
  refused("reserve", withMethod("pool", { orderId: "o" }), /pool must be a string/);
  refused("reserve", withMethod("channel", { orderId: "o" }), /channel must be a string/);
  refused("completeImport", withMethod("skuPrefix", { importId: "i" }), /skuPrefix must be a string/);
  refused("setStock", withMethod("netOfConfirmed", { sku: "A", onHand: 1 }), /netOfConfirmed must be a boolean/);
  refused("putWarehouse", withMethod("enabled", { warehouse: 2 }), /enabled must be a boolean/);
  refused("putQuota", withMethod("cap", { sku: "A", quantity: 1 }), /cap must be a boolean/);
  refused("returnOrder", withMethod("discard", { orderId: "o" }), /discard must be a boolean/);
});

test("a function that is given as a value is refused", () => {
  refused("reserve", { orderId: "o", confirm: () => true }, /confirm must be a boolean/);
  refused("reserve", { orderId: "o", requestId: () => "r" }, /requestId must be a string/);
  refused("sumStock", { skus: [() => "A"] }, /skus\[0\] must be a string/);
});

/** Like an ObjectId or a Decimal. */
class Wrapper {
  constructor(value) {
    this.value = value;
  }
  toString() {
    return `${this.value}`;
  }
}

test("an object is sent as its text, or as the integer that its text states", () => {
  const request = { orderId: new Wrapper("o"), lines: [{ sku: new Wrapper(17), quantity: new Wrapper(2) }] };
  const { orderId, lines } = sent("reserve", request);
  assert.deepEqual([orderId, lines[0].sku, lines[0].quantity], ["o", "17", 2n]);
  for (const onHand of [...[2.5, NaN, "", undefined].map((value) => new Wrapper(value)), new Date(7), new Error("7")]) {
    refused("setStock", { sku: "A", onHand }, /onHand/);
  }
});

test("an error, or an object without a value, is not an id", () => {
  const errors = [new Error("timeout"), new DOMException("timeout"), runInNewContext("new Error('timeout')")];
  for (const id of [...errors, ...[undefined, null, NaN].map((value) => new Wrapper(value))]) {
    refused("reserve", { orderId: id, lines: [{ sku: "A", quantity: 1 }] }, /orderId must be a string, not an /);
    refused("execute", { commands: [{ release: { orderId: "o", requestId: id } }] }, /requestId must be a string/);
    refused("sumStock", { skus: [id] }, /skus\[0\] must be a string/);
  }
});

test("a caught error may be given as free text", () => {
  const error = new Error("declined");
  assert.equal(sent("release", { orderId: "o", reason: error }).reason, "Error: declined");
  const { remark, metadata } = sent("adjustStock", { sku: "A", remark: error, metadata: error });
  assert.deepEqual([remark, metadata], ["Error: declined", "Error: declined"]);
});

test("a program's own duration may offer its length in other units too", () => {
  for (const totals of [
    { minutes: 15, milliseconds: 900_000 },
    { hours: 0.25, days: 900 / 86_400, months: 900 / (30 * 86_400), years: 900 / (365.25 * 86_400) },
    { hours: 0, milliseconds: 900_999 },
  ]) {
    for (const seconds of [900, 900n]) {
      const ttl = instance({ seconds, ...totals });
      assert.deepEqual(sent("reserve", { orderId: "o", ttl }).ttl, { seconds: 900n, nanos: 0 });
    }
  }
});

test("a program's own duration is refused if another unit shows that it is longer than its seconds", () => {
  refused("reserve", { orderId: "o", ttl: instance({ minutes: 1, seconds: 59 }) }, /ttl has minutes/);
  refused("setPolicy", { sku: "A", minShelfLife: instance({ days: 30, seconds: 0 }) }, /minShelfLife has days/);
  refused("reserve", { orderId: "o", ttl: instance({ minutes: () => 15, seconds: 30 }) }, /ttl has minutes/);
  refused("reserve", { orderId: "o", ttl: instance({ milliseconds: 500, seconds: 0 }) }, /ttl has milliseconds/);
  for (const unit of UNITS) {
    refused("reserve", { orderId: "o", ttl: instance({ [unit]: 1 }) }, new RegExp(`ttl has ${unit};`));
  }
});

test("a getter that fails does not count as a missing field", () => {
  class Order {
    orderId = "o";
    get lines() {
      throw new Error("the lines are not loaded");
    }
  }
  refused("release", new Order(), /the lines are not loaded/);
});

test("an error hands back the numbers of a command as they were given", () => {
  const lines = [{ sku: "A", quantity: 2 }];
  assert.deepEqual(makeCall("reserve", { orderId: "o", lines }).command.lines, lines);
});
