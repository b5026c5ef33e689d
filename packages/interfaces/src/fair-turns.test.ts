import { expect, it } from 'vitest';
import { FairTurns, type FairTurnsOptions, restLimits } from './fair-turns.ts';
import type { Runtime } from './runtime.ts';

const shares = { allMax: 8, perKeyMax: 3, crowdedPerKeyMax: 1 };

/** Timers fire at once, and move the clock by their delay. */
function setUp(options: FairTurnsOptions = shares) {
  const clock = { nowMs: 0 };
  const setTimer: Runtime['setTimer'] = (delayMs, callback) => {
    setImmediate(() => {
      clock.nowMs += delayMs;
      callback();
    });
    return { cancel() {} };
  };
  return { clock, turns: new FairTurns({ setTimer, monotonic: () => clock.nowMs }, options) };
}

it('each piece has its own turn, keys take turns, and a failure does not stop others', async () => {
  const { turns } = setUp();
  const done: string[] = [];
  const work = (key: string): void => {
    done.push(key);
    setImmediate(() => done.push('|'));
  };
  const failed = turns.run('a', () => Promise.reject(new Error('broken')));
  const others = ['a', 'a', 'a', 'b'].map((key) => turns.run(key, () => work(key)));
  await expect(failed).rejects.toThrow('broken');
  await Promise.all(others);
  expect(done.join('')).toBe('b|a|a|a');
});

it.each([undefined, 0.05])(
  'takes a share of the time (%s), with what callers do with the result',
  async (timeShare) => {
    const { clock, turns } = setUp(timeShare === undefined ? {} : { timeShare });
    await Promise.all(Array.from({ length: 500 }, () => turns.run('a', () => {}).then(() => clock.nowMs++)));
    expect(500 / clock.nowMs).toBeCloseTo(timeShare ?? restLimits.timeShare, 2);
  },
);

it('does not rest after a few short pieces, and for a limited time after a long one', async () => {
  const { clock, turns } = setUp();
  for (const workMs of [1, 1, 1, 60_000, 0]) await turns.run('a', () => (clock.nowMs += workMs));
  expect(clock.nowMs).toBe(60_003 + restLimits.restMsMax);
});

it('shares shrink once half of the places are taken, and come back afterwards', async () => {
  const { turns } = setUp();
  for (let round = 0; round < 2; round++) {
    const asked = [...'aaaabbcdefg'].map((key) => turns.admit(key, async () => key).catch(() => '-'));
    expect((await Promise.all(asked)).join('')).toBe('aaa-b-cdef-');
  }
});
