/**
 * Connects to the primary of a PostgreSQL cluster, through failovers and poolers.
 *
 * @packageDocumentation
 */
export { Database, type DatabaseOptions, type TransactionOptions } from './database.ts';
export type { Fault, FaultKind } from './faults.ts';
export type { Comparison, Guard, Standing } from './guard.ts';
export { durabilityWarnings, whyTooOld } from './requirements.ts';
export { type Settings, settingsOf } from './settings.ts';
export type { Statement, Value } from './statements.ts';
