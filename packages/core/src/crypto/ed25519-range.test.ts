import { expect, it } from 'vitest';
import { isEd25519Key, isEd25519Signature } from './ed25519-range.ts';

// RFC 8032, section 5.1.
const prime = 2n ** 255n - 19n;
const order = 2n ** 252n + 27742317777372353535851937790883648493n;

const littleEndian = (value: bigint): Uint8Array =>
  Uint8Array.from({ length: 32 }, (_, at) => Number((value >> BigInt(8 * at)) & 0xffn));
const signatureWith = (s: bigint): Uint8Array => Uint8Array.of(...new Uint8Array(32).fill(0xff), ...littleEndian(s));

it('a signature needs an S below the order of the group, also where the platform does not check that', () => {
  for (const s of [0n, order - 2n ** 64n, order - 1n]) expect(isEd25519Signature(signatureWith(s))).toBe(true);
  for (const s of [order, order + 1n, order + 2n ** 64n, 2n * order - 1n, 2n ** 256n - 1n])
    expect(isEd25519Signature(signatureWith(s))).toBe(false);
});

it('a signature has exactly 64 bytes', () => {
  const lengths = [0, 32, 63, 64, 65, 128];
  expect(lengths.filter((length) => isEd25519Signature(new Uint8Array(length)))).toEqual([64]);
});

it('a key needs a y below the prime, whatever the sign of x', () => {
  for (const sign of [0n, 2n ** 255n]) {
    const accepted = [prime - 2n, prime, prime + 2n].map((y) => isEd25519Key(littleEndian(y + sign)));
    expect(accepted).toEqual([true, false, false]);
  }
});
