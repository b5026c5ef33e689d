// Code that only lic's own packages use. It may change in any version.

export { actionText, describeActions, forbiddenVerb, refusedVerb } from './api/action-text.ts';
export { adviceDetails, adviceSentence } from './api/advice-texts.ts';
export { advisedActions, type FeatureFilter, filterFeatures } from './api/feature-filter.ts';
export { describeForming } from './api/forming.ts';
export { anyOrigin, originExpected, originFrom } from './api/origin.ts';
export { pageRefusal } from './api/page-refusal.ts';
export { describePool, reportedTimeline, stepsOfPool } from './api/pool-timeline.ts';
export { type Costs, type Sizing, tablePageSchema } from './api/renewal.ts';
export { describeReservations, reservationsDescribed } from './api/reservations.ts';
export { describeRollback } from './api/rollback.ts';
export {
  callerSchema,
  type DenialPage,
  denialPageSchema,
  type GrantPage,
  type GroupPage,
  grantPageSchema,
  type LicenseFiles,
  type PoolPage,
  poolPageSchema,
  queuePageSchema,
  type UserPage,
} from './api/rows.ts';
export { type SeatAnswer, type SeatRequest, type SeatVerb, seatVerbs } from './api/seats.ts';
export {
  type SiteMember,
  type SiteTriad,
  siteSchema,
  summarizeFailure,
  summarizeTriad,
  type TriadSummary,
  totalsOfPools,
} from './api/site.ts';
export { endingText, fullText, triadHealths } from './api/site-texts.ts';
export { innerRowsMax, joinPages, type Pieces, summaryLists } from './api/summary-lists.ts';
export { type UserEvent, usageSchema } from './api/usage.ts';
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
export { type PageRight, rightOfPage, type WebCaller, type WebSite } from './api/web-pages.ts';
