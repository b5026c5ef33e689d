import { endReasons } from '@lic/core';
import * as z from 'zod';
import { protocolLimits } from './limits.ts';

/** 128 random bits, base64url. */
export const id128Schema = z.string().regex(/^[A-Za-z0-9_-]{22}$/, 'expected 22 characters of base64url');
export const nonceSchema = z.string().regex(/^[A-Za-z0-9_-]{43}$/, 'expected 43 characters of base64url (32 bytes)');
export const nameSchema = z.string().min(1).max(protocolLimits.nameCharsMax);
const count = z.int().min(1).max(protocolLimits.countMax);
const ms = z.number().min(0);

export const serverStateSchema = z.enum([
  'forming',
  'standby',
  'candidate',
  'in-control',
  'isolated',
  'learner',
  'fenced',
]);

/** A server with its addresses. Only a hint: clients verify its identity when they connect. */
export const controlHintSchema = z.object({
  rank: z.int(),
  name: z.string(),
  key: z.string(),
  addresses: z.array(z.string()),
});

export const endReasonSchema = z.enum(endReasons);

/** Seats of a suite, or tokens, that a grant of another feature takes. */
const takesSchema = z.object({ feature: z.string(), version: z.string(), count: z.int() });

/** A grant, for the client that holds it. */
export const grantSchema = z.object({
  id: z.string(),
  feature: z.string(),
  version: z.string(),
  count,
  /** License time, UTC milliseconds. */
  sinceMs: z.number(),
  leaseMs: ms,
  reclaim: z.enum(['lease', 'disconnect']),
  state: z.enum(['active', 'ending']),
  /** License time at which the feature expires, without its grace period. Absent if it is permanent. */
  expiresAtMs: z.number().optional(),
  /** Granted in the grace period, after the feature expired. */
  inGrace: z.boolean().optional(),
  /** The grant exceeded the licensed count. */
  overdraft: z.boolean().optional(),
  /** Grants with the same `share` use the same seats. */
  share: z.string().optional(),
  /** Absent if the grant takes seats of the feature itself. */
  takes: takesSchema.optional(),
  /** Text of the vendor for the product, from the license. */
  vendorData: z.string().optional(),
  ending: z.object({ reason: endReasonSchema, note: z.string().optional() }).optional(),
  checkoutSeq: z.int(),
});

/** Borrowed seats, for the client that borrowed them. */
export const borrowedSchema = z.object({
  /** As in reports: `b12`. */
  id: z.string(),
  feature: z.string(),
  version: z.string(),
  count,
  /** License time, UTC milliseconds. */
  sinceMs: z.number(),
  untilMs: z.number(),
});

/** Used units of a metered feature. */
export const consumptionSchema = z.object({
  feature: z.string(),
  version: z.string(),
  count,
  /** Units left of the licensed count. */
  left: z.number(),
  /** License time of the next reset, UTC milliseconds; absent if there is none. */
  resetsAtMs: z.number().optional(),
  /** The units exceeded the licensed count. */
  overdraft: z.boolean().optional(),
  /** Used in the grace period. */
  inGrace: z.boolean().optional(),
});

export const queuePlaceSchema = z.object({
  id: z.string(),
  feature: z.string(),
  count,
  checkoutSeq: z.int(),
  position: z.int(),
  untilMs: z.number(),
});

export const denialSchema = z.object({
  code: z.string(),
  feature: z.string(),
  message: z.string(),
  requested: z.number(),
  count: z.number().optional(),
  overdraft: z.number().optional(),
  inUse: z.number().optional(),
  queued: z.number().optional(),
  holders: z.array(z.object({ user: z.string(), host: z.string(), count: z.number(), sinceMs: z.number() })).optional(),
  leftMs: z.number().optional(),
  versions: z.array(z.string()).optional(),
  supportedUntilMs: z.number().optional(),
  /**
   * The rule that decided: a field of the license, a line of the policy, or a limit or state of the servers; from
   * protocol version 2 on.
   */
  rule: z.object({ source: z.enum(['license', 'policy', 'server']), where: z.string(), text: z.string() }).optional(),
  /** License time at which more seats will be free. */
  earliestMs: z.number().optional(),
});

/** In ascending severity. `info`: no action is needed; `critical`: users are affected, or soon will be. */
export const noticeSeverities = ['info', 'warning', 'critical'] as const;

/** Something that an administrator should know. */
export const noticeSchema = z.object({
  /** Unique in a report, and the same for as long as the cause lasts. */
  id: z.string(),
  /** One of `noticeCodes`. A newer server may have others. */
  code: z.string(),
  severity: z.enum(noticeSeverities),
  /** The name of the server that it is about. The text does not repeat it. */
  server: z.string().optional(),
  /** Set if it is about exactly one feature. */
  feature: z.string().optional(),
  text: z.string(),
  /** The remedy. Commands and keys are in backticks. */
  advice: z.string(),
  /** Set while it is acknowledged: since when (ISO time) and, for administrators, by whom and why. */
  acknowledged: z.object({ at: z.string(), by: z.string().optional(), note: z.string().optional() }).optional(),
});

/** A server has become the leader. `since`, `reason` and `from` are as in `control` of a report. */
export const controlChangeSchema = z.object({
  term: z.int(),
  server: z.string(),
  since: z.string(),
  reason: z.string(),
  from: z.string().optional(),
});

/** The output of `lic status --json` (docs/reference/administration-requests.md, Every field of a report). */
export const statusReportSchema = z.object({
  quorum: z.boolean(),
  stale: z.boolean(),
  /** With `stale`: the ISO time of the data. */
  asOf: z.string().optional(),
  degraded: z.boolean(),
  /** Rank of the leader, or null. */
  inControl: z.int().nullable(),
  /**
   * Since when (ISO time) and why that server is the leader, and the name of the previous leader. `reason`: a
   * `ControlReason`; a newer server may have others.
   */
  control: z.object({ since: z.string(), reason: z.string(), from: z.string().optional() }).optional(),
  /** The latest changes of the leader, newest first. Absent if there was none. */
  controlChanges: z.array(controlChangeSchema).optional(),
  term: z.int(),
  licenseHash: z.string().nullable(),
  licenseTime: z.string().nullable(),
  open: z.boolean(),
  stateHash: z.string().nullable(),
  hashIndex: z.int().nullable(),
  servers: z.array(
    z.object({
      rank: z.int(),
      name: z.string(),
      state: z.union([serverStateSchema, z.literal('unreachable')]),
      /** Its role in the consensus configuration. `none`: the license names it, but it has not joined. */
      member: z.enum(['voter', 'learner', 'none']).optional(),
      addresses: z.array(z.string()),
      pid: z.int().optional(),
      version: z.string().optional(),
      lastApplied: z.int().optional(),
      stateHash: z.string().optional(),
      hashIndex: z.int().optional(),
      drained: z.boolean().optional(),
      clockOffsetMs: z.number().optional(),
      clockAlarm: z.boolean().optional(),
      /** Connections of clients. */
      clients: z.int().optional(),
      /** Free space on the disk of its data directory. */
      diskFreeBytes: z.number().optional(),
      /** Clients whose requests it relays to the leader. */
      relays: z.int().optional(),
      /**
       * While TLS addresses still accept plain connections: the number of clients, and the names of the servers, that
       * use such connections.
       */
      plain: z.object({ clients: z.int(), servers: z.array(z.string()) }).optional(),
      /** For administrators: the id of its machine, as `lic identity` prints it. */
      hostId: z.string().optional(),
      /** For administrators: the web pages whose clients are connected, those with the most connections first. */
      origins: z.array(z.object({ origin: z.string(), connections: z.int() })).optional(),
      trouble: z.string().optional(),
    }),
  ),
  pools: z.array(
    z.object({
      feature: z.string(),
      version: z.string(),
      count: z.union([z.int(), z.literal('uncounted')]),
      inUse: z.int(),
      free: z.int().nullable(),
      queued: z.int(),
      /** Seats in `inUse` that are borrowed. */
      borrowed: z.int().optional(),
      /** Seats in `inUse` that are booked, and that no checkout uses now. */
      booked: z.int().optional(),
      /** Seats that the policy keeps free for certain clients: of `free`, and beyond that of the overdraft. */
      reserved: z.int().optional(),
      /** For whom: `by` is the key of the rule, such as `user` or `group`. Names are masked like those of holders. */
      reservations: z.array(z.object({ by: z.string(), name: z.string(), count: z.int() })).optional(),
      /**
       * For metered features: the period of the counter. `inUse` units are used and `free` are left until `resetsAt`.
       */
      metered: z.enum(['day', 'month', 'year', 'once']).optional(),
      resetsAt: z.string().optional(),
      /** Seats allowed above the count, and those of them in use. */
      overdraft: z.int().optional(),
      overdrawn: z.int().optional(),
      /** Only while it grants nothing because its next period has not begun. */
      startsAt: z.string().optional(),
      expiresAt: z.string().optional(),
      /** With a grace period: its end, and whether it has begun. */
      graceUntil: z.string().optional(),
      inGrace: z.boolean().optional(),
      /**
       * The licensed count from now on, each until the next begins; the last lasts forever. Absent if `count` and
       * `expiresAt` say it all.
       */
      timeline: z
        .array(
          z.object({
            count: z.union([z.int(), z.literal('uncounted')]),
            /** The count without what is in its grace period, if that differs. */
            withoutGrace: z.int().optional(),
            overdraft: z.int().optional(),
            until: z.string().optional(),
          }),
        )
        .optional(),
      /** With named users: seats that have a user, and how many may change their user until `until`. */
      named: z.object({ seats: z.int(), changesLeft: z.int(), until: z.string() }).optional(),
      /**
       * If the license limits early returns: the borrowed seats that may still be returned early until `until`. Without
       * `until`, early returns are forbidden.
       */
      earlyReturns: z.object({ left: z.int(), until: z.string().optional() }).optional(),
      /** Seats in `count` that come from packages. */
      packages: z.array(z.object({ name: z.string(), count: z.union([z.int(), z.literal('uncounted')]) })).optional(),
      /** Features that a seat of this suite includes. */
      suite: z.array(z.object({ name: z.string(), version: z.string() })).optional(),
      /** Features that take tokens of this pool, with the tokens for each seat. */
      tokens: z.array(z.object({ name: z.string(), version: z.string(), tokens: z.int() })).optional(),
    }),
  ),
  grants: z.array(
    z.object({
      id: z.string(),
      feature: z.string(),
      version: z.string(),
      count: z.int(),
      user: z.string(),
      host: z.string(),
      since: z.string(),
      state: z.enum(['active', 'lingering', 'ending', 'borrowed']),
      /** Lingering: when the seats become free. Borrowed: when the borrow expires. */
      until: z.string().optional(),
      /** Grants with the same `share` use the same seats. */
      share: z.string().optional(),
      /** Absent if the grant takes seats of the feature itself. */
      takes: takesSchema.optional(),
      /** For a booking: the seats that were booked. `count` of them are not used by any checkout now. */
      booked: z.int().optional(),
      /** Its seats were drawn from a booking. */
      fromBooking: z.boolean().optional(),
      /** For `lic remove`; only if users and hosts are shown. */
      session: z.string().optional(),
      inGrace: z.boolean().optional(),
      overdraft: z.boolean().optional(),
      /** The stand-by that relays requests of its client; absent if the client is connected directly. */
      relayedBy: z.string().optional(),
    }),
  ),
  /** More grants exist than the report lists. */
  grantsCut: z.boolean(),
  sessions: z.int(),
  /** Notices as sentences, without those that `quorum` and `servers` show. */
  notices: z.array(z.string()),
  /** All notices, the most severe first. Servers of 0.0.0 have none: read them with `noticesOf`. */
  noticeDetails: z.array(noticeSchema).optional(),
});

export type Notice = z.infer<typeof noticeSchema>;
export type ControlChange = z.infer<typeof controlChangeSchema>;
export type NoticeSeverity = Notice['severity'];
export type ServerState = z.infer<typeof serverStateSchema>;
export type ControlHint = z.infer<typeof controlHintSchema>;
export type WireGrant = z.infer<typeof grantSchema>;
export type WireBorrow = z.infer<typeof borrowedSchema>;
export type WireConsumption = z.infer<typeof consumptionSchema>;
export type WireQueuePlace = z.infer<typeof queuePlaceSchema>;
export type WireDenial = z.infer<typeof denialSchema>;
export type StatusReport = z.infer<typeof statusReportSchema>;
