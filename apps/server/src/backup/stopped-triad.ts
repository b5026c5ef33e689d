// A stopped server can't tell whether its log has every acknowledged change. So one file visits all servers, and keeps
// the log that would win an election among them. That log contains every committed entry.

import { hasSharedLog, isEtcd } from '@lic/common/src/config/consensus-config.ts';
import { logDirectory } from '@lic/common/src/config/data-paths.ts';
import type { ServerConfig } from '@lic/common/src/config/server-config.ts';
import { readIdentity } from '@lic/common/src/keys/key-files.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { checkServerIdentity } from '@lic/core';
import { LicError } from '@lic/interfaces';
import { lockDataDirectory } from '../daemon/data-lock.ts';
import {
  backupHeadIn,
  type FileHead,
  headLine,
  ledgerChunksIn,
  ledgerLine,
  usageLinesIn,
  writeBackup,
} from './backup-file.ts';
import { type Backup, verifyBackup } from './read-backup.ts';
import { backUpLog, type LogPosition, replayLog } from './stopped-server.ts';
import { readInstance } from './stored-instance.ts';
import { wrongUserAdvice } from './wrong-user.ts';

/**
 * Compares a stopped server's log with the backup in `file`, if there is one, and leaves the newer of the two there.
 *
 * @throws `STORE_IN_USE` if the server is running, `USAGE`, `LOG_DAMAGED`, and the errors of the disk and of etcd.
 */
export async function addStoppedServer(config: ServerConfig, file: string): Promise<Backup> {
  const wrongUser = await wrongUserAdvice(config.data, 'lic backup ...');
  if (wrongUser !== undefined) throw usageError(wrongUser);
  using _lock = await lockDataDirectory(config.data);
  const instance = await instanceOf(config);
  const head = await backupHeadIn(file);
  if (head !== undefined && head.stopped?.instance !== instance)
    throw usageError(
      `${file} is not a backup of these stopped servers, so it was not overwritten. Specify another file.`,
    );

  const log = await replayLog(config);
  const license = log.ledger.license()!;
  const { name, key } = checkServerIdentity(license, await readIdentity(config.identity));
  const visited = head?.stopped?.compared ?? [];
  const { servers } = license;
  // Starting over would discard the other servers' changes, and their disks may be gone by now.
  if (servers.length > 1 && servers.every((server) => visited.includes(server.key)))
    throw usageError(
      `${file} is already complete, so it was not overwritten. If a server has run since, start over with a new file.`,
    );
  // A second visit starts over, because the servers may have run since the first one.
  const earlier = visited.includes(key) ? undefined : head?.stopped;
  const compared = [...(earlier?.compared ?? []), key];
  if (head === undefined || earlier === undefined || isNewer(log.last, earlier))
    return await backUpLog(log, config.data, file, { server: name, stopped: { instance, ...log.last, compared } });
  return await writeBackup(file, withHead(file, { ...head, stopped: { ...earlier, compared } }), verifyBackup);
}

/** A longer log of an earlier term ends with entries that were never committed. */
export function isNewer(one: LogPosition, other: LogPosition): boolean {
  return one.term === other.term ? one.index > other.index : one.term > other.term;
}

async function instanceOf(config: ServerConfig): Promise<string> {
  const { consensus, data } = config;
  if (isEtcd(consensus)) return `etcd:${consensus.namespace}`;
  if (hasSharedLog(config))
    throw usageError(`Only a running server can read a log in ${consensus.kind}. Start it, and omit --stopped.`);
  const stored = await readInstance(data);
  if (stored === undefined) throw new LicError('LOG_DAMAGED', `The log in ${logDirectory(data)} is missing or empty.`);
  return stored.id;
}

async function* withHead(file: string, head: FileHead): AsyncGenerator<readonly string[]> {
  yield [headLine(head)];
  for await (const chunk of ledgerChunksIn(file)) yield [ledgerLine(Buffer.from(chunk).toString('base64'))];
  yield* usageLinesIn(file);
}
