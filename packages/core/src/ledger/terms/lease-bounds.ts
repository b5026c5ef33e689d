import type { SuppliedFeature } from '../../license/packages.ts';
import type { LedgerSettings } from '../commands/commands.ts';
import { ledgerLimits } from '../contract/limits.ts';
import type { LedgerState } from '../state/ledger-state.ts';

/**
 * How long the leader waits for a message from a client before it reclaims the client's seats
 * (guarantee L3 Hold), whole ms.
 */
export function holdOf(leaseMs: number, settings: LedgerSettings): number {
  return Math.ceil(leaseMs * (1 + settings.drift) + settings.marginMs);
}

/** The lease of a feature: its own or the default, raised to the minimum unless short ones are allowed. */
export function leaseOf(feature: SuppliedFeature, settings: LedgerSettings): number {
  return allowedLease(feature.leaseSeconds === undefined ? settings.leaseMs : feature.leaseSeconds * 1000, settings);
}

/** Recomputes `state.leases`. Must be called after the license's leases or their extension have changed. */
export function fitLeases(state: LedgerState, settings: LedgerSettings): void {
  const pools = state.licensed;
  const extraHoldMs = Math.ceil(state.leaseExtensionMs * (1 + settings.drift));
  const baseLeaseMs = allowedLease(settings.leaseMs, settings);
  const longestLeaseMs = pools.reduce((most, { leaseMs }) => Math.max(most, leaseMs), baseLeaseMs);
  const shortestLeaseMs = pools.reduce((least, { leaseMs }) => Math.min(least, leaseMs), baseLeaseMs);
  state.leases = {
    baseLeaseMs,
    baseHoldMs: holdOf(baseLeaseMs, settings),
    longestLeaseMs,
    longestHoldMs: holdOf(longestLeaseMs, settings) + extraHoldMs,
    shortestHoldMs: holdOf(shortestLeaseMs, settings) + extraHoldMs,
    extraHoldMs,
  };
}

function allowedLease(leaseMs: number, settings: LedgerSettings): number {
  const leastMs = settings.allowShortLeases ? 1 : ledgerLimits.leaseMsMin;
  return Math.max(leastMs, Math.round(leaseMs));
}
