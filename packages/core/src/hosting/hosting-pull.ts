import * as z from 'zod';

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

/** The request by which a hosting process learns what the vendor has sold to a customer. It carries the pull token. */
export const hostingPull = {
  path: '/v1/hosting/pull',
  summary: 'Get the license and the valid access ids of a hosted customer',
  body: z.object({
    label: labelSchema,
    identity: z.string().max(200).describe("the public identity key of the customer's server"),
    knownFile: z.int().optional().describe('the `file` that the process has, so that the answer can leave it out'),
    startId: z
      .string()
      .regex(/^[\w-]{16,64}$/, 'expected a random id in base64url')
      .optional()
      .describe('sent by a process that has no log of this customer, and kept for its repeats'),
  }),
  answer: z.object({
    revision: z.int().describe("rises with each change of the customer's journal; a lower one is outdated"),
    file: z.int().describe('rises with each license file of the customer'),
    license: z.string().optional().describe('the text of that file, unless it is `knownFile`'),
    vendorKeys: z.array(z.string()).describe('the public keys with which the service signs'),
    accessIds: z.array(z.string()).describe('the access ids that are valid'),
    hasEnded: z.boolean().describe('whether the sale has expired with its grace, or was cancelled'),
    isFirstStart: z.boolean().describe("whether the office has recorded `startId` as the customer's first start ever"),
  }),
} as const;

/** The body of a {@link hostingPull}. */
export type HostingPullBody = z.infer<typeof hostingPull.body>;
/** The answer to a {@link hostingPull}. */
export type HostingPullAnswer = z.infer<typeof hostingPull.answer>;
