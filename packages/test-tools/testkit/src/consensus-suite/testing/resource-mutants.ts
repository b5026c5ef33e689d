import { type Applied, consensusErrors } from '@lic/interfaces';
import { type Poll, type PollAnswer, SharedLog } from '../../memory-consensus/shared-log.ts';
import type { Mutant } from '../../suite/mutants.ts';
import { type Breakage, engine } from './broken-engine.ts';

/** The most entries that the broken stores can take in one write. */
const batchEntriesMax = 4_999;

/** Drops the entries of a large write, but renews the lease. */
class ChokingLog extends SharedLog {
  override take(turn: Poll, nowMs: number): PollAnswer {
    const { writes } = turn;
    const isTooLarge = writes !== null && writes.entries.length > batchEntriesMax;
    return super.take(isTooLarge ? { ...turn, writes: { ...writes, entries: [] } } : turn, nowMs);
  }
}

/** Acknowledges a large write, but stores only its beginning. The writer applies its own copy. */
class TruncatingLog extends SharedLog {
  readonly #lostIndexes = new Set<number>();

  override take(turn: Poll, nowMs: number): PollAnswer {
    for (const { index } of turn.writes?.entries.slice(batchEntriesMax) ?? []) this.#lostIndexes.add(index);
    const answer = super.take(turn, nowMs);
    if (turn.writes !== null) return answer;
    const entries = answer.entries.map((entry) =>
      this.#lostIndexes.has(entry.index) ? { ...entry, command: null } : entry,
    );
    return { ...answer, entries };
  }
}

/** Engines that rely on the wall clock, can't take a burst, or leak connections. */
export const resourceMutants: readonly Mutant<Breakage>[] = [
  {
    deed: 'dates its lease by the time of day',
    broken: () => ({
      link: (inner, _resets, runtime) => ({
        ...inner,
        ask: (deed, limitMs) => inner.ask((log) => deed(log, runtime.now()), limitMs),
      }),
    }),
    noticedBy: ['a wall clock'],
  },
  {
    deed: 'measures its own timeouts by the time of day',
    broken: () => ({ wrapRuntime: (runtime) => ({ ...runtime, monotonic: () => runtime.now() }) }),
    noticedBy: ['that jumps back while the leader is cut off'],
  },
  {
    deed: 'never answers a large batch',
    broken: () => ({ log: new ChokingLog() }),
    noticedBy: ['a burst of thousands'],
  },
  {
    deed: 'stores only a part of a large batch',
    broken: () => ({ log: new TruncatingLog() }),
    noticedBy: ['is in the stored log as far as'],
  },
  {
    deed: 'fails each large batch as a whole',
    broken: engine((inner) => {
      let batchSize = 0;
      return {
        async propose(command): Promise<Applied<string>> {
          batchSize += 1;
          await Promise.resolve();
          const isTooLarge = batchSize > batchEntriesMax;
          await Promise.resolve();
          batchSize = 0;
          if (isTooLarge) throw consensusErrors.unknown('the write has failed');
          return inner.propose(command);
        },
      };
    }),
    noticedBy: ['is committed in order or refused'],
  },
  {
    deed: 'leaves its connection open after stop',
    broken: () => ({ link: (inner) => ({ ...inner, close() {} }) }),
    noticedBy: ['after the stop of a leader', 'after a stop before or right after'],
  },
  {
    deed: 'abandons the connection of an aborted join',
    broken: () => ({
      join: (join) => (options) =>
        new Promise((resolve, reject) => {
          options.signal.addEventListener('abort', () => reject(new Error('aborted')));
          join({ ...options, runtime: { ...options.runtime, setTimer: () => ({ cancel() {} }) } }).then(
            resolve,
            reject,
          );
        }),
    }),
    noticedBy: ['after an aborted join'],
  },
];
