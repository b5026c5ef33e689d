import type { SignatureScheme } from '@lic/interfaces';
import {
  type CollectedCase,
  casesWithoutMutant,
  collectCases,
  type Mutant,
  missedBy,
  testSignatureScheme,
} from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import { ed25519Scheme, rsaPssScheme } from './node.ts';

type BreakScheme = (inner: SignatureScheme) => Partial<SignatureScheme>;

const rsaKeys: ReturnType<SignatureScheme['generate']>[] = [];
let rsaKeysMade = 0;
const schemes = {
  Ed25519: ed25519Scheme,
  // Alternates between two keys, since new keys for each mutant would take minutes.
  'RSA-PSS': {
    ...rsaPssScheme,
    generate(seed?: Uint8Array) {
      if (seed !== undefined) return rsaPssScheme.generate(seed);
      const at = ++rsaKeysMade % 2;
      rsaKeys[at] ??= rsaPssScheme.generate();
      return rsaKeys[at];
    },
  },
};

/** Runs the suite's cases on a scheme with this defect. */
function casesOf(alg: SignatureScheme['alg'], breakScheme: BreakScheme = () => ({})): CollectedCase[] {
  const scheme = { ...schemes[alg], ...breakScheme(schemes[alg]) };
  return collectCases((runner) =>
    testSignatureScheme(runner, {
      name: 'broken',
      capabilities: { settlesAtOnce: true },
      makeScheme: () => scheme,
      makeReference: () => schemes[alg],
    }),
  );
}

const more = (message: Uint8Array): Uint8Array => Uint8Array.of(...message, 0);

/** Verifies its own signatures, but is compatible with no other implementation. */
const dialect: BreakScheme = (inner) => ({
  sign: (pem, message) => inner.sign(pem, more(message)),
  verify: (key, message, signature) => inner.verify(key, more(message), signature),
});

const mutants: Record<SignatureScheme['alg'], readonly Mutant<BreakScheme>[]> = {
  Ed25519: [
    {
      deed: 'always makes the same key',
      broken: (inner) => ({ generate: (seed = new Uint8Array(32)) => inner.generate(seed) }),
      noticedBy: ['keys makes keys in the promised form'],
    },
    {
      deed: 'pays no heed to a seed',
      broken: (inner) => ({ generate: () => inner.generate() }),
      noticedBy: ['keys makes the same key from the same seed'],
    },
    {
      deed: "tells somebody else's key",
      broken: (inner) => ({ publicKeyOf: async () => (await inner.generate()).publicKey }),
      noticedBy: ['keys tells the public key'],
    },
    {
      deed: 'reads line ends of one kind only',
      broken: (inner) => ({ publicKeyOf: (pem) => inner.publicKeyOf(pem.replaceAll('\r', '!')) }),
      noticedBy: ['keys reads a private key whatever line ends'],
    },
    {
      deed: 'reads the first key of several',
      broken: (inner) => ({ publicKeyOf: (pem) => inner.publicKeyOf(/^.*?-----END.*?-----\n/s.exec(pem)?.[0] ?? pem) }),
      noticedBy: ['keys refuses what is not a private key'],
    },
    {
      deed: 'believes everybody',
      broken: () => ({ verify: () => Promise.resolve(true) }),
      noticedBy: ['signatures verifies what it signed', 'signatures refuses', 'signatures answers false'],
    },
    {
      deed: 'reads the whole buffer behind a view',
      broken: (inner) => ({
        verify: (key, message, signature) => inner.verify(key, new Uint8Array(message.buffer), signature),
      }),
      noticedBy: ['signatures reads a view'],
    },
    {
      deed: 'throws at what is malformed',
      broken: (inner) => ({
        verify(key, message, signature) {
          if (!/^ed25519:.{43}$/.test(key) || signature.length !== 64) throw new TypeError('malformed');
          return inner.verify(key, message, signature);
        },
      }),
      noticedBy: ['signatures answers false'],
    },
    {
      deed: 'speaks a dialect',
      broken: dialect,
      noticedBy: ['signatures gives the signature of RFC 8032', 'beside another implementation'],
    },
    {
      deed: 'takes S for what it is modulo the order',
      broken: (inner) => ({
        verify: async (key, message, signature) =>
          (await inner.verify(key, message, signature)) || inner.verify(key, message, reduced(signature)),
      }),
      noticedBy: ['signatures refuses the second spelling'],
    },
    {
      deed: 'takes the neutral element for a key',
      broken: (inner) => ({
        verify: async (key, message, signature) =>
          key === `ed25519:AQ${'A'.repeat(41)}` || inner.verify(key, message, signature),
      }),
      noticedBy: ['signatures refuses keys of small order'],
    },
  ],
  'RSA-PSS': [
    {
      deed: 'pays no heed to a seed',
      broken: (inner) => ({ generate: () => inner.generate() }),
      noticedBy: ['keys takes no seed'],
    },
    {
      deed: 'salts once',
      broken(inner) {
        const known = new Map<string, Promise<Uint8Array>>();
        return {
          sign(pem, message) {
            const id = `${pem}${message.join()}`;
            const signature = known.get(id) ?? inner.sign(pem, message);
            known.set(id, signature);
            return signature;
          },
        };
      },
      noticedBy: ['signatures signs with fresh salt'],
    },
    { deed: 'speaks a dialect', broken: dialect, noticedBy: ['beside another implementation'] },
  ],
};

/** The signature with its second half less the order of the group, where it is larger (RFC 8032, section 5.1.7). */
function reduced(signature: Uint8Array): Uint8Array {
  const order = 2n ** 252n + 27742317777372353535851937790883648493n;
  let value = signature.subarray(32).reduceRight((sum, byte) => sum * 256n + BigInt(byte), 0n) % order;
  const bytes = Uint8Array.from(signature);
  for (let at = 32; at < bytes.length; at++, value /= 256n) bytes[at] = Number(value % 256n);
  return bytes;
}

describe.each(['Ed25519', 'RSA-PSS'] as const)('signature scheme suite, %s', (alg) => {
  it.each(mutants[alg])('notices a scheme that $deed', { tags: alg === 'RSA-PSS' ? 'slow' : [] }, async (mutant) => {
    expect(await missedBy(mutant, casesOf(alg, mutant.broken))).toEqual([]);
  });
});

it('has a mutant for every case', () => {
  const cases = [...casesOf('Ed25519'), ...casesOf('RSA-PSS')];
  expect(casesWithoutMutant([...mutants.Ed25519, ...mutants['RSA-PSS']], cases)).toEqual([]);
});
