/**
 * Keeps a vendor's office in PostgreSQL, where any number of services can share it.
 *
 * @packageDocumentation
 */
export { PostgresStore, type PostgresStoreOptions } from './postgres-store.ts';
