/** Medusa's inventory service, with every decision about a quantity handed to Holdfast. */
import { HoldfastError, VerdictError } from "@holdfast/client";
import type { Database } from "../stock/database";
import {
  adjustLevels,
  createLevels,
  readLevels,
  updateLevels,
  type Quantities,
  type QuantityMap,
} from "../stock/levels";
import { findLevels } from "../stock/links";
import { lockReservations, recordChanges, type Column } from "../stock/reservations";
import { confirmReservations, settleReservations } from "../stock/settle";
import { messageOf, openShop, StockError, type Options, type Shop } from "../stock/shop";
import { startWorker } from "../stock/worker";
import {
  databaseOf,
  loadInventory,
  utils,
  type Container,
  type Context,
  type InventoryService,
  type LevelEntity,
  type LevelUpdate,
} from "./framework";
import { overlay, setQuantities, sum, type Entity, type Row } from "./overlay";
import { reasonOf, Workflows, type Adjustment } from "./workflows";

const Base = loadInventory("services/inventory-module")["default"] as typeof InventoryService;

type Method = (this: HoldfastInventoryService, ...args: unknown[]) => Promise<unknown>;
/** `flush` writes the changes that Medusa has made so far, so that queries on `transaction` see them. */
type Work<Result> = (context: Context, transaction: Database, flush: () => Promise<void>) => Promise<Result>;

/** The methods that return quantities. Their third argument is the context. */
const READS: Record<string, Entity> = {
  retrieveInventoryItem: "item",
  listInventoryItems: "item",
  listAndCountInventoryItems: "item",
  retrieveInventoryLevel: "level",
  listInventoryLevels: "level",
  listAndCountInventoryLevels: "level",
  retrieveReservationItem: "reservation",
  listReservationItems: "reservation",
  listAndCountReservationItems: "reservation",
};

/** The methods that change reservations: what their first argument selects, and the position of their context. */
const WRITES: Record<string, [selects: Column | "new" | "updates", context: number]> = {
  createReservationItems_: ["new", 1],
  updateReservationItems_: ["updates", 1],
  deleteReservationItems_: ["id", 1],
  softDeleteReservationItems_: ["id", 2],
  restoreReservationItems_: ["id", 2],
  deleteReservationItemByLocationId_: ["location_id", 1],
  deleteReservationItemsByLineItem_: ["line_item_id", 1],
  restoreReservationItemsByLineItem_: ["line_item_id", 1],
  deleteInventoryItems: ["inventory_item_id", 1],
  softDeleteInventoryItems: ["inventory_item_id", 2],
  restoreInventoryItems: ["inventory_item_id", 2],
};

const ERRORS: Record<StockError["kind"], [type: string, code?: string]> = {
  insufficient: ["not_allowed", "insufficient_inventory"],
  invalid: ["invalid_data"],
  setup: ["unexpected_state"],
  unknown: ["unexpected_state", "inventory_unavailable"],
};

/** Throws if the method is missing: a method that Medusa has renamed would bypass Holdfast. */
function baseMethod(name: string): Method {
  const method = (Base.prototype as unknown as Record<string, Method | undefined>)[name];
  if (method === undefined) {
    throw new Error(`Medusa's inventory service has no method ${name}. @holdfast/medusa requires Medusa 2.21.`);
  }
  return method;
}

function showQuantities(rows: { id: string }[], quantities: QuantityMap): void {
  for (const row of rows) {
    const current = quantities.get(row.id);
    if (current !== undefined) {
      setQuantities(row as Row, current);
    }
  }
}

const idsOf = (rows: { id: string }[]): string[] => rows.map(({ id }) => id);
const numberOf = (quantity: unknown): number => new utils.BigNumber(quantity).numeric;

export class HoldfastInventoryService extends Base {
  readonly #shop: Shop;
  readonly #workflows = new Workflows();
  #stopWorker: (() => Promise<void>) | undefined;

  readonly __hooks = {
    onApplicationStart: async (): Promise<void> => {
      this.#stopWorker ??= startWorker(this.#shop);
    },
    onApplicationPrepareShutdown: async (): Promise<void> => {
      await this.#stopWorker?.();
    },
    onApplicationShutdown: async (): Promise<void> => {
      this.#shop.ledger.close();
    },
  };

  constructor(container: Container, options: Options | undefined, declaration: unknown) {
    super(container, options, declaration);
    this.#shop = openShop(databaseOf(container.manager.getKnex()), options ?? {}, container.logger ?? console);
  }

  static {
    const methods = this.prototype as unknown as Record<string, Method>;
    ["ensureInventoryLevels", "createInventoryLevels_", "updateInventoryLevels_"].forEach(baseMethod);
    for (const [name, entity] of Object.entries(READS)) {
      const read = baseMethod(name);
      methods[name] = async function (...args) {
        const result = await read.apply(this, args);
        const rows = name.startsWith("listAndCount") ? (result as unknown[])[0] : result;
        await this.#translated(overlay(this.#shop, this.#database(args[2] as Context | undefined), entity, rows));
        return result;
      };
    }
    for (const [name, [selects, position]] of Object.entries(WRITES)) {
      const write = baseMethod(name);
      methods[name] = function (...args) {
        return this.#changeReservations(selects, args[0], args[position] ?? {}, (context) =>
          write.apply(this, Object.assign([...args], { [position]: context })),
        );
      };
    }
  }

  /** Checks only that the levels exist. Medusa would also compare the quantity with its copy. */
  override ensureInventoryLevels(data: unknown, _options: unknown, context: Context): Promise<unknown> {
    return super.ensureInventoryLevels(data, undefined, context);
  }

  override createInventoryLevels_(input: unknown[], outer: Context = {}): Promise<{ id: string }[]> {
    return this.#transaction(outer, async (context, transaction, flush) => {
      const created = await super.createInventoryLevels_(input, context);
      await flush();
      const levels = await findLevels(transaction, idsOf(created));
      showQuantities(created, await createLevels(this.#shop, transaction, levels));
      return created;
    });
  }

  override updateInventoryLevels_(input: LevelUpdate[], outer: Context = {}): Promise<LevelEntity[]> {
    return this.#transaction(outer, async (context, transaction, flush) => {
      const updated = await super.updateInventoryLevels_(input, context);
      await flush();
      const updates = input.flatMap(({ inventory_item_id: itemId, location_id: locationId, stocked_quantity }) =>
        stocked_quantity === undefined ? [] : [{ itemId, locationId, stocked: numberOf(stocked_quantity) }],
      );
      showQuantities(updated, await updateLevels(this.#shop, await findLevels(transaction, idsOf(updated)), updates));
      return updated;
    });
  }

  override adjustInventory(data: unknown, locationId: unknown, adjustment: unknown, outer: Context = {}) {
    const list = typeof data === "string" ? [{ inventoryItemId: data, locationId, adjustment }] : data;
    const adjustments = (list as Adjustment[]).map((each) => ({ ...each, adjustment: numberOf(each.adjustment) }));
    const deferred = this.#workflows.defer(outer, adjustments);
    return this.#transaction(outer, async (context, transaction, flush) => {
      const result = await super.adjustInventory(data, locationId, adjustment, context);
      await flush();
      const rows = [result].flat() as Row[];
      const changes = new Map<string, number>();
      for (const [index, { id }] of deferred ? [] : rows.entries()) {
        changes.set(id, (changes.get(id) ?? 0) + (adjustments[index]?.adjustment ?? 0));
      }
      const levels = await findLevels(transaction, idsOf(rows));
      showQuantities(rows, await adjustLevels(this.#shop, levels, changes, reasonOf(outer)));
      return result;
    });
  }

  async retrieveAvailableQuantity(itemId: string, locationIds: string[], context: Context = {}): Promise<unknown> {
    const { stocked, reserved } = await this.#total(itemId, locationIds, context);
    return new utils.BigNumber(stocked - reserved);
  }

  async retrieveStockedQuantity(itemId: string, locationIds: string[], context: Context = {}): Promise<unknown> {
    return new utils.BigNumber((await this.#total(itemId, locationIds, context)).stocked);
  }

  async retrieveReservedQuantity(itemId: string, locationIds: string[], context: Context = {}): Promise<unknown> {
    return new utils.BigNumber((await this.#total(itemId, locationIds, context)).reserved);
  }

  async #total(itemId: string, locationIds: string[], context: Context): Promise<Quantities> {
    await this.inventoryItemService_.retrieve(itemId, { select: ["id"] }, context); // throws if there is no such item
    const all = await findLevels(this.#database(context), [], [itemId]);
    const levels = all.filter(({ locationId }) => [locationIds].flat().includes(locationId));
    return sum((await this.#translated(readLevels(this.#shop, levels))).values());
  }

  async #changeReservations(
    selects: Column | "new" | "updates",
    argument: unknown,
    outer: Context,
    change: (context: Context) => Promise<unknown>,
  ): Promise<unknown> {
    const cause = this.#workflows.causeOf(outer);
    const run = this.#workflows.runOf(outer);
    const [result, created, ids] = await this.#transaction(outer, async (context, transaction, flush) => {
      await flush();
      const before =
        selects === "new"
          ? []
          : selects === "updates"
            ? await lockReservations(transaction, "id", idsOf(argument as Row[]))
            : await lockReservations(transaction, selects, await this.#values(selects, argument, context));
      const result = await change(context);
      await flush();
      const created = selects === "new" ? idsOf(result as Row[]) : [];
      return [result, created, await recordChanges(this.#shop, transaction, before, created, cause, run)] as const;
    });
    if (outer.transactionManager !== undefined) {
      return result; // the caller has not committed yet; the worker settles the holds when it has
    }
    if (selects === "new" && cause.movesStockAt === undefined) {
      // The caller is about to take a payment, so it may succeed only with holds that can no longer expire.
      await this.#translated(confirmReservations(this.#shop, ids)).catch(async (error: unknown) => {
        await this.deleteReservationItems_(created, outer);
        throw error;
      });
    } else {
      await settleReservations(this.#shop, ids).catch((error: unknown) => {
        this.#shop.log.warn(`Holdfast: reservations ${ids.join(", ")} will be sent again: ${messageOf(error)}`);
      });
    }
    return result;
  }

  /** Medusa accepts filters in place of the ids of items and reservations. */
  async #values(column: Column, argument: unknown, context: Context): Promise<string[]> {
    const values = [argument ?? []].flat();
    if (values.every((value) => typeof value === "string")) {
      return values;
    }
    const filter = { $or: values.map((value) => (typeof value === "string" ? { id: value } : value)) };
    const service = column === "inventory_item_id" ? this.inventoryItemService_ : this.reservationItemService_;
    if (column !== "id" && column !== "inventory_item_id") {
      throw new StockError("invalid", `Cannot select reservations by a filter on ${column}. Pass the ids instead.`);
    }
    return idsOf(await service.list(filter, { select: ["id"], withDeleted: true }, context));
  }

  /** Runs in the caller's transaction or a new one, and then emits the events that its flushes have produced. */
  async #transaction<Result>(outer: Context, work: Work<Result>): Promise<Result> {
    const messageAggregator = outer.messageAggregator ?? new utils.MessageAggregator();
    const run = (transactionManager: NonNullable<Context["transactionManager"]>): Promise<Result> => {
      const context = { ...outer, transactionManager, messageAggregator };
      return this.#translated(work(context, this.#database(context), () => transactionManager.flush()));
    };
    const result = await (outer.transactionManager
      ? run(outer.transactionManager)
      : this.baseRepository_.transaction(run));
    if (messageAggregator.count() > 0) {
      await this.emitEvents_(messageAggregator.getMessages());
      messageAggregator.clearMessages();
    }
    return result;
  }

  /** Inside a transaction, a second connection could wait forever for an exhausted pool. */
  #database(context: Context | undefined): Database {
    const manager = context?.transactionManager;
    return manager === undefined ? this.#shop.db : databaseOf(manager.getTransactionContext());
  }

  /** Turns errors into those that Medusa's API passes on to its clients. */
  async #translated<Result>(work: Promise<Result>): Promise<Result> {
    try {
      return await work;
    } catch (error) {
      if (error instanceof StockError) {
        const [type, code] = ERRORS[error.kind];
        throw new utils.MedusaError(type, error.message, code);
      }
      if (error instanceof VerdictError || (error instanceof HoldfastError && error.kind === "invalid")) {
        throw new utils.MedusaError("not_allowed", `Holdfast refused the request: ${error.message}`);
      }
      if (error instanceof HoldfastError) {
        // The details name the nodes, which is for the log and not for customers.
        this.#shop.log.warn(`Holdfast is unavailable (${error.kind}): ${error.message}`);
        const message = "The inventory service (Holdfast) is unavailable. Try again later.";
        throw new utils.MedusaError("unexpected_state", message, "inventory_unavailable");
      }
      throw error;
    }
  }
}
