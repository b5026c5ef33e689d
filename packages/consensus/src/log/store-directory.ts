import { dirname, join } from 'node:path';
import {
  errorCode,
  type FileSystem,
  isLicError,
  type LostEntries,
  type SnapshotMeta,
  type StoreContents,
  type StoreDamage,
} from '@lic/interfaces';
import { removeIfThere } from '@lic/replication/internal';
import { asideName } from '@lic/runtime/internal/files';
import { type CopyKind, DirectoryCopies } from './directory-copy.ts';
import { type RecoveredLog, recoverLog } from './log-recovery.ts';
import { readRemains } from './log-remains.ts';
import { LogWriter } from './log-writer.ts';
import { readRecordFile, recordFileBytesMax, writeRecordFile } from './record-file.ts';
import {
  type IntactLog,
  intactLog,
  lostEntries,
  salvagedBytes,
  withCommands,
  writeSalvagedSegment,
} from './salvage.ts';
import { segmentName, segmentNumber, segmentNumbers } from './segment-files.ts';
import {
  type SnapshotName,
  snapshotNames,
  type VerifiedSnapshot,
  verifySnapshotFile,
  writeSnapshotFile,
} from './snapshot-files.ts';
import { copyFailed, FinalFailure, noRoom, snapshotOld, storeMisuse } from './store-errors.ts';

/** Where a store is. */
export interface StorePlace {
  readonly fileSystem: FileSystem;
  readonly directory: string;
  readonly segmentBytes: number;
  /** The time for the names of copies, UTC ms. */
  now(): number;
}

/** An opened directory. A damaged one has no writer. */
export interface OpenedDirectory {
  readonly storeDirectory: StoreDirectory;
  readonly contents: StoreContents;
  readonly writer: LogWriter | undefined;
}

/** A damaged directory, as {@link StoreDirectory.salvage} needs it. */
interface DamagedDirectory {
  readonly intact: IntactLog;
  readonly lost: LostEntries;
  readonly damagedFiles: readonly string[];
  readonly lastSegment: number;
}

/** The names of the marker files that exist while a wipe is unfinished. A wipe of the `log` keeps the owner's record. */
const wipingNames = { all: 'wiping', log: 'wiping-log' } as const;

type WipeScope = keyof typeof wipingNames;

/** The errors of a directory in which this process may not write. */
const deniedCodes = ['EACCES', 'EPERM', 'EROFS'];

/** The directory of a store: opens, wipes and salvages it, and keeps its snapshots and the owner's record. */
export class StoreDirectory {
  readonly #place: StorePlace;
  readonly #fileSystem: FileSystem;
  readonly #directory: string;
  readonly #segmentBytes: number;
  readonly #copies: DirectoryCopies;
  /** The stored snapshots, newest first. The second is the reserve, a fallback in case the newest is damaged. */
  #snapshots: SnapshotName[] = [];
  /** Older snapshots that still have to be removed. */
  #surplus: SnapshotName[] = [];
  #owner: Uint8Array | undefined;
  #history: Uint8Array | undefined;
  #damagedDirectory: DamagedDirectory | undefined;

  private constructor(place: StorePlace) {
    const { fileSystem, directory, segmentBytes } = place;
    this.#place = place;
    this.#fileSystem = fileSystem;
    this.#directory = directory;
    this.#segmentBytes = segmentBytes;
    this.#copies = new DirectoryCopies(fileSystem, directory);
  }

  /** Reads everything in a locked directory. Throws `STORE_VERSION`, or the file system's errors. */
  static async open(place: StorePlace): Promise<OpenedDirectory> {
    const { fileSystem, directory } = place;
    const storeDirectory = new StoreDirectory(place);
    // The last changes of a process that died may be in memory only, and a power cut could keep later ones without them.
    await fileSystem.syncFolder(directory);
    const names = await fileSystem.list(directory);
    await storeDirectory.#copies.removeDraft().catch(() => {});
    if (names.includes(wipingNames.all)) return storeDirectory.wipe('all');
    if (names.includes(wipingNames.log)) return storeDirectory.wipe('log');
    for (const name of names) if (name.endsWith('.tmp')) await fileSystem.remove(join(directory, name));
    return storeDirectory.#load(names);
  }

  get newestIndex(): number {
    return this.#snapshots[0]?.index ?? 0;
  }

  /** The index of the older snapshot. The log must reach back to it. */
  get reserveIndex(): number | undefined {
    return this.#snapshots[1]?.index;
  }

  get owner(): Uint8Array | undefined {
    return this.#owner?.slice();
  }

  /** What {@link salvage} would drop. Undefined unless the directory is damaged. */
  get lost(): LostEntries | undefined {
    return this.#damagedDirectory?.lost;
  }

  /** The names of its snapshots and records. */
  get fileNames(): readonly string[] {
    const names = this.#snapshots.map(({ name }) => name);
    if (this.#owner !== undefined) names.push('owner.rec');
    if (this.#history !== undefined) names.push('history.rec');
    return names;
  }

  async saveOwner(record: Uint8Array): Promise<void> {
    await writeRecordFile(this.#fileSystem, this.#directory, { kind: 'owner', record });
    this.#owner = record;
  }

  async saveSnapshot(meta: SnapshotMeta, chunks: AsyncIterable<Uint8Array>, history?: Uint8Array): Promise<void> {
    if (meta.index <= this.newestIndex) throw snapshotOld(meta.index, this.newestIndex);
    if (history !== undefined) await this.#saveHistory(history);
    const saved = await writeSnapshotFile(this.#fileSystem, this.#directory, meta, chunks);
    this.#snapshots.unshift(saved);
    await this.#keepSnapshots(2);
  }

  /** Writes the history if it has changed. It changes only with a new term, so most snapshots skip this write. */
  async #saveHistory(record: Uint8Array): Promise<void> {
    if (this.#history !== undefined && Buffer.compare(this.#history, record) === 0) return;
    this.#history = undefined;
    await writeRecordFile(this.#fileSystem, this.#directory, { kind: 'history', record });
    this.#history = record;
  }

  /**
   * Copies the store's files into a directory beside this one, which a store can open. Returns its path. A copy that
   * nobody has asked for is made only once, however often a server starts with the same log.
   */
  async keepCopy(name: string, kind: CopyKind): Promise<string> {
    try {
      await this.#copies.removeDraft();
      const same = kind === 'requested' ? undefined : await this.#copies.findSame(isOfLog);
      if (same !== undefined) return same;
      await this.checkRoom('copy');
      return await this.#copies.keep(await this.#files(), name, kind);
    } catch (error) {
      throw copyFailed(dirname(this.#directory), error);
    }
  }

  keepAutomaticCopy(): Promise<string> {
    return this.keepCopy(asideName(this.#place.now()), 'auto');
  }

  /** Writes the history and the owner's record again, after their files were lost. */
  async rewriteRecords(): Promise<void> {
    if (this.#history !== undefined)
      await writeRecordFile(this.#fileSystem, this.#directory, { kind: 'history', record: this.#history });
    if (this.#owner !== undefined) await this.saveOwner(this.#owner);
  }

  /** Throws `STORE_FULL` if the disk is known to be too full. */
  async checkRoom(purpose: 'copy' | 'recovery'): Promise<void> {
    const isCopy = purpose === 'copy';
    const disk = isCopy ? dirname(this.#directory) : this.#directory;
    const freeBytes = await this.#fileSystem.freeBytes?.(disk);
    if (freeBytes === undefined) return;
    const neededBytes = isCopy ? await this.#copyBytes() : await this.#recoveryBytes();
    if (freeBytes < neededBytes) throw noRoom(`a ${purpose} of the log`, disk, neededBytes, freeBytes);
  }

  /** A copy must leave room for the log's next segment. */
  async #copyBytes(): Promise<number> {
    return (await this.#copies.bytesOf(await this.#files())) + this.#segmentBytes;
  }

  /** A damaged log is copied before it is salvaged. */
  async #recoveryBytes(): Promise<number> {
    const intact = this.#damagedDirectory?.intact;
    if (intact === undefined) return recordFileBytesMax;
    const copyBytes = await this.#copies.bytesOf(await this.#files());
    return recordFileBytesMax + copyBytes + Math.max(this.#segmentBytes, salvagedBytes(intact));
  }

  async #files(): Promise<string[]> {
    return (await this.#fileSystem.list(this.#directory)).filter((name) => isOurs(name) && !name.endsWith('.tmp'));
  }

  /** Removes the older snapshot: after a reset no entries lead from it to the log. */
  dropReserve(): Promise<void> {
    return this.#keepSnapshots(1);
  }

  /** Opens the newest valid snapshot. The caller closes its file. */
  async readSnapshot(): Promise<VerifiedSnapshot | undefined> {
    for (const name of [...this.#snapshots]) {
      const verified = await verifySnapshotFile(this.#fileSystem, this.#directory, name);
      if (verified !== undefined) return verified;
    }
    return undefined;
  }

  /** Marks the directory as empty, even if {@link wipe} is interrupted. */
  async beginWipe(scope: WipeScope): Promise<void> {
    const file = await this.#fileSystem.open(join(this.#directory, wipingNames[scope]), 'replace');
    try {
      await file.close();
      await this.#fileSystem.syncFolder(this.#directory);
    } catch (error) {
      throw new FinalFailure(error);
    }
  }

  /** Removes everything in the scope, but never the lock. If it throws, the next opening continues. */
  async wipe(scope: WipeScope): Promise<OpenedDirectory> {
    const wipingName = wipingNames[scope];
    const kept = scope === 'log' ? [wipingName, 'owner.rec'] : [wipingName];
    const names = await this.#fileSystem.list(this.#directory);
    for (const name of names)
      if (isOurs(name) && !kept.includes(name)) await removeIfThere(this.#fileSystem, join(this.#directory, name));
    await this.#fileSystem.syncFolder(this.#directory);
    await removeIfThere(this.#fileSystem, join(this.#directory, wipingName));
    await this.#fileSystem.syncFolder(this.#directory);
    return new StoreDirectory(this.#place).#load([]);
  }

  /**
   * Keeps the intact part of a damaged directory. The new segment is written first: a crash before that leaves the
   * directory as it was, and afterwards the files to be removed are obsolete.
   */
  async salvage(commands: readonly Uint8Array[]): Promise<OpenedDirectory> {
    if (this.#damagedDirectory === undefined)
      throw storeMisuse(`The log in ${this.#directory} is not damaged: nothing to salvage.`);
    const { intact, damagedFiles, lastSegment } = this.#damagedDirectory;
    const target = { number: lastSegment + 2, segmentBytes: this.#segmentBytes };
    await writeSalvagedSegment(this.#fileSystem, this.#directory, withCommands(intact, commands), target);
    for (const name of damagedFiles) await removeIfThere(this.#fileSystem, join(this.#directory, name));
    return StoreDirectory.open(this.#place);
  }

  async #load(names: readonly string[]): Promise<OpenedDirectory> {
    const owner = await readRecordFile(this.#fileSystem, this.#directory, 'owner');
    this.#owner = owner.record;
    // A damaged history is no damage of the store: no entry is lost with it.
    const { record: history } = await readRecordFile(this.#fileSystem, this.#directory, 'history');
    this.#history = history;
    const found = snapshotNames(names);
    const newest = await this.#newestValid(found);
    const numbers = segmentNumbers(names);
    let tornCopy: string | undefined;
    const beforeCut = async (): Promise<void> => {
      tornCopy = await this.#keepTornTail();
    };
    const log = await recoverLog(this.#fileSystem, this.#directory, { numbers, beforeCut });
    const damaged = newest === undefined ? found : found.filter(({ index }) => index > newest.index);
    const damage = log.damage ?? owner.damage ?? snapshotDamage(log, newest, damaged);
    const { vote, entries, commitIndex } = log;
    const contents: StoreContents = {
      vote,
      snapshot: newest,
      entries,
      damage,
      ...(commitIndex > 0 && { commitIndex }),
      ...(history !== undefined && { history }),
      ...(tornCopy !== undefined && { tornCopy }),
    };
    this.#snapshots = found;
    // Nothing is removed from a damaged store, so that it can be examined.
    if (damage !== undefined) {
      const damagedFiles = damaged.map(({ name }) => name);
      if (owner.damage !== undefined) damagedFiles.push(owner.damage.file);
      // Making the tail durable may have used up the prepared segment.
      const left = segmentNumbers(await this.#fileSystem.list(this.#directory));
      const remains = await readRemains(this.#fileSystem, this.#directory, left);
      const intact = intactLog(remains, newest);
      const lost = lostEntries(remains, intact, found[0]?.index ?? 0);
      this.#damagedDirectory = { intact, lost, damagedFiles, lastSegment: numbers.at(-1) ?? 0 };
      const kept = { ...contents, vote: intact.vote, entries: intact.entries };
      return { storeDirectory: this, contents: kept, writer: undefined };
    }

    for (const { name } of damaged) await this.#fileSystem.remove(join(this.#directory, name));
    // Segments are removed newest first, each durably: a gap before an obsolete segment would look like damage.
    for (const number of [...log.obsolete].sort((a, b) => b - a)) {
      await this.#fileSystem.remove(join(this.#directory, segmentName(number)));
      await this.#fileSystem.syncFolder(this.#directory);
    }
    this.#snapshots = found.filter((snapshot) => !damaged.includes(snapshot));
    await this.#keepSnapshots(2);
    // A damaged snapshot must not come back once the log has changed.
    await this.#fileSystem.syncFolder(this.#directory);
    const writer = await this.#beginWriter(log);
    if (newest === undefined || contains(log, newest)) return { storeDirectory: this, contents, writer };
    // The process died between `saveSnapshot` and `resetTo`.
    try {
      await writer.reset(newest.index, newest.term);
    } catch (error) {
      await writer.close();
      throw error;
    }
    await this.dropReserve();
    return { storeDirectory: this, contents: { ...contents, entries: [] }, writer };
  }

  /**
   * Damage to the last batch looks like a torn tail until a seal follows it. A full disk is the usual cause of a torn
   * write, and must not keep the server down, so there is no copy then. Nor is there one if the store may write only
   * inside its own directory.
   */
  async #keepTornTail(): Promise<string | undefined> {
    try {
      return await this.keepCopy(asideName(this.#place.now()), 'torn');
    } catch (error) {
      const isDenied = isLicError(error) && deniedCodes.includes(errorCode(error.cause));
      if (isDenied || isLicError(error, 'STORE_FULL')) return undefined;
      throw error;
    }
  }

  #beginWriter(log: RecoveredLog): Promise<LogWriter> {
    const last = log.entries.at(-1);
    return LogWriter.begin({
      fileSystem: this.#fileSystem,
      directory: this.#directory,
      segmentBytes: this.#segmentBytes,
      state: {
        vote: log.vote,
        baseIndex: log.base.index,
        lastIndex: last?.index ?? log.base.index,
        lastTerm: last?.term ?? log.base.term ?? 0,
      },
      commitIndex: log.commitIndex,
      segments: log.segments,
      tail: log.tail,
      preparedSegment: log.preparedSegment,
    });
  }

  async #newestValid(found: readonly SnapshotName[]): Promise<SnapshotMeta | undefined> {
    for (const name of found) {
      const verified = await verifySnapshotFile(this.#fileSystem, this.#directory, name);
      if (verified === undefined) continue;
      await verified.file.close();
      return verified.meta;
    }
    return undefined;
  }

  /** Removes older snapshots. One that can't be removed now is removed with the next, or at the next opening. */
  async #keepSnapshots(count: number): Promise<void> {
    this.#surplus.push(...this.#snapshots.splice(count));
    const left: SnapshotName[] = [];
    for (const snapshot of this.#surplus)
      await removeIfThere(this.#fileSystem, join(this.#directory, snapshot.name)).catch(() => left.push(snapshot));
    this.#surplus = left;
  }
}

/** Whether a file has entries or a snapshot. */
export function isOfLog(name: string): boolean {
  return segmentNumber(name) !== undefined || /^snapshot-.*\.snap$/.test(name);
}

function isOurs(name: string): boolean {
  return isOfLog(name) || /^((owner|history)\.rec|wiping(-log)?|.*\.tmp)$/.test(name);
}

/**
 * Whether the log has the snapshot's last entry (Raft paper, figure 13, step 6). If not, its entries after the snapshot
 * are invalid.
 */
function contains({ base, entries }: RecoveredLog, { index, term }: SnapshotMeta): boolean {
  if (index === base.index) return base.term === undefined || base.term === term;
  return entries[index - base.index - 1]?.term === term;
}

/** Reports damage unless the log bridges the gap from the newest valid snapshot to any damaged or missing newer one. */
function snapshotDamage(
  { base, entries }: RecoveredLog,
  newest: SnapshotMeta | undefined,
  damaged: readonly SnapshotName[],
): StoreDamage | undefined {
  const lastIndex = base.index + entries.length;
  const wanted = damaged[0];
  if (base.index <= (newest?.index ?? 0) && (wanted === undefined || lastIndex >= wanted.index)) return undefined;
  const lacking =
    newest === undefined ? 'no valid snapshot' : `no valid snapshot except the one at entry ${newest.index}`;
  return {
    file: wanted?.name ?? 'snapshot',
    offset: 0,
    what: `The directory has ${lacking}, and the log contains only entries ${base.index + 1} to ${lastIndex}.`,
  };
}
