import type { Logger, Runtime } from '@lic/interfaces';
import { type ElectionView, viewOf } from '../election/election-view.ts';
import type { Gateway } from '../gateway/gateway.ts';
import { createdAt, put, read, touch, transact } from '../gateway/transaction.ts';
import { type Trouble, troubleOf } from '../gateway/trouble.ts';
import type { Keys } from '../keys.ts';
import { encodeBatch, type NewEntry } from '../log/batch.ts';
import type { LogFeed } from '../log/log-feed.ts';

/** Entries of one transaction. */
const batchEntriesMax = 16_384;
/**
 * Data of one transaction in bytes, unless a single entry is larger. With its encoding it has to stay below etcd's
 * limit for a request.
 */
const batchBytesMax = 1024 * 1024;

export interface TermWriterParts {
  readonly gateway: Gateway;
  readonly keys: Keys;
  readonly feed: LogFeed;
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly term: number;
  /** The minimum interval between transactions that serve only read rounds. */
  readonly roundMs: number;
  /** The next command is being sent, as the entry at this index: from now on it may take effect. */
  onSent(index: number): void;
  /** The transaction of this read round has confirmed that the term is current. */
  onConfirmed(round: number): void;
  /** A transaction has read the election keys. */
  onView(view: ElectionView): void;
  /** etcd refuses the writes of this server, so the term can't continue. */
  onRefused(trouble: Trouble): void;
}

/**
 * Writes the log during one term of this server. One transaction is in flight at a time; entries that arrive meanwhile
 * share the next one.
 *
 * Every transaction compares the term, so none takes effect once another server is the leader. A batch whose answer was
 * lost is sent again. If it is in the log already it counts as done, since no other server can have written there.
 */
export class TermWriter {
  readonly #parts: TermWriterParts;
  readonly #ending = new AbortController();
  #queue: NewEntry[] = [];
  /** The number of the latest transaction that was started. */
  #round = 0;
  #isRoundWanted = false;
  #confirmedAt = Number.NEGATIVE_INFINITY;
  #isBusy = false;
  #wake: (() => void) | undefined;
  #onGrowth: (() => void) | undefined;
  #onDrained: (() => void) | undefined;

  constructor(parts: TermWriterParts) {
    this.#parts = parts;
    void this.#run();
  }

  get term(): number {
    return this.#parts.term;
  }

  /** Aborts when the term is over. */
  get signal(): AbortSignal {
    return this.#ending.signal;
  }

  add(entry: NewEntry): void {
    this.#queue.push(entry);
    this.#wake?.();
  }

  /**
   * Requests a read round. Returns the number of the next transaction, which `onConfirmed` is called with unless the
   * term ends.
   */
  read(): number {
    this.#isRoundWanted = true;
    this.#wake?.();
    return this.#round + 1;
  }

  /** Resolves when everything that was added is in the log. */
  drained(): Promise<void> {
    return new Promise((resolve) => {
      this.#onDrained = resolve;
      this.#notifyDrained();
    });
  }

  /** The log has grown, perhaps by what this server has sent. */
  logGrew(): void {
    this.#onGrowth?.();
  }

  end(): void {
    this.#ending.abort();
    this.#wake?.();
  }

  async #run(): Promise<void> {
    const { signal } = this.#ending;
    try {
      // After this entry nothing of an earlier term can get into the log.
      await this.#append([{ kind: 'noop', data: new Uint8Array(0) }]);
      while (!signal.aborted) {
        if (this.#queue.length > 0) await this.#append(this.#takeBatch());
        else if (this.#isRoundWanted) await this.#confirm();
        else await this.#idle();
      }
    } catch (error) {
      if (signal.aborted) return;
      this.#parts.onRefused(troubleOf(error));
    }
  }

  #idle(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = () => {
        this.#wake = undefined;
        resolve();
      };
    });
  }

  #takeBatch(): NewEntry[] {
    let bytes = 0;
    let count = 0;
    for (const { data } of this.#queue) {
      bytes += data.length;
      if (count > 0 && (bytes > batchBytesMax || count >= batchEntriesMax)) break;
      count += 1;
    }
    return this.#queue.splice(0, count);
  }

  async #append(entries: readonly NewEntry[]): Promise<void> {
    const { gateway, keys, feed, term, onSent, onView } = this.#parts;
    const { signal } = this.#ending;
    const round = this.#beginRound();
    const value = encodeBatch(term, entries);
    this.#isBusy = true;
    let first = 0;
    while (!signal.aborted && !this.#isWritten(first)) {
      // Only a term's first entry can find other entries there, from earlier terms.
      if (first !== feed.next) {
        first = feed.next;
        for (const [at, { kind }] of entries.entries()) if (kind === 'command') onSent(first + at);
      }
      const transaction = {
        compare: [createdAt(keys.holder, term), ...feed.compareNext()],
        success: [put(keys.batch(first), value)],
        failure: [read(keys.control.from, { end: keys.control.end })],
      };
      const outcome = await this.#unlessWritten(first, (enough) => transact(gateway, transaction, { signal, enough }));
      if (outcome === 'written') break;
      if (outcome.succeeded) {
        const placed = entries.map((entry, at) => ({ ...entry, index: first + at, term }));
        feed.accept(placed, outcome.revision);
        break;
      }
      onView(viewOf(keys, outcome));
      if (!signal.aborted) await feed.refresh();
    }
    this.#isBusy = false;
    if (signal.aborted) return;
    this.#parts.onConfirmed(round);
    this.#notifyDrained();
  }

  /** The watch may report that a batch is in the log before its answer arrives, or without one. */
  async #unlessWritten<Outcome>(
    first: number,
    send: (enough: AbortSignal) => Promise<Outcome>,
  ): Promise<Outcome | 'written'> {
    const enough = new AbortController();
    const written = new Promise<'written'>((resolve) => {
      this.#onGrowth = () => {
        if (this.#isWritten(first)) resolve('written');
      };
    });
    try {
      return await Promise.race([send(enough.signal), written]);
    } finally {
      this.#onGrowth = undefined;
      enough.abort();
    }
  }

  /**
   * Whether the batch that was sent for `first` is in the log: the newest one there is of this term, in which only this
   * server writes.
   */
  #isWritten(first: number): boolean {
    const { feed, term } = this.#parts;
    return first !== 0 && feed.next > first && feed.lastTerm === term;
  }

  /**
   * Makes a transaction for a read round alone. It writes, since one that only reads does not go through etcd's log.
   */
  async #confirm(): Promise<void> {
    const { gateway, keys, runtime, roundMs, term, onConfirmed, onView } = this.#parts;
    const { signal } = this.#ending;
    const waitMs = this.#confirmedAt + roundMs - runtime.monotonic();
    if (waitMs > 0) {
      const timer = runtime.setTimer(waitMs, () => this.#wake?.());
      await this.#idle();
      timer.cancel();
      // If entries were added meanwhile, their transaction confirms the round.
      return;
    }
    const round = this.#beginRound();
    this.#confirmedAt = runtime.monotonic();
    const transaction = {
      compare: [createdAt(keys.holder, term)],
      success: [touch(keys.holder)],
      failure: [read(keys.control.from, { end: keys.control.end })],
    };
    const outcome = await transact(gateway, transaction, { signal });
    if (signal.aborted) return;
    if (outcome.succeeded) onConfirmed(round);
    else onView(viewOf(keys, outcome));
  }

  #beginRound(): number {
    this.#isRoundWanted = false;
    this.#round += 1;
    return this.#round;
  }

  #notifyDrained(): void {
    if (this.#queue.length === 0 && !this.#isBusy) this.#onDrained?.();
  }
}
