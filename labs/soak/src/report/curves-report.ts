import { type Axis, linePlot, type PlotLine } from '@lic/bench/report/line-plot';
import { table } from '@lic/bench/report/markdown';
import { shownNumber } from '@lic/bench/report/report';
import type { CurvesLine } from '../curves/curves-record.ts';
import type { CurveName } from '../curves/point.ts';
import { machineSentence } from './machine-sentence.ts';
import type { SoakReport } from './soak-report.ts';

const names: Readonly<Record<CurveName, string>> = {
  grants: 'held grants',
  clients: 'connected clients',
  features: 'licensed features',
};

/** Describes how cost grows, with a plot of rates and one of latencies. */
export function curvesReport(lines: readonly CurvesLine[]): SoakReport {
  const start = lines.find((line) => line.kind === 'start');
  if (start === undefined) throw new Error('the record has no start line');
  const points = lines.filter((line) => line.kind === 'point');
  const bytes = lines.find((line) => line.kind === 'bytes');
  const plotted = (value: 'perSecond' | 'p99Ms' | 'controlUs'): readonly PlotLine[] =>
    Object.entries(names).map(([curve, name]) => ({
      name,
      points: points.filter((point) => point.curve === curve).map((point) => ({ x: point.size, y: point[value] })),
    }));
  const x: Axis = { label: 'how many', scale: 'log' };
  const megabytes = (value: number | undefined): string =>
    value === undefined ? '' : `${shownNumber(value / 1e6)} MB`;
  const text = [
    '# How cost grows',
    `Commit ${start.commit}. ${machineSentence(
      start.machine,
      points.map(({ load }) => load),
    )}`,
    '![Committed commands per second over held grants, connected clients and licensed features](curves-rate.svg)',
    '![CPU time that the leader uses for each command, over the same sizes](curves-cost.svg)',
    '![99 % of commands are answered within this time, over the same sizes](curves-latency.svg)',
    table(
      [
        '',
        'commands/s',
        'p99',
        'CPU time: leader',
        'a standby',
        'memory of the leader',
        'snapshot',
        'share of a CPU, idle',
      ],
      points.map(({ curve, size, perSecond, p99Ms, controlUs, standbyUs, residentBytes, snapshotBytes, idleShare }) => [
        `${size.toLocaleString('en')} ${names[curve]}`,
        shownNumber(perSecond),
        `${shownNumber(p99Ms)} ms`,
        `${shownNumber(controlUs)} µs`,
        `${shownNumber(standbyUs)} µs`,
        megabytes(residentBytes),
        megabytes(snapshotBytes),
        idleShare === undefined ? '' : `${shownNumber(idleShare * 100)} %`,
      ]),
    ),
    ...(bytes === undefined
      ? []
      : [
          `A command takes ${shownNumber(bytes.log)} bytes in the log, until that is compacted, and ${shownNumber(bytes.usage)} bytes in the usage record, on each server.`,
        ]),
  ].join('\n\n');
  return {
    text,
    plots: {
      'curves-rate': linePlot({
        title: 'Committed commands per second, 16 active clients',
        x,
        y: { label: 'commands/s', scale: 'linear' },
        lines: plotted('perSecond'),
      }),
      'curves-cost': linePlot({
        title: 'CPU time of the leader for each command',
        x,
        y: { label: 'µs', scale: 'linear' },
        lines: plotted('controlUs'),
      }),
      'curves-latency': linePlot({
        title: '99 % of commands are answered within',
        x,
        y: { label: 'ms', scale: 'log' },
        lines: plotted('p99Ms'),
      }),
    },
  };
}
