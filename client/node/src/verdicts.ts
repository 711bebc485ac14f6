/** verdicts.ts - whether a reply is a success, for every kind of reply. */
import { shareAcrossCopies } from "./errors";
import type { Verdict } from "./generated/holdfast/v1/ledger";

/** A line that could not be fulfilled. */
export interface RefusedLine {
  sku: string;
  warehouse: number;
  requested: bigint | number;
  available: bigint | number;
  reason: Verdict;
}

interface Decision {
  verdict: Verdict;
  message?: string;
  failedLines?: RefusedLine[];
}

function hasVerdict(value: unknown): value is Decision {
  return typeof value === "object" && value !== null && "verdict" in value;
}

/** The members of a batch, such as the results of `execute`. */
function membersOf(reply: object): Decision[] {
  return Object.values(reply).flatMap((value) => (Array.isArray(value) ? value.filter(hasVerdict) : []));
}

/** Undefined for a success. In a batch, the first refusal that is not merely the consequence of another. */
function refusalOf(reply: object): Decision | undefined {
  if (hasVerdict(reply) && reply.verdict !== "OK") {
    return reply;
  }
  if ("available" in reply && reply.available === false) {
    const { failedLines = [] } = reply as Partial<Decision>;
    return { verdict: failedLines[0]?.reason ?? "VERDICT_UNSPECIFIED", failedLines };
  }
  const refused = membersOf(reply).filter((member) => member.verdict !== "OK");
  return refused.find((member) => member.verdict !== "BATCH_REFUSED") ?? refused[0];
}

/**
 * The ledger refused a command, or did not find what a read asked for. Thrown only by `assertOk` and the iterators. In
 * a batch, it describes the first refusal.
 */
export class VerdictError extends Error {
  static {
    shareAcrossCopies(this, "VerdictError");
  }

  override readonly name = "VerdictError";
  readonly verdict: Verdict;
  readonly failedLines: readonly RefusedLine[];
  /** The whole reply. */
  readonly reply: object;

  constructor(reply: object) {
    const { verdict, message = "", failedLines = [] } = refusalOf(reply) ?? { verdict: "OK" };
    super(message === "" ? verdict : `${verdict}: ${message}`);
    this.verdict = verdict;
    this.failedLines = failedLines;
    this.reply = reply;
  }
}

/** Returns the reply if it is `ok`, and otherwise throws a VerdictError: `assertOk(await client.getStock({ sku }))`. */
export function assertOk<Reply extends object>(reply: Reply): Reply {
  if ("then" in reply) {
    throw new TypeError("assertOk was given a promise; await the call first");
  }
  if (refusalOf(reply) !== undefined) {
    throw new VerdictError(reply);
  }
  return reply;
}

/** Adds `ok` to a reply and its members. It is not enumerable, so it changes neither comparisons nor JSON. */
export function withOk<Reply extends object>(reply: Reply): Reply {
  for (const each of [reply, ...membersOf(reply)]) {
    Object.defineProperty(each, "ok", { value: refusalOf(each) === undefined, writable: true, configurable: true });
  }
  return reply;
}
