// calls.mjs SYSTEM LIBRARY PORT FILE: reads a stock level for each SKU in the file, and prints this process's time for
// that. The first call connects, and is not measured.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";

const [system, library, port, file] = process.argv.slice(2);
const { Client } = createRequire(import.meta.url)(library);

/** @typedef {{ read: (sku: string) => Promise<bigint | string>, close: () => unknown }} Connection */

/** @returns {Promise<Connection>} */
async function connect() {
  if (system === "holdfast") {
    const client = new Client({ endpoints: `127.0.0.1:${port}` });
    return {
      read: async (sku) => (await client.getStock({ sku, warehouse: 1 })).stock.onHand,
      close: () => client.close(),
    };
  }
  const client = new Client({ host: "127.0.0.1", port: Number(port), user: "postgres" });
  await client.connect();
  const query = { name: "stock", text: "select * from stock where sku = $1 and warehouse = 1" };
  return {
    read: async (sku) => (await client.query({ ...query, values: [sku] })).rows[0].on_hand,
    close: () => client.end(),
  };
}

const { read, close } = await connect();
const skus = readFileSync(file, "utf8").trim().split("\n").slice(1);
await read(skus[0]);
const before = process.cpuUsage();
let answers = 0;
for (const sku of skus) {
  answers += Number((await read(sku)) > 0);
}
const used = process.cpuUsage(before);
console.log(JSON.stringify({ client_seconds: (used.user + used.system) / 1e6, answers }));
await close();
