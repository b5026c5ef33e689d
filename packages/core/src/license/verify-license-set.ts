import { LicError, type SignatureScheme } from '@lic/interfaces';
import type { VendorKeys } from '../crypto/vendor-keys.ts';
import { type License, licenseLimits } from './license.ts';
import { combineLicenses, licenseSetHash } from './license-set.ts';
import { type Pause, parseLicense } from './parse-license.ts';
import { isSignedByOtherKey, licenseHash, verifyLicense } from './sign-license.ts';

/** Maximum number of license files of one triad. */
export const licenseFilesMax = 32;

/** The licenses of a triad, after the vendor's signature of each was verified. */
export interface VerifiedLicenses {
  /** The text of each license, in the order of the file. */
  readonly texts: readonly [string, ...string[]];
  readonly licenses: readonly License[];
  /** All licenses, combined by `combineLicenses`. */
  readonly license: License;
  /** `licenseHash` of a single license, or else `licenseSetHash`. */
  readonly hash: string;
}

/**
 * Splits a file of concatenated licenses, as `cat a.lic b.lic` writes it, into their texts. The text of a single
 * license is returned unchanged. Text that is not a license is returned, too, so that `parseLicense` can refuse it.
 */
export function splitLicenses(text: string): readonly [string, ...string[]] {
  const texts: string[] = [];
  let from = 0;
  let depth = 0;
  let isInString = false;
  for (let at = 0; at < text.length; at++) {
    const char = text[at];
    if (isInString) {
      if (char === '\\') at++;
      else if (char === '"') isInString = false;
    } else if (char === '"') isInString = true;
    else if (char === '{') depth++;
    else if (char === '}' && --depth === 0) {
      texts.push(text.slice(from, at + 1).trim());
      from = at + 1;
    }
  }
  const rest = text.slice(from).trim();
  if (rest !== '') texts.push(rest);
  const [first, ...others] = texts;
  return first === undefined || others.length === 0 ? [text] : [first, ...others];
}

/** The reverse of {@link splitLicenses}. */
export function joinLicenses(texts: readonly string[]): string {
  return texts.length === 1 ? (texts[0] ?? '') : texts.map((text) => `${text.trim()}\n`).join('');
}

/** One license of a set as a file of its own. Splitting has removed its last line feed. */
export function licenseFileText(text: string): string {
  return text.endsWith('}') ? `${text}\n` : text;
}

/**
 * Checks a file of one or more licenses: each license with its signature, and that all of them can be combined.
 *
 * @param pause See `verifyLicense`.
 * @throws The error of `verifyLicense` for the first invalid license; `LICENSE_SET` if the licenses can't be combined,
 * are too many, or are too long together.
 */
export async function verifyLicenses(
  text: string,
  vendorKeys: VendorKeys,
  scheme?: SignatureScheme,
  pause?: Pause,
): Promise<VerifiedLicenses> {
  return checkTogether(text, (one) => verifyLicense(one, vendorKeys, scheme, pause), pause);
}

/** Licenses from the log of a triad. */
export interface LoggedLicenses extends VerifiedLicenses {
  /** Set if the licenses could not be loaded today, because one of them is signed by none of the given vendor keys. */
  readonly refusal?: LicError;
}

/**
 * As {@link verifyLicenses}, for licenses from the log of a triad. They were verified when they were loaded, and their
 * vendor key may have been retired since. For such a license only the format is checked.
 */
export async function verifyLoggedLicenses(
  text: string,
  vendorKeys: VendorKeys,
  pause?: Pause,
): Promise<LoggedLicenses> {
  let refusal: LicError | undefined;
  const check = (one: string): Promise<License> =>
    verifyLicense(one, vendorKeys, undefined, pause).catch((error: unknown) => {
      if (!isSignedByOtherKey(error)) throw error;
      refusal = error;
      return parseLicense(one);
    });
  const found = await checkTogether(text, check, pause);
  return refusal === undefined ? found : { ...found, refusal };
}

/**
 * Checks the number and the size of a triad's license files. `text` is all of them in one.
 *
 * @throws `LICENSE_SET` if they are too many, or too long together.
 */
export function checkSetSize(texts: readonly string[], text = joinLicenses(texts)): void {
  if (texts.length > licenseFilesMax)
    throw new LicError('LICENSE_SET', `Too many license files: ${texts.length} (the limit is ${licenseFilesMax}).`);
  const bytesMax = licenseLimits.textBytesMax;
  const bytes = texts.length === 1 ? 0 : new TextEncoder().encode(text).length;
  if (bytes > bytesMax)
    throw new LicError(
      'LICENSE_SET',
      `The license files are too large: ${bytes} bytes in total (the limit is ${bytesMax}, because all of them must fit one log entry). Ask the vendor for one license that replaces them.`,
    );
}

async function checkTogether(
  text: string,
  check: (one: string) => Promise<License>,
  pause: Pause | undefined,
): Promise<VerifiedLicenses> {
  const texts = splitLicenses(text);
  checkSetSize(texts, text);
  const licenses = await Promise.all(texts.map(check));
  await pause?.();
  const hash = licenseSetHash(licenses.map(licenseHash));
  await pause?.();
  return { texts, licenses, license: combineLicenses(licenses), hash };
}
