import { isEtcd } from '@lic/common/src/config/consensus-config.ts';
import { logDirectory, usageDirectory } from '@lic/common/src/config/data-paths.ts';
import type { ServerConfig } from '@lic/common/src/config/server-config.ts';
import { fileLogStore, nodeFileSystem } from '@lic/consensus';
import type { LogReader } from '@lic/consensus-etcd/internal';
import { type AddedLine, joinLicenses, type Ledger } from '@lic/core';
import { createLedger } from '@lic/core/internal/ledger';
import { LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { UsageDirectory } from '@lic/server-app/internal';
import { type FileHead, headLine, ledgerLine, writeBackup } from './backup-file.ts';
import { copyUsage, type UsageCopy } from './copy-usage.ts';
import { readEtcdLog } from './etcd-log.ts';
import { type Backup, verifyBackup } from './read-backup.ts';

/** The result of applying a whole log. */
export interface ReplayedLog {
  readonly ledger: Ledger;
  readonly added: readonly AddedLine[];
  /** The position of the last entry. In etcd, the term is 0. */
  readonly last: LogPosition;
}

export interface LogPosition {
  readonly term: number;
  readonly index: number;
}

/**
 * Writes a backup of a stopped single server, whose data directory the caller has locked. Its log is there or in etcd.
 *
 * @throws `LOG_DAMAGED`, `BACKUP_INVALID` if the usage record does not fit the log, and the errors of the disk and of etcd.
 */
export async function backUpStoppedServer(config: ServerConfig, file: string): Promise<void> {
  const log = await replayLog(config);
  await backUpLog(log, config.data, file, { server: log.ledger.license()?.servers[0]?.name ?? '' });
}

/** Writes a backup of a log, and of the usage record in the locked directory `data`. */
export async function backUpLog(
  { ledger, added }: ReplayedLog,
  data: string,
  file: string,
  source: Pick<FileHead, 'server' | 'stopped'>,
): Promise<Backup> {
  const usage = new UsageDirectory(nodeFileSystem(), usageDirectory(data));
  await usage.open();
  const { server } = source;
  const { records } = ledger.usage();
  const head = {
    takenAt: new Date(runtime.now()).toISOString(),
    ...source,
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
  return writeBackup(file, pages(), verifyBackup).finally(() => usage.close());
}

/** Applies the whole log, as the server would if it were elected: a leader commits every entry that it has stored. */
export async function replayLog({ data, consensus }: ServerConfig): Promise<ReplayedLog> {
  // The server has verified each license before it wrote it into its log.
  const ledger = createLedger({ verifyLicense: () => {} });
  const added: AddedLine[] = [];
  const place = isEtcd(consensus) ? `the etcd namespace "${consensus.namespace}"` : logDirectory(data);
  let lastIndex = 0;
  const reader: LogReader = {
    async onSnapshot(chunks, index) {
      await ledger.restore(chunks);
      lastIndex = index;
    },
    async onEntry(entry) {
      if (entry.index <= lastIndex) return;
      if (entry.index > lastIndex + 1)
        throw new LicError('LOG_DAMAGED', `Entry ${lastIndex + 1} is missing from the log in ${place}.`);
      lastIndex = entry.index;
      if (entry.kind !== 'command') return;
      await ledger.prepare(entry.data);
      added.push(...ledger.apply(entry.index, entry.data).lines);
    },
  };
  let term = 0;
  if (isEtcd(consensus)) await readEtcdLog(consensus, reader);
  else term = await readLocalLog(logDirectory(data), reader);
  if (ledger.license() === null) throw new LicError('LOG_DAMAGED', `The log in ${place} is missing or empty.`);
  return { ledger, added, last: { term, index: lastIndex } };
}

/** Returns the term of the last entry. */
async function readLocalLog(directory: string, reader: LogReader): Promise<number> {
  const store = fileLogStore({ directory, runtime });
  const { entries, damage } = await store.open();
  try {
    if (damage !== undefined)
      throw new LicError('LOG_DAMAGED', `${damage.file} is damaged at byte ${damage.offset}: ${damage.what}`);
    const snapshot = await store.readSnapshot();
    if (snapshot !== undefined) await reader.onSnapshot(snapshot.chunks, snapshot.meta.index);
    for (const entry of entries) await reader.onEntry(entry);
    return Math.max(snapshot?.meta.term ?? 0, entries.at(-1)?.term ?? 0);
  } finally {
    await store.close();
  }
}

function copyOf(server: string, added: readonly AddedLine[]): UsageCopy[] {
  const first = added[0]?.n;
  if (first === undefined) return [];
  const linesFrom = (from: number): string[] => (from < first ? [] : added.slice(from - first).map(({ line }) => line));
  return [{ server, read: async (from) => ({ first, records: first + added.length - 1, lines: linesFrom(from) }) }];
}
