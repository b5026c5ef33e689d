import { readFileSync } from 'node:fs';
import { ed25519Scheme } from '@lic/core';
import { LicError } from '@lic/interfaces';
import type { WelcomeMessage } from '@lic/protocol';
import { expect, it, onTestFinished, vi } from 'vitest';
import { checkCertificate, vendorTrust } from './trust.ts';

interface Vector {
  readonly name: string;
  readonly vendorKey: string;
  readonly nonce: string;
  readonly isTrusted: boolean;
  readonly welcome: WelcomeMessage;
}

const file = new URL('../../../protocol/conversations/welcomes.json', import.meta.url);
const vectors = JSON.parse(readFileSync(file, 'utf8')) as readonly Vector[];

it.each(vectors)('a welcome $name: trusted $isTrusted', async ({ vendorKey, nonce, isTrusted, welcome }) => {
  const checked = vendorTrust(vendorKey).check(welcome, welcome, nonce);
  if (isTrusted) await checked;
  else
    await expect(checked).rejects.toMatchObject({
      code: 'SERVER_NOT_TRUSTED',
      message: expect.not.stringContaining('..') as string,
    });
});

it.each(['welcome', 'license'])(
  "neither trusts nor blames a server whose %s the platform can't verify",
  async (what) => {
    const { vendorKey, nonce, welcome } = vectors.find(({ isTrusted }) => isTrusted)!;
    const verify = vi
      .spyOn(ed25519Scheme, 'verify')
      .mockRejectedValue(new LicError('CRYPTO_UNSUPPORTED', 'No Ed25519.'));
    onTestFinished(() => verify.mockRestore());
    if (what === 'license') verify.mockResolvedValueOnce(true);
    const trust = vendorTrust(vendorKey);
    await expect(trust.check(welcome, welcome, nonce)).rejects.toMatchObject({ code: 'CRYPTO_UNSUPPORTED' });
    expect(trust.licensesOf(welcome.server.key)).toEqual([]);
  },
);

const [own, other] = ['aa'.repeat(32), 'bb'.repeat(32)];
it.each([
  ['the signed certificate', own, own, undefined],
  ['no certificate: there is no TLS, or a browser that hides it', undefined, own, undefined],
  ['another certificate', other, own, /the server signed aa.*may be intercepted/],
  ['a certificate where none was signed', other, undefined, /the server signed none, so a proxy terminates TLS/],
])('a connection that shows %s', (_, shown, signed, refusal) => {
  const welcome = { ...(vectors[0] as Vector).welcome, certificateSha256: signed };
  const check = () => checkCertificate({ welcome, remote: { address: 'tls://lic1:7411', certificateSha256: shown } });
  if (refusal === undefined) check();
  else {
    expect(check).toThrow(refusal);
    expect(check).toThrow(expect.objectContaining({ code: 'SERVER_NOT_TRUSTED' }));
  }
});
