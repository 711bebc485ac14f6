/**
 * Medusa's inventory service, with every decision about a quantity handed to Holdfast. The class has no #private
 * members, because Medusa and its test runner call services through a Proxy.
 */
import { startWorker } from "../stock/worker";
import type { Options } from "../stock/shop";
import { Bridge, type Call, type Selection } from "./bridge";
import {
  findStep,
  incompatible,
  loadInventory,
  utils,
  type Container,
  type Context,
  type InventoryService,
} from "./framework";
import type { Entity } from "./overlay";
import { passSubjects } from "./subjects";

const Base = loadInventory("services/inventory-module")["default"] as typeof InventoryService;

type Method = (this: HoldfastInventoryService, ...args: unknown[]) => Promise<unknown>;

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
const WRITES: Record<string, [selects: Selection, context: number]> = {
  createReservationItems: ["new", 1],
  updateReservationItems: ["updates", 1],
  deleteReservationItems: ["id", 1],
  softDeleteReservationItems: ["id", 2],
  restoreReservationItems: ["id", 2],
  deleteReservationItemByLocationId: ["location_id", 1],
  deleteReservationItemsByLineItem: ["line_item_id", 1],
  restoreReservationItemsByLineItem: ["line_item_id", 1],
  deleteInventoryItems: ["inventory_item_id", 1],
  softDeleteInventoryItems: ["inventory_item_id", 2],
  restoreInventoryItems: ["inventory_item_id", 2],
};

const OTHER_METHODS = [
  "createInventoryLevels",
  "updateInventoryLevels",
  "adjustInventory",
  "retrieveAvailableQuantity",
  "retrieveStockedQuantity",
  "retrieveReservedQuantity",
];

function baseMethod(name: string): Method {
  const method = (Base.prototype as unknown as Record<string, Method | undefined>)[name];
  if (method === undefined) {
    throw incompatible(`method ${name} in its inventory service`);
  }
  return method;
}

/** Returns a call of Medusa's own method, whose context is supplied later. */
function callOf(service: HoldfastInventoryService, name: string, args: unknown[], position: number): Call {
  return (context, first = args[0]) =>
    baseMethod(name).apply(service, Object.assign([...args], { 0: first, [position]: context }));
}

export class HoldfastInventoryService extends Base {
  private readonly holdfast: Bridge;
  private stopWorker: (() => Promise<void>) | undefined;

  readonly __hooks = {
    onApplicationStart: async (): Promise<void> => {
      this.stopWorker ??= startWorker(this.holdfast.shop);
      passSubjects(findStep); // a plugin with its own copy of the workflows has registered them again by now
    },
    onApplicationPrepareShutdown: async (): Promise<void> => {
      await this.stopWorker?.();
    },
    onApplicationShutdown: async (): Promise<void> => {
      this.holdfast.shop.ledger.close();
    },
  };

  constructor(container: Container, options: Options | undefined, declaration: unknown) {
    super(container, options, declaration);
    this.holdfast = new Bridge(container, options ?? {}, (name, ...args) => baseMethod(name).apply(this, args));
  }

  static {
    const methods = this.prototype as unknown as Record<string, Method>;
    [...OTHER_METHODS, ...Object.keys(READS), ...Object.keys(WRITES)].forEach(baseMethod);
    for (const [name, entity] of Object.entries(READS)) {
      methods[name] = async function (...args) {
        const result = await baseMethod(name).apply(this, args);
        const rows = name.startsWith("listAndCount") ? (result as unknown[])[0] : result;
        await this.holdfast.overlay(entity, rows, args[2] ?? {});
        return result;
      };
    }
    for (const [name, [selects, position]] of Object.entries(WRITES)) {
      methods[name] = function (...args) {
        const call = callOf(this, name, args, position);
        return this.holdfast.changeReservations(selects, args[0], args[position] ?? {}, call);
      };
    }
  }

  createInventoryLevels(input: unknown, context: Context = {}): Promise<unknown> {
    return this.holdfast.createLevels(context, callOf(this, "createInventoryLevels", [input], 1));
  }

  updateInventoryLevels(input: unknown, context: Context = {}): Promise<unknown> {
    return this.holdfast.updateLevels(input, context, callOf(this, "updateInventoryLevels", [input], 1));
  }

  adjustInventory(data: unknown, locationId: unknown, adjustment: unknown, context: Context = {}): Promise<unknown> {
    const list = typeof data === "string" ? [{ inventoryItemId: data, locationId, adjustment }] : data;
    return this.holdfast.adjust(list, context, callOf(this, "adjustInventory", [data, locationId, adjustment], 3));
  }

  async retrieveAvailableQuantity(itemId: string, locationIds: string[], context: Context = {}): Promise<unknown> {
    const { stocked, reserved } = await this.holdfast.total(itemId, locationIds, context);
    return new utils.BigNumber(stocked - reserved);
  }

  async retrieveStockedQuantity(itemId: string, locationIds: string[], context: Context = {}): Promise<unknown> {
    return new utils.BigNumber((await this.holdfast.total(itemId, locationIds, context)).stocked);
  }

  async retrieveReservedQuantity(itemId: string, locationIds: string[], context: Context = {}): Promise<unknown> {
    return new utils.BigNumber((await this.holdfast.total(itemId, locationIds, context)).reserved);
  }
}
