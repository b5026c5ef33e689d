import { type Order, orderInvalid } from '../input/order.ts';
import type { Holding, LicenseEntry, Stock } from '../journal/entries.ts';
import type { Concern } from './concern.ts';
import type { Account } from './holdings/account.ts';
import { add, commonTerm } from './holdings/add.ts';
import { type HoldingContext, withoutEnded } from './holdings/holding.ts';
import { maintain } from './holdings/maintain.ts';
import { reduce } from './holdings/reduce.ts';
import { renew } from './holdings/renew.ts';
import { Stocks } from './holdings/stocks.ts';
import { update } from './holdings/update.ts';
import { startsAnew } from './reasons.ts';

/** What a customer has bought, and what is doubtful about the order. */
export interface Holdings {
  readonly holdings: readonly Holding[];
  readonly stocks: readonly Stock[];
  readonly concerns: readonly Concern[];
}

/** Applies an order to what a customer has. Throws `ORDER_INVALID`. */
export function nextHoldings(before: LicenseEntry | undefined, order: Order, context: HoldingContext): Holdings {
  const { editions, today } = context;
  const account: Account = {
    ...context,
    order,
    holdings: [],
    stocks: new Stocks(before?.stocks ?? [], today),
    concerns: [],
  };
  if (startsAnew(order, before)) begin(account);
  else if (order.cancel !== true) {
    account.holdings = withoutEnded(before?.holdings ?? [], context);
    change(account);
  }
  const { holdings, stocks, concerns } = account;
  // Without its stocks, a cancelled customer's next purchase gets a new counter, and so all of its units.
  if (withoutEnded(holdings, context).length === 0) return { holdings: [], stocks: [], concerns };
  const features = [...new Set(holdings.map(({ edition }) => edition))].flatMap(
    (one) => editions.definition(one).features,
  );
  return { holdings, stocks: stocks.result(features), concerns };
}

function begin(account: Account): void {
  const { order } = account;
  const term = order.for ?? (order.trial === undefined ? undefined : 'permanent');
  if (order.products === undefined || term === undefined)
    throw orderInvalid('A first license needs products and a term, such as --product studio=25 --for 1y.');
  account.stocks.clear();
  add(account, order.products, term);
  maintain(account, { reduced: [], sellsPeriod: true });
}

function change(account: Account): void {
  const { order } = account;
  if (order.update === true) update(account);
  const reduced = Object.entries(order.reduce ?? {}).flatMap(([product, quantity]) =>
    reduce(account, product, quantity),
  );
  const sellsPeriod = order.renew !== undefined && renew(account, order.renew);
  if (order.add !== undefined) add(account, order.add, order.for ?? commonTerm(account, reduced));
  maintain(account, { reduced, sellsPeriod });
}
