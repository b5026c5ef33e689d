import type { Price, PriceList } from '@lic/core';
import { priceOf } from '@lic/core/internal';
import type { FeatureUse, Usage } from '@lic/protocol/api';
import type { Costs } from '@lic/protocol/internal/api';
import { Zone } from '../figures/zone.ts';
import { entryOf } from '../records/seat-records.ts';
import type { TimeSpan } from '../records/selection.ts';
import { apportion } from './apportion.ts';
import { licensedSpans } from './licensed-spans.ts';
import { isUnused } from './recommend.ts';

/** The price of a feature, if it is one that applies to its kind. */
export function priceFor(prices: PriceList | undefined, use: FeatureUse): Price | undefined {
  const price = prices === undefined || use.kind === 'covered' ? undefined : priceOf(prices, use);
  return price?.per === 'unit' && use.kind !== 'metered' ? undefined : price;
}

/** How many times the price of a month or year is due for a licensed count. */
export const pricedCount = ({ kind }: FeatureUse, count: number | null): number =>
  count === null || kind === 'metered' ? 1 : count;

export const centsPerMonth = ({ amount, per }: Price): number => (100 * amount) / (per === 'year' ? 12 : 1);

/**
 * The costs of a summary that has all rows. Seats above the peak are unused, and the rest is split by seat hours or
 * units. Each feature is rounded once, and then split into whole cents.
 */
export function costsOf(usage: Usage, prices: PriceList): Costs {
  const span = { fromMs: Date.parse(usage.from ?? ''), toMs: Date.parse(usage.to ?? '') };
  const months = monthsOf(span, new Zone(usage.zone));
  const own = usage.features.filter(({ kind }) => kind !== 'covered');
  const features = own.flatMap((use) => {
    const price = priceFor(prices, use);
    return price === undefined ? [] : [selectedPart(costOf(use, price, { months, toMs: span.toMs }), usage)];
  });
  const used = new Map<string, number>();
  for (const { feature, cents, unusedCents } of features)
    used.set(feature, (used.get(feature) ?? 0) + cents - unusedCents);
  return {
    currency: prices.currency,
    cents: sum(features.map(({ cents }) => cents)),
    unusedCents: sum(features.map(({ unusedCents }) => unusedCents)),
    features: features.sort(byCents),
    groups: payersOf(used, usage.groups, ({ group }) => group),
    projects: payersOf(used, usage.projects, ({ project }) => project),
    unpriced: own.filter((use) => !priceFor(prices, use)).map(({ feature, version }) => ({ feature, version })),
  };
}

function costOf(
  use: FeatureUse,
  price: Price,
  period: { readonly months: readonly TimeSpan[]; readonly toMs: number },
) {
  const { feature, version, named, units, peak } = use;
  if (price.per === 'unit')
    return { feature, version, cents: Math.round(100 * price.amount * Math.max(0, units?.used ?? 0)), unusedCents: 0 };
  const needed = isUnused(use) ? 0 : Math.max(1, peak, named === undefined ? 0 : named.owners - named.idle);
  const centsAbove = (floor: number) =>
    Math.round(
      sum(
        licensedSpans(use, period.toMs).map(
          (span) =>
            Math.max(0, pricedCount(use, span.count) - floor) * monthsIn(span, period.months) * centsPerMonth(price),
        ),
      ),
    );
  return { feature, version, cents: centsAbove(0), unusedCents: centsAbove(needed) };
}

/** A summary of some features of a suite or token pool has only their share of its cost. */
function selectedPart(cost: Costs['features'][number], { features, projects }: Usage): Costs['features'][number] {
  if (!features.some(({ pool }) => pool?.feature === cost.feature)) return cost;
  const isOfPool = ({ feature, pool = feature }: Share) => pool === cost.feature;
  const wholeMs = sum(features.filter((use) => !use.pool && use.feature === cost.feature).map(({ seatMs }) => seatMs));
  const share = sum(projects.filter(isOfPool).map(({ seatMs }) => seatMs)) / wholeMs;
  // The shares are rounded to milliseconds.
  if (!(share < 0.9999)) return cost;
  return { ...cost, cents: Math.round(share * (cost.cents - cost.unusedCents)), unusedCents: 0 };
}

/** The calendar months that a period touches. */
function monthsOf({ fromMs, toMs }: TimeSpan, zone: Zone): TimeSpan[] {
  const months: TimeSpan[] = [];
  for (let atMs = fromMs; atMs < toMs; atMs = months.at(-1)!.toMs) {
    const first = `${zone.at(atMs).day.slice(0, 'YYYY-MM-'.length)}01`;
    const next = new Date(first);
    next.setUTCMonth(next.getUTCMonth() + 1);
    months.push({ fromMs: zone.startMs(first), toMs: zone.startMs(next.toISOString().slice(0, first.length)) });
  }
  return months;
}

/** Each calendar month counts as 1, however many days it has. */
const monthsIn = (span: TimeSpan, months: readonly TimeSpan[]): number =>
  sum(
    months.map(
      ({ fromMs, toMs }) => Math.max(0, Math.min(toMs, span.toMs) - Math.max(fromMs, span.fromMs)) / (toMs - fromMs),
    ),
  );

type Share = Pick<Usage['projects'][number], 'feature' | 'pool' | 'seatMs' | 'units' | 'grants'>;

function payersOf<Row extends Share>(
  used: ReadonlyMap<string, number>,
  rows: readonly Row[],
  nameOf: (row: Row) => string,
): Costs['groups'] {
  const byPool = new Map<string, Map<string, number>>();
  for (const row of rows) {
    const weights = entryOf(byPool, row.pool ?? row.feature, () => new Map<string, number>());
    // A grant that lasted no time still says who needed the seat.
    const weight = Math.max(0, row.units ?? 0) + (row.seatMs || Math.sign(row.grants));
    if (weight > 0) weights.set(nameOf(row), (weights.get(nameOf(row)) ?? 0) + weight);
  }
  const payers = new Map<string, Costs['groups'][number]>();
  for (const [feature, total] of used) {
    if (total === 0) continue;
    const known = [...(byPool.get(feature) ?? [])].sort(([a], [b]) => (a < b ? -1 : 1));
    const weights = known.length > 0 ? known : [['', 1] as const];
    const parts = apportion(
      total,
      weights.map(([, weight]) => weight),
    );
    for (const [at, [name]] of weights.entries()) {
      const payer = entryOf(payers, name, () => ({ name, cents: 0, features: [] }));
      payer.cents += parts[at]!;
      payer.features.push({ feature, cents: parts[at]! });
    }
  }
  return [...payers.values()].map((payer) => ({ ...payer, features: payer.features.sort(byCents) })).sort(byCents);
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, one) => total + one, 0);
const byCents = (a: { readonly cents: number }, b: { readonly cents: number }): number => b.cents - a.cents;
