import { expect, it } from 'vitest';
import { limits } from './limits.ts';
import { LowPriorityScheduler } from './low-priority-scheduler.ts';
import { TestClock } from './test-clock.test.fixture.ts';

const { totalShare, pauseMsMax, httpShare, searchShare } = limits.lowPriority;
const allShares = Object.entries(limits.lowPriority).flatMap(([name, value]) =>
  name.endsWith('Share') && name !== 'totalShare' ? [value] : [],
);

/** Keeps a scheduler busy for each share, with tasks of 2 ms. Returns the part of the time that each has got. */
async function saturate(clock: TestClock, shares: readonly number[]): Promise<number[]> {
  const forMs = 4_000;
  const endMs = clock.nowMs + forMs;
  const workedMs = shares.map(async (share) => {
    const scheduler = new LowPriorityScheduler(clock, share);
    let tasks = 0;
    // What the caller does with the result counts as well.
    for (; clock.nowMs < endMs; tasks++) await scheduler.run('a', () => clock.nowMs++).then(() => clock.nowMs++);
    return 2 * tasks;
  });
  await clock.run();
  return (await Promise.all(workedMs)).map((ms) => ms / forMs);
}

it('runs each task in its own iteration, serves keys round-robin, and continues after a failure', async () => {
  const clock = new TestClock();
  const scheduler = new LowPriorityScheduler(clock, httpShare);
  const done: string[] = [];
  const work = (key: string): void => {
    done.push(key);
    clock.setTimer(0, () => done.push('|'));
  };
  const failed = scheduler.run('a', () => Promise.reject(new Error('broken')));
  for (const key of 'aaab') void scheduler.run(key, () => work(key));
  await Promise.all([expect(failed).rejects.toThrow('broken'), clock.run()]);
  expect(done.join('')).toBe('b|a|a|a|');
});

it.each([...new Set(allShares)])('gives one kind of work its whole share of %s when it runs alone', async (share) => {
  expect(await saturate(new TestClock(), [share])).toEqual([expect.closeTo(share, 2)]);
});

it('keeps all kinds of work together below the ceiling, in proportion to their shares', { tags: 'slow' }, async () => {
  const sum = (shares: readonly number[]): number => shares.reduce((all, share) => all + share);
  const clock = new TestClock();
  const got = await saturate(clock, allShares);
  expect(sum(allShares)).toBeGreaterThan(1);
  expect(sum(got)).toBeCloseTo(totalShare, 1);
  expect(got).toEqual(allShares.map((share) => expect.closeTo((share * totalShare) / sum(allShares), 2)));

  // Kinds of work that have ended don't count.
  await clock.run(pauseMsMax);
  const two = [httpShare, searchShare];
  expect(await saturate(clock, two)).toEqual(two.map((share) => expect.closeTo(share, 2)));
});

it('does not pause after a few short tasks, and pauses for a limited time after a long one', async () => {
  const clock = new TestClock();
  const scheduler = new LowPriorityScheduler(clock, httpShare);
  for (const workMs of [1, 1, 1, 60_000, 0]) void scheduler.run('a', () => (clock.nowMs += workMs));
  await clock.run();
  expect(clock.nowMs).toBe(60_003 + pauseMsMax);
});
