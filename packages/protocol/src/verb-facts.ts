// Parts of the results of administrative verbs. They are functions, so that the CLI does not spend startup time on
// building them.

import * as z from 'zod';
import { causeSchema } from './values.ts';

export const texts = () => z.array(z.string());
export const instant = () => z.string().describe('in ISO 8601, UTC');
export const pool = () => ({ feature: z.string(), version: z.string() });
export const holder = () => ({ user: z.string(), host: z.string() });
export const rule = () => z.object({ line: z.int(), text: z.string() });
export const lines = () => texts().describe('human-readable details of the message');
const seats = () => z.union([z.number(), z.literal('uncounted')]);
const taken = () => z.object({ ...pool(), count: z.int() });
export const foreseen = () =>
  taken().extend({ takes: taken().optional().describe('the suite seats or tokens that are taken') });
export const drained = () => z.object({ server: z.string(), drained: z.boolean() });
export const ended = () => z.object({ grants: texts().describe('the ids of the grants') });

/** The rules of one feature that match a client. */
export const matchingRules = () =>
  z.object({
    barredBy: rule().optional().describe('the `exclude` rule that matches, or the `include` list that does not'),
    limits: z.array(rule().extend({ has: z.number(), max: z.number() })),
    reserved: z.array(rule().extend({ unused: z.number() })),
    keptForOthers: z.number(),
    idleMs: z.number().optional(),
    lingerMs: z.number().optional(),
    overdraft: z.number().optional(),
    borrow: z.object({ longestMs: z.number(), countMax: z.number(), keep: z.number() }).partial().optional(),
    borrowBarredBy: rule().optional(),
  });

/** A suite or token pool that could serve a feature. */
export const servingPool = () =>
  matchingRules().extend({
    feature: z.string(),
    kind: z.enum(['suite', 'tokens']),
    price: z.number().describe('the suite seats or tokens that one seat costs'),
  });

/** How an explanation dealt with a host or address that the request left out. */
export const location = () => ({
  seen: z
    .object({ host: z.string(), address: z.string() })
    .partial()
    .optional()
    .describe('assumed because the user holds or is waiting for a seat on that host'),
  dependsOn: z
    .array(rule().extend({ property: z.enum(['host', 'address']) }))
    .optional()
    .describe('rules that could reverse the answer if the host or address were known'),
});

/** The changes that a reload would make, at the present license time. */
export const reloadPreview = () =>
  z.object({
    added: texts().describe('ids of licenses'),
    replaced: texts().describe('ids of licenses that others supersede, or whose text differs'),
    removed: texts(),
    pools: z
      .array(
        z.object({
          ...pool(),
          before: seats().describe('usable seats; none outside of the licensed period'),
          after: seats(),
          inUse: z.number(),
          over: z.number().describe('seats that are held beyond `after`; they stay granted'),
          ends: z.literal(true).optional().describe('the pool is removed or has expired, so its grants end'),
          inGrace: z.literal(true).optional().describe('all its seats are in their grace period'),
          drops: texts()
            .optional()
            .describe('features that this suite or these tokens no longer cover; their grants end'),
          replaces: texts()
            .optional()
            .describe('lower versions whose seats move to this pool; `before` and `inUse` include them'),
        }),
      )
      .describe('the pools that change'),
    endChanges: z
      .array(z.object({ features: texts(), before: z.string(), after: z.string(), isEarlier: z.boolean() }))
      .describe(
        'features grouped by how their expiry changes; an expiry is the last valid day, such as `2026-12-31 UTC`, or `permanent`',
      ),
    holders: z
      .array(z.object({ ...pool(), ...holder(), count: z.number() }))
      .describe('holders of seats in pools that shrink; at most 1000'),
    holdersLeftOut: z.int().optional(),
    grantsEnding: z.int(),
    lostRules: z
      .array(z.object({ line: z.int(), message: z.string() }))
      .optional()
      .describe('policy rules that become ineffective, or are already stale; at most 100'),
    lostRuleCount: z.int().optional(),
  });

/** A change of licenses, judged by the seats of each feature from now on. */
export const timelineChange = () =>
  z.object({
    timelines: z
      .array(
        z.object({
          ...pool(),
          before: z.string(),
          after: z.string(),
          hasDates: z.boolean().describe('whether either text has a date'),
          isLoss: z.literal(true).optional().describe('the pool shrinks, and a feature that it serves loses seats'),
        }),
      )
      .describe('the pools whose seats change on any day, as text; at most 1000'),
    timelinesLeftOut: z.int().optional(),
    losses: z
      .array(z.object({ ...pool(), at: instant(), before: seats(), after: z.number(), text: z.string() }))
      .describe('the first moment at which each feature has fewer seats, earliest first; at most 1000'),
    lossCount: z.int(),
    waiting: texts().describe('features that have seats now, and would have none until a future start'),
    advice: texts().describe('how the losses can be avoided'),
    changeId: z.string(),
  });

/** The result of the verbs that change the active licenses. */
export const licenseChange = () =>
  z.object({
    licenseHash: z.string(),
    changed: z.boolean(),
    verifiedBy: texts().optional().describe('absent if nothing would change'),
    superseded: texts().optional().describe('ids of the licenses that an earlier license has superseded'),
    dryRun: z
      .literal(true)
      .optional()
      .describe('set for a dry run; `reload` has the following fields only in a dry run, except for the lost rules'),
    ...reloadPreview().partial().shape,
    ...timelineChange().partial().shape,
  });

export const revision = () => z.string().describe('identifies the active policy after the request, or is `none`');

export const policyPreview = () =>
  z.object({
    added: texts().describe('rules'),
    removed: texts(),
    areGroupsChanged: z.boolean(),
    groups: z
      .array(
        z.object({
          kind: z.enum(['group', 'hostGroup']),
          name: z.string(),
          change: z.enum(['added', 'removed', 'changed']),
          joins: texts(),
          leaves: texts(),
          joinCount: z.int().optional().describe('the number of all who join, if `joins` is cut'),
          leaveCount: z.int().optional().describe('the same for `leaves`'),
        }),
      )
      .describe('who joins and leaves each group'),
    prices: z.object({ added: texts(), removed: texts() }),
    directoryGroups: z
      .object({ added: texts(), removed: texts() })
      .describe('groups that start or stop referring to a directory group'),
    matching: z
      .object({ added: z.array(z.string()), removed: z.array(z.string()) })
      .describe('changes of `ignoreCase`, `patterns` and `domains`'),
    reordered: texts().describe('for each feature, the reservations that are served in a new order'),
    revision: revision(),
    denied: z
      .array(z.object({ ...holder(), feature: z.string(), code: z.string(), rule: rule(), has: z.number().optional() }))
      .describe('current holders and waiting users who would be denied; at most 100'),
    deniedCount: z.int(),
    cautions: z.array(z.string()).describe('sentences about rules that may end checkouts that `denied` does not list'),
    remarks: z
      .array(z.object({ line: z.int(), message: z.string(), cause: causeSchema.optional() }))
      .describe('rules that have no effect'),
    warnings: z
      .array(z.object({ line: z.int(), message: z.string() }))
      .describe('lines that may not do what was intended'),
    lines: lines(),
  });

/** Why the rules of a group apply to a user. */
export const userGroup = () =>
  z.object({
    name: z.string(),
    directory: z.string().optional().describe('the directory group; absent if the policy lists the user'),
    through: z.string().optional().describe('the nested group that lists the user'),
    onlyExcludes: z
      .enum(['disabled', 'unread', 'otherDomain'])
      .optional()
      .describe(
        "the account is disabled, unreadable or unconfirmed, the group was never read, or the policy does not list the user's domain, so only the group's exclusions apply",
      ),
  });

/** The directory groups of the policy, and the last sync of the server in control. */
export const directoryReport = () =>
  z.object({
    isRunning: z.boolean().describe('a sync is still running; `directoryShow` waits for it again'),
    at: instant().optional(),
    failure: z.string().optional().describe('why no group could be synced'),
    groups: z.array(
      z.object({
        name: z.string(),
        directory: z.string(),
        members: z.int().describe('active members, excluding disabled accounts'),
        state: z
          .enum(['current', 'stored', 'unread', 'missing', 'unconfirmed', 'failed'])
          .describe('`stored`: the members are from before the last sync'),
        isIncomplete: z
          .boolean()
          .optional()
          .describe("with `failed`: only some entries can't be read, and the others were synced"),
        problem: z.string().optional(),
        joined: z.int().describe('in the last sync'),
        left: z.int(),
      }),
    ),
  });

/** The ledger at the moment of a backup. */
export const backupHead = () =>
  z.object({
    takenAt: z.iso.datetime(),
    server: z.string().describe("the leader's name"),
    stateHash: z.string(),
    records: z.int().min(0).describe('the last usage record that belongs to the backup'),
    license: z.string().describe('the active licenses, concatenated'),
  });
