import { bytesToHex, hexToBytes } from '@noble/hashes/utils.js';

// The field prime and the group order of Ed25519, little-endian as in RFC 8032.
const fieldPrime = hexToBytes('edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f');
const groupOrder = hexToBytes('edd3f55c1a631258d69cf7a2def9de1400000000000000000000000000000010');

/** The y coordinates of the eight points of small order, which is 1, 2, 4 or 8. */
const smallOrderPoints = new Set([
  '0000000000000000000000000000000000000000000000000000000000000000',
  '0100000000000000000000000000000000000000000000000000000000000000',
  '26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05',
  'c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a',
  'ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f',
]);

const isBelow = (bytes: Uint8Array, bound: Uint8Array): boolean => {
  for (let i = 31; i >= 0; i -= 1) {
    const difference = (bytes[i] ?? 0) - (bound[i] ?? 0);
    if (difference !== 0) return difference < 0;
  }
  return false;
};

/**
 * Whether these bytes are an acceptable public key: 32 bytes with a y coordinate in range, and not a point of small
 * order. With a key of small order, anybody can forge a signature that OpenSSL accepts for almost any message, though
 * other libraries refuse it.
 */
export const isEd25519Key = (bytes: Uint8Array): boolean => {
  if (bytes.length !== 32) return false;
  const y = Uint8Array.from(bytes);
  y[31] = (y[31] ?? 0) & 0x7f;
  return isBelow(y, fieldPrime) && !smallOrderPoints.has(bytesToHex(y));
};

/**
 * Whether these bytes can be a signature: 64 bytes with S below the order of the group (RFC 8032, section 5.1.7).
 * Without this check, S + order would be a second valid signature of the same message. OpenSSL has the same check, but
 * browsers might not.
 */
export const isEd25519Signature = (bytes: Uint8Array): boolean =>
  bytes.length === 64 && isBelow(bytes.subarray(32), groupOrder);
