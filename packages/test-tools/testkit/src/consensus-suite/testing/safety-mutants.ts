import type { Mutant } from '../../suite/mutants.ts';
import { type Breakage, engine, machine } from './broken-engine.ts';
import { CredulousLog, MemberLosingLog, OverwritingLog, RelabelingLog, TextLog, UnfencedLog } from './broken-logs.ts';
import { checksTermFirst } from './split-transactions.ts';

const asText = (bytes: Uint8Array): Uint8Array => new TextEncoder().encode(new TextDecoder().decode(bytes));

/** Takes the machine's snapshot only after `wait`, while commands are applied. */
function lateSnapshot(wait: (sleep: (ms: number) => Promise<void>) => Promise<void>): Breakage {
  return machine((inner, runtime) => ({
    async *snapshot() {
      await wait((ms) => new Promise((resolve) => void runtime.setTimer(ms, resolve)));
      yield* inner.snapshot();
    },
  }));
}

/** Mutants that work while all is calm, and corrupt the state after a freeze, a snapshot or a restore. */
export const safetyMutants: readonly Mutant<Breakage>[] = [
  {
    deed: 'checks the term before a write, and not in it',
    broken: checksTermFirst('entries'),
    noticedBy: ['short log if it was paused after 0', 'short log if it was delayed at request 2'],
  },
  {
    deed: 'checks the term in the second of three requests',
    broken: checksTermFirst('entries', 3),
    noticedBy: ['short log if it was paused after 3', 'short log if it was delayed at request 3'],
  },
  {
    deed: 'checks the term only by what it believes',
    broken: () => ({ log: new UnfencedLog() }),
    noticedBy: ['delayed at request 1'],
  },
  {
    deed: 'relies on a unique index to refuse a late write',
    broken: checksTermFirst('entries in compacted places'),
    noticedBy: ['adds no command to a compacted log'],
  },
  {
    deed: 'checks the term before a change of members, and not in it',
    broken: checksTermFirst('members'),
    noticedBy: ['changes no members'],
  },
  {
    deed: 'stores commands as text',
    broken: () => ({ log: new TextLog('commands', asText) }),
    noticedBy: ['keeps every byte', 'concurrent binary commands'],
  },
  {
    deed: 'drops a zero at the end of a command',
    broken: () => ({ log: new TextLog('commands', (bytes) => (bytes.at(-1) === 0 ? bytes.slice(0, -1) : bytes)) }),
    noticedBy: ['keeps every byte'],
  },
  {
    deed: 'stores the whole buffer of which a command is a view',
    broken: engine((inner) => ({ propose: (bytes, options) => inner.propose(new Uint8Array(bytes.buffer), options) })),
    noticedBy: ['keeps every byte'],
  },
  {
    deed: 'stores snapshots as text',
    broken: () => ({ log: new TextLog('snapshots', asText) }),
    noticedBy: ['a server that is far behind', 'concurrent binary commands'],
  },
  {
    deed: "stores the triad's record as text",
    broken: () => ({ log: new TextLog('record', asText) }),
    noticedBy: ['returns a binary record'],
  },
  {
    deed: 'takes a snapshot some microtasks later than its index says',
    broken: lateSnapshot(async () => {
      for (let microtask = 0; microtask < 4; microtask++) await Promise.resolve();
    }),
    noticedBy: ['in the middle of a backlog'],
  },
  ...[0, 3, 100].map((ms) => ({
    deed: `takes a snapshot after a timer of ${ms} ms, later than its index says`,
    broken: lateSnapshot((sleep) => sleep(ms)),
    noticedBy: [ms === 0 ? 'in the middle of a backlog' : 'if commands keep arriving'],
  })),
  {
    deed: "reads a snapshot's index after its chunks",
    broken: () => ({ log: new RelabelingLog() }),
    noticedBy: ['while its chunks are read'],
  },
  {
    deed: 'replaces a snapshot by an older one',
    broken: () => ({ log: new OverwritingLog() }),
    noticedBy: ['does not replace a newer one'],
  },
  {
    deed: 'forgets the members in a snapshot',
    broken: () => ({ log: new MemberLosingLog(() => null) }),
    noticedBy: ['a snapshot keeps the members'],
  },
  {
    deed: 'forgets in a snapshot who is a learner',
    broken: () => ({ log: new MemberLosingLog((members) => members?.map((one) => ({ ...one, voter: true })) ?? null) }),
    noticedBy: ['for servers that start from it'],
  },
  {
    deed: "takes a snapshot's members only at its start",
    broken: () => ({ log: new MemberLosingLog((members, { knownIndex }) => (knownIndex === 0 ? members : null)) }),
    noticedBy: ['for a running server that has missed'],
  },
  {
    deed: 'confirms a read by an earlier round, unless that is older than the lease',
    broken: engine((inner, runtime) => {
      let round: { readonly done: Promise<void>; readonly beganMs: number } | undefined;
      return {
        readBarrier(options) {
          const beganMs = runtime.monotonic();
          if (round === undefined || beganMs - round.beganMs > 500)
            round = { beganMs, done: inner.readBarrier(options).finally(() => (round = undefined)) };
          return round.done;
        },
      };
    }),
    noticedBy: ['by an earlier round that'],
  },
  {
    deed: 'confirms a read by a write that was sent before',
    broken: engine((inner) => {
      let write: Promise<unknown> | undefined;
      return {
        propose: (bytes, options) => (write = inner.propose(bytes, options).finally(() => (write = undefined))),
        readBarrier: async (options) => void (await (write ?? inner.readBarrier(options))),
      };
    }),
    noticedBy: ['by an earlier round that'],
  },
  {
    deed: 'confirms a read by a round that has just ended',
    broken: engine((inner, runtime) => {
      let confirmedMs = -Infinity;
      return {
        async readBarrier(options) {
          if (runtime.monotonic() - confirmedMs < 5) return;
          await inner.readBarrier(options);
          confirmedMs = runtime.monotonic();
        },
      };
    }),
    noticedBy: ['by an earlier round that has ended'],
  },
  {
    deed: 'does not notice a restored log',
    broken: () => ({ log: new CredulousLog(() => true) }),
    noticedBy: ['restored from an older copy'],
  },
  {
    deed: 'notices a restored log only while it is shorter',
    broken: () => ({ log: new CredulousLog((seen, now) => now.lastIndex >= seen.lastIndex) }),
    noticedBy: ['when the log has grown'],
  },
  {
    deed: 'recognizes its log by index and term',
    broken: () => ({ log: new CredulousLog((seen, now) => now.lastIndex >= seen.lastIndex && now.term === seen.term) }),
    noticedBy: ['when the log has grown'],
  },
];
