// connect_client.mjs http://HOST:PORT: the node as a program meets it that uses the clients of the Connect project, with code of their generator.
// In each form that they speak: unary calls, a refusal, an error, a stream. test_connect.py lays out what it imports.
import assert from 'node:assert/strict';
import { Code, ConnectError, createClient } from '@connectrpc/connect';
import { createConnectTransport, createGrpcTransport } from '@connectrpc/connect-node';
import { Cluster } from './holdfast/v1/cluster_pb.js';
import { HistoryRow_Op, Ledger, Verdict } from './holdfast/v1/ledger_pb.js';

const baseUrl = process.argv[2];

/** What a shop does, and what it sees. */
async function shop(transport, name) {
  const ledger = createClient(Ledger, transport);
  const sku = `${name} \u00e9\u{1f9d1}`;

  const set = await ledger.setStock({ sku, onHand: 10n, requestId: `set ${name}` });
  assert.deepEqual([set.verdict, set.stock.onHand], [Verdict.OK, 10n]);
  const reserved = await ledger.reserve({ orderId: name, lines: [{ sku, quantity: 3n }], ttl: { seconds: 60n } });
  assert.equal(reserved.verdict, Verdict.OK);
  const refused = await ledger.reserve({ orderId: `${name} more`, lines: [{ sku, quantity: 99n }] });
  assert.deepEqual([refused.verdict, refused.failedLines[0].available], [Verdict.INSUFFICIENT_STOCK, 7n]);
  const { stock } = await ledger.getStock({ sku });
  assert.deepEqual([stock.onHand, stock.reserved, stock.available], [10n, 3n, 7n]);
  const { order } = await ledger.getOrder({ orderId: name });
  assert.deepEqual([order.lines[0].sku, order.expiresAt.seconds - order.createdAt.seconds], [sku, 60n]);
  assert.equal((await createClient(Cluster, transport).status({})).members.length, 1);

  await assert.rejects(ledger.getStock({ sku: '' }), (error) => {
    assert.ok(error instanceof ConnectError);
    assert.equal(error.code, Code.InvalidArgument);
    assert.match(error.rawMessage, /sku/);
    return true;
  });

  const { SET, RESERVE, DEDUCT } = HistoryRow_Op;
  const seen = [];
  for await (const { change } of ledger.watch({ skus: [sku], ops: [SET, RESERVE, DEDUCT], fromOldest: true })) {
    if (change) {
      seen.push(change.op);
    }
    if (change?.op === RESERVE) {
      await ledger.deduct({ orderId: name }); // while the stream goes on
    }
    if (change?.op === DEDUCT) {
      break; // which ends the call
    }
  }
  assert.deepEqual(seen, [SET, RESERVE, DEDUCT]);
  const refund = { orderId: name, requestId: `return ${name}` };
  await assert.rejects(ledger.returnOrder({ ...refund, lines: [] }), { code: Code.InvalidArgument });
  assert.equal((await ledger.returnOrder({ ...refund, all: true })).verdict, Verdict.OK);
  await assert.rejects(async () => {
    for await (const event of ledger.watch({ skus: [sku], position: 'nowhere' })) {
      assert.fail(`an event after no position: ${event.position}`);
    }
  }, ConnectError);
  console.log(name);
}

for (const httpVersion of ['1.1', '2']) {
  for (const useBinaryFormat of [false, true]) {
    for (const useHttpGet of [false, true]) {
      const form = `Connect, HTTP/${httpVersion}, ${useBinaryFormat ? 'binary' : 'JSON'}${useHttpGet ? ', GET' : ''}`;
      await shop(createConnectTransport({ baseUrl, httpVersion, useBinaryFormat, useHttpGet }), form);
    }
  }
}
await shop(createGrpcTransport({ baseUrl }), 'gRPC');
process.exit(0); // connections that stay open would keep it
