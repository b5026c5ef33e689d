import * as z from 'zod';
import type { Cause } from '../causes/cause.ts';

const serverSchema = z.object({ address: z.string(), key: z.string(), hostId: z.string().optional() });

export const serverRequestSchema = z.object({
  at: z.string(),
  customer: z.string(),
  reference: z.string().describe('Identifies the request. The value changes when the servers or the warnings change.'),
  summary: z.string(),
  servers: z.array(serverSchema).describe('The requesting machines, with their identity keys.'),
  missing: z
    .array(z.string())
    .optional()
    .describe('The addresses of the expected machines that have not sent a request yet.'),
  isBlocked: z
    .boolean()
    .optional()
    .describe('Whether this request can be accepted only after the machines in `missing` have sent their requests.'),
  move: z
    .enum(['waiting', 'accepted'])
    .optional()
    .describe(
      "Present if the request moves hosted seats to the customer's own servers. An accepted move can still be declined until its license is signed.",
    ),
  reasons: z
    .array(z.string())
    .describe("The order's warnings and notes, or the reason why the license can't be issued."),
  causes: z
    .array(z.looseObject({ code: z.string() }))
    .optional()
    .describe('The same reasons in machine-readable form, each with a code.'),
});

/** A request for other servers, as a clerk sees it. */
export type ServerRequest = Omit<z.infer<typeof serverRequestSchema>, 'causes'> & {
  readonly causes?: readonly Cause[];
};
