import type { JobSeats } from './idle-seats.ts';

/** The seats of an agent for one feature. */
interface AgentSeats {
  readonly feature: string;
  readonly version: string;
  readonly count: number;
  /** How many of these seats are idle, kept for the next job. */
  readonly kept: number;
}

/** The report of `lic agent status`. */
export interface AgentReport {
  readonly jobs: {
    readonly holding: number;
    readonly waiting: number;
    /** The number of jobs since the start that got seats, and that were refused. */
    readonly served: number;
    readonly refused: number;
  };
  readonly seats: readonly AgentSeats[];
}

/** Totals the seats in use and the idle seats by feature. */
export function seatsOf(inUse: readonly JobSeats[], kept: readonly JobSeats[]): readonly AgentSeats[] {
  const seats = new Map<string, AgentSeats>();
  const add = (all: readonly JobSeats[], isKept: boolean): void => {
    for (const { feature, version, count } of all.flatMap(({ held }) => held.grants)) {
      const key = JSON.stringify([feature, version]);
      const before = seats.get(key) ?? { count: 0, kept: 0 };
      seats.set(key, { feature, version, count: before.count + count, kept: before.kept + (isKept ? count : 0) });
    }
  };
  add(inUse, false);
  add(kept, true);
  return [...seats.values()];
}
