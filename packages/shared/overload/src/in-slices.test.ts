import { expect, it } from 'vitest';
import { inSlices } from './in-slices.ts';
import { limits } from './limits.ts';

const sliceMs = limits.lowPriority.sliceMsMax;

/** Time advances only by the work's own steps, and the test fires the timers. */
function scriptedRuntime() {
  let nowMs = 0;
  const timers: (() => void)[] = [];
  return {
    timers,
    pass: (ms: number) => {
      nowMs += ms;
    },
    monotonic: () => nowMs,
    setTimer: (delayMs: number, callback: () => void) => {
      expect(delayMs).toBe(0);
      timers.push(callback);
      return { cancel: () => {} };
    },
  };
}

it('runs as many steps as fit into a slice, then yields', async () => {
  const runtime = scriptedRuntime();
  let steps = 0;
  function* work() {
    for (; steps < 12; steps++) {
      runtime.pass(sliceMs / 4);
      yield;
    }
    return 'done';
  }
  const result = inSlices(runtime, work());
  const seen: number[] = [];
  while (runtime.timers.length > 0) {
    seen.push(steps);
    runtime.timers.shift()!();
    await Promise.resolve();
    await Promise.resolve();
  }
  expect(await result).toBe('done');
  // The step that a slice ends with is counted once the next one begins.
  expect(seen).toEqual([3, 7, 11]);
});

it('yields after a step that is longer than a slice', async () => {
  const runtime = scriptedRuntime();
  function* work() {
    runtime.pass(10 * sliceMs);
    yield;
    return 1;
  }
  const result = inSlices(runtime, work());
  expect(runtime.timers).toHaveLength(1);
  runtime.timers[0]!();
  expect(await result).toBe(1);
});

it('propagates errors of the work', async () => {
  function* work() {
    yield;
    throw new Error('broken');
  }
  await expect(inSlices(scriptedRuntime(), work())).rejects.toThrow('broken');
});
