import { dayMs } from '@lic/runtime/internal/durations';
import { dayOf } from '../../input/calendar.ts';
import type { LicenseEntry, PeriodEvent } from '../../journal/entries.ts';

/** A line of the journal as far as it concerns a subscription, or an order that will become one. */
export type Recorded = Pick<LicenseEntry, 'reference' | 'period'>;

/** The event that says that some days are paid for. */
export type Payment = Extract<PeriodEvent, { type: 'paid' }>;
/** The event that cuts earlier periods. */
export type End = Extract<PeriodEvent, { type: 'end' }>;

/** A period that is paid for. It has `mayReduce` also if a clerk has accepted its reduction. */
export type PaidPeriod = Payment & {
  readonly reference: string;
  /** The instant that orders overlapping periods. The latest one decides. */
  readonly rankMs: number;
  /** The ends that cut this period, or some of its items. */
  readonly ends: readonly End[];
  /** The events that were recorded after a clerk had accepted its reduction, and that it therefore does not replace. */
  readonly unseen?: readonly string[];
};

/** The events that count, among a customer's standing orders: a cancellation or a new start ends all before it. */
export function eventsIn(standing: readonly LicenseEntry[]): LicenseEntry[] {
  const start = standing.findLastIndex(({ reasons }) => reasons.includes('cancel') || reasons.includes('startOver'));
  return standing.slice(Math.max(0, start)).filter(({ period }) => period !== undefined);
}

/** What other orders had sold to a customer before the first event that counts. Undefined if that was a trial. */
export function soldBefore(standing: readonly LicenseEntry[]): LicenseEntry | undefined {
  const [first] = eventsIn(standing);
  const sold = first === undefined ? standing.at(-1) : standing[standing.indexOf(first) - 1];
  return sold?.trialDays === undefined ? sold : undefined;
}

/** Whether an event has a refund that is not refunded itself. */
export function isRefunded(reference: string | undefined, events: readonly Recorded[]): boolean {
  const refunds = events.filter(({ period }) => period?.type === 'refund');
  return refunds.some(
    (refund) =>
      refund.period?.type === 'refund' &&
      refund.period.of === reference &&
      !isRefunded(
        refund.reference,
        refunds.filter((other) => other !== refund),
      ),
  );
}

/** The periods that are not refunded. The sequence of the shop's events does not matter. */
export function paidPeriods(events: readonly Recorded[]): PaidPeriod[] {
  const ends = events.flatMap(({ reference, period }) =>
    period?.type === 'end' && !isRefunded(reference, events) ? period : [],
  );
  const lastDays = new Set(events.flatMap(({ period }) => (period?.type === 'paid' ? dayOf(period.until) : [])));
  return events.flatMap(({ reference = '', period }) => {
    if (period?.type !== 'paid' || isRefunded(reference, events)) return [];
    const billedMs = Date.parse(period.at ?? period.from);
    // A shop renews during the old period's last day, and a change with `at` on that day must outrank the renewal.
    // Among periods without `at`, this keeps the order of their first days.
    const isUndatedRenewal = period.at === undefined && lastDays.has(dayOf(period.from) - 1);
    const paid: PaidPeriod = {
      ...period,
      reference,
      rankMs: isUndatedRenewal ? billedMs - dayMs + 1 : billedMs,
      ends: ends.filter(({ at, subscription }) => subscription === period.subscription && billedMs < Date.parse(at)),
    };
    const accepted = events.findIndex((one) => one.period?.type === 'reduction' && one.period.of === reference);
    if (accepted === -1) return paid;
    return { ...paid, mayReduce: true, unseen: events.slice(accepted).map((one) => one.reference ?? '') };
  });
}
