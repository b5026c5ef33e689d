import { describe, expect, it } from 'vitest';
import type { LicenseFeature } from './license.ts';
import { parseLicense } from './parse-license.ts';
import { sampleLicense, sampleVendor } from './sample-license.test.data.ts';
import { verifyLicense } from './sign-license.ts';
import { withFirstUse } from './standalone.ts';
import { featureEndMs } from './validity.ts';

const compare = { name: 'compare', version: '12.0', count: 1 };
const trial = { hostId: 'machine:1', features: [{ ...compare, days: 30, graceDays: 2 }] };

describe('a host id and trial days', () => {
  it('are signed into a license without servers', async () => {
    expect(await verifyLicense(await sampleLicense({ ...trial, servers: [] }), sampleVendor.publicKey)).toMatchObject(
      trial,
    );
  });

  it.each([
    ['without its host id', { hostId: undefined }],
    ['for another host', { hostId: 'machine:2' }],
    ['with more days', { features: [{ ...compare, days: 31, graceDays: 2 }] }],
  ])('are covered by the signature: a copy %s is refused', async (_, changes) => {
    const text = JSON.stringify({ ...parseLicense(await sampleLicense({ ...trial, servers: [] })), ...changes });
    await expect(verifyLicense(text, sampleVendor.publicKey)).rejects.toMatchObject({ code: 'LICENSE_SIGNATURE' });
  });

  it('are refused in a license with servers, which would ignore them', async () => {
    await expect(sampleLicense(trial)).rejects.toMatchObject({
      code: 'LICENSE_INVALID',
      details: { issues: [{ path: 'hostId' }, { path: 'features[0].days' }] },
    });
  });
});

it.each<[Partial<LicenseFeature>, string | undefined]>([
  [{ days: 30 }, '2027-01-31T09:00:00Z'],
  [{ days: 30, expiresAt: '2027-06-30' }, '2027-01-31T09:00:00Z'],
  [{ days: 30, expiresAt: '2027-01-10' }, '2027-01-11T00:00:00Z'],
  [{ expiresAt: '2027-06-30' }, '2027-07-01T00:00:00Z'],
  [{}, undefined],
])('a feature with %j that is first used on 1 January ends at %s', async (terms, end) => {
  const license = parseLicense(await sampleLicense({ servers: [], features: [{ ...compare, ...terms }] }));
  const { features } = withFirstUse(license, Date.parse('2027-01-01T09:00:00Z'));
  expect(features.map(featureEndMs)).toEqual([end === undefined ? Infinity : Date.parse(end)]);
});
