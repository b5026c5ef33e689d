import { entryOf } from '../records/seat-records.ts';
import type { Gauge } from './gauge.ts';

/** The record does not say how long a denied checkout would have lasted, so this is assumed. */
export const wantedMs = 3_600_000;

/** The seats or tokens of a pool that a denied user asked for last. */
export interface Unmet {
  readonly pool: string;
  readonly user: string;
  readonly seats: number;
  readonly atMs: number;
  /** The need of the user's first request. */
  readonly need: number;
}

/** The seats that denied users still want. A user who asks again wants the same seats. */
export class UnmetDemand {
  /** Each pool's users, in the order of their latest denial. */
  readonly #pools = new Map<string, { seats: number; readonly users: Map<string, Unmet> }>();

  constructor(stored: readonly Unmet[]) {
    for (const unmet of stored) this.add(unmet);
  }

  store(atMs: number): readonly Unmet[] {
    return [...this.#pools.keys()]
      .sort()
      .flatMap((pool) => [...this.#pools.get(pool)!.users.values()].filter((unmet) => atMs - unmet.atMs < wantedMs));
  }

  add(unmet: Unmet): void {
    this.#end(unmet.pool, unmet.user);
    const pool = entryOf(this.#pools, unmet.pool, () => ({ seats: 0, users: new Map() }));
    pool.users.set(unmet.user, unmet);
    pool.seats += unmet.seats;
  }

  /** Ends what a user still wants, since the user asks again, and returns it. */
  take({ key }: Gauge, user: string, atMs: number): Unmet | undefined {
    const unmet = this.#end(key, user);
    return unmet !== undefined && atMs - unmet.atMs < wantedMs ? unmet : undefined;
  }

  #end(key: string, user: string): Unmet | undefined {
    const pool = this.#pools.get(key);
    const unmet = pool?.users.get(user);
    if (pool === undefined || unmet === undefined) return undefined;
    pool.seats -= unmet.seats;
    pool.users.delete(user);
    return unmet;
  }

  seatsOf({ key }: Gauge, atMs: number): number {
    const pool = this.#pools.get(key);
    for (const unmet of pool?.users.values() ?? []) {
      if (atMs - unmet.atMs < wantedMs) break;
      this.#end(key, unmet.user);
    }
    return pool?.seats ?? 0;
  }
}
