import { describe, expect, it } from 'vitest';
import { ed25519Scheme } from '#crypto';
import { parseLicense } from '../license/parse-license.ts';
import { sampleTerms } from '../license/sample-license.test.data.ts';
import { signLicense } from '../license/sign-license.ts';
import {
  type BorrowTokenFields,
  borrowTimeMs,
  signBorrowToken,
  verifyBorrowToken,
  verifyPresentedToken,
  withoutLicenses,
} from './borrow-token.ts';

const keysOf = (seed: number) => ed25519Scheme.generate(new Uint8Array(32).fill(seed));
const [vendor, server, foreign] = await Promise.all([keysOf(1), keysOf(2), keysOf(3)]);
const terms = sampleTerms();
const license = await signLicense({
  terms: { ...terms, servers: [{ ...terms.servers[0]!, rank: 1, key: server.publicKey }] },
  privateKeyPem: vendor.privateKeyPem,
  id: 'license-1',
  issuedAt: '2026-01-01T00:00:00Z',
});
const fields: BorrowTokenFields = {
  borrow: 'b'.repeat(22),
  feature: 'compare',
  version: '12.0',
  count: 1,
  user: 'ann',
  host: 'laptop',
  sinceMs: 1000,
  untilMs: 2000,
  vendorData: 'modules=3d',
  instance: 'triad-1',
  licenses: [license],
  server: server.publicKey,
};
const sign = (changes: Partial<BorrowTokenFields> = {}, by = server) =>
  signBorrowToken({ ...fields, ...changes }, by.privateKeyPem);
const active = { texts: [license], combined: parseLicense(license) };
const verify = (text: string, vendorPublicKey = vendor.publicKey, host = 'laptop') =>
  verifyBorrowToken(text, { vendorPublicKey, host });
const refuses = (text: string, code: string, ...rest: readonly string[]) =>
  expect(verify(text, ...rest)).rejects.toMatchObject({ code });

describe('a borrow token', () => {
  it('is verified from the key of the vendor alone', async () => {
    await expect(verify(await sign())).resolves.toMatchObject(fields);
  });

  it('is invalid if any character is changed', async () => {
    const text = await sign();
    for (const [from, to] of [
      ['"untilMs":2000', '"untilMs":9000'],
      ['"count":1', '"count":2'],
      ['"user":"ann"', '"user":"bob"'],
      ['modules=3d', 'modules=4d'],
    ] as const)
      await refuses(text.replace(from, to), 'BORROW_SIGNATURE');
    await refuses(text.replace('"host":"laptop"', '"host":"desktop"'), 'BORROW_SIGNATURE', vendor.publicKey, 'desktop');
  });

  it('is verified by servers that have loaded its license, after the vendor key is retired', async () => {
    await expect(verifyPresentedToken(await sign(), foreign.publicKey, active)).resolves.toMatchObject(fields);
    await expect(verifyPresentedToken(await sign({}, foreign), foreign.publicKey, active)).rejects.toMatchObject({
      code: 'BORROW_SIGNATURE',
    });
  });

  it('may be presented without its licenses, if they are the active ones', async () => {
    const vendorData = '"licenses":[]';
    const text = withoutLicenses(await sign({ vendorData }));
    expect(JSON.parse(text)).toMatchObject({ vendorData, licenses: [] });
    await expect(verifyPresentedToken(text, vendor.publicKey, active)).resolves.toMatchObject({
      ...fields,
      vendorData,
    });
    await refuses(text, 'BORROW_INVALID');
  });

  it.each([
    ['other licenses', () => sign({ licenses: [`${license} `] })],
    ['a signer that they do not list', () => sign({ server: foreign.publicKey }, foreign)],
  ])('is refused without its licenses, if it has %s', async (_, signed) => {
    await expect(verifyPresentedToken(withoutLicenses(await signed()), vendor.publicKey, active)).rejects.toMatchObject(
      {
        code: 'BORROW_SIGNATURE',
        message: expect.stringContaining('does not match the active licenses'),
      },
    );
  });

  it.each([
    ['laptop7', 'LAPTOP7'],
    ['Laptop7.local', 'laptop7'],
    ['laptop7.corp.example', 'Laptop7.fritz.box.'],
    ['Jörgs-Mac.local', 'JÖRGS-MAC'],
    ['7of9', '7of9.local'],
  ])('for %s is valid on %s', async (borrower, host) => {
    const text = await sign({ host: borrower });
    expect(await verifyBorrowToken(text, { vendorPublicKey: vendor.publicKey, host })).toMatchObject({
      host: borrower,
    });
  });

  it.each([
    ['laptop', 'x'],
    ['laptop7.local', 'laptop70.local'],
    ['laptop7', 'x.laptop7'],
    ['10.0.0.5', '10.0.0.6'],
    ['10.0.0.5', '10'],
    ['::ffff:10.0.0.5', '::ffff:10.0.0.6'],
    ['.a', '.b'],
    ['.a', ''],
  ])('for %s is refused on "%s"', async (borrower, host) =>
    refuses(await sign({ host: borrower }), 'BORROW_OTHER_HOST', vendor.publicKey, host),
  );

  it('is refused if signed by a server that no license of the vendor names', async () => {
    await refuses(await sign({ server: foreign.publicKey }, foreign), 'BORROW_SIGNATURE');
    await refuses(await sign({}, foreign), 'BORROW_SIGNATURE');
    await refuses(await sign(), 'LICENSE_SIGNATURE', foreign.publicKey);
    const forged = license.replace('"count": 25', '"count": 26');
    expect(forged).not.toBe(license);
    await refuses(await sign({ licenses: [forged] }), 'LICENSE_SIGNATURE');
  });

  it('that is malformed is refused', async () => {
    for (const text of ['', '{}', 'null', '[]', JSON.stringify({ ...fields, licBorrow: 2, signature: '' })])
      await refuses(text, 'BORROW_INVALID');
    const text = await sign();
    await refuses(text.replace('{', '{"more":1,'), 'BORROW_INVALID');
  });
});

describe('the time of a borrow', () => {
  it('never runs back, whatever is done to the wall clock', () => {
    expect(borrowTimeMs({ wallMs: 500, markMs: 100, elapsedMs: 10 })).toBe(500);
    expect(borrowTimeMs({ wallMs: 50, markMs: 100, elapsedMs: 10 })).toBe(110);
    expect(borrowTimeMs({ wallMs: 50, markMs: 100, elapsedMs: -10 })).toBe(100);
  });
});
