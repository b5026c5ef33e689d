/**
 * The HTTP plug-in of a license server: probes, metrics, the JSON API with its event stream, and the files of a web
 * page.
 *
 * @packageDocumentation
 */
export type {
  ActPage,
  DenialPage,
  GrantPage,
  GroupPage,
  History,
  LicenseFiles,
  Licenses,
  QueuePage,
  Usage,
  UserHistory,
  UserPage,
} from '@lic/protocol/api';
export type { Failure, Me, Outcome, StatusEvent } from './answers.ts';
export type { Asset } from './assets.ts';
export { type HttpApiOptions, httpApi } from './http-api.ts';
