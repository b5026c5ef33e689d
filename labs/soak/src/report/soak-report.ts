import { linePlot, type Plot, type PlotLine } from '@lic/bench/report/line-plot';
import { table } from '@lic/bench/report/markdown';
import { addedUp, latencyWithin } from '@lic/fault-lab/clients/latencies';
import { minuteMs } from '@lic/runtime/internal/durations';
import { median, shown } from '../checker/growth.ts';
import { checkSoak } from '../checker/soak-checker.ts';
import type { Part, SoakLine } from '../soak-record.ts';
import { machineSentence } from './machine-sentence.ts';

type Line<Kind extends SoakLine['kind']> = Extract<SoakLine, { kind: Kind }>;

/** The text and plots of a soak. */
export interface SoakReport {
  readonly text: string;
  /** Keyed by name, without the file extension. */
  readonly plots: Readonly<Record<string, string>>;
}

const megabyte = 1e6;
/** A plot can't resolve more points. */
const pointsMax = 120;

/** Describes the outcome of a soak, with plots of memory, disk and latency. */
export function soakReport(lines: readonly SoakLine[]): SoakReport {
  const of = <Kind extends SoakLine['kind']>(kind: Kind): readonly Line<Kind>[] =>
    lines.filter((line): line is Line<Kind> => line.kind === kind);
  const [start] = of('start');
  if (start === undefined) throw new Error('the record has no start line');
  const [samples, tallies, [end]] = [of('sample'), of('tally'), of('end')];
  const lastMs = Math.max(...samples.map(({ atMs }) => atMs));
  const inIntervals = intervals(lastMs);
  const { findings, series } = checkSoak(lines);

  const plot = (title: string, y: Plot['y'], plotted: readonly PlotLine[]): string =>
    linePlot({
      title,
      x: { label: 'minutes', scale: 'linear' },
      y,
      lines: plotted,
      shades: shadesOf(of('part'), lastMs),
    });
  const sum =
    (value: (server: Line<'sample'>['servers'][string]) => number | undefined) => (sample: Line<'sample'>) => {
      const values = Object.values(sample.servers).map(value);
      return values.every((one) => one !== undefined)
        ? values.reduce((all, one) => all + one, 0) / megabyte
        : Number.NaN;
    };
  const sampled = (name: string, value: (sample: Line<'sample'>) => number): PlotLine => ({
    name,
    points: inIntervals(samples, (some) => median(some.map(value).filter(Number.isFinite))),
  });
  const within = (share: number): PlotLine => ({
    name: `${share * 100} % within`,
    points: inIntervals(tallies, (some) => latencyWithin(addedUp(some.map(({ latencies }) => latencies)), share)),
  });
  const usage = samples.map((sample) => sum((server) => server.usageBytes)(sample));
  const disk = [
    sampled(
      'logs',
      sum((server) => server.logBytes),
    ),
    sampled(
      'snapshots',
      sum((server) => server.snapshotBytes),
    ),
    ...(usage.some((megabytes) => megabytes > 0)
      ? [
          sampled(
            'usage record',
            sum((server) => server.usageBytes),
          ),
        ]
      : []),
  ];

  const total = (value: 'granted' | 'denied'): string =>
    tallies.reduce((all, tally) => all + tally[value], 0).toLocaleString('en');
  const faults = Object.entries(end?.faults ?? {});
  const text = [
    '# A soak',
    `${start.clients.toLocaleString('en')} clients at a time for ${shownHours(start.hours)}, from ${start.startedAt.slice(0, 16).replace('T', ' ')} UTC: ` +
      `${total('granted')} checkouts granted, ${total('denied')} denied, ${faults.reduce((all, [, times]) => all + times, 0)} faults. ` +
      (end === undefined
        ? 'The triad did not reach one state. '
        : `In the end all servers had state \`${end.stateHash?.slice(0, 16)}\`. `) +
      `Commit ${start.commit}. ${machineSentence(
        start.machine,
        samples.map(({ load }) => load),
      )}`,
    findings.length === 0
      ? 'Nothing grew without bound, and nothing else was found.'
      : `Found:\n\n${findings.map((one) => `- ${one.split('\n')[0]}`).join('\n')}`,
    '![Memory of the three servers over the time of the soak](soak-memory.svg)',
    '![What the three servers have on disk over the time of the soak](soak-disk.svg)',
    '![How long checkouts took over the time of the soak](soak-latency.svg)',
    table(
      ['What must not grow', 'first half', 'second half', 'at most'],
      series.map(({ what, unit, first, second, shareMax, slack }) => [
        what,
        ...[first, second, first * (1 + shareMax) + slack].map((value) => shown(value, unit)),
      ]),
    ),
  ].join('\n\n');
  return {
    text,
    plots: {
      'soak-memory': plot('Memory of the three servers together', { label: 'MB', scale: 'linear' }, [
        sampled(
          'heap after a collection',
          sum((server) => server.heapBytes),
        ),
        sampled(
          'resident',
          sum((server) => server.residentBytes),
        ),
      ]),
      'soak-disk': plot('On the disks of the three servers together', { label: 'MB', scale: 'linear' }, disk),
      'soak-latency': plot('Checkouts that were granted at once', { label: 'ms', scale: 'log' }, [
        within(0.5),
        within(0.99),
      ]),
    },
  };
}

/** Divides the time into as many intervals as a plot can show. An interval without data leaves a gap. */
function intervals(lastMs: number) {
  const eachMs = Math.max(lastMs / pointsMax, minuteMs / 4);
  return <One extends { readonly atMs: number }>(
    lines: readonly One[],
    value: (some: readonly One[]) => number,
  ): PlotLine['points'] => {
    const cut = new Map<number, One[]>();
    for (const line of lines) {
      const at = Math.floor(line.atMs / eachMs);
      cut.set(at, [...(cut.get(at) ?? []), line]);
    }
    return [...cut]
      .toSorted(([a], [b]) => a - b)
      .map(([at, some]) => ({ x: ((at + 0.5) * eachMs) / minuteMs, y: value(some) }));
  };
}

/** The parts in which servers are killed. */
function shadesOf(parts: readonly Line<'part'>[], lastMs: number): Plot['shades'] {
  return parts.flatMap(({ part, atMs }, at) => {
    const name: Record<Part, string> = {
      storm: 'servers are killed',
      lasting: '',
      'last storm': 'killed again',
      recovery: '',
    };
    const untilMs = parts[at + 1]?.atMs ?? lastMs;
    return name[part] === '' ? [] : [{ from: atMs / minuteMs, to: untilMs / minuteMs, name: name[part] }];
  });
}

function shownHours(hours: number): string {
  return hours < 1 ? `${Math.round(hours * 60)} minutes` : `${hours} hours`;
}
