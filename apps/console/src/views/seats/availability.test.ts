import { expect, it } from 'vitest';
import type { Pool } from '../../api/pools.ts';
import { availabilityOf, timeLeftOf } from './availability.ts';

const nowMs = Date.parse('2027-03-10T12:00Z');
const pool: Pool = { feature: 'compare', version: '1', count: 5, inUse: 2, free: 3, queued: 0 };

it.each<[Partial<Pool>, string, string]>([
  [{ expiresAt: '2027-03-12' }, '3 free', '1 day'],
  [{ expiresAt: '2027-03-11' }, '3 free', '12 h'],
  [{ expiresAt: '2027-03-10T12:00Z' }, 'Expired', 'Expired'],
  [{ expiresAt: '2027-03-10', inGrace: true, graceUntil: '2027-03-15' }, '3 free', '4 days of grace'],
  [{ startsAt: '2027-04-01', free: 0 }, 'Not started', 'Starts in 21 days'],
  [{ timeline: [{ count: 5, until: '2027-03-18' }, { count: 3 }] }, '3 free', '7 days, then 3 seats'],
  [{ timeline: [{ count: 5, until: '2027-03-18' }, { count: 9 }] }, '3 free', 'Permanent'],
  [
    { timeline: [{ count: 5, until: '2027-03-18' }, { count: 0, until: '2027-04-01' }, { count: 5 }] },
    '3 free',
    '7 days',
  ],
  [{ free: 0, overdraft: 2, overdrawn: 1 }, 'Overdraft only', 'Permanent'],
  [{ free: 0, overdraft: 2, overdrawn: 2 }, 'Full', 'Permanent'],
  [{ reserved: 2 }, '1 free', 'Permanent'],
  [{ reserved: 3 }, 'Reserved only', 'Permanent'],
  [{ free: 0, overdraft: 2, reserved: 2 }, 'Reserved only', 'Permanent'],
  [{ free: 0, metered: 'month' }, 'Used up', 'Permanent'],
  [{ count: 'uncounted', free: null }, 'No limit', 'Permanent'],
  [{ named: { seats: 4, changesLeft: 0, until: '2027-04-01' } }, '1 unassigned', 'Permanent'],
  [{ named: { seats: 5, changesLeft: 0, until: '2027-04-01' } }, 'Named users only', 'Permanent'],
])('a pool with %j: %s, %s', (change, now, left) => {
  expect(availabilityOf({ ...pool, ...change }, nowMs, { quorum: true, open: true }).text).toBe(now);
  expect(timeLeftOf({ ...pool, ...change }, nowMs).text).toBe(left);
});

it('promises no seat without a quorum', () => {
  expect(availabilityOf(pool, nowMs, { quorum: false, open: true }).text).toBe('No quorum');
  const waiting = { quorum: true, open: false };
  expect(availabilityOf(pool, nowMs, waiting).text).toBe('Not open yet');
  expect(availabilityOf({ ...pool, open: true }, nowMs, waiting).text).not.toBe('Not open yet');
});
