import { sha256Hex } from '@lic/core';
import { isLicError } from '@lic/interfaces';
import { faultOfOldKey, normalOldKey, ownKeyOrMistake } from '@lic/vendor/internal';

// Only the vendor can tell a mistyped key from an old key, which is one of the vendor's former license system.

/** The form of a typed key for requests. Throws as `parseLicenseKey` does if the text can't be an old key either. */
export function keyToSend(typed: string): string {
  const own = ownKeyOrMistake(typed);
  const mayBeOld = faultOfOldKey(typed) === undefined;
  // A request is signed, and a mail program may change its spaces.
  const unbroken = typed.trim().replace(/[\s\p{Cf}]+/gu, '-');
  if (isLicError(own)) {
    if (!mayBeOld) throw own;
    return unbroken;
  }
  // An old key may pass the checksum by chance. It then needs what the parser has dropped or corrected.
  const isCorrected = normalOldKey(typed) !== normalOldKey(own);
  if (!mayBeOld || !isCorrected) return own;
  return ownKeyOrMistake(unbroken) === own ? unbroken : typed.trim();
}

/** The hash by which a repeated command recognizes its key, however that is typed. */
export function keyHashOf(key: string): string {
  const own = ownKeyOrMistake(key);
  return sha256Hex(isLicError(own) ? normalOldKey(key) : own);
}

/** The warning for a key that the vendor has not seen. Undefined if the key has lic's format. */
export function doubtAbout(key: string): string | undefined {
  const own = ownKeyOrMistake(key);
  if (!isLicError(own)) return undefined;
  return `Warning: Unless this key is from the vendor's former license system, the vendor will reject it. ${own.message}`;
}
