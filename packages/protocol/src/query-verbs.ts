import { monthPattern } from '@lic/core/internal';
import * as z from 'zod';
import { advisedActions } from './api/feature-filter.ts';
import { summaryListNames } from './api/summary-lists.ts';
import { protocolLimits } from './limits.ts';
import { queryLimits } from './query-limits.ts';
import { nameSchema } from './values.ts';

/** When the list of grants calls a holder idle or silent. A client is also silent after half of its lease. */
export const activityLimits = {
  /** The time since the last reported activity after which a holder counts as idle. */
  idleMsMin: 5 * 60_000,
  /** The time since its last message after which a client without a connection counts as silent. */
  disconnectedMsMin: 10_000,
} as const;

const page = {
  q: z.string().max(256).optional().describe('words that must all occur in a row; case-insensitive'),
  offset: z.int().min(0).optional().describe('rows to skip'),
  limit: z
    .int()
    .min(0)
    .max(queryLimits.rowsMax)
    .optional()
    .describe(`rows to list, by default ${queryLimits.rowsDefault}, at most ${queryLimits.rowsMax}`),
};
const feature = nameSchema.optional().describe('this feature only');
const user = nameSchema.optional().describe('this user only');
const requests = {
  ...page,
  feature,
  user,
  group: nameSchema.optional().describe('only members of this policy group'),
};
const cursor = z
  .string()
  .regex(/^\d-\d{1,15}$/, 'expected the `next` or `rest` of an earlier page')
  .optional();
const from = cursor.describe(
  '`rest` from the previous page; the fast way to read all rows, since `total` then counts only the page; not with `sort`',
);
const requestOrders = ['user', 'host', 'group', 'feature', 'count'] as const;
const sortBy = <const Order extends string>(...orders: readonly Order[]) =>
  z
    .enum(orders.flatMap((order) => [order, `-${order}` as const]))
    .optional()
    .describe('the sort order; a leading minus sign means descending');
const dayOrMoment = z.union(
  [z.iso.date(), z.iso.datetime({ offset: true }), z.iso.datetime({ offset: true, precision: -1 })],
  'expected a date such as 2026-12-17, or a timestamp such as 2026-12-17T08:00Z',
);
const range = {
  from: dayOrMoment.optional().describe('the first day, or a timestamp'),
  to: dayOrMoment.optional().describe('the last day, or a timestamp'),
  zone: nameSchema.optional().describe('the time zone of days and hours, such as `Europe/Berlin`, by default UTC'),
};
const target = z
  .number()
  .min(50)
  .max(100)
  .optional()
  .describe('for the advice: the percentage of requests that should get a seat immediately, by default 99');
const selection = {
  ...range,
  feature: nameSchema
    .optional()
    .describe('this feature only, with the pools that serve it, its periods and its heat map'),
  features: z.array(nameSchema).max(queryLimits.historiesMax).optional().describe('these features only'),
  user: nameSchema
    .optional()
    .describe("only this user's shares, waits and denials; peaks, levels and periods still cover everyone"),
  group: nameSchema.optional().describe('like `user`, but for a policy group, based on its members at the time of use'),
  per: z.enum(['day', 'month', 'year']).optional().describe('`day`, the default, `month` or `year`'),
  target,
};
const nextPage = z
  .string()
  .regex(/^\d{1,15}-[0-9a-f]{16}-\d{1,10}$/, 'expected the `next` of an earlier page')
  .optional()
  .describe('`next` from the previous page, from any server');
const seatCount = z.int().min(1).max(protocolLimits.countMax).optional();

/** The tables of a usage summary that can be exported as CSV. */
export const summaryTables = [
  'features',
  'pools',
  'periods',
  'heat',
  'users',
  'groups',
  'projects',
  'groupCosts',
  'projectCosts',
  'denials',
  'waits',
  'units',
  'longHolds',
] as const;
export type SummaryTable = (typeof summaryTables)[number];

/** The fields that select rows of a table. Unlike those of a summary, they don't change any figure. */
export const tableFilter = {
  q: page.q.describe('`features` only: words that must all occur in the name, version or pool; case-insensitive'),
  advised: z.enum(advisedActions).optional().describe('`features` only: rows with this advice'),
  where: z
    .array(z.string().max(512).regex(/^\w+=/, 'expected COLUMN=VALUE, such as version=12.0'))
    .max(queryLimits.conditionsMax)
    .optional()
    .describe('only rows that have all these values, each given as `COLUMN=VALUE`'),
};

// Each description is the verb's row in docs/reference/administration-requests.md, and `role` is what its sender
// needs. With `isPublic`, callers without a role are answered too, with the fields that the server declares as public.

/**
 * Verbs that only read. The asked server answers from what it has applied, with or without a quorum.
 * `@lic/protocol/api` has their results.
 */
export const querySchema = z.discriminatedUnion('verb', [
  z
    .strictObject({ verb: z.literal('me') })
    .describe('Identifies the caller and the responding server')
    .meta({ role: 'viewer', isPublic: true }),
  z
    .strictObject({ verb: z.literal('site') })
    .describe("Each vendor's triad at this site, with its health, fully used features and next expiry")
    .meta({ role: 'viewer', isPublic: true }),
  z
    .strictObject({ verb: z.literal('licenses') })
    .describe('The active licenses')
    .meta({ role: 'viewer', isPublic: true }),
  z
    .strictObject({ verb: z.literal('licenseFiles') })
    .describe('The signed files of the active licenses')
    .meta({ role: 'viewer' }),
  z
    .strictObject({ verb: z.literal('recoveryPreview') })
    .describe('When each feature would become available after a recovery of the queried server')
    .meta({ role: 'viewer' }),
  z
    .strictObject({
      verb: z.literal('pools'),
      feature: nameSchema
        .optional()
        .describe('only the pools of this feature, and the suites and tokens that serve it'),
      offset: page.offset,
      limit: page.limit,
      reservations: z
        .int()
        .min(0)
        .max(queryLimits.reservationsMax)
        .optional()
        .describe(
          `reservations to list for each pool, by default ${queryLimits.reservationsDefault}, at most ${queryLimits.reservationsMax}`,
        ),
    })
    .describe("Lists the pools with all their details, in the status report's order")
    .meta({ role: 'viewer', isPublic: true }),
  z
    .strictObject({
      verb: z.literal('grants'),
      ...requests,
      only: z
        .enum(['borrowed', 'idle', 'silent'])
        .optional()
        .describe('only borrows, idle grants, or grants of unresponsive clients'),
      sort: sortBy(...requestOrders, 'since', 'until', 'state'),
      after: cursor.describe(
        '`next` from the previous page, so that no grant is skipped when others end; not with `sort`',
      ),
      from,
    })
    .describe('Searches grants and borrows, oldest first')
    .meta({ role: 'viewer', isPublic: true }),
  z
    .strictObject({ verb: z.literal('queue'), ...requests, sort: sortBy(...requestOrders, 'position', 'until'), from })
    .describe('Searches waiting checkouts, in queue order')
    .meta({ role: 'viewer', isPublic: true }),
  z
    .strictObject({ verb: z.literal('denials'), ...requests, sort: sortBy(...requestOrders, 'at', 'times', 'code') })
    .describe('Searches the latest denials, newest first, each with its rule')
    .meta({ role: 'viewer', isPublic: true }),
  z
    .strictObject({ verb: z.literal('users'), ...page, user, sort: sortBy('user', 'group', 'seats') })
    .describe('Searches users by name, host and group, including those without seats')
    .meta({ role: 'viewer', isPublic: true }),
  z
    .strictObject({
      verb: z.literal('policySeats'),
      feature: nameSchema,
      clients: z
        .array(z.strictObject({ user: nameSchema, host: nameSchema, project: nameSchema }).partial())
        .max(queryLimits.clientsMax)
        .describe(
          `up to ${queryLimits.clientsMax}, each with any of \`user\`, \`host\` and \`project\`; only \`host\` counts if names are masked`,
        ),
    })
    .describe("For schedulers: the seats that the policy allows and reserves for clients at the caller's address")
    .meta({ role: 'viewer', isPublic: true }),
  z
    .strictObject({
      verb: z.literal('history'),
      feature: z
        .array(nameSchema)
        .max(queryLimits.historiesMax)
        .optional()
        .describe(`up to ${queryLimits.historiesMax} features, by default the first of the license`),
    })
    .describe('Seats in use during the last eight hours')
    .meta({ role: 'viewer', isPublic: true }),
  z
    .strictObject({
      verb: z.literal('usageSummary'),
      ...selection,
      detail: z
        .enum(['all', 'paged', 'used'])
        .optional()
        .describe(
          '`all` adds the periods of all features, the users of denials and units, and incidents, and is refused if that exceeds a page; `paged` gives the same in pages; `used` is like `paged`, without idle periods',
        ),
      check: z.literal('chain').optional().describe('`chain` checks the hashes of the whole record, but no signatures'),
      fewer: z.int().min(1).optional().describe('estimates who would have waited with this many fewer seats'),
      after: nextPage,
      lists: z
        .array(z.enum(summaryListNames))
        .max(summaryListNames.length)
        .optional()
        .describe(
          `computes only these of the long lists, and leaves the others empty: ${summaryListNames.map((name) => `\`${name}\``).join(', ')}`,
        ),
    })
    .describe('Summarizes the usage record')
    .meta({ role: 'viewer' }),
  z
    .strictObject({
      verb: z.literal('usageTable'),
      table: z.enum(summaryTables),
      ...selection,
      ...tableFilter,
      after: nextPage,
    })
    .describe('One page of a summary table, as CSV')
    .meta({ role: 'viewer' }),
  z
    .strictObject({
      verb: z.literal('usageEstimate'),
      feature: nameSchema,
      ...range,
      target,
      more: seatCount.describe('estimates the effect of adding this many seats'),
      fewer: seatCount.describe(
        'estimates the effect of removing this many seats; if `more` and `fewer` are both omitted, several counts are estimated',
      ),
    })
    .describe('Estimates waits and denials for other seat counts. Poll until done; stop polling to cancel')
    .meta({ role: 'viewer' }),
  z
    .strictObject({
      verb: z.literal('usageCurve'),
      feature: nameSchema,
      ...range,
      steps: z
        .int()
        .min(1)
        .max(queryLimits.stepsMax)
        .optional()
        .describe(`the maximum number of steps, by default ${queryLimits.stepsDefault}; a step is a minute or longer`),
    })
    .describe('Seats in use, licensed seats and queued requests over time, from the usage record')
    .meta({ role: 'viewer' }),
  z
    .strictObject({
      verb: z.literal('userHistory'),
      user: nameSchema,
      ...range,
      feature,
      kind: z.enum(['grant', 'borrow', 'wait', 'denial', 'units']).optional().describe('rows of this kind only'),
      offset: page.offset,
      limit: page.limit,
    })
    .describe("A user's grants, waits and denials, newest first, from the usage record")
    .meta({ role: 'viewer' }),
  z
    .strictObject({
      verb: z.literal('statement'),
      month: z.string().regex(monthPattern, 'expected a month such as 2026-11').describe('such as `2026-11`, in UTC'),
    })
    .describe(
      'Returns the signed usage totals for a month, without user names. Unlike other queries, this one requires a quorum',
    )
    .meta({ role: 'viewer' }),
  z
    .strictObject({
      verb: z.literal('groups'),
      ...page,
      name: nameSchema.optional().describe('this group only'),
      memberOffset: z
        .int()
        .min(0)
        .optional()
        .describe('members to skip in each group; start with 0 to fetch all members of a large group'),
    })
    .describe("Searches the policy's groups by their names and members")
    .meta({ role: 'viewer' }),
  z
    .strictObject({
      verb: z.literal('rules'),
      ...page,
      feature: z
        .array(nameSchema)
        .max(queryLimits.historiesMax)
        .optional()
        .describe(`only the rules for these features, up to ${queryLimits.historiesMax}, and for every feature`),
    })
    .describe("Searches the policy's rules, in the order of their lines")
    .meta({ role: 'viewer' }),
  z
    .strictObject({ verb: z.literal('acts'), ...page })
    .describe('Searches the latest administrative actions, newest first')
    .meta({ role: 'viewer' }),
]);

export type QueryRequest = z.infer<typeof querySchema>;
/** The request of one query. */
export type Query<Verb extends QueryRequest['verb']> = Extract<QueryRequest, { verb: Verb }>;

const queries = new Map<string, { readonly isPublic: boolean }>(
  querySchema.options.map((schema) => [schema.shape.verb.value, { isPublic: schema.meta()?.['isPublic'] === true }]),
);

export const isQuery = (request: { readonly verb: string }): request is QueryRequest => queries.has(request.verb);

/** Whether a verb is also answered for callers without a role. */
export const isPublicVerb = (verb: string): boolean => queries.get(verb)?.isPublic === true;
