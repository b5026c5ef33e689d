import type { Reservations } from '../../policy/reservations.ts';
import { orderedReservationsVersion } from '../contract/ledger-versions.ts';
import { ledgerLimits } from '../contract/limits.ts';
import type { OverReservedView, PoolView, ReservationView } from '../contract/views.ts';
import { freeSeats, isFloating, roomIn } from '../pools/free-seats.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Pool } from '../state/records.ts';

/**
 * The seats of a pool that reservations keep free. A reservation applies to all versions of a feature together, so its
 * seats are shown where checkouts take seats last: in the highest versions, and then in the overdraft.
 */
export function viewReserved(state: LedgerState, pool: Pool): Pick<PoolView, 'reserved' | 'reservations'> {
  const reservations = state.policy?.of(pool.featureName).reservations;
  if (reservations === undefined || reservations.kept === 0) return {};
  const pools = seatPoolsOf(state, pool.featureName).reverse();
  if (pools.some(({ count }) => count === Number.POSITIVE_INFINITY)) return {};

  let left = reservations.kept;
  const take = (seats: number): number => {
    const taken = Math.max(0, Math.min(left, seats));
    left -= taken;
    return taken;
  };
  const withinCount = pools.map((one) => take(freeSeats(one)));
  const shares = pools.map((one, at) => withinCount[at]! + take(roomIn(one) - withinCount[at]!));
  const at = pools.indexOf(pool);
  const reserved = shares[at] ?? 0;
  if (reserved === 0) return {};
  const before = shares.slice(0, at).reduce((sum, seats) => sum + seats, 0);
  return { reserved, reservations: subjectsOf(reservations, before, before + reserved) };
}

/** The subjects of the kept seats from `from` to `to`, if these seats are numbered in the order of the rules. */
function subjectsOf(reservations: Reservations, from: number, to: number): ReservationView[] {
  const found: ReservationView[] = [];
  for (const counted of reservations.unused()) {
    const share = reservations.shareOf(counted, to);
    if (share === 0 || found.length === ledgerLimits.reservationsListedMax) break;
    const count = share - reservations.shareOf(counted, from);
    if (count > 0) found.push({ by: counted.rule.by, name: counted.rule.name, count });
  }
  return found;
}

/** The features that have floating seats now, but fewer than the policy reserves. */
export function viewOverReserved(state: LedgerState): OverReservedView[] {
  const { policy } = state;
  if (policy === undefined) return [];
  const isOrdered = state.version >= orderedReservationsVersion;
  return [...state.features.keys()].flatMap((feature) => {
    if (!policy.counts(feature)) return [];
    const reserved = policy.of(feature).reservations.total;
    const seats = seatPoolsOf(state, feature).reduce((sum, { count, overdraft }) => sum + count + overdraft, 0);
    return seats > 0 && reserved > seats ? [{ feature, reserved, seats, isOrdered }] : [];
  });
}

function seatPoolsOf(state: LedgerState, feature: string): Pool[] {
  return (state.features.get(feature)?.pools ?? []).filter((pool) => isFloating(pool) && pool.units === undefined);
}
