import { expect, it } from 'vitest';
import { usersSection } from './user-sections.ts';

it('does not rank the hours of cores against those of seats', () => {
  const rest = {
    version: '1',
    seats: 1,
    peak: 1,
    peakAt: null,
    fullMs: 0,
    denied: 0,
    grants: 1,
    hosts: 1,
    longestMs: 1,
  };
  const row = (feature: string, seatMs: number, user = '') => ({ ...rest, feature, seatMs, user });
  const usage = {
    features: [],
    pools: [row('cores', 9_000), row('cad', 10)],
    users: [row('cores', 900, 'ann'), row('cad', 8, 'bob')],
  };
  expect(usersSection(usage, 10).rows.map((cells) => cells.slice(0, 3).join(' '))).toEqual([
    'bob cad 80%',
    'ann cores 10%',
  ]);
});
