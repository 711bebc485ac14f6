/**
 * retry.ts - what an attempt tells about its command, and how long to wait before the next one. Pure: no clock, no I/O, randomness handed in.
 *
 * A call that ends as "surely not executed" had no attempt of which that was not sure.
 */
import { status } from "@grpc/grpc-js";

/** Surely not executed, and the same again would be refused again. */
export type Refusal = "invalid" | "denied" | "unsupported" | "refused" | "outOfRange";

/** Without an answer: `notExecuted`, another node may; `overloaded`, surely not executed either; `unknown`, it may have been. */
export type Failure = Refusal | "notExecuted" | "overloaded" | "unknown";

const REFUSALS = new Map<status, Refusal>([
  [status.INVALID_ARGUMENT, "invalid"],
  [status.FAILED_PRECONDITION, "refused"],
  [status.UNAUTHENTICATED, "denied"],
  [status.PERMISSION_DENIED, "denied"],
  [status.UNIMPLEMENTED, "unsupported"],
  [status.OUT_OF_RANGE, "outOfRange"],
]);

export function isRefusal(failure: Failure): failure is Refusal {
  return failure !== "notExecuted" && failure !== "overloaded" && failure !== "unknown";
}

/**
 * `sent`: on a connection. `marked`: a node says so itself. UNAVAILABLE and RESOURCE_EXHAUSTED are promises of a node that nothing was executed; libraries
 * and proxies say them, too, of commands that they have lost.
 */
export function classify(code: status, sent: boolean, marked: boolean): Failure {
  if (!sent) {
    return "notExecuted";
  }
  if (marked && code === status.UNAVAILABLE) {
    return "notExecuted";
  }
  if (marked && code === status.RESOURCE_EXHAUSTED) {
    return "overloaded";
  }
  return REFUSALS.get(code) ?? "unknown";
}

const PAUSE_MIN_MS = 10;
const PAUSE_MAX_MS = 500;

/** What the last attempt is left with: one that has less rarely gets an answer, and makes the outcome unknown where it was known before. */
const LAST_ATTEMPT_MS = 50;

/** The pause after so many attempts, and no less than a node has told; `random` is from 0 to 1. Undefined: too little is left for another one. */
export function pauseMs(attempts: number, leftMs: number, random: number, toldMs = 0): number | undefined {
  if (leftMs <= LAST_ATTEMPT_MS) {
    return undefined;
  }
  const longest = Math.min(PAUSE_MIN_MS * 2 ** (attempts - 1), PAUSE_MAX_MS);
  const own = longest * (1 - random / 2);
  return Math.min(own < toldMs ? toldMs * (1 + random / 4) : own, leftMs - LAST_ATTEMPT_MS);
}

/** So many attempts outlast an election. A longer pause between them would add more to a failover than that takes. */
const ELECTION_ATTEMPTS = 10;
const ELECTION_PAUSE_MS = 200;

export function longestPauseMs(attempts: number, last: Failure): number {
  return last !== "overloaded" && attempts <= ELECTION_ATTEMPTS ? ELECTION_PAUSE_MS : Infinity;
}

const ATTEMPT_MIN_MS = 500;

/** How long one attempt may take: a node that hangs does not eat the whole of the call's time. */
export function attemptTimeoutMs(timeoutMs: number): number {
  return Math.min(Math.max(timeoutMs / 4, ATTEMPT_MIN_MS), timeoutMs);
}
