/** @holdfast/client/testing: a throwaway Holdfast node for tests. */
import { spawn } from "node:child_process";
import { createRequire } from "node:module";
import { Socket } from "node:net";
import { join } from "node:path";
import { Client, type ClientOptions } from "./client";
import type { Int64 } from "./numbers";

const START_MS = 60_000;

export interface NodeOptions {
  /** The path of holdfastd. Default: $HOLDFASTD, the one in the package @holdfast/server, or the one on the PATH. */
  program?: string;
  /** Additional arguments for holdfastd, such as `["--log-level", "info"]`. It logs to this process's stderr. */
  args?: readonly string[];
}

export interface TestNode {
  /** "127.0.0.1:PORT", for a client's `endpoints`. */
  readonly address: string;
  /** Stops the node and removes its data. Stopping it again has no effect. */
  stop(): Promise<void>;
}

type Cleanup = () => Promise<void>;

/** The context of a test in node:test or in Vitest. */
export type TestContext = { after(cleanup: Cleanup): void } | { onTestFinished(cleanup: Cleanup): void };

function findProgram(): string {
  const configured = process.env["HOLDFASTD"] ?? "";
  if (configured !== "") {
    return configured;
  }
  // Some package managers let only the project itself see its dependencies.
  for (const from of [__filename, join(process.cwd(), "package.json")]) {
    try {
      return (createRequire(from)("@holdfast/server") as { program(name: string): string }).program("holdfastd");
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "MODULE_NOT_FOUND") {
        throw error;
      }
    }
  }
  return "holdfastd";
}

/** Starts an empty single-node cluster on a free port. It ends with this process at the latest. */
export async function startNode({ program = findProgram(), args = [] }: NodeOptions = {}): Promise<TestNode> {
  // The node exits when its standard input ends.
  const child = spawn(program, ["--ephemeral", ...args], { stdio: ["pipe", "pipe", "inherit"] });
  const closed = new Promise((resolve) => child.on("close", resolve));
  const handles = [child, ...[child.stdin, child.stdout].filter((pipe) => pipe instanceof Socket)];
  const stop = async (): Promise<void> => {
    for (const handle of handles) {
      handle.ref();
    }
    child.kill();
    await closed;
  };
  let timer: NodeJS.Timeout | undefined;
  const ready = new Promise<string>((resolve, reject) => {
    let output = "";
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
      output += text;
      if (output.endsWith("\n")) {
        resolve(output.trim());
      }
    });
    child.on("error", (cause) => {
      const fix = "Install the package @holdfast/server, put holdfastd on the PATH, or set HOLDFASTD to its path";
      reject(new Error(`cannot run ${program}: ${cause.message}. ${fix}`, { cause }));
    });
    child.on("exit", (status, signal) => {
      const ending = signal ?? `status ${String(status)}`;
      reject(new Error(`${program} exited with ${ending} before it was ready; its standard error has the reason`));
    });
    timer = setTimeout(() => {
      reject(new Error(`${program} was not ready within ${START_MS / 1000} s`));
    }, START_MS);
  });
  try {
    const address = await ready;
    // A node that is never stopped must not keep the tests from exiting.
    for (const handle of handles) {
      handle.unref();
    }
    return { address, stop };
  } catch (error) {
    await stop();
    throw error;
  } finally {
    clearTimeout(timer);
  }
}

/** Returns a client of a new, empty node. Both are closed when the test ends. */
export async function testClient<Int extends Int64 = "bigint">(
  context: TestContext,
  options: Omit<ClientOptions<Int>, "endpoints"> = {},
): Promise<Client<Int>> {
  const node = await startNode();
  let client: Client<Int> | undefined = undefined;
  const cleanup = async (): Promise<void> => {
    client?.close();
    await node.stop();
  };
  if ("after" in context) {
    context.after(cleanup);
  } else {
    context.onTestFinished(cleanup);
  }
  client = new Client({ ...options, endpoints: node.address });
  return client;
}
