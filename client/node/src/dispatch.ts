/**
 * dispatch.ts - the way of a call: where each attempt goes, what came of it, and whether another one follows.
 *
 * The happy path: the leader answers the first attempt. What can fail: a node that is gone, hangs or can't serve is left for another one after a pause; one
 * that is overloaded is asked again. Every attempt sends the same bytes, and says `resent` once an earlier one may have been executed. From then on nothing
 * but an answer tells what became of the command: whatever else ends the call leaves its outcome unknown.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { status } from "@grpc/grpc-js";
import type { Connections, Report } from "./connections";
import type { Endpoint, Endpoints } from "./endpoints";
import { HoldfastError, wordsOf } from "./errors";
import type { Hints } from "./hints";
import { asResent, type Call } from "./requests";
import { attemptTimeoutMs, classify, isRefusal, longestPauseMs, pauseMs, type Failure } from "./retry";
import { interrupted } from "./underway";

export interface Nodes {
  endpoints: Endpoints;
  connections: Connections;
  hints: Hints;
  token: (() => string | Promise<string>) | undefined;
}

interface Failed {
  failure: Failure;
  where: string;
  words: string;
  toldMs?: number;
}

type Outcome = { reply: object } | Failed;

export const WORDS: Record<Failure, string> = {
  notExecuted: "no node accepted the call before the deadline",
  overloaded: "the cluster is overloaded",
  unknown: "the outcome is unknown: retry the same request to get its result",
  invalid: "",
  refused: "",
  denied: "permission denied",
  unsupported: "the node does not support this call",
  outOfRange: "",
};

/** A token that does not come must not hold the call up. */
export async function presentToken(nodes: Pick<Nodes, "token">, timeoutMs: number, signal: AbortSignal): Promise<string | undefined> {
  const token = nodes.token?.();
  if (token === undefined || typeof token === "string") {
    return token;
  }
  const { promise: late, reject } = Promise.withResolvers<never>();
  const giveUp = (): void => {
    reject(new Error("timed out"));
  };
  const timer = setTimeout(giveUp, signal.aborted ? 0 : timeoutMs);
  signal.addEventListener("abort", giveUp);
  try {
    return await Promise.race([token, late]);
  } finally {
    clearTimeout(timer);
    signal.removeEventListener("abort", giveUp);
  }
}

/** What the ending says about the node itself, and about its cluster. */
export function learn({ endpoints, hints }: Nodes, endpoint: Endpoint, beganAt: number, failure: Failure | undefined, report: Report): void {
  const now = performance.now();
  const hasFailed = failure === "notExecuted" || failure === "unknown";
  hints.learn(endpoint, report, hasFailed, now);
  if (hasFailed) {
    endpoints.failed(endpoint, beganAt, now);
  } else {
    endpoints.answered(endpoint);
  }
}

function choose(endpoints: Endpoints, call: Call, tried: Set<Endpoint>, now: number): Endpoint {
  if (call.isBounded) {
    return endpoints.chooseUntried(endpoints.chooseBounded(Math.random(), now), tried);
  }
  return call.isSpread ? endpoints.chooseAny(Math.random(), now) : endpoints.choose(now);
}

async function attempt(nodes: Nodes, call: Call, bytes: Buffer, tried: Set<Endpoint>, until: number, signal: AbortSignal): Promise<Outcome> {
  const { endpoints, connections } = nodes;
  let token: string | undefined;
  try {
    token = await presentToken(nodes, until - performance.now(), signal);
    signal.throwIfAborted();
  } catch (error) {
    return { failure: "denied", where: "not sent", words: `cannot get the token: ${wordsOf(error)}` };
  }
  const beganAt = performance.now();
  const endpoint = choose(endpoints, call, tried, beganAt);
  endpoints.begin(endpoint, beganAt);
  const guard = nodes.hints.guard(endpoint);
  const end = await connections.call(endpoint.address, { path: call.path, request: bytes, token, guard, signal }, until - beganAt);
  endpoints.end(endpoint);
  const reply = end.body === undefined ? undefined : call.decode(end.body);
  const failure = end.code === status.OK ? "unknown" : classify(end.code, end.isSent, end.isMarked);
  if (!signal.aborted) {
    learn(nodes, endpoint, beganAt, reply === undefined ? failure : undefined, end.report);
  }
  const words = end.code === status.OK ? "invalid reply" : end.words;
  return reply === undefined ? { failure, where: endpoint.address, words, toldMs: end.toldMs } : { reply };
}

/** To be given again. */
function commandOf(call: Call, mayHaveBeenExecuted: boolean): object | undefined {
  return mayHaveBeenExecuted ? { ...call.command, resent: true } : call.command;
}

/** The error of a call that ends with this last attempt. */
function errorOf(call: Call, last: Failed, attempts: number, mayHaveBeenExecuted: boolean): HoldfastError {
  const isRead = call.command === undefined;
  const failure = mayHaveBeenExecuted ? "unknown" : isRead && last.failure === "unknown" ? "notExecuted" : last.failure;
  const kind = failure === "overloaded" ? "notExecuted" : failure;
  const prefix = WORDS[failure];
  return new HoldfastError(kind, prefix === "" ? last.words : `${prefix} (attempt ${attempts}, ${last.where}: ${last.words})`, {
    overloaded: failure === "overloaded",
    mayHaveBeenExecuted,
    request: commandOf(call, mayHaveBeenExecuted),
  });
}

export async function dispatch(nodes: Nodes, call: Call, timeoutMs: number, signal: AbortSignal): Promise<object> {
  const deadline = performance.now() + timeoutMs;
  const longestAttempt = attemptTimeoutMs(timeoutMs);
  const tried = new Set<Endpoint>();
  let { bytes } = call;
  let mayHaveBeenExecuted = false;
  for (let attempts = 1; ; attempts++) {
    const outcome = await attempt(nodes, call, bytes, tried, Math.min(performance.now() + longestAttempt, deadline), signal);
    if ("reply" in outcome) {
      return outcome.reply;
    }
    if (outcome.failure === "unknown" && call.command !== undefined && !mayHaveBeenExecuted) {
      mayHaveBeenExecuted = true;
      bytes = asResent(bytes);
    }
    const pause = isRefusal(outcome.failure) ? undefined : pauseMs(attempts, deadline - performance.now(), Math.random(), outcome.toldMs);
    if (pause !== undefined && !signal.aborted) {
      await sleep(Math.min(pause, longestPauseMs(attempts, outcome.failure)), undefined, { signal }).catch(() => undefined); // it only rejects when the signal is aborted
    }
    if (signal.aborted) {
      throw interrupted(signal, { mayHaveBeenExecuted, request: commandOf(call, mayHaveBeenExecuted) });
    }
    if (pause === undefined || deadline <= performance.now()) {
      throw errorOf(call, outcome, attempts, mayHaveBeenExecuted);
    }
  }
}
