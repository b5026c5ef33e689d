import { errorMessage, type LogEntry, type Logger, type Runtime, type StateMachine } from '@lic/interfaces';
import { SnapshotAge } from '@lic/replication/internal';
import { endOf, type LogContents, type LogSnapshot } from './customer-log.ts';

/** A snapshot is due after this many entries. The number is small, because each waking applies them again. */
export const snapshotEntries = 64;

interface CompactionParts {
  readonly machine: Pick<StateMachine<unknown>, 'snapshot' | 'timeOf'>;
  readonly runtime: Runtime;
  readonly logger: Logger;
  /** Called when {@link Compaction.take} has something to write. */
  readonly onReady: () => void;
}

/** Decides when a log is compacted, and collects its new contents while further commands are applied. */
export class Compaction {
  readonly #parts: CompactionParts;
  /** It sets no timer: a customer without commands falls asleep, and the next waking finds the snapshot due. */
  readonly #age: SnapshotAge;
  #end: Pick<LogSnapshot, 'index' | 'term'>;
  #entries: number;
  #entryBytes: number;
  #snapshotBytes: number;
  /** The entries that were appended since the pending snapshot began. Undefined if none is pending. */
  #tail: LogEntry[] | undefined;
  #ready: LogSnapshot | undefined;

  constructor(parts: CompactionParts, contents: LogContents) {
    const { index, term } = endOf(contents);
    this.#parts = parts;
    this.#age = new SnapshotAge({ runtime: parts.runtime, machine: parts.machine });
    for (const { data } of contents.entries) this.#age.applied(data);
    this.#end = { index, term };
    this.#entries = contents.entries.length;
    this.#entryBytes = bytesOf(contents.entries.map(({ data }) => data));
    this.#snapshotBytes = bytesOf(contents.snapshot?.chunks ?? []);
  }

  /** Counts entries that have become durable. */
  appended(entries: readonly LogEntry[]): void {
    for (const entry of entries) {
      this.#end = { index: entry.index, term: entry.term };
      this.#entries += 1;
      this.#entryBytes += entry.data.length;
      this.#tail?.push(entry);
      this.#age.applied(entry.data);
    }
  }

  /** Called only while the state machine has applied all durable entries. */
  beginIfDue(): void {
    // A large state is written less often, so that snapshots cause at most four times the writes of the entries.
    const isLong = this.#entries >= snapshotEntries && this.#entryBytes * 4 >= this.#snapshotBytes;
    if (!(isLong || this.#age.isDue) || this.#tail !== undefined) return;
    this.#age.begun();
    this.#tail = [];
    this.#entries = 0;
    this.#entryBytes = 0;
    void this.#collect();
  }

  /** The log's new contents, once. They are valid until the next append. */
  take(): LogContents | undefined {
    if (this.#ready === undefined || this.#tail === undefined) return undefined;
    const contents = { snapshot: this.#ready, entries: this.#tail };
    this.#ready = undefined;
    this.#tail = undefined;
    return contents;
  }

  async #collect(): Promise<void> {
    const { machine, logger, onReady } = this.#parts;
    const end = this.#end;
    const chunks: Uint8Array[] = [];
    try {
      for await (const chunk of machine.snapshot()) chunks.push(chunk);
    } catch (error) {
      this.#tail = undefined;
      this.#age.failed();
      logger.warn('could not take a snapshot, so the log keeps growing', { why: errorMessage(error) });
      return;
    }
    this.#snapshotBytes = bytesOf(chunks);
    this.#ready = { ...end, chunks };
    onReady();
  }
}

function bytesOf(parts: readonly Uint8Array[]): number {
  return parts.reduce((sum, part) => sum + part.length, 0);
}
