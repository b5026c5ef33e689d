import type { LedgerResult } from '@lic/core';
import type { Consensus, Runtime } from '@lic/interfaces';
import { type Notice, notice } from '@lic/protocol';
import type { ActiveClock } from '../../sessions/holds/active-clock.ts';

/** For how long a leader may commit nothing while proposals are pending, ms. A checkout has timed out by then. */
const stalledMs = 10_000;

type Proposing = Pick<Consensus<LedgerResult>, 'propose' | 'readBarrier'>;

interface CommitWatchParts {
  readonly runtime: Pick<Runtime, 'monotonic'>;
  readonly activeClock: Pick<ActiveClock, 'runningMs'>;
}

/** The unanswered proposals of one term. */
interface Backlog {
  count: number;
  /** When the last proposal was committed, or the first of these was made if that was later, monotonic ms. */
  sinceMs: number;
}

/**
 * Finds out that an engine claims to lead, but commits nothing (guarantee F8 In sync). It measures the time without
 * any commit, so the long queue of a busy leader does not count. Neither do the pauses of this process.
 */
export class CommitWatch implements Proposing {
  readonly #consensus: Proposing;
  readonly #parts: CommitWatchParts;
  #backlog: Backlog = { count: 0, sinceMs: 0 };

  constructor(consensus: Proposing & Pick<Consensus<LedgerResult>, 'on'>, parts: CommitWatchParts) {
    this.#consensus = consensus;
    this.#parts = parts;
    consensus.on({
      // A faulty engine may never answer the proposals of an earlier term.
      onControlLost: () => {
        this.#backlog = { count: 0, sinceMs: 0 };
      },
    });
  }

  readBarrier(): Promise<void> {
    return this.#consensus.readBarrier();
  }

  propose(command: Uint8Array): ReturnType<Proposing['propose']> {
    const { runtime } = this.#parts;
    const backlog = this.#backlog;
    const applied = this.#consensus.propose(command);
    if (backlog.count++ === 0) backlog.sinceMs = runtime.monotonic();
    // The caller gets the engine's own promise, so that replies keep their order.
    applied.then(
      () => {
        backlog.count--;
        backlog.sinceMs = runtime.monotonic();
      },
      () => backlog.count--,
    );
    return applied;
  }

  notices(): readonly Notice[] {
    const { runtime, activeClock } = this.#parts;
    const { count, sinceMs } = this.#backlog;
    if (count === 0) return [];
    const waitedMs = activeClock.runningMs({ startedMs: sinceMs, endedMs: runtime.monotonic() });
    if (waitedMs < stalledMs) return [];
    const seconds = Math.floor(waitedMs / 1_000);
    const text = `This server is the leader and has pending writes, but has committed none for ${seconds} s.`;
    return [notice('COMMITS_STALLED', text)];
  }
}
