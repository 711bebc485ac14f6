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

/**
 * Makes `instanceof` recognize the errors of every copy of this package, because a bundler such as Next.js can load
 * several into one process. Subclasses inherit the method, and keep the ordinary test.
 */
export function shareAcrossCopies(type: abstract new (...args: never[]) => Error, name: string): void {
  const mark = Symbol.for(`@holdfast/client/${name}`);
  Object.defineProperty(type.prototype, mark, { value: true });
  Object.defineProperty(type, Symbol.hasInstance, {
    configurable: true,
    writable: true,
    value(this: object, value: unknown): boolean {
      return this === type ? mark in (Object(value) as object) : Function.prototype[Symbol.hasInstance].call(this, value);
    },
  });
}

export class HoldfastError extends Error {
  static {
    shareAcrossCopies(this, "HoldfastError");
  }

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
