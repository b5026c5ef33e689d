import type { LicenseFeature } from '@lic/core';
import { refusal } from '../causes/cause.ts';
import { type Day, dayOf } from '../input/calendar.ts';
import type { LicenseEntry } from '../journal/entries.ts';
import { poolOf } from './features.ts';

/**
 * The features of a trial or a single seat. A product opens one license, which names each feature once.
 *
 * @throws `ORDER_INVALID` if a count changes in the future.
 */
export function localFeatures(
  entries: readonly LicenseFeature[],
  { trialDays, isUncounted }: Pick<LicenseEntry, 'trialDays' | 'isUncounted'>,
  today: Day,
): LicenseFeature[] {
  const features = new Map<string, LicenseFeature>();
  const longestFirst = entries.toSorted((a, b) => dayOf(b.expiresAt) - dayOf(a.expiresAt) || 0);
  for (const { borrow: _, ...entry } of longestFirst) {
    const { graceDays: _grace, ...withoutGrace } = entry;
    if (!features.has(poolOf(entry)))
      features.set(poolOf(entry), trialDays === undefined ? entry : { ...withoutGrace, days: trialDays });
    else if (dayOf(entry.expiresAt) >= today) throw refusal({ code: 'localCountChanges', feature: entry.name });
  }
  return [...features.values()].map((feature) => (isUncounted === true ? uncounted(feature) : feature));
}

/**
 * Makes a plain feature uncounted. Sharing by host would do the same, but only the JavaScript client supports it
 * without servers.
 */
function uncounted(feature: LicenseFeature): LicenseFeature {
  const { overdraft: _, ...terms } = feature;
  return (feature.metered ?? feature.tokens ?? feature.named) === undefined
    ? { ...terms, count: 'uncounted' }
    : feature;
}

/** Whether a feature refuses a second process of the same user. */
export function allowsOneProcess({
  count,
  metered,
  tokens,
  named,
  suite,
  sharedBy,
  overdraft,
}: LicenseFeature): boolean {
  return count === 1 && (metered ?? tokens ?? named ?? suite ?? sharedBy ?? overdraft) === undefined;
}

/** The terms that every client supports without servers. */
const portableTerms: ReadonlySet<string> = new Set<keyof LicenseFeature>([
  'name',
  'version',
  'count',
  'suite',
  'partOf',
  'startsAt',
  'expiresAt',
  'days',
  'graceDays',
  'supportedUntil',
  'vendorData',
]);

/** The terms of a feature that only the JavaScript client supports without servers. */
export function unportableTerms(feature: LicenseFeature): string[] {
  return Object.entries(feature).flatMap(([term, value]) =>
    value === undefined || portableTerms.has(term) ? [] : term,
  );
}
