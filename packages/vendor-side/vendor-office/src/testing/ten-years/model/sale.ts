import type { SeededRandom } from '@lic/testkit';
import type { Order } from '../../../input/order.ts';
import type { Kind } from '../tally.ts';
import { dateOf, type Line, type Sold } from './sold.ts';

/** An order for the office, and what the customer has after it according to the model. */
export interface Sale {
  readonly order: Omit<Order, 'customer'>;
  readonly sold: Sold;
  /** The order lacks an option that tells two readings apart. `sold` has the documented one. */
  readonly isAmbiguous?: boolean;
  /** What it is an example of. */
  readonly kinds?: readonly (Kind | false)[];
}

/** The circumstances of a sale. */
export interface Occasion {
  readonly sold: Sold;
  readonly today: number;
  /** The number of today's catalog. */
  readonly release: number;
  readonly reference: string;
  readonly random: SeededRandom;
}

/** One order with two parts. The second starts from the result of the first. */
export function combined(first: Sale, second: Sale): Sale {
  return {
    order: { ...first.order, ...second.order },
    sold: second.sold,
    isAmbiguous: first.isAmbiguous === true || second.isAmbiguous === true,
    kinds: [...(first.kinds ?? []), ...(second.kinds ?? [])],
  };
}

/** The value of `--seats` that selects a line. */
export const seatsOf = ({ term }: Line): string => (typeof term === 'number' ? dateOf(term) : term);

export function isSelected(line: Line, seats = 'all'): boolean {
  return seats === 'all' || (seats === 'rented' ? line.term !== 'permanent' : seats === seatsOf(line));
}
