import { fileLogStore, nodeFileSystem } from '@lic/consensus';
import { type AddedLine, joinLicenses, type Ledger } from '@lic/core';
import { createLedger } from '@lic/core/internal';
import { LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { UsageDirectory } from '@lic/server-app/internal';
import { logDirectory, usageDirectory } from '../../config/data-paths.ts';
import { headLine, ledgerLine, writeBackup } from './backup-file.ts';
import { copyUsage, type UsageCopy } from './copy-usage.ts';
import { readBackup } from './read-backup.ts';

/**
 * Writes a backup of a stopped single server, whose data directory the caller has locked.
 *
 * @throws `LOG_DAMAGED`, `BACKUP_INVALID` if the usage record does not fit the log, and the errors of the disk.
 */
export async function backUpStoppedServer(data: string, file: string): Promise<void> {
  const { ledger, added } = await replay(logDirectory(data));
  const usage = new UsageDirectory(nodeFileSystem(), usageDirectory(data));
  await usage.open();
  const server = ledger.license()?.servers[0]?.name ?? '';
  const { records } = ledger.usage();
  const head = {
    takenAt: new Date(runtime.now()).toISOString(),
    server,
    stateHash: ledger.hash(),
    records,
    license: joinLicenses(ledger.licenseTexts()),
  };
  // After a crash, the newest records are only in the log.
  const copies = [{ server, read: (from: number) => usage.read(from) }, ...copyOf(server, added)];
  async function* pages(): AsyncGenerator<readonly string[]> {
    yield [headLine(head)];
    for await (const chunk of ledger.snapshot()) yield [ledgerLine(Buffer.from(chunk).toString('base64'))];
    yield* copyUsage(copies, records, () => {});
  }
  await writeBackup(file, pages(), readBackup).finally(() => usage.close());
}

/** Applies the whole log, as the server's next start would: a single server commits every entry that it has stored. */
async function replay(directory: string): Promise<{ ledger: Ledger; added: readonly AddedLine[] }> {
  // The server has verified each license before it wrote it into its log.
  const ledger = createLedger({ verifyLicense: () => {} });
  const added: AddedLine[] = [];
  const store = fileLogStore({ directory, runtime });
  const { entries, damage } = await store.open();
  try {
    if (damage !== undefined)
      throw new LicError('LOG_DAMAGED', `${damage.file} is damaged at byte ${damage.offset}: ${damage.what}`);
    const snapshot = await store.readSnapshot();
    if (snapshot !== undefined) await ledger.restore(snapshot.chunks);
    for (const { index, kind, data } of entries) {
      if (kind !== 'command' || index <= (snapshot?.meta.index ?? 0)) continue;
      await ledger.prepare(data);
      added.push(...ledger.apply(index, data).lines);
    }
  } finally {
    await store.close();
  }
  if (ledger.license() === null) throw new LicError('LOG_DAMAGED', `The log in ${directory} is missing or empty.`);
  return { ledger, added };
}

function copyOf(server: string, added: readonly AddedLine[]): UsageCopy[] {
  const first = added[0]?.n;
  if (first === undefined) return [];
  const linesFrom = (from: number): string[] => (from < first ? [] : added.slice(from - first).map(({ line }) => line));
  return [{ server, read: async (from) => ({ first, records: first + added.length - 1, lines: linesFrom(from) }) }];
}
