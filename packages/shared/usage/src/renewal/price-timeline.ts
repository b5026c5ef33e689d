import { isPriceOf } from '@lic/core/internal/policy';
import type { FeatureUse } from '@lic/protocol/api';
import { entryOf } from '../records/seat-records.ts';
import type { TimeSpan } from '../records/selection.ts';
import {
  type LostPrices,
  type PriceChange,
  type PriceHistory,
  priceKey,
  startMsOf,
} from '../tracking/price-history.ts';

/** A price, and the time in which it applies. */
export interface PricedSpan extends TimeSpan {
  readonly price: NonNullable<PriceChange['price']>;
}

/** Which price applied when. */
export class PriceTimeline {
  /** The changes that no later one has overridden, by feature, in the order in which they take effect. */
  readonly #changes = new Map<string, PriceChange[]>();
  /** The currency of the prices that took effect last before the end of the period, or else of the first ones. */
  readonly currency: string | undefined;
  /** The time before which a lost policy may have set other prices. */
  readonly #knownSinceMs: number;

  /** Amounts in different currencies can't be added, so those in any other currency are left out. */
  constructor(history: PriceHistory, toMs: number, lost?: LostPrices) {
    this.#knownSinceMs = lost === undefined ? Number.NEGATIVE_INFINITY : (lost.untilMs ?? 0);
    const byKey = new Map<string, PriceChange[]>();
    for (const change of history) {
      const earlier = (byKey.get(priceKey(change)) ?? []).filter((one) => startMsOf(one) < startMsOf(change));
      byKey.set(priceKey(change), [...earlier, change]);
    }
    const all = [...byKey.values()].flat().sort((a, b) => startMsOf(a) - startMsOf(b));
    const priced = all.filter(({ price }) => price !== undefined);
    this.currency = (priced.findLast((change) => !(startMsOf(change) >= toMs)) ?? priced[0])?.price?.currency;
    for (const change of all)
      if ((change.price?.currency ?? this.currency) === this.currency)
        entryOf(this.#changes, change.feature, () => []).push(change);
  }

  /** The prices of a version, in order. The first also applies to earlier use, unless it may have replaced a lost one. */
  of(use: Pick<FeatureUse, 'feature' | 'version' | 'kind'>): readonly PricedSpan[] {
    const changes = (this.#changes.get(use.feature) ?? []).filter((change) => isPriceOf(change, use));
    const current: Record<'version' | 'feature', PriceChange['price']> = { version: undefined, feature: undefined };
    const spans = changes.flatMap((change, at) => {
      current[change.version === undefined ? 'feature' : 'version'] = change.price;
      const next = changes[at + 1];
      const span = { fromMs: startMsOf(change), toMs: next === undefined ? Number.POSITIVE_INFINITY : startMsOf(next) };
      const price = current.version ?? current.feature;
      const applies = price !== undefined && (price.per !== 'unit' || use.kind === 'metered');
      return applies && span.fromMs < span.toMs ? { ...span, price, setAtMs: change.atMs } : [];
    });
    return spans.map(({ setAtMs, ...span }, at) =>
      at === 0 && setAtMs > this.#knownSinceMs ? { ...span, fromMs: Math.min(span.fromMs, this.#knownSinceMs) } : span,
    );
  }
}
