import { describe, expect, it } from 'vitest';
import { licenseLimits } from './license.ts';
import { licenseSetHash } from './license-set.ts';
import { sampleIdentities, sampleLicense, sampleTerms, sampleVendor } from './sample-license.test.data.ts';
import { licenseHash, signLicense } from './sign-license.ts';
import {
  checkSetSize,
  joinLicenses,
  licenseFilesMax,
  licenseFileText,
  splitLicenses,
  verifyLicenses,
  verifyLoggedLicenses,
} from './verify-license-set.ts';

const { publicKey, privateKeyPem } = sampleVendor;
const first = await sampleLicense();
const sign = (id: string, licensee: string) =>
  signLicense({ terms: sampleTerms({ licensee }), privateKeyPem, id, issuedAt: '2026-11-24T00:00:00Z' });
const second = await sign('second', 'A "licensee" with } and { and \\ in its name');

describe('a file of several licenses', () => {
  it('is split into consecutive licenses, whatever their strings contain', () => {
    expect(splitLicenses(`\n${first}${second}\n\n`)).toEqual([first.trim(), second.trim()]);
    expect(splitLicenses(joinLicenses([first, second, first]))).toEqual(
      [first, second, first].map((one) => one.trim()),
    );
  });

  it('is not split at a brace that follows an escaped quote', async () => {
    const text = await sign('third', 'Disks of 3.5" } Ltd');
    expect(splitLicenses(text + first)).toEqual([text.trim(), first.trim()]);
  });

  it('gives back each license as the file that the vendor sent', () => {
    expect(splitLicenses(first + second).map(licenseFileText)).toEqual([first, second]);
    expect(splitLicenses(first).map(licenseFileText)).toEqual([first]);
  });

  it('is refused if its last license is cut short', async () => {
    const text = first + second + first.slice(0, -10);
    await expect(verifyLicenses(text, publicKey)).rejects.toMatchObject({ code: 'LICENSE_INVALID' });
  });

  it('may have 32 licenses, and not one more', () => {
    const check = (count: number) => () => checkSetSize(Array.from({ length: count }, () => first));
    expect(check(licenseFilesMax)).not.toThrow();
    expect(check(licenseFilesMax + 1)).toThrow('Too many license files: 33');
  });

  it('with a single document yields it unchanged, even if it is invalid', () => {
    for (const text of [first, `${first}\n\n`, '', 'no license', '{"lic": 1', '}{'])
      expect(joinLicenses(splitLicenses(text))).toBe(text);
  });

  it('is verified as a set, whose hash does not depend on the order', async () => {
    const found = await verifyLicenses(joinLicenses([first, second]), publicKey);
    expect(found.licenses.map(({ id }) => id)).toEqual([JSON.parse(first).id, 'second']);
    expect(found.hash).toBe(licenseSetHash(found.licenses.map(licenseHash)));
    expect((await verifyLicenses(second + first, publicKey)).hash).toBe(found.hash);
    expect((await verifyLicenses(first, publicKey)).hash).toBe(licenseHash(JSON.parse(first)));
  });

  it('is refused for an unsigned license, trailing data, or too many licenses', async () => {
    const forged = second.replace('"count": 25', '"count": 26');
    expect(forged).not.toBe(second);
    await expect(verifyLicenses(first + forged, publicKey)).rejects.toMatchObject({ code: 'LICENSE_SIGNATURE' });
    await expect(verifyLicenses(`${first} and more`, publicKey)).rejects.toMatchObject({ code: 'LICENSE_INVALID' });
    await expect(verifyLicenses(first + first, publicKey)).rejects.toMatchObject({ code: 'LICENSE_SET' });
    const many = first.repeat(licenseFilesMax + 1);
    await expect(verifyLicenses(many, publicKey)).rejects.toMatchObject({ code: 'LICENSE_SET' });
  });

  it('is refused one byte above the size limit', async () => {
    const text = joinLicenses([first, second]);
    const padded = text + ' '.repeat(licenseLimits.textBytesMax - new TextEncoder().encode(text).length);
    expect((await verifyLicenses(padded, publicKey)).texts).toHaveLength(2);
    await expect(verifyLicenses(`${padded} `, publicKey)).rejects.toMatchObject({
      code: 'LICENSE_SET',
      message: expect.stringContaining('the limit is 1250000'),
    });
  });
});

it('a single license above the size limit is invalid, not a set that is too large', async () => {
  const padded = first + ' '.repeat(licenseLimits.textBytesMax);
  await expect(verifyLicenses(padded, publicKey)).rejects.toMatchObject({ code: 'LICENSE_INVALID' });
});

describe('licenses from the log', async () => {
  const retiredKey = sampleIdentities[0]!;
  const retired = await signLicense({
    terms: sampleTerms(),
    privateKeyPem: retiredKey.privateKeyPem,
    id: 'retired',
    issuedAt: '2026-11-24T00:00:00Z',
  });
  const altered = second.replace('"count": 25', '"count": 26');

  it('have no refusal while the vendor keys include all their signers', async () => {
    const keys = [publicKey, retiredKey.publicKey];
    const found = await verifyLoggedLicenses(first + retired, keys);
    expect(found).toStrictEqual(await verifyLicenses(first + retired, keys));
  });

  it('are read after a key was retired, with the refusal that loading them would get', async () => {
    for (const texts of [[retired], [retired, first], [first, retired]]) {
      const text = joinLicenses(texts);
      const { licenses, refusal } = await verifyLoggedLicenses(text, publicKey);
      expect(licenses).toEqual(texts.map((one) => JSON.parse(one)));
      expect(refusal).toMatchObject({ code: 'LICENSE_SIGNATURE', message: expect.stringContaining('license retired') });
      await expect(verifyLicenses(text, publicKey)).rejects.toEqual(refusal);
    }
  });

  it('are refused if one was altered after a current key signed it', async () => {
    for (const text of [altered, retired + altered])
      await expect(verifyLoggedLicenses(text, [sampleIdentities[1]!.publicKey, publicKey])).rejects.toMatchObject({
        code: 'LICENSE_SIGNATURE',
        message: expect.stringContaining('changed after it was signed'),
      });
  });

  it('are refused if one is malformed, or the vendor key is', async () => {
    const malformed = retired.replace('"count": 25', '"count": 0');
    await expect(verifyLoggedLicenses(malformed, publicKey)).rejects.toMatchObject({ code: 'LICENSE_INVALID' });
    await expect(verifyLoggedLicenses(retired, 'ed25519:AAAA')).rejects.toMatchObject({ code: 'KEY_INVALID' });
  });
});
