/**
 * watch.ts - everything that happens, from whichever node sends it. When one stops, is cut off or says nothing for too long, another one is asked for what
 * follows the last event that the program has taken.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { status, type ClientReadableStream } from "@grpc/grpc-js";
import { LOOK_AGAIN_MS } from "./credentials";
import { learn, presentToken, WORDS, type Nodes } from "./dispatch";
import { HoldfastError, wordsOf } from "./errors";
import type { WatchEvent } from "./generated/holdfast/v1/ledger";
import { makeCall } from "./requests";
import { classify, isRefusal, pauseMs, type Failure } from "./retry";
import { interrupted } from "./underway";

/** A node says something each 2 s: one that does not for so long is not heard. */
const SILENCE_MS = 10_000;

/** Why one node sends no more. */
class StreamEnd extends Error {
  constructor(
    readonly failure: Failure,
    words: string,
    readonly toldMs = 0,
  ) {
    super(words);
  }
}

/** What comes, until the stream ends or was given up. A node can be silent only while somebody waits for it. */
async function* listen(messages: ClientReadableStream<Buffer>, giveUp: () => void): AsyncGenerator<Buffer, void> {
  const bodies = messages[Symbol.asyncIterator]() as AsyncIterator<Buffer, undefined>;
  for (;;) {
    const patience = setTimeout(giveUp, SILENCE_MS);
    const next = await bodies.next().catch(() => undefined); // its status tells why
    clearTimeout(patience);
    if (next?.value === undefined) {
      return;
    }
    yield next.value;
  }
}

/** What one node sends, until it ends: with a StreamEnd, always. */
async function* readFrom(nodes: Nodes, request: object, signal: AbortSignal): AsyncGenerator<WatchEvent, void> {
  let token: string | undefined;
  try {
    token = await presentToken(nodes, SILENCE_MS, signal);
    signal.throwIfAborted();
  } catch (error) {
    throw new StreamEnd("denied", `cannot get the token: ${wordsOf(error)}`);
  }
  const { endpoints, connections } = nodes;
  const call = makeCall("watch", request);
  const beganAt = performance.now();
  const endpoint = endpoints.chooseAny(Math.random(), beganAt);
  endpoints.begin(endpoint, beganAt);
  const guard = nodes.hints.guard(endpoint);
  const { messages, ending } = connections.stream(endpoint.address, { path: call.path, request: call.bytes, token, guard, signal });
  const cancel = (): void => {
    messages.cancel();
  };
  let ownWords: string | undefined;
  const giveUp = (words: string): void => {
    ownWords = words;
    cancel();
  };
  const giveUpSilent = (): void => {
    giveUp(`no message received for ${SILENCE_MS / 1000} s`);
  };
  signal.addEventListener("abort", cancel);
  try {
    for await (const body of listen(messages, giveUpSilent)) {
      const event = call.decode(body) as WatchEvent | undefined;
      if (event === undefined || event.position === "") {
        // To go on from no position would leave a gap.
        giveUp("invalid event");
        break;
      }
      endpoints.answered(endpoint);
      yield event;
    }
    const end = await ending;
    const failure = end.code === status.OK || ownWords !== undefined ? "unknown" : classify(end.code, end.isSent, end.isMarked);
    if (!signal.aborted && failure !== "overloaded") {
      learn(nodes, endpoint, beganAt, failure, end.report);
    }
    const words = isRefusal(failure) && WORDS[failure] === "" ? end.words : `${endpoint.address}: ${ownWords ?? (end.words || "the node ended the stream")}`;
    throw new StreamEnd(failure, words, end.toldMs);
  } finally {
    signal.removeEventListener("abort", cancel);
    cancel();
    endpoints.end(endpoint);
  }
}

function errorOf({ failure, message }: StreamEnd): HoldfastError {
  if (isRefusal(failure)) {
    return new HoldfastError(failure, WORDS[failure] === "" ? message : `${WORDS[failure]} (${message})`);
  }
  const prefix = WORDS[failure === "overloaded" ? failure : "notExecuted"];
  return new HoldfastError("notExecuted", `${prefix} (${message})`, { overloaded: failure === "overloaded" });
}

/** `patienceMs`: for so long it looks for a node that serves the stream. */
export async function* follow(nodes: Nodes, request: object, patienceMs: number, signal: AbortSignal): AsyncGenerator<WatchEvent, void> {
  let next = request;
  let attempts = 0;
  let failingSince = 0;
  let mayReauthenticate = false; // an event has arrived since the last denial
  for (;;) {
    let end: StreamEnd | undefined;
    try {
      for await (const event of readFrom(nodes, next, signal)) {
        attempts = 0;
        mayReauthenticate = true;
        next = { ...request, position: event.position, fromOldest: false };
        yield event;
        if (signal.aborted) {
          break;
        }
      }
    } catch (error) {
      if (!(error instanceof StreamEnd)) {
        throw error;
      }
      end = error;
    }
    if (end?.failure === "denied" && mayReauthenticate) {
      // The token may have been rotated since the stream was opened. Wait until a token file is no longer cached.
      mayReauthenticate = false;
      await sleep(LOOK_AGAIN_MS, undefined, { signal }).catch(() => undefined); // an abort is handled below
    } else if (end !== undefined && !signal.aborted) {
      const now = performance.now();
      attempts++;
      failingSince = attempts === 1 ? now : failingSince;
      if (isRefusal(end.failure) || now - failingSince >= patienceMs) {
        throw errorOf(end);
      }
      await sleep(pauseMs(attempts, Infinity, Math.random(), end.toldMs), undefined, { signal }).catch(() => undefined); // aborted: below
    }
    if (signal.aborted) {
      throw interrupted(signal);
    }
  }
}
