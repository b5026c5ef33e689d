import { LicError } from '@lic/interfaces';
import { versionPattern, versionSchema } from './license.ts';

/**
 * The numbers of a version without trailing zeros, so that `12` and `12.0` give the same result.
 *
 * @throws `VERSION_INVALID` unless the version is 1 to 8 numbers separated by dots.
 */
export const parseVersion = (version: string): readonly number[] => {
  if (!versionPattern.test(version)) {
    throw new LicError(
      'VERSION_INVALID',
      `Not a version: expected ${versionSchema.description}, got ${JSON.stringify(version)}.`,
      { details: { version } },
    );
  }
  const parts = version.split('.').map(Number);
  while (parts.length > 1 && parts.at(-1) === 0) parts.pop();
  return parts;
};

/**
 * Compares two versions number by number. Missing numbers count as 0.
 *
 * @returns Negative if `a` is lower, positive if it is higher, 0 if they are equal.
 * @throws `VERSION_INVALID`.
 */
export const compareVersions = (a: string, b: string): number =>
  compareParsed({ parts: parseVersion(a) }, { parts: parseVersion(b) });

/** A parsed version, so that comparisons need no parsing. */
export interface Version {
  /** The version as it was written. */
  readonly text: string;
  /** A key that is equal for all spellings of one version, such as `12`, `12.0` and `012`. */
  readonly key: string;
  readonly parts: readonly number[];
}

/** Like {@link parseVersion}, but keeps the text, and returns undefined instead of throwing. */
export function readVersion(text: string): Version | undefined {
  if (!versionPattern.test(text)) return undefined;
  const parts = parseVersion(text);
  return { text, key: parts.join('.'), parts };
}

/** Like {@link compareVersions}, for parsed versions. */
export function compareParsed(a: Pick<Version, 'parts'>, b: Pick<Version, 'parts'>): number {
  const length = Math.max(a.parts.length, b.parts.length);
  for (let i = 0; i < length; i++) {
    const difference = (a.parts[i] ?? 0) - (b.parts[i] ?? 0);
    if (difference !== 0) return difference;
  }
  return 0;
}
