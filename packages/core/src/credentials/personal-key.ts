import { hkdf } from '@noble/hashes/hkdf.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex } from '@noble/hashes/utils.js';
import { ed25519Scheme } from '#crypto';

/** The parts of the key with which one person or job takes hosted seats. It is entered where the license key is. */
export interface PersonalKey {
  /** The customer's label. */
  readonly label: string;
  /** From {@link personalSecretOf}. The ledger stores only its public key. */
  readonly secret: string;
  /** The check value, which shows the office that a hosting process has issued the key. */
  readonly check: string;
}

/** The number of random bytes that {@link personalSecretOf} needs. */
export const personalSecretBytes = 32;

/** Domain separation: the same secret gives an administrator another key. */
const info = new TextEncoder().encode('lic-personal-key-1');
/** A key without its dashes. */
const keyPattern = /licuser([\da-z]{20})([\da-f]{64})([1-9]\d{0,5}x[\da-f]{32})/g;

/** The secret of a new personal key, for {@link personalSecretBytes} random bytes. */
export function personalSecretOf(random: Uint8Array): string {
  if (random.length !== personalSecretBytes) throw new RangeError(`expected ${personalSecretBytes} random bytes`);
  return bytesToHex(random);
}

/** The public key of a personal key's secret, as `ed25519:…`. */
export async function personalPublicKeyOf(secret: string): Promise<string> {
  const seed = hkdf(sha256, new TextEncoder().encode(secret), undefined, info, 32);
  return (await ed25519Scheme.generate(seed)).publicKey;
}

/** The text that a user enters. It has at most 134 characters. */
export function formatPersonalKey({ label, secret, check }: PersonalKey): string {
  return `lic-user-${label}-${secret}-${check}`;
}

/**
 * Reads a pasted personal key. The text may be in any case, with any spaces, line breaks and marks, and other words may
 * stand around the key. Undefined unless the text has exactly one complete key.
 */
export function parsePersonalKey(text: string): PersonalKey | undefined {
  const [first, ...others] = keysIn(text);
  if (first === undefined) return undefined;
  const [whole, label, secret, check] = first;
  if (label === undefined || secret === undefined || check === undefined) return undefined;
  return others.every(([other]) => other === whole) ? { label, secret, check } : undefined;
}

/** Whether a text has a personal key, or the beginning of one. */
export function hasPersonalKey(text: string): boolean {
  return /\blic\p{Dash}user\p{Dash}[\da-z]{8}/iu.test(text) || keysIn(text).length > 0;
}

function keysIn(text: string): RegExpExecArray[] {
  const lowerCase = text.normalize('NFKC').toLowerCase();
  return [...lowerCase.replace(/[^\da-z]/g, '').matchAll(keyPattern)];
}
