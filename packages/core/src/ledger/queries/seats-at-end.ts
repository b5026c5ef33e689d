import { borrowBy } from '../borrows/borrow-records.ts';
import { serialOf } from '../contract/public-ids.ts';
import type { SeatsAtEnd } from '../contract/views.ts';
import { isNamed, seatOf } from '../pools/named-users.ts';
import { identityOf } from '../state/holder-identity.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { kinds } from '../state/record-kinds.ts';
import type { Borrow, Grant, Share } from '../state/records.ts';

type Held = Grant | Borrow;

/** Predicts the seats that revoking these grants, or returning this borrow, would free. Skips unknown ids. */
export function seatsAtEnd(state: LedgerState, ids: readonly string[]): SeatsAtEnd {
  const total = { freed: 0, shared: 0, lingering: 0, assigned: 0 };
  for (const leaving of byShare(state, ids)) {
    const seats = leaving.reduce((most, { count }) => Math.max(most, count), 0);
    if (leaving.some(isOnNamedSeat)) {
      total.assigned += seats;
      continue;
    }
    const shared = Math.min(seats, seatsOfOthers(leaving));
    const deferred = leaving.reduce((most, held) => Math.max(most, deferredSeats(state, held)), 0);
    const lingering = Math.min(seats - shared, deferred);
    total.shared += shared;
    total.lingering += lingering;
    total.freed += seats - shared - lingering;
  }
  return total;
}

/** Groups the records that use the same seats. */
function byShare(state: LedgerState, ids: readonly string[]): Iterable<readonly Held[]> {
  const groups = new Map<Share | Held, Held[]>();
  for (const id of new Set(ids)) {
    const held = state.grants.get(serialOf('g', id)) ?? borrowBy(state, id);
    if (held === undefined) continue;
    const group = groups.get(held.share ?? held) ?? [];
    group.push(held);
    groups.set(held.share ?? held, group);
  }
  return groups.values();
}

function isOnNamedSeat(held: Held): boolean {
  const { user } = held.kind === kinds.borrow ? held : identityOf(held);
  return isNamed(held.pool) && seatOf(held.pool, user) !== undefined;
}

/** A share has as many seats as its largest remaining checkout. */
function seatsOfOthers(leaving: readonly Held[]): number {
  const remaining = leaving[0]?.share?.counts.filter(
    ({ count, users }) => users > leaving.filter((held) => held.count === count).length,
  );
  return (remaining ?? []).reduce((most, { count }) => Math.max(most, count), 0);
}

function deferredSeats({ timeMs }: LedgerState, held: Held): number {
  const deferred = held.kind === kinds.borrow && held.pool.isUsable ? held.deferredLinger : undefined;
  return deferred !== undefined && deferred.untilMs > timeMs ? deferred.count : 0;
}
