import { ledgerLimits } from '@lic/core/internal';
import * as z from 'zod';
import { hostedAdminsSchema } from './hosted-admins.ts';

/**
 * A customer's label names its hosted server, in the process's storage and in place of the `*` of an address. It reveals
 * no name, and stays the same when the customer's key or the hosting secret is replaced.
 */
export const labelSchema = z.string().regex(/^[\da-z]{20}$/, 'expected 20 lower-case letters and digits');

/** The label in an access id, which has the form `LABEL.REST`. Undefined if the text is no access id. */
export function labelOfAccessId(accessId: string): string | undefined {
  return /^([\da-z]{20})\.[\w-]{1,64}$/.exec(accessId)?.[1];
}

/** The label with which a TLS name begins, in place of the `*` of an address. Undefined if it begins with none. */
export function labelOfTlsName(tlsName: string): string | undefined {
  return /^([\da-z]{20})(?:\.|$)/.exec(tlsName.toLowerCase())?.[1];
}

/** What the vendor learns about the use of one feature. It names no user. */
const featureFiguresSchema = z.object({
  feature: z.string().max(200),
  licensed: z.int().min(0).describe('0 for an uncounted feature'),
  inUse: z.int().min(0),
  surplus: z
    .object({ seats: z.int().min(1), sinceMs: z.int().min(0).max(8.64e15) })
    .optional()
    .describe('the number of seats in use beyond the licensed count plus overdraft, and when the excess began'),
  days: z
    .array(z.object({ day: z.iso.date(), peak: z.int().min(0), denials: z.int().min(0) }))
    .max(30)
    .describe('the days among the last 30 (UTC) on which the feature was used or denied'),
});

/** A hosted customer's use of its seats at one time. */
export const hostedFiguresSchema = z.object({
  atMs: z.int().min(0).max(8.64e15),
  features: z.array(featureFiguresSchema).max(500),
});
/** See {@link hostedFiguresSchema}. */
export type HostedFigures = z.infer<typeof hostedFiguresSchema>;

/** The request by which a hosting process learns what the vendor has sold to a customer. It carries the pull token. */
export const hostingPull = {
  path: '/v1/hosting/pull',
  summary: 'Get the license and the valid access ids of a hosted customer',
  body: z.object({
    label: labelSchema,
    identity: z.string().max(200).describe("the public identity key of the customer's server"),
    knownFile: z
      .int()
      .optional()
      .describe('the `file` that the hosting process already has, so that the response can omit it'),
    receipt: z
      .string()
      .max(2_000)
      .optional()
      .describe('the `receipt` of the response that the hosting process has stored'),
    startId: z
      .string()
      .regex(/^[\w-]{16,64}$/, 'expected a random id in base64url')
      .optional()
      .describe('sent by a process that has no log of this customer, and reused for retries'),
    figures: hostedFiguresSchema
      .optional()
      .catch(undefined)
      .describe("sent by the hosting process that ran the customer's server; invalid values are ignored"),
    isSecretCheck: z
      .boolean()
      .optional()
      .describe(
        'the process needs only `adminKey`; an unauthenticated client can trigger this, so the office issues and sends no file',
      ),
    admins: hostedAdminsSchema
      .optional()
      .catch(undefined)
      .describe('the administrators who may move the customer to its own servers; an invalid report is ignored'),
    refusedMove: z
      .string()
      .max(64)
      .optional()
      .describe('the `id` of a move that the office should cancel because one of its `moveSigners` is not an admin'),
    knownMove: z
      .string()
      .max(64)
      .optional()
      .describe('the `id` of the unsigned move that the process has stored, which a restored office may have lost'),
    closedFor: z
      .string()
      .max(64)
      .optional()
      .describe("the `id` of the move for which the customer's server is durably closed in all processes"),
    validKeys: z
      .array(z.string().max(64))
      .max(ledgerLimits.personalKeysMax)
      .optional()
      .describe('with `closedFor`: the shortened personal public keys that may learn the addresses of the new servers'),
  }),
  answer: z.object({
    revision: z
      .int()
      .describe("increases with each change to the customer's journal; a response with a lower revision is outdated"),
    file: z.int().describe('a number that increases with each license file issued to the customer'),
    license: z.string().optional().describe('the text of the license file; omitted if `file` equals `knownFile`'),
    vendorKeys: z.array(z.string()).describe('the public keys with which the service signs'),
    accessIds: z.array(z.string()).describe('the access ids that are valid'),
    hasEnded: z.boolean().describe('whether the sale was cancelled, or has expired and its grace period is over'),
    isFirstStart: z.boolean().describe("whether the office has recorded `startId` as the customer's first start ever"),
    adminKey: z
      .string()
      .optional()
      .describe('the public key of the first administrator; a process adds each such key once'),
    receipt: z
      .string()
      .optional()
      .describe('a value to send with the next pull, so that an office restored from a backup learns of replaced keys'),
    mayRevokeSurplus: z
      .boolean()
      .optional()
      .describe('true if `figures` has a surplus, and the sale is not awaiting approval after a restore'),
    renewUrl: z.string().optional().describe('the renewal URL from the catalog'),
    moveSigners: z
      .array(z.string())
      .optional()
      .describe('the keys of the administrators who requested `move`, while it can still be cancelled'),
    move: z
      .object({ id: z.string(), isSigned: z.boolean() })
      .optional()
      .describe("present during the customer's move to its own servers, and permanently once their license is signed"),
  }),
} as const;

/** The body of a {@link hostingPull}. */
export type HostingPullBody = z.infer<typeof hostingPull.body>;
/** The answer to a {@link hostingPull}. */
export type HostingPullAnswer = z.infer<typeof hostingPull.answer>;
