import type { Reservations } from '../../policy/reservations.ts';
import { orderedReservationsVersion, usableSeatsVersion } from '../contract/ledger-versions.ts';
import type { OverReservedView, PoolView, ReservationView } from '../contract/views.ts';
import { freeSpanOf, type Span } from '../policy/reserve-rules.ts';
import { freeSeats, isFloating, roomIn } from '../pools/free-seats.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Pool } from '../state/records.ts';

/** The seats of a pool that reservations keep free. */
export function viewReserved(state: LedgerState, pool: Pool): Pick<PoolView, 'reserved' | 'isFullyReserved'> {
  const kept = keptIn(state, pool);
  if (kept === undefined) return {};
  const reserved = kept.to - kept.from;
  return kept.reservations.total >= seatsFrom(state, pool) ? { reserved, isFullyReserved: true } : { reserved };
}

/** The first `countMax` reservations that keep seats of a pool free, in the order of their rules. */
export function viewReservations(
  state: LedgerState,
  { feature, version }: Pick<PoolView, 'feature' | 'version'>,
  countMax: number,
): ReservationView[] {
  const pool = state.features.get(feature)?.pools.find((one) => one.version.text === version);
  const kept = pool && keptIn(state, pool);
  const found: ReservationView[] = [];
  for (const { rule, count } of kept?.reservations.between(kept.from, kept.to) ?? []) {
    if (found.length === countMax) break;
    found.push({ by: rule.by, name: rule.name, count });
  }
  return found;
}

/** Which of the seats that the reservations of its feature keep are in this pool. Undefined if none is. */
function keptIn(state: LedgerState, pool: Pool): (Span & { readonly reservations: Reservations }) | undefined {
  const reservations = state.policy?.of(pool.featureName).reservations;
  if (reservations === undefined || reservations.kept === 0 || pool.count === Number.POSITIVE_INFINITY)
    return undefined;
  const free =
    state.version < usableSeatsVersion ? unversionedSpanOf(state, pool, reservations.kept) : freeSpanOf(state, pool);
  const to = Math.min(free.to, reservations.kept);
  return to > free.from ? { reservations, from: free.from, to } : undefined;
}

/** The seats of a pool and of its feature's higher versions, which reservations take first. */
function seatsFrom(state: LedgerState, pool: Pool): number {
  const pools = seatPoolsOf(state, pool.featureName);
  return pools.slice(pools.indexOf(pool)).reduce((sum, { count }) => sum + count, 0);
}

/**
 * Before `usableSeatsVersion`, reservations keep seats of any version. They are shown where checkouts take seats last: in
 * the highest versions, and then in the overdraft.
 */
function unversionedSpanOf(state: LedgerState, pool: Pool, kept: number): Span {
  const pools = seatPoolsOf(state, pool.featureName).reverse();
  if (!pools.includes(pool) || pools.some(({ count }) => count === Number.POSITIVE_INFINITY)) return { from: 0, to: 0 };

  let left = kept;
  const take = (seats: number): number => {
    const taken = Math.max(0, Math.min(left, seats));
    left -= taken;
    return taken;
  };
  const withinCount = pools.map((one) => take(freeSeats(one)));
  const shares = pools.map((one, at) => withinCount[at]! + take(roomIn(one) - withinCount[at]!));
  const at = pools.indexOf(pool);
  const from = shares.slice(0, at).reduce((sum, seats) => sum + seats, 0);
  return { from, to: from + shares[at]! };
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
