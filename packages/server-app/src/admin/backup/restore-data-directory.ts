import type { AddedLine, Ledger, LedgerCommand, VerifiedLicenses } from '@lic/core';
import { encodeCommand, frozenWaitVersion, type OpeningViews, refusalError } from '@lic/core/internal/ledger';
import { type ConsensusStatus, LicError, type LogStore, type PeerId, type Runtime } from '@lic/interfaces';
import { encodeDirectoryRecord, generateId } from '../../cluster/forming/directory-record.ts';
import { licensesOf } from '../../cluster/license/licenses-of.ts';
import type { UsageOptions } from '../../options/server-options.ts';
import { addedLineOf, type ChainEnd, endAt, follows, resumes } from '../../usage/hash-chain.ts';
import { numberOf } from '../../usage/record-file.ts';
import { UsageDirectory } from '../../usage/usage-directory.ts';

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
  readonly ledger: Ledger & Partial<Pick<OpeningViews, 'shortensSingleWait'>>;
  readonly usageLines: AsyncIterable<readonly string[]>;
}

/** The outcome of a restore. */
export interface Restored {
  /** The names of the files in the usage directory with records that were found there, or are damaged in the backup. */
  readonly setAside: readonly string[];
}

/** The backup becomes the snapshot at this log entry. Any snapshot that a server takes itself is at a later entry. */
export const restoredEntry = { index: 1, term: 1 } as const;

/**
 * Makes a data directory the beginning of a new triad instance, whose first start is a recovery
 * (guarantee M5 Recovery). The snapshot is written first and the directory's record last: an
 * interrupted restore leaves a directory that forms no triad, and may be repeated.
 *
 * @throws `FOLDER_NOT_EMPTY`, the ledger's refusal of the license, and the errors of the store.
 */
export async function restoreDataFolder(options: RestoreOptions): Promise<Restored> {
  const { runtime, store, ledger, license, self } = options;
  const added = install(ledger, license);
  const { entries, snapshot, damage } = await store.open();
  try {
    const hasLog = entries.length > 0 || damage !== undefined || (snapshot?.index ?? 0) > restoredEntry.index;
    if (hasLog)
      throw new LicError(
        'FOLDER_NOT_EMPTY',
        'The data directory already contains a log, which may be newer than the backup.',
      );
    await store.wipe();
    const member = { id: self, incarnation: generateId(runtime) };
    const meta = { ...restoredEntry, config: options.encodeConfiguration([{ ...member, voter: true }]) };
    await store.saveSnapshot(meta, ledger.snapshot());
    await store.resetTo(meta);
    const setAside = await writeUsage(options, added);
    const formed = {
      formation: { instance: generateId(runtime), members: [member] },
      licenseHash: license.hash,
      isNew: false,
    };
    await store.saveOwner(encodeDirectoryRecord({ incarnation: member.incarnation, formed, recovering: true }));
    return { setAside };
  } finally {
    await store.close();
  }
}

/** The ledger version that a restore activates. Usually it is the backup's. */
export function restoredLedgerVersion(ledger: RestoreOptions['ledger'], license: VerifiedLicenses): number {
  const { licenseHash, ledgerVersion } = ledger.summary();
  // An earlier ledger version would wait only for the new, shorter leases.
  const needsFrozenWait = licenseHash !== license.hash && ledger.shortensSingleWait?.(license.license) === true;
  return needsFrozenWait ? frozenWaitVersion : ledgerVersion;
}

/** Replaces the backup's license, whose leases still count for the wait. Returns the new lines of the usage record. */
export function install(ledger: RestoreOptions['ledger'], license: VerifiedLicenses): readonly AddedLine[] {
  const { licenseHash, licenseTimeMs: at } = ledger.summary();
  if (licenseHash === license.hash) return [];
  const ledgerVersion = restoredLedgerVersion(ledger, license);
  const isRaised = ledgerVersion > ledger.summary().ledgerVersion;
  const raised = isRaised ? applyTo(ledger, { kind: 'raiseVersion', at, ledgerVersion }) : [];
  return [
    ...raised,
    ...applyTo(ledger, { kind: 'install', at, ...licensesOf(license), anyServers: true, precedesRecovery: true }),
  ];
}

/** Applies a command to a backup's ledger, and returns the new lines of the usage record. Throws if it is rejected. */
export function applyTo(ledger: Ledger, command: LedgerCommand): readonly AddedLine[] {
  const { reply, lines } = ledger.apply(restoredEntry.index, encodeCommand(command));
  if (reply.kind === 'rejected') throw refusalError(reply);
  return lines;
}

/** Writes the backup's usage record, followed by `added`. Returns the names of the files that were quarantined. */
export async function writeUsage(
  { usage, usageLines }: Pick<RestoreOptions, 'usage' | 'usageLines'>,
  added: readonly AddedLine[],
): Promise<readonly string[]> {
  const directory = new UsageDirectory(usage.fileSystem, usage.folder);
  await directory.open();
  try {
    // Records that have survived may be newer than the backup, so they are quarantined.
    if (directory.records > 0) await directory.cut(directory.first);
    let rest: readonly string[] = [];
    for await (const page of usageLines) {
      const lines = [...rest, ...page];
      rest = lines.splice(-1);
      await append(directory, lines, numberOf(rest[0] ?? ''));
    }
    const last = [...rest, ...added.map(({ line }) => line)];
    await append(directory, last, numberOf(last.at(-1) ?? '') + 1);
    await directory.sync();
    return directory.quarantine.names;
  } finally {
    await directory.close();
  }
}

/**
 * Writes the files that the servers had. Damaged lines are quarantined, and a new file begins after them: a server cuts
 * its newest file off at the first line that does not follow. `nextNumber`: the number of the line that follows
 * `lines`.
 */
async function append(directory: UsageDirectory, lines: readonly string[], nextNumber: number): Promise<void> {
  const valid: AddedLine[] = [];
  const damaged: string[] = [];
  let end: ChainEnd = directory;
  for (const [at, line] of lines.entries()) {
    const isNext = follows(line, end);
    if (isNext || resumes(line, at + 1 < lines.length ? numberOf(lines[at + 1]!) : nextNumber, end.records + 1)) {
      valid.push(addedLineOf(line, !isNext));
      end = endAt(line);
    } else damaged.push(line);
  }
  if (damaged.length > 0) await directory.quarantine.keepDamaged(damaged);
  await directory.append(valid);
}
