import { expect, it } from 'vitest';
import { ClockCheck } from './clock-check.ts';

it('keeps a wrong clock out of the time after the process was frozen during a comparison', () => {
  const minuteMs = 60_000;
  let monotonicMs = 0;
  let errorMs = 0;
  const check = new ClockCheck({ monotonic: () => monotonicMs, now: () => 1e12 + monotonicMs + errorMs });
  check.compareWith({ storeMs: 1e12, sentAtMs: 0, answeredAtMs: 0 });
  errorMs = 5 * minuteMs;
  monotonicMs = 10 * minuteMs;
  check.compareWith({ storeMs: 1e12 + monotonicMs, sentAtMs: 0, answeredAtMs: monotonicMs });
  expect(check.differenceMs).toBe(errorMs);
  expect(check.now()).toBe(1e12 + monotonicMs);
});
