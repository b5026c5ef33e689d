import { expect, it } from 'vitest';
import { finishesMove, planArrival } from './plan-arrival.ts';

const emptyFirst = { rank: 1, hasHostedBackup: false, hasLedger: false, hasGivenBackup: false };

it.each([
  [{}, 'missing'],
  [{ hasGivenBackup: true }, 'givenBackup'],
  [{ hasGivenBackup: true, hasLedger: true }, 'dataDirectory'],
  [{ hasGivenBackup: true, hasLedger: true, hasHostedBackup: true }, 'hostedBackup'],
  [{ rank: 2 }, 'firstServer'],
  [{ rank: 3, hasGivenBackup: true }, 'firstServer'],
])('finds the data of a machine with %j: %s', (facts, source) => {
  expect(planArrival({ ...emptyFirst, ...facts })).toBe(source);
});

it('leaves a new machine, and a rank 1 whose triad has data, to the replacement of servers', () => {
  expect([0, 1, 2].filter((rank) => finishesMove({ rank, haveOthersData: false }))).toEqual([1, 2]);
  expect([0, 1, 2].filter((rank) => finishesMove({ rank, haveOthersData: true }))).toEqual([2]);
});
