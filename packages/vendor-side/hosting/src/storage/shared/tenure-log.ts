import { createHash } from 'node:crypto';
import { LicError, type LogEntry } from '@lic/interfaces';
import {
  amendmentOf,
  type CustomerLog,
  endOf,
  type LogAmendment,
  type LogContents,
  type LogWriter,
  logInUse,
  logMissing,
  type Salvage,
} from '../customer-log.ts';
import type { LoadedCustomer } from './shared-store.ts';
import type { TenureWriter } from './tenure-writer.ts';

type Writer = Pick<TenureWriter, 'mark' | 'write' | 'confirm'>;
type LoadedLog = Pick<LoadedCustomer, 'contents' | 'lastIndex'>;

/** A customer's log in a shared store, for the process that has taken it. */
export class TenureLog implements CustomerLog {
  readonly #writer: Writer;
  readonly #reload: () => Promise<LoadedLog>;
  #record: Uint8Array | undefined;
  /** What the takeover has read. It is dropped at its first use, so that an awake customer does not keep it in memory. */
  #loaded: LoadedLog | undefined;
  #isOpen = false;

  constructor(writer: Writer, loaded: LoadedCustomer, reload: () => Promise<LoadedLog>) {
    this.#writer = writer;
    this.#reload = reload;
    this.#record = loaded.record;
    this.#loaded = loaded;
  }

  get exists(): boolean {
    return this.#record !== undefined;
  }

  async found(proposal: Uint8Array): Promise<Uint8Array> {
    if (this.#record !== undefined) return this.#record;
    await this.#writer.write({ kind: 'found', record: proposal });
    this.#record = proposal;
    return proposal;
  }

  async open(): Promise<{ readonly contents: LogContents; readonly writer: LogWriter }> {
    const writer = this.#writer;
    const { label, term } = writer.mark;
    if (this.#record === undefined) throw logMissing(label);
    const { contents, damage } = readablePartOf(await this.#read());
    this.#assertClosed();
    if (damage !== null)
      throw new LicError('STORE_FAILED', `${damage} Run lic hosting recover ${label}.`, { details: { label } });
    this.#isOpen = true;
    return {
      contents,
      writer: {
        term,
        confirm: () => writer.confirm(),
        append: (entries) => writer.write({ kind: 'append', entries }),
        // The entries after the snapshot are in the store already.
        compact: async ({ snapshot }) => snapshot && writer.write({ kind: 'compact', snapshot }),
        close: async () => {
          this.#isOpen = false;
        },
      },
    };
  }

  /** Cuts the log at its first gap. The entries after the gap are first saved in a document, one line of JSON each. */
  async salvage(amend?: LogAmendment): Promise<Salvage> {
    this.#assertClosed();
    const loaded = await this.#read();
    const { contents, damage } = readablePartOf(loaded);
    const lastIndex = endOf(contents).index;
    if (damage === null) return { damage, lastIndex, keptAt: null };
    const readable = loaded.contents.entries.slice(contents.entries.length);
    const keptAt = await this.#keep(readable);
    const entries = await amendmentOf(contents, { lastIndex: loaded.lastIndex, readable }, amend);
    // A log that was cut looks intact, so nothing would add the amendment after a crash between two writes.
    await this.#writer.write({ kind: 'cutLog', lastIndex, entries });
    return { damage, lastIndex, keptAt };
  }

  /** The name depends on the contents, so a repeated attempt makes no second copy, and replaces no other. */
  async #keep(entries: readonly LogEntry[]): Promise<string | null> {
    if (entries.length === 0) return null;
    const lines = entries.map(({ index, term, data }) =>
      JSON.stringify({ index, term, command: Buffer.from(data).toString() }),
    );
    const contents = Buffer.from(`${lines.join('\n')}\n`);
    const name = `log.damaged-${createHash('sha256').update(contents).digest('hex').slice(0, 16)}`;
    await this.#writer.write({ kind: 'writeDocument', name, contents });
    return `the customer's document ${name}`;
  }

  /** Erases the log with all other data of the customer. */
  async erase(): Promise<void> {
    this.#assertClosed();
    await this.#writer.write({ kind: 'erase' });
    this.#record = undefined;
    this.#loaded = undefined;
  }

  #assertClosed(): void {
    if (this.#isOpen) throw logInUse(this.#writer.mark.label);
  }

  async #read(): Promise<LoadedLog> {
    const loaded = this.#loaded ?? (await this.#reload());
    this.#loaded = undefined;
    return loaded;
  }
}

/** The database guards the bytes, but somebody may have deleted rows. */
function readablePartOf({ contents, lastIndex }: LoadedLog): { contents: LogContents; damage: string | null } {
  const { snapshot } = contents;
  const firstIndex = (snapshot?.index ?? 0) + 1;
  const gapAt = contents.entries.findIndex(({ index }, at) => index !== firstIndex + at);
  const readable = gapAt < 0 ? contents : { snapshot, entries: contents.entries.slice(0, gapAt) };
  const endIndex = endOf(readable).index;
  const isWhole = gapAt < 0 && endIndex === lastIndex;
  return { contents: readable, damage: isWhole ? null : `The log is damaged after entry ${endIndex} of ${lastIndex}.` };
}
