import { licenseLimits } from '@lic/core';
import * as z from 'zod';
import { emailSchema } from '../customers/emails.ts';
import { termSchema } from '../input/calendar.ts';
import { nameSchema } from '../input/catalog.ts';
import { licenseeSchema, type Order } from '../input/order.ts';
import { customerIdSchema, type LicenseEntry } from '../journal/entries.ts';
import { standingOrders } from '../journal/forks.ts';
import { shopPrefix } from '../sales/sale.ts';

const reference = z.string().regex(/^[!-~]{1,100}$/, 'expected 1 to 100 characters of ASCII, without spaces');
const date = z.iso.date('expected a date such as 2027-12-31');
const products = (least: number) =>
  z
    .record(nameSchema, z.int().min(least).max(licenseLimits.countMax))
    .refine((all) => Object.keys(all).length > 0, 'expected at least one product');
/** A malformed address is dropped, since the order is paid. */
const email = emailSchema.optional().catch(undefined);
const common = { customer: customerIdSchema, reference };
/** The new number of desktops. */
const resized = { ...common, machines: z.int().min(1).optional() };

/** The orders that a shop may post. None of them can move a server, or change the vendor's key. */
export const shopOrderSchema = z.discriminatedUnion('type', [
  z.strictObject({
    type: z.literal('sale'),
    ...common,
    products: products(1),
    for: termSchema,
    machines: z.int().min(1).optional(),
    licensee: licenseeSchema,
    email,
    start: date.optional(),
    maintenance: termSchema.optional(),
  }),
  z.strictObject({ type: z.literal('renewal'), ...resized, until: date, products: products(0).optional() }),
  z.strictObject({ type: z.literal('addOn'), ...resized, products: products(1), for: termSchema.optional() }),
  z.strictObject({ type: z.literal('refund'), ...common, of: reference }),
  z
    .strictObject({
      type: z.literal('subscription'),
      ...common,
      products: products(1),
      machines: z.int().min(1).optional(),
      from: date,
      until: date,
      licensee: licenseeSchema,
      email,
    })
    .refine(({ from, until }) => from <= until, { path: ['until'], error: 'expected a day that is not before from' }),
]);

/** The answer to a shop. Only the order that has made a sale gets a key. */
export const shopAnswerSchema = z.object({
  state: z.enum(['recorded', 'waiting', 'ignored']),
  key: z.string().optional(),
});

/** An event of a shop: a sale, a renewal to a date, an add-on, a paid period, or the refund of one of these. */
export type ShopOrder = z.infer<typeof shopOrderSchema>;
/**
 * The outcome of a {@link ShopOrder}: `recorded`, `waiting` or `ignored`.
 *
 * A sale, or the period that has made one, also has its license `key`. An order is ignored if it was dismissed, or later orders have overtaken
 * it.
 */
export type ShopAnswer = z.infer<typeof shopAnswerSchema>;

/** The author of the orders that the shop has recorded without a clerk. */
export const shopAuthor = 'shop';

/** The reason for which an order waits if the office does not know its customer. */
export const saleIsMissing = 'Its sale has not arrived.';

/** The entry of the shop's order with this reference, also if it was taken back. */
export function entryOf(shopReference: string, files: readonly LicenseEntry[]): LicenseEntry | undefined {
  return files.findLast((one) => one.reference === shopPrefix + shopReference);
}

/** The office's order for a shop's. The refund of a sale cancels all, and any other refund takes one order back. */
export function officeOrder(order: ShopOrder, files: readonly LicenseEntry[]): Order {
  const named = { customer: order.customer, reference: shopPrefix + order.reference };
  switch (order.type) {
    case 'sale': {
      const { type: _type, ...terms } = order;
      return { ...terms, ...named };
    }
    case 'renewal':
      return { ...named, renew: order.until, products: order.products, machines: order.machines };
    case 'addOn':
      return { ...named, add: order.products, for: order.for, machines: order.machines };
    case 'subscription':
      return { ...named, licensee: order.licensee };
    case 'refund': {
      const isOfSale = entryOf(order.of, files)?.reasons.some((one) => one === 'first' || one === 'startOver');
      return isOfSale === true ? { ...named, cancel: true } : { ...named, undo: shopPrefix + order.of };
    }
  }
}

/** Whether later events have overtaken an order, so that it must change nothing. */
export function isLate(order: ShopOrder, files: readonly LicenseEntry[], today: string): boolean {
  const standing = standingOrders(files);
  const own = entryOf(order.reference, files);
  if (own !== undefined) return !standing.includes(own);
  if (order.type === 'refund') {
    const refunded = entryOf(order.of, files);
    const cancelledAt = standing.findLastIndex(({ holdings }) => holdings.length === 0);
    return refunded !== undefined && standing.indexOf(refunded) <= cancelledAt;
  }
  if (order.type !== 'renewal') return false;
  const { holdings = [], maintenance = {} } = standing.findLast((one) => one.holdings.length > 0) ?? {};
  const rentedUntil = holdings.find(({ renews }) => renews)?.until;
  const ends = rentedUntil === undefined ? Object.values(maintenance) : [rentedUntil];
  return order.until < today || (ends.length > 0 && ends.every((end) => order.until <= end));
}
