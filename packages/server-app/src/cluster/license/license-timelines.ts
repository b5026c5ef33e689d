import { featureEndMs, featureStartMs, type License, type SeatTimeline } from '@lic/core';
import {
  allSteps,
  paidCount,
  readSeatTimelines,
  seatsServing,
  stepAt,
  stepCount,
  unpackFeatures,
} from '@lic/core/internal';

/** The combined licenses of the ledger. */
export type LicensedFeatures = Pick<License, 'features'>;

/** How many moments keep their sums of seats. The versions of a feature mostly ask for the same few. */
const momentsKeptMax = 64;

/** The timelines of all pools of a license, with their past. All times are license time. */
export class LicenseTimelines {
  /** Every report needs them, and a license may have many thousand features. */
  static readonly #known = new WeakMap<LicensedFeatures, LicenseTimelines>();
  static readonly #none = new LicenseTimelines({ features: [] }, [], new Set());

  readonly all: readonly SeatTimeline[];
  readonly #license: LicensedFeatures;
  readonly #byPool: ReadonlyMap<string, SeatTimeline>;
  /** The pools that serve a feature together with others. Most pools don't, and need no index. */
  readonly #sharing: ReadonlySet<SeatTimeline>;
  readonly #serving: ReturnType<typeof seatsServing>;
  readonly #moments = new Map<number, ReturnType<typeof countsAt>>();
  readonly #periods = new Map<number, number>();
  /** The dates of the entries that count for {@link periodMs}, parsed at its first call. */
  #terms: readonly { readonly startMs: number; readonly endMs: number }[] | undefined;
  /** No seats begin after this time. */
  readonly #lastStartMs: number;

  static of(license: LicensedFeatures | null): LicenseTimelines {
    return (license && LicenseTimelines.#known.get(license)) ?? allSteps(LicenseTimelines.read(license));
  }

  /** The same as {@link of}, in steps. After that, `of` takes no time. */
  static *read(license: LicensedFeatures | null): Generator<void, LicenseTimelines> {
    if (license === null) return LicenseTimelines.#none;
    const known = LicenseTimelines.#known.get(license);
    if (known !== undefined) return known;
    const all = yield* readSeatTimelines([{ id: '', features: license.features }], 0);
    const sharing = sharingPools(all);
    yield;
    const timelines = new LicenseTimelines(license, all, sharing);
    LicenseTimelines.#known.set(license, timelines);
    yield;
    return timelines;
  }

  private constructor(license: LicensedFeatures, all: readonly SeatTimeline[], sharing: ReadonlySet<SeatTimeline>) {
    this.#license = license;
    this.all = all;
    this.#lastStartMs = license.features.reduce((last, one) => Math.max(last, featureStartMs(one)), 0);
    this.#byPool = new Map(all.map((one) => [`${one.feature} ${one.version}`, one]));
    this.#sharing = sharing;
    this.#serving = seatsServing([...sharing]);
  }

  /** Undefined for a pool that is no longer licensed. The ledger spells a version as its first entry does, too. */
  find({ feature, version }: Pick<SeatTimeline, 'feature' | 'version'>): SeatTimeline | undefined {
    return this.#byPool.get(`${feature} ${version}`);
  }

  /** Whether some checkouts that the pool is for find no seats in any pool. */
  isUnserved(pool: SeatTimeline, atMs: number): boolean {
    return !isUsable(pool, atMs) && this.#seatsAt(pool, atMs, 'granted').includes(0);
  }

  /**
   * The first expiry of the pool's seats that leaves its checkouts with fewer seats than at `timeMs`, or Infinity. It
   * does not count if a renewal, a newer version or a suite makes up for it, at the latest when its grace period ends.
   */
  nextExpiryMs(pool: SeatTimeline, timeMs: number, untilMs = Infinity): number {
    const { steps } = pool;
    let now: readonly number[] | undefined;
    for (const [at, step] of steps.entries()) {
      if (step.fromMs > untilMs) break;
      if (step.fromMs <= timeMs || paidCount(step) >= paidCount(steps[at - 1]!)) continue;
      now ??= this.#seatsAt(pool, timeMs, 'paid');
      const graceEndMs = steps.find((one, later) => later >= at && one.withoutGrace === undefined)!.fromMs;
      const isFewerAt = (atMs: number) => this.#seatsAt(pool, atMs, 'paid').some((seats, i) => seats < now![i]!);
      if (isFewerAt(step.fromMs) && isFewerAt(graceEndMs)) return step.fromMs;
    }
    return Infinity;
  }

  /** Whether some of the pool's checkouts find no seats at this time, and find seats again later. */
  isInGap(pool: SeatTimeline, atMs: number): boolean {
    if (atMs >= this.#lastStartMs || isUsable(pool, atMs)) return false;
    const later = this.#seatsAt(pool, atMs, 'later');
    return (
      later.includes(Infinity) && this.#seatsAt(pool, atMs, 'granted').some((seats, i) => seats === 0 && later[i] !== 0)
    );
  }

  /** The moments after `timeMs` at which a new period begins for a feature that has seats at `timeMs`. */
  renewalsAfter(timeMs: number): ReadonlySet<number> {
    const usable = new Set(this.all.filter((pool) => isUsable(pool, timeMs)).map(({ feature }) => feature));
    const entries = unpackFeatures(this.#license.features).filter(({ name }) => usable.has(name));
    return new Set(entries.map(featureStartMs).filter((startMs) => startMs > timeMs));
  }

  /**
   * The length of the paid period that ends at `endMs`: from the first start of all entries that expire by then. An
   * entry without a start makes it long. The start of a stock of units only names its counter.
   */
  periodMs(endMs: number): number {
    const known = this.#periods.get(endMs);
    if (known !== undefined) return known;
    this.#terms ??= this.#license.features
      .filter(({ metered }) => metered !== 'once')
      .map((one) => ({ startMs: featureStartMs(one), endMs: featureEndMs(one) }));
    let startMs = Infinity;
    for (const term of this.#terms) if (term.endMs <= endMs) startMs = Math.min(startMs, term.startMs);
    const periodMs = startMs === Infinity ? Infinity : endMs - startMs;
    this.#periods.set(endMs, periodMs);
    return periodMs;
  }

  /** The seats of all pools, for each feature that the pool is for. */
  #seatsAt(pool: SeatTimeline, atMs: number, kind: keyof ReturnType<typeof countsAt>): readonly number[] {
    const counts = this.#moments.get(atMs) ?? countsAt(atMs);
    if (this.#moments.size > momentsKeptMax) this.#moments.clear();
    this.#moments.set(atMs, counts);
    const countOf = counts[kind];
    if (!this.#sharing.has(pool)) return [countOf(pool)];
    return servedBy(pool).map(({ name, version }) => this.#serving(name, version, countOf));
  }
}

function sharingPools(all: readonly SeatTimeline[]): ReadonlySet<SeatTimeline> {
  const suppliers = new Map<string, number>();
  const namesOf = (pool: SeatTimeline) => [pool.feature, ...servedBy(pool).map(({ name }) => name)];
  for (const pool of all)
    for (const name of new Set(namesOf(pool))) suppliers.set(name, (suppliers.get(name) ?? 0) + 1);
  return new Set(all.filter((pool) => namesOf(pool).some((name) => suppliers.get(name) !== 1)));
}

/** The ways to count a pool's seats at a moment. */
function countsAt(atMs: number) {
  return {
    granted: (pool: SeatTimeline) => stepCount(stepAt(pool, atMs)),
    paid: (pool: SeatTimeline) => paidCount(stepAt(pool, atMs)),
    later: ({ steps }: SeatTimeline) => (steps.some((one) => one.fromMs > atMs && one.count !== 0) ? Infinity : 0),
  };
}

/** The features that a pool is for. Products rarely ask for a suite or tokens by that name. */
function servedBy({ feature, version, suite, tokens }: SeatTimeline): readonly { name: string; version: string }[] {
  return suite ?? tokens ?? [{ name: feature, version }];
}

/** Whether a pool grants at this time, including its grace period. */
export function isUsable(pool: SeatTimeline | undefined, timeMs: number): boolean {
  return pool !== undefined && stepAt(pool, timeMs).count !== 0;
}
