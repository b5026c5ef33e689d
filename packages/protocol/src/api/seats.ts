import * as z from 'zod';
import { checkoutItem, countSchema } from '../checkout-item.ts';
import { borrowSchema, checkoutSchema, consumeSchema, presentSchema } from '../client-messages.ts';
import { protocolLimits } from '../limits.ts';
import { borrowedSchema, consumptionSchema, grantSchema } from '../values.ts';

/** The minimum length of a key: enough for 128 random bits in base64. */
const keyCharsMin = 22;

const key = z
  .string()
  .min(keyCharsMin)
  .max(protocolLimits.nameCharsMax)
  .describe('a random secret that the caller generates for each checkout, borrow or consumption, such as a UUID');
const count = countSchema.default(1);
const { secret: _secret, ...who } = checkoutSchema.shape.opening.unwrap().shape;

/** Fields of the protocol that follow from the key. */
const ofSession = {
  t: true,
  id: true,
  session: true,
  seq: true,
  awaited: true,
  attempt: true,
  epoch: true,
  opening: true,
} as const;

const more = z
  .array(z.strictObject({ ...checkoutItem, count }))
  .min(1)
  .max(protocolLimits.moreFeaturesMax);

const heldSchema = z.object({
  leaseMs: z.number().describe('how long the seats may be used, measured from when this request was sent'),
  grants: z.array(
    grantSchema.omit({ leaseMs: true, reclaim: true, state: true, ending: true, checkoutSeq: true, notOpen: true }),
  ),
});

/**
 * The requests for seats and units of a caller without a persistent connection, and their answers. Their fields are
 * those of the protocol's messages.
 */
export const seatVerbs = {
  checkout: {
    description:
      'Checks out seats of one or more features. With `waitMs`, the request is queued: resend it while the response is QUEUED',
    input: checkoutSchema.omit({ ...ofSession, book: true }).extend({ key, ...who, count, more: more.optional() }),
    output: heldSchema,
  },
  renew: {
    description:
      "Renews the lease on a checkout's seats, while it still runs. After ENDED, stop using them and check in",
    input: z.strictObject({ key }),
    output: heldSchema,
  },
  checkin: {
    description: 'Checks in the seats of a checkout, or removes it from the queue',
    input: z.strictObject({ key }),
    output: z.object({ grants: z.array(z.string()).describe('the ids of the grants that this request ended') }),
  },
  borrow: {
    description: 'Borrows seats for offline use until a given time. The response is the file that products open',
    input: borrowSchema.omit({ ...ofSession, borrow: true }).extend({ key, ...who, count }),
    output: z.object({
      borrow: borrowedSchema,
      token: z.string().describe('proof that the seats were borrowed for this host'),
      markMs: z.number().describe('products treat any earlier clock reading as this time, UTC milliseconds'),
    }),
  },
  return: {
    description: 'Returns a borrow, or refunds a consumption whose response the caller stopped waiting for',
    input: z.strictObject({ key }),
    output: z.object({}),
  },
  present: {
    description:
      'Presents a borrow to servers that may have lost it in a recovery. The body may be the entire borrow file',
    input: z.object({ token: presentSchema.shape.token }),
    output: z.object({}),
  },
  consume: {
    description: 'Consumes units of a metered feature',
    input: consumeSchema.omit({ ...ofSession, consumption: true }).extend({ key, ...who, count }),
    output: consumptionSchema,
  },
} as const;

export type SeatVerb = keyof typeof seatVerbs;
export type SeatRequest<Verb extends SeatVerb> = z.infer<(typeof seatVerbs)[Verb]['input']>;
export type SeatAnswer<Verb extends SeatVerb> = z.infer<(typeof seatVerbs)[Verb]['output']>;
