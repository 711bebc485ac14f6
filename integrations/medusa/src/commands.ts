/** The commands of holdfast-medusa. */
import { parseArgs } from "node:util";
import { compare, repair, type Difference } from "./stock/compare";
import { adoptDatabase, checkIdentity } from "./stock/identity";
import { importShop } from "./stock/import";
import { assignWarehouse, listWarehouses } from "./stock/links";
import { relink } from "./stock/relink";
import { StockError, type Options, type Shop } from "./stock/shop";

export const HELP = `usage: holdfast-medusa COMMAND

Commands:
  import                     Move the shop's inventory levels and reservations into Holdfast. Stop Medusa first.
  compare [--repair]         List the differences between Medusa and Holdfast, or repair them.
  link [LOCATION WAREHOUSE]  Choose the warehouse for a stock location that has none yet, or list the links.
  relink ITEM...             Link inventory items to their new SKUs, and move their holds there.
  adopt                      Record this database as the shop's, after a move. Never run it on a copy that uses the
                             shop's ledger.

Options:
  --backorder-limit N        The module's option backorderLimit, if you have set it
  -h, --help                 Show this help

Environment:
  DATABASE_URL               Medusa's database (required)
  DATABASE_SCHEMA            Its schema (default: public)
  HOLDFAST_ENDPOINTS         Addresses of one or more nodes (required)
  HOLDFAST_TOKEN, HOLDFAST_TOKEN_FILE, HOLDFAST_TLS_CA, HOLDFAST_TLS_CERT, HOLDFAST_TLS_KEY, HOLDFAST_LEADER_HINTS
                             As for the holdfast command

The exit status is 0 if no differences remain, 1 if some do, and 2 after an error.`;

type Print = (line: string) => void;

export interface Invocation {
  options: Options;
  /** Returns the exit status. */
  run(shop: Shop, print: Print): Promise<number>;
}

function usage(problem: string): StockError {
  return new StockError("invalid", `${problem}. See holdfast-medusa --help.`);
}

export function required(environment: NodeJS.ProcessEnv, name: string): string {
  const value = environment[name];
  if (!value) {
    throw usage(`The environment variable ${name} is not set`);
  }
  return value;
}

function clientOptions(environment: NodeJS.ProcessEnv): Options {
  const { HOLDFAST_TOKEN: token, HOLDFAST_TOKEN_FILE: tokenFile, HOLDFAST_LEADER_HINTS: hints } = environment;
  const { HOLDFAST_TLS_CA: caFile, HOLDFAST_TLS_CERT: certificateFile, HOLDFAST_TLS_KEY: keyFile } = environment;
  const tls = {
    ...(caFile && caFile !== "system" ? { caFile } : {}),
    ...(certificateFile ? { certificateFile } : {}),
    ...(keyFile ? { keyFile } : {}),
  };
  return {
    endpoints: required(environment, "HOLDFAST_ENDPOINTS"),
    leaderHints: hints !== "off",
    ...(token ? { token } : tokenFile ? { tokenFile } : {}),
    ...(caFile || certificateFile || keyFile ? { tls } : {}),
  };
}

function report(differences: Difference[], print: Print): number {
  for (const { kind, id, message } of differences) {
    print(`${kind} ${id}: ${message}`);
  }
  print(differences.length === 0 ? "No differences." : `Differences: ${differences.length}`);
  return differences.length === 0 ? 0 : 1;
}

async function runImport(shop: Shop, print: Print): Promise<number> {
  await checkIdentity(shop.db);
  print(`Inventory levels imported: ${await importShop(shop)}`);
  await printLinks(shop, print);
  return report(await compare(shop), print);
}

async function runRepair(shop: Shop, print: Print): Promise<number> {
  await checkIdentity(shop.db);
  const differences = await compare(shop);
  if (report(differences, print) === 0) {
    return 0;
  }
  await repair(shop, differences);
  print("After the repair:");
  return report(await compare(shop), print);
}

async function runAdopt(shop: Shop, print: Print): Promise<number> {
  print(`The shop's database is now ${await adoptDatabase(shop.db)}.`);
  return 0;
}

async function printLinks(shop: Shop, print: Print): Promise<number> {
  for (const { locationId, warehouse } of await listWarehouses(shop.db)) {
    print(`Location ${locationId} is warehouse ${warehouse}`);
  }
  return 0;
}

function link(locationId: string, number: string): Invocation["run"] {
  if (!/^[1-9]\d*$/.test(number) || Number(number) >= 2 ** 32) {
    throw usage(`The warehouse ${number} is not a number from 1 to ${2 ** 32 - 1}`);
  }
  return async (shop, print) => {
    const known = await shop.db.query("select 1 from stock_location where id = ? and deleted_at is null", locationId);
    if (known.length === 0) {
      throw new StockError("invalid", `Medusa has no stock location ${locationId}. Give its id, such as sloc_01H...`);
    }
    await assignWarehouse(shop.db, locationId, Number(number));
    return printLinks(shop, print);
  };
}

async function runRelink(itemIds: string[], shop: Shop, print: Print): Promise<number> {
  await checkIdentity(shop.db);
  for (const { itemId, sku, linkedSku, warehouse } of await relink(shop, itemIds)) {
    print(`Item ${itemId} now sells SKU ${sku} in warehouse ${warehouse}. The stock of ${linkedSku} is unchanged.`);
  }
  return report(await compare(shop), print);
}

function choose([command, ...operands]: string[], repairs: boolean): Invocation["run"] {
  const [locationId, warehouse] = operands;
  if (repairs && command !== "compare") {
    throw usage("--repair is an option of compare");
  }
  if (command === "link" && locationId !== undefined && warehouse !== undefined && operands.length === 2) {
    return link(locationId, warehouse);
  }
  if (command === "relink") {
    if (operands.length === 0) {
      throw usage("relink needs the id of an inventory item");
    }
    return (shop, print) => runRelink(operands, shop, print);
  }
  const plain = new Map<string | undefined, Invocation["run"]>([
    ["import", runImport],
    ["compare", repairs ? runRepair : async (shop, print) => report(await compare(shop), print)],
    ["link", printLinks],
    ["adopt", runAdopt],
  ]).get(command);
  if (plain === undefined) {
    throw usage(command === undefined ? "The command is missing" : `Unknown command ${command}`);
  }
  if (operands.length > 0) {
    throw usage(`Wrong number of arguments for ${command}`);
  }
  return plain;
}

/** Returns undefined for --help. */
export function parseCommand(args: string[], environment: NodeJS.ProcessEnv): Invocation | undefined {
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      repair: { type: "boolean" },
      "backorder-limit": { type: "string" },
      help: { type: "boolean", short: "h" },
    },
  });
  if (values.help === true) {
    return undefined;
  }
  const run = choose(positionals, values.repair === true);
  const limit = values["backorder-limit"];
  if (limit !== undefined && !/^\d+$/.test(limit)) {
    throw usage(`The backorder limit ${limit} is not a whole number`);
  }
  return { run, options: { ...clientOptions(environment), ...(limit ? { backorderLimit: Number(limit) } : {}) } };
}
