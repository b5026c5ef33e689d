import type { Price, PriceList } from '@lic/core';
import type { Advice, FeatureUse, Usage } from '@lic/protocol/api';
import { lastDayBefore } from '../figures/expiries.ts';
import { entryOf } from '../records/seat-records.ts';
import { withPrices } from '../tracking/price-history.ts';
import { centsPerMonth, costsOf, pricedCount, priceLookup } from './costs.ts';
import { licensedSpans } from './licensed-spans.ts';
import type { PricedPast } from './priced-past.ts';
import { type Evidence, isUnused, type Recommendation, recommend } from './recommend.ts';

type Advised = Omit<FeatureUse, 'advice'> & { readonly advice: Omit<Advice, 'rank'> };

const [hourMs, dayMs] = [3_600_000, 86_400_000];
/** An order takes time, so a renewal is advised this long before the expiry. */
const renewalMs = 90 * dayMs;

/**
 * Adds advice to each feature of a summary, and puts the earliest decisions first. With prices, it also adds costs.
 *
 * @param usage Must have all rows, and everybody's use.
 * @param pricing With a report's `pricedPast`, costs use the prices of each time, and advice uses the newest. A list of
 * prices applies to the whole period.
 */
export function advise(usage: Usage, pricing?: PricedPast | PriceList): Usage {
  const past = pricing !== undefined && 'currency' in pricing ? throughout(pricing) : pricing;
  const costs = past && costsOf(usage, past);
  // All amounts of a summary are in the currency of its costs.
  const prices = past?.prices?.currency === costs?.currency ? past?.prices : undefined;
  const priceFor = priceLookup(prices);
  const evidenceOf = evidenceIn(usage);
  const features = usage.features
    .map((use): Advised => {
      const evidence = evidenceOf(use);
      const recommendation = recommend(use, evidence);
      const priced = { ...recommendation, ...priceOfChange(use, recommendation, priceFor(use)) };
      const dated = decisionOf(use, recommendation, Date.parse(usage.to ?? '') || 0);
      return { ...use, advice: { ...priced, ...dated, evidenceDays: evidence.days, ...gainOf(use, priced, evidence) } };
    })
    .map(urgencyOf)
    .sort(byUrgency)
    .map(({ use }, rank) => ({ ...use, advice: { ...use.advice, rank } }));
  return { ...usage, features, ...(costs && { costs }) };
}

function throughout(prices: PriceList): PricedPast {
  return { prices, history: withPrices([], prices, 0) };
}

function evidenceIn({ features, denials, to }: Usage): (use: FeatureUse) => Evidence {
  const versions = new Map<string, FeatureUse[]>();
  const served = new Map<string, string[]>();
  for (const use of features)
    if (use.pool !== undefined) entryOf(served, use.pool.feature, () => []).push(use.feature);
    else if (use.licensed !== 0) entryOf(versions, use.feature, () => []).push(use);
  const codes = new Map<string, string[]>();
  for (const { feature, code, cause } of denials)
    if (cause === 'capacity') entryOf(codes, feature, () => []).push(code);
  return (use) => {
    const others = (versions.get(use.feature) ?? []).filter(({ version }) => version !== use.version);
    const all = [use.feature, ...(served.get(use.feature) ?? [])].flatMap((feature) => codes.get(feature) ?? []);
    const licensedMs =
      licensedSpans(use, Date.parse(to ?? '')).reduce((sum, { fromMs, toMs }) => sum + toMs - fromMs, 0) || 0;
    return {
      licensedMs,
      days: Math.round(licensedMs / dayMs),
      otherVersion: others.sort((a, b) => b.users - a.users)[0],
      isOnlyReserved: all.includes('RESERVED') && all.every((code) => code === 'RESERVED' || code === 'WAIT_OVER'),
    };
  };
}

function priceOfChange(use: FeatureUse, { recommended }: Recommendation, price: Price | undefined) {
  if (price === undefined || price.per === 'unit' || recommended === null) return {};
  const due = (count: number | null) => (count === 0 ? 0 : pricedCount(use, count));
  const centsPerYear = Math.round(12 * centsPerMonth(price) * (due(recommended) - due(use.licensed)));
  return centsPerYear === 0 ? {} : { centsPerYear };
}

/** A purchase is due immediately. Anything else is decided when the feature expires. */
function decisionOf(
  use: FeatureUse,
  { action, reason }: Recommendation,
  toMs: number,
): Pick<Advice, 'decision' | 'due'> {
  if (reason === 'COVERED' || reason === 'LAPSED') return { decision: action };
  const { expires } = use;
  const isExpiring = expires !== undefined && Date.parse(expires) < toMs + renewalMs;
  const renews = reason === 'LAPSED_WANTED' || (isExpiring && !isUnused(use));
  const [due] = [expires ?? [], action === 'buy' ? lastDayBefore(toMs) : []].flat().sort();
  return { decision: renews ? 'renew' : action, ...(due !== undefined && { due }) };
}

function gainOf(
  { sizing }: FeatureUse,
  { action, centsPerYear = 0 }: Pick<Advice, 'action' | 'centsPerYear'>,
  { licensedMs }: Evidence,
): Pick<Advice, 'gain'> {
  if (sizing === undefined || (action !== 'buy' && action !== 'reduce')) return {};
  const { present, proposed } = sizing;
  const [people, waitedMs] = [present.people - proposed.people, present.waitedMs - proposed.waitedMs];
  const centsInPeriod = (centsPerYear * licensedMs) / (365 * dayMs);
  return {
    gain: {
      people,
      waitedMs,
      ...(centsPerYear * people > 0 && { centsPerPerson: Math.round(centsPerYear / people) }),
      ...(centsPerYear * waitedMs > 0 && { centsPerHour: Math.round((centsInPeriod * hourMs) / waitedMs) }),
    },
  };
}

/** What to cancel, what to buy, what else needs a look, what to reduce, and the rest. */
function bandOf(use: Advised): number {
  const { action, reason } = use.advice;
  if (action === 'cancel') return 0;
  if (action === 'buy' || reason === 'NAMED_SHORT') return 1;
  if (use.peopleShort > 0 || (isUnused(use) && use.licensed !== 0)) return 2;
  return action === 'reduce' ? 3 : action === 'keep' ? 4 : 5;
}

/** A feature with its sort keys. */
interface Urgency extends Record<'dueMs' | 'band' | 'stake', number> {
  readonly use: Advised;
}

const urgencyOf = (use: Advised): Urgency => ({
  use,
  dueMs: Date.parse(use.advice.due ?? '') || Number.MAX_SAFE_INTEGER,
  band: bandOf(use),
  stake: Math.abs(use.advice.centsPerYear ?? 0),
});

const byUrgency = (a: Urgency, b: Urgency): number =>
  a.dueMs - b.dueMs ||
  a.band - b.band ||
  b.use.peopleShort - a.use.peopleShort ||
  b.stake - a.stake ||
  a.use.feature.localeCompare(b.use.feature) ||
  a.use.version.localeCompare(b.use.version);
