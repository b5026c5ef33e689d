import type { ServerConnection } from '@lic/client';
import { unwrapped } from '@lic/common/src/remote/requests.ts';
import { parseBySchema } from '@lic/core/internal';
import { ledgerVersions } from '@lic/core/internal/ledger';
import type { AdminRequest } from '@lic/protocol';
import { backupHeadSchema, verbResults } from '@lic/protocol/internal/api';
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
      throw unwrapped(error);
    }
  };
  const first = await ask({ verb: 'backup', ledgerVersionMax });
  const head = parseBySchema(backupHeadSchema, first['head']);
  let part = parseBySchema(verbResults.backup, first);
  yield [headLine(head), ...part.chunks.map(ledgerLine)];
  while (part.next !== null) {
    part = parseBySchema(verbResults.backup, await ask({ verb: 'backup', next: part.next }));
    yield part.chunks.map(ledgerLine);
  }
  yield* usageThrough(head.records);
}
