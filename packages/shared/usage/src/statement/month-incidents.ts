import type { Statement } from '@lic/core';
import { dayMs } from '@lic/runtime/internal/durations';
import type { TimeSpan } from '../records/selection.ts';
import type { PlacedRecord } from '../time/timeline.ts';

/** The date of these incidents is up to the customer's clock, so it alone must not decide which statement has them. */
const timeCodes: ReadonlySet<string> = new Set(['TIME_RESET', 'TIME_STEP_REFUSED']);
/** A reset is also listed in the months that begin before servers have run for this long after it. */
const carriedMs = 31 * dayMs;

/**
 * The incidents of a month. Those about license time also count for all earlier months, whose statements may still be
 * due. A reset also counts for the next month, since it may have gone back into a month that is already reported.
 */
export class MonthIncidents {
  readonly #span: TimeSpan;
  /** Those before the month count only if `untilMs` gets past its start. */
  readonly #incidents: { readonly code: string; untilMs: number }[] = [];
  /** The license time before the last reset. */
  #undoneMs = Number.NEGATIVE_INFINITY;

  constructor(span: TimeSpan) {
    this.#span = span;
  }

  get all(): Statement['incidents'] {
    const times = new Map<string, number>();
    for (const { code, untilMs } of this.#incidents)
      if (untilMs >= this.#span.fromMs) times.set(code, (times.get(code) ?? 0) + 1);
    return [...times].map(([code, count]) => ({ code, times: count }));
  }

  take(record: PlacedRecord, atMs: number): void {
    const { fromMs, toMs } = this.#span;
    const { lostMs = 0 } = record;
    if (lostMs > 0)
      for (const incident of this.#incidents) if (atMs - lostMs <= incident.untilMs) incident.untilMs += lostMs;
    if (record.kind === 'timeReset') this.#undoneMs = Date.parse(record.from);
    if (record.kind !== 'incident') return;
    const { code } = record;
    if (atMs >= fromMs && (atMs < toMs || timeCodes.has(code))) this.#incidents.push({ code, untilMs: atMs });
    else if (code === 'TIME_RESET' && this.#undoneMs >= fromMs)
      this.#incidents.push({ code, untilMs: atMs + carriedMs });
  }
}
