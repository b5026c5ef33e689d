import { defaultSettings, timingProfiles } from '@lic/core/internal';
import { errorMessage } from '@lic/interfaces';
import type { Notice } from '@lic/protocol';
import { noticeText } from '@lic/protocol/internal';
import type { SeededRandom } from '@lic/testkit';
import { Violation } from '../checks/violation.ts';
import { Cluster } from '../cluster/cluster.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import { noCounts, type SeedResult } from '../seeds/seeds.ts';
import { Trace } from '../simulation/trace.ts';
import { misleads, namesTrueCause } from './causes.ts';
import { impose, lastingMs, nearLatency } from './conditions.ts';
import { Products, productHosts } from './products.ts';
import { isWithinBounds, type Scenario } from './scenario.ts';

/** How long the triad is healthy before the conditions begin, ms. */
const healthyMs = 5_000;
/** A busy triad gets a rush of checkouts from shortly before the status until the end of a failover, ms. */
const rushMs = { before: 3_000, after: 8_000 };
/** How long holders are watched after the loss, ms: longer than their hold. */
const watchedMs = 80_000;
/** How long a notice may outlast its condition, ms. */
const noticeEndMs = 60_000;
/** How long after the last election a triad counts as calm, ms. */
const calmMs = 300_000;

/** What `lic status` shows. */
interface Verdict {
  readonly isInSync: boolean;
  readonly notices: readonly Notice[];
}

/**
 * Holds the status to its word in one scenario (guarantee F8 In sync). The result counts the conditions as `faults`,
 * and the branches that the run took as `rarePaths`.
 */
export async function playInSync(scenario: Scenario, traceLines = 0): Promise<SeedResult> {
  const { seed, profile, conditions } = scenario;
  const cluster = await Cluster.make({
    seed,
    timing: timingProfiles[profile],
    settings: defaultSettings,
    features: [{ name: 'compare', version: '12.0', count: 'uncounted' }],
    latency: nearLatency,
    // Real log files are large, and beginning a new one takes further syncs.
    segmentBytes: 256 * 1_024,
  });
  const run = new InSyncRun(scenario, cluster);
  const violation = await run.play().then(() => undefined, violationOf);
  const { events, nowMs } = cluster.world;
  return {
    ...noCounts,
    seed,
    seconds: Math.round(nowMs / 1_000),
    violation,
    events,
    virtualMs: nowMs,
    faults: Object.fromEntries(conditions.map(({ kind }) => [kind, 1])),
    rarePaths: Object.fromEntries(run.branches.map((branch) => [branch, 1])),
    traceHash: run.trace.hash(),
    trace: violation === undefined ? [] : [...run.trace.lines(traceLines), JSON.stringify(scenario)],
  };
}

function violationOf(error: unknown): SeedResult['violation'] {
  const { promise, message } = error instanceof Violation ? error : new Violation('bug', errorMessage(error));
  return { promise, message };
}

function expectHealthy({ isInSync, notices }: Verdict, mayLast: readonly string[]): void {
  const lasting = notices.find(({ code }) => !mayLast.includes(code));
  if (lasting !== undefined) throw new Violation('F8', `${lasting.code} has outlasted the conditions`);
  if (!isInSync) throw new Violation('F8', 'the conditions have ended, but the status is not In sync');
}

class InSyncRun {
  readonly trace: Trace;
  readonly branches: string[] = [];
  readonly #scenario: Scenario;
  readonly #cluster: Cluster;
  readonly #random: SeededRandom;
  readonly #products: Products;
  #lost: ClusterServer | undefined;

  constructor(scenario: Scenario, cluster: Cluster) {
    this.trace = new Trace(() => cluster.world.nowMs);
    this.#scenario = scenario;
    this.#cluster = cluster;
    this.#random = cluster.world.random.fork('in sync');
    this.#products = new Products(cluster, this.trace);
  }

  /** Throws a {@link Violation} at the first broken rule. */
  async play(): Promise<void> {
    await this.#startHealthy();
    const endConditions = this.#imposeConditions();
    await this.#letConditionsLast();
    const verdict = await this.#readStatus();
    this.#expectNoFalseAlarm(verdict);
    if (verdict.isInSync) {
      await this.#expectSurvival();
      return;
    }
    this.#expectTrueCause(verdict);
    endConditions();
    await this.#expectNoticesToEnd();
  }

  async #startHealthy(): Promise<void> {
    const cluster = this.#cluster;
    for (const server of cluster.servers) {
      server.enableDiskProbe();
      server.onLogLine = ({ level, message }) => {
        if (level !== 'debug') this.trace.add(server.name, message);
      };
    }
    await cluster.startAll();
    await cluster.during(Promise.all([this.#products.hold('idle-holder'), this.#products.hold('holder')]));
    // The loss then falls anywhere between two heartbeats.
    await cluster.run(healthyMs + this.#random.float() * (defaultSettings.leaseMs / 3));
  }

  /** Returns the function that ends all conditions. */
  #imposeConditions(): () => void {
    const cluster = this.#cluster;
    const sites = new Map(cluster.servers.map(({ name }) => [name, name]));
    for (const host of productHosts) sites.set(host, this.#random.pick(cluster.servers).name);
    const stage = { cluster, sites, isLost: (server: ClusterServer) => server === this.#lost };
    const undos = this.#scenario.conditions.flatMap((condition) => impose(condition, stage));
    this.trace.add('conditions', 'begin');
    return () => {
      this.trace.add('conditions', 'end');
      for (const undo of undos) undo();
    };
  }

  async #letConditionsLast(): Promise<void> {
    const cluster = this.#cluster;
    const { isBusy } = this.#scenario;
    const workEndMs = cluster.world.nowMs + lastingMs + rushMs.after;
    if (isBusy) void this.#products.work(workEndMs, 'usual');
    await cluster.run(lastingMs - rushMs.before);
    if (isBusy) void this.#products.work(workEndMs, 'rush');
    await cluster.run(rushMs.before);
  }

  async #readStatus(): Promise<Verdict> {
    const asked = this.#random.pick(this.#cluster.servers);
    await this.#cluster.until('the end of a pause', () => !asked.runtime.isPaused);
    const report = await this.#cluster.status(asked);
    const verdict = { isInSync: report.quorum && !report.degraded, notices: report.noticeDetails };
    this.trace.add('status', `${verdict.isInSync ? 'In sync' : 'not in sync'}, says ${asked.name}`);
    for (const notice of verdict.notices) this.trace.add('status', `${notice.code} ${noticeText(notice)}`);
    return verdict;
  }

  #expectNoFalseAlarm({ isInSync, notices }: Verdict): void {
    const misleading = notices.find((notice) => misleads(notice, this.#scenario.conditions));
    if (misleading !== undefined) throw new Violation('F8', `${misleading.code} names a cause that does not exist`);
    if (!isWithinBounds(this.#scenario)) return;
    if (!isInSync) throw new Violation('F8', 'the conditions are within the bounds, but the status is not In sync');
    const [setback] = this.#products.setbacks;
    if (setback !== undefined) throw new Violation('F8', `the conditions are within the bounds, but ${setback}`);
  }

  async #expectSurvival(): Promise<void> {
    const { victim, loss } = this.#scenario;
    const products = this.#products;
    this.branches.push(
      `In sync, ${isWithinBounds(this.#scenario) ? 'within' : 'beyond'} the bounds`,
      `In sync, then a ${loss} of a ${victim}`,
    );
    const setbacksBefore = products.setbacks.length;
    this.#loseServer();
    await this.#cluster.during(Promise.all([products.hold('holder'), products.hold('newcomer')]));
    if (products.setbacks.length === setbacksBefore) await this.#cluster.run(watchedMs);
    const setback = products.setbacks[setbacksBefore];
    if (setback !== undefined) throw new Violation('F8', `the status said In sync, but after the loss, ${setback}`);
  }

  #loseServer(): void {
    const { victim, loss } = this.#scenario;
    const { servers, network } = this.#cluster;
    // The leader may have changed since its report.
    const [leader = this.#random.pick(servers)] = this.#cluster.leaders();
    const lost = victim === 'leader' ? leader : this.#random.pick(servers.filter((server) => server !== leader));
    this.#lost = lost;
    this.trace.add('loss', `${loss} of ${lost.name}`);
    switch (loss) {
      case 'kill':
        lost.kill();
        return;
      case 'freeze':
        lost.runtime.pause();
        return;
      case 'power cut':
        lost.kill({ seenAs: 'silence' });
        network.dropDials(lost.name);
    }
  }

  #expectTrueCause({ notices }: Verdict): void {
    const causes = notices.filter((notice) => namesTrueCause(notice, this.#scenario.conditions));
    if (causes.length === 0) throw new Violation('F8', 'the status is not In sync, but no notice names the cause');
    this.branches.push('not in sync', ...causes.map(({ code }) => `not in sync, with ${code}`));
  }

  async #expectNoticesToEnd(): Promise<void> {
    await this.#cluster.run(noticeEndMs);
    const verdict = await this.#readStatus();
    // These notices report past events: the first for an hour, and the second until the triad is calm.
    expectHealthy(verdict, ['CONTROL_GIVEN_UP', 'FREQUENT_ELECTIONS']);
    if (verdict.notices.every(({ code }) => code !== 'FREQUENT_ELECTIONS')) return;
    await this.#cluster.run(calmMs);
    expectHealthy(await this.#readStatus(), ['CONTROL_GIVEN_UP']);
  }
}
