import type { LicenseEntry, PeriodEvent } from '../../journal/entries.ts';

/** A line of the journal as far as it concerns a subscription, or an order that will become one. */
export type Recorded = Pick<LicenseEntry, 'reference' | 'period'>;

/** A period that is paid for. It has `mayReduce` also if a clerk has accepted its reduction. */
export type PaidPeriod = Extract<PeriodEvent, { type: 'paid' }> & { readonly reference: string };

/** The events that count, among a customer's standing orders: a cancellation or a new start ends all before it. */
export function eventsIn(standing: readonly LicenseEntry[]): LicenseEntry[] {
  const start = standing.findLastIndex(({ reasons }) => reasons.includes('cancel') || reasons.includes('startOver'));
  return standing.slice(Math.max(0, start)).filter(({ period }) => period !== undefined);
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

/** The periods that are not refunded. The sequence of the events does not matter. */
export function paidPeriods(events: readonly Recorded[]): PaidPeriod[] {
  const accepted = new Set(events.flatMap(({ period }) => (period?.type === 'reduction' ? period.of : [])));
  return events.flatMap(({ reference = '', period }) =>
    period?.type !== 'paid' || isRefunded(reference, events)
      ? []
      : { ...period, reference, ...(accepted.has(reference) && { mayReduce: true }) },
  );
}
