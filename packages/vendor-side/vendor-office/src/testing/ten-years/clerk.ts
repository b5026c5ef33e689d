import { errorCode, errorMessage, type Runtime } from '@lic/interfaces';
import { OfficeDirectory } from '../../directory/office-directory.ts';
import type { Order } from '../../input/order.ts';
import type { IssuePlan } from '../../issuing/plan-issue.ts';
import { type JournalEntry, journalEntrySchema } from '../../journal/entries.ts';
import { type Journal, journalOf } from '../../journal/journal.ts';
import { type IssuedFile, type IssueOptions, Office } from '../../office/office.ts';
import type { OfficeChange } from '../../store/office-store.ts';

/** An order with its plan and signed file, or with its refusal. A repeated order has no plan. */
type AnsweredOrder =
  | { readonly order: Order; readonly plan: IssuePlan | undefined; readonly text: string }
  | { readonly order: Order; readonly refusal: string };

/** All that one clerk's clone has answered and stored. It depends on the seed alone. */
export interface ClerkOutcome {
  readonly orders: readonly AnsweredOrder[];
  readonly journal: readonly JournalEntry[];
  /** The signed files, by their paths in the office. */
  readonly files: Readonly<Record<string, string>>;
}

/** Keeps the journal and the issued files in memory, because syncing them would take most of a search's time. */
class MemoryDirectory extends OfficeDirectory {
  readonly #entries = new Set<JournalEntry>();
  readonly #files = new Map<string, string>();

  override async journal(): Promise<Journal> {
    return journalOf(this.#entries);
  }

  override async readFile(file: string): Promise<string> {
    return this.#files.get(file) ?? super.readFile(file);
  }

  override async change<Result>(decide: (journal: Journal) => Promise<OfficeChange<Result>>): Promise<Result> {
    const { entries, files = {}, result } = await decide(await this.journal());
    for (const entry of entries)
      this.#entries.add(JSON.parse(JSON.stringify(journalEntrySchema.parse(entry))) as JournalEntry);
    for (const [file, text] of Object.entries(files)) this.#files.set(file, text);
    return result;
  }

  get contents(): Pick<ClerkOutcome, 'journal' | 'files'> {
    return { journal: [...this.#entries], files: Object.fromEntries(this.#files) };
  }

  /** As git does: the other's lines follow ours, and of two files with one name ours stays. */
  pull(other: MemoryDirectory): void {
    for (const entry of other.#entries) this.#entries.add(entry);
    for (const [file, text] of other.#files) if (!this.#files.has(file)) this.#files.set(file, text);
  }
}

/** A clerk's clone of the office. Only its catalog is on disk. */
export class Clerk extends Office {
  readonly #orders: AnsweredOrder[] = [];

  constructor(path: string, runtime: Runtime) {
    super(new MemoryDirectory(path, runtime));
  }

  override get directory(): MemoryDirectory {
    return this.store as MemoryDirectory;
  }

  get outcome(): ClerkOutcome {
    return { orders: this.#orders, ...this.directory.contents };
  }

  override async issue(order: Order, options?: Partial<IssueOptions>): Promise<IssuedFile> {
    try {
      const issued = await super.issue(order, options);
      this.#orders.push({ order, plan: issued.plan, text: issued.text });
      return issued;
    } catch (error) {
      this.#orders.push({ order, refusal: `${errorCode(error)}: ${errorMessage(error)}` });
      throw error;
    }
  }
}
