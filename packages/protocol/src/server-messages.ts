import * as z from 'zod';
import { protocolLimits } from './limits.ts';
import {
  borrowedSchema,
  consumptionSchema,
  controlHintSchema,
  denialSchema,
  endReasonSchema,
  grantSchema,
  nonceSchema,
  queuePlaceSchema,
  serverStateSchema,
  statusReportSchema,
} from './values.ts';

const id = z.int().min(1);

/**
 * The first message of a server. `signature` is made with its identity key over `welcomeText(welcome)`, which includes
 * the client's nonce. The client checks that a license signed by the vendor names `server.key`.
 */
export const welcomeSchema = z.object({
  t: z.literal('welcome'),
  /** The negotiated protocol version. */
  protocol: z.int().min(1),
  /** The client's nonce, repeated. */
  nonce: nonceSchema,
  /** The public identity key, name and rank of the answering server. */
  server: z.object({ key: z.string(), name: z.string(), rank: z.int() }),
  /** A random value for each connection, which administrators sign together with their requests. */
  challenge: nonceSchema,
  /**
   * The revision of the administration requests and of the status report. If it is absent, only the server's status
   * shows whether a command supports that server.
   */
  adminRevision: z.int().optional(),
  /** The triad instance, or null while forming. */
  instance: z.string().nullable(),
  /** An id that changes with each start of the server. */
  bootId: z.string(),
  /**
   * SHA-256 of the server's certificate on this connection, in hex; absent without TLS. If the client sees another
   * certificate, the connection is intercepted.
   */
  certificateSha256: z
    .string()
    .regex(/^[0-9a-f]{64}$/, 'expected 64 lower-case hexadecimal digits')
    .optional(),
  /** The hash of the server's licenses, or null if it has none. */
  licenseHash: z.string().nullable(),
  /**
   * The texts of the active licenses, concatenated. While the triad is forming, they come from the server's license
   * file. Absent if the client's hello had the same `licenseHash`.
   */
  license: z.string().max(protocolLimits.reloadBytesMax).optional(),
  /** The server's state in its triad. */
  state: serverStateSchema,
  /** The server's current Raft term. */
  term: z.int(),
  /** The leader, as far as this server knows. */
  control: controlHintSchema.nullable(),
  /** This standby relays requests to the leader, for clients that can't reach it. */
  relays: z.boolean().optional(),
  /** The server is drained or has an alarm: clients should prefer another. */
  avoid: z.boolean().optional(),
  /** Always true: a checkout may have `booking` and `book`. Clients refuse a server that lacks it as too old. */
  bookings: z.boolean().optional(),
  /** Set if a heartbeat may have `exiting`. */
  exits: z.boolean().optional(),
  /** Set if the servers honor `user`, `project` and `label` in a checkout and a consumption. */
  holderFields: z.boolean().optional(),
  /** All servers, with the addresses that clients may connect to. */
  servers: z.array(controlHintSchema),
  /** The timing that the server asks its clients to use. */
  settings: z.object({
    /** After this time without an answer the client repeats a request through other servers. */
    repeatAfterMs: z.number(),
    /** Default lease, for sessions without grants. */
    leaseMs: z.number(),
    /** As in `heartbeatAnswer`. */
    returnOverMs: z.number().optional(),
    /** As in `heartbeatAnswer`. */
    spreadOverMs: z.number().optional(),
  }),
  /** The signature of the welcome, made with the server's identity key. */
  signature: z.string(),
});

/**
 * Sent to all clients of all servers when the leader, `relays`, `avoid` or `holderFields` changes. Without `relays`,
 * sessions that were bound through this standby are no longer bound.
 */
export const controlMessageSchema = z.object({
  t: z.literal('control'),
  state: serverStateSchema,
  term: z.int(),
  control: controlHintSchema.nullable(),
  relays: z.boolean().optional(),
  avoid: z.boolean().optional(),
  holderFields: z.boolean().optional(),
});

/** Leadership is about to be transferred: finish pending requests, then connect to `to`. */
export const movingSchema = z.object({ t: z.literal('moving'), to: controlHintSchema.nullable(), reason: z.string() });

/** The time that is added to each lease that this answer renews. Set only while many clients are connected. */
const leaseExtensionMs = z.number().optional();
/**
 * An opaque value. A client repeats its latest receipt in each hello, so that servers notice if all of them have lost
 * data.
 */
const receipt = z.string().max(protocolLimits.receiptCharsMax).optional();

/**
 * The hash of the active license. Servers always send it, and a client accepts the answer only if it has verified
 * that license.
 */
const licenseHash = z.string().optional();

/**
 * The answer to a heartbeat, confirmed by a quorum. It repeats `number` and `epoch`; `ending` lists grants that are no
 * longer extended.
 */
export const heartbeatAnswerSchema = z.object({
  t: z.literal('heartbeatAnswer'),
  number: z.int(),
  epoch: z.int(),
  /** The session's shortest lease, ms. */
  leaseMs: z.number(),
  leaseExtensionMs,
  receipt,
  ending: z.array(z.object({ grant: z.string(), reason: endReasonSchema, note: z.string().optional() })),
  /**
   * How long a server needs until all clients have reconnected, which sets their timeouts. Set only while many clients
   * are connected.
   */
  returnOverMs: z.number().optional(),
  /**
   * The interval over which clients that only hold seats should spread their reconnects after losing their server. It
   * leaves the next server time for new checkouts. Without it, they reconnect immediately.
   */
  spreadOverMs: z.number().optional(),
});

/** A heartbeat that extended no lease. `RESUME`: the session is not bound to this connection. */
export const heartbeatRefusedSchema = z.object({
  t: z.literal('heartbeatRefused'),
  number: z.int(),
  code: z.enum(['RESUME', 'SUPERSEDED', 'ENDED', 'NOT_IN_CONTROL', 'NO_QUORUM']),
  reason: endReasonSchema.optional(),
  control: controlHintSchema.nullable().optional(),
});

const epoch = z.int();
/**
 * The result of a checkout, whose `seq` it has. Without `id` it is a notice on the bound connection: a queued checkout
 * was granted, or has left the queue.
 */
export const grantedSchema = z.object({
  t: z.literal('granted'),
  id: id.optional(),
  seq: z.int(),
  epoch,
  grant: grantSchema,
  /**
   * The other grants of a checkout of several features. The answer to a repeat has only the grants that still exist.
   */
  more: z.array(grantSchema).optional(),
  licenseHash,
  leaseExtensionMs,
  receipt,
});
export const queuedSchema = z.object({ t: z.literal('queued'), id, seq: z.int(), epoch, place: queuePlaceSchema });
export const deniedSchema = z.object({
  t: z.literal('denied'),
  id: id.optional(),
  seq: z.int(),
  epoch,
  denial: denialSchema,
});
export const doneSchema = z.object({ t: z.literal('done'), id, seq: z.int(), epoch });
/** The seats are borrowed. The token (see `BorrowToken` in @lic/core) proves it without a server. */
export const borrowedMessageSchema = z.object({
  t: z.literal('borrowed'),
  id,
  seq: z.int(),
  epoch,
  borrow: borrowedSchema,
  token: z.string(),
  licenseHash,
});

export const consumedSchema = z.object({
  t: z.literal('consumed'),
  id,
  seq: z.int(),
  epoch,
  consumption: consumptionSchema,
  licenseHash,
});
/** The answer to `return`: no borrow with that id exists any more. */
export const returnedSchema = z.object({ t: z.literal('returned'), id });
/** The answer to `present`: the servers know the borrow, or it has ended. */
export const presentedSchema = z.object({ t: z.literal('presented'), id });
export const resumedSchema = z.object({
  t: z.literal('resumed'),
  id,
  epoch,
  grants: z.array(grantSchema),
  queue: z.array(queuePlaceSchema),
  ended: z.array(z.object({ grant: z.string(), reason: endReasonSchema })),
  licenseHash,
  leaseExtensionMs,
  receipt,
});

/** Notice on the bound connection: these grants were revoked. The client stops using them, then acknowledges. */
export const endingSchema = z.object({
  t: z.literal('ending'),
  grants: z.array(z.object({ grant: z.string(), reason: endReasonSchema, note: z.string().optional() })),
});
/** Notice on the bound connection: these grants were reclaimed or have expired. */
export const endedSchema = z.object({
  t: z.literal('ended'),
  grants: z.array(z.object({ grant: z.string(), reason: endReasonSchema, note: z.string().optional() })),
});

/**
 * Asks which of these processes of the client's machine have ended. They hold seats, and have lost their connection.
 * Sent only to a client whose hello has `process`, and answered by `processesEnded`.
 */
export const checkProcessesSchema = z.object({
  t: z.literal('checkProcesses'),
  number: z.int(),
  ids: z.array(z.int()),
});

/** A request failed. `id` is absent if the message could not be read. Codes: `errorCodes`. */
export const errorSchema = z.object({
  t: z.literal('error'),
  id: id.optional(),
  code: z.string(),
  message: z.string(),
  retryable: z.boolean(),
  /** Why the session or grant has ended. Set with the code `ENDED`. */
  reason: endReasonSchema.optional(),
  /** The leader, if it is known. Set with the code `NOT_IN_CONTROL`. */
  control: controlHintSchema.nullable().optional(),
  details: z.record(z.string(), z.unknown()).optional(),
});

export const statusAnswerSchema = z.object({ t: z.literal('statusAnswer'), id, report: statusReportSchema });
/** The result of an administrative verb. `message` is for people; `result` depends on the verb. */
export const adminAnswerSchema = z.object({
  t: z.literal('adminAnswer'),
  id,
  message: z.string(),
  result: z.record(z.string(), z.unknown()),
});

/** Everything that a server may send. Unknown keys are ignored, since newer servers may add some. */
export const serverMessageSchema = z.discriminatedUnion('t', [
  welcomeSchema,
  controlMessageSchema,
  movingSchema,
  heartbeatAnswerSchema,
  heartbeatRefusedSchema,
  grantedSchema,
  queuedSchema,
  deniedSchema,
  doneSchema,
  borrowedMessageSchema,
  consumedSchema,
  returnedSchema,
  presentedSchema,
  resumedSchema,
  endingSchema,
  endedSchema,
  checkProcessesSchema,
  errorSchema,
  statusAnswerSchema,
  adminAnswerSchema,
]);

export type ServerMessage = z.infer<typeof serverMessageSchema>;
/**
 * A server's signed answer to a client's hello. It proves the server's identity, and names the license and the leader.
 */
export type WelcomeMessage = z.infer<typeof welcomeSchema>;
export type ErrorMessage = z.infer<typeof errorSchema>;
