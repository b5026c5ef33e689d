import { readUsageFileName } from '@lic/core/internal';
import { dayMs } from '@lic/interfaces/internal';

/**
 * The files of a usage record that are older than this many days, oldest first. The newest file is never among them,
 * since the record continues it. Nor is one that follows a file that stays, since a record with a gap does not verify.
 */
export function oldUsageFiles(names: readonly string[], nowMs: number, keepDays: number): readonly string[] {
  const oldestDay = new Date(Math.max(0, nowMs - keepDays * dayMs)).toISOString().slice(0, 10);
  const files = names
    .flatMap((name) => {
      const file = readUsageFileName(name);
      return file === undefined ? [] : [{ name, ...file }];
    })
    .sort((a, b) => a.first - b.first);
  const firstKept = files.findIndex(({ day }, at) => day >= oldestDay || at === files.length - 1);
  return files.slice(0, firstKept).map(({ name }) => name);
}
