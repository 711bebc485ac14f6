/** What the client needs from grpc-js beyond its documented interface. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:net";
import { test } from "node:test";
import { TLSSocket } from "node:tls";
import { Client } from "@holdfast/client";
import { Connections } from "../dist/connections.js";
import { loadTls } from "../dist/credentials.js";

/** Returns the server name of the client's first handshake. The server has no certificate, so the handshake fails. */
async function serverNameSentTo(host, context) {
  const server = createServer().listen(0, "127.0.0.1");
  context.after(() => server.close());
  await once(server, "listening");
  const client = new Client({ endpoints: `${host}:${server.address().port}`, tls: {}, timeoutMs: 120_000 });
  const call = client.getStock({ sku: "A" });
  const name = await new Promise((resolve) => {
    server.on("connection", (socket) => {
      const SNICallback = (sent, proceed) => {
        resolve(sent);
        proceed(null);
      };
      new TLSSocket(socket, { isServer: true, SNICallback }).on("error", () => {
        resolve(undefined);
        socket.destroy();
      });
    });
  });
  client.close();
  await assert.rejects(call, { kind: "closed" });
  return name;
}

test("a host name is sent as the TLS server name, but an IP address is not", async (context) => {
  assert.equal(await serverNameSentTo("localhost", context), "localhost");
  assert.equal(await serverNameSentTo("127.0.0.1", context), undefined);
});

test("a refused connection was not sent, and is reported without the wording of grpc-js", async (context) => {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const address = `127.0.0.1:${server.address().port}`;
  await once(server.close(), "close");
  const connections = new Connections(loadTls(undefined));
  context.after(() => connections.closeAll());
  const attempt = { path: "/none/None", request: Buffer.alloc(0), signal: new AbortController().signal };
  const { isSent, words } = await connections.call(address, attempt, 120_000);
  assert.equal(isSent, false);
  assert.match(words, /^connect ECONNREFUSED [\d.:]+$/);
});
