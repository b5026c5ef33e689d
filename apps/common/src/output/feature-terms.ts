import { featureEndMs, featureStartMs, type LicenseFeature } from '@lic/core';
import { describeFeature, endText, featureGraceEndMs } from '@lic/core/internal';
import { plural, pluralForm } from '@lic/runtime/internal/text';
import { coverageTexts } from './coverage.ts';
import { plain, print, printTable, style } from './print.ts';
import { momentText } from './readable.ts';

/** The counts of a feature or a pool. */
interface Counted extends Pick<LicenseFeature, 'count' | 'overdraft' | 'metered'> {
  readonly named?: object | undefined;
}

/**
 * A count with its overdraft, and with its unit unless that is plain seats: `10 + 2`, `500 units a month`, `5 named`.
 */
export function countText({ count, overdraft, metered, named }: Counted): string {
  const number = overdraft === undefined ? String(count) : `${count} + ${overdraft}`;
  if (metered === undefined) return named === undefined ? number : `${number} named`;
  const units = `${number} ${pluralForm(Number(number), 'unit')}`;
  return metered === 'once' ? units : `${units} a ${metered}`;
}

/** A start time: only the date if it is at midnight, else the date and time. */
export function startText(startMs: number): string {
  return momentText(new Date(startMs).toISOString()).replace(' 00:00', '');
}

/** The terms in the table, and in `coverageTexts`. */
const shownElsewhere = new Set([
  'count',
  'metered',
  'partOf',
  'startsAt',
  'expiresAt',
  'days',
  'package',
  'suite',
  'tokens',
]);

/** Prints the features of a license with all their terms. Counts and dates read as in `lic status`. */
export function showFeatures(features: readonly LicenseFeature[], nowMs: number): void {
  printTable(
    ['FEATURE', 'VERSION', 'SEATS', 'FROM', 'UNTIL'],
    features.map((feature) => [
      feature.name,
      feature.version,
      feature.partOf === undefined ? countText(feature) : `${feature.count} of ${feature.partOf}`,
      feature.startsAt === undefined ? '-' : startText(featureStartMs(feature)),
      feature.days === undefined ? untilText(feature, nowMs) : trialText(feature, feature.days, nowMs),
    ]),
  );
  for (const feature of features) {
    const terms = describeFeature(feature).flatMap(({ key, texts }) => (shownElsewhere.has(key) ? [] : texts));
    for (const text of [
      ...coverageTexts(feature),
      ...terms.map((term) => `${feature.name} ${feature.version}: ${term}`),
    ])
      print(style('dim', plain(text)));
  }
}

function trialText(feature: LicenseFeature, dayCount: number, nowMs: number): string {
  const days = `${plural(dayCount, 'day')} from first use`;
  return feature.expiresAt === undefined ? days : `${days}, but no later than ${untilText(feature, nowMs)}`;
}

function untilText(feature: LicenseFeature, nowMs: number): string {
  if (feature.expiresAt === undefined) return 'permanent';
  const endMs = featureEndMs(feature);
  if (nowMs < endMs) return endText(endMs);
  return `${endText(endMs)} (${nowMs < featureGraceEndMs(feature) ? 'grace' : 'expired'})`;
}
