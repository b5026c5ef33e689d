import { type Consensus, consensusErrors, isLicError, type PeerId, type Runtime } from '@lic/interfaces';
import type { ServiceLink } from '../../memory-consensus/memory-consensus.ts';
import { type Poll, type PollAnswer, SharedLog } from '../../memory-consensus/shared-log.ts';
import type { Mutant } from '../../suite/mutants.ts';
import { type Breakage, engine } from './broken-engine.ts';
import { RepeatingLog } from './broken-logs.ts';

/** Keeps the term in a record that expires 30 s after the last request. */
class ExpiringLog extends SharedLog {
  #expiresMs = Infinity;
  #expiredWriteId = 0;
  #writeId = 0;

  override take(turn: Poll, nowMs: number): PollAnswer {
    if (nowMs >= this.#expiresMs) this.#expiredWriteId = this.#writeId;
    this.#expiresMs = nowMs + 30_000;
    const answer = super.take(turn, nowMs);
    this.#writeId = answer.writeId;
    return answer;
  }

  /** A server takes the missing record for a log that was restored. */
  override hasWrite(writeId: number): boolean {
    return (writeId === 0 || writeId > this.#expiredWriteId) && super.hasWrite(writeId);
  }
}

/** Renews the lease only with new entries. */
class RestlessLog extends SharedLog {
  #untilMs = 0;

  override take(turn: Poll, nowMs: number): PollAnswer {
    const isIdle = turn.writes?.entries.length === 0;
    if (turn.isCampaigning || (turn.writes !== null && !isIdle)) this.#untilMs = nowMs + turn.leaseMs;
    return super.take(isIdle ? { ...turn, leaseMs: this.#untilMs - nowMs } : turn, nowMs);
  }
}

/** Saves nothing to disk. */
class VolatileLog extends SharedLog {
  readonly #empty = this.backUp();

  override crash(): void {
    this.#empty();
  }
}

/** Saves the entries of a write only with the next write. */
class LateSavingLog extends SharedLog {
  #saved = this.backUp();

  override take(turn: Poll, nowMs: number): PollAnswer {
    if (turn.writes?.entries.length) this.#saved = this.backUp();
    return super.take(turn, nowMs);
  }

  override crash(): void {
    this.#saved();
  }
}

/** Drops entries in a call of its own, whether or not a snapshot covers them. */
class TrimmedLog extends SharedLog {
  trimmedIndex = 0;

  override take(turn: Poll, nowMs: number): PollAnswer {
    const answer = super.take(turn, nowMs);
    return { ...answer, entries: answer.entries.filter(({ index }) => index > this.trimmedIndex) };
  }
}

/** Keeps an offer of leadership until the term ends. */
class LastingOfferLog extends SharedLog {
  #offeredTo: PeerId | null = null;

  override take(turn: Poll, nowMs: number): PollAnswer {
    const writes = turn.writes && { ...turn.writes, offersTo: turn.writes.offersTo ?? this.#offeredTo };
    const answer = super.take({ ...turn, writes }, nowMs);
    this.#offeredTo = answer.control?.offeredTo ?? null;
    return answer;
  }
}

/** Takes an empty proposal for a read of the record, and returns it while there is none. */
class ReadableRecordLog extends SharedLog {
  #hasRecord = false;

  override found(proposal: Uint8Array): Uint8Array {
    this.#hasRecord ||= proposal.length > 0;
    return this.#hasRecord ? super.found(proposal) : proposal;
  }
}

/** Replaces `ask`. `change` is called for each process, and `isReset` says whether its first connection is gone. */
function asking(change: (inner: ServiceLink, isReset: () => boolean) => ServiceLink['ask']): Breakage {
  return () => ({
    link(inner, resets) {
      const first = resets();
      return { ...inner, ask: change(inner, () => resets() > first) };
    },
  });
}

/** A view of `log` in which `change` replaces some methods. */
function viewOf(log: SharedLog, change: Partial<SharedLog>): SharedLog {
  const view: Partial<SharedLog> = {
    hasWrite: (writeId) => log.hasWrite(writeId),
    take: (turn, nowMs) => log.take(turn, nowMs),
    keep: (snapshot) => log.keep(snapshot),
    ...change,
  };
  return view as SharedLog;
}

/** Replaces `propose` of each engine. `resets` counts how often that engine has lost its connection. */
function proposing(change: (inner: Consensus<string>, resets: () => number) => Consensus<string>['propose']): Breakage {
  return () => {
    // The world wraps an engine's link first, and then the engine.
    let newest = (): number => 0;
    return {
      ...engine((inner) => ({ propose: change(inner, newest) }))(),
      link(inner, resets) {
        newest = resets;
        return inner;
      },
    };
  };
}

/** Calls `onFailure` for a proposal that was in flight when a connection broke, in place of its result. */
function failingAs(onFailure: () => Promise<never>): Breakage {
  return proposing((inner, resets) => async (command, options) => {
    const before = resets();
    const applied = await inner.propose(command, options);
    return resets() > before ? onFailure() : applied;
  });
}

const leaking = proposing((inner, resets) => {
  let bytes = 0;
  return async (command, options) => {
    if (bytes + command.length > 2 * 1_048_576) throw consensusErrors.busy('2 MiB of commands');
    const before = resets();
    bytes += command.length;
    const applied = await inner.propose(command, options);
    if (resets() === before) bytes -= command.length;
    return applied;
  };
});

/** Never releases the bytes of a failed proposal for which `leaks` holds. */
function leakingIf(leaks: (isAborted: boolean) => boolean): Breakage {
  return proposing((inner) => {
    let bytes = 0;
    return async (command, options) => {
      if (bytes + command.length > 2 * 1_048_576) throw consensusErrors.busy('2 MiB of commands');
      bytes += command.length;
      try {
        const applied = await inner.propose(command, options);
        bytes -= command.length;
        return applied;
      } catch (error) {
        if (!leaks(options?.signal?.aborted === true)) bytes -= command.length;
        throw error;
      }
    };
  });
}

const forgettingItsLog: Breakage = () => {
  // The world wraps an engine's link first, and then the engine.
  let newest: { consensus?: Consensus<string> } = {};
  return {
    link(inner) {
      const owner: typeof newest = {};
      newest = owner;
      const ask: ServiceLink['ask'] = (deed, limitMs) => {
        const isIsolated = owner.consensus?.status().state === 'isolated';
        return inner.ask(
          (log, nowMs) => deed(isIsolated ? viewOf(log, { hasWrite: () => true }) : log, nowMs),
          limitMs,
        );
      };
      return { ...inner, ask };
    },
    wrap(consensus) {
      newest.consensus = consensus;
      return consensus;
    },
  };
};

const trimmingBlindly: Breakage = () => {
  const log = new TrimmedLog();
  const link = (inner: ServiceLink): ServiceLink => ({
    ...inner,
    async ask(deed, limitMs) {
      // A dry run shows whether the call stores a snapshot.
      let index = 0;
      deed(viewOf(new SharedLog(), { hasWrite: () => true, keep: (snapshot) => ({ index } = snapshot) }), 0);
      const answer = await inner.ask(deed, limitMs);
      if (index > 0) await inner.ask(() => (log.trimmedIndex = Math.max(log.trimmedIndex, index)), limitMs);
      return answer;
    },
  });
  return { log, link };
};

const joiningHopefully: Breakage = () => ({
  log: new ReadableRecordLog(),
  join: (inner) => async (join) => {
    const record = await inner({ ...join, proposal: new Uint8Array() });
    if (record.length > 0) return record;
    const onWaiting = (reason: string): never => {
      throw new Error(reason);
    };
    return inner({ ...join, onWaiting }).catch(() => join.proposal);
  },
});

const backingOff: Breakage = () => {
  // The world wraps an engine's link first, and then the engine.
  let newest: { runtime?: Runtime } = {};
  return {
    link(inner) {
      const owner: typeof newest = {};
      newest = owner;
      let pauseMs = 0;
      let retryAtMs = 0;
      const ask: ServiceLink['ask'] = async (deed, limitMs) => {
        const runtime = owner.runtime!;
        if (runtime.monotonic() < retryAtMs)
          return new Promise((resolve) => void runtime.setTimer(limitMs, () => resolve(undefined)));
        // The wrapper tells a call without a result from one that has failed.
        const answer = await inner.ask((log, nowMs) => ({ result: deed(log, nowMs) }), limitMs);
        pauseMs = answer === undefined ? Math.max(100, 2 * pauseMs) : 0;
        retryAtMs = runtime.monotonic() + pauseMs;
        return answer?.result;
      };
      return { ...inner, ask };
    },
    wrap(consensus, runtime) {
      newest.runtime = runtime;
      return consensus;
    },
  };
};

const brokenWrites = ['a lost request during writes', 'a lost answer during writes'];

/** Engines that are sound until a call fails, the store restarts, or nothing happens. */
export const failureMutants: readonly Mutant<Breakage>[] = [
  {
    deed: 'drops a failed write, and neither retries nor reports it',
    broken: asking((inner, isReset) => {
      let droppedIndex = 0;
      return (deed, limitMs) =>
        inner.ask((log, serviceMs) => {
          const take = (turn: Poll, nowMs: number): PollAnswer => {
            const { writes } = turn;
            if (writes === null || writes.entries.length === 0) return log.take(turn, nowMs);
            // The first write after the reset is the retry. Without it, later entries don't fit the log either.
            if (isReset()) droppedIndex ||= writes.entries.at(-1)!.index;
            const entries = writes.entries.filter(({ index }) => index > droppedIndex);
            return log.take({ ...turn, writes: { ...writes, entries } }, nowMs);
          };
          return deed(viewOf(log, { take }), serviceMs);
        }, limitMs);
    }),
    noticedBy: ['a lost request during writes', 'a lost request several times', 'and failed calls, seed 1'],
  },
  {
    deed: 'sets up only its first connection',
    broken: asking((inner, isReset) => (deed, limitMs) => inner.ask(isReset() ? () => undefined : deed, limitMs)),
    noticedBy: [
      'a restart of the store during writes',
      'during a snapshot',
      'during the start',
      'later call of a s',
      'and failed calls, seed 1',
    ],
  },
  {
    deed: 'reads the log from its beginning after it has reconnected',
    broken: asking(
      (inner, isReset) => (deed, limitMs) =>
        inner.ask((log, serviceMs) => {
          const take = (turn: Poll, nowMs: number): PollAnswer => log.take({ ...turn, knownIndex: 0 }, nowMs);
          return deed(isReset() ? viewOf(log, { take }) : log, serviceMs);
        }, limitMs),
    ),
    noticedBy: [
      'during writes',
      'during a read barrier',
      'during a leadership transfer',
      'during a change of members',
      'request at a follower',
      'answer at a follower',
      'at the target of a transfer',
      'during large writes',
      'several times in a row',
      'during an election',
      'later call of a write',
      'does not keep servers from stopping',
    ],
  },
  {
    deed: 'lets the lease record expire in the store',
    broken: () => ({ log: new ExpiringLog() }),
    noticedBy: ['for longer than any lease', 'and failed calls, seed 3'],
  },
  {
    deed: 'counts only new entries as a sign of life',
    broken: () => ({ log: new RestlessLog() }),
    noticedBy: ['stays with an idle leader', 'a lost answer during writes', 'and failed calls, seed 1'],
  },
  {
    deed: 'has a store that saves nothing to disk',
    broken: () => ({ log: new VolatileLog() }),
    noticedBy: ['after a crash together', 'a crash of the store during writes', 'a crash of the store during a join'],
  },
  {
    deed: 'has a store that acknowledges a write before it is saved',
    broken: () => ({ log: new LateSavingLog() }),
    noticedBy: ['after a crash together'],
  },
  {
    deed: 'repeats a write that the store had executed',
    broken: () => ({ log: new RepeatingLog() }),
    noticedBy: ['a lost answer during writes'],
  },
  {
    deed: 'reports a write on a broken connection as not applied',
    broken: failingAs(() => Promise.reject(consensusErrors.noQuorum('The connection was reset'))),
    noticedBy: brokenWrites,
  },
  {
    deed: "passes its driver's error on",
    broken: failingAs(() => Promise.reject(new Error('read ECONNRESET'))),
    noticedBy: brokenWrites,
  },
  {
    deed: 'never answers a proposal whose connection broke',
    broken: failingAs(() => new Promise(() => {})),
    noticedBy: brokenWrites,
  },
  {
    deed: 'still counts the bytes of commands whose connection broke',
    broken: leaking,
    noticedBy: ['during large writes'],
  },
  {
    deed: 'still counts the bytes of commands whose term has ended',
    broken: leakingIf((isAborted) => !isAborted),
    noticedBy: ['with many bytes in flight'],
  },
  {
    deed: 'still counts the bytes of commands whose caller gave up',
    broken: leakingIf((isAborted) => isAborted),
    noticedBy: ['callers that give up'],
  },
  {
    deed: 'reports an unanswered change of members as not in force',
    broken: engine((inner) => ({
      changeMembers: (members) =>
        inner.changeMembers(members).catch((error: unknown) => {
          throw isLicError(error, 'UNKNOWN') ? consensusErrors.noQuorum('The store does not answer') : error;
        }),
    })),
    noticedBy: ['with new members in flight'],
  },
  {
    deed: 'falls back to the founding members while it is isolated',
    broken: engine((inner) => {
      const { members } = inner.status();
      return { status: () => (inner.status().state === 'isolated' ? { ...inner.status(), members } : inner.status()) };
    }),
    noticedBy: ['which keeps what it knows'],
  },
  {
    deed: 'accepts any log after an isolation',
    broken: forgettingItsLog,
    noticedBy: ['during its isolation'],
  },
  {
    deed: 'stores no more snapshots after a failed call',
    broken: asking(
      (inner, isReset) => (deed, limitMs) =>
        inner.ask((log, nowMs) => deed(isReset() ? viewOf(log, { keep: () => {} }) : log, nowMs), limitMs),
    ),
    noticedBy: ['a lost request during a snapshot'],
  },
  {
    deed: 'drops entries although their snapshot was not stored',
    broken: trimmingBlindly,
    noticedBy: ['a lost request during a snapshot'],
  },
  {
    deed: 'takes its own proposal for the record if the write of a join fails',
    broken: joiningHopefully,
    noticedBy: ['a lost request in a later call of a join'],
  },
  {
    deed: 'does not withdraw the offer of a failed transfer',
    broken: () => ({ log: new LastingOfferLog() }),
    noticedBy: ['that has failed does not take effect'],
  },
  {
    deed: 'doubles the pause between its attempts without a limit',
    broken: backingOff,
    noticedBy: ['for longer than any lease'],
  },
  {
    deed: 'gives up a join after one failed call',
    broken: () => ({
      join: (inner) => (join) =>
        inner({
          ...join,
          onWaiting(reason) {
            throw new Error(reason);
          },
        }),
    }),
    noticedBy: ['during a join', 'later call of a join', 'makes a server that joins wait', 'for longer than any lease'],
  },
];
