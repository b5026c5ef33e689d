/**
 * The results of administrative verbs, the requests for seats over HTTP, and the contract between a server and its HTTP
 * plug-in. Clients need none of them, so they are not in the main module.
 *
 * @packageDocumentation
 */
export type { License, LicenseFeature } from '@lic/core';
export type { ApiAccess, ApiBackend, HttpApiFactory, ServerHealth } from './api/backend.ts';
export type { Forming } from './api/forming.ts';
export type { Advice, Estimate, Outcome, TablePage } from './api/renewal.ts';
export type { ActPage, Caller, History, Licenses, QueuePage } from './api/rows.ts';
export type { Site } from './api/site.ts';
export type { FeatureKind, FeatureUse, Usage, UsageCurve, UserHistory } from './api/usage.ts';
