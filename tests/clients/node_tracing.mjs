/**
 * Interceptors of the Node.js client, and the propagation of OpenTelemetry's context to a node. test_node.py runs this
 * with the packed client; the OpenTelemetry packages are not among the client's own dependencies.
 */
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { test } from "node:test";

// The instrumentation hooks into require, and must be there before gRPC is loaded.
const require = createRequire(import.meta.url);
const { context, propagation, trace } = require("@opentelemetry/api");
const { AsyncLocalStorageContextManager } = require("@opentelemetry/context-async-hooks");
const { W3CTraceContextPropagator } = require("@opentelemetry/core");
const { TracerProvider } = require("@opentelemetry/sdk-trace");
const { GrpcInstrumentation } = require("@opentelemetry/instrumentation-grpc");
const provider = new TracerProvider();
trace.setGlobalTracerProvider(provider);
context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());
propagation.setGlobalPropagator(new W3CTraceContextPropagator());
const instrumentation = new GrpcInstrumentation();
const { InterceptingCall, Server, ServerCredentials, status } = require("@grpc/grpc-js");
const { Client, CommandResult, DeductRequest, WatchEvent } = require("@holdfast/client");

/** A node that loses the reply to the first attempt of a command, and records the trace id of every call. */
async function serve(testContext) {
  const node = { traceIds: [], resent: [] };
  const record = (call) => node.traceIds.push(call.metadata.get("traceparent")[0]?.split("-")[1]);
  const method = (name, reply, responseStream) => ({
    path: `/holdfast.v1.Ledger/${name}`,
    requestStream: false,
    responseStream,
    requestDeserialize: (bytes) => bytes,
    responseSerialize: (message) => Buffer.from(reply.encode(reply.fromPartial(message)).finish()),
  });
  const server = new Server();
  server.addService(
    { deduct: method("Deduct", CommandResult, false), watch: method("Watch", WatchEvent, true) },
    {
      deduct(call, callback) {
        record(call);
        const attempts = node.resent.push(DeductRequest.decode(call.request).resent);
        callback(attempts === 1 ? { code: status.UNKNOWN, details: "the reply is lost" } : null, { verdict: "OK" });
      },
      watch(call) {
        record(call);
        call.write({ position: "1" });
      },
    },
  );
  testContext.after(() => server.forceShutdown());
  node.port = await new Promise((resolve, reject) => {
    server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (error, port) =>
      error ? reject(error) : resolve(port),
    );
  });
  return node;
}

/** Both attempts of a command, and a watch, belong to the caller's trace. */
async function assertTraced(testContext, options) {
  const node = await serve(testContext);
  const client = new Client({ endpoints: `127.0.0.1:${node.port}`, timeoutMs: 60_000, ...options });
  testContext.after(() => client.close());
  const traceId = await provider.getTracer("shop").startActiveSpan("checkout", async (span) => {
    assert.ok((await client.deductAll({ orderId: "order" })).ok);
    for await (const event of client.watch()) {
      assert.equal(event.position, "1");
      break;
    }
    return span.spanContext().traceId;
  });
  assert.deepEqual(node.resent, [false, true]);
  assert.deepEqual(node.traceIds, [traceId, traceId, traceId]);
}

test("automatic instrumentation", async (testContext) => {
  await assertTraced(testContext, {});
  // A command that never left is still known not to have been executed.
  const node = await serve(testContext);
  const client = new Client({ endpoints: `127.0.0.1:${node.port}`, tls: {}, timeoutMs: 200 });
  testContext.after(() => client.close());
  await assert.rejects(client.deductAll({ orderId: "order" }), { kind: "notExecuted" });
});

test("an interceptor", async (testContext) => {
  instrumentation.disable();
  const propagate = (options, nextCall) =>
    new InterceptingCall(nextCall(options), {
      start(metadata, listener, next) {
        propagation.inject(context.active(), metadata, { set: (carrier, key, value) => carrier.set(key, value) });
        next(metadata, listener);
      },
    });
  await assertTraced(testContext, { interceptors: [propagate] });
});
