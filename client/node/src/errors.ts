/** errors.ts - errors of calls that get no verdict. Refusals by the ledger are returned as results instead. */

/**
 * - `notExecuted`: no node was reachable, or the cluster was overloaded. The command can be retried.
 * - `unknown`: the command may have been executed. Send the error's `request` again to get its result.
 * - `invalid`, `denied`, `unsupported`: not executed; retrying does not help.
 * - `refused`: not executed; the cluster's state, such as read-only mode, does not allow it.
 * - `outOfRange`: a watch cannot resume without a gap.
 * - `cancelled`, `closed`: the signal was aborted, or the client was closed. Check `mayHaveBeenExecuted`.
 */
export type ErrorKind = "notExecuted" | "unknown" | "invalid" | "denied" | "unsupported" | "refused" | "outOfRange" | "cancelled" | "closed";

export interface ErrorDetails {
  overloaded?: boolean;
  mayHaveBeenExecuted?: boolean;
  request?: object | undefined;
  cause?: unknown;
}

export class HoldfastError extends Error {
  override readonly name = "HoldfastError";
  readonly kind: ErrorKind;
  /** True if the kind is `notExecuted` because the cluster or this client is overloaded. */
  readonly overloaded: boolean;
  readonly mayHaveBeenExecuted: boolean;
  /**
   * The command as it was sent, with its `requestId` and `requestedAt`, and `resent` if it may have been executed. It
   * is safe to send again, from any process.
   */
  readonly request: object | undefined;

  constructor(kind: ErrorKind, message: string, details: ErrorDetails = {}) {
    super(message, "cause" in details ? { cause: details.cause } : {});
    this.kind = kind;
    this.overloaded = details.overloaded ?? false;
    this.mayHaveBeenExecuted = details.mayHaveBeenExecuted ?? false;
    this.request = details.request;
  }
}

/** The message of whatever was thrown. */
export function wordsOf(thrown: unknown): string {
  return thrown instanceof Error ? thrown.message : String(thrown);
}
