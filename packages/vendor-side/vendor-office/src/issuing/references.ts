import { isLicError } from '@lic/interfaces';
import { refusal } from '../causes/cause.ts';
import { dayOf } from '../input/calendar.ts';
import { type Order, orderHash } from '../input/order.ts';
import type { Holding, LicenseEntry } from '../journal/entries.ts';
import { parentsOf, standingOrders } from '../journal/forks.ts';
import type { Journal } from '../journal/journal.ts';
import { checkSteps } from './checks/check-steps.ts';
import { Editions } from './editions.ts';
import { nextHoldings } from './next-holdings.ts';
import { recordedOrder } from './order-text.ts';
import { reasonsOf } from './reasons.ts';
import { stepsOf } from './steps.ts';

/**
 * The entry of the order that this one repeats. An order that has only a reference repeats any. Taking an order back
 * frees its reference.
 *
 * @throws `REFERENCE_USED` if the reference belongs to a different order.
 */
export function repeatedEntry(order: Order, journal: Journal): LicenseEntry | undefined {
  const { customer, reference } = order;
  if (reference === undefined) return undefined;
  const files = journal.customers.get(customer)?.licenses ?? [];
  const entries = standingOrders(files).filter((one) => one.reference === reference);
  const [first] = entries;
  const hash = orderHash(order);
  if (first === undefined || hash === orderHash({ customer })) return first;
  const same = entries.find((one) =>
    one.order === undefined ? hasSameResult(order, one, journal) : one.order === hash,
  );
  if (same !== undefined || order.undo === reference) return same;
  throw refusal({ code: 'referenceUsed', reference, order: recordedOrder(first, files) }, 'REFERENCE_USED');
}

/** Whether an order would have produced this entry on its day. Entries of 0.3.0 have no order hash to compare. */
function hasSameResult(order: Order, entry: LicenseEntry, journal: Journal): boolean {
  const [parent] = parentsOf(entry, journal.customers.get(entry.customer)?.licenses ?? []);
  const sold = new Editions({ products: {} }, journal);
  const products = Object.fromEntries(
    entry.holdings.map(({ product, edition }) => [product, sold.definition(edition)]),
  );
  const steps = stepsOf(order, parent);
  const context = { order, steps, editions: new Editions({ products }, journal), today: dayOf(entry.at) };
  const textOf = (all: readonly Holding[]) =>
    all.map(({ product, quantity, from, until }) => [product, quantity, from, until]).join();
  const requests = parent === undefined || order.startOver === true ? (order.requests ?? []) : [];
  const requested = [...requests, order.rehost].flatMap((request) => request?.servers ?? []);
  try {
    checkSteps(steps, order, parent);
    return (
      reasonsOf(steps, parent).join() === entry.reasons.join() &&
      textOf(nextHoldings(parent, context).holdings) === textOf(entry.holdings) &&
      (order.licensee ?? entry.licensee) === entry.licensee &&
      (order.maintenance ?? order.hostId) === undefined &&
      requested.every(({ key, address }) => entry.servers.some((one) => one.key === key && one.address === address))
    );
  } catch (error) {
    if (isLicError(error, 'ORDER_INVALID') || isLicError(error, 'UNKNOWN_CUSTOMER')) return false;
    throw error;
  }
}
