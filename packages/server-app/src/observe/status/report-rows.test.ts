import type { LicenseFeature, PoolView } from '@lic/core';
import { describePool } from '@lic/protocol/internal/api';
import { expect, it } from 'vitest';
import { poolInReport } from './report-rows.ts';

const nowMs = Date.UTC(2027, 0, 5);

/** The row of a pool. The view is that of a ledger in which all periods add up to `count`. */
function rowOf(count: number, expiresAtMs: number | null, entries: readonly Partial<LicenseFeature>[], atMs = nowMs) {
  const view: PoolView = { feature: 'cad', version: '1', count, inUse: 0, free: count, queued: 0, expiresAtMs };
  return poolInReport(
    view,
    { features: entries.map((one) => ({ name: 'cad', version: '1', count: 10, ...one })) },
    atMs,
  );
}

it('has the timeline of an add-on beside a permanent license, which stays the same until it changes', () => {
  const entries = [{ count: 20 }, { expiresAt: '2027-01-10' }];
  const row = rowOf(30, null, entries);
  expect(row.timeline).toEqual([{ count: 30, until: '2027-01-11T00:00:00.000Z' }, { count: 20 }]);
  expect(describePool(row, nowMs)).toBe('30 seats until 2027-01-10, then 20 permanently');
  expect(rowOf(30, null, entries, nowMs + 1_000)).toEqual(row);
});

it('has no timeline for a single period, which the expiry describes', () => {
  const row = rowOf(10, Date.UTC(2027, 0, 11), [{ expiresAt: '2027-01-10' }]);
  expect(row.timeline).toBeUndefined();
  expect(describePool(row, nowMs)).toBe('10 seats until 2027-01-10');
});

it('has the count of the next period during a gap, and not the sum of all periods', () => {
  const row = rowOf(15, null, [{ expiresAt: '2026-12-31' }, { count: 5, startsAt: '2027-02-01' }]);
  expect(row).toMatchObject({ count: 5, free: 0, startsAt: '2027-02-01T00:00:00.000Z' });
  expect(describePool(row, nowMs)).toBe('no seats until 2027-01-31, then 5 permanently');
});

it('is described from its dates if its row has no timeline', () => {
  const dates = { startsAt: '2027-02-01', expiresAt: '2027-03-01', graceUntil: '2027-03-03' };
  expect(describePool({ ...rowOf(10, null, [{}]), ...dates }, nowMs)).toBe(
    'no seats until 2027-01-31, then 10 until 2027-02-28, then 10 in grace until 2027-03-02',
  );
});
