/**
 * An HTTP checkout service, with Express. It keeps no state of its own, and every request is safe to repeat.
 *
 * It does not authorize shipping, because a repeated payment is OK too. A shop stores the first answer to each order's
 * payment, and checks the order before dispatch, as docs/guides/order-database.md shows.
 *
 *     npm install express
 *     HOLDFAST_ENDPOINTS=127.0.0.1:7070 PORT=8080 node checkout.mjs
 *     curl -X PUT localhost:8080/orders/order-1 --json '{"lines": [{"sku": "TEAPOT", "quantity": 2}]}'
 *     curl -X POST localhost:8080/orders/order-1/pay
 */
import { assertOk, Client, HoldfastError, VerdictError } from "@holdfast/client";
import express from "express";

const OK = { verdict: "OK" };
const UNITS_GONE = ["INSUFFICIENT_STOCK", "LIMIT_EXCEEDED", "SKU_NOT_FOUND", "WAREHOUSE_DISABLED"];
const ledger = new Client({ endpoints: process.env.HOLDFAST_ENDPOINTS, int64: "number" });

/** Sells a paid order, even if its hold has ended. Returns "sold", "refund" or "review". */
async function sell(orderId) {
  // The request id makes a refusal final for one day. After that, a repeat could sell a refunded order.
  const { verdict } = await ledger.deductAll({ orderId, reacquire: true, requestId: `payment:${orderId}` });
  // A replayed result can have an old orderState, so read the order.
  const { state } = assertOk(await ledger.getOrder({ orderId })).order;
  if (verdict === "OK" && state === "DEDUCTED") return "sold";
  if (verdict === "OK" && state === "RETURNED") return "refund"; // sold, and cancelled since
  if (UNITS_GONE.includes(verdict) && (state === "EXPIRED" || state === "RELEASED")) return "refund";
  return "review";
}

/** Returns the refunded lines to stock once, however often and however late the event is delivered. */
async function restock({ id, order_id: orderId, lines }) {
  assertOk(await ledger.returnOrderLines({ orderId, lines, requestId: `refund:${id}` }));
}

const app = express().use(express.json());

app.get("/stock/:sku", async (request, response) => {
  // Without the check, an unknown SKU would look sold out.
  const { stock } = assertOk(await ledger.getStock({ sku: request.params.sku }));
  response.json({ sku: stock.sku, available: stock.available });
});

app.put("/orders/:id", async (request, response) => {
  assertOk(await ledger.reserve({ orderId: request.params.id, lines: request.body?.lines, ttl: { seconds: 900 } }));
  response.json(OK);
});

app.post("/orders/:id/pay", async (request, response) => {
  const outcome = await sell(request.params.id);
  if (outcome === "sold") response.json(OK);
  else response.status(409).json({ action: outcome });
});

app.post("/orders/:id/cancel", async (request, response) => {
  assertOk(await ledger.releaseAll({ orderId: request.params.id, unlessConfirmed: true }));
  response.json(OK);
});

// A real service verifies the provider's signature first.
app.post("/webhooks/refund", async (request, response) => {
  const event = request.body ?? {};
  if (typeof event.id !== "string" || event.id === "") {
    response.status(400).json({ error: "the event needs an id" });
    return;
  }
  // The shop sets this metadata if it refunds units that are already back in stock.
  if (event.metadata?.restock !== "no") await restock(event);
  response.json(OK);
});

app.use((error, request, response, next) => {
  if (error instanceof VerdictError) {
    response.status(error.verdict.endsWith("_NOT_FOUND") ? 404 : 409).json({ verdict: error.verdict });
  } else if (error instanceof HoldfastError) {
    // After a 503 the caller repeats its request, which is safe even if the outcome is unknown.
    response.status(error.kind === "invalid" ? 400 : 503).json({ error: error.message });
  } else {
    next(error);
  }
});

const server = app.listen(Number(process.env.PORT ?? 8080), "127.0.0.1", (error) => {
  if (error) throw error;
  console.log(`listening on http://127.0.0.1:${server.address().port}`);
});
