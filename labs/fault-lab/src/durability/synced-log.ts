import { inspectSegment } from '@lic/consensus/internal';
import type { LogEntry } from '@lic/interfaces';
import type { SystemCall } from './system-calls.ts';

/** The entries that were certainly durable from `atSeconds` on. */
export interface SyncedLog {
  readonly atSeconds: number;
  readonly entries: readonly LogEntry[];
}

/** The durable log after each completed sync: the writes made before that sync began. Unsynced files are ignored. */
export function syncedLogs(calls: readonly SystemCall[]): readonly SyncedLog[] {
  const logCalls = calls.filter(({ file, result }) => file.endsWith('.seg') && result >= 0);
  const writes = logCalls.filter(({ name }) => name.startsWith('pwrite'));
  const syncs = logCalls.filter(({ name }) => name === 'fdatasync' || name === 'fsync');
  return syncs.map(({ file, began, ended }) => {
    const image = imageOf(writes.filter((write) => write.file === file && write.ended <= began));
    return { atSeconds: ended, entries: inspectSegment(image)?.entries ?? [] };
  });
}

/** The content of a file after these writes, starting from zeros. */
function imageOf(writes: readonly SystemCall[]): Uint8Array {
  const image = new Uint8Array(Math.max(0, ...writes.map(({ offset, result }) => offset + result)));
  for (const { bytes, offset, result } of writes) image.set(bytes.subarray(0, result), offset);
  return image;
}
