import { expect, it } from 'vitest';
import { dayOf } from '../input/calendar.ts';
import { expiredFeature } from './cancellation.ts';

it("a cancellation's only feature has expired before the day of the order", () => {
  expect(expiredFeature(dayOf('2026-01-11')).expiresAt).toBe('2026-01-10');
});
