/** Types that programs rely on. test_node.py compiles this file, and does not run it. */
import {
  assertOk,
  Client,
  CommandResult,
  type ClientOptions,
  type DeepPartial,
  type GetStockResponse,
  type ReserveRequest,
  type Result,
  type WatchEvent,
  type WatchRequest,
} from "@holdfast/client";

/** As written for release 71cdb36. */
export async function released(options: ClientOptions, request: DeepPartial<ReserveRequest>, watch: WatchRequest) {
  const client: Client = new Client(options);
  const same: InstanceType<typeof Client> = client;
  let result: Result = await same.reserve(request);
  const index: bigint = result.logIndex;
  result = { ...CommandResult.fromPartial({ verdict: "OK" }), requestId: "a stand-in" };
  const stock: GetStockResponse = await client.getStock({ sku: "TEAPOT", minLogIndex: index });
  const events: AsyncGenerator<WatchEvent, void> = client.watch(watch);
  return [result, stock, events, await client.setStock({ sku: "TEAPOT", onHand: 1n })];
}

export class Subclass extends Client {
  constructor() {
    super({ timeoutMs: 1000 });
  }
}

export async function withNumbers() {
  const client = new Client({ int64: "number" });
  const reply = assertOk(await client.getStock({ sku: "TEAPOT" }));
  const numbers: (number | undefined)[] = [reply.stock?.available, reply.stock?.createdAt?.getTime()];
  for await (const quota of client.listQuotasIter({ channel: "app" })) {
    const purchaseLimits = [{ key: "ann", maximum: 2, until: new Date() }];
    await client.reserve({ orderId: "order", channel: quota.channel, purchaseLimits, fill: "FILL_UNITS" });
  }
  for await (const row of client.listHistoryIter({ orderId: "order" })) {
    numbers.push(row.onHandAfter);
  }
  await client.returnOrderLines({ orderId: "order", lines: [{ sku: "TEAPOT", quantity: 1 }] });
  // @ts-expect-error lines is required
  await client.returnOrderLines({ orderId: "order" });
  // @ts-expect-error lines is not allowed
  await client.returnOrderAll({ orderId: "order", lines: [] });
  // @ts-expect-error onHand is required
  await client.setStock({ sku: "TEAPOT" });
  return numbers;
}

/** With `declaration`, as in NestJS, the compiler must be able to write out each inferred return type. */
export class Service {
  readonly client = new Client();
  readonly withNumbers = new Client({ int64: "number" });

  stock(sku: string) {
    return this.client.getStock({ sku });
  }

  others() {
    const { client } = this;
    return [client.reserve(), client.deductAll({}), client.execute(), client.listStockIter(), client.watch()] as const;
  }

  numbers() {
    const client = this.withNumbers;
    return [client.getStock(), client.reserve(), client.execute(), client.listStockIter(), client.watch()] as const;
  }
}
