/**
 * Hosts the license servers of many customers in one process.
 *
 * @packageDocumentation
 */
export type { HostingProblem } from './process/hosting-metrics.ts';
export type { SendPull } from './process/office-link.ts';
export { type Hosting, type HostingHealth, type HostingOptions, startHosting } from './process/start-hosting.ts';
export { type DirectoryStorageOptions, openDirectoryStorage } from './storage/directory-storage.ts';
export type { CustomerStorage, HostingStorage } from './storage/hosting-storage.ts';
export { openSharedStorage, type SharedStorageOptions } from './storage/shared/shared-storage.ts';
export type { SharedStore } from './storage/shared/shared-store.ts';
