import { expect, it } from 'vitest';
import { ed25519Scheme, rsaPssScheme } from '#crypto';
import { encodeBase64url } from '../crypto/base64.ts';
import { canonicalize } from '../json/canonicalize.ts';
import type { License } from './license.ts';
import { parseLicense } from './parse-license.ts';
import { sampleLicense, sampleVendor } from './sample-license.test.data.ts';
import { verifyLicense } from './sign-license.ts';
import { verifyLicenses } from './verify-license-set.ts';

const { publicKey, privateKeyPem } = sampleVendor;
const text = await sampleLicense();
const license = parseLicense(text);

/** The text of a license from a signing tool that checks nothing. */
async function signedUnchecked(changes: Partial<License>): Promise<string> {
  const { alg, keyId } = license.signature;
  const unsigned = { ...license, ...changes, signature: { alg, keyId } };
  const signature = await ed25519Scheme.sign(privateKeyPem, new TextEncoder().encode(canonicalize(unsigned)));
  return JSON.stringify({ ...unsigned, signature: { alg, keyId, value: encodeBase64url(signature) } });
}

const withSignature = (alg: string, bytes: number): string =>
  JSON.stringify({
    ...license,
    signature: { ...license.signature, alg, value: encodeBase64url(new Uint8Array(bytes)) },
  });

it('a license from another signing tool is accepted', async () => {
  expect(await verifyLicense(await signedUnchecked({ id: 'other' }), publicKey)).toMatchObject({ id: 'other' });
});

it.each<[string, Partial<License>]>([
  ['features[2].version', { features: [...license.features, license.features[0]!] }],
  ['servers[1].key', { servers: license.servers.slice(0, 2).map((one) => ({ ...one, key: license.servers[0]!.key })) }],
  ['hostId', { hostId: 'machine:1' }],
])('a valid signature does not excuse an invalid %s', async (path, changes) => {
  await expect(verifyLicense(await signedUnchecked(changes), publicKey)).rejects.toMatchObject({
    code: 'LICENSE_INVALID',
    details: { issues: [{ path }] },
  });
});

it.each([63, 65])('an Ed25519 signature of %d bytes is malformed', async (bytes) => {
  await expect(verifyLicense(withSignature('Ed25519', bytes), publicKey)).rejects.toMatchObject({
    code: 'LICENSE_INVALID',
    details: { issues: [{ path: 'signature.value' }] },
  });
});

it("the vendor's key decides the algorithm, even if the file and the given scheme agree on another", async () => {
  await expect(verifyLicense(withSignature('RSA-PSS', 256), publicKey, rsaPssScheme)).rejects.toThrow(
    'expected Ed25519, got RSA-PSS',
  );
});

it('verifying waits for each pause, so that a server can do other work', async () => {
  let isPaused = false;
  let wasResumed = false;
  const pause = async () => {
    expect(isPaused).toBe(false);
    isPaused = true;
    await new Promise(setImmediate);
    [isPaused, wasResumed] = [false, true];
  };
  expect((await verifyLicenses(text, publicKey, undefined, pause)).license).toEqual(license);
  expect({ isPaused, wasResumed }).toEqual({ isPaused: false, wasResumed: true });
});
