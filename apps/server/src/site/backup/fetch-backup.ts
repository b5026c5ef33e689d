import type { ServerConnection } from '@lic/client';
import { ledgerVersions, parseBySchema } from '@lic/core/internal';
import { isLicError, LicError } from '@lic/interfaces';
import type { AdminRequest } from '@lic/protocol';
import { backupHeadSchema, verbResults } from '@lic/protocol/internal/api';
import { unwrapped } from '../../remote/requests.ts';
import { headLine, ledgerLine } from './backup-file.ts';

type Ask = (request: AdminRequest) => Promise<Readonly<Record<string, unknown>>>;

export interface BackupForm {
  /** The highest ledger version that the backup may have. Default: the highest that this `lic` knows. */
  readonly ledgerVersionMax?: number | undefined;
}

/**
 * The lines of a backup: a snapshot of the leader's ledger, then the usage record up to that snapshot, which
 * `usageThrough` supplies.
 */
export async function* fetchBackup(
  connection: Pick<ServerConnection, 'admin'>,
  token: string,
  usageThrough: (last: number) => AsyncIterable<readonly string[]>,
  { ledgerVersionMax = ledgerVersions.max }: BackupForm = {},
): AsyncGenerator<readonly string[]> {
  const ask: Ask = async (request) => {
    try {
      return (await connection.admin(request, token)).result;
    } catch (error) {
      if (!isLicError(unwrapped(error), 'BAD_MESSAGE')) throw unwrapped(error);
      throw new LicError('PROTOCOL_UNSUPPORTED', "The server's version does not support backups. Upgrade it first.");
    }
  };
  const first = await ask({ verb: 'backup', ledgerVersionMax }).catch((error: unknown) => {
    // Servers before 0.2.0 refuse `ledgerVersionMax`.
    if (!isLicError(error, 'PROTOCOL_UNSUPPORTED')) throw error;
    return ask({ verb: 'backup' });
  });
  const head = parseBySchema(backupHeadSchema, first['head']);
  let part = parseBySchema(verbResults.backup, first);
  yield [headLine(head), ...part.chunks.map(ledgerLine)];
  while (part.next !== null) {
    part = parseBySchema(verbResults.backup, await ask({ verb: 'backup', next: part.next }));
    yield part.chunks.map(ledgerLine);
  }
  yield* usageThrough(head.records);
}
