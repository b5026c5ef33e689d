import { timingProfiles } from '@lic/core/internal';
import { errorCode, errorMessage, minuteMs } from '@lic/interfaces';
import type { SeededRandom } from '@lic/testkit';
import { type BrokenPromise, Violation } from '../checks/violation.ts';
import { Cluster } from '../cluster/cluster.ts';
import type { Feature } from '../cluster/cluster-license.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import { noCounts, type SeedResult } from '../seeds/seeds.ts';
import { Trace } from '../simulation/trace.ts';
import { expectAllSeats, expectOneState } from './convergence.ts';
import { HeldSeats } from './held-seats.ts';
import { Instance } from './instance.ts';
import { type LicenseChange, productNames, shortLeaseSeconds, view, withChange } from './licenses.ts';
import type { SiteLossPath } from './paths.ts';
import type { Scenario, SiteLoss, Step } from './scenario.ts';
import { isWaiting, ledgerOf, type Stage } from './stage.ts';
import { Users, type UsersParts } from './users.ts';

/** The last ledger version with one wait for all features. */
const singleWaitVersion = 14;
/** Long enough for the other site to elect a leader, and to grant all seats, ms. */
const partitionMs = { lan: 3_000, wan: 6_000 };
/** License time follows a leap of less than an hour immediately (guarantee T2 No leaps). */
const leapMs = 20 * minuteMs;
/** The time that a wait or a reclaim may take beyond the longest hold, ms. */
const slackMs = 15_000;

/**
 * Plays the loss of a site and its return (guarantee M5 Recovery). The result counts the steps as `faults`, and the
 * paths that the run took as `rarePaths`.
 */
export async function playSiteLoss(scenario: Scenario, traceLines = 0): Promise<SeedResult> {
  const { seed, profile, features, returnMsOfClient, steps } = scenario;
  const cluster = await Cluster.make({
    seed,
    features,
    timing: timingProfiles[profile],
    // Only steps change the leader, so the wait has a known end after the last one.
    failback: 'sticky',
    settings: { leaseMs: shortLeaseSeconds * 1_000, marginMs: 200, borrowMarginMs: 1_000 },
    // Restarts and rejoins then meet snapshots, and many of them fit into one wait.
    raft: { snapshotEntries: 40, keepEntries: 5, witnessWaitMs: 1_000 },
    ...(returnMsOfClient !== undefined && { returnMsOfClient }),
  });
  const run = new SiteLossRun(scenario, cluster);
  const violation = await run.play();
  const { events, nowMs } = cluster.world;
  return {
    ...noCounts,
    seed,
    seconds: Math.round(nowMs / 1_000),
    violation: violation && { promise: violation.promise, message: violation.message },
    events,
    virtualMs: nowMs,
    faults: countsOf(steps.map(({ kind }) => kind)),
    rarePaths: countsOf(run.paths),
    traceHash: run.trace.hash(),
    trace: violation === undefined ? [] : [...run.trace.lines(traceLines), JSON.stringify(scenario)],
  };
}

function countsOf(names: readonly string[]): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const name of names) counts[name] = (counts[name] ?? 0) + 1;
  return counts;
}

class SiteLossRun {
  readonly trace: Trace;
  readonly paths: SiteLossPath[] = [];
  readonly #scenario: Scenario;
  readonly #cluster: Cluster;
  readonly #random: SeededRandom;
  readonly #instance: Instance;
  readonly #seats: HeldSeats;
  readonly #usersParts: UsersParts;
  readonly #users: Users;
  /** The features of the newest license that was signed. */
  #features: readonly Feature[];
  #licenses = 1;
  readonly #survivors: ClusterServer[] = [];
  #recoveredMs = 0;
  /** The longest hold that a survivor has had at its recovery. */
  #longestHoldMs = 0;
  #violation: Violation | undefined;

  constructor(scenario: Scenario, cluster: Cluster) {
    this.trace = new Trace(() => cluster.world.nowMs);
    this.#scenario = scenario;
    this.#cluster = cluster;
    this.#random = cluster.world.random.fork('steps');
    this.#features = scenario.features;
    const stage: Stage = { cluster, trace: this.trace, fail: this.#fail, reached: (path) => this.paths.push(path) };
    this.#instance = new Instance(stage);
    this.#seats = new HeldSeats(stage);
    this.#usersParts = {
      ...stage,
      seats: this.#seats,
      names: () => productNames(this.#features),
      pauseMsMax: scenario.longLeaseSeconds * 70,
    };
    this.#users = new Users(this.#usersParts);
  }

  /** Returns the first violation. */
  async play(): Promise<Violation | undefined> {
    try {
      await this.#start();
      for (const step of this.#scenario.steps) {
        await this.#cluster.run(this.#pauseMs());
        await this.#playStep(step);
      }
      await this.#finish();
    } catch (error) {
      this.#violation ??= error instanceof Violation ? error : new Violation('bug', errorMessage(error));
    }
    return this.#violation;
  }

  readonly #fail = (promise: BrokenPromise, message: string): void => {
    this.#violation ??= new Violation(promise, message);
    this.trace.add('VIOLATION', `${promise}: ${message}`);
  };

  async #start(): Promise<void> {
    const cluster = this.#cluster;
    for (const server of cluster.servers) {
      if (this.#scenario.hasSingleWait) server.ledgerVersions = { min: 1, max: singleWaitVersion };
      server.onLogLine = ({ level, message, fields }) => {
        if (level !== 'debug') this.trace.add(server.name, message);
        if (level === 'error' && fields?.err instanceof Error && errorCode(fields.err) === 'INTERNAL')
          this.#fail('bug', `${server.name} logged: ${message}: ${fields.err.stack}`);
      };
    }
    this.#seats.license(this.#features);
    cluster.world.onEvent(() => {
      this.#seats.check();
      if (this.#violation !== undefined) throw this.#violation;
    });
    await cluster.startAll();
    this.#users.start();
  }

  /** Most pauses are short, so that several steps fall into one wait. */
  #pauseMs(): number {
    const shareOfLease = this.#random.pick([0.01, 0.05, 0.1, 0.5]);
    return this.#random.float() * shareOfLease * this.#scenario.longLeaseSeconds * 1_000;
  }

  async #playStep(step: Step): Promise<void> {
    const instance = this.#instance;
    const random = this.#random;
    const leader = await instance.leader();
    this.trace.add('step', JSON.stringify(step));
    switch (step.kind) {
      case 'loss':
        return this.#loseSite(step);
      case 'reload':
        return this.#reload(leader, step.change);
      case 'rejoin':
        return this.#rejoin();
      case 'restart':
        this.#noteInWait('a restart during the wait');
        return instance.restart(random.pick(instance.members), random.pick(['kill', 'stop'] as const));
      case 'election':
        this.#noteInWait('an election during the wait');
        if (this.#cluster.world.nowMs - this.#recoveredMs > minuteMs)
          this.#noteInWait('a new leader after a minute of the wait');
        if (random.chance(0.5)) await instance.restart(leader, 'kill');
        else await instance.ask(leader, { verb: 'transfer' });
        return;
      case 'clockLeap':
        this.#noteInWait('a clock leap during the wait');
        return this.#leapClocks();
      case 'upgrade':
        this.#noteInWait('an upgrade during the wait');
        for (const server of this.#cluster.servers) server.ledgerVersions = undefined;
        for (const server of instance.members) await instance.restart(server, 'stop');
    }
  }

  async #loseSite(loss: SiteLoss): Promise<void> {
    const cluster = this.#cluster;
    const survivor = this.#random.pick(this.#instance.members);
    const lost = this.#instance.members.filter((server) => server !== survivor);
    const holders = await this.#fillSite(loss, survivor, lost);
    // Most holders go down with their site's network, and use their seats until their leases expire.
    for (const host of holders) {
      if (this.#random.chance(0.9)) cluster.network.partition([host], namesOf(cluster.servers));
      else {
        cluster.network.heal(host, survivor.name);
        cluster.network.heal(survivor.name, host);
      }
    }

    const ledger = ledgerOf(survivor);
    const { licenseHash, isOpen } = ledger.summary();
    if (lost.some((server) => ledgerOf(server).summary().licenseHash !== licenseHash))
      this.paths.push('the survivor lacks a license');
    if (ledger.leaseExtensionMs() > 0) this.paths.push('a recovery with extended leases');
    if (!isOpen) this.paths.push('a recovery during the wait');
    if (this.#survivors.some((earlier) => earlier !== survivor))
      this.paths.push('a recovery of a server that has rejoined');
    this.#survivors.push(survivor);
    this.#longestHoldMs = Math.max(this.#longestHoldMs, ledger.longestHoldMs());

    this.trace.add('fault', `${namesOf(lost).join(' and ')} stop`);
    const seenAs = this.#random.pick(['reset', 'silence'] as const);
    const lostLedgers = lost.map(ledgerOf);
    for (const server of lost) server.kill({ seenAs });
    // Answers that are in flight still arrive.
    await cluster.run(100);
    this.#seats.siteLost(ledger, lostLedgers);
    await cluster.run(this.#random.between(500, 2_000));
    await this.#instance.recover(survivor);
    this.#recoveredMs = cluster.world.nowMs;
  }

  /** Lets the users of the site that will be lost take every seat. Returns their hosts. */
  async #fillSite(loss: SiteLoss, survivor: ClusterServer, lost: readonly ClusterServer[]): Promise<string[]> {
    const cluster = this.#cluster;
    const hostOf = (name: string): string => `${name}@site-${this.#survivors.length + 1}`;
    // Clients that connect only during the partition would raise the lease extension, which M5 excludes.
    if (loss.hasKnownSessions || this.#scenario.returnMsOfClient !== undefined) {
      for (const name of productNames(this.#features)) void this.#users.checkout(hostOf(name), name);
      // The leader adjusts the lease extension to the number of clients once a second.
      await cluster.run(1_500);
    }
    if (loss.isPartitioned) {
      this.trace.add('fault', `${survivor.name} is cut off`);
      cluster.network.partition([survivor.name], namesOf(lost));
    }
    const hasQuorum = lost.length > 1;
    if (loss.lostChange !== undefined && hasQuorum) {
      // A server that still seems to be linked would have to verify the license.
      for (const { name } of lost) cluster.network.resetAll(survivor.name, name);
      await cluster.run(timingProfiles[this.#scenario.profile].roundMs);
      const leaderOfSite = () => lost.find(({ state }) => state === 'in-control');
      await this.#instance.need('a leader at the other site', () => leaderOfSite() !== undefined);
      await this.#load(leaderOfSite() as ClusterServer, loss.lostChange);
    }
    const names = productNames(this.#features);
    if (loss.isPartitioned) cluster.network.partition([survivor.name], names.map(hostOf));
    if (this.#random.fork(hostOf('laptop')).chance(0.2))
      await cluster.during(this.#users.borrow(hostOf('laptop'), view.name));
    const endMs = cluster.world.nowMs + partitionMs[this.#scenario.profile];
    for (const name of names) void this.#users.takeAll(hostOf(name), name, () => cluster.world.nowMs < endMs);
    await cluster.world.run({ untilMs: endMs });
    return names.map(hostOf);
  }

  async #reload(leader: ClusterServer, change: LicenseChange): Promise<void> {
    const { isOpen, ledgerVersion } = ledgerOf(leader).summary();
    const outcome = await this.#load(leader, change);
    if (outcome === 'done') this.#noteInWait(`a reload with ${change} during the wait`);
    if (outcome === 'done' && change === 'a wider suite') {
      // Only requests beyond the feature's own seat reach the suite.
      const endMs = this.#cluster.world.nowMs + 1_500;
      void this.#users.takeAll(
        'viewer',
        view.name,
        () => isWaiting(this.#cluster) && this.#cluster.world.nowMs < endMs,
      );
    }
    if (outcome !== 'LICENSE_REFUSED') return;
    if (isOpen || ledgerVersion > singleWaitVersion)
      throw new Violation('progress', `a reload with ${change} was refused, although it can shorten no wait`);
    this.paths.push('a reload refused during a single wait');
  }

  /** Each license derives from the one before, even if that was refused or lost. So none has longer leases. */
  async #load(leader: ClusterServer, change: LicenseChange): Promise<string> {
    const features = withChange(this.#features, change);
    this.#features = features;
    this.#seats.license(features);
    const license = await this.#cluster.signLicense({ id: `license-${++this.#licenses}`, features });
    return this.#instance.ask(leader, { verb: 'reload', license });
  }

  async #rejoin(): Promise<void> {
    this.paths.push(isWaiting(this.#cluster) ? 'a rejoin during the wait' : 'a rejoin after the wait');
    await this.#instance.rejoin(this.#random.pick(this.#instance.outsiders));
  }

  #leapClocks(): void {
    for (const server of this.#cluster.servers) {
      if (server.isUp) server.runtime.stepWall(leapMs);
      server.clock = { wallOffsetMs: (server.clock.wallOffsetMs ?? 0) + leapMs };
    }
    this.#seats.clocksLeapt();
  }

  async #finish(): Promise<void> {
    const cluster = this.#cluster;
    const instance = this.#instance;
    if (this.#scenario.lastRejoins === 'after the wait') await this.#awaitOpening();
    while (instance.outsiders.length > 0) await this.#playStep({ kind: 'rejoin' });
    await this.#awaitOpening();
    // If the wait was too short, the workers now get seats that are still in use.
    await cluster.run(2 * this.#usersParts.pauseMsMax);
    this.trace.add('healed', 'nothing goes wrong any more');
    cluster.network.heal();
    await cluster.during(this.#users.stop());
    await expectAllSeats({ cluster, instance, auditor: new Users(this.#usersParts) }, await this.#patienceMs());
    await expectOneState(cluster, instance);
  }

  async #awaitOpening(): Promise<void> {
    const isOpen = (): boolean => this.#cluster.leaders().length > 0 && !isWaiting(this.#cluster);
    await this.#instance.need('all features to open', isOpen, await this.#patienceMs());
  }

  async #patienceMs(): Promise<number> {
    const ledger = ledgerOf(await this.#instance.leader());
    return Math.max(this.#longestHoldMs, ledger.longestHoldMs()) + ledger.leaseExtensionMs() + slackMs;
  }

  #noteInWait(path: SiteLossPath): void {
    if (isWaiting(this.#cluster)) this.paths.push(path);
  }
}

function namesOf(servers: readonly ClusterServer[]): string[] {
  return servers.map(({ name }) => name);
}
