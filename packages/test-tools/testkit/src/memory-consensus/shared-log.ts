import type { ConfiguredMember, PeerId } from '@lic/interfaces';

/** One entry of the shared log. */
export interface SharedEntry {
  readonly index: number;
  readonly term: number;
  /** `null` for the no-op entry that begins a term. */
  readonly command: Uint8Array | null;
}

/** The state after all entries up to `index`. */
export interface SharedSnapshot {
  readonly index: number;
  readonly chunks: readonly Uint8Array[];
}

/** A server's request: one transaction. */
export interface Poll {
  readonly server: PeerId;
  /** The server's last log index. The response has the entries after it. */
  readonly knownIndex: number;
  /** The server's applied index, or `null` while it takes no part. */
  readonly appliedIndex: number | null;
  /** A leader's writes. Executed only if it is still the leader. */
  readonly writes: LeaderWrites | null;
  /** Whether the server campaigns if there is no leader, or if leadership is offered to it. */
  readonly isCampaigning: boolean;
  /** How long leadership lasts after this transaction, ms. */
  readonly leaseMs: number;
}

/** The writes of the leader of `term`. */
export interface LeaderWrites {
  readonly term: number;
  /** Entries to append. Duplicates from a transaction whose response was lost are skipped. */
  readonly entries: readonly SharedEntry[];
  /** The new members, or `null` for no change. */
  readonly members: readonly ConfiguredMember[] | null;
  /** The server that leadership is offered to. */
  readonly offersTo: PeerId | null;
  readonly givesUp: boolean;
}

/** The current leader. */
export interface SharedLeader {
  readonly term: number;
  readonly holder: PeerId;
  readonly offeredTo: PeerId | null;
}

/** A server's last report to the service. */
export interface ServerReport {
  readonly appliedIndex: number;
  readonly heardMs: number;
}

/** The service's response: a consistent view of one instant. */
export interface PollAnswer {
  readonly control: SharedLeader | null;
  /** The highest term so far. */
  readonly term: number;
  readonly lastIndex: number;
  /** The id of the newest write of entries or members: see {@link SharedLog.hasWrite}. */
  readonly writeId: number;
  /** `null`: the triad's founding members. */
  readonly members: readonly ConfiguredMember[] | null;
  /** Set if entries that the server lacks are compacted. */
  readonly snapshot: SharedSnapshot | null;
  readonly entries: readonly SharedEntry[];
  /** The time of the response on the service's clock, which also dates the servers' reports. */
  readonly nowMs: number;
  readonly heard: ReadonlyMap<PeerId, ServerReport>;
}

/** The service's data. As in etcd, each method is one atomic transaction that is durable when it returns. */
export class SharedLog {
  /** Counts changes of entries, members and leadership, of which the servers are notified. */
  changes = 0;
  #record: Uint8Array | undefined;
  #entries: SharedEntry[] = [];
  #snapshot: SharedSnapshot | null = null;
  #members: readonly ConfiguredMember[] | null = null;
  #term = 0;
  #control: SharedLeader | null = null;
  #leaderUntilMs = 0;
  readonly #reports = new Map<PeerId, ServerReport>();
  /**
   * The ids of all writes of entries or members that led to this data; 0 stands for the empty log. After a restore,
   * indexes and terms are used again, but these ids are not. A real service would use random ids or a hash chain.
   */
  #writeIds = [0];

  /** Whether the data includes that write, even if compacted. Only a restore from an older copy removes a write. */
  hasWrite(writeId: number): boolean {
    return this.#writeIds.lastIndexOf(writeId) >= 0;
  }

  /** Copies the data. The returned function restores that copy. */
  backUp(): () => void {
    const copy = {
      record: this.#record,
      entries: [...this.#entries],
      snapshot: this.#snapshot,
      members: this.#members,
      term: this.#term,
      control: this.#control,
      leaderUntilMs: this.#leaderUntilMs,
      writeIds: [...this.#writeIds],
    };
    return () => {
      this.#record = copy.record;
      this.#entries = [...copy.entries];
      this.#snapshot = copy.snapshot;
      this.#members = copy.members;
      this.#term = copy.term;
      this.#control = copy.control;
      this.#leaderUntilMs = copy.leaderUntilMs;
      this.#writeIds = [...copy.writeIds];
      this.#reports.clear();
    };
  }

  /** Drops what a crash of the service loses: only the servers' reports, which are not saved. */
  crash(): void {
    this.#reports.clear();
  }

  /** The triad's record. The first proposal wins, and never changes. */
  found(proposal: Uint8Array): Uint8Array {
    this.#record ??= proposal.slice();
    return this.#record.slice();
  }

  /** Executes the permitted parts of a server's request, and returns what is new to that server. */
  take(turn: Poll, nowMs: number): PollAnswer {
    const { server, knownIndex, appliedIndex, writes, leaseMs } = turn;
    if (appliedIndex === null) this.#reports.delete(server);
    else this.#reports.set(server, { appliedIndex, heardMs: nowMs });
    if (nowMs >= this.#leaderUntilMs) this.#control = null;
    // Fencing: only the current leader of this term may write.
    if (writes !== null && writes.term === this.#control?.term) this.#applyWrites(server, writes, nowMs + leaseMs);
    else if (turn.isCampaigning && this.#isFreeFor(turn)) this.#give(server, nowMs + leaseMs);
    const beginsBehind = this.#baseIndex > knownIndex;
    return {
      control: this.#control,
      term: this.#term,
      lastIndex: this.#lastIndex,
      writeId: this.#writeIds.at(-1)!,
      members: this.#members,
      snapshot: beginsBehind ? this.#snapshot : null,
      entries: this.#entries.filter(({ index }) => index > knownIndex),
      nowMs,
      heard: new Map(this.#reports),
    };
  }

  /** Stores a snapshot and drops the entries that it covers, unless a newer snapshot exists. */
  keep(snapshot: SharedSnapshot): void {
    if (snapshot.index <= this.#baseIndex) return;
    this.#snapshot = snapshot;
    this.#entries = this.#entries.filter(({ index }) => index > snapshot.index);
  }

  get #baseIndex(): number {
    return this.#snapshot?.index ?? 0;
  }

  get #lastIndex(): number {
    return this.#baseIndex + this.#entries.length;
  }

  #applyWrites(holder: PeerId, { term, entries, members, offersTo, givesUp }: LeaderWrites, untilMs: number): void {
    for (const entry of entries) if (entry.index === this.#lastIndex + 1) this.#append(entry);
    if (members !== null) {
      this.#members = members;
      this.#noteWrite();
    }
    if (givesUp || offersTo !== this.#control?.offeredTo) this.changes += 1;
    this.#control = givesUp ? null : { term, holder, offeredTo: offersTo };
    this.#leaderUntilMs = untilMs;
  }

  /** The leader may become leader again after a restart. The target of a transfer must have applied the whole log. */
  #isFreeFor({ server, appliedIndex }: Poll): boolean {
    if (this.#control === null || this.#control.holder === server) return true;
    return this.#control.offeredTo === server && appliedIndex === this.#lastIndex;
  }

  #give(holder: PeerId, untilMs: number): void {
    this.#term += 1;
    this.#control = { term: this.#term, holder, offeredTo: null };
    this.#leaderUntilMs = untilMs;
    this.#append({ index: this.#lastIndex + 1, term: this.#term, command: null });
  }

  #append(entry: SharedEntry): void {
    this.#entries.push(entry);
    this.#noteWrite();
  }

  #noteWrite(): void {
    this.changes += 1;
    this.#writeIds.push(this.changes);
  }
}
