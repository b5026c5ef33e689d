// The search's model: what a subscriber has paid for on each day. It knows neither orders nor the office's rules, and
// reads the subscriber's bills in the sequence in which they were made.

export const daySeconds = 86_400;

/** The day of one of Stripe's times, counted from 1970. */
export function dayOf(seconds: number): number {
  return Math.floor(seconds / daySeconds);
}

/** An item of a subscription. */
export interface Subscribed {
  readonly id: string;
  readonly product: 'compare' | 'studio';
  readonly quantity: number;
}

/** An invoice, as the subscriber sees it. */
export interface Bill {
  readonly id: string;
  readonly isRenewal: boolean;
  readonly start: number;
  readonly end: number;
  /** The items that the bill charges from `start` to `end`. */
  readonly charged: readonly Subscribed[];
  /** The items whose unused time the bill gives back. */
  readonly credited: readonly Subscribed[];
  readonly creditedUntil: number;
  readonly total: number;
  isPaid: boolean;
  /** Whether all of the money has gone back, by a refund or a chargeback. */
  isReturned: boolean;
}

/** All that decides what a subscriber has paid for. */
export interface Account {
  readonly bills: readonly Bill[];
  /** When the subscription was cancelled, if its unused time was refunded. */
  readonly refundedFrom: number | undefined;
}

/** The quantity of each product that is paid for on a day. Products without any are left out. */
export function paidOn(day: number, { bills, refundedFrom = Infinity }: Account): Map<string, number> {
  const items = new Map<string, Subscribed>();
  for (const bill of bills.filter(({ isPaid }) => isPaid)) applyBill(bill, day, items);
  const quantities = new Map<string, number>();
  if (day > dayOf(refundedFrom)) return quantities;
  for (const { product, quantity } of items.values())
    quantities.set(product, quantity + (quantities.get(product) ?? 0));
  return quantities;
}

/** What a firm's subscriptions pay for together. Each counts as if the others did not exist. */
export function paidByAllOn(day: number, accounts: readonly Account[]): Map<string, number> {
  const quantities = new Map<string, number>();
  for (const [product, quantity] of accounts.flatMap((account) => [...paidOn(day, account)]))
    quantities.set(product, quantity + (quantities.get(product) ?? 0));
  return quantities;
}

function applyBill(bill: Bill, day: number, items: Map<string, Subscribed>): void {
  const { charged, credited, start, end } = bill;
  const giveBack = (): void => {
    for (const { id } of credited) items.delete(id);
  };
  // An item that is given up works for the rest of that day.
  if (charged.length === 0) {
    if (day > dayOf(start)) giveBack();
    return;
  }
  // A change counts at once, and a renewal from the first day that begins in it.
  const first = bill.isRenewal ? Math.ceil(start / daySeconds) : dayOf(start);
  const last = dayOf(end - 1);
  // A credit that ends with the charge gives back no later day. An earlier bill may have paid for such a day, if the bill
  // that shortened its period is still unpaid.
  if (day > last && bill.creditedUntil > end) giveBack();
  // Whoever gets the price of a change back has still paid for the old items on its days.
  if (day < first || day > last || bill.isReturned) return;
  giveBack();
  for (const item of charged) items.set(item.id, item);
}
