import { expect } from '../suite/expect.ts';
import { hex, message } from './samples.ts';
import type { SchemeCaseContext } from './scheme-subject.ts';

/** Text forms that no implementation may accept as a key. */
const malformedKeys = (publicKey: string): Record<string, string> => {
  const [kind = '', encoded = ''] = publicKey.split(':');
  return {
    'an empty text': '',
    'no kind': encoded,
    'an unknown kind': `dsa:${encoded}`,
    'another case': `${kind.toUpperCase()}:${encoded}`,
    'nothing behind the kind': `${kind}:`,
    'one character less': publicKey.slice(0, -1),
    'one character more': `${publicKey}A`,
    padding: `${publicKey}=`,
    'white space': ` ${publicKey}`,
    'a character outside of the alphabet': `${publicKey.slice(0, -2)}+${publicKey.at(-1)}`,
  };
};

/** Cases for valid and invalid signatures. */
export function signatureCases({ cases: { describe, it }, scheme, keyPairs }: SchemeCaseContext): void {
  describe('signatures', () => {
    it(
      'verifies what it signed, and nothing else',
      'Whether `signature` is that of `publicKey` for `message`.',
      async () => {
        const [one, other] = await keyPairs();
        for (const signed of [message, new Uint8Array(0), new Uint8Array(100_000).fill(7)]) {
          const signature = await scheme.sign(one.privateKeyPem, signed);
          expect(await scheme.verify(one.publicKey, signed, signature)).toBe(true);
          expect(await scheme.verify(other.publicKey, signed, signature)).toBe(false);
          expect(await scheme.verify(one.publicKey, Uint8Array.of(...signed.subarray(0, 64), 1), signature)).toBe(
            false,
          );
        }
      },
    );

    it(
      'reads a view at its offset, and leaves what it is given as it was',
      'Whether `signature` is that of `publicKey` for `message`.',
      async () => {
        const [pair] = await keyPairs();
        const signature = await scheme.sign(pair.privateKeyPem, message);
        const within = (data: Uint8Array): Uint8Array => {
          const larger = new Uint8Array(data.length + 9).fill(0xaa);
          larger.set(data, 4);
          return larger.subarray(4, 4 + data.length);
        };
        const views = [within(message), within(signature)] as const;
        expect(await scheme.verify(pair.publicKey, ...views)).toBe(true);
        expect(views).toEqual([message, signature]);
      },
    );

    it(
      'refuses a signature in which any byte is another',
      'Whether `signature` is that of `publicKey` for `message`.',
      async () => {
        const [pair] = await keyPairs();
        const signature = await scheme.sign(pair.privateKeyPem, message);
        for (let i = 0; i < signature.length; i += 1) {
          const tampered = Uint8Array.from(signature);
          tampered[i] = (tampered[i] ?? 0) ^ (1 << (i % 8));
          expect(await scheme.verify(pair.publicKey, message, tampered)).toBe(false);
        }
      },
    );

    it(
      'answers false, never a throw, to signatures of another length and to values that are none',
      '`false` for a malformed key or signature.',
      async () => {
        const [pair] = await keyPairs();
        const signature = await scheme.sign(pair.privateKeyPem, message);
        const wrong: unknown[] = [
          new Uint8Array(0),
          signature.subarray(1),
          signature.subarray(0, -1),
          Uint8Array.of(...signature, 0),
          Uint8Array.of(0, ...signature),
          new Uint8Array(signature.length),
          new Uint8Array(signature.length).fill(0xff),
          'text',
          null,
          undefined,
        ];
        for (const value of wrong)
          expect(await scheme.verify(pair.publicKey, message, value as Uint8Array)).toBe(false);
      },
    );

    it('answers false, never a throw, to malformed keys', '`false` for a malformed key or signature.', async () => {
      const [pair] = await keyPairs();
      const signature = await scheme.sign(pair.privateKeyPem, message);
      const accepted: string[] = [];
      for (const [what, key] of Object.entries(malformedKeys(pair.publicKey))) {
        if (await scheme.verify(key, message, signature)) accepted.push(what);
      }
      expect(accepted).toEqual([]);
      // @ts-expect-error A caller in JavaScript may have no key at all.
      expect(await scheme.verify(undefined, message, signature)).toBe(false);
    });

    if (scheme.alg === 'Ed25519') {
      it('gives the signature of RFC 8032, section 7.1, test 3', '`Ed25519` (RFC 8032)', async () => {
        const { privateKeyPem } = await scheme.generate(
          hex('c5aa8df43f9f837bedb7442f31dcb7b166d38535076f094b85ce3a2e0b4458f7'),
        );
        const expected = hex(
          '6291d657deec24024827e69c3abe01a30ce548a284743a445e3680d7db5ac3ac18ff9b538d16f290ae67f760984dc6594a7c15e9716ed28dc027beceea1ec40a',
        );
        expect(await scheme.sign(privateKeyPem, hex('af82'))).toEqual(expected);
      });

      it(
        'refuses the second spelling of a signature: S beyond the order of the group',
        '`Ed25519` (RFC 8032)',
        async () => {
          const [pair] = await keyPairs();
          const signature = await scheme.sign(pair.privateKeyPem, message);
          const order = hex('edd3f55c1a631258d69cf7a2def9de1400000000000000000000000000000010');
          const malleated = Uint8Array.from(signature);
          let carry = 0;
          for (let i = 0; i < 32; i += 1) {
            carry += (signature[32 + i] ?? 0) + (order[i] ?? 0);
            malleated[32 + i] = carry & 0xff;
            carry >>= 8;
          }
          expect(await scheme.verify(pair.publicKey, message, malleated)).toBe(false);
        },
      );

      it(
        'refuses keys of small order, under which a signature needs no private key',
        'Whether `signature` is that of `publicKey` for `message`.',
        async () => {
          // The neutral element as R, and S = 0: R + k·A = S·B holds for the neutral element as A, whatever the
          // message.
          const neutral = Uint8Array.of(1, ...new Uint8Array(31));
          const forged = Uint8Array.of(...neutral, ...new Uint8Array(32));
          expect(await scheme.verify(`ed25519:AQ${'A'.repeat(41)}`, message, forged)).toBe(false);
        },
      );
    } else {
      it(
        'signs with fresh salt: no two signatures are alike',
        '`RSA-PSS` (RFC 8017; SHA-256, MGF1 with SHA-256, salt of 32 bytes)',
        async () => {
          const [pair] = await keyPairs();
          const signatures = await Promise.all([1, 2].map(() => scheme.sign(pair.privateKeyPem, message)));
          expect(signatures[0]?.join() === signatures[1]?.join()).toBe(false);
        },
      );
    }
  });
}
