import type { GrantView, Ledger } from '@lic/core';
import { minuteMs } from '@lic/runtime/internal/durations';
import { Beliefs, type Believed } from '../checks/beliefs.ts';
import { countedSeats, type Feature } from '../cluster/cluster-license.ts';
import { instanceOf, leadersWith, ledgerOf, type Stage } from './stage.ts';

/** A smaller gain of license time is no leap: it only catches up after a pause between commands. */
const leapMsMin = 10 * minuteMs;

type Seats = Believed & { readonly version: string };

interface Origin {
  readonly host: string;
  readonly id: string;
  readonly isBorrow: boolean;
  /** The instance that has granted the seats. Undefined if that is not certain. */
  readonly instance: string | undefined;
}

/**
 * Counts the seats that clients believe they hold, whichever instance has granted them, against each pool (I3). It
 * needs no log, because no license of a run changes a pool's seats.
 */
export class HeldSeats {
  readonly #stage: Stage;
  readonly #beliefs: Beliefs;
  readonly #licensed = new Map<string, number>();
  /** Counts each instance's seats apart, so that they still count while there is a rival. */
  readonly #beliefsByInstance: Beliefs;
  /** Keyed by a number of their own, since two instances may give the same id to different grants. */
  readonly #seats = new Map<string, Origin>();
  /** The keys of the seats that no longer count against other instances. */
  readonly #contested = new Set<string>();
  /** The largest difference between license time and the world's time so far, ms. Undefined until the clocks leap. */
  #leadMs: number | undefined;

  constructor(stage: Stage) {
    this.#stage = stage;
    this.#beliefs = new Beliefs((pool) => this.#licensed.get(pool) ?? 0, stage.fail);
    this.#beliefsByInstance = new Beliefs((pool) => this.#licensed.get(pool.replace(/ in .*/, '')) ?? 0, stage.fail);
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
    this.#followLicenseTime();
    this.#beliefs.check();
    this.#beliefsByInstance.check();
  }

  /**
   * Two instances have leaders, which guarantee M5 Recovery excludes. From now on only the seats of the instance that
   * `grantsAlone` count against those of other instances.
   */
  rivalsRun(grantsAlone: string | undefined): void {
    const { cluster, reached } = this.#stage;
    for (const [key, { host, id, instance }] of this.#seats) {
      if (this.#contested.has(key) || (grantsAlone !== undefined && instance === grantsAlone)) continue;
      this.#contested.add(key);
      if (this.#beliefs.isHeld(key)) reached('excused: a seat of one of two instances');
      this.#beliefs.release(key);
      // A holder may take a seat from before the recovery to the other instance.
      const isInOther = leadersWith(cluster, host, id).some((leader) => instanceOf(leader) !== instance);
      if (isInOther) this.#beliefsByInstance.release(key);
    }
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
    this.#leadMs ??= this.#presentLeadMs();
    this.#releaseBorrows();
  }

  /** License time may follow the clocks later, if their leaps add up to an hour (guarantee T2 No leaps). */
  #followLicenseTime(): void {
    if (this.#leadMs === undefined) return;
    const leadMs = this.#presentLeadMs() ?? this.#leadMs;
    if (leadMs - this.#leadMs >= leapMsMin) this.#releaseBorrows();
    this.#leadMs = Math.max(this.#leadMs, leadMs);
  }

  #presentLeadMs(): number | undefined {
    const { cluster } = this.#stage;
    const [leader] = cluster.leaders();
    return leader && ledgerOf(leader).summary().licenseTimeMs - cluster.world.nowMs;
  }

  #releaseBorrows(): void {
    for (const [key, { isBorrow }] of this.#seats) {
      if (!isBorrow) continue;
      this.#beliefs.release(key);
      this.#beliefsByInstance.release(key);
    }
  }

  #add(host: string, seats: Seats, kind: 'grant' | 'borrow'): void {
    const key = String(this.#seats.size);
    const { feature, version, count } = seats.takes ?? seats;
    const [leader, ...others] = leadersWith(this.#stage.cluster, host, seats.id);
    const instance = leader === undefined || others.length > 0 ? undefined : instanceOf(leader);
    this.#seats.set(key, { host, id: seats.id, isBorrow: kind === 'borrow', instance });
    const believedIn = (pool: string): Believed => ({
      id: key,
      feature: pool,
      count,
      share: seats.share && `${host} ${seats.share}`,
      get holds() {
        return seats.holds;
      },
      get ended() {
        return seats.ended;
      },
    });
    this.#beliefs.add(host, believedIn(`${feature} ${version}`));
    if (instance !== undefined) this.#beliefsByInstance.add(host, believedIn(`${feature} ${version} in ${instance}`));
  }
}
