/**
 * hints.ts - keeps a client in its cluster while it follows leader hints.
 *
 * Configured endpoints are trusted. An address from a hint may be unreachable from here, or lead to another cluster, so
 * it gets no calls until a background probe has verified it. Every later call to it names the expected node, and any
 * other node refuses the call.
 *
 * A restored cluster names its predecessor. From then on every call lists the predecessor as retired, and its nodes
 * refuse the call.
 */
import { status } from "@grpc/grpc-js";
import type { Connections, Guard, Report } from "./connections";
import type { Endpoint, Endpoints } from "./endpoints";

const HEALTH = "/grpc.health.v1.Health/Check";
const PROBE_TIMEOUT_MS = 3000;
const MAX_RETIRED = 8;

export class Hints {
  readonly #endpoints: Endpoints;
  readonly #connections: Connections;
  readonly #areFollowed: boolean;
  readonly #probes = new Set<AbortController>();
  /** As a configured endpoint last reported it. */
  #cluster: string | undefined;
  /** Newest first. */
  #retired: string[] = [];

  constructor(endpoints: Endpoints, connections: Connections, areFollowed: boolean) {
    this.#endpoints = endpoints;
    this.#connections = connections;
    this.#areFollowed = areFollowed;
  }

  /** The metadata that makes the wrong node refuse a request. */
  guard(endpoint: Endpoint): Guard {
    return { identity: endpoint.identity, retired: this.#retired };
  }

  /** Takes in the report of an attempt. `hasFailed`: the attempt counts against the endpoint. */
  learn(endpoint: Endpoint, report: Report, hasFailed: boolean, now: number): void {
    const { cluster, predecessor } = report;
    if (!(endpoint.isGiven || endpoint.isVerified) || (cluster !== undefined && this.#retired.includes(cluster))) {
      return; // an attempt that began before the client knew better
    }
    if (endpoint.isGiven) {
      endpoint.isVerified = true;
      if (cluster !== undefined && cluster !== this.#cluster) {
        this.#cluster = cluster;
        this.cancelProbes();
        this.#endpoints.forgetHinted();
      }
    }
    if (predecessor !== undefined && !this.#retired.includes(predecessor)) {
      this.#retired = [predecessor, ...this.#retired].slice(0, MAX_RETIRED);
    }
    if (report.leader !== undefined && this.#areFollowed) {
      const leader = this.#endpoints.leaderNamed(report.leader, now, report.leaderId);
      if (leader !== undefined) {
        this.#probeIfDue(leader, now);
      }
    }
    if (hasFailed) {
      // A failure that names the cluster comes from the right node, for example during an election.
      endpoint.isVerified &&= cluster !== undefined;
      // If the configured endpoints are down, no further hint will come: earlier ones are all there is.
      for (const earlier of this.#endpoints.hinted().filter((each) => each !== endpoint)) {
        this.#probeIfDue(earlier, now);
      }
    }
  }

  cancelProbes(): void {
    for (const probe of this.#probes) {
      probe.abort();
    }
  }

  #probeIfDue(target: Endpoint, now: number): void {
    if (!target.isVerified && !target.isProbed && target.suspectUntil <= now) {
      void this.#probe(target, now);
    }
  }

  async #probe(target: Endpoint, beganAt: number): Promise<void> {
    const controller = new AbortController();
    this.#probes.add(controller);
    target.isProbed = true;
    this.#endpoints.begin(target, beganAt);
    // A certificate that cannot be loaded fails the probe; the next call reports the reason.
    const isVerified = await this.#verify(target, controller.signal).catch(() => false);
    this.#probes.delete(controller);
    target.isProbed = false;
    this.#endpoints.end(target);
    if (controller.signal.aborted) {
      return;
    }
    if (isVerified) {
      this.#endpoints.verified(target, performance.now());
    } else {
      this.#endpoints.failed(target, beganAt, performance.now());
    }
  }

  /** Sends a health check without credentials: the wrong node refuses it, and the right one confirms its cluster. */
  async #verify(target: Endpoint, signal: AbortSignal): Promise<boolean> {
    const check = { path: HEALTH, request: Buffer.alloc(0), token: undefined, guard: this.guard(target), signal };
    const health = await this.#connections.call(target.address, check, PROBE_TIMEOUT_MS);
    if (health.code !== status.OK || target.isGiven) {
      return health.code === status.OK;
    }
    const { cluster } = health.report;
    return cluster !== undefined && target.identity?.startsWith(cluster) === true;
  }
}
