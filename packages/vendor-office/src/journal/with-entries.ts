import type { JournalEntry } from './entries.ts';
import { type Journal, journalOf } from './journal.ts';
import { lineOf } from './lines.ts';
import { timelineOf } from './timeline.ts';

/** The journal that a store will have once these entries are recorded. Pure. */
export function withEntries(journal: Journal, entries: readonly JournalEntry[]): Journal {
  const earlier = [...journal.customers.values()].flatMap((history) => [
    ...timelineOf(history),
    ...(history.activity ?? []),
  ]);
  // An entry's key is the hash of what the store keeps, which lacks undefined and unknown fields.
  const stored = entries.map((entry) => JSON.parse(lineOf(entry)) as JournalEntry);
  const { customers, editions } = journalOf([...earlier, ...stored]);
  return { customers, editions: new Map([...journal.editions, ...editions]) };
}
