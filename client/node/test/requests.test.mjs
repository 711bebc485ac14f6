import assert from "node:assert/strict";
import { test } from "node:test";
import { runInNewContext } from "node:vm";
import { Client, CommandResult, DeductRequest, ExecuteRequest, ExecuteResponse, LedgerDefinition, ReleaseRequest, SetStockRequest } from "../dist/index.js";
import { asResent, makeCall } from "../dist/requests.js";

const refused = (method, request, words) => assert.throws(() => makeCall(method, request), { name: "HoldfastError", kind: "invalid", message: words });

test("a number of which 0 destroys something must be given", () => {
  refused("setStock", { sku: "A" }, /^setStock: onHand is required/);
  refused("setStock", { sku: "A", onHand: undefined }, /onHand is required/);
  refused("submitCount", { countId: "c", lines: [{ sku: "A", quantity: 1n }, { sku: "B" }] }, /quantity is required/);
  refused("execute", { commands: [{ setStock: { sku: "A" } }] }, /onHand is required/);
  assert.equal(SetStockRequest.decode(makeCall("setStock", { sku: "A", onHand: 0n }).bytes).onHand, 0n);
});

test("a blank or a boolean is refused wherever a quantity is required", () => {
  const requestsWith = (quantity) => [
    ["setStock", { sku: "A", onHand: quantity }],
    ["setStock", { sku: "A", onHand: 7, lots: [{ lot: "L1", quantity }] }],
    ["putQuota", { sku: "A", channel: "app", quantity }],
    ["submitCount", { countId: "c", lines: [{ sku: "A", quantity }] }],
    ["submitCount", { countId: "c", lines: [{ sku: "A", quantity: 7 }], lots: [{ sku: "A", lot: "L1", quantity }] }],
  ];
  for (const [method, request] of ["", " ", "\t\n", "\u00a0", false, true, [], [""]].flatMap(requestsWith)) {
    refused(method, request, /(onHand|quantity).* must be/);
    for (const atomic of [false, true]) {
      refused("execute", { atomic, commands: [{ [method]: request }] }, /(onHand|quantity).* must be/);
    }
  }
  const encoded = ([method, request]) => makeCall(method, { ...request, requestId: "r", requestedAt: new Date(1) }).bytes;
  for (const quantity of [0, "0", 7, "7", " 7 "]) {
    assert.deepEqual(requestsWith(quantity).map(encoded), requestsWith(BigInt(quantity)).map(encoded));
  }
});

test("no number may be blank or a boolean", () => {
  let numbers = 0;
  const required = { setStock: { onHand: 1n }, putQuota: { quantity: 1n } };
  for (const [method, { requestType }] of Object.entries(LedgerDefinition.methods)) {
    for (const field of Object.keys(requestType.fromPartial({}))) {
      const sample = requestType.fromJSON({ [field]: 1 })[field];
      for (const value of sample === 1 || sample === 1n ? ["", " ", false, true] : []) {
        refused(method, { ...required[method], [field]: value }, new RegExp(`${field} must be a number|${field}: invalid u?int32`));
        numbers++;
      }
    }
  }
  assert.ok(numbers > 300, `${numbers} values were tried`);
  refused("reserve", { orderId: "o", lines: [{ sku: "A", quantity: 1, warehouse: "" }] }, /warehouse must be a number, not a blank/);
  refused("reserve", { orderId: "o", ttl: { seconds: "" } }, /seconds must be a number/);
  refused("reserve", { orderId: "o", sources: [2, ""] }, /sources\[1\] must be a number/);
  makeCall("setPolicy", { sku: "A", warehouse: "2", safetyStock: undefined, remark: "" });
});

test("two ids never become one", () => {
  for (const id of [Number("1745123456789012345"), 2 ** 53, NaN, Infinity, 1.5, Buffer.from([0xff, 1]), new Uint8Array([65])]) {
    refused("reserve", { orderId: id }, /^reserve: orderId must be a string/);
    refused("sumStock", { skus: ["A", id] }, /skus\[1\] must be a string/);
    refused("execute", { commands: [{ deduct: { orderId: "o", requestId: id } }] }, /requestId must be a string/);
  }
  const sent = (orderId) => DeductRequest.decode(makeCall("deduct", { orderId }).bytes).orderId;
  assert.deepEqual([2 ** 53 - 1, 1745123456789012345n, Buffer.from("ö-1")].map(sent), ["9007199254740991", "1745123456789012345", "ö-1"]);
});

test("a key beside a command is not dropped", () => {
  const adjustStock = { sku: "A", change: 1, reason: "RECEIVE" };
  for (const atomic of [false, true]) {
    refused("execute", { atomic, commands: [{ requestId: "d-1", adjustStock }] }, /unknown field requestId$/);
    refused("execute", { atomic, commands: [{ adjustStock, deduct: "o" }] }, /deduct must be an object/);
    makeCall("execute", { atomic, commands: [{ adjustStock, deduct: undefined }] });
  }
});

test("a blank or a boolean does not clear a mark", () => {
  for (const mark of ["damaged", "inspection"]) {
    const request = (value) => ({ sku: "A", onHand: 7, [mark]: value });
    for (const value of ["", " ", false, true]) {
      refused("setStock", request(value), new RegExp(`${mark} must be a number`));
      refused("execute", { commands: [{ setStock: request(value) }] }, /must be a number/);
    }
    const sent = (value) => SetStockRequest.decode(makeCall("setStock", request(value)).bytes)[mark];
    assert.deepEqual([undefined, null, 0, "2"].map(sent), [undefined, undefined, 0n, 2n]);
  }
});

test("a Date from another realm is a Date", () => {
  for (const onHand of [1, 1n]) {
    const { bytes } = makeCall("setStock", { sku: "A", onHand, asOf: runInNewContext("new Date(1234)") });
    assert.deepEqual(SetStockRequest.decode(bytes).asOf, new Date(1234));
  }
});

test("a test can replace the methods of a client", () => {
  const client = new Client();
  client.close();
  for (const name of ["reserve", "deductAll", "listStockIter"]) {
    client[name] = () => "replaced";
    assert.equal(client[name](), "replaced");
  }
});

test("an empty list does not mean all there is", () => {
  for (const method of ["release", "deduct", "returnOrder", "receiveTransfer", "openCount", "postCount"]) {
    refused(method, { lines: [] }, /lines is empty/);
    makeCall(method, {});
  }
  refused("execute", { commands: [{ release: { orderId: "o", lines: [] } }] }, /lines is empty/);
});

test("a request can be kept as JSON, and given again", () => {
  const { command, bytes } = makeCall("release", { orderId: "o" });
  const kept = JSON.stringify(ReleaseRequest.toJSON(ReleaseRequest.fromPartial(command)));
  const again = makeCall("release", ReleaseRequest.fromJSON(JSON.parse(kept)));
  assert.deepEqual(ReleaseRequest.decode(again.bytes), { ...ReleaseRequest.decode(bytes), resent: true });
  makeCall("execute", { commands: [{ release: ReleaseRequest.fromJSON(JSON.parse(kept)) }] });
  makeCall("execute", ExecuteRequest.fromJSON({ commands: [{ release: JSON.parse(kept) }] }));
});

test("a misspelt field is refused wherever it stands", () => {
  refused("release", { orderId: "o", line: [{ sku: "A" }] }, /unknown field line$/);
  refused("reserve", { orderId: "o", lines: [{ sku: "A", quantity: 1n }, { sku: "A", qty: 1n }] }, /unknown field qty$/);
  refused("reserve", { orderId: "o", ttl: { minutes: 5n } }, /unknown field minutes$/);
  refused("execute", { commands: [{ reserve: { order: "o" } }] }, /unknown field order$/);
});

test("what is no value of a field's type is refused", () => {
  refused("reserve", { orderId: "o", lines: [{ sku: "A", quantity: 1.5 }] }, /^reserve: .*BigInt/);
  refused("setStock", { sku: "A", onHand: 2n ** 63n }, /^setStock: /);
  refused("extend", { orderId: "o", requestedAt: new Date(NaN) }, /^extend: /);
  refused("execute", { commands: [{}] }, /one command/);
  refused("execute", { commands: [{ deduct: {}, release: {} }] }, /one command/);
});

test("a value that the encoder rejects is named", () => {
  for (const requestedAt of [1700000000, "2026-01-02T03:04:05Z", { seconds: 1n }, new Date(NaN)]) {
    refused("deduct", { orderId: "o", requestedAt }, /^deduct: requestedAt must be a valid Date; convert a Unix time/);
  }
  refused("reserve", { orderId: "o", lines: { sku: "A" } }, /^reserve: lines must be an array/);
  refused("reserve", { lines: [{ sku: "A" }, { sku: "B", quantity: "two" }] }, /invalid value for lines\[1\]\.quantity: /);
  refused("getStock", { sku: "A", warehouse: -1 }, /invalid value for warehouse: /);
  refused("execute", { commands: [{ release: {} }, { deduct: { requestedAt: 5 } }] }, /commands\[1\]\.deduct\.requestedAt must be a valid Date/);
  const required = { setStock: { onHand: 1n }, putQuota: { quantity: 1n } };
  for (const [name, { requestType }] of Object.entries(LedgerDefinition.methods)) {
    for (const field of Object.keys(requestType.fromPartial({}))) {
      refused(name, { ...required[name], [field]: { wrong: 1 } }, new RegExp(`\\b(${field}|unknown field wrong)\\b`));
    }
  }
});

test("a value that would be sent as something else is refused", () => {
  for (const ttl of [900, 900n, "15m", true, [], new Date()]) {
    refused("reserve", { orderId: "o", ttl }, /^reserve: ttl must be an object such as \{ seconds/);
  }
  refused("execute", { commands: [{ extend: { orderId: "o", ttl: 900 } }] }, /ttl must be an object/);
  refused("reserve", { orderId: "o", lines: ["A"] }, /lines\[0\] must be an object/);
  refused("execute", { commands: [{ release: { orderId: "o" } }, null] }, /one command/);
  refused("execute", { commands: { release: { orderId: "o" } } }, /commands must be an array/);
  refused("reserve", { orderId: "o", split: "false" }, /split must be a boolean/);
  refused("reserve", { orderId: { id: 7 } }, /orderId must be a string/);
  refused("sumStock", { skus: ["A", {}] }, /skus\[1\] must be a string/);
  refused("getStock", { sku: "A", consistency: "stale" }, /consistency has no value "stale"/);
  refused("listStock", "A", /the request must be an object/);
  refused("listStock", null, /the request must be an object/);
});

test("a value that is converted without loss is accepted", () => {
  const { bytes } = makeCall("reserve", { orderId: 17, split: 1, ttl: { seconds: 900n }, lines: [{ sku: "A", warehouse: "2" }], remark: null });
  const sent = LedgerDefinition.methods.reserve.requestType.decode(bytes);
  assert.deepEqual([sent.orderId, sent.split, sent.ttl.seconds, sent.lines[0].warehouse], ["17", true, 900n, 2]);
});

test("a command gets an id and a time; given ones stay, and may have been sent before", () => {
  const made = DeductRequest.decode(makeCall("deduct", { orderId: "o" }).bytes);
  assert.match(made.requestId, /^[0-9a-f]{32}$/);
  assert.ok(Math.abs(made.requestedAt - Date.now()) < 60_000);
  assert.equal(made.resent, false);
  const requestedAt = new Date("2026-01-02T03:04:05.678Z");
  const given = DeductRequest.decode(makeCall("deduct", { orderId: "o", requestId: "r", requestedAt }).bytes);
  assert.deepEqual([given.requestId, given.requestedAt, given.resent], ["r", requestedAt, true]);
});

test("what is sent again says so, and is the same otherwise", () => {
  const { bytes } = makeCall("deduct", { orderId: "o" });
  assert.deepEqual(DeductRequest.decode(asResent(bytes)), { ...DeductRequest.decode(bytes), resent: true });
});

test("results say under which id their command went", () => {
  const result = CommandResult.fromPartial({ verdict: "OK" });
  const ids = (request, results) => {
    const call = makeCall("execute", request);
    const reply = call.decode(Buffer.from(ExecuteResponse.encode({ results }).finish()));
    return [reply?.results.map((each) => each.requestId), ExecuteRequest.decode(call.bytes)];
  };
  const commands = [{ release: { orderId: "a" } }, { release: { orderId: "b", requestId: "mine" } }];
  const [own, sent] = ids({ commands }, [result, result]);
  assert.deepEqual(own, sent.commands.map((command) => command.release.requestId));
  assert.equal(own[1], "mine");
  assert.equal(ids(ExecuteRequest.fromPartial({ commands }), [result, result])[0][1], "mine");
  const [shared, atomic] = ids({ atomic: true, commands: [{ release: { orderId: "a" } }, { release: { orderId: "b" } }] }, [result, result]);
  assert.deepEqual(shared, [atomic.requestId, atomic.requestId]);
  assert.deepEqual(atomic.commands.map((command) => command.release.requestId), ["", ""]);
  assert.equal(ids({ commands }, [result])[0], undefined, "one result for two commands is no reply");
});

test("a reply without a verdict is none", () => {
  assert.equal(makeCall("deduct", { orderId: "o" }).decode(Buffer.alloc(0)), undefined);
  assert.equal(makeCall("getStock", { sku: "A" }).decode(Buffer.alloc(0)), undefined);
  assert.deepEqual(makeCall("listStock", {}).decode(Buffer.alloc(0)).stocks, []);
});

test("commands are those that have a request id", () => {
  for (const [name, { requestType, options }] of Object.entries(LedgerDefinition.methods)) {
    assert.equal("requestId" in requestType.fromPartial({}), options.idempotencyLevel !== "NO_SIDE_EFFECTS", name);
  }
});
