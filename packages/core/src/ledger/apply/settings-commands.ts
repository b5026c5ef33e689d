import type { ConfigureCommand, ProlongWaitCommand } from '../commands/commands.ts';
import { type LedgerReply, ok } from '../contract/replies.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { prolongedWait } from '../terms/begin-wait.ts';
import { coveringSettings, fitLeases, fitPoolLease } from '../terms/lease-bounds.ts';

/**
 * Replaces the settings. The old ones are remembered even if nothing is held, because a recovery may commit this entry
 * although the lost servers never saw it, and went on granting under them.
 */
export function applyConfigure(state: LedgerState, command: ConfigureCommand): LedgerReply {
  const { leaseMs, drift, marginMs, allowShortLeases, borrowMarginMs } = command.settings;
  const before = state.settings!;
  state.earlierSettings = {
    longest: coveringSettings(before, state.earlierSettings?.longest ?? before),
    shortestHoldMs: state.leases.shortestHoldMs - state.leases.extraHoldMs,
  };
  const settings = { leaseMs, drift, marginMs, allowShortLeases };
  state.settings = borrowMarginMs === undefined ? settings : { ...settings, borrowMarginMs };
  for (const pool of state.licensed) fitPoolLease(pool, state.settings);
  fitLeases(state, state.settings);
  return ok;
}

export function applyRetireSettings(state: LedgerState): LedgerReply {
  if (!canRetireSettings(state)) return ok;
  state.earlierSettings = undefined;
  fitLeases(state, state.settings!);
  return ok;
}

/** Whether there are earlier settings, and nothing depends on them. O(grants + queue entries). */
export function canRetireSettings(state: LedgerState): boolean {
  // The instance that this one yields to may still grant under the earlier settings.
  if (state.earlierSettings === undefined || state.isYielding) return false;
  for (const { pool, holdMs } of state.grants.walk()) if (pool.isRemoved || holdMs !== pool.holdMs) return false;
  const holdsMs = new Set(state.licensed.map(({ holdMs }) => holdMs));
  for (const { holdMs } of state.queuedCheckouts.walk()) if (!holdsMs.has(holdMs)) return false;
  return true;
}

/** Does nothing while checkouts are open. */
export function applyProlongWait(state: LedgerState, { settings }: ProlongWaitCommand): LedgerReply {
  if (state.openingWait !== undefined) state.openingWait = prolongedWait(state, state.openingWait, settings);
  return ok;
}
