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
  await world.run({ forMs: 900 });
  runtime.resume();
  await world.run({ forMs: 0 });
  expect(clock.now() - beforeMs).toBe(900);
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
