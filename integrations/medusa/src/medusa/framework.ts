/**
 * What this package uses of Medusa, loaded from the shop's own installation. The types are declared here because
 * Medusa does not export its inventory service, and so that the package builds without Medusa. e2e/run.mjs tests them.
 */
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import type { Database, Parameter } from "../stock/database";
import type { Log } from "../stock/shop";

export interface Knex {
  raw(sql: string, bindings: Parameter[]): Promise<{ rows: unknown[] }>;
  transaction<Result>(work: (transaction: Knex) => Promise<Result>): Promise<Result>;
  destroy(): Promise<void>;
}

export interface EntityManager {
  getKnex(): Knex;
  getTransactionContext(): Knex;
  flush(): Promise<void>;
}

interface MessageAggregator {
  count(): number;
  getMessages(): unknown;
  clearMessages(): void;
}

export interface Context {
  idempotencyKey?: string;
  transactionManager?: EntityManager;
  messageAggregator?: MessageAggregator;
}

export interface Container {
  manager: EntityManager;
  logger?: Log;
}

interface EntityService {
  retrieve(id: string, config: object, context: Context): Promise<unknown>;
  list(filter: object, config: object, context: Context): Promise<{ id: string }[]>;
}

/** Medusa's own inventory service. The methods that are only wrapped are listed in service.ts. */
export declare class InventoryService {
  constructor(container: Container, options: unknown, declaration: unknown);
  baseRepository_: { transaction<Result>(work: (manager: EntityManager) => Promise<Result>): Promise<Result> };
  inventoryItemService_: EntityService;
  reservationItemService_: EntityService;
  emitEvents_(messages: unknown): Promise<void>;
  ensureInventoryLevels(data: unknown, options: unknown, context: Context): Promise<unknown>;
  createInventoryLevels_(input: unknown[], context: Context): Promise<{ id: string }[]>;
  updateInventoryLevels_(input: LevelUpdate[], context: Context): Promise<LevelEntity[]>;
  deleteReservationItems_(ids: string[], context: Context): Promise<void>;
  adjustInventory(data: unknown, location: unknown, amount: unknown, context: Context): Promise<unknown>;
}

export interface LevelUpdate {
  inventory_item_id: string;
  location_id: string;
  stocked_quantity?: unknown;
}

export type LevelEntity = { id: string; inventory_item_id: string; location_id: string };

type MigrationScript = (options: {
  moduleName: string;
  pathToMigrations: string;
}) => (input: unknown) => Promise<unknown>;

interface Utils {
  BigNumber: new (value: unknown) => { numeric: number };
  MedusaError: new (type: string, message: string, code?: string) => Error;
  MessageAggregator: new () => MessageAggregator;
  Module(name: string, definition: { service: unknown }): object;
  ModulesSdkUtils: {
    buildMigrationScript: MigrationScript;
    buildRevertMigrationScript: MigrationScript;
    createPgConnection(options: { clientUrl: string; schema?: string | undefined; driverOptions?: object }): Knex;
  };
}

const load = createRequire(__filename);

export const utils = load("@medusajs/framework/utils") as Utils;

export function migrationClass(): new () => { addSql(sql: string): void } {
  return (load("@medusajs/framework/mikro-orm/migrations") as { Migration: ReturnType<typeof migrationClass> })
    .Migration;
}

/** Returns the path of a file or folder of Medusa's own inventory module. */
export function inventoryPath(name: string): string {
  return join(dirname((load("@medusajs/medusa/inventory") as { discoveryPath: string }).discoveryPath), name);
}

export function loadInventory(name: string): Record<string, unknown> {
  return load(inventoryPath(name)) as Record<string, unknown>;
}

export function databaseOf(knex: Knex): Database {
  return {
    query: async <Row>(sql: string, ...parameters: Parameter[]) => (await knex.raw(sql, parameters)).rows as Row[],
    transaction: (work) => knex.transaction((transaction) => work(databaseOf(transaction))),
  };
}
