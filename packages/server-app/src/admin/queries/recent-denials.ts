import type { Denial, DeniedRequest, Ledger, LedgerResult } from '@lic/core';
import { denialCodes, holderDetailsOf, wordedDenial } from '@lic/core/internal/ledger';
import type { Query } from '@lic/protocol';
import type { DenialPage } from '@lic/protocol/internal/api';
import { mapInSteps, search } from '../paging/search.ts';
import { type Reader, requestsFor } from './request-filters.ts';

/** Different denials that are remembered. The usage record has all, but without their rules. */
export const recentDenialsMax = 1_000;

type Remembered = Omit<DeniedRequest, 'version'> &
  Partial<Pick<Denial, 'message' | 'rule'>> & { readonly atMs: number; readonly times: number };

/** The latest denials that this server has applied. */
export class RecentDenials {
  readonly #ledger: Pick<Ledger, 'summary' | 'groupsOf'>;
  /** Oldest first. */
  readonly #denials = new Map<string, Remembered>();

  constructor(ledger: Pick<Ledger, 'summary' | 'groupsOf'>) {
    this.#ledger = ledger;
  }

  applied({ events, reply }: LedgerResult): void {
    for (const event of events) {
      if (event.kind === 'timeReset') this.#redate();
      else if (event.kind === 'denied') {
        // A command also reports the repeats of earlier denials, which its reply is not about.
        const isReplied =
          reply.kind === 'denied' && reply.denial.code === event.code && reply.denial.feature === event.feature;
        const isLast = event.times === 1 && event === events.findLast(({ kind }) => kind === 'denied');
        this.#add(event, event.times, isReplied && isLast ? reply.denial : undefined);
      } else if (event.kind === 'unqueued' && event.denial !== undefined) {
        this.#add({ ...event.entry, code: event.denial.code }, 1, event.denial);
      }
    }
  }

  newestFirst(): readonly Remembered[] {
    return [...this.#denials.values()].reverse();
  }

  *page(query: Query<'denials'>, reader: Reader): Generator<void, DenialPage> {
    const { namesOf, groupsIn, isWanted, orders } = requestsFor(this.#ledger, query, reader);
    const { rows, total } = yield* search(this.newestFirst(), query, {
      textOf: (denial) => `${denial.feature} ${denial.code} ${namesOf(denial)}`,
      isWanted,
      orders: { ...orders, at: ({ atMs }) => atMs, times: ({ times }) => times, code: ({ code }) => code },
    });
    const shown = yield* mapInSteps(rows, ({ atMs, ...denial }) => ({
      at: new Date(atMs).toISOString(),
      ...denial,
      ...groupsIn(denial),
      advice: denialCodes[denial.code].explanation,
    }));
    return { rows: shown, total };
  }

  /** No denial stays dated in a time that was undone. */
  #redate(): void {
    const nowMs = this.#ledger.summary().licenseTimeMs;
    for (const [key, denial] of this.#denials)
      if (denial.atMs > nowMs) this.#denials.set(key, { ...denial, atMs: nowMs });
  }

  /** Denials that differ only in their labels share a row, which has the latest label that is known. */
  #add(request: DeniedRequest, more: number, denial: Denial | undefined): void {
    const { feature, count, user, host, project, via, code } = request;
    const key = JSON.stringify([feature, count, user, host, project, via, code]);
    const known = this.#denials.get(key);
    const details = holderDetailsOf({ project, via, label: request.label ?? known?.label });
    const { message, rule } = (denial && wordedDenial(denial)) ?? known ?? {};
    const [atMs, times] = [this.#ledger.summary().licenseTimeMs, (known?.times ?? 0) + more];
    this.#denials.delete(key);
    this.#denials.set(key, { feature, count, user, host, ...details, code, atMs, times, message, rule });
    const [oldest = ''] = this.#denials.keys();
    if (this.#denials.size > recentDenialsMax) this.#denials.delete(oldest);
  }
}
