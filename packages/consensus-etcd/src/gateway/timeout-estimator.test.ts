import { expect, it } from 'vitest';
import { TimeoutEstimator } from './timeout-estimator.ts';

it('grows with slow or missing answers, shrinks again, and is longer for large requests', () => {
  const timeouts = new TimeoutEstimator(150);
  for (let count = 0; count < 20; count += 1) timeouts.took(5);
  expect(timeouts.for(0)).toBe(150);
  expect(timeouts.for(1_000_000)).toBe(250);
  // One timeout of a lost member changes the estimate little.
  timeouts.took(150);
  expect(timeouts.for(0)).toBeLessThan(200);
  for (let count = 0; count < 20; count += 1) timeouts.took(300);
  expect(timeouts.for(0)).toBeGreaterThan(300);
  for (let count = 0; count < 40; count += 1) timeouts.took(5);
  expect(timeouts.for(0)).toBe(150);
});
