import { spread } from '@lic/support/quantiles';
import type { Goal, Report } from '../report/report.ts';
import { type AddressOrder, addressOrderOf, addressOrders } from './address-order.ts';
import type { FailoverPlan, Failovers } from './failovers.ts';
import { equalTuning, loopback, type Network, type Tuning } from './networks.ts';

/** The name of a fault's rows in a report. */
export function failoverName(fault: keyof FailoverPlan, network: Network): string {
  const what = fault === 'kills' ? 'kill -9 → next command' : 'silent cut → next command';
  return network === loopback ? what : `${what}, ${network.name}`;
}

/** The name of a tuning's rows in a report. */
export const freezeName = ({ name }: Tuning): string => `frozen leader, ${name}`;

/** Adds the times of the part `freezes` to the report. */
export function reportFreezes(tuning: Tuning, all: readonly Failovers[], report: Report): void {
  for (const { of, freezes: samples } of all)
    report.add({ of, what: freezeName(tuning), unit: 'ms', ...spread(samples), samples });
  if (tuning !== equalTuning) return;
  const medianOf = (name: string): number => spread(all.find(({ of }) => of === name)?.freezes ?? []).median;
  const ratio = spread([medianOf('triad') / medianOf('etcd')]);
  report.compare({ what: 'frozen leader ÷ etcd with equal timeouts, median', unit: '' }, ratio, { atMost: 0.9 });
}

/** The goals after a kill, as shares of etcd's time. */
const shareOfEtcd = { median: 1 / 2, worst: 2 / 3 } as const;

/** The goals between regions, ms. They hold for either order of addresses. */
const regionsGoalsMs = { kills: 450, freezes: 900 } as const;

/** The samples of the rounds in which the client listed the servers in `order`. */
function samplesWith(order: AddressOrder, samples: readonly number[]): number[] {
  return samples.filter((_, round) => addressOrderOf(round) === order);
}

/** Adds the times of all contenders to the report, and compares this build with its goals. */
export function reportFailovers(network: Network, all: readonly Failovers[], report: Report): void {
  for (const fault of ['kills', 'freezes'] as const)
    for (const { of, transport, [fault]: samples } of all)
      report.add({
        of,
        what: failoverName(fault, network),
        unit: 'ms',
        ...(transport && { transport }),
        ...spread(samples),
        samples,
      });
  const etcd = spread(all.find(({ of }) => of === 'etcd')?.kills ?? []);
  for (const { transport = '', kills, freezes } of all.filter(({ of }) => of === 'triad')) {
    const own = spread(kills);
    const where = network === loopback ? '' : `, ${network.name}`;
    const compare = (what: string, value: number, goal: Goal, unit = ''): void =>
      report.compare({ what: `${what}${where}`, transport, unit }, spread([value]), goal);
    compare('kill -9 → next checkout ÷ etcd, median', own.median / etcd.median, { atMost: shareOfEtcd.median });
    compare('kill -9 → next checkout ÷ etcd, worst', own.max / etcd.max, { atMost: shareOfEtcd.worst });
    if (network === loopback) {
      compare('silent cut → next command, median', spread(freezes).median, { below: 1_000 }, 'ms');
      compare('kill -9 → next checkout, median', own.median, { atMost: 100 }, 'ms');
      compare('kill -9 → next checkout, worst', own.max, { atMost: 300 }, 'ms');
      continue;
    }
    for (const order of addressOrders) {
      const median = (samples: readonly number[]): number => spread(samplesWith(order, samples)).median;
      compare(`kill -9, addresses ${order}, median`, median(kills), { atMost: regionsGoalsMs.kills }, 'ms');
      compare(`silent cut, addresses ${order}, median`, median(freezes), { atMost: regionsGoalsMs.freezes }, 'ms');
    }
  }
}
