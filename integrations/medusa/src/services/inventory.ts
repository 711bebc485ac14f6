/** Medusa looks for a module's services in this folder. They are those of its own inventory module. */
import { loadInventory } from "../medusa/framework";

export = loadInventory("services");
