import { poolKey } from '@lic/core/internal';
import { dateOf, dayOf } from '../../input/calendar.ts';
import type { ProductFeature } from '../../input/catalog.ts';
import type { Holding, Stock } from '../../journal/entries.ts';
import { featuresOf, type HoldingContext, isPermanent } from '../holdings/holding.ts';
import type { Period } from '../periods.ts';
import { bestTerms } from './best-terms.ts';

/** A feature as it was sold, the holding that provides it, and its seats or units. */
export interface Source {
  readonly feature: ProductFeature;
  readonly holding: Holding;
  readonly seats: Period;
}

/** All seats of one feature and version. Servers need them to have the same terms. */
export interface Pool {
  readonly terms: ProductFeature;
  /** The pool's sources that have not ended, the oldest first. */
  readonly sources: readonly Source[];
  /** The seats of all sources, including those that only another holding's grace period keeps alive. */
  readonly seats: readonly Period[];
  /** The product that supplies the terms that have no best value. */
  readonly product: string;
}

/** What a customer has. `termsOf` is the vendor's choice of {@link Pool.product}. */
interface Owned {
  readonly holdings: readonly Holding[];
  readonly stocks?: readonly Stock[] | undefined;
  readonly termsOf?: string | undefined;
}

/** The pools that have not ended. */
export function poolsOf({ holdings, termsOf, stocks = [] }: Owned, { editions, today }: HoldingContext): Pool[] {
  const pools = new Map<string, Source[]>();
  for (const holding of holdings) {
    const [first, last] = [dayOf(holding.from), dayOf(holding.until)];
    for (const feature of featuresOf(holding, editions)) {
      // All versions of a feature share one stock.
      const key = feature.metered === 'once' ? feature.name : poolKey(feature.name, feature.version);
      const amount = feature.count === 'uncounted' ? Infinity : feature.count * holding.quantity;
      const sources = pools.get(key) ?? [];
      sources.push({ feature, holding, seats: { first, last, amount } });
      pools.set(key, sources);
    }
  }
  return [...pools.values()].flatMap((all) => {
    const sources = all.filter(({ feature, seats }) => seats.last + (feature.graceDays ?? 0) >= today);
    const preferred = sources.findLast(({ holding }) => holding.product === termsOf) ?? defaultSource(sources);
    if (preferred === undefined) return [];
    // A stock keeps its version when the holding that brought it is gone, because a lower one would reset its counter.
    const kept = stocks
      .filter(({ name }) => name === preferred.feature.name && preferred.feature.metered === 'once')
      .map(({ version }) => ({ ...preferred.feature, version }));
    const terms = bestTerms(preferred.feature, [...new Set(sources.map(({ feature }) => feature)), ...kept]);
    const seats = all.map((one) => one.seats);
    return { terms: { ...terms, ...releaseLimit(sources, terms) }, sources, seats, product: preferred.holding.product };
  });
}

/** The source whose terms apply by default: that of the product bought first, unless another one succeeds it. */
function defaultSource(sources: readonly Source[]): Source | undefined {
  const lastStart = Math.max(...sources.map(({ seats }) => seats.first));
  const lasting = sources.filter(({ seats }) => seats.last >= lastStart);
  const products = sources.map(({ holding }) => holding.product);
  lasting.sort((a, b) => products.indexOf(a.holding.product) - products.indexOf(b.holding.product));
  return [...lasting, ...sources].find(({ feature }) => feature.vendorData !== undefined) ?? lasting[0];
}

/**
 * Computes a pool's `supportedUntil`. Rented seats need only the releases until they end, so they don't lift the limit
 * of permanent ones forever.
 */
function releaseLimit(sources: readonly Source[], { graceDays = 0 }: ProductFeature) {
  if (sources.every(({ feature }) => feature.supportedUntil === undefined)) return {};
  const limits = sources.map(
    ({ feature, holding, seats }) =>
      feature.supportedUntil ?? (isPermanent(holding) ? undefined : dateOf(seats.last + graceDays)),
  );
  const supportedUntil = limits.reduce((a, b) => (dayOf(b) > dayOf(a) ? b : a));
  return supportedUntil === undefined ? {} : { supportedUntil };
}
