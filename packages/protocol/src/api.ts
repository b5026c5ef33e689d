/**
 * The results of administrative verbs, the requests for seats over HTTP, and the contract between a server and its HTTP
 * plug-in. Clients need none of them, so they are not in the main module.
 *
 * @packageDocumentation
 */
export {
  type DescribedTerm,
  describeFeature,
  describeLicense,
  type License,
  type LicenseFeature,
  mayActAs,
  paidCount,
} from '@lic/core';
export { actionText, describeActions, refusedVerb } from './api/action-text.ts';
export { type AdviceDetailsOptions, adviceDetails, adviceSentence } from './api/advice-texts.ts';
export type { ApiAccess, ApiBackend, HttpApiFactory, ServerHealth } from './api/backend.ts';
export { describeForming, type Forming } from './api/forming.ts';
export { describePool, type ReportedTimeline, reportedTimeline, stepsOfPool } from './api/pool-timeline.ts';
export {
  type Advice,
  type Costs,
  type Estimate,
  estimateSchema,
  type Outcome,
  type Sizing,
  type TablePage,
  tablePageSchema,
} from './api/renewal.ts';
export { describeReservations } from './api/reservations.ts';
export { describeRollback } from './api/rollback.ts';
export {
  type ActPage,
  actPageSchema,
  type Caller,
  callerSchema,
  type DenialPage,
  denialPageSchema,
  type GrantPage,
  type GroupPage,
  grantPageSchema,
  type History,
  historySchema,
  type LicenseFiles,
  type Licenses,
  licensesSchema,
  type QueuePage,
  queuePageSchema,
  type UserPage,
} from './api/rows.ts';
export { type SeatAnswer, type SeatRequest, type SeatVerb, seatVerbs } from './api/seats.ts';
export {
  type Site,
  type SiteMember,
  type SiteTriad,
  siteSchema,
  summarizeFailure,
  summarizeTriad,
  type TriadSummary,
} from './api/site.ts';
export { endingText, fullText, triadHealths } from './api/site-texts.ts';
export {
  type FeatureKind,
  type FeatureUse,
  type Usage,
  type UsageCurve,
  type UserEvent,
  type UserHistory,
  usageCurveSchema,
  usageSchema,
  userHistorySchema,
} from './api/usage.ts';
export {
  type BackupHead,
  backupHeadSchema,
  type ReloadPreview,
  reloadPreviewSchema,
  resultSchemaOf,
  type TimelineChange,
  timelineChangeSchema,
  type VerbResult,
  verbResults,
} from './api/verb-results.ts';
