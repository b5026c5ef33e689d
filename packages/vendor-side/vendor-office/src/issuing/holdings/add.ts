import { refusal } from '../../causes/cause.ts';
import { type Day, dateOf, dayOf } from '../../input/calendar.ts';
import type { Holding } from '../../journal/entries.ts';
import { type Concern, concern } from '../concern.ts';
import { type Account, editionFor, endOf, holdingOf, startOf } from './account.ts';
import { isPermanent, lastGraceDay } from './holding.ts';

/** Adds seats for a term. If the customer has no subscription, seats with an end begin one. */
export function add(account: Account, quantities: Readonly<Record<string, number>>, term: string): void {
  const { editions, today, stocks } = account;
  const first = startOf(account);
  const last = endOf(first, term, today);
  const renewing = account.holdings.find(({ renews, isPeriod }) => renews && isPeriod !== true);
  const isFirst = renewing === undefined && account.subscription === undefined;
  const renews = last !== Infinity && (isFirst || last === dayOf(renewing?.until));
  const kind = { renews, ...(!renews && last !== Infinity && { ownEnd: dateOf(last) }) };
  for (const [product, amount] of Object.entries(quantities)) {
    const edition = editionFor(account, product, last);
    if (amount === 0) continue;
    account.holdings = [...account.holdings, holdingOf({ product, edition, ...kind }, { first, last, amount })];
    stocks.buy(editions.definition(edition).features, amount, first);
  }
}

/**
 * The term of an add-on that names none: it ends with the license. Beside permanent seats, a subscription that has
 * ended by then sets no end.
 *
 * @param reduced The holdings that the same order has reduced, as they were. An add-on may replace all of them.
 */
export function commonTerm(account: Account, reduced: readonly Holding[]): string {
  const { order, today, concerns } = account;
  const holdings = [...account.holdings, ...reduced];
  const end = order.renew === 'permanent' ? undefined : holdings.find(({ renews }) => renews)?.until;
  const first: Day = Math.max(startOf(account), today);
  const hasPermanent = holdings.some(({ until }) => until === undefined);
  if (end !== undefined && dayOf(end) < first) {
    if (!hasPermanent) throw refusal({ code: 'addOnAfterEnd', until: end });
    concerns.push(...doubtsAfterSubscription(account, holdings, first));
    return 'permanent';
  }
  if (end === undefined && !hasPermanent) throw refusal({ code: 'noCommonEnd' });
  const rented = holdings.filter((one) => !isPermanent(one) && dayOf(one.until) >= today);
  const others = hasPermanent
    ? ['permanent', ...rented.flatMap(({ ownEnd, until }) => ownEnd ?? end ?? until ?? [])]
    : reduced.flatMap(({ ownEnd }) => ownEnd ?? []);
  const terms = [...new Set([end ?? 'permanent', ...others])];
  if (terms.length > 1) concerns.push(concern('ambiguous', { code: 'unclearTerm', until: end, terms }));
  return end ?? 'permanent';
}

/** The clerk may mean rented seats if another rental is running, or if the subscription can be renewed without a gap. */
function doubtsAfterSubscription({ editions, today }: Account, holdings: readonly Holding[], first: Day): Concern[] {
  const rented = holdings.filter((one) => !isPermanent(one));
  const isLapsed = rented.every((one) => !one.renews || lastGraceDay(one, editions) < today);
  const ends = rented.flatMap(({ until }) => (until !== undefined && dayOf(until) >= first ? until : []));
  if (isLapsed && ends.length === 0) return [];
  const terms = ['permanent', ...new Set(ends.length > 0 ? ends : ['1y'])];
  return [concern('ambiguous', { code: 'unclearTerm', until: undefined, terms })];
}
