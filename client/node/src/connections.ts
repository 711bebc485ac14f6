/**
 * connections.ts - one gRPC channel to each node that is asked, and what came of each attempt there. The library's own retries are off: dispatch.ts gives a
 * command again, and says so.
 */
import { Client as Channel, Metadata, connectivityState, status, type ClientReadableStream, type Interceptor, type StatusObject } from "@grpc/grpc-js";
import type { Security } from "./credentials";

const LEADER = "holdfast-leader";
const LEADER_ID = "holdfast-leader-id";
const CLUSTER = "holdfast-cluster";
const PREDECESSOR = "holdfast-predecessor";
const EXPECT = "holdfast-expect";
const RETIRED = "holdfast-retired";
const CLUSTER_ID = /^[0-9a-f]{16}$/;
const IDENTITY = /^[0-9a-f.]{16,64}$/;
/** A node's own word has it; a proxy's has not. */
const MARK = "holdfast-node";
const PAUSE = "grpc-retry-pushback-ms";
const LARGEST_REPLY = 16 << 20;

const CHANNEL_OPTIONS = {
  "grpc.enable_retries": 0,
  "grpc.service_config_disable_resolution": 1, // it could switch them on again
  "grpc.enable_http_proxy": 0, // nodes stand in a private network, and name each other by their addresses there
  "grpc.use_local_subchannel_pool": 1, // closing one client leaves others alone
  "grpc.keepalive_time_ms": 5000, // a machine that is gone closes no connection: ask it
  "grpc.keepalive_timeout_ms": 5000,
  "grpc.initial_reconnect_backoff_ms": 100,
  "grpc.max_reconnect_backoff_ms": 1000,
  "grpc.dns_min_time_between_resolutions_ms": 1000, // a node that was moved has its name still
  "grpc.max_receive_message_length": LARGEST_REPLY,
};

/** What a reply says about its cluster. A malformed id counts as absent. */
export interface Report {
  cluster: string | undefined;
  predecessor: string | undefined;
  leader: string | undefined;
  leaderId: string | undefined;
}

/** The node that a request is meant for, and the clusters that it must not reach. */
export interface Guard {
  identity: string | undefined;
  retired: readonly string[];
}

export interface Ending {
  code: status;
  words: string;
  /** It went out on a connection: else nobody can have executed it. */
  isSent: boolean;
  isMarked: boolean;
  report: Report;
  /** For so long a node that has too much to do wants to be left alone. 0: it does not say. */
  toldMs: number;
}

export interface Reply extends Ending {
  body: Buffer | undefined;
}

export interface AttemptOptions {
  path: string;
  request: Buffer;
  token: string | undefined;
  guard: Guard | undefined;
  signal: AbortSignal;
}

const asIs = (bytes: Buffer): Buffer => bytes;

function metadataOf({ token, guard }: AttemptOptions): Metadata {
  const metadata = new Metadata();
  if (token !== undefined) {
    metadata.set("authorization", `Bearer ${token}`);
  }
  if (guard?.identity !== undefined) {
    metadata.set(EXPECT, guard.identity);
  }
  if (guard !== undefined && guard.retired.length > 0) {
    metadata.set(RETIRED, guard.retired.join(","));
  }
  return metadata;
}

function first(name: string, ...places: (Metadata | undefined)[]): string | undefined {
  return places.flatMap((metadata) => metadata?.get(name) ?? []).map(String).at(0);
}

function reportOf(...places: (Metadata | undefined)[]): Report {
  const id = (name: string, pattern: RegExp): string | undefined => pattern.exec(first(name, ...places) ?? "")?.[0];
  return {
    cluster: id(CLUSTER, CLUSTER_ID),
    predecessor: id(PREDECESSOR, CLUSTER_ID),
    leader: first(LEADER, ...places),
    leaderId: id(LEADER_ID, IDENTITY),
  };
}

/** Without what the library puts around the words of the system. */
function plainWords(details: string): string {
  return details.replace(/^No connection established\. Last error: (?:Error: )?/, "").replace(/\s*Resolution note:\s*$/, "");
}

interface Connection {
  channel: Channel;
  credentials: Security;
}

export class Connections {
  readonly #open = new Map<string, Connection>();
  readonly #credentials: () => Security;
  readonly #interceptors: Interceptor[];

  constructor(credentials: () => Security, interceptors: Interceptor[] = []) {
    this.#interceptors = interceptors;
    this.#credentials = credentials;
  }

  #channelTo(address: string): Channel {
    const known = this.#open.get(address);
    if (known !== undefined) {
      return known.channel;
    }
    const credentials = this.#credentials();
    const channel = new Channel(`dns:${address}`, credentials(address), { ...CHANNEL_OPTIONS, interceptors: this.#interceptors });
    this.#open.set(address, { channel, credentials });
    return channel;
  }

  close(address: string): void {
    this.#open.get(address)?.channel.close();
    this.#open.delete(address);
  }

  closeAll(): void {
    for (const address of [...this.#open.keys()]) {
      this.close(address);
    }
  }

  /** Certificates that were renewed count from the next connection on, so one that does not come about is made anew with them. */
  #renew(address: string): void {
    const known = this.#open.get(address);
    const isConnected = known?.channel.getChannel().getConnectivityState(false) === connectivityState.READY;
    if (known !== undefined && !isConnected && known.credentials !== this.#credentials()) {
      this.close(address);
    }
  }

  #judge(address: string, channel: Channel, peer: string, end: StatusObject, headers: Metadata | undefined): Ending {
    const isSent = peer !== channel.getChannel().getTarget(); // until a connection has taken the call, its peer is only where it is to go
    if (end.code !== status.OK) {
      this.#renew(address);
    }
    const isMarked = first(MARK, end.metadata, headers) !== undefined;
    const told = first(PAUSE, end.metadata) ?? "";
    return {
      code: end.code,
      words: plainWords(end.details),
      isSent,
      isMarked,
      toldMs: isMarked && end.code === status.RESOURCE_EXHAUSTED && /^\d{1,9}$/.test(told) ? Number(told) : 0,
      report: reportOf(end.metadata, headers),
    };
  }

  /** One attempt. It never rejects. */
  call(address: string, options: AttemptOptions, timeoutMs: number): Promise<Reply> {
    const channel = this.#channelTo(address);
    return new Promise((resolve) => {
      let headers: Metadata | undefined;
      let body: Buffer | undefined;
      const deadline = Date.now() + timeoutMs;
      const call = channel.makeUnaryRequest(options.path, asIs, asIs, options.request, metadataOf(options), { deadline }, (_, reply) => {
        body = reply;
      });
      const cancel = (): void => {
        call.cancel();
      };
      options.signal.addEventListener("abort", cancel);
      call.on("metadata", (metadata) => {
        headers = metadata;
      });
      call.on("status", (end) => {
        options.signal.removeEventListener("abort", cancel);
        resolve({ ...this.#judge(address, channel, call.getPeer(), end, headers), body });
      });
    });
  }

  /** Many messages; `ending` tells what became of the stream once it has failed or ended. */
  stream(address: string, options: AttemptOptions): { messages: ClientReadableStream<Buffer>; ending: Promise<Ending> } {
    const channel = this.#channelTo(address);
    const messages = channel.makeServerStreamRequest(options.path, asIs, asIs, options.request, metadataOf(options));
    let headers: Metadata | undefined;
    messages.on("metadata", (metadata) => {
      headers = metadata;
    });
    const ending = new Promise<Ending>((resolve) => {
      messages.on("status", (end) => {
        resolve(this.#judge(address, channel, messages.getPeer(), end, headers));
      });
    });
    return { messages, ending };
  }
}
