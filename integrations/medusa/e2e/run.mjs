/** Runs the cases of cases.mjs against real Medusa, with the module and without it. README.md shows how. */
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { Api } from "./api.mjs";
import { CASES, GATES, LEDGER_CASES } from "./cases.mjs";
import { migrate, startHoldfast, startMedusa, startPostgres, stopAll } from "./servers.mjs";

const MODES = ["holdfast", "plain", "plain-shared-locks"];
const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: { install: { type: "string" }, mode: { type: "string", multiple: true }, only: { type: "string" } },
});
if (positionals.length !== 1 || options.mode?.some((mode) => !MODES.includes(mode))) {
  console.error(`usage: node run.mjs DIRECTORY [--install RELEASE] [--mode ${MODES.join("|")}]... [--only PATTERN]`);
  process.exit(2);
}
const work = resolve(positionals[0]);
const shop = join(work, "shop");
const sources = fileURLToPath(new URL("shop", import.meta.url));

function install(release) {
  const files = readdirSync(release).filter((name) => /^holdfast-(client|medusa)-.*\.tgz$/.test(name));
  cpSync(join(sources, "package.json"), join(shop, "package.json"));
  const flags = ["--ignore-scripts", "--legacy-peer-deps", "--prefer-offline", "--no-audit", "--no-fund"];
  const paths = files.map((name) => resolve(release, name));
  execFileSync("npm", ["install", ...flags, ...paths], { cwd: shop, stdio: "inherit" });
}

/** Creates the database `template`: a shop that has run without Holdfast and has an open order. */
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
    await medusa.stop();
    postgres.sql("template", GATES);
    writeFileSync(file, JSON.stringify({ store, existing: { product, order } }));
  }
  return JSON.parse(readFileSync(file, "utf8"));
}

/** Returns the number of cases that failed. */
async function runMode(mode, postgres, { store, existing }) {
  console.log(`\n== ${mode}`);
  postgres.sql("postgres", "drop database if exists shop with (force)");
  postgres.sql("postgres", "create database shop template template");
  const holdfast = mode === "holdfast" ? await startHoldfast(work) : undefined;
  const environment = {
    DATABASE_URL: postgres.url("shop"),
    ...(holdfast && { HOLDFAST_ENDPOINTS: holdfast.endpoints }),
    ...(mode === "plain-shared-locks" && { SHARED_LOCKS: "1" }),
  };
  const command = (...args) =>
    spawnSync(join(shop, "node_modules/.bin/holdfast-medusa"), args, {
      env: { PATH: process.env.PATH, ...environment },
      encoding: "utf8",
    });
  const imported = holdfast && command("import");
  const servers = await Promise.all([1, 2].map((n) => startMedusa(shop, environment, join(work, `${mode}-${n}.log`))));
  const [api, second] = servers.map(({ url }) => new Api(url, store));
  const sql = (text) => postgres.sql("shop", text);
  const context = { api, second, killSecond: () => servers[1].stop("SIGKILL"), sql, holdfast, command, existing };

  let failures = 0;
  const cases = Object.entries({ ...CASES, ...(holdfast && LEDGER_CASES) });
  for (const [name, run] of cases.filter(([name]) => new RegExp(options.only ?? "").test(name))) {
    try {
      const note = await run({ ...context, imported });
      console.log(`ok    ${name}${note ? `: ${note}` : ""}`);
    } catch (error) {
      failures++;
      console.log(`FAIL  ${name}: ${holdfast ? error.stack : error.message}`);
    }
  }
  await Promise.all(servers.map((server) => server.stop()));
  return failures;
}

for (const signal of ["SIGINT", "SIGTERM"]) {
  process.on(signal, () => stopAll().then(() => process.exit(1)));
}
try {
  mkdirSync(shop, { recursive: true });
  cpSync(sources, shop, { recursive: true, filter: (path) => !path.endsWith("package.json") });
  if (options.install !== undefined) {
    install(options.install);
  }
  const postgres = await startPostgres(work);
  const template = await prepare(postgres);
  for (const mode of options.mode ?? MODES) {
    // Plain Medusa's results are for comparison only.
    if ((await runMode(mode, postgres, template)) > 0 && mode === "holdfast") {
      process.exitCode = 1;
    }
  }
} finally {
  await stopAll();
}
