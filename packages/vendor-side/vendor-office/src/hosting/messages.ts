import * as z from 'zod';
import { activateRequestSchema, activationRecordSchema, refreshRequestSchema } from '../sales/messages.ts';

const forAdministration = z
  .boolean()
  .optional()
  .catch(undefined)
  .describe('The caller takes no seat, so it gets a record of hosted seats even after their sale has ended.');

/** The body of `/v1/activate`. Only a key for desktops needs the machine's host id and name. */
export const keyRequestSchema = activateRequestSchema.partial({ hostId: true, name: true }).extend({
  hosted: z.boolean().optional().describe('The product knows hosted seats. Otherwise hostId and name are required.'),
  forAdministration,
});

/** The body of `/v1/refresh`. */
export const tokenRequestSchema = refreshRequestSchema.extend({ forAdministration });

/** The answer to the activation or refresh of a key for hosted seats. */
export const hostedRecordSchema = z.object({
  kind: z.literal('hosted'),
  licenseId: z.string().describe('Identifies the activation. It stays the same when the key is replaced.'),
  ...activationRecordSchema.pick({ licensee: true, issuedAtMs: true, paidUntilMs: true, refreshAtMs: true }).shape,
  token: z.string().describe('Refreshes the record until the key is replaced.'),
  addresses: z.array(z.string()).describe("Where the customer's server is reached."),
  access: z.object({ id: z.string(), secret: z.string() }).optional().describe('What a client proves in its hello.'),
  lapse: z
    .object({ reason: z.string(), renewUrl: z.string().optional() })
    .optional()
    .describe('Why the sale has ended, and where to renew. Only a request with forAdministration gets such a record.'),
});

export type KeyRequest = z.infer<typeof keyRequestSchema>;
export type TokenRequest = z.infer<typeof tokenRequestSchema>;
export type HostedRecord = z.infer<typeof hostedRecordSchema>;

/** The fields that accompany the license key of hosted seats. */
export const adminAccessFields = {
  adminSecret: z
    .string()
    .optional()
    .describe("Hosted seats: the secret of the customer's first administrator. Its users must not get it."),
  consoleUrl: z.string().optional().describe("Hosted seats whose address has a *: the customer's console."),
};
