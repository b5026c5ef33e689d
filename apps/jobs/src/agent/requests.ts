import type { SeatRequest } from '@lic/common/src/command-line/seat-options.ts';
import type { Purpose } from '@lic/common/src/remote/server-list.ts';
import { inWords, releaseSchema, schemaProblems } from '@lic/core/internal';
import { LicError } from '@lic/interfaces';
import { protocolLimits } from '@lic/protocol/internal';
import * as z from 'zod';

const name = z.string().min(1).max(protocolLimits.nameCharsMax);
const seats = z.int().min(1).max(protocolLimits.countMax);
/** Version of the socket's protocol. */
const v = z.literal(1);

const checkoutSchema = z.strictObject({
  v,
  t: z.literal('checkout'),
  features: z
    .array(name)
    .min(1)
    .max(1 + protocolLimits.moreFeaturesMax),
  count: seats.default(1),
  countMin: seats.optional(),
  counts: z.array(z.strictObject({ count: seats, countMin: seats.optional() })).optional(),
  version: name.optional(),
  releasedAt: releaseSchema.optional(),
  display: name.optional(),
  shareKey: name.optional(),
  waitMs: z.number().min(0).max(protocolLimits.waitMsMax).optional(),
  label: z.string().min(1).max(protocolLimits.labelCharsMax).optional(),
  project: name.optional(),
  product: name.optional(),
});
const requestSchema = z.discriminatedUnion('t', [checkoutSchema, z.strictObject({ v, t: z.literal('status') })]);

/** A job's request. It states the purpose; user and host are those of the agent. */
export type AgentRequest =
  | { readonly t: 'checkout'; readonly wanted: SeatRequest; readonly purpose: Purpose }
  | { readonly t: 'status' };

/** Parses a line from a job: one JSON object. Throws `INVALID_REQUEST`. */
export function readRequest(line: string): AgentRequest {
  const { data, error } = requestSchema.safeParse(parsed(line), inWords);
  if (error !== undefined) throw invalidRequest(schemaProblems(error).join('; '));
  if (data.t === 'status') return { t: data.t };
  const { v: _, t, project, product, ...wanted } = data;
  if (wanted.counts !== undefined && wanted.counts.length !== wanted.features.length)
    throw invalidRequest('counts: expected one for each feature');
  return { t, wanted, purpose: { project, product } };
}

function parsed(line: string): unknown {
  try {
    return JSON.parse(line);
  } catch {
    throw invalidRequest('the line: expected one JSON object');
  }
}

const invalidRequest = (what: string): LicError =>
  new LicError('INVALID_REQUEST', `The agent received an invalid request: ${what}.`);
