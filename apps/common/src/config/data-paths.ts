import { join } from 'node:path';

/** The directory of the Raft log and its snapshots. */
export const logDirectory = (dataDirectory: string): string => join(dataDirectory, 'log');

/** The directory of the usage record. */
export const usageDirectory = (dataDirectory: string): string => join(dataDirectory, 'usage');

/** The file that counts a server's failed pulls since the last success. */
export const pullFailuresPath = (dataDirectory: string): string => join(dataDirectory, 'pull-failures');

/** The file that says which replacement of this server the usage record has as an incident. */
export const recordedReplacementPath = (dataDirectory: string): string => join(dataDirectory, 'recorded-replacement');

/** The first segment of the log, which is written in full at the first start. */
export const firstStartMiB = 16;

/** The backup in which `lic setup` carries a single server's data over. It exists until it is restored. */
export const carriedBackupPath = (dataDirectory: string): string => join(dataDirectory, 'single-server.backup.gz');
