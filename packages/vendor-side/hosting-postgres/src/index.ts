/**
 * Keeps hosted customers in PostgreSQL, for any number of hosting processes.
 *
 * @packageDocumentation
 */

export { postgresPlace } from './copy/postgres-place.ts';
export { postgresMailboxes } from './mailboxes.ts';
export { openPostgresStore, type PostgresStoreOptions } from './postgres-store.ts';
