import { expect, it } from 'vitest';
import { needOf, type PoolUse } from './need.ts';

const pool: PoolUse = { feature: 'compare', version: '1', seats: 5, peak: 3, denied: 0, periods: [{ fullMs: 0 }] };
const full = { peak: 5, periods: [{ fullMs: 0 }, { fullMs: 1 }] };

it.each<[Partial<PoolUse>, number, string, string]>([
  [{}, 0, 'had 2 seats to spare', 'At most 3 seats were in use, of 5.'],
  [{ seats: null }, 0, 'has no limit', 'At most 3 seats were in use at one time.'],
  [full, 0, 'had just enough seats', 'It was full on 1 of 2 days.'],
  [{ ...full, denied: 1 }, 0, 'was short of seats', '1 checkout was denied'],
  [full, 600_000, 'was short of seats', 'The longest wait in the queue was 10 min.'],
  [{ denied: 2 }, 0, 'was short of seats', 'of 5. 2 checkouts were denied'],
])('a pool with %j and a wait of %i ms %s', (change, waitMs, title, text) => {
  expect(needOf({ ...pool, ...change }, 'day', waitMs)).toMatchObject({
    title: `compare 1 ${title}`,
    text: expect.stringContaining(text),
  });
});
