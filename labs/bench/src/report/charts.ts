import { loopback } from '../failover/networks.ts';
import { failoverName } from '../failover/report.ts';
import { linePlot, type PlotLine } from './line-plot.ts';
import { type Run, rowOf, rowsOf } from './run.ts';

/** The contenders of the throughput benchmark, by their names in the docs. */
export const contenders = {
  'lic, TLS': { of: 'triad', transport: 'tls' },
  'lic, tcp': { of: 'triad', transport: 'tcp' },
  'lic, ws': { of: 'triad', transport: 'ws' },
  etcd: { of: 'etcd' },
  'floor + ledger': { of: 'floor + ledger' },
  floor: { of: 'floor' },
} as const;

const kill = failoverName('kills', loopback);

/** A contender has the same colour in all charts, because they share this order. */
const withFailover = ['lic, TLS', 'lic, tcp', 'etcd'] as const;
const withThroughput = [...withFailover, 'floor + ledger'] as const;

/** The charts of docs/internals/benchmarks.md as SVG, by name. */
export function charts(run: Run): Readonly<Record<string, string>> {
  const ticks = rowsOf(run, { of: 'etcd', what: 'commands' }).map(({ clients = 0 }) => clients);
  const x = { label: 'concurrent clients', scale: 'log', ticks } as const;
  const overClients = (what: string): readonly PlotLine[] =>
    withThroughput.map((name) => ({
      name,
      points: rowsOf(run, { ...contenders[name], what }).map(({ clients = 0, median, min, max }) => ({
        x: clients,
        y: median,
        range: [min, max],
      })),
    }));
  const kills = withFailover.map((name): PlotLine => {
    const sorted = (rowOf(run, { ...contenders[name], what: kill }).samples ?? []).toSorted((a, b) => a - b);
    return { name, points: sorted.map((y, index) => ({ x: (100 * index) / (sorted.length - 1), y })) };
  });
  return {
    throughput: linePlot({
      title: 'Durable commands per second, with the range of the rounds (higher is better)',
      x,
      y: { label: '/s', scale: 'linear' },
      lines: overClients('commands'),
    }),
    latency: linePlot({
      title: 'p99 latency of a command, with the range of the rounds (lower is better)',
      x,
      y: { label: 'ms', scale: 'log' },
      lines: overClients('p99'),
    }),
    failover: linePlot({
      title: 'From kill -9 of the leader to the next command, on loopback (lower is better)',
      x: { label: 'percentile of the kills', scale: 'linear' },
      y: { label: 'ms', scale: 'linear' },
      lines: kills,
    }),
  };
}
