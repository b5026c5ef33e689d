import { expect } from '../suite/expect.ts';
import { type RuntimeCaseContext, wait } from './runtime-world.ts';

const timerPromise =
  'Calls `callback` once, not before `delayMs` milliseconds by Runtime.monotonic, and never within this call.';
const delayPromise = 'A delay above 2^31-1 ms counts as that, a negative one or NaN as 0.';

export function timerCases({ cases: { describe, it }, capabilities, makeWorld }: RuntimeCaseContext): void {
  describe('timers', () => {
    it('fire once, never early by the monotonic clock', timerPromise, async () => {
      const world = await makeWorld();
      const { runtime } = world;
      const early: string[] = [];
      const calls = Array.from({ length: 60 }, () => 0);
      const fired = calls.map(
        (_, at) =>
          new Promise<void>((resolve) => {
            const delayMs = at * 0.7;
            const startedAtMs = runtime.monotonic();
            runtime.setTimer(delayMs, () => {
              const elapsedMs = runtime.monotonic() - startedAtMs;
              if (elapsedMs < delayMs) early.push(`${elapsedMs} of ${delayMs} ms`);
              calls[at] = (calls[at] ?? 0) + 1;
              resolve();
            });
          }),
      );
      await world.run(Promise.all(fired));
      await wait(world, 20);
      expect(early).toEqual([]);
      expect(calls).toEqual(calls.map(() => 1));
    });

    it('never fire within the call that sets them', timerPromise, async () => {
      const world = await makeWorld();
      const seen: string[] = [];
      for (const delayMs of [0, -1, Number.NaN]) world.runtime.setTimer(delayMs, () => seen.push('fired'));
      seen.push('set');
      await wait(world, 5);
      expect(seen).toEqual(['set', 'fired', 'fired', 'fired']);
    });

    it(
      'of the same delay fire in the order in which they were set',
      'Timers with the same delay fire in the order in which they were set.',
      async () => {
        const world = await makeWorld();
        const seen: number[] = [];
        for (let number = 0; number < 100; number++) world.runtime.setTimer(10, () => seen.push(number));
        await wait(world, 30);
        expect(seen).toEqual(Array.from({ length: 100 }, (_, number) => number));
      },
    );

    it('take any delay that a caller may compute', delayPromise, async () => {
      const world = await makeWorld();
      const tooLong = [2 ** 31, 2 ** 40, Number.POSITIVE_INFINITY];
      let fired = 0;
      const timers = tooLong.map((delayMs) => world.runtime.setTimer(delayMs, () => fired++));
      await wait(world, 20);
      for (const timer of timers) timer.cancel();
      expect(fired).toBe(0);
    });

    it(
      'that were cancelled never fire, whenever and however often that was',
      'Cancels the timer, if it has not fired yet. Idempotent.',
      async () => {
        const world = await makeWorld();
        const { runtime } = world;
        const seen: string[] = [];
        const atOnce = runtime.setTimer(0, () => seen.push('cancelled at once'));
        atOnce.cancel();
        atOnce.cancel();
        const first = runtime.setTimer(5, () => {
          seen.push('first');
          first.cancel();
          // These timers are due at the same time.
          second.cancel();
        });
        const second = runtime.setTimer(5, () => seen.push('cancelled by its neighbour'));
        await wait(world, 20);
        first.cancel();
        expect(seen).toEqual(['first']);
      },
    );

    if (!capabilities.canKeepAlive) return;

    it(
      'keep the process alive while they are pending, unless told otherwise',
      'Whether the pending timer keeps the process alive. Default `true`.',
      async () => {
        const { runtime, timersKeepingAlive } = await makeWorld();
        const count = (): number => timersKeepingAlive?.() ?? 0;
        const before = count();
        const [one, other] = [{}, { keepAlive: true }].map((options) => runtime.setTimer(60_000, () => {}, options));
        const background = runtime.setTimer(60_000, () => {}, { keepAlive: false });
        expect(count() - before).toBe(2);
        one?.cancel();
        background.cancel();
        expect(count() - before).toBe(1);
        other?.cancel();
        expect(count() - before).toBe(0);
      },
    );
  });
}
