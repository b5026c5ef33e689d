import type { GrantView, Ledger } from '@lic/core';
import { Beliefs, type Believed } from '../checks/beliefs.ts';
import { countedSeats, type Feature } from '../cluster/cluster-license.ts';
import type { Stage } from './stage.ts';

type Seats = Believed & { readonly version: string };

/**
 * Counts the seats that clients believe they hold, whichever instance has granted them, against each pool (I3). It
 * needs no log, because no license of a run changes a pool's seats.
 */
export class HeldSeats {
  readonly #stage: Stage;
  readonly #beliefs: Beliefs;
  readonly #licensed = new Map<string, number>();
  /** Keyed by a number of their own, since two instances may give the same id to different grants. */
  readonly #seats = new Map<string, { readonly host: string; readonly id: string; readonly isBorrow: boolean }>();

  constructor(stage: Stage) {
    this.#stage = stage;
    this.#beliefs = new Beliefs((pool) => this.#licensed.get(pool) ?? 0, stage.fail);
  }

  /** Called before a license is loaded. */
  license(features: readonly Feature[]): void {
    for (const feature of features) this.#licensed.set(`${feature.name} ${feature.version}`, countedSeats(feature));
  }

  granted(host: string, grant: Seats): void {
    this.#add(host, grant, 'grant');
  }

  /** The laptop uses its borrow until the world's time is `untilMs`. */
  borrowed(host: string, borrow: GrantView, untilMs: number): void {
    const { world } = this.#stage.cluster;
    const seats = {
      ...borrow,
      get holds() {
        return world.nowMs < untilMs;
      },
      get ended() {
        return world.nowMs < untilMs ? undefined : 'over';
      },
    };
    this.#add(host, seats, 'borrow');
  }

  /** Called after every event. */
  check(): void {
    this.#beliefs.check();
  }

  /** Stops counting what guarantee M5 Recovery excludes. `lost`: the ledgers of the servers that have stopped. */
  siteLost(survivor: Ledger, lost: readonly Ledger[]): void {
    const { reached } = this.#stage;
    const lacksExtension = lost.some((ledger) => ledger.leaseExtensionMs() > survivor.leaseExtensionMs());
    if (lacksExtension) reached('excused: a lease extension that the survivor lacks');
    for (const [key, { host, id, isBorrow }] of this.#seats) {
      if (!this.#beliefs.isHeld(key)) continue;
      const isKnown = [...survivor.grants()].some((grant) => grant.id === id && grant.host === host);
      if (isBorrow && !isKnown) {
        reached('excused: a borrow that the survivor lacks');
        this.#beliefs.release(key);
      } else if (!isBorrow && lacksExtension) this.#beliefs.release(key);
      else if (!isKnown) reached('the survivor lacks a seat that is held');
    }
  }

  /** A borrow ends by license time, so I3 does not cover it if all servers' clocks leap ahead. */
  clocksLeapt(): void {
    for (const [key, { isBorrow }] of this.#seats) if (isBorrow) this.#beliefs.release(key);
  }

  #add(host: string, seats: Seats, kind: 'grant' | 'borrow'): void {
    const key = String(this.#seats.size);
    const { feature, version, count } = seats.takes ?? seats;
    this.#seats.set(key, { host, id: seats.id, isBorrow: kind === 'borrow' });
    this.#beliefs.add(host, {
      id: key,
      feature: `${feature} ${version}`,
      count,
      share: seats.share && `${host} ${seats.share}`,
      get holds() {
        return seats.holds;
      },
      get ended() {
        return seats.ended;
      },
    });
  }
}
