import * as z from 'zod';
import { labelSchema } from '../hosting-protocol/hosting-pull.ts';
import { erasureFields } from './erasure-fields.ts';

/** The vendor's name for a customer. It is a part of file names and license ids. */
export const customerIdSchema = z
  .string()
  .regex(
    /^(?!(?:con|prn|aux|nul|com\d|lpt\d)(?:\.|$))[a-z0-9](?:[\w.-]{0,62}[a-z0-9])?$/i,
    'expected up to 64 letters and digits, with dots, hyphens or underscores between them, that form a valid directory name',
  );

const dateSchema = z.iso.date();

/** The time of an entry: an instant in UTC. */
const at = z.string().regex(/^\d{4}-\d\d-\d\dT[\d:.]+Z$/, 'expected a timestamp in UTC such as 2026-12-31T12:00:00Z');

/** Who made a change: a member of the staff, a user of the operating system, or `shop`. Absent up to 0.5.0. */
const by = z.string().optional();

/** A path below the office directory, with forward slashes. */
const file = z
  .string()
  .regex(/^\w[\w.-]*(?:\/\w[\w.-]*)*$/, 'expected a path inside the office directory, with forward slashes');

export { file as entryFileSchema };

const holdingSchema = z.object({
  /** The product's name in the catalog. */
  product: z.string(),
  /** Identifies the product's definition, which an `edition` entry records. */
  edition: z.string(),
  /** The number of units of the product. */
  quantity: z.int().min(1),
  /** The first day of the period, such as `2027-01-01`. */
  from: dateSchema,
  /** The last day of the period. Absent if the holding is permanent. */
  until: dateSchema.optional(),
  /** Whether the next renewal continues this holding. */
  renews: z.boolean(),
  /** Whether the holding is computed from a shop's paid periods. No other order changes it. */
  isPeriod: z.boolean().optional(),
  /** The end that an add-on was sold with, if renewals leave it out. A reduction may end it earlier. */
  ownEnd: dateSchema.optional(),
  /**
   * The last day of maintenance of each feature, for seats that were sold as permanent. It lists only dates that differ
   * from the entry's `maintenance`, and null means that none was sold. The field is always present if a reduction has
   * given such seats an end.
   */
  maintenance: z.record(z.string(), dateSchema.nullable()).optional(),
});

/** All units of a feature metered `once` that a customer has ever bought, and the day of the first purchase. */
const stockSchema = z.object({
  name: z.string(),
  version: z.string(),
  from: dateSchema,
  count: z.int().min(0),
  /** The part of `count` that is computed from a shop's paid periods. */
  ofPeriods: z.int().min(0).optional(),
});

/** The instant from which a shop bills a period, or at which it has ended periods. */
export const billedAtSchema = z.iso.datetime({
  offset: true,
  error: 'expected a timestamp such as 2027-12-31T12:00:00Z',
});

/** A part of a subscription that the shop changes automatically. Without the shop's `id`, its product identifies it. */
const itemSchema = z.object({ id: z.string().optional(), product: z.string() });

/** Tells a returning customer's subscriptions apart. The events of the first one have none. */
const subscription = z.string().optional();

/** An event of a subscription. `of` is the reference of another event. */
export const periodEventSchema = z.discriminatedUnion('type', [
  z.object({
    type: z.literal('paid'),
    products: z.record(z.string(), z.int().min(1)),
    machines: z.int().min(1).optional(),
    from: dateSchema,
    until: dateSchema,
    at: billedAtSchema.optional(),
    /**
     * The items that the period decides. Without them, it decides all. A quantity counts desktops if the period has
     * `machines`, and 0 removes the item.
     */
    items: z.array(itemSchema.extend({ quantity: z.int().min(0) })).optional(),
    /** Whether the period replaces those that began before it, even if it has less. */
    mayReduce: z.boolean().optional(),
    /** The products that get today's edition with this period. */
    updates: z.array(z.string()).optional(),
    subscription,
  }),
  // An `end` cuts the periods that were billed before `at`, or only their `items`, after the day `until`.
  z.object({
    type: z.literal('end'),
    at: billedAtSchema,
    until: dateSchema,
    items: z.array(itemSchema).optional(),
    subscription,
  }),
  // A `reduction` gives a period `mayReduce`. A `refund` takes back a period, an end, or another refund.
  z.object({ type: z.enum(['reduction', 'refund']), of: z.string() }),
]);

/** A product as the catalog defined it when it was sold. */
const editionEntrySchema = z.object({
  type: z.literal('edition'),
  at,
  product: z.string(),
  edition: z.string(),
  definition: z.unknown(),
});

/** A license file that was issued, with everything that the customer has from then on. */
const licenseEntrySchema = z.object({
  type: z.literal('license'),
  /** When the order was recorded, as an ISO 8601 time in UTC. */
  at,
  /** Who recorded the order, if that is known. */
  by,
  /** The vendor's name for the customer. */
  customer: customerIdSchema,
  /** The file's sequence number among the customer's files, from 1. */
  number: z.int().min(1),
  /** The keys of the entries that this one was made from: one, or several for a merge. Absent up to 0.3.0. */
  follows: z.array(z.string()).optional(),
  /** The keys of the entries whose orders this one undoes, or leaves out of a merge. */
  takesBack: z.array(z.string()).optional(),
  /**
   * The keys of the customer's revocations that the journal had before this order. Only a reissue and an order after a
   * cancellation have them. Absent up to 0.6.0.
   */
  afterRevocations: z.array(z.string()).optional(),
  /**
   * Why the file was issued: `first`, `trial`, `renew`, `add`, `maintenance`, `rehost`, `rekey`, `update`, `amend`,
   * `reduce`, `undo`, `cancel`, `reissue`, `merge`, `startOver`, `sale`, `machines`, `period`, `activate`
   * or `moveOut`. The orders of an import also have `import`.
   */
  reasons: z.array(z.string()),
  /** The vendor's number of the order. */
  reference: z.string().optional(),
  /** A hash of the order, which tells a repeat from another order with the same reference. Absent up to 0.3.0. */
  order: z.string().optional(),
  /** The order's remark for the customer's history. */
  note: z.string().optional(),
  /** The path of the license file, relative to the office directory. */
  file,
  /** The ids of the licenses in the file. */
  ids: z.array(z.string()).min(1),
  /** The licenses that were signed for this file; the others are kept from earlier files. Absent up to 0.3.0. */
  signed: z.array(z.object({ id: z.string(), hash: z.string(), lastDay: dateSchema.optional() })).optional(),
  /** The id of the vendor key that signed the licenses. */
  keyId: z.string(),
  /** The customer's name in the license. */
  licensee: z.string(),
  /** The last day on which the file grants anything, grace periods included. Absent if it is permanent. */
  lastDay: dateSchema.optional(),
  /** All products that the customer has after this order, with their periods. */
  holdings: z.array(
    holdingSchema.refine(({ renews, until }) => !renews || until !== undefined, 'expected "until", since it renews'),
  ),
  /** The event of a subscription that this order records. */
  period: periodEventSchema.optional(),
  /** The edition of each product in the customer's paid periods. */
  subscribed: z.record(z.string(), z.string()).optional(),
  /** The units that the customer has bought of features metered `once`. */
  stocks: z.array(stockSchema).optional(),
  /** The last day of the longest maintenance that was sold, by feature. */
  maintenance: z.record(z.string(), dateSchema).optional(),
  /** The product that supplies a shared feature's terms that have no best value, such as `vendorData`. */
  termsOf: z.string().optional(),
  /** Whether any number of processes may use the seats of this license without servers. */
  isUncounted: z.boolean().optional(),
  /**
   * The sale's details, if the order has no file because the customer's machines activate with a license key.
   * `machines` is the number of desktops; without it, the sale is for servers that are not known yet. `file` and `ids`
   * then have only the order's name, and `keyId` is empty.
   */
  sale: z
    .object({
      vendor: z.string(),
      machines: z.int().min(1).optional(),
      /** The numbers of desktops that replace `machines` on later days, in order of time. */
      later: z.array(z.object({ from: dateSchema, machines: z.int().min(1) })).optional(),
      bindHosts: z.boolean().optional(),
    })
    .optional(),
  /** Whether the vendor hosts the customer's server. The service issues the first file, and decides `servers`. */
  isHosted: z.boolean().optional(),
  /** The move out of hosted seats that this file completes. No later file of the customer is hosted. */
  moveId: z.string().optional(),
  /** The host id to which a license without servers is bound. */
  hostId: z.string().optional(),
  /** The length of a trial in days, counted from its first use. Absent unless the file is a trial. */
  trialDays: z.int().min(1).optional(),
  /** The servers that the license names. Empty for a trial, a single seat, or an entry with `sale`. */
  servers: z.array(
    z.object({ rank: z.int(), name: z.string(), address: z.string(), key: z.string(), hostId: z.string().optional() }),
  ),
  /** The servers that this file no longer names, and the day from which their keys count as revoked. */
  replaced: z.array(z.object({ name: z.string(), key: z.string(), revokedFrom: dateSchema })).optional(),
  /** Licenses that were signed outside the office, and that this file and all later ones supersede. */
  adopted: z.array(z.string()).optional(),
});

/** Licenses and server keys that the next release of a product refuses. */
const revocationEntrySchema = z.object({
  type: z.literal('revocation'),
  at,
  by,
  customer: customerIdSchema,
  /** The ids of the revoked licenses. */
  licenses: z.array(z.string()),
  /** The identity keys of the revoked servers. */
  keys: z.array(z.string()),
  reason: z.string().optional(),
});

/** A customer's statement that was checked and filed. */
const statementEntrySchema = z.object({
  type: z.literal('statement'),
  at,
  by,
  customer: customerIdSchema,
  file,
  /** The number of recoveries in the statement that no earlier statement has reported. */
  recoveries: z.int().min(0),
});

/** The record of a customer's license key. Deriving the key from its nonce needs the office's secret. */
const keyEntrySchema = z.object({
  type: z.literal('key'),
  at,
  by,
  customer: customerIdSchema,
  /** The key of the entry that began the sale. */
  sale: z.string(),
  /** Counts the sale's license keys, from 1. Only the last one is valid. */
  number: z.int().min(1),
  nonce: z.string(),
  hash: z.string(),
  /** The keyed hash of the customer's key from another system, which is valid as long as this key is. */
  alias: z.string().optional(),
});

/**
 * The label of a customer's hosted server, which is recorded with the first key. Releases up to 0.6.0 can't read this
 * line, so they refuse the customer, instead of giving the key's seats to `lic setup`.
 */
const labelEntrySchema = z.object({
  type: z.literal('label'),
  at,
  customer: customerIdSchema,
  label: labelSchema,
  /** Present if a pull has shown that the pool ran before its sale was entered again: the revision that it had stored. */
  foundRevision: z.int().optional(),
});

/** A new secret for a hosted customer's first administrator. Deriving it from its nonce needs the office's secret. */
const administratorEntrySchema = z.object({
  type: z.literal('administrator'),
  at,
  by,
  customer: customerIdSchema,
  /** The key of the entry that began the sale. */
  sale: z.string(),
  /** Counts the sale's entries of this type, from 1. Only the last one is valid. */
  number: z.int().min(1),
  nonce: z.string(),
});

/** A step of a move out of hosted seats, before a license with its `moveId` completes it. */
const moveEntrySchema = z.object({
  type: z.literal('move'),
  at,
  by,
  customer: customerIdSchema,
  id: z.string(),
  /** A move is `found` if a hosting process has closed a server for it, and a restore has lost its acceptance. */
  step: z.enum(['accepted', 'found', 'calledOff']),
  /** The reference of the request that was accepted. */
  reference: z.string().optional(),
  /** The accepted machines, by rank. */
  servers: z.array(z.object({ address: z.string(), key: z.string(), hostId: z.string().optional() })).optional(),
  /** The office's last restore before this step. */
  restoreId: z.string().optional(),
});

/** A desktop that has taken a place. A further line with its id records longer files, or another license id. */
export const machineEntrySchema = z.object({
  type: z.literal('machine'),
  at,
  customer: customerIdSchema,
  id: z.string(),
  place: z.int().min(1),
  /** When the machine took the place. The time rises with each of a customer's machines. */
  sinceMs: z.int(),
  name: z.string(),
  hostId: z.string(),
  licenseId: z.string(),
  /** The longest validity in days that a refreshed file of this machine has had. */
  days: z.int().min(0),
  /** The last day of the machine's offline file, which covers the whole term. Absent if it has none. */
  wholeUntil: dateSchema.optional(),
  /** Whether the line was rebuilt from a token, because a restore had lost it. */
  isRecovered: z.boolean().optional(),
});

/** A desktop that has lost its place. */
const releaseEntrySchema = z.object({
  type: z.literal('release'),
  at,
  by,
  customer: customerIdSchema,
  id: z.string(),
  /** The last day on which a file of the machine can be valid. It is absent until the service has seen the release. */
  heldUntil: dateSchema.optional(),
});

/** All that stays of an erased customer. It overrides the customer's other entries, in any order. */
const erasureEntrySchema = z.object({
  type: z.literal('erasure'),
  at,
  by,
  customer: customerIdSchema,
  ...erasureFields,
});

/** One line of the journal. */
export const journalEntrySchema = z.discriminatedUnion('type', [
  editionEntrySchema,
  licenseEntrySchema,
  revocationEntrySchema,
  statementEntrySchema,
  keyEntrySchema,
  labelEntrySchema,
  administratorEntrySchema,
  moveEntrySchema,
  machineEntrySchema,
  releaseEntrySchema,
  erasureEntrySchema,
]);

/** One line of the journal. */
export type JournalEntry = z.infer<typeof journalEntrySchema>;
/** A quantity of a product that a customer has for a period. Dates are in UTC. */
export type Holding = z.infer<typeof holdingSchema>;
/** The units of a feature metered `once` that a customer has bought. */
export type Stock = z.infer<typeof stockSchema>;
/** A paid period, an early end, the refund of either, or the acceptance of a period's reduction. */
export type PeriodEvent = z.infer<typeof periodEventSchema>;
/** The journal's record of an issued license file. */
export type LicenseEntry = z.infer<typeof licenseEntrySchema>;
/** The journal's record of revoked licenses and server keys. */
export type RevocationEntry = z.infer<typeof revocationEntrySchema>;
/** The journal's record of a filed statement. */
export type StatementEntry = z.infer<typeof statementEntrySchema>;
/** The journal's record of a license key. */
export type KeyEntry = z.infer<typeof keyEntrySchema>;
/** The journal's record of a hosted server's label. */
export type LabelEntry = z.infer<typeof labelEntrySchema>;
/** The journal's record of a replaced secret of a hosted customer's first administrator. */
export type AdministratorEntry = z.infer<typeof administratorEntrySchema>;
/** The journal's record of a step of a move out of hosted seats. */
export type MoveEntry = z.infer<typeof moveEntrySchema>;
/** The journal's record of an activated desktop. */
export type MachineEntry = z.infer<typeof machineEntrySchema>;
/** The journal's record of a released desktop. */
export type ReleaseEntry = z.infer<typeof releaseEntrySchema>;
/** The journal's record of an erased customer. */
export type ErasureEntry = z.infer<typeof erasureEntrySchema>;

/** The option of a change that says who makes it. */
export interface Author {
  /** The name that the journal records with the change. Default: none. */
  readonly by?: string | undefined;
}

/** Adds the author to a new entry. It is a part of the entry's key, so it can't be added later. */
export function withAuthor<Entry extends object>(entry: Entry, { by: name }: Author): Entry {
  return name === undefined ? entry : { ...entry, by: name };
}

/** The name of a license file, without its directory and extension. */
export function nameOf({ customer, number }: Pick<LicenseEntry, 'customer' | 'number'>): string {
  return `${customer}-${String(number).padStart(4, '0')}`;
}
