import { expect, it } from 'vitest';
import { LimitDraws } from './limit-draws.ts';
import type { QueuedCheckout } from './records.ts';

const entry = (serial: number, name: string, booking?: string, isBooking = false) =>
  ({ serial, feature: { name }, booking, isBooking }) as QueuedCheckout;

it('offers a booking to the first waiter of each feature, until none is left', () => {
  const draws = new LimitDraws();
  const entries = [entry(1, 'cad', 'job'), entry(2, 'cad', 'job'), entry(3, 'cam', 'job')];
  for (const one of entries) draws.add(one);
  const offers = entries.map((one) => {
    const offered = [...draws.keysToTry].flatMap((key) => draws.firstUnder(key).map(({ serial }) => serial));
    draws.delete(one);
    return offered;
  });
  expect(offers).toEqual([[1, 3], [2, 3], [3]]);
  draws.noteBooking('job');
  expect(draws.keysToTry.size).toBe(0);
});

it('tries a key again once a booking is made under it', () => {
  const draws = new LimitDraws();
  draws.add(entry(1, 'cad', 'job'));
  draws.keysToTry.clear();
  for (const key of ['job', 'other']) draws.noteBooking(key);
  expect([...draws.keysToTry]).toEqual(['job']);
});

it.each([entry(1, 'cad'), entry(1, 'cad', 'job', true)])('ignores a checkout that draws from no booking', (one) => {
  const draws = new LimitDraws();
  draws.add(one);
  expect(draws.keysToTry.size).toBe(0);
  expect(() => draws.delete(one)).not.toThrow();
});
