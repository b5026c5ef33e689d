import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import { WakeTimer } from './wake-timer.ts';

function setUp() {
  const world = createVirtualWorld({ seed: 'wake timer' });
  const runtime = world.runtime('a');
  const wokenAt: number[] = [];
  const timer = new WakeTimer(runtime, () => wokenAt.push(world.nowMs));
  const stallUntil = async (untilMs: number): Promise<void> => {
    runtime.pause();
    await world.run({ untilMs });
    runtime.resume();
    await world.run({ forMs: 0 });
  };
  return { world, timer, wokenAt, stallUntil };
}

it.each([
  [[100], 100],
  [[100, 300], 100],
  [[300, 100], 100],
  [[Number.POSITIVE_INFINITY], 60_000],
])('wakes once for the deadlines %j: at %i ms', async (deadlines, atMs) => {
  const { world, timer, wokenAt } = setUp();
  for (const deadline of deadlines) timer.set(deadline);
  await world.run();
  expect(wokenAt).toEqual([atMs]);
});

it('does not wake after stop', async () => {
  const { world, timer, wokenAt } = setUp();
  timer.set(100);
  timer.stop();
  await world.run();
  expect(wokenAt).toEqual([]);
});

it('leaves 10 ms for reading messages each time that it is more than 50 ms late', async () => {
  const { world, timer, wokenAt, stallUntil } = setUp();
  for (const [deadline, lateMs] of [
    [1_000, 51],
    [2_000, 500],
    [3_000, 50],
  ] as const) {
    timer.set(deadline);
    await stallUntil(deadline + lateMs);
    await world.run();
  }
  expect(wokenAt).toEqual([1_061, 2_510, 3_050]);
});

it('wakes a process that is late again after those 10 ms', async () => {
  const { timer, wokenAt, stallUntil } = setUp();
  timer.set(100);
  await stallUntil(200);
  await stallUntil(300);
  expect(wokenAt).toEqual([300]);
});
