import { loopback, regions } from '../failover/networks.ts';
import { failoverName } from '../failover/report.ts';
import { slowestCheckout } from '../peak-load/failover.ts';
import { oneOriginOf } from './origin.ts';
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

/** The parts that measure them. The README shows them as one table, so they must come from one run. */
export const headlineParts = ['throughput', 'kills', 'regions', 'idle', 'peak-load', 'grants'] as const;

const introduction = 'These results are from one [benchmark run](docs/internals/benchmarks.md)';

/**
 * Replaces the headline figures in README.md with those of a run. Throws if README.md lacks one of the rows, or if the
 * figures were not measured together.
 */
export function withHeadlines(readme: string, run: Run): string {
  const lines = readme.split('\n');
  const replace = (start: string, rest: string): void => {
    const index = lines.findIndex((line) => line.startsWith(start));
    if (index < 0) throw new Error(`README.md has no row "${start}"`);
    lines[index] = `${start}${rest}`;
  };
  for (const [label, query] of Object.entries(headlines)) replace(`| ${label} |`, ` ${figureCells(run, query)} |`);
  const { node, processors } = oneOriginOf(run, headlineParts).machine;
  replace(
    introduction,
    ` on Node ${node.slice(1)}, with TLS, and with all servers and clients sharing ${processors} CPU cores:`,
  );
  return lines.join('\n');
}

/** The median and the range of the rounds, with two significant digits, since no two runs agree on more. */
function figureCells(run: Run, query: RowQuery): string {
  const { median, min, max, unit } = rowOf(run, { ...query, transport: 'tls' });
  const digits = rounded(min, 2) === rounded(max, 2) ? 3 : 2;
  const range = min === max ? 'measured once' : `${rounded(min, digits)}–${rounded(max, digits)} ${unit}`;
  return `${rounded(median, 2)} ${unit} | ${range}`;
}

function rounded(figure: number, digits: number): string {
  return figure.toLocaleString('en', { minimumSignificantDigits: digits, maximumSignificantDigits: digits });
}
