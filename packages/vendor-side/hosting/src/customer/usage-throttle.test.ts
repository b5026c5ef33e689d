import { expect, it } from 'vitest';
import { type ThrottledRequest, throttleLimits, UsageThrottle } from './usage-throttle.ts';

const request: ThrottledRequest = { requester: 'loop', session: 'one', seq: 1, features: 1, holdsSeats: false };

it('limits a loop that invents names', () => {
  const throttle = new UsageThrottle(1);
  const { occasional, everybody } = throttleLimits.burstSeconds;
  const names = Array.from({ length: 200 }, (_, number) => `user ${number}`);
  const admittedAt = (nowMs: number) => names.filter((requester) => throttle.admits({ ...request, requester }, nowMs));
  expect(admittedAt(0)).toHaveLength(occasional + everybody);
  expect(admittedAt(1_000)).toHaveLength(2);
});

it("admits a holder's postponed requests without a budget, since its checkins wait behind them", () => {
  const throttle = new UsageThrottle(1);
  const { requests, afterMs } = throttleLimits.holder;
  while (throttle.admits({ ...request, session: 'other', features: 100 }, 0));
  const numbers = Array.from({ length: requests + 1 }, (_, at) => at + 1);
  const admittedAt = (nowMs: number) =>
    numbers.filter((seq) => throttle.admits({ ...request, seq, holdsSeats: true }, nowMs));
  expect(admittedAt(0)).toEqual([]);
  expect(admittedAt(afterMs - 1)).toEqual([]);
  expect(throttle.admits(request, afterMs)).toBe(false);
  expect(admittedAt(afterMs)).toEqual(numbers.slice(0, requests));
  expect(admittedAt(2 * afterMs)).toEqual(numbers);
});
