/**
 * The driver of client/node: tests/clients/driver.py says what it reads and writes. It stands beside an installed package, and uses it as any program does.
 */
import { createInterface } from "node:readline";
import { Client, HoldfastError, LedgerDefinition, WatchEvent, WatchRequest } from "@holdfast/client";

let client;
const underWay = new Map();

function tell(id, line) {
  process.stdout.write(`${JSON.stringify({ id, ...line })}\n`);
}

/** Of a message that was read from JSON, only what the JSON says: what it leaves out is absent and not 0. */
function onlyGiven(json, message) {
  if (Array.isArray(json)) {
    return json.map((element, index) => onlyGiven(element, message[index]));
  }
  if (typeof json !== "object" || json === null || message instanceof Date) {
    return message;
  }
  return Object.fromEntries(Object.keys(json).map((key) => [key, onlyGiven(json[key], message[key])]));
}

function failure(error, requestType) {
  if (!(error instanceof HoldfastError)) {
    throw error;
  }
  const { kind, message, mayHaveBeenExecuted, request } = error;
  return { outcome: kind, message, mayHaveBeenExecuted, request: request && requestType.toJSON(requestType.fromPartial(request)) };
}

async function call(name, json, options) {
  const method = name[0].toLowerCase() + name.slice(1);
  const { requestType, responseType } = LedgerDefinition.methods[method];
  try {
    const result = await client[method](onlyGiven(json, requestType.fromJSON(json)), options);
    return { outcome: "answer", result: responseType.toJSON(result), requestId: result.requestId };
  } catch (error) {
    return failure(error, requestType);
  }
}

async function watch(json, count, options) {
  const events = [];
  try {
    for await (const event of client.watch(onlyGiven(json, WatchRequest.fromJSON(json)), options)) {
      if ((event.change ?? event.warehouseChange) !== undefined && events.push(WatchEvent.toJSON(event)) === count) {
        break;
      }
    }
    return { outcome: "answer", events };
  } catch (error) {
    return failure(error, WatchRequest);
  }
}

async function answer(line, controller) {
  const options = { signal: controller.signal, ...(line.timeoutMs === undefined ? {} : { timeoutMs: line.timeoutMs }) };
  tell(line.id, await (line.call !== undefined ? call(line.call, line.request, options) : watch(line.watch, line.events, options)));
  underWay.delete(line.id);
}

for await (const text of createInterface({ input: process.stdin })) {
  const line = JSON.parse(text);
  if (line.open !== undefined) {
    client = new Client(line.open);
    tell(line.id, { outcome: "ok" });
  } else if (line.cancel !== undefined) {
    underWay.get(line.cancel)?.controller.abort();
    tell(line.id, { outcome: "ok" });
  } else if (line.close !== undefined) {
    client.close();
    await Promise.all([...underWay.values()].map(({ ending }) => ending));
    tell(line.id, { outcome: "ok" });
  } else {
    const controller = new AbortController();
    underWay.set(line.id, { controller, ending: answer(line, controller) });
  }
}
client?.close();
