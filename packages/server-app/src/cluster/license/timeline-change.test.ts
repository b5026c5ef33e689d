import { parseLicense } from '@lic/core';
import { expect, it } from 'vitest';
import { type Feature, licenseText } from '../../sessions/testing/licenses.ts';
import { compareTimelines } from './timeline-change.ts';

const filesWith = async (terms: Pick<Feature, 'count' | 'expiresAt'>) => [
  parseLicense(await licenseText({ features: [{ name: 'cad', ...terms }] })),
];

it.each([
  [{ count: 2 }, false],
  [{ count: 2, expiresAt: '2026-12-31' }, true],
])('says whether the change to %j has dates', async (terms, hasDates) => {
  const files = { filesBefore: await filesWith({ count: 1 }), filesAfter: await filesWith(terms) };
  const work = compareTimelines({ ...files, timeMs: Date.UTC(2026, 5, 15) });
  let step = work.next();
  while (step.done !== true) step = work.next();
  expect(step.value.timelines).toMatchObject([{ feature: 'cad', hasDates }]);
});
