import { compareVersions } from '../../../license/feature-versions.ts';
import type { InitializeCommand, LedgerSettings } from '../../commands/commands.ts';
import { ModelCalendar } from './model-calendar.ts';
import { type Ask, ModelPolicy } from './model-policy.ts';
import type { Waiting } from './model-records.ts';
import {
  activeParts,
  ahead,
  countOf,
  coveredBy,
  isMetered,
  isNamed,
  type ModelFeature,
  type ModelPool,
  type ModelSource,
  overdraftOf,
  poolsOf,
  supportEndMs,
} from './model-terms.ts';

/** Which pools of the license serve a checkout, and how many seats each has. */
export class ModelSources extends ModelPolicy {
  readonly calendar: ModelCalendar;
  features: readonly ModelFeature[];
  settings: LedgerSettings;
  /** Covers each set of settings that was replaced and not retired. */
  protected earlierSettings: LedgerSettings | undefined;
  /** The wait after forming or a recovery, from ledger version 15 on. Names that `byName` lacks have the longest. */
  protected wait: { byName: ReadonlyMap<string, number>; longestMs: number; waitedMs: number } | null = null;
  /** A cache for the active license. */
  #sources = { of: [] as readonly ModelFeature[], byFeature: new Map<string, readonly ModelSource[]>() };

  constructor(features: readonly ModelFeature[], open: InitializeCommand) {
    super();
    this.features = features;
    this.calendar = new ModelCalendar(open);
    this.settings = open.settings;
  }

  get timeMs(): number {
    return this.calendar.state.timeMs;
  }

  /** License time without the provisional steps. */
  get finalTimeMs(): number {
    return this.calendar.state.finalTimeMs;
  }

  /** Whether seats of the pool have expired only by a provisional step. */
  protected isSpared(pool: ModelPool | undefined): boolean {
    return pool !== undefined && ahead(pool, this.finalTimeMs).length > ahead(pool, this.timeMs).length;
  }

  pool(key: string): ModelPool | undefined {
    return poolsOf(this.features).find((pool) => pool.key === key);
  }

  /** The sources of a feature, in the order of use. */
  protected sources(feature: string): readonly ModelSource[] {
    if (this.#sources.of !== this.features) this.#sources = { of: this.features, byFeature: new Map() };
    const { byFeature } = this.#sources;
    const found = byFeature.get(feature) ?? this.#findSources(feature);
    byFeature.set(feature, found);
    return found;
  }

  #findSources(feature: string): readonly ModelSource[] {
    const pools = poolsOf(this.features);
    const byVersion = (a: ModelSource, b: ModelSource) => compareVersions(versionOf(a), versionOf(b));
    const own: ModelSource[] = pools
      .filter(({ name }) => name === feature)
      .map((pool) => ({ ...pool, as: null, price: 1 }));
    const others = (isOfTokens: boolean): ModelSource[] =>
      pools
        .filter(({ parts }) => (parts[0]!.tokens !== undefined) === isOfTokens)
        .flatMap((pool) =>
          coveredBy(pool)
            .filter(({ name }) => name === feature)
            .map(({ version, price }) => ({ ...pool, as: `${feature} ${version}`, price })),
        );
    return [own, others(false), others(true)].flatMap((some) => some.sort(byVersion));
  }

  /** The lowest sufficient version of each pool. */
  protected sufficient({ feature, version }: Ask): readonly ModelSource[] {
    const sources = this.sources(feature).filter(
      (source) => version === undefined || compareVersions(versionOf(source), version) >= 0,
    );
    return sources.filter((source) => sources.find(({ key }) => key === source.key) === source);
  }

  /** The pools that satisfy the request, lowest version first. */
  protected fitting(ask: Ask): readonly ModelSource[] {
    return this.sufficient(ask).filter((pool) => {
      const endMs = supportEndMs(pool);
      return endMs === Number.POSITIVE_INFINITY || (ask.releasedAt !== undefined && Date.parse(ask.releasedAt) < endMs);
    });
  }

  protected barredFrom({ as, name }: ModelSource, ask: Ask) {
    return as === null ? null : this.barredBy({ ...ask, feature: name });
  }

  /** The fitting pools whose own rules admit the requester. */
  protected admitted(ask: Ask): readonly ModelSource[] {
    return this.fitting(ask).filter((pool) => this.barredFrom(pool, ask) === null);
  }

  protected usable(ask: Ask): readonly ModelSource[] {
    return this.admitted(ask).filter((pool) => activeParts(pool, this.timeMs).length > 0);
  }

  /** What is left of a name's wait, ms. */
  protected waitLeftMs(name: string): number {
    if (this.wait === null) return 0;
    return Math.max(0, (this.wait.byName.get(name) ?? this.wait.longestMs) - this.wait.waitedMs);
  }

  /** The pools that may serve a queue entry now. */
  protected open(entry: Ask): readonly ModelSource[] {
    return this.usable(entry).filter(({ name }) => this.waitLeftMs(name) + this.waitLeftMs(entry.feature) === 0);
  }

  #overdraft({ name }: ModelPool, parts: readonly ModelFeature[]): number {
    return Math.min(overdraftOf(parts), this.setting('overdraft', name)?.count ?? Number.POSITIVE_INFINITY);
  }

  protected capacity(pool: ModelPool, parts: readonly ModelFeature[]): number {
    return countOf(parts) + this.#overdraft(pool, parts);
  }

  /** The most seats that one checkout could get if the pool were unused. */
  protected seatsAtMost(pool: ModelSource): number {
    return isNamed(pool) ? 1 : Math.floor(this.capacity(pool, activeParts(pool, this.timeMs)) / pool.price);
  }

  /** Whether the license could serve the request now or in the future. */
  protected isServable(ask: Ask): boolean {
    return this.isEnough(this.admitted(ask), ask);
  }

  protected isEnough(pools: readonly ModelSource[], ask: Ask): boolean {
    return pools.some((pool) => {
      const most = isMetered(pool) ? 0 : this.capacity(pool, ahead(pool, this.timeMs));
      return (ask.countMin ?? ask.count) * pool.price <= (isNamed(pool) ? Math.min(1, most) : most);
    });
  }

  protected override awaitedOf(feature: string, entry: Waiting): number {
    const pools = this.admitted(entry).filter(({ as, name }) => as !== null && name === feature);
    return Math.max(0, ...pools.map(({ price }) => entry.count * price));
  }

  /** A feature's queue. It includes entries for features that share a pool with it, directly or transitively. */
  queueFor(feature: string): readonly Waiting[] {
    const names = this.featuresOfQueue(feature);
    return this.queue().filter((entry) => names.includes(entry.feature));
  }

  /** A feature's queue, and then the checkouts that wait for a limit before they join it. */
  entriesFor(feature: string): readonly Waiting[] {
    const names = this.featuresOfQueue(feature);
    return [...this.queueFor(feature), ...this.outside.filter((entry) => names.includes(entry.feature))];
  }

  /** The features that share a queue with this one, and itself. */
  protected featuresOfQueue(feature: string): readonly string[] {
    const groups = poolsOf(this.features).map((pool) => [pool.name, ...coveredBy(pool).map(({ name }) => name)]);
    const names = new Set([feature]);
    for (let size = 0; size < names.size; ) {
      size = names.size;
      for (const group of groups) if (group.some((name) => names.has(name))) for (const name of group) names.add(name);
    }
    return [...names];
  }
}

/** The version that the source provides. */
export function versionOf({ as, version }: ModelSource): string {
  return as?.split(' ')[1] ?? version;
}
