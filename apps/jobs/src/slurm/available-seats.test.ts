import { expect, it } from 'vitest';
import { availableSeats, sourcesOf } from './available-seats.ts';

const pool = { feature: 'cad', version: '1', count: 10, inUse: 3, free: 7, queued: 0 };
const cad = { name: 'cad', version: '1' };
const units = { ...pool, feature: 'units', tokens: [{ ...cad, tokens: 3 }] };

it('counts the free seats of all versions, suites and tokens', () => {
  const pools = [pool, { ...pool, feature: 'office', suite: [cad] }, units, { ...pool, feature: 'viewer', free: null }];
  const free = (feature: string) => availableSeats(feature, sourcesOf({ feature }, pools)).free;
  expect(['cad', 'viewer', 'gone'].map(free)).toEqual([16, Infinity, 0]);
});

it('leaves out lower versions, named seats and metered units', () => {
  const newer = { ...pool, version: '10' };
  const named = { ...newer, named: { seats: 0, changesLeft: 0, until: '' } };
  const pools = [pool, units, newer, named, { ...newer, metered: 'day' as const }];
  expect(sourcesOf({ feature: 'cad', version: '2' }, pools)).toEqual([{ pool: newer, price: 1 }]);
});

it("subtracts the seats reserved for others, and counts a client's own once for all versions", () => {
  const sources = sourcesOf({ feature: 'cad' }, [
    { ...pool, reserved: 2 },
    { ...pool, version: '2', reserved: 9 },
  ]);
  const free = (reserved: number) => availableSeats('cad', sources, new Map([['cad', { reserved }]])).free;
  expect([0, 3, 11].map(free)).toEqual([5, 8, 14]);
});

it('applies the limits of the feature and of its tokens', () => {
  const rules = new Map([
    ['cad', { reserved: 0, allowed: 2, max: 2 }],
    ['units', { reserved: 0, allowed: 5, max: 9 }],
  ]);
  expect(availableSeats('cad', sourcesOf({ feature: 'cad' }, [units]), rules)).toEqual({ free: 2, allowed: 1, max: 2 });
});
