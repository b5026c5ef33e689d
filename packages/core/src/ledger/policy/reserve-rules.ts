import { type RuleView, viewRule } from '../../policy/document.ts';
import { unusedOf } from '../../policy/reservations.ts';
import type { SubjectRule } from '../../policy/rule-subjects.ts';
import { orderedReservationsVersion, usableSeatsVersion } from '../contract/ledger-versions.ts';
import type { Claimant } from '../pools/claims.ts';
import { floatingRoomIn, floatingSeatsAt } from '../pools/free-seats.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Pool, Source } from '../state/records.ts';
import { evaluatePolicy, type Requester } from './access.ts';

/** The seats that the reservations of a feature share. Earlier ledger versions also reserve seats that are not free. */
export function reservableSeats(state: LedgerState, feature: string): number {
  if (state.version < orderedReservationsVersion) return Number.POSITIVE_INFINITY;
  return floatingRoomIn(state.features.get(feature)?.pools ?? []);
}

/** Some of a feature's seats, from the number `from` up to but not including `to`. */
export interface Span {
  readonly from: number;
  readonly to: number;
}

/**
 * The free seats that decide what reservations keep in a pool. Reservations get the seats with the lowest numbers,
 * which are those of the highest version, since these serve every request. So a checkout of an unreserved seat moves no
 * reservation. Earlier ledger versions keep seats of any version.
 */
export function freeSpanOf(state: LedgerState, pool: Pool): Span {
  if (state.version < usableSeatsVersion) return { from: 0, to: reservableSeats(state, pool.featureName) };
  return spanOf(state, pool, (one) => floatingRoomIn([one]));
}

function spanOf(state: LedgerState, pool: Pool, seatsIn: (pool: Pool) => number): Span {
  const pools = state.features.get(pool.featureName)?.pools ?? [];
  const from = pools.slice(pools.indexOf(pool) + 1).reduce((sum, higher) => sum + seatsIn(higher), 0);
  return { from, to: from + seatsIn(pool) };
}

/** The free seats that the reservations of other clients leave the claim in a pool. Infinity if they keep none. */
export function unreservedIn(state: LedgerState, pool: Pool, claim: Requester): number {
  const kept = reservedForOthers(state, pool, claim);
  if (kept === 0) return Number.POSITIVE_INFINITY;
  const pools = state.version < usableSeatsVersion ? state.features.get(pool.featureName)?.pools : [pool];
  return floatingRoomIn(pools ?? []) - kept;
}

function reservedForOthers(state: LedgerState, pool: Pool, claim: Requester): number {
  const reservations = state.policy?.of(pool.featureName).reservations;
  if (reservations === undefined || reservations.kept === 0) return 0;
  const own = evaluatePolicy(state, pool.featureName, claim)!.reserve;
  const { from, to } = freeSpanOf(state, pool);
  return reservations.keptFrom(own, to) - reservations.keptFrom(own, from);
}

/**
 * The free seats of the pool that are reserved for the claim, which may pass the queue for them. Earlier ledger versions
 * count all its unused seats.
 */
export function ownReserved(state: LedgerState, pool: Pool, claim: Requester): number {
  const reservations = state.policy?.of(pool.featureName).reservations;
  if (reservations === undefined || reservations.kept < 1) return 0;
  const own = evaluatePolicy(state, pool.featureName, claim)!.reserve.map(({ counted }) => counted);
  if (state.version < usableSeatsVersion) return own.reduce((sum, one) => sum + unusedOf(one), 0);
  const { from, to } = freeSpanOf(state, pool);
  return own.reduce((sum, one) => sum + reservations.shareOf(one, to) - reservations.shareOf(one, from), 0);
}

/** The seats of the pool that others' reservations would keep if every seat were free, and the first of those rules. */
export function reservedWhenUnused(
  state: LedgerState,
  pool: Pool,
  claim: Requester,
  timeMs: number,
): { readonly seats: number; readonly rule: SubjectRule } | undefined {
  const reservations = state.policy?.of(pool.featureName).reservations.whenUnused();
  if (reservations === undefined || reservations.total === 0) return undefined;
  const own = evaluatePolicy(state, pool.featureName, claim)!.reserve;
  const { from, to } = spanOf(state, pool, (one) => floatingSeatsAt(one, timeMs));
  const seats = reservations.keptFrom(own, to) - reservations.keptFrom(own, from);
  return seats === 0 ? undefined : { seats, rule: reservations.firstExcept(own, from)!.rule };
}

/** The first reservation that keeps seats of any of the sources from the claimant. */
export function firstBlockingReservation(
  state: LedgerState,
  sources: readonly Source[],
  claimant: Claimant,
): RuleView | undefined {
  const pool = sources.find((source) => reservedForOthers(state, source.pool, claimant) > 0)?.pool;
  if (pool === undefined) return undefined;
  const own = evaluatePolicy(state, pool.featureName, claimant)!.reserve;
  const { reservations } = state.policy!.of(pool.featureName);
  return viewRule(reservations.firstExcept(own, freeSpanOf(state, pool).from)!.rule);
}
