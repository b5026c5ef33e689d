import { silentLogger } from '@lic/interfaces';
import { dayMs } from '@lic/runtime/internal/durations';
import { createVirtualWorld } from '@lic/testkit';
import { AnswerDelay } from '@lic/testkit/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { delayedStorage } from '../storage/testing/delayed-storage.ts';
import { ProcessClock } from './process-clock.ts';

const minuteMs = 60_000;
const yearMs = 365 * 24 * 60 * minuteMs;

async function setUp() {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('process');
  const storage = delayedStorage(runtime, new AnswerDelay(world, onTestFinished));
  const open = () => ProcessClock.open(storage, { runtime, logger: silentLogger });
  return { world, runtime, storage, open, clock: await open(), startMs: runtime.now() };
}

describe('ProcessClock', () => {
  it('applies a leap only after ten steady minutes', async () => {
    const { world, runtime, clock, startMs } = await setUp();
    runtime.stepWall(35 * dayMs);
    await world.run({ forMs: 9 * minuteMs });
    expect(clock.runtime.now()).toBe(startMs + 9 * minuteMs);
    expect(clock.pendingLeapMs).toBe(35 * dayMs);
    await world.run({ forMs: 2 * minuteMs });
    expect(clock.runtime.now()).toBe(runtime.now());
  });

  it('finds a leap across a restart, and remembers that it was accepted', async () => {
    const { world, runtime, clock, open, startMs } = await setUp();
    await clock.close();
    runtime.stepWall(yearMs);
    const restarted = await open();
    await world.run({ forMs: 60 * minuteMs });
    expect(restarted.runtime.now()).toBe(startMs + 60 * minuteMs);
    await restarted.accept();
    expect((await open()).runtime.now()).toBe(runtime.now());
  });

  it.for([
    { downDays: 1, passedDays: 1 },
    { downDays: 35, passedDays: 35 },
    { downDays: 36, passedDays: 0 },
    { downDays: -1, passedDays: 0 },
  ])('moves $passedDays days on at a start after $downDays days', async ({ downDays, passedDays }) => {
    const { runtime, clock, open, startMs } = await setUp();
    await clock.close();
    runtime.stepWall(downDays * dayMs);
    expect((await open()).runtime.now()).toBe(startMs + passedDays * dayMs);
  });

  it.for([
    { minutes: 9, aheadMs: 0 },
    { minutes: 10, aheadMs: dayMs },
  ])('is $aheadMs ms ahead if the clock of its start returns after $minutes minutes', async ({ minutes, aheadMs }) => {
    const { world, runtime, clock, open } = await setUp();
    await clock.close();
    runtime.stepWall(dayMs);
    const restarted = await open();
    await world.run({ forMs: minutes * minuteMs });
    expect(restarted.gaps().map(({ step }) => step)).toEqual([aheadMs === 0 ? 'start' : undefined]);
    runtime.stepWall(-dayMs);
    expect(restarted.runtime.now()).toBe(runtime.now() + aheadMs);
    await restarted.close();
  });

  it('remembers its downtime for the customers that sleep', async () => {
    const { world, runtime, clock, open, startMs } = await setUp();
    await clock.close();
    runtime.stepWall(dayMs);
    const restarted = await open();
    expect(restarted.gaps()).toEqual([{ fromMs: startMs, toMs: startMs + dayMs, step: 'start' }]);
    await world.run({ forMs: 11 * minuteMs });
    await restarted.close();
    expect((await open()).gaps()).toEqual([{ fromMs: startMs, toMs: startMs + dayMs }]);
  });

  it('keeps its mark fresh without a graceful stop', async () => {
    const { world, open } = await setUp();
    await world.run({ forMs: 180 * minuteMs });
    expect((await open()).pendingLeapMs).toBeNull();
  });

  it('runs back only when an operator resets it', async () => {
    const { runtime, clock, open, startMs } = await setUp();
    runtime.stepWall(-yearMs);
    expect(clock.runtime.now()).toBe(startMs);
    await clock.reset();
    expect((await open()).runtime.now()).toBe(startMs - yearMs);
  });

  it("takes the machine's clock if the mark is damaged", async () => {
    const { runtime, storage, open } = await setUp();
    await storage.write('time', new Uint8Array([0, 1]));
    runtime.stepWall(yearMs);
    expect((await open()).runtime.now()).toBe(runtime.now());
  });
});
