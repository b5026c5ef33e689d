import type { Holding } from '@lic/core/internal/ledger';
import { expect, it } from 'vitest';
import { decideEarlyReclaim } from './early-reclaim-rules.ts';

/** Pool 2 has only its last spare, and pool 3 has no budget left. */
const budgets: Parameters<typeof decideEarlyReclaim>[2] = {
  allows: (pool, _expense, { isNeeded }) => pool === 1 || (pool === 2 && isNeeded),
};
const inPool = (pool: number, poolSeats = 10, seats = 1) => ({ taken: { seats, pool, poolSeats } });
const entry = (holdMs: number, fields: Partial<Holding> = {}): Holding => ({
  leaseMs: 60_000,
  holdMs,
  isBooking: false,
  awaitsLease: false,
  isInTheWay: true,
  ...fields,
});
const grant = (holdMs: number, fields: Partial<Holding> = {}): Holding => entry(holdMs, { ...inPool(1), ...fields });
const aside = { isInTheWay: false };

it.each<[string, Holding[], number | undefined]>([
  ['a grant in the way', [grant(10)], 10],
  ['a queue entry in the way', [entry(10)], 10],
  ['all others together with it', [grant(10), grant(20, aside), entry(5, aside)], 20],
  ['nothing if nothing is in the way', [grant(10, aside)], undefined],
  ['a lease of five minutes', [grant(10, { leaseMs: 300_000 })], 10],
  ['no longer lease', [grant(10, { leaseMs: 300_001 })], undefined],
  ['no booking', [grant(10, { isBooking: true })], undefined],
  ['nothing that the license lets end only with its lease', [grant(10, { awaitsLease: true })], undefined],
  ['nothing with the hold of a protected holding', [grant(10), entry(10, { isBooking: true })], undefined],
  [
    'only what is shorter than each protected holding',
    [grant(10), grant(20, { awaitsLease: true }), grant(30), grant(40, { isBooking: true })],
    10,
  ],
  ['nothing of a pool without budget', [grant(10, inPool(3))], undefined],
  ['no other grant together with that', [grant(10), grant(10, { ...inPool(3), ...aside })], undefined],
  ['an uncounted grant without any budget', [grant(10, inPool(3, Infinity))], 10],
  ['with the last spare only what the request needs', [grant(10, inPool(2)), grant(11, inPool(2))], 10],
])('ends %s', (_, holdings, holdMs) => {
  expect(decideEarlyReclaim(holdings, 10, budgets)?.holdMs).toBe(holdMs);
});

it('charges each counted pool for the seats that end', () => {
  const holdings = [grant(10), grant(20, inPool(1, 10, 3)), grant(10, inPool(2, 50)), grant(10, inPool(4, Infinity))];
  const decision = decideEarlyReclaim([...holdings, entry(10), grant(30, { isBooking: true })], 10, budgets);
  expect(Object.fromEntries(decision?.expenses ?? [])).toEqual({
    1: {
      poolSeats: 10,
      freed: [
        { seats: 1, holdMs: 10 },
        { seats: 3, holdMs: 20 },
      ],
    },
    2: { poolSeats: 50, freed: [{ seats: 1, holdMs: 10 }] },
  });
});
