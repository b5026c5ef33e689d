import { grantsOf, queuedCheckoutsOf } from '../sessions/sessions.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Grant, QueuedCheckout, Session } from '../state/records.ts';

/** Grants that a reclaim treats alike. A booking is alone in its group, since draws change its seats. */
export interface GrantGroup {
  readonly first: Grant;
  /** The seats of all grants but the first. */
  otherSeats: number;
}

/** A session's grants in groups, and one of each kind of its queue entries. */
export interface GroupedHoldings {
  readonly grants: readonly GrantGroup[];
  readonly entries: readonly QueuedCheckout[];
}

/** The groups of a crashed service are needed for each request of its successor. */
const cache = new WeakMap<Session, { readonly key: string; readonly grouped: GroupedHoldings }>();

/** O(1) as long as the session's holdings and the license stay the same. */
export function groupedHoldingsOf(state: LedgerState, session: Session): GroupedHoldings {
  // Only a request adds a holding, and a holding only moves on from the queue to a grant and to its end.
  const key = `${session.lastSeq} ${session.queued} ${session.grants} ${state.licenseHash}`;
  const known = cache.get(session);
  if (known?.key === key) return known.grouped;
  const grouped = { grants: groupGrants(grantsOf(session)), entries: oneOfEachKind(queuedCheckoutsOf(session)) };
  cache.set(session, { key, grouped });
  return grouped;
}

function groupGrants(grants: readonly Grant[]): readonly GrantGroup[] {
  const groups = new Map<string, GrantGroup>();
  for (const grant of grants) {
    const { serial, pool, leaseMs, holdMs, booked, count } = grant;
    const key = booked === undefined ? `${pool.serial} ${leaseMs} ${holdMs}` : `${serial}`;
    const group = groups.get(key);
    if (group === undefined) groups.set(key, { first: grant, otherSeats: 0 });
    else group.otherSeats += count;
  }
  return [...groups.values()];
}

function oneOfEachKind(entries: readonly QueuedCheckout[]): readonly QueuedCheckout[] {
  const kindOf = ({ feature, leaseMs, holdMs, isBooking }: QueuedCheckout): string =>
    `${feature.name} ${leaseMs} ${holdMs} ${isBooking}`;
  return [...new Map(entries.map((entry) => [kindOf(entry), entry])).values()];
}
