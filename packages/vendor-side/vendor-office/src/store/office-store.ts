import { LicError, type Logger, type Runtime } from '@lic/interfaces';
import { plain } from '@lic/runtime/internal/text';
import type { ErasureEntry, JournalEntry } from '../journal/entries.ts';
import type { Journal } from '../journal/journal.ts';

/** How long a change waits for others to finish. */
export const lockWaitMs = 60_000;
/** No change is recorded later than this after it has got its lock. The hold of a released machine relies on that. */
export const lockAbandonedMs = 600_000;

/**
 * A selection of the customers whose journals are read.
 *
 * The result has their whole histories and the editions that they hold, and may contain other customers too.
 */
export interface JournalScope {
  /** The names of the customers to read, ignoring letter case. */
  readonly customers: readonly string[];
  /** Server keys, or ids of licenses signed outside the office. Customers who have ever had one are also read. */
  readonly mentioning?: readonly string[] | undefined;
  /** Whether to also read the customers who have ever shared a server key or such an id with a named customer. */
  readonly withSharers?: boolean | undefined;
}

/** What one command adds to an office. Either all of it is recorded, or nothing. */
export interface OfficeChange<Result> {
  /** Lines to append to the journal. Without any, nothing is written. */
  readonly entries: readonly JournalEntry[];
  /** The texts of the files that the entries name, by their `file`. */
  readonly files?: Readonly<Record<string, string>>;
  /** The value to which {@link OfficeStore.change} resolves. */
  readonly result: Result;
  /** A callback that runs after the entries are recorded, while the lock is still held. */
  readonly afterwards?: () => Promise<void>;
}

/** The moment at which an office has noticed that it may have forgotten changes. */
export interface Restore {
  /** A random id, which tells this restore from others. */
  readonly id: string;
  /** When the office noticed the restore, as an ISO 8601 time. */
  readonly at: string;
  /** Whether a clerk has approved all sales since. */
  readonly isApproved: boolean;
  /** The store's {@link RestoreWatch.incarnation} at that time. */
  readonly incarnation?: string | undefined;
}

/** What an office knows about its restores. */
export interface RestoreState {
  /** The last restore, if there was one. */
  readonly restore?: Restore | undefined;
}

/** Keeps a {@link RestoreState} in such a way that a copy of the store has none. */
export interface RestoreWatch {
  /** The state that was last written. Undefined if there is none, or if this store is a copy of the one that has it. */
  read(): Promise<RestoreState | undefined>;
  /** Replaces the state. The caller holds the office's own lock. */
  write(state: RestoreState): Promise<void>;
  /** Outdates all earlier backups, in a store that could not notice their restore otherwise. The caller holds a lock. */
  advance(): Promise<void>;
  /**
   * A value that all processes of the store see alike, and that changes with every event that can lose changes.
   * Undefined if the store has only one service, so that each declared restore is another one.
   */
  incarnation(): Promise<string | undefined>;
}

/** One occasion on which a store has written back acknowledged changes that its files had lost. */
export interface Repair {
  /** When it happened, as an ISO 8601 time. */
  readonly at: string;
  /** The number of files that were written back. */
  readonly fileCount: number;
}

/** What another program, such as git, has removed from a store's files. The store still has all of it. */
export interface Reversions {
  /** Files that lack acknowledged changes now. The list may be incomplete. */
  readonly files: readonly string[];
  /** The repairs of the last day. */
  readonly repairs: readonly Repair[];
}

/** One piece of a store's contents: a document, or a whole journal. */
export type StoredItem =
  | { readonly document: string; readonly contents: Uint8Array }
  | {
      /** The customer's name in lower case. It is empty for the journal of editions. */
      readonly journal: string;
      /** The lines as they were written, including any that this version can't read. */
      readonly lines: readonly string[];
    };

/** The error of a store that a move has closed. */
export function officeMoved(store: string, target: string): LicError {
  return new LicError(
    'OFFICE_MOVED',
    `The office data was moved from ${store} to ${plain(target)}. Specify the new location with --office or LIC_OFFICE.`,
  );
}

/** The error for a copy into a store that has something, which `found` describes. */
export function targetNotEmpty(store: string, found: string): LicError {
  return new LicError(
    'USAGE',
    `A copy requires an empty target, but ${store} contains ${found}. Specify a different target. If ${store} contains only the remains of an interrupted copy, or of an office that was moved elsewhere, you can delete those contents instead.`,
  );
}

/**
 * Where an office keeps all of its state: journals, which grow until their customer is erased, and documents, which are named like files.
 *
 * A store has no rules of licensing. Its readers need no lock, and see every change that has resolved, in any process.
 * Its methods throw `OFFICE_MISSING` if the store has no office. `@lic/vendor/store-suite` has the compliance suite.
 */
export abstract class OfficeStore implements AsyncDisposable {
  /** The store's name in messages. It has no password. */
  abstract readonly name: string;
  /** The clocks, timers and randomness that the office uses. */
  abstract readonly runtime: Runtime;
  /** The record of restores. */
  abstract readonly restoreWatch: RestoreWatch;
  /** The file that has the office's secret by default. A store never holds the secret itself. */
  readonly secretPath: string | undefined;

  /**
   * Reads the journal of the customers in `scope`. Without a scope, it reads the whole office into memory.
   *
   * @throws `JOURNAL_INVALID` if a journal in the scope is damaged. No other customer's journal matters.
   */
  abstract journal(scope?: JournalScope): Promise<Journal>;

  /**
   * Reads the whole journal in parts, so that it need not fit into memory. Each customer is in one part.
   *
   * @param onDamaged Gets the error of each damaged journal, which is then skipped. Without it, the first is thrown.
   */
  abstract journalParts(onDamaged?: (error: LicError) => void): AsyncGenerator<Journal>;

  /**
   * Lists the customers' journals by their names in lower case, each with a stamp that changes whenever the journal does.
   * The list comes in parts. An empty stamp says nothing, and overrides an earlier part's. The default reads all
   * journals, and has only empty stamps.
   */
  async *journalStamps(): AsyncGenerator<ReadonlyMap<string, string>> {
    const stamps = new Map<string, string>();
    const note = (name: unknown): unknown => typeof name === 'string' && stamps.set(name.toLowerCase(), '');
    for await (const { customers } of this.journalParts(({ details }) => note(details['customer'])))
      for (const name of customers.keys()) note(name);
    yield stamps;
  }

  /**
   * Calls `decide` with the current journal, and records what it returns. The change is durable when the call resolves.
   *
   * Meanwhile no other change runs whose scope has one of the same customers or terms. A scope that has neither takes
   * the office's own lock, which guards what belongs to no customer. Without a scope, no other change runs at all.
   *
   * The calls that `decide` makes on this store join the change: they see its writes, and a further `change` adds its
   * locks, which a caller takes in the order customers, terms, office. If the outermost change fails, a store may keep
   * or drop what those calls have written.
   *
   * @throws `OFFICE_BUSY` after {@link lockWaitMs}, the errors of {@link journal}, and those of `decide`.
   */
  abstract change<Result>(
    decide: (journal: Journal) => Promise<OfficeChange<Result>>,
    scope?: JournalScope,
  ): Promise<Result>;

  /**
   * Replaces all of a customer's lines with this entry, atomically, and forgets their terms. It joins the caller's change,
   * which has the customer's lock. The caller then removes the documents.
   *
   * @throws `USAGE` by default, so a store that does not override this method can't erase customers.
   */
  replaceJournal(erasure: ErasureEntry): Promise<void> {
    const message = `${erasure.customer} can't be erased, because the store ${this.name} does not implement replaceJournal.`;
    return Promise.reject(new LicError('USAGE', message));
  }

  /** Reads a document. Resolves to undefined if there is none. */
  abstract read(document: string): Promise<Buffer | undefined>;

  /** Replaces a document atomically, or removes it. It joins the caller's change, or else is a change of its own. */
  abstract write(document: string, contents: string | Uint8Array | undefined): Promise<void>;

  /** The names of the documents directly in a folder, without the folder. */
  abstract list(folder: string): Promise<string[]>;

  /** Says where a document is, for a message: its path, if it has one. */
  abstract locate(document: string): string;

  /**
   * Announces a service, until the process ends or calls the result. `logger` gets the store's repairs.
   *
   * @throws `OFFICE_BUSY` if the store allows only one service, and has one.
   */
  abstract serve(logger?: Logger): Promise<() => Promise<void>>;

  /**
   * Calls `receive` with all journals and documents as they are at one moment. It may be slow, and changes may wait.
   *
   * With `movedTo`, no change runs meanwhile, and the store is closed permanently once `receive` has resolved: all
   * methods, in all processes, then throw {@link officeMoved}. Only then does it resolve to its last
   * {@link RestoreState}, if any.
   */
  abstract export(
    receive: (items: AsyncIterable<StoredItem>) => Promise<void>,
    movedTo?: string,
  ): Promise<RestoreState | undefined>;

  /**
   * Makes an empty store an office with these items, and without a {@link RestoreState}. If it fails, there is no office.
   *
   * @throws `targetNotEmpty`, before it waits for any lock of an office.
   */
  abstract import(items: AsyncIterable<StoredItem>): Promise<void>;

  /** Whether every service that signs for this office sees a change here immediately. */
  abstract isServed(): boolean;

  /** Whether this store may be a clerk's copy, whose changes reach a service only later. */
  mayBeClone(): boolean {
    return false;
  }

  /** Throws `ORDER_INVALID` if the store has a single journal, which can't hold sales. */
  assertMigrated(): void {}

  /**
   * The errors of the damaged journals that the store knows without reading all. Each has its `details.customer`, unless
   * it is the editions'. A search may miss such a customer's terms, so a store whose index keeps them need list none.
   */
  damage(): Promise<LicError[]> {
    return Promise.resolve([]);
  }

  /** The acknowledged changes that another program has removed from the store's files, and their repairs. */
  reversions(): Promise<Reversions> {
    return Promise.resolve({ files: [], repairs: [] });
  }

  /**
   * The time on the clock that all processes of this store share, in milliseconds since 1970. It is undefined if the
   * store has no clock of its own. A process asks before it takes a step that a wrong clock would make irreversible.
   */
  sharedTimeMs(): Promise<number | undefined> {
    return Promise.resolve(undefined);
  }

  /** Describes the settings under which this store can lose a change that has resolved. */
  warnings(): Promise<string[]> {
    return Promise.resolve([]);
  }

  /** Describes the other servers that take changes for this store, such as an old primary. Undefined if there is none. */
  rivals(): Promise<string | undefined> {
    return Promise.resolve(undefined);
  }

  /** Lets a store go on although it lacks changes that this process has seen. A declared restore begins with it. */
  acceptLosses(): void {}

  /** Releases the store's connections, once its changes have ended. */
  close(): Promise<void> {
    return Promise.resolve();
  }

  /** Calls {@link close}, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** Runs `work` as a {@link change} of these customers, and records no entry. Without any, it has the office's lock. */
  exclusively<Result>(work: (journal: Journal) => Promise<Result>, ...customers: string[]): Promise<Result> {
    return this.change(async (journal) => ({ entries: [], result: await work(journal) }), { customers });
  }

  /**
   * Replaces a document that may be lost without harm, so that a store need not treat its loss as a restore. `revise` gets
   * the present contents, and returns the new ones, or undefined to keep them. Revisions of one document take turns.
   */
  reviseExpendable(document: string, revise: (contents: Buffer | undefined) => string | undefined): Promise<void> {
    return this.exclusively(async () => {
      const contents = revise(await this.read(document));
      if (contents !== undefined) await this.write(document, contents);
    });
  }

  /** Reads a file that an entry of the journal names. */
  async readFile(file: string): Promise<string> {
    const contents = await this.read(file);
    if (contents === undefined) throw new LicError('JOURNAL_INVALID', `${this.locate(file)} is missing.`);
    return contents.toString();
  }

  /** Returns the current time in ISO 8601 and UTC, to the second, for the `at` of an entry. */
  now(): string {
    return `${new Date(this.runtime.now()).toISOString().slice(0, 19)}Z`;
  }

  /** Generates random bytes in hex, for an id or a nonce. */
  randomHex(bytes: number): string {
    return Buffer.from(this.runtime.random(bytes)).toString('hex');
  }
}
