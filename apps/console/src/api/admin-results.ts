import * as z from 'zod/mini';

// The fields of results that the page reads. The protocol's own schemas need all of zod, which is larger than this
// page.

const seats = z.union([z.number(), z.literal('uncounted')]);
const texts = z.array(z.string());
const holder = { user: z.string(), host: z.string(), feature: z.string() };

/** The result of `licenseAdd` or `licenseRemove` with `dryRun`, unless nothing would change. */
export const reloadPreviewSchema = z.object({
  added: texts,
  replaced: texts,
  removed: texts,
  pools: z.array(
    z.object({
      feature: z.string(),
      version: z.string(),
      before: seats,
      after: seats,
      inUse: z.number(),
      over: z.number(),
      ends: z.optional(z.boolean()),
      inGrace: z.optional(z.boolean()),
      drops: z.optional(texts),
    }),
  ),
  timelines: z.array(z.object({ feature: z.string(), version: z.string(), before: z.string(), after: z.string() })),
  losses: z.array(z.object({ feature: z.string(), text: z.string() })),
  lossCount: z.number(),
  advice: texts,
  changeId: z.string(),
  grantsEnding: z.number(),
  holders: z.array(z.object({ ...holder, count: z.number() })),
});

export const policyIssuesSchema = z.array(z.object({ line: z.number(), message: z.string() }));

/** The result of `policyCheck`. */
export const policyPreviewSchema = z.object({
  added: texts,
  removed: texts,
  areGroupsChanged: z.boolean(),
  prices: z._default(z.object({ added: texts, removed: texts }), { added: [], removed: [] }),
  directoryGroups: z._default(z.object({ added: texts, removed: texts }), { added: [], removed: [] }),
  groups: z.optional(z.array(z.object({ kind: z.string(), name: z.string(), joins: texts, leaves: texts }))),
  denied: z.array(z.object({ ...holder, rule: z.object({ line: z.number(), text: z.string() }) })),
  deniedCount: z.number(),
  remarks: z._default(policyIssuesSchema, []),
});

/** The result of `policyShow`. */
export const policySchema = z.object({
  text: z.nullable(z.string()),
  revision: z.optional(z.string()),
  rules: z.optional(z.array(z.object({ line: z.number(), text: z.string() }))),
});

/** The result of `explain`. It has a code if the checkout would be denied. */
export const forecastSchema = z.object({
  code: z.optional(z.string()),
  rule: z.optional(z.object({ source: z.string(), where: z.string(), text: z.string() })),
});

/** The result of `names`. */
export const namedSeatsSchema = z.object({
  seats: z.array(
    z.object({ version: z.string(), user: z.string(), since: z.string(), isFree: z.optional(z.boolean()) }),
  ),
  cut: z.boolean(),
});

export type ReloadPreview = z.infer<typeof reloadPreviewSchema>;
export type PolicyInForce = z.infer<typeof policySchema>;
export type PolicyPreview = z.infer<typeof policyPreviewSchema>;
export type PolicyIssues = z.infer<typeof policyIssuesSchema>;
