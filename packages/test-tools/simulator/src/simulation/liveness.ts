import type { Fail } from '../checks/violation.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import type { FaultTracker } from '../faults/fault-tracker.ts';
import type { Product } from '../workload/product.ts';
import type { Plan } from './plan.ts';

export interface LivenessParts {
  readonly tracker: FaultTracker;
  readonly plan: Plan;
  readonly servers: readonly ClusterServer[];
  readonly products: () => readonly Product[];
  readonly nowMs: () => number;
  readonly fail: Fail;
}

/** While two servers are healthy, a server must become leader within this many maximum election timeouts. */
export const electionTimeouts = 3;

/** How long a client may need to find the leader, reconnect and repeat its request, ms. */
export const clientWayMsMax = 6_000;

/**
 * Checks progress during faults. While two servers (or the single one) are healthy and undisturbed, a server must
 * become leader within three maximum election timeouts and the time that a standby needs to catch up. Undisturbed
 * clients must get their answers.
 */
export class Liveness {
  readonly #parts: LivenessParts;
  /**
   * By pair of healthy servers: since when neither is the leader or knows the leader, and the largest gap between their
   * logs.
   */
  readonly #lost = new Map<string, { readonly sinceMs: number; readonly behind: number }>();
  /** The latest term in which a leader was seen, and since when. */
  #leadership = { term: 0, sinceMs: 0 };
  /** How often a bound was checked. */
  judged = 0;

  constructor(parts: LivenessParts) {
    this.#parts = parts;
  }

  /** Called often. */
  sample(): void {
    const { servers } = this.#parts;
    if (servers.length < 3) this.#sampleServer(servers);
    else for (const out of servers) this.#sampleServer(servers.filter((server) => server !== out));
  }

  #sampleServer(core: readonly ClusterServer[]): void {
    const { tracker, plan, nowMs, fail } = this.#parts;
    const healthyMs = tracker.healthySinceMs(core);
    if (this.#hasLeader(core)) {
      this.#lost.delete(names(core));
      if (healthyMs !== undefined) this.#sampleClients(core, healthyMs);
      return;
    }
    const { sinceMs: lostMs, behind: wasBehind } = this.#lost.get(names(core)) ?? { sinceMs: nowMs(), behind: 0 };
    const behind = Math.max(wasBehind, entriesBetween(core));
    this.#lost.set(names(core), { sinceMs: lostMs, behind });
    if (healthyMs === undefined) return;
    const waitedMs = nowMs() - Math.max(healthyMs, lostMs);
    const boundMs = electionTimeouts * plan.timing.electionTimeoutMaxMs + catchUpMs(plan, behind);
    if (waitedMs > 0) this.judged++;
    if (waitedMs > boundMs)
      fail(
        'progress',
        `${names(core)} have been healthy for ${Math.round(nowMs() - healthyMs)} ms and there has been no leader for ${Math.round(nowMs() - lostMs)} ms, more than ${boundMs} ms`,
      );
  }

  /** Whether one of these servers is the leader, or gets messages from the leader. */
  #hasLeader(core: readonly ClusterServer[]): boolean {
    const { servers } = this.#parts;
    const heard = core.flatMap((server) => (server.isUp ? (server.server.inspect().consensus?.leader ?? []) : []));
    return servers.some(
      (server) =>
        server.state === 'in-control' &&
        !server.runtime.isPaused &&
        (core.includes(server) || heard.includes(server.key)),
    );
  }

  #sampleClients(core: readonly ClusterServer[], coreHealthyMs: number): void {
    const { tracker, products, plan, nowMs, fail } = this.#parts;
    const control = core.find(({ state }) => state === 'in-control');
    // The requests of a client that reaches only these servers may be relayed through a disturbed one.
    if (control === undefined) return;
    const boundMs =
      electionTimeouts * plan.timing.electionTimeoutMaxMs +
      control.server.inspect().ledger.longestHoldMs() +
      clientWayMsMax;
    const term = control.server.inspect().consensus?.term ?? 0;
    if (term > this.#leadership.term) this.#leadership = { term, sinceMs: nowMs() };
    // An overloaded leader may answer each repeat with `BUSY`. Such a call ends only when its client gives up, and a
    // client gives each new leader `controlWaitMs` (guarantee F4).
    const retriesFromMs = plan.raft.inFlightMax === undefined ? 0 : this.#leadership.sinceMs;
    for (const product of products()) {
      // One of them is enough, because a standby relays.
      const quietMs = Math.min(...core.map(({ name }) => tracker.quietSinceMs([product.name, name]) ?? Infinity));
      for (const { sinceMs, waitMs } of product.pending.values()) {
        const fromMs = Math.max(sinceMs + waitMs, quietMs, coreHealthyMs, retriesFromMs);
        if (nowMs() - fromMs > boundMs)
          fail(
            'progress',
            `${product.name} has had no answer for ${Math.round(nowMs() - sinceMs)} ms, although ${names(core)} are healthy and joined with it`,
          );
      }
    }
  }
}

/** By how many entries one of these servers is behind another. */
function entriesBetween(core: readonly ClusterServer[]): number {
  const last = core.flatMap((server) => (server.isUp ? (server.server.inspect().consensus?.lastIndex ?? []) : []));
  return last.length === 0 ? 0 : Math.max(...last) - Math.min(...last);
}

/**
 * The time for the round trips in which a standby catches up, before a new leader's first entry can commit. With the
 * tiny batches of some simulations, unlike in production, this takes longer than an election.
 */
function catchUpMs({ raft, latency, sync }: Plan, entries: number): number {
  const { appendEntriesMax = Infinity, appendsInFlightMax = 1 } = raft;
  return Math.floor(entries / (appendEntriesMax * appendsInFlightMax)) * (2 * latency.maxMs + sync.maxMs);
}

function names(core: readonly ClusterServer[]): string {
  return core.map(({ name }) => name).join(' and ');
}
