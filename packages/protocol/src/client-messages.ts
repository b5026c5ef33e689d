import { releaseSchema } from '@lic/core/internal';
import * as z from 'zod';
import { adminRequestSchema } from './admin-verbs.ts';
import { checkoutItem, countSchema, moreItems } from './checkout-item.ts';
import { ifUsed } from './if-used.ts';
import { protocolLimits } from './limits.ts';
import { id128Schema, nameSchema, nonceSchema } from './values.ts';

/** The id of a request, which the answer repeats. A client uses each id only once on a connection. */
const id = z.int().min(1);
/**
 * The fields that make it safe to repeat a request of a session (guarantee I5 Exactly once): see `SessionRequest` in
 * @lic/core.
 */
const sessionRequest = {
  id,
  session: id128Schema,
  seq: z.int().min(1),
  awaited: z.int().min(1),
  attempt: z.int().min(1),
  epoch: z.int().min(0),
};
const secret = nonceSchema;

const processId = z.int().min(1).max(protocolLimits.processIdMax);

/** A client's process, so that its seats can be freed immediately after a crash. */
const clientProcessSchema = z.object({
  /** A value that all processes of one boot and namespace share, and that others can't guess. Servers never reveal it. */
  machine: nonceSchema,
  id: processId,
});

/** The first message of a client. Unknown keys are ignored, since no version is negotiated yet. */
export const helloSchema = z.object({
  t: z.literal('hello'),
  protocol: z.object({ min: z.int().min(1), max: z.int().min(1) }),
  /** A random value for each connection. The server signs it with its identity key. */
  nonce: nonceSchema,
  /** The client library and its version, for the log. */
  agent: nameSchema,
  /** Hash of the license that the client has verified before. A server with the same license leaves its text out. */
  licenseHash: z.string().max(64).optional(),
  /** Asks a standby to relay requests to the leader. Without it they are answered `NOT_IN_CONTROL`. */
  relay: z.boolean().optional(),
  /**
   * Set if the client measures answer times and tries servers one after the other. Other clients connect to all servers
   * when an answer takes longer than `settings.repeatAfterMs`, so they are given a longer time when there are many
   * clients.
   */
  patient: z.boolean().optional(),
  /** The last `receipt` that the client got from any of the servers. */
  receipt: z.string().max(protocolLimits.receiptCharsMax).optional(),
  /** For hosted seats: the client's access id, and the proof of its secret. Any other server ignores it. */
  access: z.object({ id: z.string().max(128), proof: z.string().max(128) }).optional(),
  /** The client's process. A client that names it answers `checkProcesses`. */
  process: clientProcessSchema.optional(),
});

/** The client's identity and secret, which open the session. Only the request with `seq` 1 has them. */
const opening = z
  .strictObject({
    secret,
    user: nameSchema,
    host: nameSchema,
    /** The client's project and product, which rules of the policy can match. From protocol version 2 on. */
    project: nameSchema.optional(),
    product: nameSchema.optional(),
  })
  .optional();

/** Whom a request is for. A client sends these fields only to servers that announce `holderFields`. */
const holder = {
  /** The user and the project that hold the seats. Each defaults to the session's. */
  user: nameSchema.optional(),
  project: nameSchema.optional(),
  /** Free text for finding one operation, such as a trace id. */
  label: z.string().min(1).max(protocolLimits.labelCharsMax).optional(),
};

/** Requests seats. A checkout uses one sequence number for each feature, starting at `seq`. */
export const checkoutSchema = z.strictObject({
  t: z.literal('checkout'),
  ...sessionRequest,
  ...checkoutItem,
  ...holder,
  opening,
  /**
   * Further features, which are granted together with the first or not at all. No feature may be named twice, and only
   * a booking may combine this field with `waitMs`. From protocol version 2 on.
   */
  more: moreItems.optional(),
  waitMs: z.number().min(0).max(protocolLimits.waitMsMax).optional(),
  /**
   * The key of a booking to take the seats from. An unknown key is ignored. A client sends this field and `book` only
   * to servers whose welcome has `bookings`.
   */
  booking: id128Schema.optional(),
  /**
   * Makes a booking: the grants hold seats for checkouts that show `key`, and are not for use. With `takeOver` it
   * replaces an equal booking that the same holder has in another session.
   */
  book: z.strictObject({ key: id128Schema, takeOver: z.boolean().optional() }).optional(),
});

/**
 * Takes seats until a time, for use without a server (guarantee L7 Borrowed seats); from protocol
 * version 2 on. Answered `borrowed` or `denied`.
 */
export const borrowSchema = z.strictObject({
  t: z.literal('borrow'),
  ...sessionRequest,
  opening,
  /** A random id from the client. Seats are borrowed once for each id, and whoever knows the id may return them. */
  borrow: id128Schema,
  feature: nameSchema,
  version: nameSchema.optional(),
  releasedAt: releaseSchema.optional(),
  display: nameSchema.optional(),
  count: countSchema,
  /** When the borrow expires: after a duration, or at a time in UTC milliseconds. */
  ends: z.union([
    z.strictObject({ inMs: z.number().min(1).max(protocolLimits.borrowMsMax) }),
    z.strictObject({ atMs: z.number().min(1).max(Number.MAX_SAFE_INTEGER) }),
  ]),
});

/** Uses up units of a metered feature; from protocol version 3 on. Answered `consumed` or `denied`. */
export const consumeSchema = z.strictObject({
  t: z.literal('consume'),
  ...sessionRequest,
  ...holder,
  opening,
  /** A random id from the client. Units are used once for each id, whichever session asks. */
  consumption: id128Schema,
  feature: nameSchema,
  version: nameSchema.optional(),
  releasedAt: releaseSchema.optional(),
  count: countSchema,
  countMin: countSchema.optional(),
});

/**
 * Returns borrowed seats before the borrow expires, without a session. Answered `returned`, also if the id is unknown.
 * From protocol version 2 on. From version 3 on it also gives back the units of a consumption whose client stopped
 * waiting for the answer.
 */
export const returnSchema = z.strictObject({ t: z.literal('return'), id, borrow: id128Schema });

/**
 * Shows a borrow token to servers that may have lost the borrow in a recovery. Answered `presented`. From protocol
 * version 2 on.
 */
export const presentSchema = z.strictObject({
  t: z.literal('present'),
  id,
  token: z.string().max(protocolLimits.messageBytesMax),
});

export const cancelSchema = z.strictObject({ t: z.literal('cancel'), ...sessionRequest, checkoutSeq: z.int().min(1) });
export const checkinSchema = z.strictObject({ t: z.literal('checkin'), ...sessionRequest, grant: nameSchema });
export const acknowledgeSchema = z.strictObject({
  t: z.literal('acknowledge'),
  ...sessionRequest,
  grants: z.array(nameSchema).min(1).max(protocolLimits.grantsMax),
});
export const goodbyeSchema = z.strictObject({ t: z.literal('goodbye'), ...sessionRequest });

export const resumeSchema = z.strictObject({
  t: z.literal('resume'),
  id,
  session: id128Schema,
  secret,
  /** The epoch that the client knows. */
  epoch: z.int().min(0),
  /** The id of this resume, which is the same in all its retries. */
  request: id128Schema,
  attempt: z.int().min(1),
});

export const heartbeatSchema = z.strictObject({
  t: z.literal('heartbeat'),
  session: id128Schema,
  epoch: z.int().min(1),
  /** A counter that increases with each heartbeat. The answer repeats it. */
  number: z.int().min(1),
  /** How long grants have been idle, if the product reports activity; from protocol version 2 on. */
  idle: z
    .array(z.strictObject({ grant: nameSchema, ms: z.number().min(0) }))
    .max(protocolLimits.grantsMax)
    .optional(),
  /**
   * The client's process is exiting, so a graceful close of this connection ends the session. A client sends this field
   * only to servers whose welcome has `exits`.
   */
  exiting: z.boolean().optional(),
});

/** The answer to `checkProcesses`, with its `number`: those of its processes that have ended. It gets no answer. */
export const processesEndedSchema = z.strictObject({
  t: z.literal('processesEnded'),
  number: z.int().min(1),
  ids: z.array(processId).max(protocolLimits.processesMax),
});

/** Proves an administrator's key: see `adminText`. */
const proof = z.strictObject({ key: nameSchema, signature: nameSchema });

/** Whoever sends a secret in place of a proof is told more than that the field is unknown. */
const refusingSecrets: z.core.$ZodObjectParams = {
  error: (issue) =>
    issue.code === 'unrecognized_keys' && issue.keys.includes('token')
      ? 'a secret is never accepted as "token". Sign the request with it instead, as every supported release of lic does. If the connection was not encrypted, replace the secret'
      : undefined,
};

/** Asks for a status report. Users and hosts are masked unless the sender is an administrator. */
export const statusSchema = z.strictObject({ t: z.literal('status'), id, proof: proof.optional() }, refusingSecrets);

/** An administrative request. Only those that need no role may lack the `proof`. */
export const adminSchema = /* @__PURE__ */ ifUsed(() =>
  z.strictObject({ t: z.literal('admin'), id, proof: proof.optional(), request: adminRequestSchema }, refusingSecrets),
);

/** Everything that a client may send. */
export const clientMessageSchema = /* @__PURE__ */ ifUsed(() =>
  z.discriminatedUnion('t', [
    helloSchema,
    checkoutSchema,
    cancelSchema,
    checkinSchema,
    acknowledgeSchema,
    goodbyeSchema,
    borrowSchema,
    consumeSchema,
    returnSchema,
    presentSchema,
    resumeSchema,
    heartbeatSchema,
    processesEndedSchema,
    statusSchema,
    adminSchema,
  ]),
);

export type ClientMessage = z.infer<typeof clientMessageSchema>;
export type HelloMessage = z.infer<typeof helloSchema>;
export type CheckoutMessage = z.infer<typeof checkoutSchema>;
export type BorrowMessage = z.infer<typeof borrowSchema>;
export type ConsumeMessage = z.infer<typeof consumeSchema>;
export type ResumeMessage = z.infer<typeof resumeSchema>;
/** The message that carries an administrative request and its sender's credentials. */
export type AdminMessage = z.infer<typeof adminSchema>;
export type StatusMessage = z.infer<typeof statusSchema>;
/** An administrative request: a `verb`, such as `reload`, with the fields of that verb. */
export type AdminRequest = AdminMessage['request'];
/** Requests of a session that go through the log and are safe to repeat. */
export type SessionMessage = Extract<ClientMessage, { seq: number }>;
