import { createHash } from 'node:crypto';
import { hasPersonalKey } from '@lic/core/internal';
import { isLicError, LicError } from '@lic/interfaces';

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

/** Cyrillic and Greek capitals, and the letters that Crockford's alphabet reads as digits. */
const lookalikes = { typed: 'АВСЕЗНІЈКМОРЅТУХΑΒΕΖΗΙΚΜΝΟΡΤΥΧOIL', meant: 'ABCE3H1JKM0PSTYXABEZH1KMN0PTYX011' };

/**
 * The shapes of a key among other words, the surest first: five groups with one kind of mark between them, no groups,
 * and five groups with anything between them. The lookahead lets matches overlap.
 */
const shapes = [
  /(?<!\w)(?=(\w{5}([^\w ])(?:\w{5}\2){3}\w{5})(?!\w))/gu,
  /(?<!\w)(\w{25})(?!\w)/gu,
  /(?<!\w)(?=((?:\w{5}[^\p{L}\p{N}]+){4}\w{5})(?!\w))/gu,
];

/**
 * Validates a typed license key, and returns it in the form that `lic sell` prints.
 *
 * The text may be in any case, with any spaces and marks, with O for 0 and I or L for 1, and with Cyrillic or Greek
 * letters that look like Latin ones. Other words may stand around one key.
 *
 * @throws `LICENSE_KEY_INVALID`, or `LICENSE_KEY_WRONG_KIND` for a personal key. No message contains the key.
 */
export function parseLicenseKey(text: string): string {
  if (hasPersonalKey(text))
    throw new LicError(
      'LICENSE_KEY_WRONG_KIND',
      "This is a personal key, which can only check out seats. Enter it in the product, on a machine with network access. All other operations require your organization's license key, which your administrator has.",
    );
  const { whole, candidates } = readTyped(text);
  const [key, other] = new Set(candidates.filter(isKey));
  if (other !== undefined) throw invalid('The text contains more than one license key. Enter only one.');
  if (key !== undefined) return grouped(digitsOf(key));
  const [foreign] = /\W/u.exec(candidates[0] ?? whole) ?? [];
  if (foreign !== undefined)
    throw invalid(
      `A license key usually contains only Latin letters and the digits 0 to 9, but this one contains "${foreign}".`,
    );
  if (candidates.length > 0) throw invalid('The license key contains a typo. Check each character.');
  throw invalid(
    `A license key usually has ${randomChars + 1} letters and digits, but the key you entered has ${whole.length}. Check each character.`,
  );
}

/** As {@link parseLicenseKey}, but it returns the error, because the text may still be a key of another system. */
export function ownKeyOrMistake(text: string): string | LicError {
  try {
    return parseLicenseKey(text);
  } catch (error) {
    if (isLicError(error)) return error;
    throw error;
  }
}

/** Whether a text has a license key in any form that {@link parseLicenseKey} reads, several keys, or a personal key. */
export function hasLicenseKey(text: string): boolean {
  return hasPersonalKey(text) || readTyped(text).candidates.some(isKey);
}

/** All letters and digits of a text, and those of each part that has the shape of a key. */
function readTyped(text: string): { readonly whole: string; readonly candidates: readonly string[] } {
  const typed = text
    .replace(/[\p{Cf}\p{M}\p{DI}]/gu, '')
    .replace(/[\p{Dash}\p{Lm}\p{So}_]/gu, '-')
    .normalize('NFKC')
    .toUpperCase()
    .replace(/\p{L}/gu, (letter) => lookalikes.meant[lookalikes.typed.indexOf(letter)] ?? letter);
  // A key that was pasted twice has nothing between its copies.
  const whole = charsIn(typed).replace(/^(.{25})\1+$/u, '$1');
  const found = shapes.map((shape) => Array.from(typed.matchAll(shape), ([, one = '']) => charsIn(one)));
  const candidates = whole.length === randomChars + 1 ? [whole] : (found.find(({ length }) => length > 0) ?? []);
  return { whole, candidates };
}

const charsIn = (text: string): string => text.replace(/[^\p{L}\p{N}]/gu, '');
const digitsOf = (chars: string): number[] => Array.from(chars, (char) => alphabet.indexOf(char));
const isKey = (chars: string): boolean => !digitsOf(chars).includes(-1) && checksum(digitsOf(chars)) === 0;
const invalid = (message: string): LicError => new LicError('LICENSE_KEY_INVALID', message);

/** Hashes a license key for the journal. The key is too long to be guessed from its hash. */
export function hashOfKey(key: string): string {
  return createHash('sha256').update(`lic-license-key ${key}`).digest('hex').slice(0, 32);
}
