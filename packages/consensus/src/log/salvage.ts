import { join } from 'node:path';
import type { FileSystem, LogEntry, LostEntries, SnapshotMeta, Vote } from '@lic/interfaces';
import {
  closeQuietly,
  RecordEncoder,
  recordHeaderBytes,
  removeIfThere,
  sealOffset,
  syncFile,
  writeFully,
} from '@lic/replication/internal';
import type { LogRemains } from './log-remains.ts';
import { bytesOfWrite } from './log-writer.ts';
import { segmentName, writeZeros } from './segment-files.ts';
import { encodeSegmentHeader, segmentHeaderBytes } from './segment-header.ts';

/** The usable part of a damaged log. */
export interface IntactLog {
  readonly vote: Vote;
  /** The entry that precedes `entries`. */
  readonly base: { readonly index: number; readonly term: number };
  readonly entries: readonly LogEntry[];
}

const temporaryName = 'log-salvaged.tmp';

/** Keeps the entries that follow the newest valid snapshot without a gap, and the newest vote. */
export function intactLog({ vote, runs }: LogRemains, newest: SnapshotMeta | undefined): IntactLog {
  const { index, term } = newest ?? { index: 0, term: 0 };
  for (const { base, entries } of runs.toReversed()) {
    if (base.index < index && entries[index - base.index - 1]?.term === term)
      return { vote, base: { index: base.index, term: base.term ?? 0 }, entries };
    const follows = base.term === undefined ? (entries[0]?.term ?? term) >= term : base.term === term;
    if (base.index === index && follows) return { vote, base: { index, term }, entries };
  }
  return { vote, base: { index, term }, entries: [] };
}

/** What a salvage drops. `snapshotIndex` is that of the newest snapshot file, which may be damaged. */
export function lostEntries({ runs, lastIndex }: LogRemains, intact: IntactLog, snapshotIndex: number): LostEntries {
  const keptIndex = intact.base.index + intact.entries.length;
  return {
    lastIndex: Math.max(keptIndex, lastIndex, snapshotIndex),
    readable: runs.flatMap(({ entries }) => entries.filter(({ index }) => index > keptIndex)),
  };
}

/** Appends commands in a term of their own, so that no server has other entries with their index and term. */
export function withCommands(intact: IntactLog, commands: readonly Uint8Array[]): IntactLog {
  if (commands.length === 0) return intact;
  const { vote, base, entries } = intact;
  const last = entries.at(-1) ?? base;
  const term = Math.max(vote.term, last.term) + 1;
  const added = commands.map((data, at): LogEntry => ({ index: last.index + 1 + at, term, kind: 'command', data }));
  return { vote: { term, votedFor: null }, base, entries: [...entries, ...added] };
}

/** The bytes that the intact part takes in a segment. */
export function salvagedBytes({ vote, entries }: IntactLog): number {
  return segmentHeaderBytes + bytesOfWrite({ vote, entries }) + 2 * recordHeaderBytes;
}

/**
 * Writes the intact part of a log as one segment after all others, with a gap before its number. The other segments
 * become obsolete when it is renamed, so a crash leaves either the damaged log or the salvaged one. Throws the file
 * system's errors.
 */
export async function writeSalvagedSegment(
  fileSystem: FileSystem,
  directory: string,
  { vote, base, entries }: IntactLog,
  target: { readonly number: number; readonly segmentBytes: number },
): Promise<void> {
  const { number } = target;
  const roomBytes = salvagedBytes({ vote, base, entries });
  const sizeBytes = Math.max(target.segmentBytes, roomBytes);
  const encoder = new RecordEncoder();
  encoder.begin(roomBytes, segmentHeaderBytes);
  const header = { segment: number, sizeBytes, batch: 0, chain: 0, isReset: true, vote };
  encoder.chainTo(encodeSegmentHeader(encoder.bytes, { ...header, lastIndex: base.index, lastTerm: base.term }));
  for (const entry of entries) encoder.entry(entry);
  encoder.footer(1, number);
  const temporary = join(directory, temporaryName);
  await removeIfThere(fileSystem, temporary);
  const file = await fileSystem.open(temporary, 'create');
  try {
    await writeFully(file, encoder.bytes, encoder.lengthBytes, 0);
    await writeZeros(file, encoder.lengthBytes, sizeBytes);
    // Without a seal the opening would copy the segment, which needs as much space again.
    const sealAt = sealOffset(encoder.lengthBytes, sizeBytes);
    encoder.begin(recordHeaderBytes, 0);
    encoder.seal(1, number);
    await writeFully(file, encoder.bytes, encoder.lengthBytes, sealAt);
    await syncFile(file);
  } catch (error) {
    await closeQuietly(file);
    await fileSystem.remove(temporary).catch(() => {});
    throw error;
  }
  await file.close();
  await fileSystem.rename(temporary, join(directory, segmentName(number)));
  await fileSystem.syncFolder(directory);
}
