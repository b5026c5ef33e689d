import type { License } from './license.ts';
import { licenseHash } from './sign-license.ts';
import { featureGraceEndMs } from './validity.ts';

/** A license that {@link addLicenses} leaves out, and why. */
export type DroppedLicense =
  | { readonly license: License; readonly reason: 'superseded'; readonly by: string }
  | { readonly license: License; readonly reason: 'replaced' | 'ended' };

/** The result of {@link addLicenses}. It has the objects that were passed in, so callers can look up their texts. */
export interface LicenseAddition {
  /** The new set. It may be empty, and `combineLicenses` may refuse it. */
  readonly licenses: readonly License[];
  /** The licenses of the new set that were not active. */
  readonly added: readonly License[];
  /** Active licenses and new ones that are not in the new set. */
  readonly dropped: readonly DroppedLicense[];
}

/** The first millisecond (UTC) at which all features of a license have expired, grace days included. */
export function licenseEndMs({ features }: Pick<License, 'features'>): number {
  // An entry with `partOf` has no dates of its own.
  const own = features.filter(({ partOf }) => partOf === undefined);
  return own.reduce((endMs, feature) => Math.max(endMs, featureGraceEndMs(feature)), 0);
}

/**
 * Adds licenses to a set. A new license replaces the one with its id. Then superseded licenses are dropped, and then
 * those that have ended at `timeMs`. A license that is given twice, or is active already, counts once.
 *
 * A successor takes the position of its predecessor, because the first license of a set decides the servers' addresses.
 */
export function addLicenses(active: readonly License[], files: readonly License[], timeMs: number): LicenseAddition {
  const byHash = new Map(files.map((license) => [licenseHash(license), license]));
  for (const license of active) byHash.delete(licenseHash(license));
  const fresh = [...byHash.values()];
  const all = [...active, ...fresh];
  const dropped = all.flatMap((license): DroppedLicense[] => {
    const isReplaced = (one: License): boolean => active.includes(one) && fresh.some(({ id }) => id === one.id);
    if (isReplaced(license)) return [{ license, reason: 'replaced' }];
    const successor = all.find((other) => !isReplaced(other) && other.supersedes?.includes(license.id));
    if (successor !== undefined) return [{ license, reason: 'superseded', by: successor.id }];
    return licenseEndMs(license) <= timeMs ? [{ license, reason: 'ended' }] : [];
  });
  const positionOf = ({ id, supersedes = [] }: License): number =>
    all.findIndex((other) => other.id === id || supersedes.includes(other.id));
  const licenses = all
    .filter((license) => !dropped.some((one) => one.license === license))
    .sort((a, b) => positionOf(a) - positionOf(b));
  return { licenses, added: licenses.filter((license) => fresh.includes(license)), dropped };
}
