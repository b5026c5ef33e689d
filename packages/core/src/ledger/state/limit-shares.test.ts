import { expect, it } from 'vitest';
import { LimitShares } from './limit-shares.ts';
import type { Pool, QueuedCheckout } from './records.ts';

const pool = { serial: 1 } as Pool;

/** Waiters of the holder `ann` with these requests, numbered from 0. They have all been examined. */
function waiting(...requests: readonly string[]) {
  const shares = new LimitShares();
  const waiters = requests.map((_, serial) => ({ serial }) as QueuedCheckout);
  for (const waiter of waiters) shares.add(waiter, pool, 'ann', requests[waiter.serial]!);
  const sharer = [...shares.due][0]!;
  shares.due.clear();
  return {
    shares,
    sharer,
    leave: (serial: number) => shares.delete(waiters[serial]!),
    park: (serial: number, ...limits: string[]) => shares.stop(sharer, waiters[serial]!, new Set(limits), true),
    /** The candidates of the sharers that have become due since the last call. */
    takeDue(): number[] {
      const due = [...shares.due].flatMap(({ candidates }) => [...candidates].map(({ serial }) => serial));
      shares.due.clear();
      return due;
    },
  };
}

it('examines the first of equal requests, and the next one when that leaves', () => {
  const { shares, leave, takeDue } = waiting('small', 'large', 'small');
  shares.add({ serial: 3 } as QueuedCheckout, pool, 'ann', 'large');
  shares.noteChange(pool, 'bob');
  expect(takeDue()).toEqual([]);
  shares.noteChange(pool, 'ann');
  expect(takeDue()).toEqual([0, 1]);
  leave(0);
  expect(takeDue()).toEqual([1, 2]);
  leave(2);
  expect(takeDue()).toEqual([]);
  shares.noteOpening();
  expect(takeDue()).toEqual([1]);
});

it.each<[string, (shares: LimitShares, limit: string) => void]>([
  ['has room', (shares, limit) => shares.noteRoom(limit)],
  ['counts a new member of the share', (shares, limit) => shares.noteChange(pool, 'ann', [limit])],
])('wakes parked waiters when the limit that last stopped them %s', (_, note) => {
  const { shares, park, takeDue } = waiting('small', 'large', 'huge');
  park(0, 'team');
  park(1, 'team', 'lab');
  park(2, 'site');
  note(shares, 'other');
  expect(takeDue()).toEqual([]);
  note(shares, 'lab');
  expect(takeDue()).toEqual([1]);
  park(1, 'site');
  note(shares, 'team');
  expect(takeDue()).toEqual([0]);
  note(shares, 'site');
  expect(takeDue()).toEqual([0, 1, 2]);
  shares.noteRoom('site');
  expect(takeDue()).toEqual([]);
});

it('keeps a stopped waiter a candidate unless it is parked', () => {
  const { shares, sharer, takeDue } = waiting('small');
  for (const limit of ['team', 'lab']) shares.stop(sharer, sharer.candidates.first()!, new Set([limit]), false);
  shares.noteRoom('team');
  expect([takeDue(), sharer.candidates.length]).toEqual([[], 1]);
  shares.noteRoom('lab');
  expect(takeDue()).toEqual([0]);
});

it('forgets a sharer with its last waiter, parked or not', () => {
  const { shares, sharer, park, leave, takeDue } = waiting('small', 'large');
  park(0, 'team');
  leave(0);
  leave(0);
  shares.noteRoom('team');
  expect([takeDue(), [...sharer.cohorts.keys()], sharer.candidates.length]).toEqual([[], ['large'], 1]);
  leave(1);
  shares.noteOpening();
  expect(shares.due.size).toBe(0);
});

it('forgets all sharers when it is cleared', () => {
  const { shares } = waiting('small');
  shares.clear();
  shares.noteOpening();
  expect(shares.due.size).toBe(0);
});
