import { serverStateSchema, statusReportSchema } from '@lic/protocol/internal';
import { callerSchema } from '@lic/protocol/internal/api';
import * as z from 'zod';

/** The answer of `/health` and `/ready`. */
export const probeSchema = z.object({ ok: z.boolean(), server: z.string(), state: serverStateSchema });

/** The answer of `/api/v1/me`. */
export const meSchema = callerSchema.extend({
  maySendToken: z.boolean().describe('whether the connection uses TLS or comes from localhost'),
  origins: z.array(z.string()).describe('the HTTP origins of the servers in the triad'),
});

/** The report without its grants. The event `status` has all pools, and `change` only those that have changed. */
export const statusEventSchema = statusReportSchema.omit({ grants: true, grantsCut: true, grantCount: true });

/** The answer to an admin request. */
export const outcomeSchema = z.object({
  message: z.string().describe('a sentence for people'),
  result: z.record(z.string(), z.unknown()),
});

/** The body of every refusal, and the event `error`, which ends a stream. */
export const failureSchema = z.object({
  code: z.string(),
  message: z.string(),
  retryable: z.boolean(),
  details: z.record(z.string(), z.unknown()),
});

export type Me = z.infer<typeof meSchema>;
export type StatusEvent = z.infer<typeof statusEventSchema>;
export type Outcome = z.infer<typeof outcomeSchema>;
export type Failure = z.infer<typeof failureSchema>;
