import { shownNumber } from '../report/report.ts';
import type { Item, JobSize, Measurement } from './item.ts';

/** An item with its measurements on both sites. */
export interface Row {
  readonly item: Pick<Item, 'kind' | 'name' | 'job'>;
  readonly small: Measurement;
  readonly large: Measurement;
}

const pageMsMax = 2_000;
const stopMsMax = 50;
/** For a site of ten times the size. */
const growthMax: Readonly<Record<JobSize, number>> = { fixed: 3, growing: 15 };
/** The kernel counts CPU time in units of 10 ms. */
const cpuMsMin = 100;
const failureCharsMax = 200;

function growthOf({ small, large }: Row): number {
  const cpuMs = (one: Measurement): number => Math.max(cpuMsMin, one.callerCpuMs + one.serversCpuMs + one.readersCpuMs);
  return cpuMs(large) / cpuMs(small);
}

/** Whether a row misses a goal, by the name of the miss. */
export const misses: Readonly<Record<string, (row: Row) => boolean>> = {
  failure: ({ small, large }) => (small.failure ?? large.failure) !== undefined,
  election: ({ small, large }) => small.elections + large.elections > 0,
  [`stop over ${stopMsMax} ms`]: ({ large }) => large.stopMs > stopMsMax,
  [`page over ${pageMsMax / 1_000} s`]: ({ item, large }) => item.kind === 'page' && large.elapsedMs > pageMsMax,
  'growth beyond the job': (row) => growthOf(row) > growthMax[row.item.job],
};

const columns: Readonly<Record<string, (row: Row) => number>> = {
  'small ms': ({ small }) => small.elapsedMs,
  'large ms': ({ large }) => large.elapsedMs,
  ratio: ({ small, large }) => large.elapsedMs / small.elapsedMs,
  'caller ms': ({ large }) => large.callerCpuMs,
  'servers ms': ({ large }) => large.serversCpuMs,
  'readers ms': ({ large }) => large.readersCpuMs,
  growth: growthOf,
  bytes: ({ large }) => large.bytes,
  'stop ms': ({ large }) => large.stopMs,
  elections: ({ large }) => large.elections,
};

const lineOf = (name: string, cells: readonly string[]): string =>
  name.padEnd(56) + cells.map((cell) => cell.padStart(11)).join('');

export const heading = lineOf('item', Object.keys(columns));

/** A row's line with the goals that it misses, and a line for each failure. */
export function linesOf(row: Row): readonly string[] {
  const cells = Object.values(columns).map((value) => shownNumber(value(row)));
  const missed = Object.keys(misses).filter((name) => misses[name]?.(row));
  const failures = (['small', 'large'] as const).flatMap((size) => {
    const text = row[size].failure?.replace(/\s+/g, ' ').slice(0, failureCharsMax);
    return text === undefined ? [] : [`    ${size}: ${text}`];
  });
  return [`${lineOf(row.item.name, cells)}   ${missed.join(', ')}`.trimEnd(), ...failures];
}
