import { medianInterval } from '../against/alternation.ts';
import { type Result, shownNumber } from './report.ts';

interface Interval {
  readonly low: number;
  readonly high: number;
}

/** The error that is assumed for a figure that was measured once. Times depend most on the machine's other load. */
const singleRunError = { time: 1 / 3, other: 1 / 10 };
const letters = 'ᵃᵇᶜᵈᵉᶠ';

const isSingle = ({ min, max }: Result): boolean => min === max;
const overlap = (a: Interval, b: Interval): boolean => a.low <= b.high && b.low <= a.high;

/** Where another run's median may lie. */
function intervalOf(row: Result): Interval {
  if (!isSingle(row)) return row.samples === undefined ? { low: row.min, high: row.max } : medianInterval(row.samples);
  const error = /^(ms|s|\/s)$/.test(row.unit) ? singleRunError.time : singleRunError.other;
  return { low: row.median * (1 - error), high: row.median * (1 + error) };
}

/**
 * The cells of figures that a reader will compare. Those that the run can't tell apart share a letter. Single
 * measurements have no range of their own, so those that can't be told apart all show their common range.
 */
export function comparedCells(rows: readonly Result[]): string[] {
  const groups = alikeGroups(rows);
  return rows.map((row) => {
    const marks = groups.map((group, at) => (group.includes(row) ? letters[at] : '')).join('');
    if (!isSingle(row)) return `${withUnit(shownNumber(row.median), row)} ${rangeOf(row)}${marks}`;
    const alike = rows.filter((other) => isSingle(other) && overlap(intervalOf(row), intervalOf(other)));
    const values = alike.map(({ median }) => Number(median.toPrecision(2)));
    const ends = new Set([Math.min(...values), Math.max(...values)].map(shownNumber));
    return `${withUnit(`≈${[...ends].join('–')}`, row)}${marks}`;
  });
}

/** The cell of a figure that stands alone. */
export const cell = (row: Result): string => comparedCells([row]).join('');

/** The cell of a ratio, which is within the noise if some rounds were above 1 and some below. */
export const ratioCell = (row: Result): string =>
  row.min <= 1 && row.max >= 1 ? `within the noise ${rangeOf(row)}` : cell(row);

/** The largest groups of at least two figures whose intervals all overlap. */
function alikeGroups(rows: readonly Result[]): readonly (readonly Result[])[] {
  // Intervals that overlap in pairs all contain the lower end of one of them.
  const lows = [...new Set(rows.map((row) => intervalOf(row).low))].sort((a, b) => a - b);
  const groups = lows.map((low) => rows.filter((row) => overlap(intervalOf(row), { low, high: low })));
  const isPartOf = (group: readonly Result[], other: readonly Result[]): boolean =>
    other.length > group.length && group.every((row) => other.includes(row));
  return groups.filter((group) => group.length > 1 && !groups.some((other) => isPartOf(group, other)));
}

const withUnit = (text: string, { unit }: Result): string => `${text} ${unit}`.trimEnd();
const rangeOf = ({ min, max }: Result): string => `(${shownNumber(min)}–${shownNumber(max)})`;
