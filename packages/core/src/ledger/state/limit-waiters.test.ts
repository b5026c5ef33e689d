import { expect, it } from 'vitest';
import type { Counted } from '../../policy/policy-index.ts';
import { LimitWaiters } from './limit-waiters.ts';
import type { QueuedCheckout } from './records.ts';

const [perUser, perHost] = [{}, {}] as [Counted['counted'], Counted['counted']];
const ann: Counted = { counted: perUser, subject: 'ann' };
const bob: Counted = { counted: perUser, subject: 'bob' };
const lab: Counted = { counted: perHost, subject: 'lab' };

/** Waiters with these limits, numbered from 0. Each stands at its first limit. */
function waiting(...limits: readonly (readonly Counted[])[]) {
  const index = new LimitWaiters();
  const waiters = limits.map((_, serial) => ({ serial, limitAt: 0 }) as QueuedCheckout);
  for (const waiter of waiters) index.add(waiter, limits[waiter.serial]!);
  const takeAllDue = (): number[] => {
    const waiter = index.takeDue();
    return waiter === undefined ? [] : [waiter.serial, ...takeAllDue()];
  };
  return { index, waiters, takeAllDue, leave: (serial: number) => index.delete(waiters[serial]!) };
}

it('examines only the first waiter at each limit, once, and again when that limit has room', () => {
  const { index, takeAllDue } = waiting([ann], [bob], [ann], [ann, lab]);
  expect([index.size, takeAllDue()]).toEqual([4, [0, 1]]);
  for (const limit of [bob, bob, lab]) index.noteRoom(limit);
  expect(takeAllDue()).toEqual([1]);
});

it('examines the next waiter in order of arrival when the first one leaves, whichever lane it is in', () => {
  const { index, takeAllDue, leave } = waiting([ann], [ann, lab], [ann], [ann], [ann]);
  leave(0);
  expect(takeAllDue()).toEqual([1]);
  leave(1);
  expect(takeAllDue()).toEqual([2]);
  leave(3);
  leave(3);
  expect([index.size, takeAllDue()]).toEqual([2, []]);
  leave(2);
  expect(takeAllDue()).toEqual([4]);
  leave(4);
  expect([index.size, index.firstAt(ann)]).toEqual([0, undefined]);
});

it('keeps a later waiter with the same limits behind one that has moved to another limit', () => {
  const { index, waiters, takeAllDue } = waiting([ann, lab], [ann, lab], [ann]);
  index.move(waiters[0]!, () => Object.assign(waiters[0]!, { limitAt: 1 }));
  expect([index.firstAt(lab)?.serial, index.firstAt(ann)?.serial, takeAllDue()]).toEqual([0, 2, [0, 2]]);
});

it('reports a limit as eased once, and only if nobody stands at it', () => {
  const { index, leave } = waiting([ann, lab], [bob]);
  for (const limit of [ann, lab, { counted: {}, subject: 'ann' } as Counted]) index.noteRoom(limit);
  expect([index.takeEased(), index.takeEased()]).toEqual([[index.keyOf(lab)], []]);
  leave(1);
  expect(index.takeEased()).toEqual([index.keyOf(bob)]);
});

it('forgets all waiters and rules when it is cleared', () => {
  const { index, takeAllDue } = waiting([ann, lab]);
  index.noteRoom(lab);
  index.clear();
  expect([index.size, index.keyOf(ann), index.takeEased(), takeAllDue()]).toEqual([0, undefined, [], []]);
});
