import * as z from 'zod';
import { holderDetails } from '../values.ts';
import { adviceSchema, costsSchema, omissions, sizingSchema } from './renewal.ts';

const seatMs = z.number().describe('the time in use, summed over all seats');
const seatUse = {
  peak: z.int().describe('the most seats in use at one time'),
  peakAt: z.string().nullable(),
  fullMs: z.number().describe('how long no licensed seat was free'),
  seatMs,
  denied: z.int().describe('denials that more seats would have prevented; each is attributed to only one version'),
};
const licensed = z.int().nullable();
const period = z.string().describe('`2026-12-17` or `2026-12`, in the requested time zone');
const highestLicensed = licensed.describe('the highest licensed count in that day or month; null if uncounted');
const byWeekdayAndHour = z.array(z.array(z.number())).describe('7 weekdays from Monday, each with 24 hours');
const heat = z
  .object({ mean: byWeekdayAndHour, peak: byWeekdayAndHour })
  .optional()
  .describe('with `feature`: seats in use');
const periodsOf = <Period extends z.ZodType>(one: Period) =>
  z.array(one).optional().describe('with `feature` or `detail`: every day or month, unless `omitsIdlePeriods` is set');

const poolSchema = z.object({
  feature: z.string(),
  version: z.string(),
  seats: licensed.describe('the licensed count at the end of the period; null: uncounted'),
  ...seatUse,
  periods: periodsOf(z.object({ period, ...seatUse, licensed: highestLicensed.optional() })),
  heat,
  fewer: z
    .object({
      seats: z.int().describe('the assumed number of seats'),
      people: z.int(),
      checkouts: z.int(),
      waitedMs: z.number().describe('the total waiting time'),
      longestMs: z.number(),
    })
    .optional()
    .describe('with `fewer`: who would have waited, assuming unchanged end times'),
});

/**
 * How a feature is licensed. `suite` and `tokens` are pools that serve other features, and `covered` is a feature that
 * such a pool serves.
 */
const featureKinds = ['floating', 'uncounted', 'named', 'metered', 'suite', 'tokens', 'covered'] as const;

const affected = z.object({ times: z.int(), people: z.int() });

const featureUseSchema = z.object({
  feature: z.string(),
  version: z.string(),
  replaces: z.array(z.string()).optional().describe('lower versions that it has replaced; its figures include theirs'),
  kind: z
    .enum(featureKinds)
    .describe('`covered` means that the feature draws its seats from the suite or token pool in `pool`'),
  licensed: licensed.describe(
    'the licensed seats, tokens or units at the end of the period. Null if uncounted, and 0 if expired or removed. For a `covered` feature, the seats that the whole pool could provide',
  ),
  counts: z
    .array(z.object({ from: z.string(), licensed }))
    .describe('the licensed count at the start of the period, and each change'),
  inGrace: z.literal(true).optional().describe('at the end of the period, all seats are in their grace period'),
  overdraft: z.int().optional().describe('the overdraft allowed above the count at the end of the period'),
  peak: z
    .int()
    .describe('the most seats or tokens in use at one time; `metered`: the most units in one license period'),
  peakAt: z.string().nullable(),
  level95: z.int().describe('the count that sufficed for 95 % of `busyMs`; 0 if `metered`'),
  level99: z.int(),
  busyMs: z.number().describe('how long any seat was in use'),
  fullMs: z.number().describe('how long the licensed count was fully in use; `covered`: that of its pool'),
  seatMs: seatMs.describe(
    "seats or tokens multiplied by their time in use; `covered`: its share of the pool's `seatMs`",
  ),
  users: z.int().describe('people who used it'),
  grants: z.int().describe('checkouts and borrows'),
  waited: affected
    .extend({ ms: z.number() })
    .describe('waits in the queue that ended in the period or are still pending'),
  denied: z
    .object({
      capacity: affected.describe('denials that a higher licensed count would have prevented'),
      policy: affected.describe(
        'denials caused by a policy rule; those caused by reservations are counted in `capacity`',
      ),
      other: affected.describe('denials for other reasons, such as an expired feature'),
    })
    .describe('each denial is attributed to one feature version, and to the suite or token pool that provides it'),
  peopleShort: z.int().describe('people who waited or were denied for lack of capacity'),
  demand: z
    .int()
    .optional()
    .describe(
      'with `peopleShort`: the count that would have met the demand on 95 % of the UTC days with use; a queued or denied request counts as a checkout of typical duration',
    ),
  pool: z
    .object({
      feature: z.string(),
      version: z.string(),
      kind: z.enum(['suite', 'tokens']),
      price: z.int().describe('the tokens that one seat costs; 1 in a suite'),
      licensed,
      peak: z.int(),
      fullMs: z.number(),
      seatMs,
    })
    .optional()
    .describe('`covered`: the state of the whole pool, which also has a row of its own'),
  named: z
    .object({
      owners: z.int().describe('seats that have an owner at the end of the period'),
      idle: z.int().describe('owners who did not use their seat in the period'),
      idleOwners: z.array(z.string()),
    })
    .optional(),
  units: z
    .object({
      used: z.int(),
      per: z.enum(['day', 'month', 'year', 'once']).optional().describe('the license period, in UTC'),
    })
    .optional()
    .describe('`metered`'),
  periods: periodsOf(z.object({ period, ...seatUse, licensed: highestLicensed, units: z.int() })),
  heat,
  lastUsedAt: z
    .string()
    .optional()
    .describe('the time of the last use, even if before the period; absent if no use was recorded'),
  expires: z
    .string()
    .optional()
    .describe('the last UTC day before the count next decreases, or before its grace period'),
  sizing: sizingSchema
    .optional()
    .describe('the sizing estimate for floating seats, suites and tokens; absent with `user` or `group`'),
  advice: adviceSchema.optional().describe('absent with `user` or `group`'),
});

/** What the rows of users, groups and projects have in common. Each of the three lists adds up to the pools' use. */
const share = {
  feature: z.string(),
  pool: z.string().optional().describe('the suite or the tokens that the seats were taken from'),
  grants: z.int(),
  seatMs: seatMs.describe(
    "its share of the pool's `seatMs`: a shared seat is split among its users, and linger time is attributed to the user who checked it in",
  ),
  units: z.int().optional().describe('of a metered feature'),
};
const userTimes = z.array(z.object({ user: z.string(), times: z.int() }));

const longHoldsSchema = z.object({
  user: z.string(),
  feature: z.string(),
  version: z.string(),
  pool: share.pool,
  kind: z.enum(['grant', 'borrow']),
  blocked: z
    .int()
    .describe('the minimum number of requests from other users that waited or were denied while the seats were held'),
  holds: z.int(),
  overnight: z
    .int()
    .describe(
      'the checkouts that had been held overnight (past 3:00 in the requested time zone) when they blocked a request',
    ),
  longestMs: z.number().describe('the longest time that a seat had been held when it blocked a request'),
  lastAt: z.string().describe('the last such request'),
  rule: z.string().describe("an entry for the policy's `features`; `idle` frees only seats without activity"),
});

/** The result of `usageSummary`. Each list begins with its largest row. */
export const usageSchema = z.object({
  from: z.string().nullable().describe('the start of the part of the period that has records; null if there are none'),
  to: z.string().nullable(),
  zone: z.string(),
  target: z.number().describe('the target of the advice, in percent'),
  features: z.array(featureUseSchema).describe('everything that was licensed in the period, whether used or not'),
  pools: z.array(poolSchema),
  users: z.array(
    z.object({
      ...share,
      user: z.string().describe('empty if the record does not say who held the seats'),
      hosts: z.int(),
      heldMs: z.number().optional().describe('the requested seats multiplied by the time they were held'),
      longestMs: z.number(),
    }),
  ),
  groups: z
    .array(z.object({ ...share, group: z.string().describe('empty for users in no group'), users: z.int() }))
    .describe(
      'usage by group, based on membership at the time of use; `seatMs` and `units` of a user in several groups are split equally',
    ),
  projects: z.array(
    z.object({ ...share, project: z.string().describe('empty for checkouts without a project'), users: z.int() }),
  ),
  denials: z.array(
    z.object({
      feature: z.string(),
      code: z.string(),
      cause: z.enum(['capacity', 'policy', 'other']).optional(),
      times: z.int(),
      users: z.int(),
      byUser: userTimes.optional().describe('with `detail`'),
    }),
  ),
  waits: z.array(
    z.object({
      feature: z.string(),
      count: z.int(),
      user: z.string(),
      host: z.string(),
      since: z.string(),
      waitedMs: z.number(),
      outcome: z.string(),
    }),
  ),
  units: z
    .array(
      z.object({
        feature: z.string(),
        version: z.string(),
        used: z.int(),
        byUser: z
          .array(z.object({ user: z.string(), used: z.int() }))
          .optional()
          .describe('with `detail`'),
      }),
    )
    .describe('metered features'),
  longHolds: z
    .array(longHoldsSchema)
    .describe('users who held seats for 10 hours or more while others could not get one'),
  incidents: z
    .array(
      z.object({
        code: z.string(),
        times: z.int(),
        first: z.string(),
        last: z.string(),
        record: z.int(),
        text: z.string().optional(),
      }),
    )
    .optional()
    .describe('with `detail`: grouped by code, including incidents before the period'),
  costs: costsSchema.optional().describe('if the policy has prices; absent with `user` or `group`'),
  cut: z.boolean().describe('the lists are split into pages, of which this is one; all figures cover all pages'),
  next: z.string().optional().describe('the `after` of the next page; absent on the last page'),
  totalRows: z
    .record(z.string(), z.int())
    .optional()
    .describe('with `cut`: the rows of each list on all pages, such as `features` or `costs.groups`'),
  continued: z
    .array(z.string())
    .optional()
    .describe('the lists whose first row repeats the last one of the previous page, with the rest of its inner list'),
  ...omissions,
  skipped: z.int().describe('lines that are not records: `lic report verify` finds them'),
  isChainBroken: z
    .boolean()
    .optional()
    .describe('with `check`: the hash chain is broken; `lic report verify` shows where'),
  missing: z.int().optional().describe('records in missing files; their time counts as unused'),
});

const steps = z.array(z.int());

/** The result of `usageCurve`. Each list has one value for each step. */
export const usageCurveSchema = z.object({
  from: z.string().describe('the start of the first step'),
  to: z.string().describe('the end of the last step, which may be shorter'),
  stepMs: z.int(),
  curves: z
    .array(
      z.object({
        feature: z.string(),
        version: z.string(),
        kind: z.enum(featureKinds),
        pool: z.string().optional().describe('`covered`: the suite or token pool, which has its own curve'),
        poolVersion: z.string().optional().describe('the version of `pool`'),
        peak: steps.describe('the most seats or tokens in use; `metered`: the units used in the license period so far'),
        mean: z.array(z.number()),
        licensed: z.array(licensed).describe('the highest licensed count; null: uncounted'),
        queued: steps.describe('the most checkouts that waited at one time'),
        denied: steps.describe('denials that more seats would have prevented'),
        units: steps.describe('units used'),
      }),
    )
    .describe('one for each version of the feature, and for each suite or token pool that serves it'),
});

const userEventSchema = z.object({
  kind: z.enum(['grant', 'borrow', 'wait', 'denial', 'units']),
  at: z.string().describe('when it began'),
  until: z.string().optional().describe('when a grant, borrow or wait ended; absent if it outlasted the period'),
  feature: z.string(),
  version: z.string().optional(),
  count: z.int(),
  host: z.string(),
  ...holderDetails,
  outcome: z.string().optional().describe('why a grant or borrow ended; for a wait `granted`, or why it ended'),
  code: z.string().optional().describe('the denial code; this field and the following ones are set only for denials'),
  times: z.int().optional().describe('equal denials'),
  reason: z.string().optional().describe('the reason, including the seat count or rule that applied at the time'),
  rule: z
    .object({ line: z.int(), text: z.string() })
    .optional()
    .describe('the policy rule that applied at the time, if the record is enough to identify it'),
});

/** The result of `userHistory`. */
export const userHistorySchema = z.object({
  rows: z.array(userEventSchema).describe('newest first'),
  total: z.int().describe('the number of matching rows across all pages'),
});

export type Usage = z.infer<typeof usageSchema>;
/** The use of one feature and version. A feature that several pools serve has a row for each. */
export type FeatureUse = z.infer<typeof featureUseSchema>;
export type FeatureKind = (typeof featureKinds)[number];
export type UsageCurve = z.infer<typeof usageCurveSchema>;
export type UserHistory = z.infer<typeof userHistorySchema>;
export type UserEvent = z.infer<typeof userEventSchema>;
