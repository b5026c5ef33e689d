import { endReasons } from '@lic/core/internal';
import * as z from 'zod';
import { protocolLimits } from './limits.ts';

/** 128 random bits, base64url. */
export const id128Schema = z.string().regex(/^[A-Za-z0-9_-]{22}$/, 'expected 22 characters of base64url');
export const nonceSchema = z.string().regex(/^[A-Za-z0-9_-]{43}$/, 'expected 43 characters of base64url (32 bytes)');
export const nameSchema = z.string().min(1).max(protocolLimits.nameCharsMax);
const count = z.int().min(1).max(protocolLimits.countMax);
const ms = z.number().min(0);

/** What a sentence says, as a code with values. A newer server may send other codes and values. */
export const causeSchema = z.object({
  code: z.string(),
  values: z.record(z.string(), z.union([z.string(), z.number()])).optional(),
});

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
  /** The license time of the grant, in UTC milliseconds. */
  sinceMs: z.number(),
  leaseMs: ms,
  reclaim: z.enum(['lease', 'disconnect']),
  state: z.enum(['active', 'ending']),
  /** License time at which the feature expires, without its grace period. Absent if it is permanent. */
  expiresAtMs: z.number().optional(),
  /** Set if the seats were granted in the grace period, after the feature expired. */
  inGrace: z.boolean().optional(),
  /** The grant exceeded the licensed count. */
  overdraft: z.boolean().optional(),
  /** Grants with the same `share` use the same seats. */
  share: z.string().optional(),
  /** The suite seats or tokens that the grant takes. Absent if it takes seats of the feature itself. */
  takes: takesSchema.optional(),
  /** Text of the vendor for the product, from the license. */
  vendorData: z.string().optional(),
  ending: z.object({ reason: endReasonSchema, note: z.string().optional() }).optional(),
  checkoutSeq: z.int(),
  /** Set in `resumed` while the feature waits after a recovery. Only a client that already holds the grant may keep it. */
  notOpen: z.literal(true).optional(),
});

/** Borrowed seats, for the client that borrowed them. */
export const borrowedSchema = z.object({
  /** The public id of the borrow, as reports show it: `b12`. */
  id: z.string(),
  feature: z.string(),
  version: z.string(),
  count,
  /** The license time at which the borrow began, in UTC milliseconds. */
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
  /** Set if the units were used in the grace period. */
  inGrace: z.boolean().optional(),
});

export const queuePlaceSchema = z.object({
  id: z.string(),
  feature: z.string(),
  count,
  checkoutSeq: z.int(),
  position: z.int(),
  untilMs: z.number(),
  /** Set if the checkout waits for a `max` rule of the policy before it joins the queue. */
  isAtLimit: z.boolean().optional(),
});

export const denialSchema = z.object({
  /** The stable code of the denial, such as `NO_SEATS`. */
  code: z.string(),
  /** The name of the denied feature. */
  feature: z.string(),
  /** A text for the user: what was denied, why, and what can be done. */
  message: z.string(),
  /** The number of seats or units that were requested. */
  requested: z.number(),
  /** The number of licensed seats or units that could serve the request. */
  count: z.number().optional(),
  /** The number of seats or units that may be taken above `count`. */
  overdraft: z.number().optional(),
  /** The number of seats in use, or of used units. */
  inUse: z.number().optional(),
  /** The number of checkouts in the feature's queue. */
  queued: z.number().optional(),
  /** Up to ten holders of the seats, the oldest grants first. */
  holders: z.array(z.object({ user: z.string(), host: z.string(), count: z.number(), sinceMs: z.number() })).optional(),
  /** The time until checkouts open. Set with `NOT_OPEN_YET`. */
  leftMs: z.number().optional(),
  /** The versions that are licensed. Set with `VERSION_NOT_LICENSED`. */
  versions: z.array(z.string()).optional(),
  /** The end of maintenance, in UTC milliseconds. Set with `RELEASE_NOT_COVERED`. */
  supportedUntilMs: z.number().optional(),
  /**
   * The rule that decided: a field of the license, a line of the policy, or a limit or state of the servers; from
   * protocol version 2 on.
   */
  rule: z.object({ source: z.enum(['license', 'policy', 'server']), where: z.string(), text: z.string() }).optional(),
  /** License time at which more seats will be free. */
  earliestMs: z.number().optional(),
});

/**
 * The severities of notices, in ascending order. `info`: no action is needed; `critical`: users are affected, or soon
 * will be.
 */
export const noticeSeverities = ['info', 'warning', 'critical'] as const;

/** Something that an administrator should know. */
export const noticeSchema = z.object({
  /** The id of the notice. It is unique in a report, and stays the same for as long as the cause lasts. */
  id: z.string(),
  /** The kind of notice: one of `noticeCodes`. A newer server may send other codes. */
  code: z.string(),
  severity: z.enum(noticeSeverities),
  /** The name of the server that the notice is about. The text does not repeat it. */
  server: z.string().optional(),
  /** The feature that the notice is about, if there is exactly one. */
  feature: z.string().optional(),
  text: z.string(),
  /** What `text` says, for the codes whose notices have different causes. */
  cause: causeSchema.optional(),
  /** The remedy. Commands and keys are in backticks. */
  advice: z.string(),
  /** Set if the advice is the report's whole list of `nextSteps`, which several notices may share. */
  seeNextSteps: z.boolean().optional(),
  /** The acknowledgement, if the notice has one: its ISO time and, for administrators, its author and note. */
  acknowledged: z.object({ at: z.string(), by: z.string().optional(), note: z.string().optional() }).optional(),
});

/** One thing that an administrator has to do (docs/reference/notices.md, Next steps). */
export const nextStepSchema = z.object({
  /** What to do, such as `start` or `rejoin`. A newer server may send other actions. */
  action: z.string(),
  /** The name of the server on which to do it. */
  server: z.string(),
  /** The server to join, or the other end of a failed link. */
  other: z.string().optional(),
  /** The reason, as a code. */
  why: z.string(),
  /** Set if the step belongs to one of several alternatives: the servers whose data that alternative keeps. */
  keeps: z.array(z.string()).optional(),
  /** The command to run, without options for addresses and tokens. */
  command: z.string().optional(),
  /** The longest time for which a feature stays closed after this step. */
  waitMs: z.number().optional(),
  /** The step in words. Commands are in backticks. */
  text: z.string(),
});

/** A server has become the leader. `since`, `reason` and `from` are as in `control` of a report. */
export const controlChangeSchema = z.object({
  term: z.int(),
  server: z.string(),
  since: z.string(),
  reason: z.string(),
  from: z.string().optional(),
});

/** What a request has said about its holder, besides the user. Like names, these fields are not public. */
export const holderDetails = {
  project: z.string().optional().describe('the project of the request, or else of its client'),
  via: z.string().optional().describe('the account of the service that asked for `user`'),
  label: z.string().optional().describe("the request's free text, such as a trace id"),
};

const poolTotalsSchema = z.object({
  /** The number of pools. */
  pools: z.int(),
  /** The number of pools that are within a licensed period. */
  licensed: z.int(),
  /** The sum of `queued`. */
  queued: z.int(),
  /** The first few features without a free seat, and the number of all such features. */
  full: z.array(z.string()),
  fullCount: z.int(),
  /** The next time that licensed seats expire: the first feature, and how many features lose seats then. */
  nextEnd: z.object({ at: z.string(), feature: z.string(), count: z.int() }).optional(),
});

/** The output of `lic status --json` (docs/reference/administration-requests.md, Every field of a report). */
export const statusReportSchema = z.object({
  /** Whether the servers have a quorum, and so can grant seats. */
  quorum: z.boolean(),
  /** Whether the data may be outdated, because no leader has confirmed it. */
  stale: z.boolean(),
  /** The ISO time at which the data was current. Set only if the report is `stale`. */
  asOf: z.string().optional(),
  /** Whether the triad is not in sync, for example because a server is unreachable. */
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
  /** The current Raft term. */
  term: z.int(),
  /** The active ledger version. Absent if the report is `stale`. */
  ledgerVersion: z.int().optional(),
  /** The oldest release of lic that the servers can be rolled back to. */
  oldestRelease: z.string().optional(),
  /** The hash of the active licenses, or null if there are none. */
  licenseHash: z.string().nullable(),
  /** The `revision` of `policyShow`. Only callers with a role get it. */
  policyRevision: z.string().optional(),
  /** The present license time, which the next command would get, in ISO format. */
  licenseTime: z.string().nullable(),
  /** Whether checkouts are open. They are closed for a while after the servers were formed or recovered. */
  open: z.boolean(),
  /** While `open` is false: the number of features whose own wait is over. Absent if there are none. */
  openFeatures: z.int().optional(),
  /** Set while the servers yield to another instance: the names of its servers, as far as the log has them. */
  yieldsTo: z.array(z.string()).optional(),
  /** The hash of the ledger at `hashIndex`. */
  stateHash: z.string().nullable(),
  /** The log index that `stateHash` belongs to. */
  hashIndex: z.int().nullable(),
  /** The state of each server. */
  servers: z.array(
    z.object({
      rank: z.int(),
      name: z.string(),
      state: z.union([serverStateSchema, z.literal('unreachable')]),
      /** The server's role in the consensus configuration. `none`: the license names it, but it has not joined. */
      member: z.enum(['voter', 'learner', 'none']).optional(),
      addresses: z.array(z.string()),
      pid: z.int().optional(),
      version: z.string().optional(),
      /** Set if the server's configuration has `holdUpgrade`. */
      holdsUpgrade: z.boolean().optional(),
      lastApplied: z.int().optional(),
      stateHash: z.string().optional(),
      hashIndex: z.int().optional(),
      drained: z.boolean().optional(),
      clockOffsetMs: z.number().optional(),
      clockAlarm: z.boolean().optional(),
      /** The number of client connections. */
      clients: z.int().optional(),
      /** Free space on the disk of the server's data directory. */
      diskFreeBytes: z.number().optional(),
      /** The number of clients whose requests the server relays to the leader. */
      relays: z.int().optional(),
      /**
       * The number of clients, and the names of the servers, that connect without TLS. Set only while TLS addresses
       * still accept plain connections.
       */
      plain: z.object({ clients: z.int(), servers: z.array(z.string()) }).optional(),
      /** The id of the server's machine, as `lic identity` prints it. Only administrators see it. */
      hostId: z.string().optional(),
      /** The web origins whose clients are connected, sorted by most connections. Only administrators see them. */
      origins: z.array(z.object({ origin: z.string(), connections: z.int() })).optional(),
      trouble: z.string().optional(),
      /** The cause of `trouble`. `troubleCodeOf` reads it, and maps unknown codes to `OTHER`. */
      troubleCause: causeSchema.optional(),
      /** For an unreachable server: when the reporting server last heard from it, in ISO format. */
      lastContact: z.string().optional(),
    }),
  ),
  /** The seats or units of each feature and version. See also `poolsCut`. */
  pools: z.array(
    z.object({
      feature: z.string(),
      version: z.string(),
      count: z.union([z.int(), z.literal('uncounted')]),
      inUse: z.int(),
      free: z.int().nullable(),
      queued: z.int(),
      /** Checkouts that wait for a `max` rule of the policy. They are not part of `queued`. */
      atLimit: z.int().optional(),
      /** Set while `open` of the report is false, if this feature's own wait is over. */
      open: z.boolean().optional(),
      /** Seats in `inUse` that are borrowed. */
      borrowed: z.int().optional(),
      /** Seats in `inUse` that are booked, and that no checkout uses now. */
      booked: z.int().optional(),
      /**
       * The number of seats that the policy reserves for certain clients. They are part of `free`, and any excess is
       * part of the overdraft.
       */
      reserved: z.int().optional(),
      /**
       * The reservations behind `reserved`. `by` is the key of the rule, such as `user` or `group`. Names are masked
       * like those of holders.
       */
      reservations: z.array(z.object({ by: z.string(), name: z.string(), count: z.int() })).optional(),
      /** Set if `reservations` is absent or incomplete, although seats are reserved. The query `pools` lists more. */
      reservationsCut: z.boolean().optional(),
      /**
       * For metered features: the period of the counter. `inUse` units are used and `free` are left until `resetsAt`.
       */
      metered: z.enum(['day', 'month', 'year', 'once']).optional(),
      resetsAt: z.string().optional(),
      /** The number of seats that may be taken above the count. */
      overdraft: z.int().optional(),
      /** The number of overdraft seats in use. */
      overdrawn: z.int().optional(),
      /** When the next licensed period begins. Set only while the pool grants nothing until then. */
      startsAt: z.string().optional(),
      expiresAt: z.string().optional(),
      /** The end of the grace period, if the license has one. */
      graceUntil: z.string().optional(),
      /** Whether the feature has expired, and is in its grace period. */
      inGrace: z.boolean().optional(),
      /**
       * The licensed count from now on, as steps. Each step lasts until the next begins, and the last one lasts
       * forever. Absent if it adds nothing to `count` and `expiresAt`.
       */
      timeline: z
        .array(
          z.object({
            count: z.union([z.int(), z.literal('uncounted')]),
            /** The count without the seats that are in their grace period. Absent if it equals `count`. */
            withoutGrace: z.int().optional(),
            overdraft: z.int().optional(),
            until: z.string().optional(),
          }),
        )
        .optional(),
      /** The number of seats that have a named user, and the reassignments that remain until `until`. */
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
  /** Set if more pools exist than the report lists. The query `pools` has the rest, from the offset `pools.length`. */
  poolsCut: z.boolean().optional(),
  /** Set with `poolsCut`: figures of all pools, listed or not. */
  poolTotals: poolTotalsSchema.optional(),
  /** The current grants, including lingering and borrowed seats. See also `grantsCut`. */
  grants: z.array(
    z.object({
      id: z.string(),
      feature: z.string(),
      version: z.string(),
      count: z.int(),
      user: z.string(),
      host: z.string(),
      ...holderDetails,
      since: z.string(),
      state: z.enum(['active', 'lingering', 'ending', 'borrowed']),
      /**
       * When lingering seats become free, or when a borrow expires. The server in control also says when an ending grant
       * is free at the latest.
       */
      until: z.string().optional(),
      /** Grants with the same `share` use the same seats. */
      share: z.string().optional(),
      /** The suite seats or tokens that the grant takes. Absent if it takes seats of the feature itself. */
      takes: takesSchema.optional(),
      /** For a booking: the seats that were booked. `count` of them are not used by any checkout now. */
      booked: z.int().optional(),
      /** Set if the seats were drawn from a booking. */
      fromBooking: z.boolean().optional(),
      /** The session that holds the grant, for `lic remove`. Present only if users and hosts are shown. */
      session: z.string().optional(),
      inGrace: z.boolean().optional(),
      overdraft: z.boolean().optional(),
      /** The standby that relays requests of its client; absent if the client is connected directly. */
      relayedBy: z.string().optional(),
    }),
  ),
  /** More grants exist than the report lists. */
  grantsCut: z.boolean(),
  /** Set with `grantsCut`: the number of all grants. */
  grantCount: z.int().optional(),
  /** The number of client sessions. */
  sessions: z.int(),
  /** Notices as sentences, without those that `quorum` and `servers` show. */
  notices: z.array(z.string()),
  /** All notices, the most severe first. */
  noticeDetails: z.array(noticeSchema),
  /** The steps that bring the servers back in sync, in order. Absent if there are none, and on a shared log. */
  nextSteps: z.array(nextStepSchema).optional(),
});

export type Notice = z.infer<typeof noticeSchema>;
/** One thing that an administrator has to do, as in `nextSteps` of a status report. */
export type NextStep = z.infer<typeof nextStepSchema>;
export type ControlChange = z.infer<typeof controlChangeSchema>;
export type NoticeSeverity = Notice['severity'];
export type ServerState = z.infer<typeof serverStateSchema>;
export type ControlHint = z.infer<typeof controlHintSchema>;
export type WireGrant = z.infer<typeof grantSchema>;
export type WireConsumption = z.infer<typeof consumptionSchema>;
export type WireQueuePlace = z.infer<typeof queuePlaceSchema>;
/** A server's explanation of why it did not grant a request. */
export type WireDenial = z.infer<typeof denialSchema>;
/** The state of the servers, their seats and their grants, as `lic status --json` prints it. */
export type StatusReport = z.infer<typeof statusReportSchema>;
