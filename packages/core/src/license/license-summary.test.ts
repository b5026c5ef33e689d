import { expect, it } from 'vitest';
import { summarizeLicenses } from './license-summary.ts';
import { parseLicense } from './parse-license.ts';
import { sampleLicense } from './sample-license.test.data.ts';

const license = parseLicense(await sampleLicense());
const { id, vendor, licensee, issuedAt } = license;

it('a license lasts from its first start to its last expiry, and a part of a suite does not count', () => {
  const compare = { name: 'compare', version: '12.0' };
  const features = [
    { name: 'studio', version: '1', count: 5, suite: [compare], startsAt: '2027-01-01', expiresAt: '2027-06-30' },
    { ...compare, count: 5, partOf: 'studio' },
    { name: 'merge', version: '1', count: 5, startsAt: '2027-02-01', expiresAt: '2027-12-31', graceDays: 5 },
  ];
  expect(summarizeLicenses([{ ...license, features }])).toMatchObject([
    { features: 2, startsAt: '2027-01-01T00:00:00.000Z', endsAt: '2028-01-01T00:00:00.000Z' },
  ]);
});

it('a summary has no dates for open ends, and names the license that supersedes it', () => {
  expect(summarizeLicenses([license, { ...license, id: 'renewal', supersedes: [id] }])).toStrictEqual([
    { id, vendor, licensee, issuedAt, features: 2, supersededBy: 'renewal' },
    { id: 'renewal', vendor, licensee, issuedAt, features: 2 },
  ]);
});
