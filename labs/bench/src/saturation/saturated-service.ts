import type { Client } from '@lic/client';
import { isLicError } from '@lic/interfaces';
import { spread } from '@lic/support/quantiles';
import type { TriadUnderTest } from '@lic/support/triad-under-test';
import { sleep } from '@lic/support/waiting';
import { startTriad } from '../build.ts';
import { triadClient } from '../contenders/triad.ts';
import type { Report } from '../report/report.ts';
import { measurePipelining } from './pipelining.ts';

/** The sizes of the part `saturation`. */
export interface SaturationPlan {
  readonly rounds: number;
  /** The duration of each case, after its warm-up. */
  readonly seconds: number;
  /** The numbers of callers that are compared with one caller for each seat. */
  readonly callers: readonly number[];
}

const feature = { name: 'render', version: '1.0', count: 8 };
const operationMs = 100;
/** The unmeasured beginning of each case, in which the bursts of the rate limits are used up. */
const warmUpShare = 1 / 3;

/** What a caller does when all seats are in use. */
interface Strategy {
  readonly name: string;
  readonly backoffMs: number;
  readonly waitMs: number;
}

const strategies: readonly Strategy[] = [
  { name: 'retry immediately', backoffMs: 0, waitMs: 0 },
  { name: 'retry after 0.1 s', backoffMs: 100, waitMs: 0 },
  { name: 'wait in the queue', backoffMs: 0, waitMs: 600_000 },
];

interface Case {
  readonly callers: number;
  readonly strategy: Strategy;
  readonly seconds: number;
}

/** Operations and denials, as totals or per second. */
interface Counts {
  operations: number;
  denials: number;
}

async function runCaller(client: Client, strategy: Strategy, counts: Counts, signal: AbortSignal): Promise<void> {
  const { waitMs, backoffMs } = strategy;
  while (!signal.aborted) {
    try {
      const grant = await client.checkout(feature.name, { wait: waitMs });
      await sleep(operationMs);
      await grant.checkin();
      counts.operations++;
    } catch (error) {
      if (signal.aborted) return;
      if (!isLicError(error, 'NO_SEATS')) throw error;
      counts.denials++;
      if (backoffMs > 0) await sleep(backoffMs);
    }
  }
}

/** The rates of a service whose callers share one client. */
async function measureCase(triad: TriadUnderTest, { callers, strategy, seconds }: Case): Promise<Counts> {
  const client = triadClient(triad, 'service');
  await client.withLicense(feature.name, () => {});
  const counts = { operations: 0, denials: 0 };
  const stop = new AbortController();
  const running = Promise.all(Array.from({ length: callers }, () => runCaller(client, strategy, counts, stop.signal)));
  try {
    await Promise.race([running, sleep(seconds * warmUpShare * 1_000)]);
    const before = { ...counts, atMs: performance.now() };
    await Promise.race([running, sleep(seconds * 1_000)]);
    const measuredSeconds = (performance.now() - before.atMs) / 1_000;
    return {
      operations: (counts.operations - before.operations) / measuredSeconds,
      denials: (counts.denials - before.denials) / measuredSeconds,
    };
  } finally {
    stop.abort();
    await client.close();
  }
}

/** Each round measures one caller for each seat, who are never denied, and then the case. */
async function compareCase(triad: TriadUnderTest, measured: Case, rounds: number, report: Report): Promise<void> {
  const { callers, strategy } = measured;
  const ratios: number[] = [];
  const rates: Counts[] = [];
  for (let round = 0; round < rounds; round++) {
    const unsaturated = await measureCase(triad, { ...measured, callers: feature.count });
    const saturated = await measureCase(triad, measured);
    ratios.push(saturated.operations / unsaturated.operations);
    rates.push(saturated);
  }
  const who = `${callers} callers who ${strategy.name}`;
  for (const figure of ['operations', 'denials'] as const)
    report.add({ of: 'triad', what: `${figure} of ${who}`, unit: '/s', ...spread(rates.map((rate) => rate[figure])) });
  report.compare({ what: `operations of ${who} ÷ those of ${feature.count}` }, spread(ratios), { atLeast: 0.9 });
}

/** Measures a service that has more callers than seats, and a client that does not await its denials. */
export async function measureSaturation({ rounds, seconds, callers }: SaturationPlan, report: Report): Promise<void> {
  await using triad = await startTriad(undefined, {
    features: [feature, { name: 'compare', version: '12.0', count: 1 }],
  });
  await triad.healthyLeader();
  for (const count of callers)
    for (const strategy of strategies) await compareCase(triad, { callers: count, strategy, seconds }, rounds, report);
  await measurePipelining(triad, seconds, report);
}
