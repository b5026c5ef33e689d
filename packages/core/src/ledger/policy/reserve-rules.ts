import { type RuleView, viewRule } from '../../policy/document.ts';
import { unusedOf } from '../../policy/reservations.ts';
import { orderedReservationsVersion } from '../contract/ledger-versions.ts';
import type { Claimant } from '../pools/claims.ts';
import { floatingRoomIn } from '../pools/free-seats.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Source } from '../state/records.ts';
import { evaluatePolicy, type Requester } from './access.ts';

/** The seats that the reservations of a feature share. Earlier ledger versions also reserve seats that are not free. */
export function reservableSeats(state: LedgerState, feature: string): number {
  if (state.version < orderedReservationsVersion) return Number.POSITIVE_INFINITY;
  return floatingRoomIn(state.features.get(feature)?.pools ?? []);
}

/** The seats of the feature that are the shares of other clients' reservations. */
export function reservedForOthers(state: LedgerState, feature: string, claim: Requester): number {
  const reservations = state.policy?.of(feature).reservations;
  if (reservations === undefined || reservations.kept === 0) return 0;
  return reservations.keptFrom(evaluatePolicy(state, feature, claim)!.reserve, reservableSeats(state, feature));
}

/**
 * Seats that are reserved for the claim and not taken. A claim for that many may pass the queue, but gets only its
 * share: if the share is smaller, all other free seats are in `reservedForOthers`.
 */
export function ownReserved(state: LedgerState, feature: string, claim: Requester): number {
  if ((state.policy?.of(feature).reservations.kept ?? 0) === 0) return 0;
  return evaluatePolicy(state, feature, claim)!.reserve.reduce((sum, { counted }) => sum + unusedOf(counted), 0);
}

/** The first reservation that keeps seats of any of the sources from the claimant. */
export function firstBlockingReservation(
  state: LedgerState,
  sources: readonly Source[],
  claimant: Claimant,
): RuleView | undefined {
  for (const name of new Set(sources.map(({ pool }) => pool.featureName))) {
    const rule = blockingReservation(state, name, claimant);
    if (rule !== undefined) return rule;
  }
  return undefined;
}

/** The first reservation that keeps seats from the claim. */
function blockingReservation(state: LedgerState, feature: string, claim: Requester): RuleView | undefined {
  if (state.policy === undefined) return undefined;
  const { reservations } = state.policy.of(feature);
  const first = reservations.firstExcept(evaluatePolicy(state, feature, claim)!.reserve);
  if (first === undefined || reservations.shareOf(first, reservableSeats(state, feature)) === 0) return undefined;
  return viewRule(first.rule);
}
