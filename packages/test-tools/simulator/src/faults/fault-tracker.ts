import type { ClusterServer } from '../cluster/cluster-server.ts';

/** The scope of a fault: whole hosts, or the links between two of them in either direction. */
export interface Disturbance {
  readonly hosts?: readonly string[];
  readonly links?: readonly (readonly [string, string])[];
  /** All hosts. */
  readonly all?: boolean;
}

/** How a disk was lost. */
export type DiskLoss = 'diskLost' | 'diskRolledBack' | 'diskDamaged' | 'exchanged';

/**
 * Dependencies of the {@link FaultTracker}. `inquiryMs`: how long a starting server may wait for what its peers know of
 * it (guarantee M3 Lost disks).
 */
export interface FaultTrackerParts {
  readonly nowMs: () => number;
  readonly servers: readonly ClusterServer[];
  readonly inquiryMs: number;
}

/** The time that healthy servers need to exchange what they know of each other. */
const askedMs = 1_000;

/**
 * Tracks what is disturbed, and allows only faults from which a triad can recover. A disk is wiped, rolled back or
 * damaged only while all servers are healthy and the two others are in sync, and never a second one before the first
 * server votes again.
 */
export class FaultTracker {
  /** Servers that have lost their disk and have not become voters again, and how it was lost. */
  readonly withLostDisk = new Map<ClusterServer, DiskLoss>();
  /** The servers that have noticed the loss of their disk, and are learners. */
  readonly #learners = new Set<ClusterServer>();
  /**
   * An exchange of machines, which loses a disk, is pending. No other disk may be lost until its outcome is known.
   */
  isReserved = false;
  readonly #parts: FaultTrackerParts;
  readonly #ongoing = new Set<Disturbance>();
  readonly #endedMs = new Map<string, number>();
  /** Since when each server's process has been healthy. `boots` reveals a restart between two samples. */
  readonly #healthy = new Map<ClusterServer, { readonly boots: number; readonly sinceMs: number }>();
  /** When a disturbance last began or ended, anywhere. */
  #changedMs = 0;

  constructor(parts: FaultTrackerParts) {
    this.#parts = parts;
  }

  /** Notes a disturbance that lasts until the returned function is called. */
  begin(what: Disturbance): () => void {
    this.#ongoing.add(what);
    if (!isNothing(what)) this.#changedMs = this.#parts.nowMs();
    return () => {
      if (this.#ongoing.delete(what)) this.touch(what);
    };
  }

  /** Notes a disturbance that is over immediately. */
  touch(what: Disturbance): void {
    const { hosts = [], links = [], all = false } = what;
    const nowMs = this.#parts.nowMs();
    if (!isNothing(what)) this.#changedMs = nowMs;
    for (const host of hosts) this.#endedMs.set(host, nowMs);
    for (const link of links) this.#endedMs.set(linkName(link), nowMs);
    if (all) this.#endedMs.set('*', nowMs);
  }

  /** Since when these hosts and the links between them are undisturbed, ms; undefined if they are disturbed. */
  quietSinceMs(hosts: readonly string[]): number | undefined {
    for (const disturbance of this.#ongoing) if (concerns(disturbance, hosts)) return undefined;
    let sinceMs = this.#endedMs.get('*') ?? 0;
    for (const [at, host] of hosts.entries()) {
      sinceMs = Math.max(sinceMs, this.#endedMs.get(host) ?? 0);
      for (const other of hosts.slice(at + 1))
        sinceMs = Math.max(sinceMs, this.#endedMs.get(linkName([host, other])) ?? 0);
    }
    return sinceMs;
  }

  /** Whether links are cut now. */
  get isPartitioned(): boolean {
    for (const { links = [] } of this.#ongoing) if (links.length > 0) return true;
    return false;
  }

  /** Reads the state of the servers. Called often. */
  sample(): void {
    const nowMs = this.#parts.nowMs();
    for (const server of this.#parts.servers) {
      if (!isHealthy(server) || this.quietSinceMs([server.name]) === undefined) this.#healthy.delete(server);
      else if (this.#healthy.get(server)?.boots !== server.boots)
        this.#healthy.set(server, { boots: server.boots, sinceMs: nowMs + this.#parts.inquiryMs });
    }
    for (const server of this.withLostDisk.keys()) this.#sampleLostDisk(server);
  }

  /**
   * Since when these servers have been healthy, undisturbed and connected, ms; undefined if they are not. It lies in
   * the future during a start-up inquiry.
   */
  healthySinceMs(servers: readonly ClusterServer[]): number | undefined {
    let sinceMs = this.quietSinceMs(servers.map(({ name }) => name));
    if (sinceMs === undefined) return undefined;
    for (const server of servers) {
      const healthyMs = this.#healthy.get(server)?.sinceMs;
      if (healthyMs === undefined) return undefined;
      sinceMs = Math.max(sinceMs, healthyMs);
    }
    return sinceMs;
  }

  /**
   * Since when a quorum has been healthy, undisturbed and connected to these hosts, with no change anywhere, ms;
   * undefined if there is no such quorum.
   */
  calmSinceMs(hosts: readonly string[]): number | undefined {
    const { servers } = this.#parts;
    const quorums = servers.length < 3 ? [servers] : servers.map((out) => servers.filter((server) => server !== out));
    const since = quorums.flatMap((quorum) => {
      const healthyMs = this.healthySinceMs(quorum);
      const quietMs = this.quietSinceMs([...new Set([...hosts, ...quorum.map(({ name }) => name)])]);
      return healthyMs === undefined || quietMs === undefined ? [] : [Math.max(healthyMs, quietMs, this.#changedMs)];
    });
    return since.length === 0 ? undefined : Math.min(...since);
  }

  /** Takes the server off the list once it votes again, or if its restored disk lacked nothing. */
  #sampleLostDisk(server: ClusterServer): void {
    const { servers, nowMs } = this.#parts;
    if (server.isUp && server.server.inspect().consensus?.state === 'learner') this.#learners.add(server);
    if (!isVoter(server)) return;
    // A configuration takes effect before it is stored. Until then, a restart makes the server a learner again.
    if (this.#learners.has(server) && !hasStoredItsLog(server)) return;
    const allHealthyMs = this.healthySinceMs(servers);
    const hasBeenAsked = allHealthyMs !== undefined && nowMs() > allHealthyMs + askedMs;
    if (!this.#learners.has(server) && !hasBeenAsked) return;
    this.withLostDisk.delete(server);
    this.#learners.delete(server);
  }

  /** Whether this server may lose its disk now. */
  mayLoseDisk(server: ClusterServer): boolean {
    const { servers } = this.#parts;
    if (this.isReserved || servers.length < 3 || this.withLostDisk.size > 0 || !servers.every(isVoter)) return false;
    const others = servers.filter((other) => other !== server);
    const control = servers.find(({ state }) => state === 'in-control');
    const lastIndex = control?.server.inspect().consensus?.lastIndex;
    return lastIndex !== undefined && others.every((other) => isInSync(other, lastIndex));
  }
}

/** Whether the server has no write in flight, and none that has failed. */
function hasStoredItsLog(server: ClusterServer): boolean {
  const status = server.server.inspect().consensus;
  return status?.trouble === null && (status.localLog?.writingSinceMs ?? null) === null;
}

/** Whether the server participates as a voter. */
export function isVoter(server: ClusterServer): boolean {
  if (!server.isUp) return false;
  const state = server.server.inspect().consensus?.state;
  return state === 'standby' || state === 'in-control';
}

/**
 * Whether the server is formed, has the current incarnation, is not fenced, and can write. The tracker tracks faults
 * that the server's state does not show, such as a stall.
 */
function isHealthy(server: ClusterServer): boolean {
  if (!server.isUp || server.runtime.isPaused) return false;
  const status = server.server.inspect().consensus;
  if (status === null || status.trouble !== null) return false;
  return status.state !== 'learner' && status.state !== 'fenced';
}

/** Whether the server has all entries up to `lastIndex` on disk. */
function isInSync({ disk, server }: ClusterServer, lastIndex: number): boolean {
  return !disk.isWriting && (server.inspect().consensus?.lastIndex ?? 0) >= lastIndex;
}

function isNothing({ hosts = [], links = [], all = false }: Disturbance): boolean {
  return hosts.length + links.length === 0 && !all;
}

function concerns({ hosts = [], links = [], all = false }: Disturbance, those: readonly string[]): boolean {
  if (all || hosts.some((host) => those.includes(host))) return true;
  return links.some(([from, to]) => those.includes(from) && those.includes(to));
}

function linkName([from, to]: readonly [string, string]): string {
  return from < to ? `${from}|${to}` : `${to}|${from}`;
}
