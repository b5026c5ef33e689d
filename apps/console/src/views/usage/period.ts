import { dayMs } from '@lic/runtime/internal/durations';
import type { Query } from '../../api/endpoint.ts';
import { linkTo, route } from '../../page/route.ts';
import { dayOf, userZone } from '../../text/times.ts';

/** Longer periods are shown by month. */
const daysShownMax = 100;

/** The first and the last day, in the user's zone, as the API takes them. */
export type Period = {
  readonly from: string;
  readonly to: string;
  readonly per: 'day' | 'month';
  readonly zone: string;
  /** The target of the advice, if one was chosen. */
  readonly target?: string;
};

/** The first days of the usual periods that end today, each with its name. */
export function usualPeriods(nowMs: number) {
  const now = new Date(nowMs);
  const lastDays = (days: number) =>
    [dayOf(new Date(now.getFullYear(), now.getMonth(), now.getDate() - days + 1)), `${days} days`] as const;
  return [
    lastDays(7),
    lastDays(30),
    lastDays(90),
    [dayOf(new Date(now.getFullYear(), now.getMonth() - 11)), '12 months'],
  ] as const;
}

/** The period that the URL names, by default the last 30 days. */
export function periodOf(parameters: Readonly<Record<string, string>>, nowMs: number): Period {
  const { from = usualPeriods(nowMs)[1][0], to = dayOf(new Date(nowMs)), target } = parameters;
  return {
    from,
    to,
    per: Date.parse(to) - Date.parse(from) < daysShownMax * dayMs ? 'day' : 'month',
    zone: userZone,
    ...(target && { target }),
  };
}

/** A link to another report about the same period. */
export function linkToReport(query: Query = {}): string {
  const { from, to, target } = route.value.parameters;
  return linkTo('usage', { ...query, from, to, target });
}
