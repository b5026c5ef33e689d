import type { Grant } from '@lic/client';
import { Violation } from '../../checks/violation.ts';
import type { ClusterServer } from '../../cluster/cluster-server.ts';
import { returnFeatures } from '../licenses.ts';
import type { SiteLossPath } from '../paths.ts';
import { instanceOf, leadersWith, ledgerOf, type Stage } from '../stage.ts';
import type { Sites } from './sites.ts';

/** A client's longest pause before it dials an address again, with its jitter. */
const backoffMsMax = 22_500;

/** No holder may lose a seat that the surviving instance still has (guarantee M9 One instance grants). */
export class KeptSeats {
  readonly #stage: Stage;
  readonly #sites: Sites;
  /** By instance: the first seat that was lost while that instance had it. */
  readonly #losses = new Map<string, string>();
  /** By host: when its outage ended. */
  readonly #backMs = new Map<string, number>();
  /** The grants whose lease has expired, and that no server has confirmed since. */
  readonly #expired = new Set<Grant>();
  #sinceMs = Infinity;
  #recovered: string | undefined;

  constructor(stage: Stage, sites: Sites) {
    this.#stage = stage;
    this.#sites = sites;
  }

  /** Losses count from now on. Before, servers were stopped on purpose. */
  start(recovered: string): void {
    this.#sinceMs = this.#stage.cluster.world.nowMs;
    this.#recovered = recovered;
  }

  /** These hosts have reached no server since their site was lost, and can do so again. */
  outageEnded(hosts: readonly string[]): void {
    for (const host of hosts) if (!this.#backMs.has(host)) this.#backMs.set(host, this.#stage.cluster.world.nowMs);
  }

  watch(host: string, grant: Grant): void {
    const { world } = this.#stage.cluster;
    grant.on('lost', () => this.#expired.add(grant));
    grant.on('resumed', () => this.#expired.delete(grant));
    grant.on('ended', ({ code }) => {
      if (code !== 'checkedIn' && world.nowMs >= this.#sinceMs) this.#lost(host, grant);
    });
    // The other leases are too short for a failover, or their holders are cut off on purpose.
    if (grant.feature !== returnFeatures.desk.name) return;
    grant.on('lost', () => {
      if (world.nowMs - grant.leaseMs >= this.#sinceMs) this.#lost(host, grant);
    });
  }

  /** Called when only one instance is left. */
  check(survivor: string): void {
    const loss = this.#losses.get(survivor);
    if (loss !== undefined) throw new Violation('kept', `${loss}, although the surviving instance still had it`);
  }

  #lost(host: string, grant: Grant): void {
    const { cluster, trace, reached } = this.#stage;
    const how = grant.ended === undefined ? 'expired' : `ended as ${grant.ended.code}`;
    const loss = `${grant.id} of ${host} ${how} at ${Math.round(cluster.world.nowMs)} ms`;
    for (const leader of leadersWith(cluster, host, grant.id)) {
      const excuse = this.#excuseFor(host, grant, leader);
      const instance = instanceOf(leader);
      trace.add('kept', `${loss}, and ${leader.name} still had it`);
      if (excuse !== undefined) reached(excuse);
      else if (!this.#losses.has(instance)) this.#losses.set(instance, loss);
    }
  }

  /** The exceptions that the guarantees state. `leader` still has the grant. */
  #excuseFor(host: string, grant: Grant, leader: ClusterServer): SiteLossPath | undefined {
    const { id, ended, leaseMs } = grant;
    if (ended === undefined)
      return this.#sites.hadLinkDown(leaseMs) ? 'excused: a seat lost while a link is down' : undefined;
    const ledger = ledgerOf(leader);
    // The lost servers may have given such a seat away (guarantee M5 Recovery).
    if (ended.code === 'reclaimed' && this.#expired.has(grant) && !ledger.summary().isOpen)
      return 'excused: an expired lease during the wait';
    const rivals = this.#stage.cluster.leaders().filter((other) => other !== leader);
    if (rivals.length === 0) {
      // Only a ledger that was recovered accepts an epoch that another instance has issued.
      const hasMoved = ended.code === 'superseded' && ledger.summary().recoveredAtMs === null;
      return hasMoved ? 'excused: a holder had moved to the instance that was given up' : undefined;
    }
    if (this.#sites.hadLinkDown(0)) return 'excused: a seat lost while a link is down';
    // The recovered instance's holders reach it, and have resumed there, so their epochs are ahead of the old ledger.
    if (instanceOf(leader) === this.#recovered) return undefined;
    // After an outage, a client's backoff can outlast the default reclaim timeout, which is only seconds here.
    const sinceOutageMs = this.#stage.cluster.world.nowMs - (this.#backMs.get(host) ?? -Infinity);
    if (sinceOutageMs < backoffMsMax) return 'excused: a holder returns too late to the old site';
    const session = [...ledger.grants()].find((one) => one.id === id)?.session;
    const isInBoth = session !== undefined && rivals.some((rival) => ledgerOf(rival).session(session) !== undefined);
    return isInBoth && ended.code === 'reclaimed' ? 'excused: a session that both instances have' : undefined;
  }
}
