import type { FeatureUse } from '@lic/protocol/api';
import { numberText } from '../../text/numbers.ts';
import { dayOf } from '../../text/times.ts';

/** Explains the advice to reduce a feature although people went without a seat. Empty for any other feature. */
export function pastShortageText(use: Pick<FeatureUse, 'advice' | 'counts' | 'peopleShort' | 'sizing'>): string {
  const { advice, counts, peopleShort, sizing } = use;
  if (advice?.action !== 'reduce' || peopleShort === 0 || sizing === undefined) return '';
  const { present, proposed } = sizing;
  const lastLower = counts.findLastIndex(({ licensed }) => licensed !== null && licensed < present.seats);
  const raise = counts[lastLower + 1];
  if (present.short > 0 || lastLower === -1 || raise === undefined)
    return `That would still have served ${proposed.servedPercent}% of requests immediately.`;
  const count = numberText(raise.licensed ?? 'uncounted');
  return `The shortages occurred before the count was raised to ${count} on ${dayOf(new Date(raise.from))}.`;
}
