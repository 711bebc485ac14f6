/** Runs the cases or a simulated day against real Medusa, with the module and without it. README.md shows how. */
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { Api } from "./api.mjs";
import { CASES, CRASH_CASES, GATES, LEDGER_CASES } from "./cases.mjs";
import { CHANNEL_CASES } from "./channels.mjs";
import { simulateDay } from "./day.mjs";
import { LOCK_CASES } from "./locks.mjs";
import { LOT_CASES } from "./lots.mjs";
import { build, migrate, startHoldfast, startMedusa, startPostgres, stopAll } from "./servers.mjs";
import { SERVICE_CASES } from "./service.mjs";

/** The modes that use the module, with its option deductAt. */
const DEDUCT_AT = { holdfast: "fulfillment", "holdfast-shipment": "shipment" };
const MODES = [...Object.keys(DEDUCT_AT), "plain", "plain-shared-locks"];
const USAGE = `usage: node run.mjs DIRECTORY [--install RELEASE [--medusa VERSION]]
         [--day ORDERS | [--mode ${MODES.join("|")}]... [--only PATTERN]]`;
const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    install: { type: "string" },
    medusa: { type: "string", default: "2.25.11" },
    mode: { type: "string", multiple: true },
    only: { type: "string" },
    day: { type: "string" },
  },
});
if (positionals.length !== 1 || options.mode?.some((mode) => !MODES.includes(mode)) || !((options.day ?? 1) >= 1)) {
  console.error(USAGE);
  process.exit(2);
}
const work = resolve(positionals[0]);
const shop = join(work, "shop");
const sources = join(import.meta.dirname, "shop");

function installedVersion() {
  return JSON.parse(readFileSync(join(shop, "node_modules/@medusajs/medusa/package.json"), "utf8")).version;
}

/** Installs and builds the shop as the guide says, so npm checks the module's peer dependencies. */
async function install(release) {
  const files = readdirSync(release).filter((name) => /^holdfast-(client|medusa)-.*\.tgz$/.test(name));
  cpSync(sources, shop, { recursive: true });
  rmSync(join(work, "template.json"), { force: true });
  const flags = ["--save-exact", "--ignore-scripts", "--prefer-offline", "--no-audit", "--no-fund"];
  const medusa = ["cli", "framework", "medusa"].map((name) => `@medusajs/${name}@${options.medusa}`);
  const paths = files.map((name) => resolve(release, name));
  execFileSync("npm", ["install", ...flags, ...medusa, ...paths], { cwd: shop, stdio: "inherit" });
  await build(shop, { HOLDFAST_ENDPOINTS: "127.0.0.1:1" }, join(work, "build.log"));
}

/** Creates the database `template`: a shop that has run without Holdfast and has open orders. */
async function prepare(postgres) {
  const file = join(work, "template.json");
  if (!existsSync(file)) {
    console.log("Migrating and filling the database");
    postgres.sql("postgres", "drop database if exists template");
    postgres.sql("postgres", "create database template");
    const environment = { DATABASE_URL: postgres.url("template") };
    const log = join(work, "template.log");
    await migrate(shop, { ...environment, HOLDFAST_ENDPOINTS: "127.0.0.1:1", SHARED_LOCKS: "1" }, log);
    const medusa = await startMedusa(shop, environment, log);
    const api = new Api(medusa.url);
    const store = await api.openStore();
    const product = await api.product([5]);
    const order = await api.buy(product, 2);
    const packed = { product: await api.product([6]) };
    packed.order = await api.buy(packed.product, 3);
    packed.fulfillments = [await api.fulfill(packed.order, 1), await api.fulfill(packed.order, 2)];
    const fractional = { product: await api.product([2.5]) };
    fractional.order = await api.buy(fractional.product, 1);
    await medusa.stop();
    postgres.sql("template", GATES);
    writeFileSync(file, JSON.stringify({ store, existing: { product, order, packed, fractional } }));
  }
  return JSON.parse(readFileSync(file, "utf8"));
}

/** Returns the number of cases that failed. */
async function runMode(mode, postgres, { store, existing }) {
  console.log(`\n== ${mode}`);
  postgres.sql("postgres", "drop database if exists shop with (force)");
  postgres.sql("postgres", "create database shop template template");
  const deductAt = DEDUCT_AT[mode];
  const holdfast = deductAt && (await startHoldfast(work));
  const environment = {
    DATABASE_URL: postgres.url("shop"),
    ...(holdfast && { HOLDFAST_ENDPOINTS: holdfast.endpoints, DEDUCT_AT: deductAt }),
    ...(mode === "plain-shared-locks" && { SHARED_LOCKS: "1" }),
  };
  const commandWith = (variables, ...args) =>
    spawnSync(join(shop, "node_modules/.bin/holdfast-medusa"), args, {
      env: { PATH: process.env.PATH, ...environment, ...variables },
      encoding: "utf8",
    });
  const command = (...args) => commandWith({}, ...args);
  if (holdfast) {
    command("adopt"); // the database is a copy of the template
  }
  const imported = holdfast && command("import");
  const servers = await Promise.all([1, 2].map((n) => startMedusa(shop, environment, join(work, `${mode}-${n}.log`))));
  const [api, second] = servers.map(({ url }) => new Api(url, store));
  const sql = (text) => postgres.sql("shop", text);
  const context = {
    ...{ api, second, sql, holdfast, command, commandWith, existing, imported, deductAt, shop },
    isAtLeast: (release) => installedVersion().localeCompare(release, "en", { numeric: true }) >= 0,
    killSecond: () => servers[1].stop("SIGKILL"),
    /** Starts another process. */
    start: (variables) => startMedusa(shop, { ...environment, ...variables }, join(work, `${mode}-3.log`)),
    unmigratedUrl() {
      postgres.sql("postgres", "drop database if exists unmigrated with (force)");
      postgres.sql("postgres", "create database unmigrated template template");
      postgres.sql("unmigrated", "drop table holdfast_database");
      return postgres.url("unmigrated");
    },
    /** Dumps the database and loads it into another server, under the same name. Returns its URL. */
    async copyElsewhere() {
      const directory = join(work, "elsewhere");
      rmSync(directory, { recursive: true, force: true });
      mkdirSync(directory);
      const other = await startPostgres(directory);
      other.sql("postgres", "create database shop");
      other.load("shop", postgres.dump("shop"));
      return other.url("shop");
    },
    startLog: () => readFileSync(join(work, `${mode}-3.log`), "utf8"),
  };

  let failures = 0;
  const day = { "a simulated day": () => simulateDay(context, Number(options.day)) };
  const cases = Object.entries(
    options.day
      ? day
      : {
          ...CASES,
          ...(holdfast && { ...CHANNEL_CASES, ...SERVICE_CASES, ...LOCK_CASES, ...LEDGER_CASES, ...LOT_CASES }),
          ...CRASH_CASES,
        },
  );
  for (const [name, run] of cases.filter(([name]) => new RegExp(options.only ?? "").test(name))) {
    try {
      const note = await run(context);
      console.log(`ok    ${name}${note ? `: ${note}` : ""}`);
    } catch (error) {
      failures++;
      console.log(`FAIL  ${name}: ${holdfast ? error.stack : error.message}`);
    }
  }
  // A failed case may have left a request at a gate, and a graceful shutdown would wait for it forever.
  await Promise.all(servers.map((server) => server.stop(failures > 0 ? "SIGKILL" : "SIGTERM")));
  await holdfast?.stop();
  return failures;
}

for (const signal of ["SIGINT", "SIGTERM"]) {
  process.on(signal, () => stopAll().then(() => process.exit(1)));
}
try {
  mkdirSync(shop, { recursive: true });
  if (options.install !== undefined) {
    await install(options.install);
  }
  console.log(`Medusa ${installedVersion()}`);
  const postgres = await startPostgres(work);
  const template = await prepare(postgres);
  for (const mode of options.day ? ["holdfast-shipment"] : (options.mode ?? MODES)) {
    // Plain Medusa's results are for comparison only.
    if ((await runMode(mode, postgres, template)) > 0 && mode in DEDUCT_AT) {
      process.exitCode = 1;
    }
  }
} finally {
  await stopAll();
}
