/**
 * Hosts the license servers of many customers in one process.
 *
 * @packageDocumentation
 */
export type { CustomerStorage, HostingStorage } from './storage/hosting-storage.ts';
