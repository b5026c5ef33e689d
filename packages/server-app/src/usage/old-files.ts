import type { UsageLine } from '@lic/core';
import { readUsageFileName } from '@lic/core/internal';
import { dayMs } from '@lic/runtime/internal/durations';

/** The first record of a file, by the file's name. A step into another day begins a file, and so does a reset. */
export type FirstRecords = ReadonlyMap<string, UsageLine | undefined>;

/** A long weekend. */
const shortOutageMsMax = 4 * dayMs;

export interface Retention {
  readonly nowMs: number;
  readonly keepDays: number;
  readonly firstRecords?: FirstRecords;
}

/**
 * The files of a usage record that are older than `keepDays`, oldest first. The newest file is never among them,
 * since the record continues it. Nor is one that follows a file that stays, since a record with a gap does not verify.
 *
 * A step of license time may be wrong, so it does not make files older. Of the short outages, which look like
 * steps, only the longest is discounted, or else a server that is off each night would keep its files several times as long.
 */
export function oldUsageFiles(
  names: readonly string[],
  { nowMs, keepDays, firstRecords }: Retention,
): readonly string[] {
  const files = names
    .flatMap((name) => {
      const file = readUsageFileName(name);
      return file === undefined ? [] : [{ name, ...file }];
    })
    .sort((a, b) => a.first - b.first);
  const later = { stepsMs: 0, outageMs: 0, undoneFrom: Number.POSITIVE_INFINITY };
  // A file is at least as old as any later one, whatever a wrong clock has put into its name.
  for (const [at, { name, day, first }] of [...files.entries()].reverse()) {
    const oldestMs = Math.max(0, nowMs - later.stepsMs - later.outageMs - keepDays * dayMs);
    const isOld = Date.parse(day) + dayMs <= oldestMs;
    if (isOld) return files.slice(0, Math.min(at + 1, files.length - 1)).map((file) => file.name);
    const record = firstRecords?.get(name);
    if (record?.kind === 'timeReset') later.undoneFrom = Math.min(later.undoneFrom, record.step);
    if (record?.kind !== 'clock' || first >= later.undoneFrom) continue;
    const gapMs = Math.max(0, Date.parse(record.at) - Date.parse(record.from) - record.ranMs || 0);
    if (record.step === 'agreed' || record.step === 'accepted' || gapMs > shortOutageMsMax) later.stepsMs += gapMs;
    else later.outageMs = Math.max(later.outageMs, gapMs);
  }
  return [];
}
