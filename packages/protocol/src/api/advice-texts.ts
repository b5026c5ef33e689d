// The console imports this file, so it must not import a schema.
import { hourMs } from '@lic/runtime/internal/durations';
import { pluralForm } from '@lic/runtime/internal/text';
import type { Advice } from './renewal.ts';
import type { FeatureUse } from './usage.ts';

const countText = (count: number, one: string, many?: string): string =>
  `${count.toLocaleString('en-US')} ${pluralForm(count, one, many)}`;
const peopleText = (count: number): string => countText(count, 'person', 'people');

/** The advice on a feature in one short sentence, such as "Buy 11 more seats, for a total of 19." */
export function adviceSentence({ kind, pool }: Pick<FeatureUse, 'kind' | 'pool'>, advice: Advice): string {
  const { action, decision, recommended, change, range, reason } = advice;
  const unit = kind === 'tokens' ? 'token' : kind === 'metered' ? 'unit' : 'seat';
  const about = range === undefined ? '' : 'about ';
  const count = countText(recommended ?? 0, unit);
  if (decision === 'renew') return recommended === null ? 'Renew this feature.' : `Renew with ${about}${count}.`;
  if (action === 'cancel') return 'Cancel this unused feature.';
  if (action === 'buy')
    return `Buy ${about}${countText(change, `more ${unit}`)}, for a total of ${recommended?.toLocaleString('en-US')}.`;
  if (reason === 'NAMED_SHORT') return `Reassign the idle seats and ${change < 0 ? 'reduce to' : 'keep'} ${count}.`;
  if (action === 'reduce') return `Reduce to ${count}.`;
  if (reason === 'RESERVED') return `Keep ${count} and review the seat reservations in the policy.`;
  if (action === 'keep') return recommended === null ? 'Keep this feature.' : `Keep ${count}.`;
  if (pool !== undefined) return `See the advice for ${pool.feature}.`;
  if (reason === 'BLOCKED') return 'Check why checkouts were denied.';
  if (reason === 'TOO_SHORT') return 'The period is too short for a recommendation.';
  return 'No action needed.';
}

/** What {@link adviceDetails} needs besides the advice. */
export interface AdviceDetailsOptions {
  /** The day on which the feature was last used, in the reader's time zone. */
  readonly lastUsedOn: string | undefined;
  /** Formats an amount of the policy's currency. It is called only if the feature has a price. */
  readonly money: (cents: number) => string;
}

/** The reasons for a piece of advice as short paragraphs: the finding, the price, the gain and the evidence. */
export function adviceDetails(advice: Advice, { lastUsedOn, money }: AdviceDetailsOptions): string[] {
  const { text, centsPerYear = 0, gain, evidenceDays = 0, reason } = advice;
  const { people = 0, waitedMs = 0, centsPerPerson, centsPerHour } = gain ?? {};
  const price = (cents: number | undefined, per: string) => (cents ? `, at ${money(cents)} ${per}` : '');
  const waiting = waitedMs < hourMs ? 'less than an hour' : countText(Math.round(waitedMs / hourMs), 'hour');
  return [
    text,
    centsPerYear !== 0 && `The change ${centsPerYear < 0 ? 'saves' : 'costs'} ${money(Math.abs(centsPerYear))} a year.`,
    people > 0 &&
      `The change would have prevented waits or denials for ${peopleText(people)}${price(centsPerPerson, 'per person per year')}.`,
    waitedMs > 0 && `The change would have avoided ${waiting} of waiting${price(centsPerHour, 'per hour')}.`,
    evidenceDays > 0 &&
      reason !== 'TOO_SHORT' &&
      `This recommendation is based on ${countText(evidenceDays, 'day')} of usage records.`,
    lastUsedOn !== undefined && `The feature was last used on ${lastUsedOn}.`,
  ].filter((paragraph) => paragraph !== false);
}
