import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import { ActiveClock } from './active-clock.ts';

const marginMs = 1_000;

it('follows monotonic time while the process runs', async () => {
  const world = createVirtualWorld({ seed: 1 });
  const clock = new ActiveClock(world.runtime('server'), marginMs);
  clock.start();
  const beganMs = clock.now();
  await world.run({ forMs: 5_000 });
  expect(clock.now() - beganMs).toBe(5_000);
  clock.stop();
});

it('excludes a stall longer than the margin, whoever reads first after it', async () => {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('server');
  const clock = new ActiveClock(runtime, marginMs);
  clock.start();
  await world.run({ forMs: 5_000 });
  const beforeMs = clock.now();
  let firstReadMs = -1;
  runtime.setTimer(1, () => {
    firstReadMs = clock.now();
  });
  runtime.pause();
  await world.run({ forMs: 30_000 });
  runtime.resume();
  await world.run({ forMs: 1 });
  // It counts at most one polling interval of the stall.
  expect(firstReadMs - beforeMs).toBeLessThanOrEqual(251);
  await world.run({ forMs: 2_000 });
  expect(clock.now() - beforeMs).toBeLessThanOrEqual(2_251);
  expect(clock.now() - beforeMs).toBeGreaterThanOrEqual(2_000);
});

it('counts a stall within the margin as silence, since the margin covers it', async () => {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('server');
  const clock = new ActiveClock(runtime, marginMs);
  clock.start();
  const beforeMs = clock.now();
  runtime.pause();
  await world.run({ forMs: marginMs });
  runtime.resume();
  await world.run({ forMs: 0 });
  expect(clock.now() - beforeMs).toBe(marginMs);
});

it('pauses while clients are backlogged, with a one-minute budget that refills at a tenth of real time', async () => {
  const world = createVirtualWorld({ seed: 1 });
  let isOverloaded = true;
  const clock = new ActiveClock(world.runtime('server'), marginMs, () => isOverloaded);
  clock.start();
  const passed = async (forMs: number): Promise<number> => {
    const beforeMs = clock.now();
    await world.run({ forMs });
    return Math.round(clock.now() - beforeMs);
  };
  expect(await passed(50_000)).toBe(0);
  expect(await passed(50_000)).toBe(40_000);
  isOverloaded = false;
  expect(await passed(100_000)).toBe(100_000);
  isOverloaded = true;
  expect(await passed(50_000)).toBe(40_000);
  clock.stop();
});

/** A clock that checks every 250 ms. Its process has run for a second, and has then stalled for each of these times. */
async function afterStalls(stallsMs: readonly number[], pollMs?: number) {
  const world = createVirtualWorld({ seed: 1 });
  await world.run({ forMs: 500 });
  const runtime = world.runtime('server');
  const clock = new ActiveClock(runtime, marginMs, undefined, pollMs);
  clock.start();
  const pass = (forMs: number) => world.run({ forMs });
  await pass(1_000);
  for (const stallMs of stallsMs) {
    runtime.pause();
    await pass(stallMs);
    runtime.resume();
    await pass(1_000);
  }
  return { runtime, clock, pass };
}

it('does not take the pause between two rare checks for a stall', async () => {
  const { clock, pass } = await afterStalls([], 2_500);
  const beforeMs = clock.now();
  await pass(10_000);
  expect(clock.now() - beforeMs).toBe(10_000);
});

it('notices short stalls however long the margin is', async () => {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('server');
  const clock = new ActiveClock(runtime, 60_000);
  clock.start();
  runtime.pause();
  await world.run({ forMs: 600 });
  expect(clock.runningMs({ startedMs: 0, endedMs: 600 })).toBe(50);
});

it.each([
  [0, 1_000, 1_000],
  [500, 1_300, 550],
  [1_100, 1_500, 0],
  [1_500, 2_000, 400],
  [2_000, 2_600, 600],
  [0, 4_400, 3_100],
])('leaves short stalls out of the running time from %i to %i ms', async (startedMs, endedMs, runningMs) => {
  // The first 50 ms of each stall count as running.
  const { clock } = await afterStalls([600, 800]);
  expect(clock.runningMs({ startedMs, endedMs })).toBe(runningMs);
});

it('leaves a stall out of the running time before the next check has noticed it', async () => {
  const { runtime, clock, pass } = await afterStalls([]);
  runtime.pause();
  await pass(300);
  expect(clock.runningMs({ startedMs: 0, endedMs: 1_300 })).toBe(1_300);
  await pass(1);
  expect(clock.runningMs({ startedMs: 0, endedMs: 1_301 })).toBe(1_050);
});

it('reports by how much the recent checks were late, and remembers only the newest', async () => {
  const { clock } = await afterStalls([600, 290, 800]);
  expect(clock.stallsMs(Infinity)).toEqual([350, 550]);
  expect(clock.stallsMs(1_500)).toEqual([550]);
  const many = await afterStalls([800, ...Array.from({ length: 128 }, () => 600)]);
  expect(many.clock.stallsMs(Infinity)).toEqual(Array.from({ length: 128 }, () => 350));
});
