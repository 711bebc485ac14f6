/**
 * underway.ts - calls and watches that have begun and not ended, each with a signal of its own, by which their caller's signal and the client's end reach
 * them. There is a bound: what is beyond it is refused at once.
 */
import { setMaxListeners } from "node:events";
import { HoldfastError } from "./errors";

const MOST = 16_384;

/** Why something ends before its time: the reason of its signal. */
export interface Interruption {
  kind: "cancelled" | "closed";
  cause?: unknown;
}

export interface Place {
  signal: AbortSignal;
  leave(): void;
}

const WORDS = { cancelled: "the call was cancelled", closed: "the client was closed" };

/** The error of what was interrupted. */
export function interrupted(signal: AbortSignal, details: { mayHaveBeenExecuted?: boolean; request?: object | undefined } = {}): HoldfastError {
  const interruption = signal.reason as Interruption;
  const words = `${WORDS[interruption.kind]}${details.mayHaveBeenExecuted === true ? ", and may have been executed" : ""}`;
  const { request, mayHaveBeenExecuted = false } = details;
  return new HoldfastError(interruption.kind, words, {
    mayHaveBeenExecuted,
    request,
    ...("cause" in interruption ? { cause: interruption.cause } : {}),
  });
}

export class UnderWay {
  readonly #controllers = new Set<AbortController>();
  #isClosed = false;

  enter(given: AbortSignal | undefined): Place {
    const controller = new AbortController();
    const cancel = (): void => {
      controller.abort({ kind: "cancelled", cause: given?.reason } satisfies Interruption);
    };
    if (this.#isClosed) {
      controller.abort({ kind: "closed" } satisfies Interruption);
    } else if (given?.aborted === true) {
      cancel();
    }
    if (controller.signal.aborted) {
      throw interrupted(controller.signal);
    }
    if (this.#controllers.size >= MOST) {
      throw new HoldfastError("notExecuted", `${MOST} calls are already in flight`, { overloaded: true });
    }
    if (given !== undefined) {
      setMaxListeners(0, given); // one signal may end many calls: no leak
      given.addEventListener("abort", cancel, { once: true });
    }
    this.#controllers.add(controller);
    return {
      signal: controller.signal,
      leave: () => {
        given?.removeEventListener("abort", cancel);
        this.#controllers.delete(controller);
      },
    };
  }

  close(): void {
    this.#isClosed = true;
    for (const controller of this.#controllers) {
      controller.abort({ kind: "closed" } satisfies Interruption);
    }
  }
}
