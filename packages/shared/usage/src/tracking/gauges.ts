import { compareVersions, type Period, type SeatStep, type SeatTimeline } from '@lic/core';
import { periodEndMs, stepAt } from '@lic/core/internal';
import { entryOf, type SeatRecord } from '../records/seat-records.ts';
import { type FeatureScope, isInScope } from './feature-scope.ts';
import { type Count, Gauge, type Stretch } from './gauge.ts';
import { HoldTimes, type StoredHoldTimes } from './hold-times.ts';
import { Shortages } from './shortages.ts';
import { isVersion, licensedRows, type RowId, rowKey, servingRows, type Terms, type Versioned } from './terms.ts';
import { type StoredUnmet, UnmetDemand } from './unmet-demand.ts';

/** A {@link Gauge} between two files. */
export interface StoredGauge
  extends Pick<Gauge, 'id' | 'terms' | 'count' | 'level' | 'knownMs' | 'changedMs' | 'usedMs'> {
  readonly owners: readonly string[];
  readonly knownLostMs?: number;
  /** The summaries of 0.4.0 lack both. */
  readonly holdTimes?: StoredHoldTimes;
  readonly unmet?: StoredUnmet;
  /** At the end of a report: the lower versions whose figures it has taken over. */
  readonly replaces?: readonly string[];
}

const floating: Terms = { kind: 'floating', price: 1 };
const metered: Terms = { kind: 'metered', price: 1 };

/** The gauges of all rows that were ever licensed or used. They follow the license as time passes. */
export class Gauges {
  readonly #byKey = new Map<string, Gauge>();
  /** By feature and then by version, as records spell it. This is the lookup for every record. */
  readonly #pools = new Map<string, Map<string, Gauge>>();
  readonly #byFeature = new Map<string, Gauge[]>();
  /** Those of features that were never licensed. */
  readonly #unlicensed = new Set<Gauge>();
  #made = 0;
  /** `stepMs`: when the count changes next. */
  #timelines = new Map<Gauge, { readonly timeline: SeatTimeline; stepMs: number }>();
  #stretch: Stretch | undefined;
  /** The gauges of the last stretch, which include all busy ones. */
  #closed: readonly Gauge[] | undefined;
  /** When the next licensed count changes, or a metered feature's period ends. */
  #changeMs = Number.POSITIVE_INFINITY;
  #followedMs = 0;
  readonly #scope: FeatureScope;

  constructor(stored: readonly StoredGauge[], scope?: FeatureScope) {
    this.#scope = scope;
    for (const { id, terms, owners, holdTimes, unmet, ...rest } of stored.filter(({ id }) => isInScope(id, scope))) {
      const gauge = Object.assign(this.#gaugeOf(id, terms, 0), rest);
      gauge.holdTimes = new HoldTimes(holdTimes);
      gauge.unmet = new UnmetDemand(unmet);
      for (const owner of owners) gauge.owners.add(owner);
    }
  }

  /** Each pool comes before the features that it serves. */
  get all(): readonly Gauge[] {
    return [...this.#byKey.values()];
  }

  /** Those whose figures or state change as time passes. */
  get busy(): readonly Gauge[] {
    return this.#recent.filter(({ isBusy }) => isBusy);
  }

  get #recent(): readonly Gauge[] {
    return this.#stretch?.opened ?? this.#closed ?? this.all;
  }

  store(atMs: number, gauges = this.all): readonly StoredGauge[] {
    return gauges
      .filter(({ id }) => id.version !== '')
      .map(({ id, terms, count, level, knownMs, knownLostMs, changedMs, usedMs, owners, holdTimes, unmet }) => {
        const demand = { holdTimes: holdTimes.store(), unmet: unmet.store(atMs) };
        return { id, terms, count, level, knownMs, knownLostMs, changedMs, usedMs, owners: [...owners], ...demand };
      });
  }

  /** Begins to count with these gauges. Any other joins when it is first used. */
  open(stretch: Omit<Stretch, 'opened'>, gauges: readonly Gauge[]): void {
    this.#stretch = { ...stretch, opened: [] };
    for (const gauge of gauges) gauge.open();
  }

  /** Completes the totals. Returns the gauges whose state may have changed, in the order of {@link Gauges.all}. */
  close(atMs: number): readonly Gauge[] {
    if (this.#stretch === undefined) return [];
    const { opened } = this.#stretch;
    for (const gauge of opened) gauge.advanceTo(atMs);
    for (const gauge of opened) gauge.close();
    this.#stretch = undefined;
    this.#closed = opened.toSorted((a, b) => a.rank - b.rank);
    return this.#closed;
  }

  /** Forgets the requests that no figure depends on any more. Settle all holdings first. */
  tidy(atMs: number): void {
    for (const gauge of this.#recent) {
      if (gauge.shortages.length > 0) gauge.shortages = new Shortages();
      gauge.unmet.tidy(atMs);
    }
    this.#forgetUnlicensed();
  }

  /** Clients can make up any number of names. An idle gauge of one has no state, and its figures stay in the totals. */
  #forgetUnlicensed(): void {
    const idle = new Set([...this.#unlicensed].filter(({ isBusy }) => !isBusy));
    for (const gauge of idle) {
      const { feature, version } = gauge.id;
      gauge.close();
      this.#unlicensed.delete(gauge);
      this.#byKey.delete(gauge.key);
      const versions = this.#pools.get(feature);
      versions?.delete(version);
      if (versions?.size === 0) this.#pools.delete(feature);
    }
    this.#stretch &&= { ...this.#stretch, opened: this.#stretch.opened.filter((gauge) => !idle.has(gauge)) };
  }

  /** Puts other licenses into effect. A row that they lack has no seats, unless its next record says otherwise. */
  reload(files: readonly string[], atMs: number): void {
    this.license(files, atMs);
    if (!licensedRows(files)?.length) return;
    const serving = servingRows(files);
    for (const gauge of this.all.filter((one) => !this.#timelines.has(one))) {
      gauge.setCount(atMs, { licensed: 0 });
      // Seats move by records of their own, but used units have none.
      const next = gauge.terms.per && serving(gauge.id, gauge.terms.per);
      if (next === undefined) continue;
      if (next.terms.startsAt === gauge.terms.startsAt) this.pool(next.id, atMs).level += gauge.level;
      gauge.level = 0;
    }
  }

  /** Begins to follow the counts of licenses. */
  license(files: readonly string[], atMs: number): void {
    this.#timelines = new Map();
    for (const { id, terms, timeline } of licensedRows(files) ?? []) {
      if (!isInScope(id, this.#scope)) continue;
      const gauge = this.#gaugeOf(id, terms, atMs);
      gauge.advanceTo(atMs);
      if (terms.per !== gauge.terms.per || terms.startsAt !== gauge.terms.startsAt) gauge.level = 0;
      gauge.terms = terms;
      this.#timelines.set(gauge, { timeline, stepMs: atMs });
    }
    this.#follow(atMs, false);
  }

  /** Applies the changes that the license's dates cause, up to and including `atMs`. */
  followTo(atMs: number): void {
    while (this.#changeMs <= atMs) this.#follow(this.#changeMs, true);
  }

  pool({ feature, version }: Versioned, atMs: number, terms = floating): Gauge {
    const known = this.#pools.get(feature)?.get(version);
    if (known !== undefined) return known;
    const gauge = this.#gaugeOf({ feature, version }, terms, atMs);
    entryOf(this.#pools, feature, () => new Map()).set(version, gauge);
    return gauge;
  }

  meter(id: Versioned, atMs: number): Gauge {
    return this.pool(id, atMs, metered);
  }

  /** The row of a grant. */
  of({ feature, version, count, takes }: SeatRecord, atMs: number): Gauge {
    if (takes === undefined) return this.pool({ feature, version }, atMs);
    const pool = this.pool(takes, atMs);
    const known = this.#byFeature
      .get(feature)
      ?.find((one) => one.pool === pool && one !== pool && one.id.version === version);
    const price = Math.max(1, Math.round(takes.count / count) || 1);
    return known ?? this.#gaugeOf({ feature, version, pool: pool.id }, { kind: 'covered', price }, atMs);
  }

  /** Takes the licensed count from a record, if the license is not known. */
  countAs(pool: Gauge, seats: number | null, atMs: number): void {
    if (this.#timelines.has(pool)) return;
    for (const gauge of [pool, ...pool.members]) {
      const licensed = seats === null ? null : Math.floor(seats / gauge.terms.price);
      if (licensed !== gauge.count.licensed) gauge.setCount(atMs, { licensed });
    }
  }

  /**
   * The one row that a wait or a denial counts for: the first that the servers would have tried. A feature that was
   * never licensed gets a row without a version.
   */
  wanted(feature: string, version: string | undefined, atMs: number): Gauge {
    const all = this.#byFeature.get(feature) ?? [];
    if (all.length <= 1) return all[0] ?? this.pool({ feature, version: '' }, atMs);
    const enough = isVersion(version) ? all.filter(({ id }) => compareVersions(id.version, version) >= 0) : all;
    const isLicensed = ({ count }: Gauge) => count.licensed !== 0;
    const tried = enough.toSorted(byOrderOfUse);
    return tried.find(isLicensed) ?? tried[0] ?? all.toSorted(byOrderOfUse).findLast(isLicensed) ?? all[0]!;
  }

  find(key: string): Gauge | undefined {
    return this.#byKey.get(key);
  }

  #gaugeOf(id: RowId, terms: Terms, atMs: number): Gauge {
    const known = this.#byKey.get(rowKey(id));
    if (known !== undefined) return known;
    const gauge = new Gauge(id, terms, {
      pool: id.pool && this.pool(id.pool, atMs),
      rank: this.#made++,
      stretch: () => this.#stretch,
    });
    this.#byKey.set(gauge.key, gauge);
    if (isVersion(id.version)) entryOf(this.#byFeature, id.feature, () => []).push(gauge);
    if (id.version === '') this.#unlicensed.add(gauge);
    gauge.open(atMs);
    return gauge;
  }

  #follow(atMs: number, hasTimePassed: boolean): void {
    this.#changeMs = Number.POSITIVE_INFINITY;
    for (const [gauge, followed] of this.#timelines) {
      if (followed.stepMs <= atMs) {
        const { timeline } = followed;
        gauge.setCount(atMs, countOf(stepAt(timeline, atMs), gauge.terms.price));
        followed.stepMs = timeline.steps.find(({ fromMs }) => fromMs > atMs)?.fromMs ?? Number.POSITIVE_INFINITY;
      }
      this.#changeMs = Math.min(this.#changeMs, followed.stepMs);
    }
    const endsMs = new Map<Period, number>();
    // A period also ends while the license lacks the feature.
    for (const gauge of this.#byKey.values()) {
      const { per = 'once' } = gauge.terms;
      if (per === 'once') continue;
      this.#changeMs = Math.min(
        this.#changeMs,
        entryOf(endsMs, per, () => periodEndMs(per, atMs)),
      );
      if (gauge.level === 0) continue;
      gauge.advanceTo(atMs);
      if (hasTimePassed && periodEndMs(per, this.#followedMs) <= atMs) gauge.level = 0;
    }
    this.#followedMs = atMs;
  }
}

function countOf({ count, withoutGrace, overdraft }: SeatStep, price: number): Count {
  return {
    licensed: count === 'uncounted' ? null : Math.floor(count / price),
    overdraft: Math.floor((overdraft ?? 0) / price) || undefined,
    inGrace: withoutGrace === 0 || undefined,
  };
}

/** Own seats, then suites, then tokens; each with the lowest version first. */
function byOrderOfUse(a: Gauge, b: Gauge): number {
  const rank = (gauge: Gauge) => (gauge.pool === gauge ? 0 : gauge.pool.terms.kind === 'suite' ? 1 : 2);
  return rank(a) - rank(b) || compareVersions(a.id.version, b.id.version);
}
