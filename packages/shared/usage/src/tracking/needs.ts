import { entryOf } from '../records/seat-records.ts';

const weekMs = 7 * 86_400_000;
/** Weeks begin on Monday, UTC. */
const firstMondayMs = 4 * 86_400_000;

/** The weeks since 1970, with their fraction. */
const weeksAt = (atMs: number): number => (atMs - firstMondayMs) / weekMs;

/** An amount for each number of seats. */
export type Histogram = Map<number, number>;

export function addTo(histogram: Histogram, seats: number, amount: number): void {
  histogram.set(seats, (histogram.get(seats) ?? 0) + amount);
}

/** {@link Needs} as JSON. Seats and amounts alternate in one list, which is parsed faster than pairs. */
export interface StoredNeeds extends Record<'waits' | 'denials' | 'waitSlopes', readonly number[]> {
  readonly weeks: readonly (readonly [week: number, requests: readonly number[]])[];
  readonly seats: number;
  readonly unclearRetries: number;
}

/**
 * The requests to a pool by their *need*: the lowest count, including the overdraft, that would have served the request
 * at once. All amounts are integers, so those of consecutive files add up exactly.
 */
export class Needs {
  /** The requests of each week. A denied user who asks again on the same host makes no new request. */
  readonly weeks = new Map<number, Histogram>();
  /** The seats or tokens that these requests asked for. */
  seats = 0;
  /** Denials that count as retries, although their user ran several jobs on one host. */
  unclearRetries = 0;
  /** The checkouts that wait with a count below their need, and those that are denied. */
  readonly waits: Histogram = new Map();
  readonly denials: Histogram = new Map();
  /** The recorded waits as a function of the count: each entry adds its ms for every seat that the count is below it. */
  readonly waitSlopes: Histogram = new Map();

  addRequest(need: number, seats: number, atMs: number): void {
    addTo(this.#week(Math.floor(weeksAt(atMs))), need, 1);
    this.seats += seats;
  }

  /** A wait shrinks evenly, from its recorded length to nothing, as the `lacking` seats are added. */
  addWait({ need, lacking }: Shortfall, waitedMs: number): void {
    const slope = Math.ceil(waitedMs / lacking);
    addTo(this.waits, need, 1);
    addTo(this.waitSlopes, need, slope);
    addTo(this.waitSlopes, need - lacking, -slope);
  }

  store(): StoredNeeds {
    return {
      weeks: [...this.weeks].map(([week, requests]) => [week, flat(requests)]),
      seats: this.seats,
      unclearRetries: this.unclearRetries,
      waits: flat(this.waits),
      denials: flat(this.denials),
      waitSlopes: flat(this.waitSlopes),
    };
  }

  add(stored: StoredNeeds): void {
    for (const [week, requests] of stored.weeks) addFlat(this.#week(week), requests);
    for (const name of ['waits', 'denials', 'waitSlopes'] as const) addFlat(this[name], stored[name]);
    this.seats += stored.seats;
    this.unclearRetries += stored.unclearRetries;
  }

  #week(week: number): Histogram {
    return entryOf(this.weeks, week, () => new Map());
  }
}

/** The need of a request that was not served immediately, and by how much the pool fell short of it: at least 1. */
export interface Shortfall {
  readonly need: number;
  readonly lacking: number;
}

const flat = (histogram: Histogram): number[] => [...histogram].flat();

function addFlat(histogram: Histogram, numbers: readonly number[]): void {
  for (let at = 0; at < numbers.length; at += 2) addTo(histogram, numbers[at]!, numbers[at + 1]!);
}
