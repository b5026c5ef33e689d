import * as z from 'zod';

const cents = z.int().describe('hundredths of the currency');

const outcomeSchema = z.object({
  seats: z.int().describe('the number of seats assumed for the whole period, excluding overdraft'),
  short: z
    .int()
    .describe('requests that would not have been granted immediately; retries from the same host count once'),
  servedPercent: z.number().describe('the percentage of requests that would have been granted immediately'),
  people: z.int().describe('people who would have waited or been denied'),
  waits: z.int().describe('checkouts that would have waited'),
  waitedMs: z.number().describe('the total waiting time'),
  denied: z.int().describe('checkouts that would have been denied for lack of seats'),
});

const rangeSchema = z.object({ low: z.int(), high: z.int() });

/** The count of a floating pool that meets a target, however short the period is. */
export const sizingSchema = z.object({
  target: z.number().describe('the percentage of requests that should get a seat immediately'),
  requests: z.int(),
  needed: z.int().describe('the count that met the target in the period, including any overdraft'),
  growth: z.int().describe('seats to add for growing demand'),
  margin: z.int().describe('seats to add because demand varies from week to week'),
  present: outcomeSchema.describe('the outcome for the period with the licensed count'),
  proposed: outcomeSchema.describe('the outcome for the period with the recommended count, if there is enough data'),
  range: rangeSchema
    .extend({
      estimated: z.int().describe('the part of `needed` that is above the peak'),
      unclearRetries: z.int().describe('denials that count as retries, but may be separate jobs on one host; 0 if few'),
    })
    .optional()
    .describe('around the proposed count, if much of the demand is estimated from denials and waits'),
});

/** What to do with a feature at its renewal. */
export const adviceSchema = z.object({
  action: z
    .enum(['cancel', 'buy', 'reduce', 'keep', 'none'])
    .describe('`none`: there is too little data for a recommendation, or nothing to count'),
  recommended: z.int().nullable().describe('seats, tokens or units; null if there is no count to recommend'),
  range: rangeSchema
    .optional()
    .describe('the likely range of the required count, if much of the demand is estimated from denials and waits'),
  change: z.int().describe('the recommended count minus the licensed count; 0 without a recommended count'),
  reason: z.string().describe('a stable code, such as `UNUSED` or `SHORT`'),
  text: z.string().describe('the reason, in a sentence or two'),
  rank: z.int().describe('the zero-based position in a list sorted by `due`, earliest first'),
  centsPerYear: cents
    .optional()
    .describe('the annual cost of the change, if the feature has a price; negative for a saving'),
  decision: z
    .string()
    .optional()
    .describe('`renew` if the feature is in demand, and has expired or will within 90 days; otherwise the `action`'),
  due: z.string().optional().describe('the UTC day of the expiry; for a purchase, at the latest the end of the period'),
  evidenceDays: z
    .int()
    .optional()
    .describe('the days in the period that have records and on which the feature was licensed'),
  gain: z
    .object({
      people: z.int().describe('people who would no longer have waited or been denied'),
      waitedMs: z.number().describe('waiting that would have been avoided'),
      centsPerPerson: cents.optional().describe('`centsPerYear` divided by `people`'),
      centsPerHour: cents.optional().describe('the cost of the change in the period, per hour of waiting avoided'),
    })
    .optional()
    .describe('the effect that changing a floating count would have had in the period; negative for a reduction'),
});

const pool = { feature: z.string(), version: z.string() };
const payer = {
  name: z.string().describe('empty for use without a group, or without a project'),
  cents,
  features: z
    .array(z.object({ feature: z.string(), cents }))
    .describe('suites and token pools, rather than the features they cover'),
};

/** The costs of a period. The groups and `unusedCents` add up to `cents`, and so do the projects and `unusedCents`. */
export const costsSchema = z.object({
  currency: z.string().describe('an ISO 4217 code, such as `EUR`'),
  cents: cents.describe('the cost of all features that have a price, in hundredths of the currency'),
  unusedCents: cents.describe('the cost of seats that were never needed, which is not charged to any group or project'),
  features: z.array(z.object({ ...pool, cents, unusedCents: cents })),
  groups: z.array(z.object(payer)),
  projects: z.array(z.object(payer)),
  unpriced: z.array(z.object(pool)).describe('features without a price'),
});

const estimatedSchema = outcomeSchema.extend({
  change: z.int().describe('the change from the count at the end of the period; negative for fewer seats'),
  longestMs: z.number(),
});

/** The result of `usageEstimate`. */
export const estimateSchema = z.object({
  progress: z.number().describe('from 0 to 1; repeat the request until the result has `pools`'),
  pools: z
    .array(
      z.object({
        ...pool,
        seats: z.int().describe('the licensed count at the end of the period'),
        recommended: z.int().optional().describe('the recommended count, if there is one'),
        outcomes: z.array(estimatedSchema).describe('sorted by seat count, ascending'),
        assumptions: z.array(z.string()).describe('sentences to show with the outcomes'),
      }),
    )
    .optional()
    .describe('the floating pools that serve the feature; absent until the estimate is done'),
});

/** The fields in which a summary or a table says what it does not list. */
export const omissions = {
  folded: z
    .array(z.enum(['users', 'projects', 'hosts', 'features']))
    .optional()
    .describe(
      'the kinds of names that exceed their limit. Further ones count as one, named `(others)`, so hours, units and costs add up, but counts of names are lower bounds',
    ),
  omitsIdlePeriods: z.literal(true).optional().describe('the periods in which a feature was not used are left out'),
};

/** The result of `usageTable`. */
export const tablePageSchema = z.object({
  csv: z.string().describe('whole lines; the first page begins with a byte order mark and the header'),
  rows: z.int().describe('of the whole table'),
  bytes: z.int().describe('the size of the whole table in UTF-8'),
  next: z.string().optional().describe('the `after` of the next page; absent on the last page'),
  ...omissions,
});

export type TablePage = z.infer<typeof tablePageSchema>;
export type Advice = z.infer<typeof adviceSchema>;
export type Outcome = z.infer<typeof outcomeSchema>;
export type Sizing = z.infer<typeof sizingSchema>;
export type Costs = z.infer<typeof costsSchema>;
export type Estimate = z.infer<typeof estimateSchema>;
