import { refusal } from '../../causes/cause.ts';
import { type Day, dateOf, dayOf } from '../../input/calendar.ts';
import type { Holding } from '../../journal/entries.ts';
import { concern } from '../concern.ts';
import type { Period } from '../periods.ts';
import { type Account, editionFor, endOf, holdingOf } from './account.ts';
import { lastGraceDay, maintenanceDays, quantitiesOf, withoutEnded } from './holding.ts';

/** Adds the subscription's next period. Returns false if the renewal is only for maintenance. */
export function renew(account: Account, term: string): boolean {
  const { order, editions, today } = account;
  const renewing = account.holdings.filter(({ renews, isPeriod }) => renews && isPeriod !== true);
  const quantities = new Map([...quantitiesOf(renewing), ...Object.entries(order.products ?? {})]);
  account.holdings = account.holdings.map((one) => ({ ...one, renews: false }));
  if (renewing.length === 0 || [...quantities.values()].every((quantity) => quantity === 0)) {
    const hasMaintenance = account.holdings.some((one) => maintenanceDays(one, editions).length > 0);
    if (hasMaintenance && term !== 'permanent' && (order.seats ?? 'all') === 'all') return false;
    throw refusal({ code: renewing.length === 0 ? 'nothingToRenew' : 'renewalWithoutProducts' });
  }
  const isLapsed = renewing.every((one) => lastGraceDay(one, editions) < today);
  const first = firstDay(account, dayOf(renewing[0]?.until) + 1, isLapsed);
  const last = endOf(first, term, today);
  if (order.seats === undefined) checkReadings(account, renewing, isLapsed);
  for (const [product, amount] of quantities) renewProduct(account, { product, renewing }, { first, last, amount });
  account.holdings = withoutEnded(account.holdings, account);
  return true;
}

/** The first day of a renewal. It follows the old period without a gap, unless the grace period is over. */
function firstDay({ order, today }: Account, next: Day, isLapsed: boolean): Day {
  if (order.start === undefined) return isLapsed ? today : next;
  const start = dayOf(order.start);
  if (start === next || (isLapsed && start > next)) return start;
  throw refusal({ code: isLapsed ? 'renewalBeforeEnd' : 'renewalWithGap', from: dateOf(next) });
}

function checkReadings(account: Account, renewing: readonly Holding[], isLapsed: boolean): void {
  const { order, holdings, editions, today, concerns } = account;
  const end = renewing[0]?.until;
  const renewed = { quantities: [...quantitiesOf(renewing)], until: end, hasEnded: dayOf(end) < today };
  const maintained = holdings
    .filter(({ product, until }) => until === undefined && order.products?.[product] !== 0)
    .flatMap((one) => maintenanceDays(one, editions));
  if (order.maintenance === undefined && order.renew !== 'permanent' && maintained.some((day) => day !== dayOf(end)))
    concerns.push(concern('ambiguous', { code: 'renewsMaintenanceToo', ...renewed, term: order.renew }));
  const addOns = holdings.filter(({ ownEnd }) => ownEnd !== undefined);
  if (isLapsed && addOns.length > 0)
    concerns.push(concern('ambiguous', { code: 'renewsNoAddOn', ...renewed, addOns: [...quantitiesOf(addOns)] }));
}

/**
 * Adds one product's next period. Seats keep their editions. If the quantity changes, the last edition grows, or the
 * first ones shrink.
 */
function renewProduct(
  account: Account,
  { product, renewing }: { readonly product: string; readonly renewing: readonly Holding[] },
  period: Period,
): void {
  const { editions, stocks, concerns } = account;
  if (period.amount === 0 && account.holdings.some((one) => one.product === product)) return;
  const held = new Map<string, number>();
  for (const { edition, quantity } of renewing.filter((one) => one.product === product))
    held.set(edition, (held.get(edition) ?? 0) + quantity);
  if (held.size === 0) held.set(editionFor(account, product, period.last), 0);
  let change = [...held.values()].reduce((rest, quantity) => rest - quantity, period.amount);
  if (held.size > 1 && change !== 0)
    concerns.push(
      concern('ambiguous', { code: 'unclearRenewedEdition', product, count: held.size, isGrowing: change > 0 }),
    );
  for (const [at, [edition, quantity]] of [...held].entries()) {
    const amount = change < 0 || at === held.size - 1 ? Math.max(0, quantity + change) : quantity;
    change -= amount - quantity;
    if (amount === 0) continue;
    const holding = holdingOf({ product, edition, renews: period.last !== Infinity }, { ...period, amount });
    account.holdings = [...account.holdings, holding];
    stocks.buy(editions.definition(edition).features, amount - quantity, period.first);
  }
}
