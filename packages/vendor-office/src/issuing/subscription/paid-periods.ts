import type { LicenseEntry, PeriodEvent } from '../../journal/entries.ts';

/** A line of the journal as far as it concerns a subscription, or an order that will become one. */
export type Recorded = Pick<LicenseEntry, 'reference' | 'period'>;

/** A period that is paid for. It has `mayReduce` also if a clerk has accepted its reduction. */
export type PaidPeriod = Extract<PeriodEvent, { type: 'paid' }> & {
  readonly reference: string;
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
  return events.flatMap(({ reference = '', period }) => {
    if (period?.type !== 'paid' || isRefunded(reference, events)) return [];
    const accepted = events.findIndex((one) => one.period?.type === 'reduction' && one.period.of === reference);
    if (accepted === -1) return { ...period, reference };
    return { ...period, reference, mayReduce: true, unseen: events.slice(accepted).map((one) => one.reference ?? '') };
  });
}
