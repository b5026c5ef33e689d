import { refusal } from '../causes/cause.ts';
import type { Holding, LicenseEntry, Stock } from '../journal/entries.ts';
import type { Concern } from './concern.ts';
import type { Account, OrderContext } from './holdings/account.ts';
import { add, commonTerm } from './holdings/add.ts';
import { withoutEnded } from './holdings/holding.ts';
import { maintain } from './holdings/maintain.ts';
import { reduce } from './holdings/reduce.ts';
import { renew } from './holdings/renew.ts';
import { Stocks } from './holdings/stocks.ts';
import { update } from './holdings/update.ts';
import { findStep, hasStep, type Step } from './steps.ts';
import { subscribe } from './subscription/subscription.ts';

/** What a customer has bought, and what is doubtful about the order. */
export interface Holdings {
  readonly holdings: readonly Holding[];
  readonly stocks: readonly Stock[];
  readonly concerns: readonly Concern[];
}

/** Applies an order to what a customer has. Throws `ORDER_INVALID`. */
export function nextHoldings(before: LicenseEntry | undefined, context: OrderContext): Holdings {
  const { steps, editions, today } = context;
  const account: Account = { ...context, holdings: [], stocks: new Stocks(before?.stocks ?? [], today), concerns: [] };
  const opening = findStep(steps, 'begin', 'startOver');
  if (opening !== undefined) begin(account, opening);
  else if (!hasStep(steps, 'cancel')) {
    account.holdings = withoutEnded(before?.holdings ?? [], context);
    change(account);
  }
  if (context.subscription !== undefined) subscribe(account, context.subscription);
  else account.holdings = account.holdings.filter(({ isPeriod }) => isPeriod !== true);
  const { holdings, stocks, concerns } = account;
  // Without its stocks, a cancelled customer's next purchase gets a new counter, and so all of its units.
  if (withoutEnded(holdings, context).length === 0) return { holdings: [], stocks: [], concerns };
  const features = [...new Set(holdings.map(({ edition }) => edition))].flatMap(
    (one) => editions.definition(one).features,
  );
  return { holdings, stocks: stocks.result(features), concerns };
}

function begin(account: Account, { products, term }: Step & { readonly kind: 'begin' | 'startOver' }): void {
  account.stocks.clear();
  if (hasStep(account.steps, 'period')) return;
  if (products === undefined || term === undefined) throw refusal({ code: 'noProductsOrTerm' });
  add(account, products, term);
  maintain(account, { reduced: [], sellsPeriod: true });
}

function change(account: Account): void {
  const { steps } = account;
  const [reduction, renewal, addOn] = [findStep(steps, 'reduce'), findStep(steps, 'renew'), findStep(steps, 'add')];
  if (hasStep(steps, 'update')) update(account);
  const reduced = Object.entries(reduction?.products ?? {}).flatMap((product) => reduce(account, ...product));
  const sellsPeriod = renewal !== undefined && renew(account, renewal.term);
  if (addOn !== undefined) add(account, addOn.products, addOn.term ?? commonTerm(account, reduced));
  maintain(account, { reduced, sellsPeriod });
}
