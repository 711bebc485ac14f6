#!/usr/bin/env node
import { HELP, parseCommand, required } from "./commands";
import { checkTables } from "./stock/schema";
import { messageOf, openShop } from "./stock/shop";

async function main(): Promise<number> {
  const invocation = parseCommand(process.argv.slice(2), process.env);
  if (invocation === undefined) {
    console.log(HELP);
    return 0;
  }
  const clientUrl = required(process.env, "DATABASE_URL");
  const { databaseOf, utils } = await import("./medusa/framework.js"); // takes seconds, so not for a usage error
  const knex = utils.ModulesSdkUtils.createPgConnection({ clientUrl, schema: process.env["DATABASE_SCHEMA"] });
  const shop = openShop(databaseOf(knex), invocation.options, console);
  try {
    await checkTables(shop.db);
    return await invocation.run(shop, console.log);
  } finally {
    shop.ledger.close();
    await knex.destroy();
  }
}

main().then(
  (status) => (process.exitCode = status),
  (error: unknown) => {
    console.error(`holdfast-medusa: ${messageOf(error)}`);
    process.exitCode = 2;
  },
);
