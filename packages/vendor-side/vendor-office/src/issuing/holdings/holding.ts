import { type Day, dateOf, dayOf } from '../../input/calendar.ts';
import type { ProductFeature } from '../../input/catalog.ts';
import type { Order } from '../../input/order.ts';
import type { Holding } from '../../journal/entries.ts';
import type { Editions } from '../editions.ts';

/** The product definitions and the date that are needed to interpret holdings. */
export interface HoldingContext {
  readonly editions: Editions;
  readonly today: Day;
}

/** Whether seats were sold without an end. A reduction may have given them one since. */
export function isPermanent({ until, maintenance }: Holding): boolean {
  return until === undefined || maintenance !== undefined;
}

/** The value of `--seats` for a holding: `permanent`, `subscription`, or an add-on's own end. */
export function termOf(holding: Holding): string {
  return isPermanent(holding) ? 'permanent' : (holding.ownEnd ?? 'subscription');
}

/** The last day on which a holding grants anything. */
export function lastGraceDay({ until, edition }: Holding, editions: Editions): Day {
  return dayOf(until) + editions.graceDays(edition);
}

/** Whether a holding still grants anything, or can be renewed. */
export function isHeld(holding: Holding, { editions, today }: HoldingContext): boolean {
  return holding.renews || lastGraceDay(holding, editions) >= today;
}

/**
 * Drops the holdings that have ended. A renewed period stays while another product's seats of its features are in
 * their grace period. Otherwise its renewal would seem to continue those seats, and they would lose that period.
 */
export function withoutEnded(holdings: readonly Holding[], { editions, today }: HoldingContext): Holding[] {
  const lasting = new Set(holdings.filter((one) => isHeld(one, { editions, today })));
  const namesOf = (one: Holding) => featuresOf(one, editions).map(({ name }) => name);
  const inGrace = new Set([...lasting].filter(({ until }) => dayOf(until) < today).flatMap(namesOf));
  const isRenewed = (old: Holding): boolean =>
    termOf(old) === 'subscription' &&
    [...lasting].some(({ product, from }) => product === old.product && dayOf(from) === dayOf(old.until) + 1);
  return holdings.filter(
    (one) => lasting.has(one) || (isRenewed(one) && namesOf(one).some((name) => inGrace.has(name))),
  );
}

/** The features of a holding's edition, with the maintenance that was sold for it. */
export function featuresOf({ edition, maintenance }: Holding, editions: Editions): readonly ProductFeature[] {
  const { features } = editions.definition(edition);
  if (maintenance === undefined) return features;
  return features.map((feature) => {
    const supportedUntil = maintenance[feature.name];
    return typeof supportedUntil === 'string' ? { ...feature, supportedUntil } : feature;
  });
}

/** The days on which the maintenance of a permanent holding's features ends. Usually they are the same. */
export function maintenanceDays(holding: Holding, editions: Editions): Day[] {
  if (!isPermanent(holding)) return [];
  return featuresOf(holding, editions).flatMap(({ supportedUntil: end }) => (end === undefined ? [] : dayOf(end)));
}

/** The latest of some dates. Null if there is none. */
export function latest(dates: readonly (string | null | undefined)[]): string | null {
  return dates.reduce<string | null>(
    (last, date) => (typeof date === 'string' && date > (last ?? '') ? date : last),
    null,
  );
}

/** The holdings that `--seats` selects. */
export function selected(holdings: readonly Holding[], seats: Order['seats'], editions: Editions): readonly Holding[] {
  if (seats === undefined || seats === 'all') return holdings;
  if (seats === 'rented') return holdings.filter((one) => !isPermanent(one));
  const named = holdings.filter((one) => termOf(one) === seats);
  if (named.length > 0) return named;
  const subscription = holdings.filter((one) => termOf(one) === 'subscription');
  if (subscription.some(({ until }) => until === seats)) return subscription;
  return holdings.filter((one) => maintenanceDays(one, editions).includes(dayOf(seats)));
}

/** The quantity of each product. */
export function quantitiesOf(holdings: readonly Holding[]): Map<string, number> {
  const quantities = new Map<string, number>();
  for (const { product, quantity } of holdings) quantities.set(product, (quantities.get(product) ?? 0) + quantity);
  return quantities;
}

/** The latest last day of maintenance of each permanent feature that has one: as it was sold, or as in the catalog. */
export function maintenanceDates(holdings: readonly Holding[], editions: Editions): Record<string, string> {
  const ends = new Map<string, Day>();
  for (const holding of holdings.filter(({ until }) => until === undefined))
    for (const { name, supportedUntil } of featuresOf(holding, editions))
      if (supportedUntil !== undefined) ends.set(name, Math.max(dayOf(supportedUntil), ends.get(name) ?? -Infinity));
  return Object.fromEntries([...ends].map(([name, end]) => [name, dateOf(end)]));
}
