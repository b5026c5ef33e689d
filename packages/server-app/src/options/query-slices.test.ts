import { runtime } from '@lic/runtime';
import { expect, it } from 'vitest';
import { inQuerySlices } from './query-slices.ts';

it('continues only one of many queries in each iteration of the event loop', async () => {
  let iteration = 0;
  let timer = runtime.setTimer(0, function count() {
    iteration++;
    timer = runtime.setTimer(0, count);
  });
  const continuedIn: number[] = [];
  function* work(): Generator<void, void> {
    yield;
    continuedIn.push(iteration);
  }
  await Promise.all(Array.from({ length: 20 }, () => inQuerySlices({ runtime, adminHooks: {} }, work(), 0)));
  timer.cancel();
  expect(new Set(continuedIn).size).toBe(20);
});
