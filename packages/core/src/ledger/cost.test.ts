import { describe, expect, it } from 'vitest';
import { applyCommand } from './apply/apply-command.ts';
import type { LedgerCommand } from './commands/commands.ts';
import { LedgerState } from './state/ledger-state.ts';
import { initializeCommand, secretHash, sessionId, startMs } from './testing/ledger-fixture.ts';

const at = startMs;
const render = { name: 'render', count: 1_000_000, metered: 'day' } as const;

/** A state with `grants` grants, five to a session, and a queue of `queued`. */
function populated(grants: number, queued: number): LedgerState {
  const state = new LedgerState();
  applyCommand(state, initializeCommand([{ name: 'compare', count: grants }, render]));
  for (let i = 0; i < grants; i++) applyCommand(state, checkout(`s${Math.floor(i / 5)}`, 1 + (i % 5)));
  for (let i = 0; i < grants / 5; i++) applyCommand(state, consume(`s${i}`, 6));
  for (let i = 0; i < queued; i++) applyCommand(state, { ...checkout(`w${i}`, 1), waitMs: 60_000 + i });
  return state;
}

function consume(name: string, seq: number): LedgerCommand {
  const consumption = sessionId(`${name}-${seq}`);
  return { kind: 'consume', ...request(name, seq), consumption, feature: 'render', count: 1 };
}

function request(name: string, seq: number) {
  return { at, session: sessionId(name), seq, awaited: seq, attempt: 1, epoch: seq === 1 ? 0 : 1 };
}

function checkout(name: string, seq: number): Extract<LedgerCommand, { kind: 'checkout' }> {
  const opening = { secretHash: secretHash(name), user: name, host: 'h' };
  return { kind: 'checkout', ...request(name, seq), ...(seq === 1 ? { opening } : {}), feature: 'compare', count: 1 };
}

/** The number of records that each typical client command reads or changes. */
function visitsOf(state: LedgerState): readonly number[] {
  const session = sessionId('s7');
  const grants = [...state.sessionsById.get(session)!.outcomes.values()].map(({ serial }) => `g${serial}`);
  const first = state.queuedCheckouts.first()!.serial;
  const commands: readonly LedgerCommand[] = [
    checkout('s7', 7),
    { ...checkout('s7', 8), waitMs: 5000 },
    { kind: 'cancel', ...request('s7', 9), checkoutSeq: 8 },
    { kind: 'checkin', ...request('s7', 10), grant: grants[0]! },
    { kind: 'assign', at, entry: `q${first}`, epoch: 1 },
    consume('s7', 11),
    { kind: 'resume', at, session, secretHash: secretHash('s7'), epoch: 1, request: session, attempt: 1 },
    { kind: 'revoke', at, grants: [grants[1]!], reason: 'x' },
    { kind: 'acknowledge', ...request('s7', 12), epoch: 2, grants: [grants[1]!] },
    { kind: 'reclaim', at, session, silentMs: 1e9 },
    { kind: 'tick', at: at + 1 },
  ];
  return countVisits(state, commands);
}

function countVisits(state: LedgerState, commands: readonly LedgerCommand[]): readonly number[] {
  return commands.map((command) => {
    state.updateHash();
    const before = state.visits;
    applyCommand(state, command);
    return state.visits - before;
  });
}

/** One user holds the only seat that the policy allows, and has an array of tasks waiting. So do `waiters` users of a service. */
function visitsBesideWaiters(waiters: number): readonly number[] {
  const state = new LedgerState();
  applyCommand(state, initializeCommand([{ name: 'compare', count: 10 }]));
  const rules = ['*', 'service'].map(
    (name, line) => ({ line, feature: 'compare', kind: 'max', by: 'user', name, count: 1 }) as const,
  );
  applyCommand(state, { kind: 'policy', at, text: 'policy: 1', document: { groups: {}, hostGroups: {}, rules } });
  for (let seq = 1; seq <= waiters; seq++) {
    applyCommand(state, { ...checkout('array', seq), waitMs: 60_000 });
    applyCommand(state, { ...checkout('service', seq), user: `user${seq}`, waitMs: 60_000 });
  }
  const [ofArray, ofService] = [...state.grants.walk()].map(({ serial }) => `g${serial}`);
  expect(state.limitWaiters.size).toBe(2 * waiters - 2);
  return countVisits(state, [
    checkout('other', 1),
    { ...checkout('array', waiters + 1), waitMs: 5000 },
    { kind: 'cancel', ...request('array', waiters + 2), checkoutSeq: 2 },
    { kind: 'checkin', ...request('array', waiters + 3), grant: ofArray! },
    { kind: 'checkin', ...request('service', waiters + 1), grant: ofService! },
    { kind: 'tick', at: at + 1 },
  ]);
}

/** Each of `users` is at their limit and waits under the key of a share. Its last member then has as many waiters. */
function visitsBesideSharers(users: number): readonly number[] {
  const state = new LedgerState();
  applyCommand(state, initializeCommand([{ name: 'compare', count: 1000, sharedBy: ['key'], sharersMax: 2 }]));
  const rules = [{ line: 1, feature: 'compare', kind: 'max', by: 'user', name: '*', count: 1 }] as const;
  applyCommand(state, { kind: 'policy', at, text: 'policy: 1', document: { groups: {}, hostGroups: {}, rules } });
  const sharing = (name: string, seq: number) => ({ ...checkout(name, seq), shareKey: 'job', waitMs: 60_000 });
  applyCommand(state, sharing('array', 1));
  for (let user = 0; user < users; user++) {
    applyCommand(state, checkout(`user${user}`, 1));
    applyCommand(state, sharing(`user${user}`, 2));
  }
  for (let seq = 2; seq <= users; seq++) applyCommand(state, sharing('array', seq));
  const grant = `g${state.grants.first()!.serial}`;
  const visits = countVisits(state, [{ kind: 'checkin', ...request('array', users + 1), grant }]);
  expect(state.limitWaiters.size).toBe(2 * users - 3);
  return visits;
}

describe('the work of a command', () => {
  it('does not grow with the waiters that a limit keeps from a shared seat', () => {
    expect(visitsBesideSharers(50)).toEqual(visitsBesideSharers(5));
  });

  it('does not grow with the number of checkouts that wait for a limit', { tags: 'slow' }, () => {
    expect(visitsBesideWaiters(1000)).toEqual(visitsBesideWaiters(10));
  });

  it('does not grow with the number of grants, sessions and queue entries', { tags: 'guarantee' }, () => {
    const small = visitsOf(populated(100, 10));
    const large = visitsOf(populated(20_000, 3000));
    expect(large).toEqual(small);
    expect(Math.max(...large)).toBeLessThan(20);
  });

  it('does not grow with the entries that wait for a lingering seat of their holder', () => {
    const visitsWith = (queued: number): number => {
      const state = new LedgerState();
      applyCommand(state, initializeCommand([{ name: 'compare', count: 1, lingerSeconds: 60 }]));
      for (let seq = 1; seq <= 1 + queued; seq++) applyCommand(state, { ...checkout('s', seq), waitMs: 60_000 });
      const grant = `g${state.grants.first()!.serial}`;
      const before = state.visits;
      applyCommand(state, { kind: 'checkin', ...request('s', 2 + queued), grant });
      expect(state.queuedCheckouts.size).toBe(queued - 1);
      return state.visits - before;
    };
    expect(visitsWith(300)).toBe(visitsWith(3));
  });
});
