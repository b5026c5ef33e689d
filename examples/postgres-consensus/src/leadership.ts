import type { LogEntry, PeerId } from '@lic/interfaces';
import type { Swap } from './database.ts';
import type { EngineParts, Replica } from './replica.ts';

/** A swap, and the read round that its success confirms. */
interface Write extends Swap {
  readonly round: number;
}

/** One term of this server, from its attempt to take the lease. It turns all that a leader does into swaps. */
export class Leadership<Result> {
  readonly #parts: EngineParts<Result>;
  readonly #replica: Replica<Result>;
  readonly #termId: string;
  readonly #unsent: Pick<LogEntry, 'kind' | 'data'>[] = [];
  #unanswered: Write | null = null;
  /** The successful writes whose entries are not all applied yet. */
  #unapplied: readonly Write[] = [];
  #round = 0;
  #transfer: { readonly to: PeerId; readonly endsAtMs: number } | null = null;
  readonly term: number;
  /** Whether the term's first entry is applied. */
  isInControl = false;
  isChangingMembers = false;

  constructor(parts: EngineParts<Result>, replica: Replica<Result>) {
    this.#parts = parts;
    this.#replica = replica;
    this.#termId = this.#randomId();
    this.term = replica.lease.term + 1;
    this.append('noop', Buffer.from(this.#termId));
  }

  /** The round for a new read. The write in flight can't confirm that read, because it began earlier. */
  get nextRound(): number {
    return this.#round + 1;
  }

  append(kind: LogEntry['kind'], data: Uint8Array): void {
    if (kind === 'config') this.isChangingMembers = true;
    this.#unsent.push({ kind, data });
  }

  transfer(to: PeerId): void {
    const { runtime, timing } = this.#parts.context;
    this.#transfer = { to, endsAtMs: runtime.monotonic() + timing.electionTimeoutMaxMs };
  }

  /** The write to send. One that got no answer may have taken effect, so it is repeated unchanged. */
  nextWrite(): Write {
    this.#unanswered ??= this.#newWrite();
    return this.#unanswered;
  }

  onWritten(write: Write): void {
    this.#unanswered = null;
    this.#unapplied = [...this.#unapplied, write];
    this.#replica.accept(write.lease, write.entries);
    this.confirmReads();
    // A transfer has failed only once the lease no longer invites the successor.
    if (this.#transfer !== null && this.#successor() === null && write.lease.successor === null) {
      this.#transfer = null;
      this.#parts.events.onTransferFailed();
    }
  }

  onOwnEntry({ kind }: LogEntry): void {
    if (kind === 'noop') this.isInControl = true;
    else this.isChangingMembers = false;
  }

  confirmReads(): void {
    const { index } = this.#replica.applier;
    const applied = this.#unapplied.filter(({ lease }) => lease.index <= index);
    this.#unapplied = this.#unapplied.slice(applied.length);
    for (const { round } of applied) this.#parts.events.onReads(round);
  }

  #newWrite(): Write {
    const { context, events } = this.#parts;
    const { lease: old, hasAppliedAll } = this.#replica;
    const { term } = this;
    const entries = this.#unsent.splice(0).map((entry, at) => ({ ...entry, term, index: old.index + 1 + at }));
    for (const { kind, index } of entries) if (kind === 'command') events.onSent(index, term);
    // The successor is invited once all proposals are answered. The stamp then stays, so that its swap finds it.
    const successor = entries.length === 0 && hasAppliedAll ? this.#successor() : null;
    const stamp = successor !== null && successor === old.successor ? old.stamp : this.#randomId();
    const index = old.index + entries.length;
    const lease = { stamp, term, termId: this.#termId, index, holder: context.self.id, successor };
    this.#round += 1;
    return { expectedStamp: old.stamp, lease, entries, round: this.#round };
  }

  /** The target of the transfer, until its time is over. */
  #successor(): PeerId | null {
    const transfer = this.#transfer;
    return transfer !== null && this.#parts.context.runtime.monotonic() < transfer.endsAtMs ? transfer.to : null;
  }

  #randomId(): string {
    return Buffer.from(this.#parts.context.runtime.random(12)).toString('base64url');
  }
}
