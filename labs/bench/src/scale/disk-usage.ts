import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { inspectSegment } from '@lic/consensus/internal';
import type { TriadUnderTest } from '@lic/support/triad-under-test';

/** A server's disk usage. */
export interface DiskFacts {
  /** Segments of the log. */
  readonly logBytes: number;
  /** All snapshots on the disk. */
  readonly snapshotBytes: number;
  /** The usage record, which grows by design. */
  readonly usageBytes: number;
}

/** The average disk space of a committed command on each server, bytes. */
export interface CommandBytes {
  /** In the log, until that is compacted. */
  readonly log: number;
  /** In the usage record, which stays. */
  readonly usage: number;
}

/** Adds up the files below a data directory. Files that are removed meanwhile count as 0. */
export function watchDisk(data: string): DiskFacts {
  const bytes = { logBytes: 0, snapshotBytes: 0, usageBytes: 0 };
  for (const path of filesBelow(data)) {
    const kind = path.endsWith('.seg')
      ? 'logBytes'
      : /snapshot/.test(path)
        ? 'snapshotBytes'
        : path.endsWith('.jsonl')
          ? 'usageBytes'
          : undefined;
    if (kind !== undefined) bytes[kind] += statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  }
  return bytes;
}

export function filesBelow(directory: string): readonly string[] {
  try {
    return readdirSync(directory, { withFileTypes: true, recursive: true })
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name));
  } catch {
    return [];
  }
}

/** The average size of an entry in the segment that has the most. `NaN` without entries. */
export function entryBytesIn(log: string): number {
  const segments = filesBelow(log)
    .filter((path) => path.endsWith('.seg'))
    .flatMap((path) => inspectSegment(readFileSync(path)) ?? []);
  const [fullest] = segments.toSorted((a, b) => b.entries.length - a.entries.length);
  return fullest === undefined ? Number.NaN : fullest.offset / fullest.entries.length;
}

/** Valid while the log has been compacted at most once. */
export async function commandBytes(triad: TriadUnderTest): Promise<CommandBytes> {
  const { servers } = await triad.status();
  const data = join(triad.triadPath, servers[0]?.name ?? '', 'data');
  return { log: entryBytesIn(join(data, 'log')), usage: watchDisk(data).usageBytes / (servers[0]?.lastApplied ?? 0) };
}
