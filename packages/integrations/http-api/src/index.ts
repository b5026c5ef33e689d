/**
 * The HTTP plug-in of a license server: probes, metrics, the JSON API with its event stream, and the files of a web
 * page.
 *
 * @packageDocumentation
 */
export type { ActPage, History, Licenses, QueuePage, Usage, UserHistory } from '@lic/protocol/api';
export type { Asset } from './assets.ts';
export { type HttpApiOptions, httpApi } from './http-api.ts';
