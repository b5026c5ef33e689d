import { refusal } from '../../causes/cause.ts';
import { dayOf } from '../../input/calendar.ts';
import type { Holding } from '../../journal/entries.ts';
import { concern, concernsOf, type FeatureRemark } from '../concern.ts';
import type { Editions } from '../editions.ts';
import { periodOf, sumPeriods } from '../periods.ts';
import { worseTerms } from '../pools/best-terms.ts';
import type { Account } from './account.ts';
import { featuresOf, isPermanent, quantitiesOf, selected } from './holding.ts';

/** Gives the selected holdings today's editions. */
export function update(account: Account): void {
  const { order, holdings, editions, today, concerns } = account;
  if (order.only !== undefined && !holdings.some(({ product }) => product === order.only))
    throw refusal({ code: 'updateOfUnowned', product: order.only });
  const chosen = selected(holdings, order.seats, editions).filter(({ product }) => product === (order.only ?? product));
  if (chosen.length === 0 && order.seats !== undefined && order.add === undefined)
    throw refusal({ code: 'updateOfNoSeats', seats: order.seats });
  const current = new Map(
    [...new Set(chosen.map(({ product }) => product))].map((one) => [one, editions.current(one)]),
  );
  const updated = (one: Holding): Holding => ({ ...one, edition: current.get(one.product) ?? one.edition });
  const changed = chosen.filter((one) => updated(one).edition !== one.edition && dayOf(one.until) >= today);
  const permanent = changed.filter((one) => isPermanent(one));
  const hasRented = holdings.some((one) => !isPermanent(one)) || (order.for ?? 'permanent') !== 'permanent';
  if (order.seats === undefined && permanent.length > 0 && hasRented)
    concerns.push(concern('ambiguous', { code: 'updatesPermanentToo', quantities: [...quantitiesOf(permanent)] }));
  concerns.push(
    ...concernsOf(
      'loss',
      changed.flatMap((one) => lostTerms(one, updated(one), editions)),
    ),
  );
  const own = chosen.filter(({ isPeriod }) => isPeriod !== true);
  buyNewStocks(account, own, current);
  account.holdings = holdings.map((one) => (chosen.includes(one) ? updated(one) : one));
}

export function lostTerms(before: Holding, after: Holding, editions: Editions): FeatureRemark[] {
  const features = new Map(featuresOf(after, editions).map((one) => [one.name, one]));
  return featuresOf(before, editions).flatMap((old): FeatureRemark[] => {
    const fields = worseTerms(old, features.get(old.name) ?? old).filter(
      (field) => field !== 'graceDays' || before.until !== undefined,
    );
    if (fields.length === 0) return [];
    return [{ feature: old.name, cause: { code: 'worseTerms', product: before.product, terms: fields } }];
  });
}

/** Adds the units of each feature metered `once` that an update brings to some seats, once for all their periods. */
function buyNewStocks(account: Account, chosen: readonly Holding[], current: ReadonlyMap<string, string | undefined>) {
  const { order, editions, today, stocks } = account;
  // An update by 0.4.0 gave seats such a feature without beginning its stock.
  const hasUnits = ({ edition }: Holding, name: string): boolean =>
    stocks.find(name) !== undefined &&
    editions.definition(edition).features.some((one) => one.name === name && one.metered === 'once');
  const purchases = [...current].flatMap(([product, edition]) => {
    const held = chosen.filter((one) => one.product === product && (one.renews || dayOf(one.until) >= today));
    const features = edition === undefined ? [] : editions.definition(edition).features;
    return features
      .filter(({ metered }) => metered === 'once')
      .map((feature) => ({
        feature,
        product,
        periods: held.filter((one) => !hasUnits(one, feature.name)).map(periodOf),
      }));
  });
  for (const { feature, product, periods } of purchases) {
    // A subscription that has ended counts with the seats that a renewal brings back.
    const ended = periods.reduce((sum, { last, amount }) => (last < today ? sum + amount : sum), 0);
    const returning = { first: today, last: today, amount: Math.min(ended, order.products?.[product] ?? ended) };
    const sums = sumPeriods([...periods, returning]).filter(({ last }) => last >= today);
    stocks.buy([feature], Math.max(0, ...sums.map(({ amount }) => amount)), Math.max(today, sums[0]?.first ?? today));
  }
}
