/** @holdfast/medusa: an inventory module for Medusa that keeps stock in Holdfast. */
import { join } from "node:path";
import {
  checkEngine,
  checkWorkflows,
  databaseOf,
  findStep,
  inventoryPath,
  utils,
  type Configuration,
  type EntityManager,
} from "./medusa/framework";
import { HoldfastInventoryService } from "./medusa/service";
import { passSubjects } from "./medusa/subjects";
import { WORKFLOWS } from "./medusa/workflows";
import { checkTables } from "./stock/schema";

export type { Options } from "./stock/shop";

const moduleName = "inventory";
const medusaTables = { moduleName, pathToMigrations: inventoryPath("migrations") };
const ownTables = { moduleName, pathToMigrations: join(__dirname, "migrations") };
const { buildMigrationScript, buildRevertMigrationScript } = utils.ModulesSdkUtils;

interface LoaderContainer {
  resolve(name: "manager"): EntityManager;
  resolve(name: "configModule"): Configuration | undefined;
}

/** This is a loader because Medusa ignores the errors of a module's start hook. */
async function checkInstallation({ container }: { container: LoaderContainer }): Promise<void> {
  checkWorkflows(WORKFLOWS);
  passSubjects(findStep);
  checkEngine(container.resolve("configModule") ?? {});
  await checkTables(databaseOf(container.resolve("manager").getKnex()));
}

export default {
  ...utils.Module(moduleName, { service: HoldfastInventoryService, loaders: [checkInstallation] }),
  async runMigrations(input: unknown): Promise<unknown[]> {
    return [await buildMigrationScript(medusaTables)(input), await buildMigrationScript(ownTables)(input)].flat();
  },
  revertMigration: buildRevertMigrationScript(ownTables),
};
