/**
 * What this package uses of Medusa, loaded from the shop's own installation. The types are declared here because
 * Medusa does not export its inventory service, and so that the package builds without Medusa. e2e/run.mjs tests them.
 */
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import type { Database, Parameter } from "../stock/database";
import type { Log } from "../stock/shop";
import type { Step } from "./subjects";
import type { StepContext } from "./workflows";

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

/** Collects the events of a call. Medusa's methods emit and clear them when they return. */
export interface MessageAggregator {
  count(): number;
  save(messages: unknown): void;
  saveRawMessageData(messages: unknown, options: unknown): void;
  getMessages(): Record<string, unknown[]>;
  clearMessages(): void;
}

export interface Context extends StepContext {
  transactionManager?: EntityManager;
  messageAggregator?: MessageAggregator;
}

/** What Medusa gives to every module. */
export interface Container {
  manager: EntityManager;
  baseRepository: { transaction<Result>(work: (manager: EntityManager) => Promise<Result>): Promise<Result> };
  event_bus?: { emit(messages: unknown[], options: { internal: boolean }): Promise<void> };
  logger?: Log;
}

/** Medusa's own inventory service. service.ts lists the public methods that it wraps. */
export declare class InventoryService {
  constructor(container: Container, options: unknown, declaration: unknown);
}

export interface LevelUpdate {
  inventory_item_id: string;
  location_id: string;
  stocked_quantity?: unknown;
}

/** An element of the first argument of createReservationItems or updateReservationItems. */
export interface ReservationInput {
  id: string;
  inventory_item_id?: string;
  allow_backorder?: boolean | null;
}

type MigrationScript = (options: {
  moduleName: string;
  pathToMigrations: string;
}) => (input: unknown) => Promise<unknown>;

interface Utils {
  BigNumber: new (value: unknown) => { numeric: number };
  MedusaError: new (type: string, message: string, code?: string) => Error;
  MessageAggregator: new () => MessageAggregator;
  Module(name: string, definition: { service: unknown; loaders: unknown[] }): object;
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

/** The error for a release of Medusa that lacks something. Running without it would bypass Holdfast. */
export function incompatible(missing: string, cause?: unknown): Error {
  const fix = "Install a release from 2.21 to 2.25, or a newer @holdfast/medusa";
  return new Error(`This release of Medusa has no ${missing}, which @holdfast/medusa needs. ${fix}.`, { cause });
}

export function loadInventory(name: string): Record<string, unknown> {
  const path = inventoryPath(name);
  try {
    load.resolve(path);
  } catch (error) {
    throw incompatible(`file ${path}`, error);
  }
  return load(path) as Record<string, unknown>;
}

/** Throws unless Medusa has all of these workflows. */
export function checkWorkflows(names: string[]): void {
  const exported = Object.values(load("@medusajs/medusa/core-flows") as object);
  const missing = names.find((name) => !exported.includes(name));
  if (missing !== undefined) {
    throw incompatible(`workflow ${missing}`);
  }
}

/** The part of medusa-config that names the workflow engine. defineConfig has applied the feature flags to it. */
export interface Configuration {
  modules?: { workflows?: { resolve?: unknown } };
}

/**
 * Throws for the optional engine of Medusa 2.25. It does not run the handlers that subjects.ts wraps, and keeps no
 * records in workflow_execution, so checkouts.ts would take finished checkouts for interrupted ones.
 */
export function checkEngine({ modules }: Configuration): void {
  const engine = modules?.workflows?.resolve;
  if (engine === "@medusajs/medusa/workflows" || engine === "@medusajs/workflows") {
    const fix = "Turn the feature flag workflow_engine_v2 off, and use the in-memory or the Redis workflow engine";
    throw new Error(`@holdfast/medusa does not support the workflow engine ${engine}. ${fix}.`);
  }
}

/** Returns the handler of a step from Medusa's registry of loaded workflows. */
export function findStep(workflow: string, name: string): Step {
  const { WorkflowManager } = load("@medusajs/framework/orchestration") as {
    WorkflowManager: { getWorkflow(id: string): { handlers_?: Map<string, Step> } | undefined };
  };
  const step = WorkflowManager.getWorkflow(workflow)?.handlers_?.get(name);
  if (typeof step?.invoke !== "function") {
    throw incompatible(`step ${name} in its workflow ${workflow}`);
  }
  return step;
}

export function databaseOf(knex: Knex): Database {
  return {
    query: async <Row>(sql: string, ...parameters: Parameter[]) => (await knex.raw(sql, parameters)).rows as Row[],
    transaction: (work) => knex.transaction((transaction) => work(databaseOf(transaction))),
  };
}
