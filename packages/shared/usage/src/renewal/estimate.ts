import type { Query } from '@lic/protocol';
import type { Estimate, FeatureUse, Usage } from '@lic/protocol/api';
import type { DemandModel } from '../figures/demand-model.ts';
import type { TimeSpan } from '../records/selection.ts';
import type { PlacedRecord } from '../time/timeline.ts';
import { causeOf } from '../tracking/denials.ts';
import { Gauges } from '../tracking/gauges.ts';
import { rowKey } from '../tracking/terms.ts';
import { SeatReplay, type Wish } from './seat-replay.ts';
import { countText, unitOf } from './wording.ts';

type Asked = Pick<Query<'usageEstimate'>, 'feature' | 'more' | 'fewer'>;
type Counted = FeatureUse & { readonly licensed: number };

/** The model of each floating pool, by the key of its row. */
export type Models = Map<string, Pick<DemandModel, 'outcomeWith'>>;

interface Pool {
  readonly use: Counted;
  /** By the change of the count, in rising order. */
  readonly replays: ReadonlyMap<number, SeatReplay>;
}

/** Without `more` and `fewer`, these many checkouts of the feature are added and taken away. */
const defaultSteps = [1, 2, 5];

/**
 * Estimates the waits and denials that other counts would have given, for the floating pools that serve a feature. The
 * figures come from the model that the advice uses. Only the longest wait depends on the order of the requests, and is
 * found by a replay.
 */
export class SeatEstimate {
  /** The features whose records it needs. */
  readonly features: readonly string[];
  readonly span: TimeSpan;
  readonly #pools: ReadonlyMap<string, Pool>;
  /** For the key of each replaced version, the key of the pool that its records count for. */
  readonly #successors = new Map<string, string>();
  /** Says which pool a wait or a denial counts for, as in the summary. */
  readonly #gauges = new Gauges([]);

  /** @param usage The summary of the period, with at least the features that share a pool with the one asked for. */
  constructor({ from, to, features }: Usage, asked: Asked) {
    const span = { fromMs: Date.parse(from ?? ''), toMs: Date.parse(to ?? '') };
    const own = features.filter(({ feature }) => feature === asked.feature);
    const priceIn = new Map(own.map((use) => [rowKey(use.pool ?? use), use.pool?.price ?? 1]));
    const poolOf = (use: Counted): Pool => {
      const changes = changesOf(use, asked, priceIn.get(rowKey(use)) ?? 1);
      const replayOf = (change: number) =>
        new SeatReplay({ span, overdraft: use.overdraft, seatsFor: () => use.licensed + change });
      return { use, replays: new Map(changes.map((change) => [change, replayOf(change)])) };
    };
    const pools = features.filter(isFloating).filter((use) => priceIn.has(rowKey(use)));
    this.span = span;
    this.#pools = new Map(pools.map((use) => [rowKey(use), poolOf(use)]));
    for (const [key, { use }] of this.#pools)
      for (const version of use.replaces ?? []) this.#successors.set(rowKey({ feature: use.feature, version }), key);
    this.features = features.filter((use) => this.#pools.has(rowKey(use.pool ?? use))).map(({ feature }) => feature);
  }

  /** Adds the next record. Begin with the license, the grants and the waits that were active at the start. */
  take(record: PlacedRecord): void {
    const atMs = Date.parse(record.at);
    if (record.lostMs !== undefined)
      for (const { replays } of this.#pools.values())
        for (const replay of replays.values()) replay.lose(record.lostMs, atMs);
    this.#gauges.followTo(atMs);
    if (record.kind === 'license') this.#gauges.reload(record.files, atMs);
    else if ('inUse' in record) {
      const { pool } = this.#gauges.of(record, atMs);
      this.#gauges.countAs(pool, record.seats, atMs);
      for (const replay of this.#replaysOf(pool.key)) replay.take(record, atMs);
    } else if (record.kind === 'queued')
      this.#wished(record, atMs, (replay, wish) => replay.queued(record.place, wish, atMs));
    else if (record.kind === 'denied' && causeOf(record.code) === 'capacity')
      this.#wished(record, atMs, (replay, wish) => replay.denied(wish, atMs));
    else if (record.kind === 'unqueued')
      for (const { replays } of this.#pools.values())
        for (const replay of replays.values()) replay.unqueued(record.place, atMs);
  }

  /** Call it once, after the last record. */
  end(models: Models): NonNullable<Estimate['pools']> {
    return [...this.#pools.values()].map(({ use, replays }) => ({
      feature: use.feature,
      version: use.version,
      seats: use.licensed,
      ...(use.advice?.recommended && { recommended: use.advice.recommended }),
      outcomes: [...replays].map(([change, replay]) => {
        const outcome = models.get(rowKey(use))!.outcomeWith(use.licensed + change);
        const { waits, waitedMs } = outcome;
        const longestMs = Math.max(replay.end(this.span.toMs).longestMs, Math.round(waitedMs / (waits || 1)));
        return { ...outcome, change, longestMs: Math.min(longestMs, waitedMs) };
      }),
      assumptions: assumptionsOf(use),
    }));
  }

  #replaysOf(key: string): Iterable<SeatReplay> {
    return this.#pools.get(this.#successors.get(key) ?? key)?.replays.values() ?? [];
  }

  #wished(request: Wish & { readonly version?: string }, atMs: number, add: (replay: SeatReplay, wish: Wish) => void) {
    const { feature, version, user, host, count } = request;
    const { pool, terms } = this.#gauges.wanted(feature, version, atMs);
    for (const replay of this.#replaysOf(pool.key)) {
      replay.setPool(atMs, { seats: pool.count.licensed });
      add(replay, { feature, user, host, count: count * terms.price });
    }
  }
}

const isFloating = (use: FeatureUse): use is Counted =>
  ['floating', 'suite', 'tokens'].includes(use.kind) && use.named === undefined && (use.licensed ?? 0) > 0;

function changesOf(
  { licensed, overdraft = 0, advice, sizing }: Counted,
  { more, fewer }: Asked,
  price: number,
): number[] {
  const advised = advice?.change && sizing ? [advice.change, sizing.needed - overdraft - licensed] : [];
  const usual = [...defaultSteps.flatMap((step) => [step * price, -step * price]), ...advised];
  const asked = [more ?? 0, -Math.min(fewer ?? 0, licensed)];
  const changes = (more ?? fewer) === undefined ? usual.filter((change) => licensed + change > 0) : asked;
  return [...new Set([0, ...changes])].sort((a, b) => a - b);
}

function assumptionsOf({ kind, licensed, counts, overdraft }: Counted): string[] {
  const seats = `${unitOf(kind)}s`;
  return [
    `Checkouts are assumed to start and end at their recorded times. With fewer ${seats}, real waits would be longer, because delayed work also finishes later.`,
    `A denied checkout has no recorded duration. The estimate assumes that it would have lasted as long as other checkouts. Retries from the same host count as one request.`,
    `The usage record does not include people who did not attempt a checkout because they knew that no ${seats} were free.`,
    ...(overdraft === undefined
      ? []
      : [`Each estimate allows for an overdraft of ${overdraft} in addition to the seat count.`]),
    ...(counts.length > 1
      ? [
          `The licensed count changed in this period. Each estimate assumes a constant count for the whole period. The count at the end of the period was ${countText(licensed, unitOf(kind))}.`,
        ]
      : []),
  ];
}
