/**
 * endpoints.ts - which node to ask next. Pure: no clock, no I/O; times are in milliseconds, of a clock that never runs back.
 *
 * One endpoint is preferred: the leader, as far as is known. Any node takes any call, so a wrong choice costs a detour and never an answer. An endpoint that
 * failed is suspect for a while, and not asked while another can be, even where others name it: nodes go on naming a leader that has just died.
 */
import { HoldfastError } from "./errors";

const MOST_GIVEN = 16;
/** With leaders that nodes have named. */
const MOST = 32;
const SUSPECT_MIN_MS = 100;
const SUSPECT_MAX_MS = 10_000;

/** host:port, with an IPv6 address in brackets. */
const ADDRESS = /^(?:\[[0-9a-fA-F:.]+\]|[^\s:,[\]/]{1,253}):(\d{1,5})$/;

export interface Endpoint {
  readonly address: string;
  /** By the program, and so kept for ever. */
  readonly isGiven: boolean;
  failures: number;
  failedAt: number;
  suspectUntil: number;
  usedAt: number;
  /** Under way: it is kept meanwhile. */
  calls: number;
  /** It is reachable and, unless it was given, known to be the hinted node (hints.ts). */
  isVerified: boolean;
  /** A probe is in flight. */
  isProbed: boolean;
  /** Expected of a hinted node. */
  identity: string | undefined;
}

function isAddress(text: string): boolean {
  const port = Number(ADDRESS.exec(text)?.[1]);
  return port >= 1 && port <= 65535;
}

function newEndpoint(address: string, isGiven: boolean, now: number): Endpoint {
  return { address, isGiven, failures: 0, failedAt: 0, suspectUntil: 0, usedAt: now, calls: 0, isVerified: false, isProbed: false, identity: undefined };
}

function readAddresses(list: string | readonly string[]): string[] {
  const addresses = [...new Set((typeof list === "string" ? list.split(",") : list).map((address) => address.trim()))];
  const wrong = addresses.find((address) => !isAddress(address));
  if (wrong !== undefined || addresses.length === 0) {
    throw new HoldfastError("invalid", `endpoints: invalid address "${wrong ?? ""}"; expected "host:port,host:port"`);
  }
  if (addresses.length > MOST_GIVEN) {
    throw new HoldfastError("invalid", `endpoints: more than ${MOST_GIVEN} addresses; list only some of the nodes`);
  }
  return addresses;
}

export class Endpoints {
  #all: Endpoint[];
  #preferred: Endpoint;
  readonly #onDropped: (address: string) => void;

  /** `random`, from 0 to 1, picks the first to prefer, so that many clients spread. */
  constructor(list: string | readonly string[], random: number, onDropped: (address: string) => void) {
    this.#all = readAddresses(list).map((address) => newEndpoint(address, true, 0));
    this.#preferred = this.#at(random);
    this.#onDropped = onDropped;
  }

  #at(random: number): Endpoint {
    const endpoint = this.#all[Math.floor(random * this.#all.length)];
    if (endpoint === undefined) {
      throw new RangeError(`${random} is not from 0 to 1`);
    }
    return endpoint;
  }

  /** The first that is not suspect, from this one on; where all are, the one whose time is over first. */
  #chooseFrom(first: Endpoint, now: number): Endpoint {
    const start = this.#all.indexOf(first);
    const inOrder = [...this.#all.slice(start), ...this.#all.slice(0, start)].filter((each) => each.isGiven || each.isVerified);
    return inOrder.find((endpoint) => endpoint.suspectUntil <= now) ?? inOrder.reduce((best, each) => (each.suspectUntil < best.suspectUntil ? each : best));
  }

  /** For the next attempt of a call that the leader answers best. */
  choose(now: number): Endpoint {
    return this.#chooseFrom(this.#preferred, now);
  }

  /** For one that any node answers as well. */
  chooseAny(random: number, now: number): Endpoint {
    return this.#chooseFrom(this.#at(random), now);
  }

  /** For a read with maxAge. Spreads the reads evenly over the nodes that are not suspect. */
  chooseBounded(random: number, now: number): Endpoint {
    const candidates = this.#all.filter((each) => (each.isGiven || each.isVerified) && each.suspectUntil <= now);
    return candidates[Math.floor(random * candidates.length)] ?? this.chooseAny(random, now);
  }

  /**
   * Returns `first`, or another node if the call has tried that one. Starts again once all are tried.
   * Without a quorum, the one node that can answer a read with maxAge is suspect too, because it fails all other calls.
   */
  chooseUntried(first: Endpoint, tried: Set<Endpoint>): Endpoint {
    const untried = [first, ...this.#all].find((each) => (each.isGiven || each.isVerified) && !tried.has(each));
    if (untried === undefined) {
      tried.clear();
    }
    tried.add(untried ?? first);
    return untried ?? first;
  }

  begin(endpoint: Endpoint, now: number): void {
    endpoint.calls++;
    endpoint.usedAt = now;
  }

  end(endpoint: Endpoint): void {
    endpoint.calls--;
  }

  answered(endpoint: Endpoint): void {
    endpoint.failures = 0;
    endpoint.suspectUntil = 0;
  }

  /** One failure counts once, however many calls it ended: those that began before it was seen say nothing new. */
  failed(endpoint: Endpoint, beganAt: number, now: number): void {
    if (endpoint.failures > 0 && beganAt <= endpoint.failedAt) {
      return;
    }
    endpoint.suspectUntil = now + Math.min(SUSPECT_MIN_MS * 2 ** endpoint.failures, SUSPECT_MAX_MS);
    endpoint.failures++;
    endpoint.failedAt = now;
    if (endpoint === this.#preferred) {
      this.#preferred = this.choose(now);
    }
  }

  /** Records a leader hint and returns its endpoint. An invalid address, or one that finds no place, is ignored: the other nodes forward. */
  leaderNamed(address: string, now: number, identity?: string): Endpoint | undefined {
    const endpoint = this.#all.find((each) => each.address === address) ?? this.#add(address, now);
    if (endpoint === undefined || endpoint.isProbed) {
      return undefined;
    }
    if (endpoint.isVerified && (endpoint.isGiven || identity === endpoint.identity)) {
      this.verified(endpoint, now);
    } else if (!endpoint.isGiven) {
      endpoint.isVerified = false;
      endpoint.identity = identity;
    }
    return endpoint;
  }

  /** The hinted leader is reachable and the right node: it is preferred, unless it is suspect. */
  verified(endpoint: Endpoint, now: number): void {
    endpoint.isVerified = true;
    if (endpoint.suspectUntil <= now) {
      this.#preferred = endpoint;
    }
  }

  /** The hinted endpoints whose expected identity is known. */
  hinted(): Endpoint[] {
    return this.#all.filter((each) => each.identity !== undefined);
  }

  forgetHinted(): void {
    for (const endpoint of this.#all.filter((each) => !each.isGiven)) {
      endpoint.isVerified = false;
      endpoint.identity = undefined;
    }
  }

  #add(address: string, now: number): Endpoint | undefined {
    if (!isAddress(address) || (this.#all.length >= MOST && !this.#dropOldest())) {
      return undefined;
    }
    const endpoint = newEndpoint(address, false, now);
    this.#all.push(endpoint);
    return endpoint;
  }

  #dropOldest(): boolean {
    const idle = this.#all.filter((each) => !each.isGiven && each.calls === 0 && each !== this.#preferred);
    if (idle.length === 0) {
      return false;
    }
    const oldest = idle.reduce((best, each) => (each.usedAt < best.usedAt ? each : best));
    this.#all = this.#all.filter((each) => each !== oldest);
    this.#onDropped(oldest.address);
    return true;
  }
}
