import { timingProfiles } from '@lic/core/internal';
import type { SeededRandom } from '@lic/testkit';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import type { Instance } from './instance.ts';
import { type LicenseChange, view } from './licenses.ts';
import type { Scenario, SiteLoss } from './scenario.ts';
import { ledgerOf, namesOf } from './stage.ts';
import type { Users, UsersParts } from './users.ts';

export interface LossesParts extends UsersParts {
  readonly scenario: Scenario;
  readonly random: SeededRandom;
  readonly instance: Instance;
  readonly users: Users;
  readonly load: (leader: ClusterServer, change: LicenseChange) => Promise<unknown>;
}

/** Further users of the site that is lost. */
export interface LossHooks {
  /** Called while all members are still linked. */
  beforeLoss(): Promise<void>;
  /** Called while the site has a quorum, before its users take every seat. */
  atLostSite(survivor: ClusterServer): Promise<void>;
  /** The hosts of those users, which may no longer reach every server. */
  cutOff(hosts: readonly string[]): void;
}

/** Long enough for the other site to elect a leader, and to grant all seats, ms. */
const partitionMs = { lan: 3_000, wan: 6_000 };

/** Plays the step `loss`: one site's users take every seat, that site is lost, and the survivor is recovered. */
export class Losses {
  /** The world's time of the last recovery. */
  recoveredMs = 0;
  /** The longest hold that a survivor has had at its recovery. */
  longestHoldMs = 0;
  readonly #parts: LossesParts;
  readonly #survivors: ClusterServer[] = [];

  constructor(parts: LossesParts) {
    this.#parts = parts;
  }

  async play(loss: SiteLoss, hooks?: LossHooks): Promise<void> {
    const { cluster, instance, random, seats, trace } = this.#parts;
    const survivor = random.pick(instance.members);
    const lost = instance.members.filter((server) => server !== survivor);
    await hooks?.beforeLoss();
    await this.#prepareSite(loss, survivor, lost);
    if (!loss.isPartitioned || lost.length > 1) await hooks?.atLostSite(survivor);
    const holders = await this.#fillSite(loss, survivor);
    if (!loss.isOnlyLink) this.#cutOff(holders, survivor);
    hooks?.cutOff(holders);
    this.#noteSurvivor(survivor, lost);

    const ledger = ledgerOf(survivor);
    const lostLedgers = lost.map(ledgerOf);
    if (!loss.isOnlyLink) {
      trace.add('fault', `${namesOf(lost).join(' and ')} stop`);
      const seenAs = random.pick(['reset', 'silence'] as const);
      for (const server of lost) server.kill({ seenAs });
    }
    // Answers that are in flight still arrive.
    await cluster.run(100);
    seats.siteLost(ledger, lostLedgers);
    await cluster.run(random.between(500, 2_000));
    await instance.recover(survivor);
    this.recoveredMs = cluster.world.nowMs;
  }

  /** Opens sessions, cuts the survivor off and loads a license, as far as the step says so. */
  async #prepareSite(loss: SiteLoss, survivor: ClusterServer, lost: readonly ClusterServer[]): Promise<void> {
    const { cluster, scenario, instance, users, names, trace, load } = this.#parts;
    // Clients that connect only during the partition would raise the lease extension, which M5 excludes.
    if (loss.hasKnownSessions || scenario.returnMsOfClient !== undefined) {
      for (const name of names()) void users.checkout(this.#hostOf(name), name);
      // The leader adjusts the lease extension to the number of clients once a second.
      await cluster.run(1_500);
    }
    if (loss.isPartitioned) {
      trace.add('fault', `${survivor.name} is cut off`);
      cluster.network.partition([survivor.name], namesOf(lost));
    }
    const hasQuorum = lost.length > 1;
    if (loss.lostChange === undefined || !hasQuorum) return;
    // A server that still seems to be linked would have to verify the license.
    for (const { name } of lost) cluster.network.resetAll(survivor.name, name);
    await cluster.run(timingProfiles[scenario.profile].roundMs);
    const leaderOfSite = () => lost.find(({ state }) => state === 'in-control');
    await instance.need('a leader at the other site', () => leaderOfSite() !== undefined);
    await load(leaderOfSite() as ClusterServer, loss.lostChange);
  }

  /** Lets the users of the site that will be lost take every seat. Returns their hosts. */
  async #fillSite(loss: SiteLoss, survivor: ClusterServer): Promise<readonly string[]> {
    const { cluster, scenario, users, random } = this.#parts;
    const names = this.#parts.names();
    const hosts = names.map((name) => this.#hostOf(name));
    if (loss.isPartitioned) cluster.network.partition([survivor.name], hosts);
    const laptop = this.#hostOf('laptop');
    if (random.fork(laptop).chance(0.2)) await cluster.during(users.borrow(laptop, view.name));
    const endMs = cluster.world.nowMs + partitionMs[scenario.profile];
    for (const name of names) void users.takeAll(this.#hostOf(name), name, () => cluster.world.nowMs < endMs);
    await cluster.world.run({ untilMs: endMs });
    return hosts;
  }

  /** Most holders go down with their site's network, and use their seats until their leases expire. */
  #cutOff(holders: readonly string[], survivor: ClusterServer): void {
    const { network, servers } = this.#parts.cluster;
    for (const host of holders) {
      if (this.#parts.random.chance(0.9)) network.partition([host], namesOf(servers));
      else {
        network.heal(host, survivor.name);
        network.heal(survivor.name, host);
      }
    }
  }

  #noteSurvivor(survivor: ClusterServer, lost: readonly ClusterServer[]): void {
    const { reached } = this.#parts;
    const ledger = ledgerOf(survivor);
    const { licenseHash, isOpen } = ledger.summary();
    if (lost.some((server) => ledgerOf(server).summary().licenseHash !== licenseHash))
      reached('the survivor lacks a license');
    if (ledger.leaseExtensionMs() > 0) reached('a recovery with extended leases');
    if (!isOpen) reached('a recovery during the wait');
    if (this.#survivors.some((earlier) => earlier !== survivor)) reached('a recovery of a server that has rejoined');
    this.#survivors.push(survivor);
    this.longestHoldMs = Math.max(this.longestHoldMs, ledger.longestHoldMs());
  }

  #hostOf(name: string): string {
    return `${name}@site-${this.#survivors.length + 1}`;
  }
}
