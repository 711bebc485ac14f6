/**
 * A small order service that handles carts, payments, cancellations and refunds with Holdfast.
 *
 *     node orders.mjs 127.0.0.1:7070,127.0.0.1:7071,127.0.0.1:7072 orders.journal <<END
 *     cart order-1 TEAPOT=2 MUG=1
 *     pay order-1
 *     refund order-1
 *     cart order-2 TEAPOT=1
 *     cancel order-2
 *     END
 *
 * Each step is written to a journal, with its request id, before it is sent. After a crash, restart the program with
 * the same journal: it retries unfinished steps with the same ids, so nothing is executed twice.
 */
import { randomUUID } from "node:crypto";
import { closeSync, fsyncSync, openSync, readFileSync, truncateSync, writeSync } from "node:fs";
import { createInterface } from "node:readline";
import { Client, HoldfastError } from "@holdfast/client";

/** Records { id, at, words } before a step is sent, and { done: id } when it is done. */
class Journal {
  constructor(path) {
    this.file = openSync(path, "a");
    const text = readFileSync(path, "utf8");
    const whole = text.slice(0, text.lastIndexOf("\n") + 1); // an incomplete last line was never sent
    truncateSync(path, Buffer.byteLength(whole));
    const lines = whole.split("\n").filter(Boolean).map((line) => JSON.parse(line));
    const done = new Set(lines.map((line) => line.done));
    this.left = lines.filter((line) => line.id !== undefined && !done.has(line.id));
  }

  /** Returns once the line is on disk. */
  write(line) {
    writeSync(this.file, `${JSON.stringify(line)}\n`);
    fsyncSync(this.file);
  }

  close() {
    closeSync(this.file);
  }
}

function linesOf(words) {
  return words.map((word) => {
    const [, sku, quantity] = /^(.+)=([1-9]\d*)$/.exec(word) ?? [];
    if (sku === undefined) {
      throw new Error(`${word} is not SKU=QUANTITY`);
    }
    return { sku, quantity: BigInt(quantity) };
  });
}

/** The ledger call for each kind of step. */
const STEPS = {
  async cart(client, identity, orderId, words) {
    const lines = linesOf(words);
    const { available } = await client.checkStock({ lines }); // advisory only: the Reserve decides
    if (!available) {
      console.error(`${orderId}: stock may be insufficient`);
    }
    return client.reserve({ ...identity, orderId, lines, ttl: { seconds: 900n } });
  },
  pay: (client, identity, orderId) => client.deduct({ ...identity, orderId }),
  cancel: (client, identity, orderId) => client.release({ ...identity, orderId }),
  refund: (client, identity, orderId) => client.returnOrder({ ...identity, orderId }),
};

function check([verb, orderId, ...more]) {
  if (!Object.hasOwn(STEPS, verb) || orderId === undefined || (verb === "cart") !== more.length > 0) {
    throw new Error("expected cart ORDER SKU=QUANTITY... or pay|cancel|refund ORDER");
  }
  linesOf(more);
}

/** Retries the same request until the ledger returns a verdict. */
async function ask(client, { id, at, words: [verb, orderId, ...more] }) {
  for (;;) {
    try {
      const { verdict, failedLines } = await STEPS[verb](client, { requestId: id, requestedAt: new Date(at) }, orderId, more);
      const why = failedLines.map((line) => `, ${line.sku}: ${line.requested} wanted, ${line.available} available`);
      return verdict + why.join(""); // a refusal is a normal result
    } catch (error) {
      if (error instanceof HoldfastError && error.kind === "invalid") {
        return `INVALID, ${error.message}`; // retrying cannot help, and would block later steps
      }
      if (!(error instanceof HoldfastError && (error.kind === "notExecuted" || error.kind === "unknown"))) {
        throw error; // unexpected: the step stays in the journal
      }
      console.error(`${error.message}; retrying`);
    }
  }
}

async function finish(client, journal, step) {
  console.log(`${step.words.slice(0, 2).join(" ")}: ${await ask(client, step)}`);
  journal.write({ done: step.id });
}

async function main(endpoints, path) {
  const client = new Client({ endpoints });
  const journal = new Journal(path);
  try {
    for (const step of journal.left) {
      await finish(client, journal, step);
    }
    for await (const line of createInterface({ input: process.stdin })) {
      const words = line.split(/\s+/).filter(Boolean);
      try {
        check(words);
      } catch (error) {
        console.error(`${line}: ${error.message}`);
        continue;
      }
      const step = { id: randomUUID(), at: new Date(), words };
      journal.write(step); // from here on it is executed exactly once
      await finish(client, journal, step);
    }
  } finally {
    client.close();
    journal.close();
  }
}

if (process.argv.length !== 4) {
  console.error("usage: node orders.mjs HOST:PORT,HOST:PORT,... JOURNAL");
  process.exit(2);
}
await main(process.argv[2], process.argv[3]);
