import { timingProfiles } from '@lic/core/internal';
import { errorCode, errorMessage } from '@lic/interfaces';
import { hourMs, minuteMs } from '@lic/runtime/internal/durations';
import type { SeededRandom } from '@lic/testkit';
import { type BrokenPromise, Violation } from '../checks/violation.ts';
import { Cluster } from '../cluster/cluster.ts';
import type { Feature } from '../cluster/cluster-license.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import { stepAllClocks } from '../faults/clock-faults.ts';
import { noCounts, type SeedResult } from '../seeds/seeds.ts';
import { Trace } from '../simulation/trace.ts';
import { expectAllSeats, expectOneState } from './convergence.ts';
import { HeldSeats } from './held-seats.ts';
import { Instance } from './instance.ts';
import { type LicenseChange, productNames, returnFeatures, shortLeaseSeconds, view, withChange } from './licenses.ts';
import { Losses } from './losses.ts';
import type { SiteLossPath } from './paths.ts';
import { SiteReturn } from './return/site-return.ts';
import type { Scenario, Step } from './scenario.ts';
import { isWaiting, ledgerOf, type Stage } from './stage.ts';
import { Users, type UsersParts } from './users.ts';

/** The last ledger version with one wait for all features. */
const singleWaitVersion = 14;
/** License time follows a leap of less than an hour immediately (guarantee T2 No leaps). */
const leapMs = 20 * minuteMs;
/** The time that a wait or a reclaim may take beyond the longest hold, ms. */
const slackMs = 15_000;

/**
 * Plays the loss of a site and its return (guarantee M5 Recovery). The result counts the steps as `faults`, and the
 * paths that the run took as `rarePaths`.
 */
export async function playSiteLoss(scenario: Scenario, traceLines = 0): Promise<SeedResult> {
  const { seed, profile, returnMsOfClient, steps } = scenario;
  const cluster = await Cluster.make({
    seed,
    features: licensed(scenario, scenario.features),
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

function licensed({ ending }: Scenario, features: readonly Feature[]): readonly Feature[] {
  return ending === 'advice' ? [...features, ...Object.values(returnFeatures)] : features;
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
  readonly #losses: Losses;
  /** Undefined if the servers come back by the runbook. */
  readonly #return: SiteReturn | undefined;
  /** The features of the newest license that was signed. */
  #features: readonly Feature[];
  #licenses = 1;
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
    this.#users = new Users({ ...this.#usersParts, onGrant: (host, grant) => this.#return?.watch(host, grant) });
    const parts = { ...this.#usersParts, scenario, instance: this.#instance, users: this.#users };
    this.#losses = new Losses({ ...parts, random: this.#random, load: (leader, change) => this.#load(leader, change) });
    this.#return = scenario.ending === 'advice' ? new SiteReturn(parts) : undefined;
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
    this.#seats.license(licensed(this.#scenario, this.#features));
    cluster.world.onEvent(() => {
      this.#return?.check();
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
        return this.#losses.play(step, step === this.#lastLoss() ? this.#return : undefined);
      case 'reload':
        return this.#reload(leader, step.change);
      case 'rejoin':
        return this.#rejoin();
      case 'restart':
        this.#noteInWait('a restart during the wait');
        return instance.restart(random.pick(instance.members), random.pick(['kill', 'stop'] as const));
      case 'election':
        this.#noteInWait('an election during the wait');
        if (this.#cluster.world.nowMs - this.#losses.recoveredMs > minuteMs)
          this.#noteInWait('a new leader after a minute of the wait');
        if (random.chance(0.5)) await instance.restart(leader, 'kill');
        else await instance.ask(leader, { verb: 'transfer' });
        return;
      case 'clockLeap':
        this.#noteInWait('a clock leap during the wait');
        return this.#leapClocks();
      case 'fullStop':
        this.#noteInWait('a full stop during the wait');
        return instance.restartAll(() => this.#leapClocks());
      case 'wrongStart':
        this.#noteInWait('a start with wrong clocks during the wait');
        return this.#startAhead(random.between(2, 30 * 24) * hourMs);
      case 'upgrade':
        this.#noteInWait('an upgrade during the wait');
        for (const server of this.#cluster.servers) server.ledgerVersions = undefined;
        for (const server of instance.members) await instance.restart(server, 'stop');
    }
  }

  #lastLoss(): Step | undefined {
    return this.#scenario.steps.findLast(({ kind }) => kind === 'loss');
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
    this.#features = withChange(this.#features, change);
    const features = licensed(this.#scenario, this.#features);
    this.#seats.license(features);
    const license = await this.#cluster.signLicense({ id: `license-${++this.#licenses}`, features });
    return this.#instance.ask(leader, { verb: 'reload', license });
  }

  async #rejoin(): Promise<void> {
    this.paths.push(isWaiting(this.#cluster) ? 'a rejoin during the wait' : 'a rejoin after the wait');
    await this.#instance.rejoin(this.#random.pick(this.#instance.outsiders));
  }

  #leapClocks(): void {
    stepAllClocks(this.#cluster.servers, leapMs);
    this.#seats.clocksLeapt();
  }

  /** The clocks return while the step is provisional, so it may end no borrow and shorten no wait. */
  async #startAhead(byMs: number): Promise<void> {
    const cluster = this.#cluster;
    await this.#instance.restartAll(() => stepAllClocks(cluster.servers, byMs));
    await cluster.run(this.#pauseMs());
    stepAllClocks(cluster.servers, -byMs);
    const isUndone = (): boolean =>
      cluster.leaders().some((one) => ledgerOf(one).summary().licenseTimeMs <= one.runtime.now() + minuteMs);
    await this.#instance.need('the step to be undone', isUndone);
  }

  async #finish(): Promise<void> {
    const cluster = this.#cluster;
    const instance = this.#instance;
    await this.#return?.play(await this.#patienceMs());
    if (this.#scenario.ending === 'runbook after the wait') await this.#awaitOpening();
    while (instance.outsiders.length > 0) await this.#playStep({ kind: 'rejoin' });
    await this.#awaitOpening();
    // If the wait was too short, the workers now get seats that are still in use.
    await cluster.run(2 * this.#usersParts.pauseMsMax);
    this.trace.add('healed', 'nothing goes wrong any more');
    cluster.network.heal();
    await cluster.during(this.#users.stop());
    await cluster.during(this.#users.returnMisdated());
    await this.#acceptTime();
    await expectAllSeats({ cluster, instance, auditor: new Users(this.#usersParts) }, await this.#patienceMs());
    await expectOneState(cluster, instance);
  }

  /** No borrow ends while a step is provisional, which is far longer than the borrows of this search. */
  async #acceptTime(): Promise<void> {
    const leader = await this.#instance.leader();
    if (ledgerOf(leader).summary().timeSteps.provisional !== null)
      await this.#instance.ask(leader, { verb: 'timeAccept' });
  }

  async #awaitOpening(): Promise<void> {
    const isOpen = (): boolean => this.#cluster.leaders().length > 0 && !isWaiting(this.#cluster);
    await this.#instance.need('all features to open', isOpen, await this.#patienceMs());
  }

  async #patienceMs(): Promise<number> {
    const ledger = ledgerOf(await this.#instance.leader());
    return Math.max(this.#losses.longestHoldMs, ledger.longestHoldMs()) + ledger.leaseExtensionMs() + slackMs;
  }

  #noteInWait(path: SiteLossPath): void {
    if (isWaiting(this.#cluster)) this.paths.push(path);
  }
}
