import { createHash } from 'node:crypto';
import { LicError } from '@lic/interfaces';

/** Crockford's base 32, which has no letter that looks like a digit. */
const alphabet = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';
/** The random characters of a key, with 120 bits. A check character follows them. */
const randomChars = 24;

/**
 * The digits as a polynomial over GF(32), at a generator of that field. Each position has another weight, so the result
 * changes with any one character, and when any two are swapped.
 */
function checksum(digits: readonly number[]): number {
  return digits.reduce((sum, digit) => (sum << 1) ^ (sum & 16 ? 0b100101 : 0) ^ digit, 0);
}

function grouped(digits: readonly number[]): string {
  return digits.map((digit, at) => `${at > 0 && at % 5 === 0 ? '-' : ''}${alphabet[digit]}`).join('');
}

/** The license key for at least 24 random bytes. */
export function licenseKeyOf(random: Uint8Array): string {
  const digits = [...random.subarray(0, randomChars)].map((byte) => byte & 31);
  return grouped([...digits, checksum([...digits, 0])]);
}

/**
 * Validates a typed license key, and returns it in the form that `lic sell` prints.
 *
 * The text may be in any case, with any spaces and dashes, and with O for 0 and I or L for 1.
 *
 * @throws `LICENSE_KEY_INVALID`, whose message does not contain the key.
 */
export function parseLicenseKey(text: string): string {
  const bare = text
    .normalize('NFKC')
    .replace(/[\s\p{Dash}\p{Cf}]/gu, '')
    .toUpperCase();
  const digits = Array.from(bare.replaceAll('O', '0').replace(/[IL]/g, '1'), (char) => alphabet.indexOf(char));
  if (digits.length !== randomChars + 1)
    throw new LicError(
      'LICENSE_KEY_INVALID',
      `A license key has ${randomChars + 1} letters and digits, but this one has ${digits.length}.`,
    );
  if (digits.includes(-1) || checksum(digits) !== 0)
    throw new LicError('LICENSE_KEY_INVALID', 'The license key has a typing error. Check each character.');
  return grouped(digits);
}

/** Hashes a license key for the journal. The key is too long to be guessed from its hash. */
export function hashOfKey(key: string): string {
  return createHash('sha256').update(`lic-license-key ${key}`).digest('hex').slice(0, 32);
}
