import type { LedgerSettings } from '../commands/commands.ts';
import { ledgerLimits } from '../contract/limits.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Pool } from '../state/records.ts';

/** A feature of the license, or its pool. */
interface Leased {
  readonly leaseSeconds?: number | undefined;
}

/**
 * How long the leader waits for a message from a client before it reclaims the client's seats
 * (guarantee L3 Hold), whole ms.
 */
export function holdOf(leaseMs: number, settings: LedgerSettings): number {
  return Math.ceil(leaseMs * (1 + settings.drift) + settings.marginMs);
}

/** The lease of a feature: its own or the default, raised to the minimum unless short ones are allowed. */
export function leaseOf(feature: Leased, settings: LedgerSettings): number {
  return allowedLease(feature.leaseSeconds === undefined ? settings.leaseMs : feature.leaseSeconds * 1000, settings);
}

/** The longest hold that these pools would have under the settings, without the lease extension. 0 without pools. */
export function longestHoldUnder(pools: readonly Leased[], settings: LedgerSettings): number {
  return pools.reduce((most, pool) => Math.max(most, holdOf(leaseOf(pool, settings), settings)), 0);
}

/** Like {@link longestHoldUnder}, for all licensed pools and the default lease. */
export function longestLicensedHoldUnder({ licensed }: LedgerState, settings: LedgerSettings): number {
  return longestHoldUnder([...licensed, { leaseSeconds: undefined }], settings);
}

/** Returns `settings`, raised so that no hold is shorter than under `other`. */
export function coveringSettings(settings: LedgerSettings, other: LedgerSettings): LedgerSettings {
  return {
    ...settings,
    leaseMs: Math.max(settings.leaseMs, other.leaseMs),
    drift: Math.max(settings.drift, other.drift),
    marginMs: Math.max(settings.marginMs, other.marginMs),
    allowShortLeases: settings.allowShortLeases && other.allowShortLeases,
  };
}

/** Sets the lease and the reclaim timeout of the pool's next grants. */
export function fitPoolLease(pool: Pool, settings: LedgerSettings): void {
  pool.leaseMs = leaseOf(pool, settings);
  pool.holdMs = holdOf(pool.leaseMs, settings);
}

/** Recomputes `state.leases`. Must be called after the license's leases, their extension or the settings have changed. */
export function fitLeases(state: LedgerState, settings: LedgerSettings): void {
  const pools = state.licensed;
  const earlier = state.earlierSettings;
  const drift = Math.max(settings.drift, earlier?.longest.drift ?? 0);
  const extraHoldMs = Math.ceil(state.leaseExtensionMs * (1 + drift));
  const baseLeaseMs = allowedLease(settings.leaseMs, settings);
  const longestLeaseMs = pools.reduce((most, { leaseMs }) => Math.max(most, leaseMs), baseLeaseMs);
  const shortestLeaseMs = pools.reduce((least, { leaseMs }) => Math.min(least, leaseMs), baseLeaseMs);
  const earlierHoldMs = earlier === undefined ? 0 : longestLicensedHoldUnder(state, earlier.longest);
  state.leases = {
    baseLeaseMs,
    baseHoldMs: holdOf(baseLeaseMs, settings),
    longestLeaseMs,
    longestHoldMs: Math.max(holdOf(longestLeaseMs, settings), earlierHoldMs) + extraHoldMs,
    shortestHoldMs: Math.min(holdOf(shortestLeaseMs, settings), earlier?.shortestHoldMs ?? Infinity) + extraHoldMs,
    extraHoldMs,
  };
}

function allowedLease(leaseMs: number, settings: LedgerSettings): number {
  const leastMs = settings.allowShortLeases ? 1 : ledgerLimits.leaseMsMin;
  return Math.max(leastMs, Math.round(leaseMs));
}
