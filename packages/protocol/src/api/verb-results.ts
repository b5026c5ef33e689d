import { adminRoles } from '@lic/core';
import * as z from 'zod';
import type { AdminRequest } from '../client-messages.ts';
import { denialSchema } from '../values.ts';
import {
  actPageSchema,
  callerSchema,
  denialPageSchema,
  grantPageSchema,
  historySchema,
  licensesSchema,
  queuePageSchema,
} from './rows.ts';
import { usageSchema } from './usage.ts';

const texts = z.array(z.string());
const instant = z.string().describe('in ISO 8601, UTC');
const pool = { feature: z.string(), version: z.string() };
const holder = { user: z.string(), host: z.string() };
const rule = z.object({ line: z.int(), text: z.string() });
const lines = texts.describe('details of the message, for people');
const seats = z.union([z.number(), z.literal('uncounted')]);
const taken = z.object({ ...pool, count: z.int() });
const foreseen = taken.extend({ takes: taken.optional().describe('of a suite, or tokens') });
const drained = z.object({ server: z.string(), drained: z.boolean() });
const ended = z.object({ grants: texts.describe('their ids') });

/** What a reload would change, at the present license time. */
export const reloadPreviewSchema = z.object({
  added: texts.describe('ids of licenses'),
  replaced: texts.describe('ids of licenses that others supersede, or that have another text'),
  removed: texts,
  pools: z
    .array(
      z.object({
        ...pool,
        before: seats.describe('usable seats; none outside of the licensed period'),
        after: seats,
        inUse: z.number(),
        over: z.number().describe('seats that are held beyond `after`; they stay granted'),
        ends: z.literal(true).optional().describe('it is removed or its period is over, so its grants end'),
        inGrace: z.literal(true).optional().describe('all its seats are in their grace period'),
        drops: texts.optional().describe('features that this suite or these tokens no longer cover; their grants end'),
      }),
    )
    .describe('those that change'),
  endChanges: z
    .array(z.object({ features: texts, before: z.string(), after: z.string(), isEarlier: z.boolean() }))
    .describe(
      'features whose end moves in the same way; an end is a last day such as `2026-12-31 UTC`, or `permanent`',
    ),
  holders: z.array(z.object({ ...pool, ...holder, count: z.number() })).describe('of seats in pools that shrink'),
  grantsEnding: z.int(),
});

const policyPreview = z.object({
  added: texts.describe('rules'),
  removed: texts,
  areGroupsChanged: z.boolean(),
  denied: z
    .array(z.object({ ...holder, feature: z.string(), code: z.string(), rule, has: z.number().optional() }))
    .describe('current holders and waiting users who would be denied'),
  deniedCount: z.int(),
  remarks: z.array(z.object({ line: z.int(), message: z.string() })).describe('rules without an effect'),
  lines,
});

/** The ledger at the moment of a backup. */
export const backupHeadSchema = z.object({
  takenAt: z.iso.datetime(),
  server: z.string().describe('the name of the server in control'),
  stateHash: z.string(),
  records: z.int().min(0).describe('the last usage record that belongs to the backup'),
  license: z.string().describe('the licenses in force, one after the other'),
});

/** The facts in the answer to each administrative verb that has any. Handlers, the reference and the OpenAPI document follow them. */
export const verbResults = {
  drain: drained,
  undrain: drained,
  transfer: z.object({ inControl: z.int().describe('the rank'), name: z.string() }),
  reload: z.object({
    licenseHash: z.string(),
    changed: z.boolean(),
    verifiedBy: texts.optional().describe('absent if the license is in force already'),
    dryRun: z.literal(true).optional().describe('the following fields come with it'),
    ...reloadPreviewSchema.partial().shape,
  }),
  revoke: ended,
  remove: ended,
  policyCheck: policyPreview,
  policyApply: policyPreview.extend({ rules: z.int().describe('how many') }),
  policyShow: z.object({
    text: z.string().nullable().describe('null if there is no policy'),
    rules: z.array(rule).optional(),
    lines,
  }),
  policyExplain: z.object({
    user: z.string(),
    feature: z.string(),
    allowed: z.boolean(),
    code: z.string().optional(),
    rule: rule.optional(),
    limits: z.array(rule.extend({ has: z.number(), max: z.number() })),
    reserved: z.array(rule.extend({ unused: z.number() })),
    keptForOthers: z.number(),
    priority: z.number(),
    priorityRule: rule.optional(),
    idleMs: z.number().optional(),
    lingerMs: z.number().optional(),
    overdraft: z.number().optional(),
    borrow: z.object({ longestMs: z.number(), countMax: z.number(), keep: z.number() }).partial().optional(),
    borrowBarredBy: rule.optional(),
    lines,
  }),
  explain: z.discriminatedUnion('granted', [
    z.object({ granted: z.literal(true), ...foreseen.shape, more: z.array(foreseen).optional() }),
    z.object({ granted: z.literal(false), ...denialSchema.shape }),
  ]),
  return: z.object({ borrow: z.string(), ...holder, feature: z.string(), count: z.int(), until: instant }),
  names: z.object({
    seats: z.array(z.object({ ...pool, user: z.string(), since: instant, isFree: z.literal(true).optional() })),
    cut: z.boolean().describe('there are more'),
  }),
  name: z.object({
    feature: z.string(),
    version: z.string().optional(),
    free: z.string().optional(),
    user: z.string().optional(),
    changesLeft: z.number(),
  }),
  admins: z.object({
    administrators: z.array(
      z.object({
        name: z.string(),
        role: z.enum(adminRoles),
        key: z.string(),
        until: instant.optional(),
        hasEnded: z.boolean().optional(),
      }),
    ),
  }),
  adminAdd: z.object({ name: z.string(), role: z.enum(adminRoles), until: instant.optional() }),
  adminRemove: z.object({ name: z.string() }),
  alertsTest: z.object({
    tests: z.array(z.object({ server: z.string(), to: z.string().nullable(), error: z.string().nullable() })),
    failed: z.int().describe('how many'),
  }),
  backup: z.object({
    head: backupHeadSchema.optional().describe('in the first part'),
    chunks: texts.describe('in base64'),
    next: z.string().nullable().describe('null at the end'),
  }),
  rollbackAccept: z.object({ holdMs: z.number().describe('the time until checkouts open') }),
  time: z.object({
    licenseTime: instant,
    agreed: instant,
    here: instant,
    pendingLeapMs: z.number().nullable(),
    clocks: z.array(z.object({ server: z.string(), offsetMs: z.number(), alarm: z.boolean() })),
  }),
  timeAccept: z.object({ licenseTime: instant, leapMs: z.number().nullable() }),
  repair: z.object({ server: z.string(), repair: z.enum(['refill', 'reopen']), why: z.string() }),
  form: z.object({ absent: texts.describe('names of servers') }),
  recover: z.object({
    server: z.string(),
    damage: z.object({ file: z.string(), offset: z.int(), what: z.string() }).nullable().optional(),
    kept: z.string().optional().describe('with `keep`, in place of `damage`'),
  }),
  usage: z.object({
    first: z.int().describe('the number of the first existing record'),
    records: z.int().describe('that of the last'),
    lines: texts,
  }),
  me: callerSchema,
  licenses: licensesSchema,
  grants: grantPageSchema,
  queue: queuePageSchema,
  denials: denialPageSchema,
  history: historySchema,
  usageSummary: usageSchema,
  acts: actPageSchema,
} satisfies { readonly [Verb in AdminRequest['verb']]?: z.ZodType };

const noFacts = z.object({});

/** The schema of a verb's result. */
export function resultSchemaOf(verb: AdminRequest['verb']): z.ZodType {
  return (verbResults as Partial<Record<string, z.ZodType>>)[verb] ?? noFacts;
}

type Frozen<T> = T extends object ? { readonly [Key in keyof T]: Frozen<T[Key]> } : T;

/** The result of a verb, as its handler returns it. */
export type VerbResult<Verb extends AdminRequest['verb']> = Verb extends keyof typeof verbResults
  ? Frozen<z.infer<(typeof verbResults)[Verb]>>
  : Record<string, never>;
export type ReloadPreview = Frozen<z.infer<typeof reloadPreviewSchema>>;
export type BackupHead = z.infer<typeof backupHeadSchema>;
