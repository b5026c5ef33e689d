import { loopback, regions } from '../failover/networks.ts';
import { failoverName } from '../failover/report.ts';
import { slowestCheckout } from '../peak-load/failover.ts';
import { type RowQuery, type Run, rowOf } from './run.ts';

/** The headline figures, by the label of their row in README.md. All are measured with TLS, which is the default. */
const headlines: Readonly<Record<string, RowQuery>> = {
  'failover time (`kill -9` of the leader to the next checkout), on loopback': {
    what: failoverName('kills', loopback),
  },
  'failover time between regions, with a 50 ms round trip': { what: failoverName('kills', regions) },
  'failover time when the leader hangs, on loopback': { what: failoverName('freezes', loopback) },
  'failover time when the leader hangs, between regions': { what: failoverName('freezes', regions) },
  'slowest new checkout after `kill -9`, while 2,000 clients reconnect': { what: slowestCheckout },
  'median checkout latency': { what: 'p50', clients: 1 },
  'checkout and checkin throughput with 64 clients': { what: 'commands', clients: 64 },
  'server memory per idle client': { what: 'memory of an idle client' },
  'recovery time after a power failure, with a million active checkouts': { what: 'power cut → next checkout' },
};

/** Replaces the headline figures in README.md with those of a run. Throws if README.md lacks one of the rows. */
export function withHeadlines(readme: string, run: Run): string {
  const lines = readme.split('\n');
  for (const [label, query] of Object.entries(headlines)) {
    const index = lines.findIndex((line) => line.startsWith(`| ${label} |`));
    if (index < 0) throw new Error(`README.md has no row "${label}"`);
    lines[index] = `| ${label} | ${roundedFigure(run, query)} |`;
  }
  return lines.join('\n');
}

/** A median with two significant digits, since no two runs agree on more. */
function roundedFigure(run: Run, query: RowQuery): string {
  const { median, unit } = rowOf(run, { ...query, transport: 'tls' });
  return `${median.toLocaleString('en', { minimumSignificantDigits: 2, maximumSignificantDigits: 2 })} ${unit}`;
}
