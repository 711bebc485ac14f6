/** Starts and stops PostgreSQL, Holdfast and Medusa. All listen on the loopback interface. */
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { chownSync, existsSync, mkdirSync, openSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

export const JWT_SECRET = "only for this test";
const children = new Set();
const parseLines = (text) => text.trim().split("\n").map(JSON.parse);

/** Polls until `probe` returns something true, and returns that. */
export async function until(what, probe, seconds = 180, pauseMs = 250) {
  for (const deadline = Date.now() + seconds * 1000; Date.now() < deadline; await sleep(pauseMs)) {
    const result = await probe();
    if (result) {
      return result;
    }
  }
  throw new Error(`timed out waiting for ${what}`);
}

function launch(command, args, log, options = {}) {
  const file = openSync(log, "a");
  const child = spawn(command, args, { stdio: ["ignore", file, file], ...options });
  const ended = once(child, "exit").finally(() => children.delete(handle));
  const handle = {
    ended,
    check() {
      if (!children.has(handle)) {
        throw new Error(`${command} has exited; see ${log}`);
      }
    },
    stop(signal = options.killSignal) {
      child.kill(signal);
      return ended;
    },
  };
  children.add(handle);
  return handle;
}

export async function stopAll() {
  for (const child of [...children].reverse()) {
    await child.stop();
  }
}

/** Returns the first of some consecutive free ports, below the range of outgoing connections. */
async function freePorts(count) {
  const isFree = (port) =>
    new Promise((resolve) => {
      const server = createServer().on("error", () => resolve(false));
      server.listen(port, "127.0.0.1", () => server.close(() => resolve(true)));
    });
  return until("free ports", async () => {
    const first = 10_000 + Math.floor(Math.random() * 20_000);
    const free = await Promise.all(Array.from({ length: count }, (_, index) => isFree(first + index)));
    return free.every(Boolean) && first;
  });
}

export async function startPostgres(work) {
  const debian = "/usr/lib/postgresql";
  const program = (name) => (existsSync(debian) ? join(debian, readdirSync(debian).sort().at(-1), "bin", name) : name);
  const id = (flag) => Number(execFileSync("id", [flag, "nobody"]));
  const user = process.getuid() === 0 ? { uid: id("-u"), gid: id("-g") } : {}; // PostgreSQL refuses to run as root
  const data = join(work, "postgres");
  if (!existsSync(data)) {
    mkdirSync(data);
    chownSync(data, user.uid ?? -1, user.gid ?? -1);
    execFileSync(program("initdb"), ["-U", "shop", "-A", "trust", "-E", "UTF8", "-N", data], { ...user, cwd: data });
  }
  const port = await freePorts(1);
  const args = ["-D", data, "-h", "127.0.0.1", "-p", port, "-k", "", "-F"];
  const server = launch(program("postgres"), args, join(work, "postgres.log"), { ...user, killSignal: "SIGINT" });
  const url = (database) => `postgres://shop@127.0.0.1:${port}/${database}?sslmode=disable`;
  const sql = (database, text) =>
    execFileSync(program("psql"), ["-XqAt", "-v", "ON_ERROR_STOP=1", "-c", text, url(database)], {
      encoding: "utf8",
      stdio: "pipe",
    }).trim();
  await until("PostgreSQL", async () => {
    server.check();
    return (await once(spawn(program("pg_isready"), ["-q", "-d", url("postgres")]), "exit"))[0] === 0;
  });
  const dump = (database) => execFileSync(program("pg_dump"), ["-d", url(database)], { maxBuffer: 2 ** 30 });
  const load = (database, input) =>
    execFileSync(program("psql"), ["-Xq", "-v", "ON_ERROR_STOP=1", url(database)], { input });
  return { url, sql, dump, load };
}

export async function startHoldfast(work) {
  const directory = join(work, "holdfast");
  const log = `${directory}.log`;
  rmSync(directory, { recursive: true, force: true });
  rmSync(log, { force: true });
  const port = await freePorts(6);
  const playground = launch("holdfast", ["playground", "--dir", directory, "--port", port], log);
  const endpoints = await until("Holdfast", () => {
    playground.check();
    return /^ready: (\S+)/m.exec(readFileSync(log, "utf8"))?.[1];
  });
  const output = (args) => execFileSync("holdfast", [...args, "--endpoints", endpoints, "-o", "json"]).toString();
  const command = (...args) => JSON.parse(output(args));
  // The exit status is not 0 while a node is down.
  const leader = () =>
    parseLines(
      spawnSync("holdfast", ["cluster", "status", "--endpoints", endpoints, "-o", "json"]).stdout.toString(),
    ).find(({ state }) => state === "LEADER");
  const signal = (node, name) => process.kill(Number(readFileSync(join(directory, `node-${node}.pid`), "utf8")), name);
  return {
    endpoints,
    stop: playground.stop,
    command,
    list: (...args) => parseLines(output(args)),
    leader: () => leader().node_id,
    signal,
    kill: (node) => signal(node, "SIGKILL"),
    restart: (node) => launch("sh", [join(directory, `node-${node}.command`)], log),
  };
}

/** The environment in which Medusa neither sends telemetry nor looks for updates. */
export function quietEnvironment(shop) {
  return {
    PATH: process.env.PATH,
    XDG_CONFIG_HOME: join(shop, ".config"),
    MEDUSA_DISABLE_TELEMETRY: "true",
    NO_UPDATE_NOTIFIER: "1",
  };
}

/** Runs Medusa's command line in the built server, or in another directory. */
function medusa(shop, args, environment, log, cwd = join(shop, ".medusa/server")) {
  const env = { ...quietEnvironment(shop), JWT_SECRET, ...environment };
  return launch(process.execPath, [join(shop, "node_modules/@medusajs/cli/cli.js"), ...args], log, { cwd, env });
}

async function succeed(server, name, log) {
  const [status] = await server.ended;
  if (status !== 0) {
    throw new Error(`medusa ${name} failed; see ${log}`);
  }
}

export function build(shop, environment, log) {
  return succeed(medusa(shop, ["build"], environment, log, shop), "build", log);
}

export function migrate(shop, environment, log) {
  return succeed(medusa(shop, ["db:migrate", "--execute-all-links"], environment, log), "db:migrate", log);
}

export async function startMedusa(shop, environment, log) {
  const port = await freePorts(1);
  const server = medusa(shop, ["start", "--host", "127.0.0.1", "--port", port], environment, log);
  const url = `http://127.0.0.1:${port}`;
  const healthy = async () => {
    server.check();
    return (await fetch(`${url}/health`).catch(() => undefined))?.ok;
  };
  await until("Medusa", healthy, 900);
  return { url, stop: server.stop };
}
