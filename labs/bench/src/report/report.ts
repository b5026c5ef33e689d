import type { Spread } from '@lic/support/quantiles';

/** The measured quantity and its load. */
export interface Subject {
  readonly what: string;
  /** The number of concurrent clients, if that is varied. */
  readonly clients?: number;
  /** How many grants are held, if that is varied. */
  readonly grants?: number;
  /** The clients' transport, if that is varied. */
  readonly transport?: string;
}

/** A measured value, over all rounds. */
export interface Result extends Subject, Spread {
  readonly of: string;
  readonly unit: string;
  /** The value of each round, where their distribution matters. */
  readonly samples?: readonly number[];
  /** The goal for the median, if there is one. */
  readonly goal?: number;
  readonly bound?: Ratio['bound'];
}

/** A goal's bound. `below` is exclusive, and `atMost` inclusive. */
export type Goal = { readonly atLeast: number } | { readonly atMost: number } | { readonly below: number };

/**
 * A goal and its result: the ratio of two values of one round, or an absolute value if there is nothing to compare
 * with.
 */
export interface Ratio extends Subject, Spread {
  readonly unit?: string;
  readonly goal: number;
  readonly bound: 'at least' | 'at most' | 'below';
  /** Whether the median meets the goal. */
  readonly met: boolean;
}

/** Collects the results, and prints each line as soon as it is measured. */
export class Report {
  readonly results: Result[] = [];
  readonly ratios: Ratio[] = [];
  readonly #print: (line: string) => void;

  constructor(print: (line: string) => void) {
    this.#print = print;
  }

  /** All measured values. */
  get rows(): readonly Result[] {
    const reached = this.ratios.map(({ met: _met, ...row }) => ({
      of: 'triad',
      unit: '',
      ...row,
    }));
    return [...this.results, ...reached];
  }

  /** Prints a line that is not a result. */
  note(line: string): void {
    this.#print(line);
  }

  /** Adds a measured value. */
  add(result: Result): void {
    this.results.push(result);
    this.#print(`${result.of.padEnd(14)} ${subject(result)}   ${shownSpread(result, result.unit)}`);
  }

  /** Compares with a goal. */
  compare(subjectOf: Subject & { readonly unit?: string }, reached: Spread, goal: Goal): void {
    const ratio: Ratio = { ...subjectOf, ...reached, ...verdictOn(reached.median, goal) };
    this.ratios.push(ratio);
    this.#print(
      `${ratio.met ? 'goal met' : 'goal missed'}  ${subject(ratio)}   ${shownSpread(ratio, ratio.unit)}   goal: ${ratio.bound} ${shownNumber(ratio.goal)}`,
    );
  }
}

function verdictOn(median: number, goal: Goal): Pick<Ratio, 'goal' | 'bound' | 'met'> {
  if ('atLeast' in goal) return { goal: goal.atLeast, bound: 'at least', met: median >= goal.atLeast };
  if ('atMost' in goal) return { goal: goal.atMost, bound: 'at most', met: median <= goal.atMost };
  return { goal: goal.below, bound: 'below', met: median < goal.below };
}

/** The measured quantity and its load. */
export function subject({ what, clients, grants, transport }: Subject): string {
  const load = [
    clients && `${clients} client${clients === 1 ? '' : 's'}`,
    grants && `${shownNumber(grants)} grants`,
    transport,
  ]
    .filter(Boolean)
    .join(', ');
  return load === '' ? what : `${what} (${load})`;
}

/** Formats the median, with the range of the rounds in brackets. */
export function shownSpread({ median, min, max }: Spread, unit = ''): string {
  const last = unit === '' ? '' : ` ${unit}`;
  return min === max
    ? `${shownNumber(median)}${last}`
    : `${shownNumber(median)}${last} (${shownNumber(min)} – ${shownNumber(max)})`;
}

/** Three significant digits, or all integer digits of a larger number. */
export function shownNumber(value: number): string {
  if (!Number.isFinite(value)) return String(value);
  return value.toLocaleString(
    'en',
    Math.abs(value) >= 100 ? { maximumFractionDigits: 0 } : { maximumSignificantDigits: 3 },
  );
}
