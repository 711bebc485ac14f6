/** Runs a method of Medusa's inventory service and the matching change in Holdfast, in one database transaction. */
import { HoldfastError, VerdictError } from "@holdfast/client";
import { repairReservations } from "../stock/compare";
import type { Database } from "../stock/database";
import {
  adjustLevels,
  checkLevels,
  createLevels,
  readLevels,
  updateLevels,
  type Quantities,
  type QuantityMap,
} from "../stock/levels";
import { findLevels, lockLevels } from "../stock/links";
import type { Reservation } from "../stock/plan";
import { lockReservations, recordChanges, type Column } from "../stock/reservations";
import { beginReceipt } from "../stock/returns";
import { restoreUsedUp } from "../stock/runs";
import { confirmReservations, settleReservations, settleShipments } from "../stock/settle";
import { messageOf, openShop, StockError, type Options, type Shop } from "../stock/shop";
import { allowingBackorders, restoreBackorderFlags } from "./backorders";
import {
  databaseOf,
  utils,
  type Container,
  type Context,
  type EntityManager,
  type LevelUpdate,
  type MessageAggregator,
  type ReservationInput,
} from "./framework";
import { overlay, setQuantities, sum, type Entity, type Row } from "./overlay";
import { reasonOf, Workflows, type Adjustment } from "./workflows";

/** Which reservations the first argument of a method selects. */
export type Selection = Column | "new" | "updates";
/** A call of Medusa's own method that still lacks its context. `first` replaces its first argument. */
export type Call = (context: Context, first?: unknown) => Promise<unknown>;
/** Calls a public method of Medusa's own service. */
type Medusa = (method: string, ...args: unknown[]) => Promise<unknown>;
/** `flush` writes the changes that Medusa has made so far, so that queries on `transaction` see them. */
type Work<Result> = (context: Context, transaction: Database, flush: () => Promise<void>) => Promise<Result>;

const ERRORS: Record<StockError["kind"], [type: string, code?: string]> = {
  insufficient: ["not_allowed", "insufficient_inventory"],
  invalid: ["invalid_data"],
  setup: ["unexpected_state"],
  unknown: ["unexpected_state", "inventory_unavailable"],
};

/** Medusa's methods take and return either one row or a list. */
const rowsOf = (result: unknown): Row[] => [result].flat() as Row[];
const idsOf = (rows: unknown): string[] => rowsOf(rows).map(({ id }) => id);
const numberOf = (quantity: unknown): number => new utils.BigNumber(quantity).numeric;

function showQuantities(result: unknown, quantities: QuantityMap): void {
  for (const row of rowsOf(result)) {
    const current = quantities.get(row.id);
    if (current !== undefined) {
      setQuantities(row, current);
    }
  }
}

/**
 * Runs a method of Medusa that changes levels of these items. Medusa 2.25 waits only 3 s for a row lock, but a
 * transaction keeps its locks while it waits for Holdfast to elect a leader. So the levels are locked before Medusa sets
 * that limit, and the limit is removed before the module locks its holds.
 */
async function withLevelsLocked(
  transaction: Database,
  itemIds: (string | undefined)[],
  call: () => Promise<unknown>,
): Promise<unknown> {
  await lockLevels(
    transaction,
    itemIds.filter((id) => id !== undefined),
  );
  const result = await call();
  await transaction.query("set local lock_timeout to default");
  return result;
}

/** Collects events but looks empty, so that Medusa does not emit them for a change that Holdfast may still refuse. */
function withheld(events: MessageAggregator): MessageAggregator {
  return {
    save: (messages) => events.save(messages),
    saveRawMessageData: (messages, options) => events.saveRawMessageData(messages, options),
    count: () => 0,
    getMessages: () => ({}),
    clearMessages: () => undefined,
  };
}

export class Bridge {
  readonly shop: Shop;
  readonly #container: Container;
  readonly #medusa: Medusa;
  readonly #workflows = new Workflows();

  constructor(container: Container, options: Options, medusa: Medusa) {
    this.shop = openShop(databaseOf(container.manager.getKnex()), options, container.logger ?? console);
    this.#container = container;
    this.#medusa = medusa;
  }

  overlay(entity: Entity, result: unknown, context: Context): Promise<void> {
    return this.#translated(overlay(this.shop, this.#database(context), entity, result));
  }

  async total(itemId: string, locationIds: string[], context: Context): Promise<Quantities> {
    await this.#medusa("retrieveInventoryItem", itemId, { select: ["id"] }, context); // throws if there is no such item
    const all = await findLevels(this.#database(context), [], [itemId]);
    const levels = all.filter(({ locationId }) => [locationIds].flat().includes(locationId));
    return sum((await this.#translated(readLevels(this.shop, levels))).values());
  }

  createLevels(outer: Context, call: Call): Promise<unknown> {
    return this.#transaction(outer, async (context, transaction, flush) => {
      const result = await call(context);
      await flush();
      await this.#reload("listInventoryLevels", result, context);
      const levels = await findLevels(transaction, idsOf(result));
      showQuantities(result, await createLevels(this.shop, transaction, levels));
      return result;
    });
  }

  async updateLevels(input: unknown, outer: Context, call: Call): Promise<unknown> {
    const inputs = [input].flat() as LevelUpdate[];
    const updates = inputs.flatMap(
      ({ inventory_item_id: itemId, location_id: locationId, stocked_quantity: stocked }) =>
        stocked === undefined ? [] : [{ itemId, locationId, stocked: numberOf(stocked) }],
    );
    if (outer.transactionManager === undefined) {
      const itemIds = updates.map(({ itemId }) => itemId);
      await this.#translated(settleShipments(this.shop, itemIds));
    }
    const [result, unheld] = await this.#transaction(outer, async (context, transaction, flush) => {
      const itemIds = inputs.map(({ inventory_item_id: itemId }) => itemId);
      const result = await withLevelsLocked(transaction, itemIds, () => call(context));
      await flush();
      await this.#reload("listInventoryLevels", result, context);
      // If the update links a level that the import skipped, its reservations need holds too.
      const unheld = await transaction.query<{ id: string }>(
        `select r.id from inventory_level l join reservation_item r using (inventory_item_id, location_id)
         left join holdfast_level h using (inventory_item_id, location_id)
         where l.id = any(?) and h.sku is null and r.deleted_at is null`,
        idsOf(result),
      );
      showQuantities(result, await updateLevels(this.shop, transaction, idsOf(result), updates));
      return [result, unheld] as const;
    });
    if (outer.transactionManager === undefined) {
      await repairReservations(this.shop, unheld).catch((error: unknown) => {
        const problem = `Holdfast: cannot hold reservations ${idsOf(unheld).join(", ")}: ${messageOf(error)}`;
        this.shop.log.warn(`${problem}. Run holdfast-medusa compare --repair.`);
      });
    }
    return result;
  }

  async adjust(input: unknown, outer: Context, call: Call): Promise<unknown> {
    const adjustments = (input as Adjustment[]).map((each) => ({ ...each, adjustment: numberOf(each.adjustment) }));
    const deferred = this.#workflows.defer(outer, adjustments);
    const reason = reasonOf(outer);
    const returnId = reason === "RETURN" ? outer.holdfastSubject : undefined;
    const itemIds = adjustments.map(({ inventoryItemId }) => inventoryItemId);
    if (returnId !== undefined && outer.transactionManager === undefined) {
      await this.#translated(settleShipments(this.shop, itemIds));
    }
    return this.#transaction(outer, async (context, transaction, flush) => {
      const result = await withLevelsLocked(transaction, itemIds, () => call(context));
      await flush();
      const levels = await findLevels(transaction, idsOf(result));
      if (deferred) {
        // The workflow holds the item's lock, and uses only the ids. Quantities would take a read of each packed order.
        await checkLevels(this.shop, levels);
        return result;
      }
      await this.#reload("listInventoryLevels", result, context);
      const changes = new Map<string, number>();
      for (const [index, id] of idsOf(result).entries()) {
        changes.set(id, (changes.get(id) ?? 0) + (adjustments[index]?.adjustment ?? 0));
      }
      const run = this.#workflows.runOf(outer);
      if (returnId !== undefined) {
        run.receipt ??= await beginReceipt(transaction, returnId);
      }
      showQuantities(result, await adjustLevels(this.shop, transaction, levels, changes, reason, run.receipt));
      return result;
    });
  }

  async changeReservations(selects: Selection, argument: unknown, outer: Context, call: Call): Promise<unknown> {
    const cause = this.#workflows.causeOf(outer);
    const run = this.#workflows.runOf(outer);
    const [result, created, ids] = await this.#transaction(outer, async (context, transaction, flush) => {
      await flush();
      const before = await this.#lock(transaction, selects, argument, context);
      if (cause.compensates === true && selects === "updates") {
        await restoreUsedUp(transaction, run, before);
      }
      const writes = selects === "new" || selects === "updates";
      const inputs = (writes ? [argument].flat() : []) as ReservationInput[];
      const itemIds = [...before.map(({ itemId }) => itemId), ...inputs.map(({ inventory_item_id: itemId }) => itemId)];
      const first = writes ? allowingBackorders(argument) : argument;
      const result = await withLevelsLocked(transaction, itemIds, () => call(context, first));
      await flush();
      const created = selects === "new" ? idsOf(result) : [];
      if (writes) {
        const stored = inputs.map((input, index) => ({ ...input, id: created[index] ?? input.id }));
        await restoreBackorderFlags(transaction, stored, before);
        await this.#reload("listReservationItems", result, context);
      }
      return [result, created, await recordChanges(this.shop, transaction, before, created, cause, run)] as const;
    });
    if (outer.transactionManager !== undefined) {
      return result; // the caller has not committed yet; the worker settles the holds when it has
    }
    if (selects === "new" && cause.movesStockAt === undefined) {
      // The caller is about to take a payment, so it may succeed only with holds that can no longer expire.
      await this.#translated(confirmReservations(this.shop, ids)).catch(async (error: unknown) => {
        const remove: Call = (context) => this.#medusa("deleteReservationItems", created, context);
        await this.changeReservations("id", created, outer, remove);
        throw error;
      });
    } else {
      await settleReservations(this.shop, ids).catch((error: unknown) => {
        this.shop.log.warn(`Holdfast: reservations ${ids.join(", ")} will be sent again: ${messageOf(error)}`);
      });
    }
    return result;
  }

  /** Inside a transaction, Medusa serializes its result before the flush that sets the defaults and timestamps. */
  async #reload(list: string, result: unknown, context: Context): Promise<void> {
    const rows = rowsOf(result);
    const loaded = rows.length === 0 ? [] : rowsOf(await this.#medusa(list, { id: idsOf(rows) }, {}, context));
    const byId = new Map(loaded.map((row) => [row.id, row]));
    for (const row of rows) {
      const stored = byId.get(row.id);
      delete stored?.["inventory_item"]; // the relation is not loaded
      Object.assign(row, stored);
    }
  }

  /** Locks the reservations that a call may change. Medusa accepts filters in place of some ids. */
  async #lock(transaction: Database, selects: Selection, argument: unknown, context: Context): Promise<Reservation[]> {
    if (selects === "new") {
      return [];
    }
    if (selects === "updates") {
      return lockReservations(transaction, "id", idsOf(argument));
    }
    const values = [argument ?? []].flat();
    if (values.every((value) => typeof value === "string")) {
      return lockReservations(transaction, selects, values);
    }
    if (selects !== "id" && selects !== "inventory_item_id") {
      throw new StockError("invalid", `Cannot select reservations by a filter on ${selects}. Pass the ids instead.`);
    }
    const filter = { $or: values.map((value) => (typeof value === "string" ? { id: value } : value)) };
    const list = selects === "id" ? "listReservationItems" : "listInventoryItems";
    const rows = await this.#medusa(list, filter, { select: ["id"], withDeleted: true }, context);
    return lockReservations(transaction, selects, idsOf(rows));
  }

  /** Runs in the caller's transaction or a new one, and then emits the events that its flushes have produced. */
  async #transaction<Result>(outer: Context, work: Work<Result>): Promise<Result> {
    const events = outer.messageAggregator ?? new utils.MessageAggregator();
    const run = (transactionManager: EntityManager): Promise<Result> => {
      const context = { ...outer, transactionManager, messageAggregator: withheld(events) };
      return this.#translated(work(context, this.#database(context), () => transactionManager.flush()));
    };
    const result = await (outer.transactionManager
      ? run(outer.transactionManager)
      : this.#container.baseRepository.transaction(run));
    if (events.count() > 0) {
      await this.#container.event_bus?.emit(Object.values(events.getMessages()).flat(), { internal: true });
      events.clearMessages();
    }
    return result;
  }

  /** Inside a transaction, a second connection could wait forever for an exhausted pool. */
  #database({ transactionManager }: Context): Database {
    return transactionManager === undefined ? this.shop.db : databaseOf(transactionManager.getTransactionContext());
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
        this.shop.log.warn(`Holdfast is unavailable (${error.kind}): ${error.message}`);
        const message = "The inventory service (Holdfast) is unavailable. Try again later.";
        throw new utils.MedusaError("unexpected_state", message, "inventory_unavailable");
      }
      throw error;
    }
  }
}
