/**
 * client.ts - the client: every method of the ledger, by the descriptions that were made of ledger.proto.
 *
 *     client.reserve -> makeCall -> dispatch -> attempt -> a node; and again, until there is an answer or no time
 */
import { Connections } from "./connections";
import { loadTls, loadToken, type TlsOptions, type Token } from "./credentials";
import { dispatch, presentToken, type Nodes } from "./dispatch";
import { Endpoints } from "./endpoints";
import { HoldfastError } from "./errors";
import { LedgerDefinition, type DeepPartial, type WatchEvent, type WatchRequest } from "./generated/holdfast/v1/ledger";
import type { CommandResult, ExecuteResponse } from "./generated/holdfast/v1/ledger";
import { Hints } from "./hints";
import { makeCall, type MethodName } from "./requests";
import { UnderWay } from "./underway";
import { follow } from "./watch";

export interface ClientOptions {
  /** Any nodes of the cluster, up to 16, as "host:port,host:port" or a list: the leader is found from them. Default: "127.0.0.1:7070". */
  endpoints?: string | readonly string[];
  /** How long a call may take, with all its attempts. Default: 10,000. */
  timeoutMs?: number;
  /** Nodes that speak TLS; `{}` trusts whom Node.js trusts. */
  tls?: TlsOptions;
  /** Who calls, for nodes that ask: a token, or a function that gives the present one. */
  token?: Token;
  /** Or a file that has it, which is read again when it changes. */
  tokenFile?: string;
  /**
   * Default: true. The client calls the leader directly, after it has verified in the background that the address in a
   * follower's hint is reachable and leads to that leader. False restricts it to `endpoints`; followers forward its commands.
   */
  leaderHints?: boolean;
}

export interface CallOptions {
  /** Of this call. */
  timeoutMs?: number;
  /** Ends the call at once when it is aborted. */
  signal?: AbortSignal;
}

export interface WatchOptions {
  /** For so long the stream may be without a node that serves it. Default: the client's. `Infinity`: until one does. */
  timeoutMs?: number;
  signal?: AbortSignal;
}

type Methods = typeof LedgerDefinition.methods;
type MessageOf<Type> = Type extends { decode(input: Uint8Array): infer Message } ? Message : never;

/** What became of a command. Look at its `verdict`: a refusal is a result, too. */
export type Result = CommandResult & {
  /** Under which it went: given by the program, or made by the client. */
  requestId: string;
};
type Answer<Message> = Message extends CommandResult ? Result : Message extends ExecuteResponse ? { results: Result[] } : Message;

/** What 0 would destroy is no partial matter. */
interface Needed {
  setStock: { onHand: bigint };
}

type RequestOf<Name extends keyof Methods> = DeepPartial<MessageOf<Methods[Name]["requestType"]>>;

/** Each method that is answered with one message. An omitted request is an empty one. */
type Calls = {
  [Name in keyof Methods as Methods[Name]["responseStream"] extends true ? never : Name]: (
    ...args: Name extends keyof Needed
      ? [request: RequestOf<Name> & Needed[Name], options?: CallOptions]
      : [request?: RequestOf<Name>, options?: CallOptions]
  ) => Promise<Answer<MessageOf<Methods[Name]["responseType"]>>>;
};

const DEFAULT_ENDPOINTS = "127.0.0.1:7070";
const DEFAULT_TIMEOUT_MS = 10_000;
const LONGEST_TIMEOUT_MS = 600_000;

function checkTimeout(timeoutMs: unknown, longest: number): number {
  if (typeof timeoutMs !== "number") {
    throw new HoldfastError("invalid", `timeoutMs must be a number of milliseconds, not a ${typeof timeoutMs}`);
  }
  if (!(timeoutMs >= 1 && timeoutMs <= longest)) {
    throw new HoldfastError("invalid", `timeoutMs is ${timeoutMs}; from 1 to ${longest}`);
  }
  return timeoutMs;
}

class Caller {
  readonly #nodes: Nodes;
  readonly #timeoutMs: number;
  readonly #underWay = new UnderWay();

  /** Connects when the first call needs it. What is wrong with the options is an `invalid` error. */
  constructor(options: ClientOptions = {}) {
    this.#timeoutMs = checkTimeout(options.timeoutMs ?? DEFAULT_TIMEOUT_MS, LONGEST_TIMEOUT_MS);
    const connections = new Connections(loadTls(options.tls));
    const endpoints = new Endpoints(options.endpoints ?? DEFAULT_ENDPOINTS, Math.random(), (address) => {
      connections.close(address);
    });
    const token = loadToken(options.token, options.tokenFile);
    const leaderHints: unknown = options.leaderHints ?? true;
    if (typeof leaderHints !== "boolean") {
      throw new HoldfastError("invalid", "leaderHints must be true or false");
    }
    const hints = new Hints(endpoints, connections, (timeoutMs, signal) => presentToken({ token }, timeoutMs, signal), leaderHints);
    this.#nodes = { connections, endpoints, hints, token };
  }

  static {
    for (const name of Object.keys(LedgerDefinition.methods) as MethodName[]) {
      if (!LedgerDefinition.methods[name].responseStream) {
        Object.defineProperty(this.prototype, name, {
          value(this: Caller, request: object = {}, options?: CallOptions) {
            return this.#call(name, request, options);
          },
        });
      }
    }
  }

  async #call(name: MethodName, request: object, options: CallOptions = {}): Promise<object> {
    const timeoutMs = checkTimeout(options.timeoutMs ?? this.#timeoutMs, LONGEST_TIMEOUT_MS);
    const call = makeCall(name, request);
    const place = this.#underWay.enter(options.signal);
    try {
      return await dispatch(this.#nodes, call, timeoutMs, place.signal);
    } finally {
      place.leave();
    }
  }

  /**
   * Everything that happens, in order, from now on or from a position: `for await (const event of client.watch({ position }))`. It goes on through
   * failures, and each event comes once. Keep its `position` together with what you have made of it, and begin there after a restart.
   */
  async *watch(request: DeepPartial<WatchRequest> = {}, options: WatchOptions = {}): AsyncGenerator<WatchEvent, void> {
    const patienceMs = checkTimeout(options.timeoutMs ?? this.#timeoutMs, Infinity);
    const place = this.#underWay.enter(options.signal);
    try {
      yield* follow(this.#nodes, request, patienceMs, place.signal);
    } finally {
      place.leave();
    }
  }

  /** Ends all that is under way as `closed`, and lets the process end. */
  close(): void {
    this.#underWay.close();
    this.#nodes.hints.cancelProbes();
    this.#nodes.connections.closeAll();
  }
}

/** One client serves a process, for any number of calls at once. */
export class Client extends (Caller as new (options?: ClientOptions) => Caller & Calls) {}
