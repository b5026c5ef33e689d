// An old key is a license key of another system, which an import has made an alias of the sale's own key.

/** The longest key, in bytes of UTF-8, that all released client libraries pass on. */
export const oldKeyBytesMax = 200;

/** With fewer bits, a thousand addresses at the service's rate limit find one of 10 000 keys within some decades. */
const safeBitsMin = 58;

/**
 * The form in which old keys are compared: in upper case, and without spaces, dashes and invisible characters. Journals
 * have hashes of this form, so it must never change.
 */
export function normalOldKey(text: string): string {
  return text
    .normalize('NFKD')
    .replace(/[\s\p{Dash}\p{Cf}\p{DI}]/gu, '')
    .toUpperCase();
}

/** Why a text can't be an old key. Undefined if it can. */
export function faultOfOldKey(text: string): 'empty' | 'tooLong' | undefined {
  if (normalOldKey(text) === '') return 'empty';
  return Buffer.byteLength(text.trim()) > oldKeyBytesMax ? 'tooLong' : undefined;
}

/**
 * Whether a stranger could guess an old key: it is an e-mail address, or too little of it is random. What it shares with
 * the beginning and the end of `similar` does not count, so its neighbor in a sorted list shows a serial number.
 */
export function isGuessable(oldKey: string, similar = ''): boolean {
  const key = normalOldKey(oldKey);
  if (/^[^@]+@[^@]+\.\p{L}+$/u.test(key)) return true;
  const own = withoutSharedEnds(key, normalOldKey(similar));
  // Padding such as 000000 is not random.
  const random = own.replace(/(.)\1{3,}/gu, '$1');
  return random.length * Math.log2(alphabetSizeOf(random)) < safeBitsMin;
}

/** Random keys that are neighbors in a long list share a few characters by chance. */
const chanceCharsMax = 6;

function withoutSharedEnds(key: string, other: string): string {
  if (key === other) return key;
  let start = 0;
  while (start < key.length && key[start] === other[start]) start++;
  let end = 0;
  while (start + end < key.length && key.at(-1 - end) === other.at(-1 - end)) end++;
  return start + end > chanceCharsMax ? key.slice(start, key.length - end) : key;
}

function alphabetSizeOf(chars: string): number {
  if (/^\d*$/.test(chars)) return 10;
  return /^[\dA-F]*$/.test(chars) ? 16 : 36;
}
