import { dayMs } from '@lic/runtime/internal/durations';
import { type LicenseFeature, releaseSchema } from './license.ts';

/** Whether `text` is a date without a time. */
const isDate = (text: string): boolean => !text.includes('T');

/**
 * The first millisecond (UTC) at which a feature may be used. A date starts at 00:00. 0 if the feature has no
 * `startsAt`.
 */
export const featureStartMs = ({ startsAt }: Pick<LicenseFeature, 'startsAt'>): number =>
  startsAt === undefined ? 0 : Date.parse(startsAt);

/**
 * The first millisecond (UTC) at which a feature has expired. It may be used while license time is *below* this. A date
 * runs to the end of that day, so the result is 00:00 of the next day. An instant is itself the end. The result is
 * `Infinity` for a permanent feature. JSON can't express that, so keep it out of records.
 */
export const featureEndMs = ({ expiresAt }: Pick<LicenseFeature, 'expiresAt'>): number => endOf(expiresAt);

/** The first millisecond (UTC) after the grace days of a feature. From then on it provides no seats or units. */
export const featureGraceEndMs = ({
  expiresAt,
  graceDays = 0,
}: Pick<LicenseFeature, 'expiresAt' | 'graceDays'>): number => endOf(expiresAt) + graceDays * dayMs;

/** Formats a start for people: as the first valid day, such as `2027-01-01 UTC`, or with the time if it is not midnight. */
export function startText(startMs: number): string {
  const length = startMs % dayMs === 0 ? 10 : 16;
  return `${new Date(startMs).toISOString().slice(0, length).replace('T', ' ')} UTC`;
}

/**
 * Formats an expiry for people: as the last valid day, such as `2026-12-31 UTC`, or with the time if it is not
 * midnight.
 */
export function endText(endMs: number): string {
  return startText(endMs % dayMs === 0 ? endMs - dayMs : endMs);
}

/** Releases from this millisecond (UTC) on are not covered by the feature. `Infinity` if it covers all releases. */
export const featureSupportEndMs = ({ supportedUntil }: Pick<LicenseFeature, 'supportedUntil'>): number =>
  endOf(supportedUntil);

/**
 * The time of a product release in milliseconds UTC; for a date its 00:00. Undefined if the text is neither a date nor
 * an instant.
 */
export const releaseMs = (releasedAt: string): number | undefined =>
  releaseSchema.safeParse(releasedAt).success ? Date.parse(releasedAt) : undefined;

function endOf(text: string | undefined): number {
  return text === undefined ? Infinity : Date.parse(text) + (isDate(text) ? dayMs : 0);
}
