import { expect, it } from 'vitest';
import { createVirtualWorld } from '../virtual/virtual-world.ts';
import { KeyedMutex } from './keyed-mutex.ts';
import { sleep } from './sleep.ts';

function setUp() {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('owner');
  const mutex = new KeyedMutex();
  /** Holds the key for a while, and resolves to the time at which it got the key. */
  const hold = (key: string, forMs: number): Promise<number> =>
    mutex.run(key, async () => {
      const startMs = world.nowMs;
      await sleep(runtime, forMs);
      return startMs;
    });
  return { world, runtime, mutex, hold };
}

it('runs the tasks of one key in the order of the calls, and those of other keys concurrently', async () => {
  const { world, hold } = setUp();
  const startsMs = Promise.all([hold('a', 30), hold('a', 10), hold('b', 5), hold('a', 1), hold('b', 5)]);
  await world.run();
  expect(await startsMs).toEqual([0, 30, 0, 40, 5]);
});

it('keeps a key locked for its second task after the first has ended', async () => {
  const { world, runtime, hold } = setUp();
  void hold('a', 10);
  void hold('a', 10);
  const startMs = sleep(runtime, 15).then(() => hold('a', 1));
  await world.run();
  expect(await startMs).toBe(20);
});

it("gives a task's failure to its caller only", async () => {
  const { mutex } = setUp();
  const error = new Error('failed');
  const results = await Promise.allSettled([
    mutex.run('a', () => Promise.reject(error)),
    mutex.run('a', () => {
      throw error;
    }),
    mutex.run('a', () => Promise.resolve('done')),
  ]);
  expect(results).toEqual([
    { status: 'rejected', reason: error },
    { status: 'rejected', reason: error },
    { status: 'fulfilled', value: 'done' },
  ]);
});
