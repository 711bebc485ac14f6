/** @holdfast/medusa: an inventory module for Medusa that keeps stock in Holdfast. */
import { join } from "node:path";
import { checkWorkflows, databaseOf, findStep, inventoryPath, utils, type EntityManager } from "./medusa/framework";
import { HoldfastInventoryService } from "./medusa/service";
import { passSubjects } from "./medusa/subjects";
import { WORKFLOWS } from "./medusa/workflows";
import { checkTables } from "./stock/schema";

export type { Options } from "./stock/shop";

const moduleName = "inventory";
const medusaTables = { moduleName, pathToMigrations: inventoryPath("migrations") };
const ownTables = { moduleName, pathToMigrations: join(__dirname, "migrations") };
const { buildMigrationScript, buildRevertMigrationScript } = utils.ModulesSdkUtils;

/** This is a loader because Medusa ignores the errors of a module's start hook. */
async function checkInstallation({ container }: { container: { resolve(name: "manager"): EntityManager } }) {
  checkWorkflows(WORKFLOWS);
  passSubjects(findStep);
  await checkTables(databaseOf(container.resolve("manager").getKnex()));
}

export default {
  ...utils.Module(moduleName, { service: HoldfastInventoryService, loaders: [checkInstallation] }),
  async runMigrations(input: unknown): Promise<unknown[]> {
    return [await buildMigrationScript(medusaTables)(input), await buildMigrationScript(ownTables)(input)].flat();
  },
  revertMigration: buildRevertMigrationScript(ownTables),
};
