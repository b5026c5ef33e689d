import { type AddedLine, encodeCommand, type Ledger, usageFileName, type VerifiedLicenses } from '@lic/core';
import { type ConsensusStatus, LicError, type LogStore, type PeerId, type Runtime } from '@lic/interfaces';
import { drawId, encodeFolder } from '../forming/folder-record.ts';
import { licensesOf } from '../license/licenses-of.ts';
import type { UsageOptions } from '../server-options.ts';
import { beforeFirst } from '../usage/record-file.ts';
import { UsageFolder } from '../usage/usage-folder.ts';
import { markOf } from '../usage/usage-mark.ts';

/** A backup, and the stopped server that it is restored to. */
export interface RestoreOptions {
  readonly runtime: Runtime;
  /** Not open. */
  readonly store: LogStore;
  /** How the consensus engine writes its members into a snapshot. */
  readonly encodeConfiguration: (members: ConsensusStatus['members']) => Uint8Array;
  readonly usage: Pick<UsageOptions, 'fileSystem' | 'folder'>;
  /** The server's identity key. */
  readonly self: PeerId;
  /** The backup's license, or one that replaces it in `ledger` and may name other servers. */
  readonly license: VerifiedLicenses;
  readonly ledger: Ledger;
  readonly usageLines: AsyncIterable<readonly string[]>;
}

/** The backup is the snapshot of this entry. A snapshot that a server takes is of a later one. */
const firstEntry = { index: 1, term: 1 } as const;

/**
 * Makes a data folder the beginning of a new triad instance, whose first start is a recovery (docs/guarantees.md, M5 Recovery). The snapshot is
 * written first and the folder's record last: an interrupted restore leaves a folder that forms no triad, and may be repeated.
 *
 * @throws `FOLDER_NOT_EMPTY`, the ledger's refusal of the license, and the errors of the store.
 */
export async function restoreDataFolder(options: RestoreOptions): Promise<void> {
  const { runtime, store, ledger, license, self } = options;
  const added = install(ledger, license);
  const { entries, snapshot, damage } = await store.open();
  try {
    const hasLog = entries.length > 0 || damage !== undefined || (snapshot?.index ?? 0) > firstEntry.index;
    if (hasLog)
      throw new LicError('FOLDER_NOT_EMPTY', 'The data folder has a log, which may be newer than the backup.');
    await store.wipe();
    const member = { id: self, incarnation: drawId(runtime) };
    const meta = { ...firstEntry, config: options.encodeConfiguration([{ ...member, voter: true }]) };
    await store.saveSnapshot(meta, ledger.snapshot());
    await store.resetTo(meta);
    await writeUsage(options, added);
    const formed = {
      formation: { instance: drawId(runtime), members: [member] },
      licenseHash: license.hash,
      isNew: false,
    };
    await store.saveOwner(encodeFolder({ incarnation: member.incarnation, formed, recovering: true }));
  } finally {
    await store.close();
  }
}

/** Returns the lines that this adds to the usage record. */
function install(ledger: Ledger, license: VerifiedLicenses): readonly AddedLine[] {
  const { licenseHash, licenseTimeMs: at } = ledger.summary();
  if (licenseHash === license.hash) return [];
  const command = encodeCommand({ kind: 'install', at, ...licensesOf(license), anyServers: true });
  const { reply, lines } = ledger.apply(firstEntry.index, command);
  if (reply.kind === 'rejected') throw new LicError(reply.code, reply.message);
  return lines;
}

async function writeUsage({ usage, usageLines }: RestoreOptions, added: readonly AddedLine[]): Promise<void> {
  const folder = new UsageFolder(usage.fileSystem, usage.folder);
  await folder.open();
  try {
    // Records that have survived may be newer than the backup, so they are set aside.
    if (folder.records > 0) await folder.cut(folder.first);
    for await (const lines of usageLines) await append(folder, lines);
    await folder.append(added);
    await folder.sync();
  } finally {
    await folder.close();
  }
}

/** Writes the files that the servers had: a line says whether it begins one, and so does a gap. */
async function append(folder: UsageFolder, lines: readonly string[]): Promise<void> {
  const run: AddedLine[] = [];
  for (const line of lines) {
    const mark = markOf(line);
    if (mark === undefined) continue;
    const { records: n, atMs } = mark;
    const isFirst = beforeFirst(line) !== '' || n !== (run.at(-1)?.n ?? folder.records) + 1;
    run.push(isFirst ? { n, line, file: usageFileName(n, atMs) } : { n, line });
  }
  await folder.append(run);
}
