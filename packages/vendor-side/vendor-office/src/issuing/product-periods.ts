import { quantitiesText, type Reader } from '../causes/words.ts';
import { type Day, dateOf, dayOf } from '../input/calendar.ts';
import type { Holding } from '../journal/entries.ts';
import { sumPeriods } from './periods.ts';

/** A quantity of a product for a period. Dates are in UTC, and include both days. */
export interface ProductPeriod {
  /** The product's name in the catalog. */
  readonly product: string;
  /** The quantity that the customer has throughout the period. */
  readonly quantity: number;
  /** The first day, such as `2027-01-01`. Null if the period has already begun. */
  readonly from: string | null;
  /** The last day. Null if the period is permanent. */
  readonly until: string | null;
}

/** Adds up line items to the quantity of each product over time. */
export function productPeriodsOf(holdings: readonly Holding[], today: Day): ProductPeriod[] {
  return [...new Set(holdings.map(({ product }) => product))].flatMap((product) => {
    const periods = holdings
      .filter((holding) => holding.product === product)
      .map(({ from, until, quantity }) => ({
        first: dayOf(from) > today ? dayOf(from) : -Infinity,
        last: dayOf(until),
        amount: quantity,
      }));
    return sumPeriods(periods).map(({ first, last, amount }) => ({
      product,
      quantity: amount,
      from: first === -Infinity ? null : dateOf(first),
      until: last === Infinity ? null : dateOf(last),
    }));
  });
}

/** A line for each product, such as `studio=30 until 2027-01-10, then 20`. An end that equals `commonEnd` is left out. */
export function periodLines(products: readonly ProductPeriod[], reader: Reader, commonEnd?: string | null): string[] {
  return [...new Set(products.map(({ product }) => product))].map((product) => {
    const periods = products.filter((one) => one.product === product);
    const texts = periods.map(({ quantity, from, until }, at) => {
      const before = periods[at - 1];
      const follows = before !== undefined && dayOf(before.until ?? undefined) + 1 === dayOf(from ?? undefined);
      const amount = before === undefined ? quantitiesText([[product, quantity]], reader) : quantity;
      const start = from === null || follows ? '' : ` from ${from}`;
      const end = until === null ? ' permanently' : ` until ${until}`;
      return `${amount}${start}${until === commonEnd ? '' : end}`;
    });
    return texts.join(', then ');
  });
}
