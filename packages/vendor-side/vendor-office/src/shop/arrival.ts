import { isDeepStrictEqual } from 'node:util';
import { LicError } from '@lic/interfaces';
import { dayOf } from '../input/calendar.ts';
import { itemsOf } from '../issuing/subscription/items.ts';
import type { Payment } from '../issuing/subscription/paid-periods.ts';
import type { ShopCustomer } from './proposal.ts';
import { asStored, type WaitingOrder } from './shop-files.ts';
import { entryOf, type ShopOrder } from './shop-order.ts';

/** How far a shop's clock may be ahead. An order with a later `at` would outrank orders that are yet to come. */
export const atLeadMinutesMax = 10;

/** An order, and its file if it waits already. */
export interface Arrival {
  readonly order: ShopOrder;
  readonly stored?: WaitingOrder | undefined;
}

/** Checks a posted order against what the office has. Pure. Throws `REQUEST_INVALID` or `REFERENCE_USED`. */
export function admitOrder(posted: ShopOrder, customer: ShopCustomer): Arrival {
  checkTime(posted, customer);
  const stored = customer.waiting.find(({ order }) => order.reference === posted.reference);
  const order = asFirstPosted(withFirstSpelling(posted, stored, customer), stored, customer);
  if (stored === undefined) {
    checkProducts(order, customer);
    return { order };
  }
  // The journal tells the repeat of a recorded period better than the file of its waiting reduction does.
  const isPaid = order.type === 'subscription' && entryOf(order.reference, customer.files) !== undefined;
  if (!isPaid && !isDeepStrictEqual(asStored(stored.order), asStored(order)))
    throw new LicError(
      'REFERENCE_USED',
      `A different order with the reference "${order.reference}" is waiting for review.`,
    );
  return { order, stored };
}

function checkTime(order: ShopOrder, { at: now }: ShopCustomer): void {
  const at = order.type === 'subscription' || order.type === 'end' ? order.at : undefined;
  if (at === undefined || Date.parse(at) <= Date.parse(now) + atLeadMinutesMax * 60_000) return;
  throw new LicError(
    'REQUEST_INVALID',
    `The order's "at" field (${at}) is more than ${atLeadMinutesMax} minutes after the office's time (${now}). For a period that is billed in advance, set "at" to the time of the invoice.`,
  );
}

/** The journal's hash of an order covers the text of `at`, but a repeat may spell that instant with another offset. */
function withFirstSpelling(order: ShopOrder, stored: WaitingOrder | undefined, { files }: ShopCustomer): ShopOrder {
  if (order.type !== 'subscription' && order.type !== 'end') return order;
  const first = entryOf(order.reference, files)?.period ?? stored?.order;
  const at = first !== undefined && 'at' in first ? first.at : undefined;
  if (at === undefined || order.at === undefined) return order;
  return Date.parse(at) === Date.parse(order.at) ? { ...order, at } : order;
}

/** A shop that has learned to send `at` and `items` may repeat a period that it has posted without them. */
function asFirstPosted(order: ShopOrder, stored: WaitingOrder | undefined, { files }: ShopCustomer): ShopOrder {
  if (order.type !== 'subscription' || order.at === undefined) return order;
  const first = entryOf(order.reference, files)?.period ?? stored?.order;
  if ((first?.type !== 'paid' && first?.type !== 'subscription') || first.at !== undefined) return order;
  const { at: _at, items: _items, ...undated } = order;
  // Without `at`, an upgrade on the day of a renewal had to begin with that renewal, on the next day.
  const from = dayOf(first.from) === dayOf(order.from) + 1 ? first.from : order.from;
  // Without `items`, a shop may have posted only an invoice's last change, or the largest of its items.
  const { products, machines } = order.items !== undefined && hasItemsOf(first, order) ? first : order;
  return { ...undated, from, products, machines };
}

type Goods = Pick<Payment, 'products' | 'machines' | 'items'>;

/** Whether each item of `part` is also one of `whole`, apart from its id. */
function hasItemsOf(part: Goods, whole: Goods): boolean {
  const items = itemsOf(whole).map(({ id: _id, ...item }) => item);
  return itemsOf(part).every((item) => items.some((other) => isDeepStrictEqual(item, other)));
}

function checkProducts(order: ShopOrder, { files, catalog }: ShopCustomer): void {
  if (order.type === 'refund' || order.type === 'end') return;
  const sold = files.flatMap(({ holdings }) => holdings.map(({ product }) => product));
  const known = new Set([...Object.keys(catalog.products), ...sold]);
  const unknown = Object.keys(order.products ?? {}).find((name) => !known.has(name));
  if (unknown !== undefined) throw new LicError('REQUEST_INVALID', `The catalog has no product ${unknown}.`);
}
