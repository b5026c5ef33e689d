import { silentLogger } from '@lic/interfaces';
import { dayMs } from '@lic/interfaces/internal';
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
    runtime.stepWall(yearMs);
    await world.run({ forMs: 9 * minuteMs });
    expect(clock.runtime.now()).toBe(startMs + 9 * minuteMs);
    expect(clock.pendingLeapMs).toBe(yearMs);
    await world.run({ forMs: 2 * minuteMs });
    expect(clock.runtime.now()).toBe(runtime.now());
  });

  it('finds a leap across a restart, and remembers that it was accepted', async () => {
    const { runtime, clock, open, startMs } = await setUp();
    await clock.close();
    runtime.stepWall(yearMs);
    const restarted = await open();
    expect(restarted.runtime.now()).toBe(startMs);
    await restarted.accept();
    expect((await open()).runtime.now()).toBe(startMs + yearMs);
  });

  it.for([
    { ageDays: 1, passedDays: 1 },
    { ageDays: 31, passedDays: 31 },
    { ageDays: 32, passedDays: 0 },
    { ageDays: -1, passedDays: 0 },
  ])('moves $passedDays days on when a backup of $ageDays days is restored', async ({ ageDays, passedDays }) => {
    const { runtime, storage, clock, startMs } = await setUp();
    await clock.close();
    runtime.stepWall(ageDays * dayMs);
    const restored = { ...storage, lossNoticedAtMs: runtime.now() };
    const start = () => ProcessClock.open(restored, { runtime, logger: silentLogger });
    expect((await start()).runtime.now()).toBe(startMs + passedDays * dayMs);

    // The restore explains no later step.
    runtime.stepWall(2 * dayMs);
    expect((await start()).runtime.now()).toBe(startMs + passedDays * dayMs);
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
