import { createHash } from 'node:crypto';
import type { JournalEntry } from '../journal/entries.ts';

// All paths are below the office directory.

/** The only journal of an office that is not migrated. In any other office, its entries count until they are moved. */
export const rootJournal = 'journal.jsonl';
/** The customers' journals, in up to 256 subdirectories: the shards. */
export const journalsName = 'journals';
/** The file whose presence says that each customer has a journal. */
export const editionsJournal = `${journalsName}/editions.jsonl`;
/** The file from which license keys and tokens are derived. Git ignores it, so it needs a backup of its own. */
export const secretName = 'office.secret';
/** The directory for locks, unfinished changes and the index. Git ignores it. */
export const workName = '.lic';

/**
 * The line that stays in the root journal after a migration. Releases up to 0.4.0 refuse this line, but would take a
 * missing file for an empty one.
 */
export const layoutLine =
  '{"type":"layout","version":2,"note":"The entries are in journals/. Use lic 0.5.0 or later."}';

/** The subdirectory with a customer's journal. */
export function shardOf(customer: string): string {
  return createHash('sha256').update(customer.toLowerCase()).digest('hex').slice(0, 2);
}

/**
 * The path of a customer's journal. Names that differ only in case share a journal, so that every file system finds one
 * by the other.
 */
export function customerJournal(customer: string): string {
  return `${journalsName}/${shardOf(customer)}/${customer.toLowerCase()}.jsonl`;
}

/** The journal that an entry belongs in. */
export function journalFor(entry: JournalEntry): string {
  return entry.type === 'edition' ? editionsJournal : customerJournal(entry.customer);
}
