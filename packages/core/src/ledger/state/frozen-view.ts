import { IndexedHeap } from '@lic/runtime/internal/collections';
import type { LedgerState, StateObserver } from './ledger-state.ts';
import { kinds } from './record-kinds.ts';
import type { LedgerRecord } from './records.ts';

type Kind = LedgerRecord['kind'];

/** A copy of a record that has changed since the view was made. */
interface Kept {
  readonly record: LedgerRecord;
  heapIndex: number;
}

/**
 * Iterates once over all records as they were when the view was made, by kind and serial, while the state goes on
 * changing. A record is copied before its first change if the iteration has not reached it. Records that are newer than
 * the view have higher serials and are skipped.
 */
export class FrozenView implements StateObserver {
  readonly #state: LedgerState;
  readonly #lastSerial: number;
  readonly #kept = new Map<number, Kept>();
  readonly #keptByKind = new Map<Kind, IndexedHeap<Kept>>();
  #kind: Kind = kinds.pool;
  #serial = 0;

  constructor(state: LedgerState) {
    this.#state = state;
    this.#lastSerial = state.serial;
    for (const kind of Object.values(kinds)) {
      this.#keptByKind.set(kind, new IndexedHeap((a, b) => a.record.serial < b.record.serial));
    }
    state.observe(this);
  }

  /** Stops watching the state. */
  close(): void {
    this.#state.unobserve(this);
  }

  beforeChange(record: LedgerRecord): void {
    const { serial, kind } = record;
    if (serial > this.#lastSerial || this.#kept.has(serial)) return;
    if (kind < this.#kind || (kind === this.#kind && serial <= this.#serial)) return;
    const kept: Kept = { record: { ...record }, heapIndex: -1 };
    this.#kept.set(serial, kept);
    this.#keptByKind.get(kind)!.add(kept);
  }

  /** The next record of a kind. The caller must ask for the kinds in ascending order. */
  next(kind: Kind): LedgerRecord | undefined {
    if (kind !== this.#kind) {
      this.#kind = kind;
      this.#serial = 0;
    }
    const heap = this.#keptByKind.get(kind)!;
    const kept = heap.first();
    const found = this.#state.table(kind).after(this.#serial);
    const current = found !== undefined && found.serial <= this.#lastSerial ? found : undefined;
    if (kept !== undefined && (current === undefined || kept.record.serial <= current.serial)) {
      heap.delete(kept);
      this.#kept.delete(kept.record.serial);
      this.#serial = kept.record.serial;
      return kept.record;
    }
    this.#serial = current?.serial ?? Number.MAX_SAFE_INTEGER;
    return current;
  }
}
