import { compareVersions, type LicenseFeature, seatTimelines, timelineLosses } from '@lic/core';
import type { FeatureRemark } from '../concern.ts';
import { graceEndOf, poolOf, withMembers } from '../features.ts';
import { type Term, termText, worseTerms } from './best-terms.ts';
import type { PoolChange } from './pool-change.ts';

/**
 * Finds the pools whose seats the next file replaces by seats with worse terms. Seats that nothing replaces are left to
 * the comparison of timelines.
 */
export function lostTerms({ before, after, today }: PoolChange, nowMs: number): FeatureRemark[] {
  const running = before.entries.filter((entry) => graceEndOf(entry) >= today);
  // All entries of a pool have the same terms.
  const pools = new Map(running.map((entry) => [poolOf(entry), entry]));
  return [...pools.values()].flatMap((old): FeatureRemark[] => {
    const had = before.entries.filter((entry) => serves(entry, old));
    const gets = after.entries.filter((entry) => serves(entry, old));
    const losesSeats = (adapt: (all: readonly LicenseFeature[]) => LicenseFeature[]): boolean => {
      const timelinesOf = (all: readonly LicenseFeature[]) => seatTimelines([{ id: '', features: adapt(all) }], nowMs);
      const names = withMembers(old).map(({ name }) => name);
      return timelineLosses(timelinesOf(had), timelinesOf(gets)).some(({ feature }) => names.includes(feature));
    };
    if (losesSeats(withoutGrace)) return [];

    const lostIn = (entry: LicenseFeature): Term[] => termsLost(old, entry);
    const losesTerms = losesSeats((all) => withoutGrace(all.filter((entry) => lostIn(entry).length === 0)));
    const terms = new Set(losesTerms ? gets.flatMap(lostIn) : []);
    if (losesSeats((all) => [...all])) terms.add('graceDays');
    return terms.size === 0 ? [] : [{ feature: old.name, cause: { code: 'termsLost', terms: [...terms] } }];
  });
}

/** Whether an entry can serve a checkout that `old` serves: as the same feature, as a suite, or with tokens. */
function serves(entry: LicenseFeature, old: LicenseFeature): boolean {
  const servedBy = (one: LicenseFeature) => [one, ...(one.suite ?? one.tokens ?? [])];
  return servedBy(old).some(({ name, version }) =>
    servedBy(entry).some((one) => one.name === name && compareVersions(one.version, version) >= 0),
  );
}

/** Permanent entries have no grace period, so that term is compared by the days that it grants. */
function termsLost(old: LicenseFeature, next: LicenseFeature): Term[] {
  const worse = worseTerms(old, next).filter((term) => term !== 'graceDays');
  // Only the product knows what its data unlocks, so any change may be a loss.
  const losesData = old.vendorData !== undefined && termText(old, 'vendorData') !== termText(next, 'vendorData');
  return losesData ? [...worse, 'vendorData'] : worse;
}

function withoutGrace(entries: readonly LicenseFeature[]): LicenseFeature[] {
  return entries.map((entry) => ({ ...entry, graceDays: 0 }));
}
