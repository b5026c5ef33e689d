import type { License } from './license.ts';
import { featureEndMs, featureStartMs } from './validity.ts';

/** A license in a list of the active licenses. Times are in ISO 8601, UTC. */
export interface LicenseSummary extends Pick<License, 'id' | 'vendor' | 'licensee' | 'issuedAt'> {
  /** How many features it has. */
  readonly features: number;
  /** When its first feature starts. Absent if a feature has no start. */
  readonly startsAt?: string;
  /** When its last feature expires, without grace days. Absent if a feature is permanent. */
  readonly endsAt?: string;
  /** The id of the license in the same set that supersedes this one. */
  readonly supersededBy?: string;
}

/** Summarizes each license of a set, in the same order. */
export function summarizeLicenses(licenses: readonly License[]): LicenseSummary[] {
  return licenses.map(({ id, vendor, licensee, issuedAt, features }) => {
    // An entry with `partOf` has no dates of its own.
    const own = features.filter(({ partOf }) => partOf === undefined);
    const [startMs, endMs] = [Math.min(...own.map(featureStartMs)), Math.max(...own.map(featureEndMs))];
    const successor = licenses.find(({ supersedes }) => supersedes?.includes(id));
    return {
      id,
      vendor,
      licensee,
      issuedAt,
      features: own.length,
      ...(startMs > 0 && { startsAt: new Date(startMs).toISOString() }),
      ...(Number.isFinite(endMs) && { endsAt: new Date(endMs).toISOString() }),
      ...(successor && { supersededBy: successor.id }),
    };
  });
}
