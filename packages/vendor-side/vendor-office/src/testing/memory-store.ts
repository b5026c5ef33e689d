import type { Runtime } from '@lic/interfaces';
import type { AnswerDelay } from '@lic/testkit/internal';
import type { JournalEntry } from '../journal/entries.ts';
import { type Journal, journalOf } from '../journal/journal.ts';
import { lineOf, parseLine } from '../journal/lines.ts';
import { type OfficeChange, OfficeStore, type RestoreState, type RestoreWatch } from '../store/office-store.ts';
import { withLockCheck } from './lock-check.ts';

/** A store for one caller at a time, without the cost of a disk. It can't be copied. */
export class MemoryStore extends OfficeStore {
  readonly name = 'memory';
  readonly runtime: Runtime;
  /** Runs before each write of a document, and may throw. */
  beforeWrite: () => void = () => {};
  /** Counts the changes. */
  version = 0;
  #documents = new Map<string, Buffer>();
  readonly #entries: JournalEntry[] = [];
  #journal = journalOf([]);
  #restoreState: RestoreState | undefined;

  readonly restoreWatch: RestoreWatch = {
    read: async () => this.#restoreState,
    write: async (state) => {
      this.#restoreState = state;
    },
    advance: async () => {},
    incarnation: async () => undefined,
  };

  /** Without `delay`, the store answers immediately. */
  constructor(runtime: Runtime, delay?: AnswerDelay) {
    super();
    this.runtime = runtime;
    withLockCheck(this);
    delay?.reads(this, 'journal', 'read', 'list');
    delay?.writes(this, 'change', 'write');
    delay?.reads(this.restoreWatch, 'read', 'incarnation');
    delay?.writes(this.restoreWatch, 'write', 'advance');
  }

  async journal(): Promise<Journal> {
    return this.#journal;
  }

  async *journalParts(): AsyncGenerator<Journal> {
    yield this.#journal;
  }

  async change<Result>(decide: (journal: Journal) => Promise<OfficeChange<Result>>): Promise<Result> {
    const { entries, files = {}, result, afterwards } = await decide(this.#journal);
    for (const [name, text] of Object.entries(files)) this.#documents.set(name, Buffer.from(text));
    for (const entry of entries) this.#entries.push(parseLine(lineOf(entry), this.#entries.length + 1, this.name));
    if (entries.length > 0) this.#journal = journalOf(this.#entries);
    this.version += entries.length;
    await afterwards?.();
    return result;
  }

  /** Runs an experiment, and then forgets all that it has changed. */
  async tryOut<Result>(experiment: () => Promise<Result>): Promise<Result> {
    const documents = new Map(this.#documents);
    const entryCount = this.#entries.length;
    const journal = this.#journal;
    const restoreState = this.#restoreState;
    try {
      return await experiment();
    } finally {
      this.#documents = documents;
      this.#entries.length = entryCount;
      this.#journal = journal;
      this.#restoreState = restoreState;
      this.version++;
    }
  }

  async read(document: string): Promise<Buffer | undefined> {
    return this.#documents.get(document);
  }

  async write(document: string, contents: string | Uint8Array | undefined): Promise<void> {
    this.beforeWrite();
    this.version++;
    if (contents === undefined) this.#documents.delete(document);
    else this.#documents.set(document, Buffer.from(contents));
  }

  async list(folder: string): Promise<string[]> {
    const inside = [...this.#documents.keys()].filter((name) => name.startsWith(`${folder}/`));
    return inside.map((name) => name.slice(folder.length + 1)).filter((name) => !name.includes('/'));
  }

  locate(document: string): string {
    return document;
  }

  async serve(): Promise<() => Promise<void>> {
    return async () => {};
  }

  isServed(): boolean {
    return true;
  }

  export(): never {
    throw new Error('A store in memory is not copied.');
  }

  import(): never {
    throw new Error('A store in memory is not copied.');
  }
}
