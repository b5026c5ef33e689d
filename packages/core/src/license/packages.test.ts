import { isLicError } from '@lic/interfaces';
import { describe, expect, it } from 'vitest';
import type { LicenseFeature } from './license.ts';
import { licenseLimits } from './license.ts';
import { featureNames, unpackFeatures } from './packages.ts';
import { parseTerms } from './parse-license.ts';
import { sampleTerms } from './sample-license.test.data.ts';

const compare = { name: 'compare', version: '12.0' };
const studio = { name: 'studio', version: '1.0', count: 5, suite: [compare] };
const units = { name: 'units', version: '1.0', count: 9, tokens: [{ ...compare, tokens: 3 }] };
const starter = { name: 'starter', version: '1.0', count: 2, package: [{ ...compare, seats: 3 }] };

/** `path problem` of all that is wrong. */
function wrong(...features: readonly object[]): readonly string[] {
  try {
    parseTerms({ ...sampleTerms(), features });
    return [];
  } catch (error) {
    if (!isLicError(error, 'LICENSE_INVALID')) throw error;
    const issues = error.details.issues as readonly { path: string; problem: string }[];
    return issues.map(({ path, problem }) => `${path} ${problem}`);
  }
}

describe('terms with packages, suites and tokens', () => {
  it('are accepted in valid combinations', () => {
    const row = { ...compare, count: 5, partOf: 'studio' };
    expect(wrong(studio, units, starter, { ...compare, count: 4 }, row)).toEqual([]);
  });

  it('are accepted with the most seats that may be, and with an uncounted package', () => {
    expect(wrong({ ...starter, package: [{ ...compare, seats: licenseLimits.countMax / 2 }] })).toEqual([]);
    expect(wrong({ ...starter, count: 'uncounted', package: [compare] })).toEqual([]);
  });

  it.each<[what: string, features: object[], expected: string]>([
    ['two of them at once', [{ ...studio, tokens: units.tokens }], 'features[0].tokens beside suite'],
    [
      'a feature twice',
      [{ ...studio, suite: [compare, { ...compare, version: '12' }] }],
      'features[0].suite[1].name the same feature and version twice',
    ],
    [
      'itself',
      [{ ...studio, suite: [{ name: 'studio', version: '2.0' }] }],
      'features[0].suite[0].name the suite itself',
    ],
    ['tokens cannot be uncounted', [{ ...units, count: 'uncounted' }], 'features[0].count tokens cannot be uncounted'],
    ['shared tokens', [{ ...units, sharedBy: ['user'] }], 'features[0].sharedBy tokens cannot be shared'],
    ['a number of endless seats', [{ ...starter, count: 'uncounted' }], 'features[0].package[0].seats a number of'],
    [
      'more seats than may be',
      [{ ...starter, count: 2, package: [{ ...compare, seats: licenseLimits.countMax }] }],
      'features[0].package[0].seats too many seats',
    ],
    [
      'seats that can not add up',
      [starter, { ...compare, count: 1, lingerSeconds: 9 }],
      `features[1].lingerSeconds seats of "compare" 12.0 by itself can't add up with those from starter`,
    ],
    [
      'a feature twice with other terms, in one issue',
      [
        { ...compare, count: 1 },
        { ...compare, count: 1, lingerSeconds: 9 },
      ],
      'features[1].version the same feature and version',
    ],
    ['a part of another suite', [studio, { ...compare, count: 5, partOf: 'office' }], 'features[1].partOf no suite'],
    [
      'a part that its suite does not list',
      [studio, { ...compare, version: '13', count: 5, partOf: 'studio' }],
      'features[1].partOf no suite',
    ],
    ['a part of no suite', [{ ...compare, count: 1, partOf: 'studio' }], 'features[0].partOf no suite that covers'],
    [
      'a part with another count',
      [studio, { ...compare, count: 4, partOf: 'studio' }],
      'features[1].count differs from the count',
    ],
    [
      'more said of a part',
      [studio, { ...compare, count: 5, partOf: 'studio', overdraft: 1 }],
      'features[1].overdraft this field belongs on the suite, whose seats the feature uses',
    ],
  ])('are refused for %s', (_, features, expected) => {
    expect(wrong(...features)).toEqual([expect.stringContaining(expected)]);
  });
});

it('packages expand to their features, and entries with partOf add nothing', () => {
  const row = { ...compare, count: 5, partOf: 'studio' };
  const features = [{ ...starter, overdraft: 1, reclaim: 'disconnect' }, studio, row] as LicenseFeature[];
  expect(unpackFeatures(features)).toEqual([
    { ...compare, count: 6, overdraft: 3, reclaim: 'disconnect', fromPackage: 'starter' },
    studio,
  ]);
  expect([...featureNames([...features, units] as LicenseFeature[])]).toEqual(['compare', 'studio', 'units']);
});

it('the features of an uncounted package are uncounted', () => {
  expect(unpackFeatures([{ ...starter, count: 'uncounted', package: [compare] }])).toEqual([
    { ...compare, count: 'uncounted', fromPackage: 'starter' },
  ]);
});
