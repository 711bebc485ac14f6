/** @holdfast/medusa: an inventory module for Medusa that keeps stock in Holdfast. */
import { join } from "node:path";
import { inventoryPath, utils } from "./medusa/framework";
import { HoldfastInventoryService } from "./medusa/service";

export type { Options } from "./stock/shop";

const moduleName = "inventory";
const medusaTables = { moduleName, pathToMigrations: inventoryPath("migrations") };
const ownTables = { moduleName, pathToMigrations: join(__dirname, "migrations") };
const { buildMigrationScript, buildRevertMigrationScript } = utils.ModulesSdkUtils;

export default {
  ...utils.Module(moduleName, { service: HoldfastInventoryService }),
  async runMigrations(input: unknown): Promise<unknown[]> {
    return [await buildMigrationScript(medusaTables)(input), await buildMigrationScript(ownTables)(input)].flat();
  },
  revertMigration: buildRevertMigrationScript(ownTables),
};
