import type { CustomerHistory, TimelineEntry } from './journal.ts';

/**
 * A customer's orders, revocations and statements in the journal's order. Their times don't give that order, because
 * each process dates its entries by its own clock. Only a history that another store has built without a `timeline` is
 * sorted by time.
 */
export function timelineOf({ timeline, licenses, revocations, statements }: CustomerHistory): readonly TimelineEntry[] {
  return timeline ?? [...revocations, ...licenses, ...statements].sort((a, b) => Date.parse(a.at) - Date.parse(b.at));
}
