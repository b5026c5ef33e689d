import { refusal } from '../../causes/cause.ts';
import { type Day, dateOf, dayOf, lastDayOf } from '../../input/calendar.ts';
import type { Holding } from '../../journal/entries.ts';
import { concern, concernsOf, type FeatureRemark } from '../concern.ts';
import type { Editions } from '../editions.ts';
import { findStep, hasStep, type Step } from '../steps.ts';
import { type Account, startOf } from './account.ts';
import { featuresOf, latest, maintenanceDays, selected } from './holding.ts';
import { soldMaintenance } from './recorded.ts';

/** What the other parts of an order have done. */
interface Done {
  /** The holdings that were reduced, as they were. */
  readonly reduced: readonly Holding[];
  /** Whether the order sells a first or next period, to which its `products` and `start` then apply. */
  readonly sellsPeriod: boolean;
}

/** Extends the maintenance that an order renews, and gives new permanent seats theirs. Throws `ORDER_INVALID`. */
export function maintain(account: Account, { reduced, sellsPeriod }: Done): void {
  const { order, editions } = account;
  account.holdings = account.holdings.map((one) => fitted(one, editions));
  const term = renewedTerm(account.steps);
  const ordered = term === undefined ? [] : orderedHoldings(account);
  const fresh = account.holdings.filter(({ until, maintenance }) => until === undefined && maintenance === undefined);
  if (order.maintenance !== undefined && ordered.length + fresh.length === 0)
    throw refusal(
      order.seats === undefined
        ? { code: 'maintenanceWithoutPermanent' }
        : { code: 'maintenanceOfNoSeats', seats: order.seats },
    );
  if (term !== undefined) {
    if (!sellsPeriod) checkRenewal(account, ordered);
    if (!extend(account, ordered, term) && !sellsPeriod) throw refusal({ code: 'maintenanceNotExtended' });
  }
  if (fresh.length === 0) return;
  const ownTerm = ordered.length === 0 ? order.maintenance : undefined;
  const endOf =
    ownTerm === undefined ? sharedEnds(account, reduced) : () => dateOf(lastDayOf(startOf(account), ownTerm));
  account.holdings = account.holdings.map((one) => (fresh.includes(one) ? withEnds(one, editions, endOf) : one));
}

type EndOf = (feature: string, supportedUntil: string | undefined) => string | null;

function withEnds(holding: Holding, editions: Editions, endOf: EndOf): Holding {
  const ends = featuresOf(holding, editions).map(
    ({ name, supportedUntil }) => [name, endOf(name, supportedUntil)] as const,
  );
  return { ...holding, maintenance: Object.fromEntries(ends) };
}

/** Gives the features that a new edition adds the holding's maintenance date, so that they are not unlimited. */
function fitted(holding: Holding, editions: Editions): Holding {
  if (holding.maintenance === undefined) return holding;
  const ends = new Map(Object.entries(holding.maintenance));
  return withEnds(holding, editions, (name) => latest(ends.has(name) ? [ends.get(name)] : [...ends.values()]));
}

/** The term by which existing maintenance is extended. */
function renewedTerm(steps: readonly Step[]): string | undefined {
  const [ordered, renewal] = [findStep(steps, 'maintenance'), findStep(steps, 'renew')];
  if (ordered !== undefined) return ordered.isForAddOn ? undefined : ordered.term;
  return renewal?.extendsMaintenance === true ? renewal.term : findStep(steps, 'renewMaintenance')?.term;
}

/**
 * Selects the holdings whose maintenance the order extends. Seats that cover all releases are selected only by
 * `--maintenance`, and only if the order can mean no others.
 */
function orderedHoldings({ order, holdings, editions }: Account): readonly Holding[] {
  const owned = holdings.filter(
    ({ product, maintenance }) => maintenance !== undefined && order.products?.[product] !== 0,
  );
  const chosen = selected(owned, order.seats, editions);
  const dated = chosen.filter((one) => maintenanceDays(one, editions).length > 0);
  return dated.length > 0 || order.maintenance === undefined ? dated : chosen;
}

/** Refuses options that a renewal of maintenance alone would ignore. */
function checkRenewal(account: Account, ordered: readonly Holding[]): void {
  const { order, holdings, editions } = account;
  for (const [product, quantity] of Object.entries(order.products ?? {}))
    if (quantity > 0 || !holdings.some((one) => one.product === product))
      throw refusal({ code: 'maintenanceWithQuantity', product, quantity });
  const ends = ordered.flatMap((one) => maintenanceDays(one, editions));
  if (order.start === undefined || hasStep(account.steps, 'add', 'reduce') || ends.length === 0) return;
  if (!ends.some((end) => isRestarted(account, end)))
    throw refusal({ code: 'maintenanceWithGap', from: dateOf(Math.min(...ends) + 1) });
}

function isRestarted({ order: { start }, today }: Account, end: Day): boolean {
  return start !== undefined && (dayOf(start) === end + 1 || (end < today && dayOf(start) > end));
}

/** Extends the maintenance of the `ordered` holdings. Returns whether any date has changed. */
function extend(account: Account, ordered: readonly Holding[], term: string): boolean {
  const { order, editions, today } = account;
  const limited: FeatureRemark[] = [];
  const fromStart = lastDayOf(startOf(account), term);
  let isExtended = false;
  const endOf: EndOf = (feature, supportedUntil) => {
    if (supportedUntil === undefined) {
      if (order.maintenance === undefined) return null;
      limited.push({ feature, cause: { code: 'releasesLimited', until: dateOf(fromStart) } });
      return dateOf(fromStart);
    }
    const end = dayOf(supportedUntil);
    const last = isRestarted(account, end) ? fromStart : continued(end, term, today);
    isExtended ||= last > end;
    return dateOf(Math.max(last, end));
  };
  account.holdings = account.holdings.map((one) => (ordered.includes(one) ? withEnds(one, editions, endOf) : one));
  account.concerns.push(...concernsOf('loss', limited));
  return isExtended || limited.length > 0;
}

/**
 * The last day of renewed maintenance. A late renewal keeps the anniversary, unless its whole term would be in the
 * past.
 */
function continued(end: Day, term: string, today: Day): Day {
  const last = lastDayOf(end + 1, term);
  return last >= today ? last : lastDayOf(today, term);
}

/** The maintenance end for new seats without their own term: their feature's latest date, or else the customer's. */
function sharedEnds({ steps, holdings, today, concerns }: Account, reduced: readonly Holding[]): EndOf {
  const owned = [...holdings, ...reduced].filter(({ until }) => until === undefined);
  const sold = soldMaintenance(owned);
  const dates = [...new Set(owned.flatMap(({ maintenance = {} }) => Object.values(maintenance)))];
  const common = latest(dates);
  const endedOn = common !== null && dayOf(common) < today ? common : undefined;
  if (dates.length > 1 || endedOn !== undefined)
    concerns.push(concern('ambiguous', { code: 'unclearMaintenance', endedOn, ends: dates }));
  return (feature) => {
    if (sold.has(feature)) return sold.get(feature) ?? null;
    if (endedOn !== undefined && hasStep(steps, 'add'))
      throw refusal({ code: 'addOnAfterMaintenance', until: endedOn });
    return common;
  };
}
