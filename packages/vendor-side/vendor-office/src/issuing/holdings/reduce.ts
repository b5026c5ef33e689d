import { refusal } from '../../causes/cause.ts';
import { dateOf, dayOf } from '../../input/calendar.ts';
import type { Holding } from '../../journal/entries.ts';
import { concern } from '../concern.ts';
import { layersOf, type Period, periodOf, subtractPeriods } from '../periods.ts';
import { type Account, holdingOf, startOf } from './account.ts';
import { selected, termOf } from './holding.ts';

/**
 * Reduces a product's quantity. It takes permanent seats first, then the subscription's, then those of add-ons. Returns
 * their holdings as they were.
 */
export function reduce(account: Account, product: string, quantity: number): Holding[] {
  const { order, editions, concerns } = account;
  const first = startOf(account);
  const running = account.holdings.filter(
    (one) => one.product === product && one.isPeriod !== true && dayOf(one.until) >= first,
  );
  const held = selected(running, order.seats, editions);
  const terms = [...new Set(['permanent', 'subscription', ...held.map(termOf)])];
  const groups = terms
    .map((term) => ({ term, holdings: held.filter((one) => termOf(one) === term) }))
    .filter(({ holdings }) => holdings.length > 0);
  const taken: { amount: number; term: string }[] = [];
  const reduced: Holding[] = [];
  let rest = quantity;
  let leavesSeats = false;
  for (const { term, holdings } of groups) {
    const most = holdings.reduce((sum, one) => (dayOf(one.from) <= first ? sum + one.quantity : sum), 0);
    const amount = Math.min(rest, most);
    leavesSeats ||= amount < most || most === 0;
    if (amount === 0) continue;
    subtract(account, holdings, { first, last: Infinity, amount });
    rest -= amount;
    reduced.push(...holdings);
    taken.push({ amount, term });
  }
  if (rest > 0)
    throw refusal({
      code: 'reducesTooMany',
      product,
      held: quantity - rest,
      quantity,
      from: dateOf(first),
      seats: order.seats,
    });
  if (groups.length > 1 && leavesSeats && order.seats !== 'all')
    concerns.push(
      concern('ambiguous', { code: 'unclearReduction', product, taken, terms: groups.map(({ term }) => term) }),
    );
  return reduced;
}

/** Subtracts a reduction from holdings. On each day, the oldest holdings give up their seats first. */
function subtract(account: Account, holdings: readonly Holding[], reduction: Period): void {
  let rest = [reduction];
  for (const holding of holdings) {
    const { until, renews, ...what } = holding;
    // The seats that stay keep their first day, which tells their age after a merge or an undo.
    const pieces = layersOf(subtractPeriods([periodOf(holding)], rest)).map((piece) =>
      holdingOf({ ...what, renews: renews && piece.last === dayOf(until) }, piece),
    );
    rest = subtractPeriods(rest, [periodOf(holding)]);
    account.holdings = account.holdings.flatMap((one) => (one === holding ? pieces : one));
  }
}
