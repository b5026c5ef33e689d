import { type Spread, spread } from '@lic/support/quantiles';
import type { Contender, ContenderClient } from '../contenders/contender.ts';
import type { Report } from '../report/report.ts';
import { closedLoop, fixedRate, type LoadOutcome } from './loads.ts';

/** The length and the number of measurements. */
export interface ThroughputPlan {
  readonly rounds: number;
  readonly seconds: number;
  /** The number of concurrent clients. */
  readonly loads: readonly number[];
  /** Commands per second of the fixed rate; 0: none. */
  readonly perSecond: number;
}

/** The number of clients that send at the fixed rate. */
const clientsOfRate = 64;
/**
 * Unmeasured rounds. V8 recompiles code during the first tens of thousands of commands, and a server then runs for
 * months.
 */
const warmUpRounds = 3;

interface Series {
  readonly contender: Contender;
  readonly clients: number;
  readonly isFixedRate: boolean;
  readonly rounds: LoadOutcome[];
}

/**
 * Measures durable commands per second and their latencies. The contenders alternate within each round, so that other
 * load on this machine affects all alike. Ratios are taken within a round.
 */
export async function measureThroughput(
  contenders: readonly Contender[],
  plan: ThroughputPlan,
  report: Report,
): Promise<void> {
  const clients = new Map<Contender, readonly ContenderClient[]>();
  const most = Math.max(...plan.loads, plan.perSecond > 0 ? clientsOfRate : 0);
  for (const contender of contenders)
    clients.set(contender, await Promise.all(Array.from({ length: most }, () => contender.connect())));
  const allSeries: Series[] = [
    ...plan.loads.map((count) => ({ clients: count, isFixedRate: false })),
    ...(plan.perSecond > 0 ? [{ clients: clientsOfRate, isFixedRate: true }] : []),
  ].flatMap((load) => contenders.map((contender) => ({ ...load, contender, rounds: [] })));

  for (let round = 0; round < warmUpRounds + plan.rounds; round++) {
    for (const series of round % 2 === 0 ? allSeries : allSeries.toReversed()) {
      const loading = (clients.get(series.contender) ?? []).slice(0, series.clients);
      const outcome = series.isFixedRate
        ? await fixedRate(loading, plan.seconds, plan.perSecond)
        : await closedLoop(loading, plan.seconds);
      if (round >= warmUpRounds) series.rounds.push(outcome);
    }
  }
  for (const series of allSeries) addResults(series, plan, report);
  compare(allSeries, report);
  await Promise.all([...clients.values()].flat().map((client) => client.close()));
}

function addResults({ contender, clients, isFixedRate, rounds }: Series, plan: ThroughputPlan, report: Report): void {
  const { name: of, transport } = contender;
  const subject = { of, clients, ...(transport && { transport }) };
  const at = isFixedRate ? ` at ${plan.perSecond}/s` : '';
  if (!isFixedRate) report.add({ ...subject, what: 'commands', unit: '/s', ...spreadOf(rounds, 'perSecond') });
  report.add({ ...subject, what: `p50${at}`, unit: 'ms', ...spreadOf(rounds, 'p50Ms') });
  report.add({ ...subject, what: `p99${at}`, unit: 'ms', ...spreadOf(rounds, 'p99Ms') });
  report.add({
    ...subject,
    what: `CPU time of a client per command${at}`,
    unit: 'µs',
    ...spreadOf(rounds, 'clientUs'),
  });
}

function spreadOf(rounds: readonly LoadOutcome[], value: keyof LoadOutcome): Spread {
  return spread(rounds.map((round) => round[value]));
}

/**
 * Compares the triad with its goals, and the floor with a ledger with the bare floor. Each checkout and each checkin
 * counts as one put.
 */
function compare(allSeries: readonly Series[], report: Report): void {
  const beside = (series: Series, name: Contender['name'], value: keyof LoadOutcome): Spread => {
    const other = allSeries.find(
      (each) =>
        each.contender.name === name && each.clients === series.clients && each.isFixedRate === series.isFixedRate,
    );
    return spread(series.rounds.map((round, at) => round[value] / (other?.rounds[at]?.[value] ?? Number.NaN)));
  };
  for (const series of allSeries) {
    const { clients, contender, isFixedRate } = series;
    if (isFixedRate) continue;
    if (contender.name === 'floor + ledger') {
      const of = { of: contender.name, unit: '', clients };
      report.add({ ...of, what: 'commands/s ÷ floor', ...beside(series, 'floor', 'perSecond') });
      report.add({ ...of, what: 'p50 ÷ floor p50', ...beside(series, 'floor', 'p50Ms') });
    }
    if (contender.name !== 'triad') continue;
    const subject = { clients, ...(contender.transport && { transport: contender.transport }) };
    if (clients === 64) {
      const pairs = spread(series.rounds.map(({ clientUs }) => 2 * clientUs));
      report.compare({ what: 'CPU time of a client per checkout + checkin', unit: 'µs', ...subject }, pairs, {
        below: 150,
      });
      report.compare({ what: 'checkouts/s ÷ etcd puts/s', ...subject }, beside(series, 'etcd', 'perSecond'), {
        atLeast: 2,
      });
      report.compare({ what: 'p99 ÷ etcd p99', ...subject }, beside(series, 'etcd', 'p99Ms'), { below: 1 });
      const withLedger = beside(series, 'floor + ledger', 'perSecond');
      report.compare({ what: 'checkouts/s ÷ floor + ledger', ...subject }, withLedger, { atLeast: 0.75 });
    }
    if (clients === 1) {
      const withLedger = beside(series, 'floor + ledger', 'p50Ms');
      report.compare({ what: 'p50 ÷ floor + ledger p50', ...subject }, withLedger, { atMost: 1.4 });
      report.compare({ what: 'p50 ÷ etcd p50', ...subject }, beside(series, 'etcd', 'p50Ms'), { below: 1 });
    }
  }
}
