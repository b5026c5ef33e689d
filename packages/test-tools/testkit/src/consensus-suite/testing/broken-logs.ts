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
