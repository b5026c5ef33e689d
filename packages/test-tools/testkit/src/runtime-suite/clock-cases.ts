import { expect } from '../suite/expect.ts';
import { type RuntimeCaseContext, wait } from './runtime-world.ts';

/** Cases for the monotonic clock and the wall clock. */
export function clockCases({ cases: { describe, it }, capabilities, makeWorld }: RuntimeCaseContext): void {
  describe('clocks', () => {
    it('tell the time in milliseconds since 1970', 'Wall clock: milliseconds since 1970-01-01 UTC.', async () => {
      const { runtime } = await makeWorld();
      expect(runtime.now()).toBeGreaterThanOrEqual(Date.UTC(2024, 0, 1));
      expect(runtime.now()).toBeLessThanOrEqual(Date.UTC(2200, 0, 1));
    });

    it('never go back', 'Never runs backwards.', async () => {
      const world = await makeWorld();
      let latestMs = world.runtime.monotonic();
      for (let turn = 0; turn < 20; turn++) {
        for (let reading = 0; reading < 50; reading++) {
          const nowMs = world.runtime.monotonic();
          expect(nowMs).toBeGreaterThanOrEqual(latestMs);
          latestMs = nowMs;
        }
        await wait(world, turn % 3);
      }
    });

    if (!capabilities.canStepWall) return;

    it(
      'diverge when the wall clock is set: the monotonic clock and its timers are unaffected',
      'Monotonic clock: milliseconds since an arbitrary start, fractions allowed. Never runs backwards.',
      async () => {
        const world = await makeWorld();
        const startedAtMs = world.runtime.monotonic();
        for (const byMs of [-86_400_000, 172_800_000]) {
          const timer = wait(world, 50);
          world.stepWall?.(byMs);
          await timer;
        }
        expect(world.runtime.monotonic()).toBeGreaterThanOrEqual(startedAtMs + 100);
        expect(world.runtime.monotonic()).toBeLessThanOrEqual(startedAtMs + 3_600_000);
      },
    );
  });
}

export function randomCases({ cases: { describe, it }, makeWorld }: RuntimeCaseContext): void {
  const promise = '`byteCount` (0 – 65 536) random bytes';
  describe('random bytes', () => {
    it('are as many as asked, from none to 65 536', promise, async () => {
      const { runtime } = await makeWorld();
      for (const byteCount of [0, 1, 31, 65_536]) {
        const bytes = runtime.random(byteCount);
        expect(bytes instanceof Uint8Array).toBe(true);
        expect(bytes.length).toBe(byteCount);
      }
    });

    it('differ each time, and are evenly distributed', promise, async () => {
      const { runtime } = await makeWorld();
      const drawn = Array.from({ length: 100 }, () => runtime.random(16).join());
      expect(new Set(drawn).size).toBe(drawn.length);
      const counts = new Uint32Array(256);
      for (const byte of runtime.random(65_536)) counts[byte] = (counts[byte] ?? 0) + 1;
      // The mean is 256 and the standard deviation 16. Ten deviations do not happen by chance.
      expect(Math.min(...counts)).toBeGreaterThanOrEqual(96);
      expect(Math.max(...counts)).toBeLessThanOrEqual(416);
    });
  });
}
