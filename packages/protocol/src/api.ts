/**
 * The results of administrative verbs, and the contract between a server and its HTTP plug-in. Clients need neither, so they are not in the main module.
 *
 * @packageDocumentation
 */
export type { ApiAccess, ApiBackend, HttpApiFactory, ServerHealth } from './api/backend.ts';
export {
  type ActPage,
  actPageSchema,
  type Caller,
  callerSchema,
  type DenialPage,
  denialPageSchema,
  type GrantPage,
  grantPageSchema,
  type History,
  historySchema,
  type Licenses,
  licensesSchema,
  type QueuePage,
  queuePageSchema,
} from './api/rows.ts';
export { type Usage, usageSchema } from './api/usage.ts';
export {
  type BackupHead,
  backupHeadSchema,
  type ReloadPreview,
  reloadPreviewSchema,
  resultSchemaOf,
  type VerbResult,
  verbResults,
} from './api/verb-results.ts';
