import { isLicError } from '@lic/interfaces';
import { expect } from '../suite/expect.ts';
import { hex, message } from './samples.ts';
import type { SchemeCaseContext } from './scheme-subject.ts';

const expectKeyInvalid = async (attempt: Promise<unknown>): Promise<void> => {
  const outcome = await attempt.then(
    () => 'no error',
    (error: unknown) => (isLicError(error, 'KEY_INVALID') ? 'KEY_INVALID' : String(error)),
  );
  expect(outcome).toBe('KEY_INVALID');
};

/** Cases for generating and parsing keys. */
export function keyCases({ cases: { describe, it }, scheme, keyPairs }: SchemeCaseContext): void {
  const isEd25519 = scheme.alg === 'Ed25519';

  describe('keys', () => {
    it(
      'makes keys in the promised form, no two alike',
      'Private key: PKCS#8 PEM; public key as text: `ed25519:<base64url of 32 bytes>` or `rsa:<base64url SPKI>`.',
      async () => {
        const [one, other] = await keyPairs();
        const form = isEd25519 ? /^ed25519:[A-Za-z0-9_-]{43}$/ : /^rsa:[A-Za-z0-9_-]{300,2048}$/;
        expect(form.test(one.publicKey)).toBe(true);
        expect(one.privateKeyPem.startsWith('-----BEGIN PRIVATE KEY-----\n')).toBe(true);
        expect(one.publicKey === other.publicKey).toBe(false);
      },
    );

    it('tells the public key of a private one', 'The public key that belongs to a private one, as text.', async () => {
      for (const pair of await keyPairs()) expect(await scheme.publicKeyOf(pair.privateKeyPem)).toBe(pair.publicKey);
    });

    it(
      'reads a private key whatever line ends it has',
      'The public key that belongs to a private one, as text.',
      async () => {
        const [pair] = await keyPairs();
        const pem = pair.privateKeyPem.replaceAll('\n', '\r\n');
        expect(await scheme.publicKeyOf(pem)).toBe(pair.publicKey);
      },
    );

    it(
      'refuses what is not a private key of its own, with KEY_INVALID',
      'Throws `KEY_INVALID` if the key is not a PKCS#8 PEM of this algorithm.',
      async () => {
        const [pair] = await keyPairs();
        const der = pair.privateKeyPem.split('\n').slice(1, -2);
        const block = (lines: readonly string[], label = 'PRIVATE KEY'): string =>
          [`-----BEGIN ${label}-----`, ...lines, `-----END ${label}-----`, ''].join('\n');
        const wrong = [
          '',
          pair.publicKey,
          der.join('\n'),
          block([]),
          block(['AAAA']),
          block(['!', ...der]),
          block(der.map((line, i) => (i === 0 ? line.slice(4) : line))),
          block(der, 'RSA PRIVATE KEY'),
          block(der, 'ENCRYPTED PRIVATE KEY'),
          pair.privateKeyPem.replace('-----END', '-----'),
          pair.privateKeyPem + pair.privateKeyPem,
        ];
        for (const pem of wrong) {
          await expectKeyInvalid(scheme.sign(pem, message));
          await expectKeyInvalid(scheme.publicKeyOf(pem));
        }
      },
    );

    if (isEd25519) {
      it(
        'makes the same key from the same seed of 32 bytes, and refuses other lengths',
        '`seed`: the 32 bytes of an Ed25519 private key',
        async () => {
          // RFC 8032, section 7.1, test 1.
          const seed = hex('9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60');
          const pair = await scheme.generate(seed);
          expect(pair.publicKey).toBe('ed25519:11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo');
          expect(await scheme.generate(seed)).toEqual(pair);
          for (const length of [0, 31, 33, 64]) await expectKeyInvalid(scheme.generate(new Uint8Array(length)));
        },
      );
    } else {
      it('takes no seed', 'RSA-PSS takes no seed (`KEY_INVALID`).', async () => {
        await expectKeyInvalid(scheme.generate(new Uint8Array(32)));
      });
    }
  });
}
