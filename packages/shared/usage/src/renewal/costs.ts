import type { Price, PriceList } from '@lic/core';
import { priceOf } from '@lic/core/internal/policy';
import type { FeatureUse, Usage } from '@lic/protocol/api';
import type { Costs } from '@lic/protocol/internal/api';
import { Zone } from '../figures/zone.ts';
import { entryOf } from '../records/seat-records.ts';
import type { TimeSpan } from '../records/selection.ts';
import { apportion } from './apportion.ts';
import { licensedSpans } from './licensed-spans.ts';
import { type PricedSpan, PriceTimeline } from './price-timeline.ts';
import type { DatedUnits, PricedPast } from './priced-past.ts';
import { isUnused } from './recommend.ts';

/** Returns a function that finds the price of a feature, if it is one that applies to its kind. */
export function priceLookup(prices: PriceList | undefined): (use: FeatureUse) => Price | undefined {
  const byFeature = new Map<string, Price[]>();
  for (const price of prices?.features ?? []) entryOf(byFeature, price.feature, () => []).push(price);
  return (use) => {
    const price = use.kind === 'covered' ? undefined : priceOf({ features: byFeature.get(use.feature) ?? [] }, use);
    return price?.per === 'unit' && use.kind !== 'metered' ? undefined : price;
  };
}

/** How many times the price of a month or year is due for a licensed count. */
export const pricedCount = ({ kind }: FeatureUse, count: number | null): number =>
  count === null || kind === 'metered' ? 1 : count;

export const centsPerMonth = ({ amount, per }: Pick<Price, 'amount' | 'per'>): number =>
  (100 * amount) / (per === 'year' ? 12 : 1);

/**
 * The costs of a summary that has all rows, at the prices of each time. Seats above the peak are unused, and the rest is
 * split by seat hours or units. Each feature is rounded once, and then split into whole cents. Undefined if there are no
 * prices.
 */
export function costsOf(usage: Usage, past: PricedPast): Costs | undefined {
  const period = { fromMs: Date.parse(usage.from ?? ''), toMs: Date.parse(usage.to ?? '') };
  const timeline = new PriceTimeline(past.history, period.toMs, past.lostPrices);
  const months = monthsOf(period, new Zone(usage.zone));
  const own = usage.features.filter(({ kind }) => kind !== 'covered').map((use) => ({ use, prices: timeline.of(use) }));
  const isInPeriod = ({ fromMs, toMs }: TimeSpan) => !(toMs <= period.fromMs || fromMs > period.toMs);
  // If the price of the period's start is lost, the cost of the rest would pass for the whole.
  const priced = own
    .filter(({ prices }) => prices.some(isInPeriod) && !(prices[0]!.fromMs > period.fromMs))
    .map(({ use, prices }) => ({
      use,
      ofTime: timeCost(use, prices, { months, toMs: period.toMs }),
      charges: chargesOf(
        past.unitsOf?.(use) ?? [{ atMs: 0, units: use.units?.used ?? 0, project: '', groups: [] }],
        prices,
      ),
    }));
  const currency = timeline.currency ?? past.prices?.currency;
  if (currency === undefined || (priced.length === 0 && past.prices === undefined)) return undefined;
  const selectedPart = selectedPartsIn(usage);
  const features = priced.map(({ use: { feature, version }, ofTime, charges }) => {
    const ofUnits = Math.round(Math.max(0, sum(charges.map(({ cents }) => cents))));
    return selectedPart({ feature, version, cents: ofTime.cents + ofUnits, unusedCents: ofTime.unusedCents });
  });
  const used = new Map<string, number>();
  for (const { feature, cents, unusedCents } of features)
    used.set(feature, (used.get(feature) ?? 0) + cents - unusedCents);
  const paidByTime = new Set(priced.flatMap(({ use, ofTime }) => (ofTime.cents > 0 ? use.feature : [])));
  const paidByUnit = priced.filter(({ use }) => past.unitsOf !== undefined && !paidByTime.has(use.feature));
  const payers = <Row extends Share>(rows: readonly Row[], nameOf: (row: Row) => string, namesOf: NamesOf) =>
    payersOf(used, new Map([...weightsByUse(rows, nameOf), ...weightsByCharge(paidByUnit, namesOf)]));
  const hasPrice = new Set(priced.map(({ use }) => use));
  return {
    currency,
    cents: sum(features.map(({ cents }) => cents)),
    unusedCents: sum(features.map(({ unusedCents }) => unusedCents)),
    features: features.sort(byCents),
    groups: payers(
      usage.groups,
      ({ group }) => group,
      ({ groups }) => (groups.length === 0 ? [''] : groups),
    ),
    projects: payers(
      usage.projects,
      ({ project }) => project,
      ({ project }) => [project],
    ),
    unpriced: own
      .filter(({ use }) => !hasPrice.has(use))
      .map(({ use: { feature, version } }) => ({ feature, version })),
  };
}

/** The cost of the time for which a feature was licensed. */
function timeCost(
  use: FeatureUse,
  prices: readonly PricedSpan[],
  period: { readonly months: readonly TimeSpan[]; readonly toMs: number },
): Pick<Costs, 'cents' | 'unusedCents'> {
  const { named, peak } = use;
  const needed = isUnused(use) ? 0 : Math.max(1, peak, named === undefined ? 0 : named.owners - named.idle);
  const parts = licensedSpans(use, period.toMs).flatMap((licensed) =>
    prices
      .filter(({ price }) => price.per !== 'unit')
      .map(({ fromMs, toMs, price }) => {
        const span = { fromMs: Math.max(fromMs, licensed.fromMs), toMs: Math.min(toMs, licensed.toMs) };
        return { count: pricedCount(use, licensed.count), cents: monthsIn(span, period.months) * centsPerMonth(price) };
      }),
  );
  const centsAbove = (floor: number) =>
    Math.round(sum(parts.map(({ count, cents }) => Math.max(0, count - floor) * cents)));
  return { cents: centsAbove(0), unusedCents: centsAbove(needed) };
}

/** Units with their cost. */
type Charge = DatedUnits & { readonly cents: number };

function chargesOf(all: Iterable<DatedUnits>, prices: readonly PricedSpan[]): readonly Charge[] {
  if (!prices.some(({ price }) => price.per === 'unit')) return [];
  return [...all].flatMap((dated) => {
    const price = prices.find(({ fromMs, toMs }) => fromMs <= dated.atMs && dated.atMs < toMs)?.price;
    return price?.per === 'unit' ? { ...dated, cents: 100 * price.amount * dated.units } : [];
  });
}

/** A summary of some features of a suite or token pool has only their share of its cost. */
function selectedPartsIn({
  features,
  projects,
}: Usage): (cost: Costs['features'][number]) => Costs['features'][number] {
  const pools = new Set(features.map(({ pool }) => pool?.feature));
  const wholeMs = seatMsBy(features, (use) => (use.pool ? '' : use.feature));
  const selectedMs = seatMsBy(projects, ({ feature, pool = feature }) => pool);
  return (cost) => {
    const share = (selectedMs.get(cost.feature) ?? 0) / (wholeMs.get(cost.feature) ?? 0);
    // The shares are rounded to milliseconds.
    if (!(pools.has(cost.feature) && share < 0.9999)) return cost;
    return { ...cost, cents: Math.round(share * (cost.cents - cost.unusedCents)), unusedCents: 0 };
  };
}

function seatMsBy<Row extends { readonly seatMs: number }>(
  rows: readonly Row[],
  keyOf: (row: Row) => string,
): ReadonlyMap<string, number> {
  const sums = new Map<string, number>();
  for (const row of rows) sums.set(keyOf(row), (sums.get(keyOf(row)) ?? 0) + row.seatMs);
  return sums;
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

/** The weight of each payer, by feature. */
type Weights = ReadonlyMap<string, ReadonlyMap<string, number>>;
type NamesOf = (charge: Charge) => readonly string[];

function weightsByUse<Row extends Share>(rows: readonly Row[], nameOf: (row: Row) => string): Weights {
  const byPool = new Map<string, Map<string, number>>();
  for (const row of rows) {
    const weights = entryOf(byPool, row.pool ?? row.feature, () => new Map<string, number>());
    // A grant that lasted no time still says who needed the seat.
    const weight = Math.max(0, row.units ?? 0) + (row.seatMs || Math.sign(row.grants));
    weights.set(nameOf(row), (weights.get(nameOf(row)) ?? 0) + weight);
  }
  return byPool;
}

/** Each payer pays for its own units at their price. */
function weightsByCharge(all: readonly { use: FeatureUse; charges: readonly Charge[] }[], namesOf: NamesOf): Weights {
  const byPool = new Map<string, Map<string, number>>();
  for (const { use, charges } of all)
    for (const charge of charges) {
      const weights = entryOf(byPool, use.feature, () => new Map<string, number>());
      const names = namesOf(charge);
      for (const name of names) weights.set(name, (weights.get(name) ?? 0) + charge.cents / names.length);
    }
  return byPool;
}

function payersOf(used: ReadonlyMap<string, number>, byPool: Weights): Costs['groups'] {
  const payers = new Map<string, Costs['groups'][number]>();
  for (const [feature, total] of used) {
    if (total === 0) continue;
    const known = [...(byPool.get(feature) ?? [])]
      .filter(([, weight]) => weight > 0)
      .sort(([a], [b]) => (a < b ? -1 : 1));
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
