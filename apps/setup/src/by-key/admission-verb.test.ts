import type { License } from '@lic/core';
import { ed25519Scheme, parseLicense, signLicense } from '@lic/core';
import { expect, it } from 'vitest';
import { admissionVerb } from './admission-verb.ts';

const { privateKeyPem, publicKey } = await ed25519Scheme.generate();
const servers = [{ rank: 1, name: 'primary', address: 'tls://a:7411', key: publicKey }];
const nowMs = Date.UTC(2026, 5);
const past = '2026-02-01';
const future = '2026-12-01';

async function license(id: string, expiresAt: string, supersedes?: string[]): Promise<License> {
  const features = [{ name: 'cad', version: '1', count: 5, expiresAt }];
  const terms = { vendor: 'acme', licensee: 'Ex', servers, features, ...(supersedes && { supersedes }) };
  return parseLicense(await signLicense({ terms, privateKeyPem, id, issuedAt: '2026-01-01T00:00:00Z' }));
}

it('reloads an expired file, and the file of another sale', async () => {
  expect(admissionVerb([await license('a', past)], [await license('b', past, ['a'])], nowMs)).toBe('reload');
  expect(admissionVerb([await license('a', future)], [await license('b', future)], nowMs)).toBe('reload');
});

it.for([past, future])('drops no separate valid license for a file until %s', async (expiresAt) => {
  const inForce = [await license('a', expiresAt), await license('separate', future)];
  expect(admissionVerb(inForce, [await license('b', expiresAt, ['a'])], nowMs)).toBe('licenseAdd');
});
