import { createReadStream } from 'node:fs';
import { replaceFile } from '@lic/common/src/files/replace-file.ts';
import { connect, tokenMissing } from '@lic/common/src/remote/requests.ts';
import type { Access, KnownServer } from '@lic/common/src/remote/server-list.ts';
import { isServerTooOld } from '@lic/common/src/remote/server-release.ts';
import { errorCode, isLicError, LicError } from '@lic/interfaces';
import { writeBackup } from './backup-file.ts';
import { copyUsage, type DamagedCopy } from './copy-usage.ts';
import { type BackupForm, fetchBackup } from './fetch-backup.ts';
import { type Backup, readBackup } from './read-backup.ts';
import { ServerCopy } from './server-copy.ts';

/** A backup that was written and read back. */
export interface TakenBackup {
  readonly backup: Backup;
  /** For each server with damage, the first record that had to be taken from another server. */
  readonly damagedCopies: readonly DamagedCopy[];
  /** Where the previous backup is kept, if it is undamaged and this one is not. */
  readonly keptAs?: string;
}

interface Task {
  readonly file: string;
  readonly access: Access;
  readonly form: BackupForm;
  readonly isDamageAccepted: boolean;
}

const damagedCode = 'USAGE_RECORD_DAMAGED';

/**
 * Writes a backup. Its usage record is damaged only if no server could supply a whole one. Throws the most informative
 * error of all servers.
 */
export async function takeBackup(
  file: string,
  known: readonly KnownServer[],
  access: Access,
  form: BackupForm = {},
): Promise<TakenBackup> {
  const servers = known.filter(({ token }) => token !== undefined);
  try {
    return await fromAnyServer(servers, { file, access, form, isDamageAccepted: servers.length === 1 });
  } catch (error) {
    if (!isLicError(error, damagedCode)) throw error;
    return fromAnyServer(servers, { file, access, form, isDamageAccepted: true });
  }
}

/**
 * Starts over with the next server if a server fails, if the leader changes, or if a server's records were rewritten so
 * that no other copy continues them.
 */
async function fromAnyServer(servers: readonly KnownServer[], task: Task): Promise<TakenBackup> {
  const failures: unknown[] = [];
  const unreached: unknown[] = [];
  const suspects: DamagedCopy[] = [];
  for (const [at, server] of servers.entries()) {
    const connection = await connect(server, task.access).catch((error: unknown) => void unreached.push(error));
    if (connection === undefined) continue;
    const copies = [...servers.slice(at), ...servers.slice(0, at)].map((one) => new ServerCopy(one, task.access));
    const damaged: DamagedCopy[] = [];
    const usageThrough = (last: number) => copyUsage(copies, last, (copy) => damaged.push(copy));
    try {
      const pages = fetchBackup(connection, server.token ?? '', usageThrough, task.form);
      const written = await writeBackup(task.file, pages, (draft) => verify(draft, task));
      return { ...written, damagedCopies: firstOfEach([...suspects, ...damaged]) };
    } catch (error) {
      // Another server does not help with this machine's disk.
      if (/^(?:USAGE|E[A-Z]+)$/.test(errorCode(error))) throw error;
      if (isLicError(error, damagedCode))
        suspects.push({ server: copies[0]!.server, record: Number(error.details['record']) });
      failures.push(error);
    } finally {
      connection.close();
      for (const copy of copies) copy.close();
    }
  }
  // A server's admin token is always refused by the other servers, so that error is the least informative.
  const informative = failures.filter((error) => !isLicError(error, 'UNAUTHORIZED'));
  const damage = failures.filter((error) => isLicError(error, damagedCode));
  throw [...damage, ...informative, ...unreached.filter(isServerTooOld), ...failures, ...unreached, tokenMissing()][0];
}

/**
 * Reads the draft back. If it is damaged, an undamaged backup that it would replace is kept: it may have the only
 * intact copy of those records.
 */
async function verify(draft: string, { file, isDamageAccepted }: Task): Promise<Omit<TakenBackup, 'damagedCopies'>> {
  const backup = await readBackup(draft);
  const { damage } = backup;
  if (damage === null) return { backup };
  if (!isDamageAccepted) throw new LicError(damagedCode, damage.message, { details: { record: damage.record } });
  const previous = await readBackup(file).catch(() => undefined);
  if (previous?.damage !== null) return { backup };
  const keptAs = `${file}.${previous.head.takenAt.slice(0, 10)}.undamaged`;
  await replaceFile(keptAs, createReadStream(file), 'private');
  return { backup, keptAs };
}

function firstOfEach(damaged: readonly DamagedCopy[]): readonly DamagedCopy[] {
  return damaged.filter(({ server }, at) => damaged.findIndex((one) => one.server === server) === at);
}
