/** Medusa looks for a module's models in this folder. They are those of its own inventory module. */
import { loadInventory } from "../medusa/framework";

export = loadInventory("models");
