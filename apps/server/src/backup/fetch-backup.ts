import type { ServerConnection } from '@lic/client';
import { isLicError, LicError } from '@lic/interfaces';
import type { AdminRequest } from '@lic/protocol';
import { backupHeadSchema, verbResults } from '@lic/protocol/api';
import { runtime } from '@lic/runtime';
import { markOf } from '@lic/server-app';
import { unwrapped } from '../servers/ask.ts';
import { headLine, ledgerLine } from './backup-file.ts';

/** A server writes its usage record a moment after the ledger has it. It is asked so often, with this pause, ms. */
const usageAsksMax = 100;
const usagePauseMs = 100;

type Ask = (request: AdminRequest) => Promise<Readonly<Record<string, unknown>>>;

/** The lines of a backup: the ledger of the server in control at one moment, and the asked server's usage record up to that moment. */
export async function* fetchBackup(
  connection: Pick<ServerConnection, 'admin'>,
  token: string,
): AsyncGenerator<readonly string[]> {
  const ask: Ask = async (request) => {
    try {
      return (await connection.admin(request, token)).result;
    } catch (error) {
      if (!isLicError(unwrapped(error), 'BAD_MESSAGE')) throw unwrapped(error);
      throw new LicError('PROTOCOL_UNSUPPORTED', 'The server is of a release without backups. Upgrade it first.');
    }
  };
  const first = await ask({ verb: 'backup' });
  const head = backupHeadSchema.parse(first['head']);
  let part = verbResults.backup.parse(first);
  yield [headLine(head), ...part.chunks.map(ledgerLine)];
  while (part.next !== null) {
    part = verbResults.backup.parse(await ask({ verb: 'backup', next: part.next }));
    yield part.chunks.map(ledgerLine);
  }
  yield* usageThrough(head.records, ask);
}

/** Goes by the numbers in the lines, since a record may have gaps. A line that is no record any more is left out. */
async function* usageThrough(last: number, ask: Ask): AsyncGenerator<readonly string[]> {
  let copied = 0;
  for (let from = 1, asks = 0; from <= last; ) {
    const page = verbResults.usage.parse(await ask({ verb: 'usage', from }));
    const lines: string[] = [];
    for (const line of page.lines) {
      const n = markOf(line)?.records ?? 0;
      if (n <= copied || n > last) continue;
      copied = n;
      lines.push(line);
    }
    yield lines;
    if (page.lines.length > 0) from = Math.max(copied + 1, from + page.lines.length);
    else if (page.first > from) from = page.first;
    else if (++asks < usageAsksMax) await new Promise<void>((resolve) => runtime.setTimer(usagePauseMs, resolve));
    else
      throw new LicError(
        'USAGE_RECORD_BEHIND',
        `The server has ${page.records} of ${last} usage records. lic status says why.`,
      );
  }
}
