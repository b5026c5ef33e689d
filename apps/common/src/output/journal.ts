// The journal takes a line's priority from a prefix such as `<3>`, and removes that prefix: see sd-daemon(3).
import { fstatSync } from 'node:fs';

const priorities: Readonly<Record<string, number>> = { error: 3, warn: 4, info: 6, debug: 7 };

/** A child process inherits the variable even if its output goes elsewhere, so the device and inode must match. */
function writesToJournal(): boolean {
  const stream = process.env['JOURNAL_STREAM'];
  if (stream === undefined) return false;
  const { dev, ino } = fstatSync(2, { bigint: true });
  return stream === `${dev}:${ino}`;
}

/**
 * Gives each line of a text its priority if standard error is the journal.
 *
 * @param level - Default: the level of a JSON log line.
 */
export function withPriority(text: string, level?: 'error' | 'warn'): string {
  const priority = writesToJournal() ? priorities[level ?? /^\{"level":"(\w+)"/.exec(text)?.[1] ?? ''] : undefined;
  return priority === undefined ? text : text.replace(/[^\n]+/g, `<${priority}>$&`);
}
