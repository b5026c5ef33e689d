import type { Grant } from '@lic/client';
import { minuteMs } from '@lic/runtime/internal/durations';
import type { SeededRandom } from '@lic/testkit';
import { Violation } from '../../checks/violation.ts';
import type { ClusterServer } from '../../cluster/cluster-server.ts';
import type { Instance } from '../instance.ts';
import { returnFeatures } from '../licenses.ts';
import type { LossHooks } from '../losses.ts';
import type { Scenario } from '../scenario.ts';
import { instanceOf, ledgerOf } from '../stage.ts';
import type { Users, UsersParts } from '../users.ts';
import { Administrator } from './administrator.ts';
import { Commands } from './commands.ts';
import { Copies } from './copies.ts';
import { KeptSeats } from './kept-seats.ts';
import { Meter } from './meter.ts';
import { Sites } from './sites.ts';
import { Travelers } from './travelers.ts';
import { Yielding } from './yielding.ts';

export interface SiteReturnParts extends UsersParts {
  readonly scenario: Scenario;
  readonly instance: Instance;
  readonly users: Users;
}

const events = [
  'advice',
  'advice',
  'two administrators',
  'the site boots',
  'the site boots',
  'a server boots',
  'power fails again',
  'a link fails',
  'a link is back',
  'connections are reset',
  'connections are reset',
] as const;

const eventsAfterYielding = ['nothing', 'nothing', 'the link fails again', 'a confirmation'] as const;
/** A failed link outlasts the longest hold by this many rounds. */
const silenceRounds = 100;

/** The pauses before an event, in rounds. The longest lets the servers learn of the last event. */
const pauseRounds = [0, 2, 10, 10, 30];
/** `Unstable` lasts five minutes after the last election. */
const unstableMs = 5 * minuteMs;

/** The old servers come back after the last loss: on their own, and by an administrator who follows the advice. */
export class SiteReturn implements LossHooks {
  readonly #parts: SiteReturnParts;
  readonly #random: SeededRandom;
  readonly #sites: Sites;
  readonly #copies: Copies;
  readonly #commands: Commands;
  readonly #administrator: Administrator;
  readonly #kept: KeptSeats;
  readonly #meter: Meter;
  readonly #travelers: Travelers;
  /** The hosts at the lost site. They reach the servers again when it boots. */
  #siteHosts: readonly string[] = [];
  /** The id of the instance that the last recovery began. Undefined until the return begins. */
  #recovered: string | undefined;
  readonly #yielding: Yielding;

  constructor(parts: SiteReturnParts) {
    const { cluster, scenario, users } = parts;
    const sites = new Sites(parts, scenario);
    this.#parts = parts;
    this.#random = cluster.world.random.fork('return');
    this.#sites = sites;
    this.#copies = new Copies(cluster);
    this.#yielding = new Yielding(parts, sites);
    this.#commands = new Commands({ ...parts, sites, copies: this.#copies, yielding: this.#yielding });
    this.#administrator = new Administrator({ ...parts, sites, commands: this.#commands });
    this.#kept = new KeptSeats(parts, sites);
    this.#meter = new Meter(parts, users);
    this.#travelers = new Travelers(parts, users);
  }

  async beforeLoss(): Promise<void> {
    const { cluster, users } = this.#parts;
    void users.keep('early-desk', returnFeatures.desk.name);
    this.#meter.start();
    await cluster.during(this.#travelers.borrow('returning-laptop'));
  }

  async atLostSite(survivor: ClusterServer): Promise<void> {
    const { cluster } = this.#parts;
    this.#siteHosts = ['returning-laptop', 'leaving-laptop', 'render-farm'];
    cluster.network.partition([survivor.name], this.#siteHosts);
    await cluster.during(
      Promise.all([
        this.#travelers.giveBack('returning-laptop'),
        this.#travelers.borrow('leaving-laptop'),
        this.#meter.consumeBatch('render-farm'),
      ]),
    );
  }

  cutOff(hosts: readonly string[]): void {
    this.#siteHosts = [...this.#siteHosts, ...hosts];
  }

  watch(host: string, grant: Grant): void {
    this.#kept.watch(host, grant);
  }

  /** Called after every event. While two instances have leaders, one of them must soon yield. */
  check(): void {
    const { cluster, seats, fail } = this.#parts;
    const leaders = cluster.leaders();
    if (leaders.length < 2 || new Set(leaders.map(instanceOf)).size < 2) return;
    const granting = leaders.filter((leader) => !ledgerOf(leader).summary().isYielding);
    this.#yielding.check(leaders);
    const isLinked = this.#recovered !== undefined && this.#sites.linksDown.length === 0;
    if (isLinked && granting.length > 1 && this.#sites.isSettled)
      fail('I3', 'two instances grant, although they reach each other');
    const [first, ...more] = granting;
    seats.rivalsRun(isLinked && first !== undefined && more.length === 0 ? instanceOf(first) : undefined);
  }

  /** Returns when the triad is in sync. `waitMs`: how long one wait for seats to expire may take. */
  async play(waitMs: number): Promise<void> {
    const { cluster, instance, users, trace } = this.#parts;
    const sites = this.#sites;
    const survivor = await instance.leader();
    for (const link of sites.links) {
      const isDown = link.includes(survivor) && link.every(({ isUp }) => isUp);
      if (isDown) sites.cut(link);
      else sites.restore(link);
    }
    const recovered = instanceOf(survivor);
    this.#recovered = recovered;
    void users.keep('late-desk', returnFeatures.desk.name);
    await this.#copies.note();
    this.#kept.start(recovered);
    for (let left = this.#random.between(2, 8); left > 0; left--) {
      await cluster.run(this.#random.pick(pauseRounds) * sites.roundMs);
      await this.#playEvent(this.#random.pick(events));
    }
    await this.#playAfterYielding(waitMs);
    if (this.#random.chance(0.3)) await this.#playEvent('two administrators');

    trace.add('healed', 'only the administrator changes anything from now on');
    this.#reconnectSite();
    await this.#administrator.finish(4 * waitMs + unstableMs);
    instance.reunited();
    this.#notePaths(recovered, instanceOf(survivor));
    this.#kept.check(instanceOf(survivor));
    await this.#copies.check();
    await this.#meter.check(this.#commands.lists);
    await this.#travelers.check(this.#commands);
  }

  async #playEvent(event: (typeof events)[number]): Promise<void> {
    const { cluster, users, trace, reached } = this.#parts;
    const sites = this.#sites;
    const random = this.#random;
    const { stopped, linksDown } = sites;
    trace.add('step', event);
    switch (event) {
      case 'advice':
        await this.#administrator.act();
        return;
      case 'two administrators':
        return this.#administrator.actWithColleague();
      case 'the site boots':
        if (stopped.length > 1) reached('both old servers boot on their own');
        this.#reconnectSite();
        return stopped.length > 0 ? sites.start(stopped) : undefined;
      case 'a server boots':
        return stopped.length > 0 ? sites.start([random.pick(stopped)]) : undefined;
      case 'power fails again':
        return this.#cutPower();
      case 'a link fails':
        return sites.cut(random.pick(sites.links));
      case 'a link is back':
        return linksDown.length > 0 ? sites.restore(random.pick(linksDown)) : undefined;
      case 'connections are reset':
        if (cluster.leaders().length > 1) reached('connections are reset while two instances run');
        users.resetConnections(() => random.chance(0.8));
        if (random.chance(0.3)) cluster.network.resetAll(random.pick(cluster.servers).name);
    }
  }

  /** Lets the instances meet, so that one yields. Its rival is then either cut off or dead, and it can't tell which. */
  async #playAfterYielding(waitMs: number): Promise<void> {
    const { cluster, trace, reached } = this.#parts;
    const sites = this.#sites;
    const event = cluster.world.random.fork('after yielding').pick(eventsAfterYielding);
    if (event === 'nothing') return;
    for (const link of sites.linksDown) sites.restore(link);
    if (sites.stopped.length > 1) await this.#playEvent('the site boots');
    await sites.settle();
    const { leader } = this.#yielding;
    if (leader === undefined) return;
    trace.add('step', event);
    const isInside = (server: ClusterServer): boolean => instanceOf(server) === instanceOf(leader);
    if (event === 'the link fails again') {
      for (const link of sites.links) if (isInside(link[0]) !== isInside(link[1])) sites.cut(link);
      reached('a link fails again after yielding');
      await cluster.run(waitMs + silenceRounds * sites.roundMs);
      return;
    }
    if ((await this.#commands.confirmOtherGone(leader)) !== undefined) reached('a refused confirmation');
    // Only the old site ever loses power.
    if (instanceOf(leader) !== this.#recovered) return;
    this.#cutPower();
    const refusal = await this.#commands.confirmOtherGone(leader);
    if (refusal !== undefined) throw new Violation('advice', `the other instance is gone, but ${refusal}`);
    reached('a confirmation after the loss of the rival');
  }

  /** Hits the servers that have not joined the recovered instance, as long as that still exists. */
  #cutPower(): void {
    const { running } = this.#sites;
    const old = running.filter((server) => instanceOf(server) !== this.#recovered);
    if (old.length === running.length) return;
    for (const server of old) {
      this.#sites.kill(server);
      this.#copies.lostPower(server);
    }
  }

  #reconnectSite(): void {
    const { cluster, scenario } = this.#parts;
    const { network, servers } = cluster;
    const isOnlyLink = scenario.steps.some((step) => step.kind === 'loss' && step.isOnlyLink);
    if (!isOnlyLink) this.#kept.outageEnded(this.#siteHosts);
    for (const host of this.#siteHosts)
      for (const { name } of servers) {
        network.heal(host, name);
        network.heal(name, host);
      }
  }

  #notePaths(recovered: string, surviving: string): void {
    const { reached } = this.#parts;
    if (surviving !== recovered) reached('the old data is kept');
    for (const id of this.#yielding.instances)
      reached(id === recovered ? 'the recovered instance yields' : 'an old instance yields');
  }
}
