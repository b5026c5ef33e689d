import { errorMessage, isLicError, type LogEntry, type Logger, type Runtime } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import { type ElectionView, nothingKnown, viewOf, viewWith, viewWithout } from '../election/election-view.ts';
import type { Gateway } from '../gateway/gateway.ts';
import {
  type Compare,
  createdAt,
  exists,
  type KeyValue,
  type Operation,
  type Outcome,
  read,
  remove,
  transact,
} from '../gateway/transaction.ts';
import { type KeyEvent, watch } from '../gateway/watch.ts';
import { firstIndexIn, type Keys } from '../keys.ts';
import { decodeBatch } from './batch.ts';
import { PageSize } from './page-size.ts';
import { type SnapshotRecord, snapshotRecordIn } from './snapshot.ts';

/** How long a read of several batches is retried. Milliseconds. */
const pageMsMax = 4_000;
/** Pause after a failure. Milliseconds. */
const retryMs = 50;

export interface LogFeedParts {
  readonly gateway: Gateway;
  readonly keys: Keys;
  readonly runtime: Runtime;
  readonly logger: Logger;
  onView(view: ElectionView): void;
  /** The cluster was restored from a backup, so its revision has gone back. `view` replaces all earlier ones. */
  onRewound(view: ElectionView): void;
  /** The next entries of the log, which were appended together: none is left out, none comes twice. */
  onBatch(entries: readonly LogEntry[]): void;
  /**
   * The next entries are compacted: the state machine has to be replaced by this snapshot. Rejects if another attempt
   * may help.
   */
  onSnapshot(record: SnapshotRecord, revision: number): Promise<void>;
  /** Whether the feed has everything that was committed a moment ago. */
  onCurrent(isCurrent: boolean): void;
  onRefused(why: string): void;
}

/** The batch before the next one. */
interface Predecessor {
  readonly first: number;
  /** The revision that created it; 0: unknown. */
  readonly created: number;
}

/** Follows the log and the election keys: reads the current state, then watches. */
export class LogFeed {
  readonly #parts: LogFeedParts;
  readonly #pageSize = new PageSize();
  readonly #stopping = new AbortController();
  /** Ends the current watch. */
  #watching = new AbortController();
  #view: ElectionView = nothingKnown;
  #last: Predecessor | null = null;
  #syncing: Promise<number> | undefined;
  /** Everything up to this revision is known. */
  #revision = 0;
  /** The cluster's revision at the last {@link LogFeed.compare}. */
  #expected = 0;
  /** The highest revision that the cluster is known to have reached. */
  #highest = 0;
  /** The value of `#highest` at the last {@link LogFeed.compare}. */
  #highestCompared = 0;
  #isRefused = false;
  /** The first index that is not known. */
  next = 1;
  /** The term of the newest known batch. */
  lastTerm = 0;

  constructor(parts: LogFeedParts) {
    this.#parts = parts;
  }

  start(): void {
    void this.#run();
  }

  stop(): void {
    this.#stopping.abort();
    this.#watching.abort();
  }

  /** The conditions for appending the next batch: it follows the last known one, and no other server was faster. */
  compareNext(): readonly Compare[] {
    const { keys } = this.#parts;
    const isNew = createdAt(keys.batch(this.next), 0);
    // Without a batch there can be no snapshot.
    if (this.#last === null) return [isNew, createdAt(keys.snapshot, 0)];
    const before = keys.batch(this.#last.first);
    return [isNew, this.#last.created === 0 ? exists(before) : createdAt(before, this.#last.created)];
  }

  /** Takes a batch that is in the log, created by the revision `created`. */
  accept(entries: readonly LogEntry[], created: number): void {
    const [first] = entries;
    if (first?.index !== this.next || this.#isRefused) return;
    this.next += entries.length;
    this.#last = { first: first.index, created };
    this.#highest = Math.max(this.#highest, created);
    this.lastTerm = first.term;
    this.#parts.onBatch(entries);
  }

  /** Accepts the election keys that a transaction has read. */
  see(view: ElectionView): void {
    if (view.revision < this.#view.revision) return;
    this.#view = view;
    this.#highest = Math.max(this.#highest, view.revision);
    this.#parts.onView(view);
  }

  /** Reads what the watch may have missed. Rejects if etcd does not answer in time. */
  refresh(): Promise<number> {
    this.#syncing ??= this.#sync().finally(() => {
      this.#syncing = undefined;
    });
    return this.#syncing;
  }

  /**
   * Detects a silent watch: if it has not reached the cluster's `revision` by the next call, or if that revision has
   * gone back, everything is read again.
   */
  compare(revision: number): void {
    const isBehind = this.#expected > this.#revision;
    const isAhead = revision < this.#highestCompared;
    this.#expected = revision;
    this.#highestCompared = this.#highest;
    if (isBehind || isAhead) this.refresh().catch(() => {});
  }

  async #run(): Promise<void> {
    const { gateway, keys, runtime, logger, onCurrent } = this.#parts;
    const { signal } = this.#stopping;
    while (!signal.aborted && !this.#isRefused) {
      try {
        const from = (await this.refresh()) + 1;
        if (signal.aborted) return;
        this.#watching = new AbortController();
        const why = await watch(gateway, {
          range: keys.watched,
          from,
          runtime,
          signal: this.#watching.signal,
          onEvents: (events) => this.#take(events),
        });
        if (!signal.aborted) logger.debug('the etcd watch ended; restarting it', { why });
      } catch (error) {
        if (signal.aborted) return;
        if (isLicError(error, 'LOG_DAMAGED')) this.#refuse(errorMessage(error));
        onCurrent(false);
        logger.debug('could not read the log from etcd', { why: errorMessage(error) });
        await sleep(runtime, retryMs, { signal });
      }
    }
  }

  /** Reads the election keys and the whole log. Returns the revision up to which everything is known. */
  async #sync(): Promise<number> {
    const { keys, onCurrent, onSnapshot } = this.#parts;
    for (;;) {
      const { next } = this;
      const last = this.#last;
      const reads = (limit: number): readonly Operation[] => [
        read(keys.control.from, { end: keys.control.end }),
        read(keys.snapshot),
        read(keys.batch(last?.first ?? 0), { keysOnly: true }),
        read(keys.batch(next), { end: keys.log.end, limit }),
      ];
      const { outcome, isRewound } = await this.#pageSize.read((batches) =>
        this.#readCurrent(reads(batches), batches > 1 ? pageMsMax : Number.POSITIVE_INFINITY),
      );
      const [, snapshots, before, page] = outcome.reads;
      const found = page?.found ?? [];
      const record = snapshots?.found[0] && snapshotRecordIn(snapshots.found[0].value);
      const isGone = last !== null && !isSame(last, before?.found[0]);
      const isGap = found[0] !== undefined && firstIndexIn(found[0].key) !== next;
      // This server may have extended the log, and even compacted it, meanwhile.
      if ((isGone || isGap) && next !== this.next) continue;
      if (record !== undefined && record.index >= this.next && (isGone || isGap || found.length === 0)) {
        onCurrent(false);
        await onSnapshot(record, outcome.revision);
        this.next = record.index + 1;
        this.#last = { first: record.batch, created: 0 };
        continue;
      }
      const isLost = isGone || isGap;
      if (isLost)
        this.#refuse(
          `The log in etcd is not the one that this server has followed up to entry ${next - 1}: an older copy of the cluster may have been ` +
            'restored, or keys of its namespace deleted. If so, run `lic recover` once.',
        );
      if (isRewound) this.#rewind(viewOf(keys, outcome));
      if (isLost) return outcome.revision;
      for (const each of found) this.accept(decodeBatch(firstIndexIn(each.key), each.value), each.created);
      this.#pageSize.adapt(found);
      this.see(viewOf(keys, outcome));
      if (page?.more === true) continue;
      this.#revision = Math.max(this.#revision, outcome.revision);
      onCurrent(true);
      return outcome.revision;
    }
  }

  /** Also finds out whether the cluster's revision is below one that it had reached before this call. */
  async #readCurrent(
    reads: readonly Operation[],
    forMs: number,
  ): Promise<{ readonly outcome: Outcome; readonly isRewound: boolean }> {
    const { gateway, keys } = this.#parts;
    const { signal } = this.#stopping;
    const reached = this.#highest;
    const first = await transact(gateway, { compare: [], success: reads }, { signal, forMs });
    if (first.revision >= reached) return { outcome: first, isRewound: false };
    // A member of etcd 3.4 may answer a read with an old state after it was paused. A transaction with a write goes
    // through etcd's log, even if the write is in the branch that never runs.
    const failure = [remove(keys.batch(0))];
    const outcome = await transact(gateway, { compare: [], success: reads, failure }, { signal, forMs });
    return { outcome, isRewound: outcome.revision < reached };
  }

  /** Forgets the revisions that a restore has undone. The cluster will use their numbers again. */
  #rewind(view: ElectionView): void {
    const { logger, onRewound } = this.#parts;
    logger.warn('the etcd revision went backwards, possibly after a restore', {
      from: this.#highest,
      to: view.revision,
    });
    this.#view = view;
    this.#revision = 0;
    this.#expected = 0;
    this.#highest = view.revision;
    this.#highestCompared = 0;
    // A watch from a future revision would silently skip all changes before it.
    this.#watching.abort();
    onRewound(view);
  }

  #take(events: readonly KeyEvent[]): void {
    const { keys } = this.#parts;
    let view = this.#view;
    for (const event of events) {
      const { key, modified, isDeleted } = event;
      if (key.startsWith(keys.log.from)) {
        if (isDeleted) continue;
        const first = firstIndexIn(key);
        if (first > this.next) throw new Error(`entry ${this.next} is missing before ${first}`);
        if (first === this.next) this.accept(decodeBatch(first, event.value), event.created);
      } else if (modified >= view.revision) {
        // A repeated event changes nothing.
        view = isDeleted ? viewWithout(keys, view, key, modified) : viewWith(keys, view, event);
      }
    }
    this.#revision = Math.max(this.#revision, events.at(-1)?.modified ?? 0);
    this.#highest = Math.max(this.#highest, this.#revision);
    if (view !== this.#view) this.see(view);
  }

  #refuse(why: string): void {
    this.#isRefused = true;
    this.#parts.onRefused(why);
  }
}

/** Whether the batch still exists, created by the same revision. */
function isSame(last: Predecessor, found: KeyValue | undefined): boolean {
  return found !== undefined && (last.created === 0 || last.created === found.created);
}
