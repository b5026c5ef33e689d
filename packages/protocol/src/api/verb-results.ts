import { statementSchema } from '@lic/core/internal';
import type * as z from 'zod';
import { declaredVerbs } from '../admin-verbs.ts';
import type { AdminRequest } from '../client-messages.ts';
import { backupHead, reloadPreview, timelineChange } from '../verb-facts.ts';
import { estimateSchema, tablePageSchema } from './renewal.ts';
import {
  actPageSchema,
  callerSchema,
  denialPageSchema,
  grantPageSchema,
  groupPageSchema,
  historySchema,
  licenseFilesSchema,
  licensesSchema,
  policySeatsSchema,
  poolPageSchema,
  queuePageSchema,
  recoveryPreviewSchema,
  rulePageSchema,
  userPageSchema,
} from './rows.ts';
import { siteSchema } from './site.ts';
import { usageCurveSchema, usageSchema, userHistorySchema } from './usage.ts';

/** The changes that a reload would make, at the present license time. */
export const reloadPreviewSchema = reloadPreview();
/** A change of licenses, judged by the seats of each feature from now on. */
export const timelineChangeSchema = timelineChange();
/** The ledger at the moment of a backup. */
export const backupHeadSchema = backupHead();

type DeclaredResults = {
  readonly [Verb in (typeof declaredVerbs)[number] as Verb['shape']['verb']['value']]: ReturnType<Verb['result']>;
};

/**
 * The schema of each administrative verb's result. Handler types, the reference and the OpenAPI document derive from
 * them.
 */
export const verbResults = {
  ...(Object.fromEntries(declaredVerbs.map(({ shape, result }) => [shape.verb.value, result()])) as DeclaredResults),
  me: callerSchema,
  site: siteSchema,
  licenses: licensesSchema,
  licenseFiles: licenseFilesSchema,
  recoveryPreview: recoveryPreviewSchema,
  pools: poolPageSchema,
  grants: grantPageSchema,
  queue: queuePageSchema,
  denials: denialPageSchema,
  users: userPageSchema,
  policySeats: policySeatsSchema,
  history: historySchema,
  usageSummary: usageSchema,
  usageCurve: usageCurveSchema,
  usageTable: tablePageSchema,
  usageEstimate: estimateSchema,
  userHistory: userHistorySchema,
  statement: statementSchema(),
  groups: groupPageSchema,
  rules: rulePageSchema,
  acts: actPageSchema,
} satisfies Record<AdminRequest['verb'], z.ZodType>;

/** The schema of a verb's result. */
export const resultSchemaOf = (verb: AdminRequest['verb']): z.ZodType => verbResults[verb];

type Frozen<T> = T extends object ? { readonly [Key in keyof T]: Frozen<T[Key]> } : T;

/** The result of a verb, as its handler returns it. */
export type VerbResult<Verb extends AdminRequest['verb']> = Frozen<z.infer<(typeof verbResults)[Verb]>>;
export type ReloadPreview = Frozen<z.infer<typeof reloadPreviewSchema>>;
export type TimelineChange = Frozen<z.infer<typeof timelineChangeSchema>>;
export type BackupHead = z.infer<typeof backupHeadSchema>;
