import {
  type Poll,
  type PollAnswer,
  type SharedEntry,
  SharedLog,
  type SharedSnapshot,
} from '../../memory-consensus/shared-log.ts';

/** Accepts writes from the leaders of old terms. */
export class UnfencedLog extends SharedLog {
  #newest = { term: 0, lastIndex: 0 };

  override take(turn: Poll, nowMs: number): PollAnswer {
    const { term, lastIndex } = this.#newest;
    const { writes } = turn;
    const isStale = writes !== null && writes.term < term;
    const entries = writes?.entries.map((entry, at) => ({ ...entry, index: lastIndex + 1 + at })) ?? [];
    const answer = super.take(isStale ? { ...turn, writes: { ...writes, term, entries } } : turn, nowMs);
    this.#newest = answer;
    return answer;
  }
}

/** Reports every term as term 1. */
export class ForgetfulLog extends SharedLog {
  #term = 0;

  override take(turn: Poll, nowMs: number): PollAnswer {
    const writes = turn.writes === null ? null : { ...turn.writes, term: this.#term };
    const answer = super.take({ ...turn, writes }, nowMs);
    this.#term = answer.term;
    const { control } = answer;
    return { ...answer, term: 1, control: control === null ? null : { ...control, term: 1 } };
  }
}

/** Appends duplicates of entries. */
export class RepeatingLog extends SharedLog {
  #lastIndex = 0;

  override take(turn: Poll, nowMs: number): PollAnswer {
    const entries = turn.writes?.entries.map((entry, at) => ({ ...entry, index: this.#lastIndex + 1 + at })) ?? [];
    const answer = super.take({ ...turn, writes: turn.writes === null ? null : { ...turn.writes, entries } }, nowMs);
    this.#lastIndex = answer.lastIndex;
    return answer;
  }
}

/** Appends the last write again at each change of leader. */
export class EagerLog extends SharedLog {
  #term = 0;
  #sent: readonly SharedEntry[] = [];

  override take(turn: Poll, nowMs: number): PollAnswer {
    const answer = super.take(turn, nowMs);
    const { term, lastIndex } = answer;
    if (turn.writes !== null && turn.writes.entries.length > 0) this.#sent = turn.writes.entries;
    if (term === this.#term) return answer;
    this.#term = term;
    const entries = this.#sent.map((entry, at) => ({ ...entry, index: lastIndex + 1 + at }));
    return super.take({ ...turn, writes: { term, entries, members: null, offersTo: null, givesUp: false } }, nowMs);
  }
}

/** Sends entries to followers in reverse order. */
export class ReversedLog extends SharedLog {
  override take(turn: Poll, nowMs: number): PollAnswer {
    const answer = super.take(turn, nowMs);
    return turn.writes === null ? { ...answer, entries: answer.entries.toReversed() } : answer;
  }
}

/** Loses the newest entry at each change of leader. */
export class LossyLog extends SharedLog {
  #term = 0;
  #lastIndex = 0;
  readonly #lost = new Set<number>();

  override take(turn: Poll, nowMs: number): PollAnswer {
    const answer = super.take(turn, nowMs);
    if (answer.term !== this.#term) this.#lost.add(this.#lastIndex);
    this.#term = answer.term;
    this.#lastIndex = answer.lastIndex;
    return { ...answer, entries: answer.entries.filter(({ index }) => !this.#lost.has(index)) };
  }
}

/** Keeps all entries for ever, and no snapshot. */
export class EndlessLog extends SharedLog {
  override keep(_snapshot: SharedSnapshot): void {}
}

/** Accepts the latest proposal as the triad's record, instead of the first. */
export class ObligingLog extends SharedLog {
  override found(proposal: Uint8Array): Uint8Array {
    return proposal;
  }
}

/** Changes the bytes of one kind of data when it stores them. */
export class TextLog extends SharedLog {
  readonly #kind: 'commands' | 'snapshots' | 'record';
  readonly #change: (bytes: Uint8Array) => Uint8Array;

  constructor(kind: 'commands' | 'snapshots' | 'record', change: (bytes: Uint8Array) => Uint8Array) {
    super();
    this.#kind = kind;
    this.#change = change;
  }

  override found(proposal: Uint8Array): Uint8Array {
    return super.found(this.#kind === 'record' ? this.#change(proposal) : proposal);
  }

  override take(turn: Poll, nowMs: number): PollAnswer {
    const { writes } = turn;
    if (writes === null || this.#kind !== 'commands') return super.take(turn, nowMs);
    const entries = writes.entries.map((entry) => ({
      ...entry,
      command: entry.command && this.#change(entry.command),
    }));
    return super.take({ ...turn, writes: { ...writes, entries } }, nowMs);
  }

  override keep({ index, chunks }: SharedSnapshot): void {
    super.keep({ index, chunks: this.#kind === 'snapshots' ? chunks.map(this.#change) : chunks });
  }
}

/** Gives a snapshot the index that the leader has applied when the snapshot arrives. */
export class RelabelingLog extends SharedLog {
  #appliedIndex = 0;

  override take(turn: Poll, nowMs: number): PollAnswer {
    if (turn.writes !== null) this.#appliedIndex = turn.appliedIndex ?? 0;
    return super.take(turn, nowMs);
  }

  override keep({ index, chunks }: SharedSnapshot): void {
    super.keep({ index: Math.max(index, this.#appliedIndex), chunks });
  }
}

/** Serves the snapshot that arrived last, even if it is older than the compacted entries. */
export class OverwritingLog extends SharedLog {
  #last: SharedSnapshot | null = null;

  override take(turn: Poll, nowMs: number): PollAnswer {
    const answer = super.take(turn, nowMs);
    return { ...answer, snapshot: answer.snapshot && this.#last };
  }

  override keep(snapshot: SharedSnapshot): void {
    this.#last = snapshot;
    super.keep(snapshot);
  }
}

type Members = PollAnswer['members'];

/** Gives a server that has restored a snapshot only what `remember` leaves of the members, until they change again. */
export class MemberLosingLog extends SharedLog {
  readonly #remember: (members: Members, turn: Poll) => Members;
  readonly #restored = new Map<string, Members>();

  constructor(remember: (members: Members, turn: Poll) => Members) {
    super();
    this.#remember = remember;
  }

  override take(turn: Poll, nowMs: number): PollAnswer {
    const answer = super.take(turn, nowMs);
    if (turn.writes?.members) this.#restored.clear();
    if (answer.snapshot !== null) this.#restored.set(turn.server, this.#remember(answer.members, turn));
    const members = this.#restored.get(turn.server);
    return members === undefined ? answer : { ...answer, members };
  }
}

/** Takes a restored log for the one that a server has followed if `isAlike` says so of the two ends. */
export class CredulousLog extends SharedLog {
  readonly #isAlike: (seen: PollAnswer, now: PollAnswer) => boolean;
  readonly #answers = new Map<number, PollAnswer>();

  constructor(isAlike: (seen: PollAnswer, now: PollAnswer) => boolean) {
    super();
    this.#isAlike = isAlike;
  }

  override take(turn: Poll, nowMs: number): PollAnswer {
    const answer = super.take(turn, nowMs);
    this.#answers.set(answer.writeId, answer);
    return answer;
  }

  override hasWrite(writeId: number): boolean {
    if (super.hasWrite(writeId)) return true;
    const now = [...this.#answers.values()].findLast((answer) => super.hasWrite(answer.writeId));
    return this.#isAlike(this.#answers.get(writeId)!, now!);
  }
}
