import { parseLicense } from '@lic/core';
import { expect, it } from 'vitest';
import { type Feature, licenseText } from '../../sessions/testing/licenses.ts';
import { compareTimelines } from './timeline-change.ts';

type Terms = Pick<Feature, 'count' | 'expiresAt'> & { readonly version?: string };

const filesWith = async (pools: readonly Terms[]) => [
  parseLicense(await licenseText({ features: pools.map((terms) => ({ name: 'cad', ...terms })) })),
];

async function timelinesOf(before: readonly Terms[], after: readonly Terms[]) {
  const files = { filesBefore: await filesWith(before), filesAfter: await filesWith(after) };
  const work = compareTimelines({ ...files, timeMs: Date.UTC(2026, 5, 15) });
  let step = work.next();
  while (step.done !== true) step = work.next();
  return step.value.timelines;
}

it.each([
  [{ count: 2 }, false],
  [{ count: 2, expiresAt: '2026-12-31' }, true],
])('says whether the change to %j has dates', async (terms, hasDates) => {
  expect(await timelinesOf([{ count: 1 }], [terms])).toMatchObject([{ feature: 'cad', hasDates }]);
});

it.each([
  [9, 4, ['12.0']],
  [1, 6, ['11.0']],
  [4, 4, ['11.0', '12.0']],
  [1, 9, []],
])('marks the versions that lose, if 5 seats of each become %i and %i', async (older, newer, losing) => {
  const pools = (...counts: number[]): Terms[] => counts.map((count, at) => ({ version: `${11 + at}.0`, count }));
  const timelines = await timelinesOf(pools(5, 5), pools(older, newer));
  expect(timelines.filter(({ isLoss }) => isLoss).map(({ version }) => version)).toEqual(losing);
});
