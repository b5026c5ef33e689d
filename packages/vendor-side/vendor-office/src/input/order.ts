import { canonicalize, sha256Hex } from '@lic/core';
import { licenseFeatureSchema, licenseLimits, termsSchema } from '@lic/core/internal';
import { LicError } from '@lic/interfaces';
import * as z from 'zod';
import { customerIdSchema, periodEventSchema } from '../journal/entries.ts';
import { termSchema } from './calendar.ts';
import { nameSchema } from './catalog.ts';
import { checkInput } from './check-input.ts';
import { hostIdSchema, requestSchema } from './request.ts';

/** One line of text, as in a license. */
export const textSchema = z
  .string()
  .refine(
    (text) => termsSchema.shape.licensee.safeParse(text).success,
    `expected ${termsSchema.shape.licensee.description}`,
  );

/** Makes single spaces of a name's white space and control characters. An empty name counts as absent. */
export function tidyName(name: string | null | undefined): string | undefined {
  return name?.replaceAll(/[\s\p{Cc}]+/gu, ' ').trim() || undefined;
}

/** A licensee as a buyer has typed it. A valid `textSchema` stays as it is, and so does its order's hash. */
export const licenseeSchema = z.string().nullish().transform(tidyName).pipe(textSchema.optional());

/** The most desktops of one sale. Each refresh reads all their lines. */
export const machinesMax = 1000;

const quantities = (least: number) => z.record(nameSchema, z.int().min(least).max(licenseLimits.countMax));

export const orderSchema = z.strictObject({
  /** The vendor's name for the customer: letters, digits, dots, hyphens and underscores. */
  customer: customerIdSchema,
  /** The customer's name in the license. Default: as before, or else `customer`. */
  licensee: licenseeSchema,
  /** The requests that name the servers of a first license, in the order of their ranks. */
  requests: z.array(requestSchema).max(licenseLimits.serversMax).optional(),
  /** The host id of the machine for a single seat or a trial, instead of `requests`. A new id moves the seat. */
  hostId: hostIdSchema.optional(),
  /** Records the order before any machine is known, and signs nothing. `Sales.sell` sets it, and returns the key. */
  sale: z.boolean().optional(),
  /** Makes a sale one of hosted seats: the vendor runs the server, and the key works on any number of machines. */
  hosted: z.boolean().optional(),
  /** The number of desktops that may activate with the sale's key. Each gets all products. */
  machines: z.int().min(1).max(machinesMax).optional(),
  /** Raises the number of desktops by this many, instead of naming their total in `machines`. */
  addMachines: z.int().min(1).max(machinesMax).optional(),
  /** Lowers the number of desktops by this many. At least one stays. */
  reduceMachines: z.int().min(1).max(machinesMax).optional(),
  /** Issues a trial without servers, which ends this many days after its first use, and at the latest with `for`. */
  trial: licenseFeatureSchema.shape.days,
  /**
   * The quantity of each product in a first license, such as `{ studio: 25 }`. With `renew`, it has the quantities that
   * change in the new period, and 0 ends a product.
   */
  products: quantities(0).optional(),
  /** The term of a first license or an add-on: `1y`, `18m`, `90d`, its last day, or `permanent`. */
  for: termSchema.optional(),
  /**
   * The first day of a first license, an add-on, a reduction, or a renewal or maintenance after a lapse. Default:
   * today.
   */
  start: z.iso.date('expected a date such as 2027-01-01').optional(),
  /** Extends the license and its maintenance by this term. */
  renew: termSchema.optional(),
  /** The quantity of each product to add. Without `for`, the added seats end with the license. */
  add: quantities(1).optional(),
  /**
   * The term of maintenance for the permanent products of a first license or an add-on. In any other order, it extends
   * the existing maintenance by this term.
   */
  maintenance: termSchema.refine((term) => term !== 'permanent', 'expected a limited term, such as 1y').optional(),
  /** The quantity of each product to take away, from `start` on. */
  reduce: quantities(1).optional(),
  /**
   * The seats that `reduce`, `update`, `renew` and `maintenance` apply to: `permanent`, `subscription`, `rented`,
   * `all`, or the date on which they end.
   */
  seats: z
    .string()
    .refine(
      (text) => /^(?:permanent|subscription|rented|all)$/.test(text) || z.iso.date().safeParse(text).success,
      'expected permanent, subscription, rented, all, or a date such as 2027-12-31',
    )
    .optional(),
  /** Whether added seats get their product as today's catalog has it, or as it was sold to the customer before. */
  edition: z.enum(['catalog', 'sold'], 'expected catalog or sold').optional(),
  /**
   * The product whose terms apply if several products share a feature, and differ in a term that has no best value,
   * such as `vendorData`.
   */
  termsOf: nameSchema.optional(),
  /** An event of a subscription, as `Shop` records it. It needs a `reference`, and is an order of its own. */
  period: periodEventSchema
    .refine(
      (event) =>
        event.type !== 'paid' ||
        (event.from <= event.until &&
          event.until < '9000' &&
          Object.keys(event.products).length > 0 &&
          (event.machines ?? 0) <= machinesMax),
      `expected products, an end date between the start date and the year 9000, and at most ${machinesMax} machines`,
    )
    .optional(),
  /** Takes away all that the customer has, and revokes the licenses. */
  cancel: z.boolean().optional(),
  /** Signs what the customer has again, although the current license is revoked. */
  reissue: z.boolean().optional(),
  /** The order to take back: its reference, or the name of its file. */
  undo: textSchema.optional(),
  /** Combines the orders that copies of the office have issued independently. */
  merge: z.boolean().optional(),
  /** The request of a server's new machine. */
  rehost: requestSchema.optional(),
  /** The name of the server that `rehost` replaces. Default: the one with the new server's name or address. */
  replaces: nameSchema.optional(),
  /** Declares that the signer is a different vendor key than the one that signed the customer's last file. */
  rekey: z.boolean().optional(),
  /** Applies today's catalog to the products that the customer has. */
  update: z.boolean().optional(),
  /** The only product that `update` applies to. */
  only: nameSchema.optional(),
  /** Discards what the customer has, and issues `products` as in a first license. */
  startOver: z.boolean().optional(),
  /** Whether servers are bound to their machines. Default: as before, or else as the catalog says. */
  bindHosts: z.boolean().optional(),
  /** Ids of licenses that were signed outside the office, and that the new file replaces. */
  supersedes: z.array(textSchema).max(licenseLimits.supersedesMax).optional(),
  /**
   * Your order number, which makes a retry safe. Repeating the order returns its first file and issues nothing. A
   * different order with the same customer and reference is refused with `REFERENCE_USED`.
   */
  reference: textSchema.optional(),
  /** A remark for the customer's history. It is not in the license. */
  note: textSchema.optional(),
});

/**
 * An order for {@link Office.issue}: a customer's first license, or a change to it.
 *
 * Its fields are the options of `lic issue`, which takes desktops only as a total. An order decides the license's terms,
 * so never let a customer write one.
 */
export type Order = z.infer<typeof orderSchema>;

/** Checks the form of an order. Throws `ORDER_INVALID`. */
export function checkOrder(order: Order): Order {
  return checkInput(orderSchema, order, { code: 'ORDER_INVALID', subject: 'The order' });
}

/** Identifies what is ordered. Its reference and note don't count, nor the licenses that a request reports. */
export function orderHash({
  reference: _reference,
  note: _note,
  requests = [],
  rehost,
  bindHosts,
  ...rest
}: Order): string {
  const parts = Object.fromEntries(Object.entries(rest).filter(([, value]) => value !== false));
  const comparisonKey = {
    ...parts,
    bindHosts,
    requests: requests.flatMap(({ servers }) => servers),
    rehost: rehost?.servers,
  };
  // The detour through JSON drops fields that are undefined.
  return sha256Hex(canonicalize(JSON.parse(JSON.stringify(comparisonKey)))).slice(0, 16);
}

/** An `ORDER_INVALID` whose words suit every reader. One that names an option is a `refusal`, with a cause. */
export function orderInvalid(message: string): LicError {
  return new LicError('ORDER_INVALID', message);
}
