import { forgetQueuedKeys } from '../checkout/queued-keys.ts';
import type {
  DrainCommand,
  ExtendLeasesCommand,
  RecoverCommand,
  WaitedCommand,
  YieldCommand,
} from '../commands/commands.ts';
import { lastingYieldVersion, lostEntriesVersion } from '../contract/ledger-versions.ts';
import { type LedgerReply, ok, rejected } from '../contract/replies.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { beginWait } from '../terms/begin-wait.ts';
import { fitLeases } from '../terms/lease-bounds.ts';

/** Opens all features: the longest wait is over, or the triad is new and no client can hold seats from before. */
export function applyEnableCheckouts(state: LedgerState): LedgerReply {
  if (!state.isOpen) {
    state.events.push({ kind: 'opened' });
    state.isRescanDue = true;
  }
  state.isOpen = true;
  state.openingWait = undefined;
  return ok;
}

/** Advances the wait after forming or a recovery, which opens the features whose wait is over. */
export function applyWaited(state: LedgerState, { totalMs }: WaitedCommand): LedgerReply {
  const wait = state.openingWait;
  const waitedMs = Math.floor(totalMs);
  if (wait === undefined || waitedMs <= wait.waitedMs) return ok;
  state.openingWait = { ...wait, waitedMs };
  state.isRescanDue = true;
  state.events.push({ kind: 'waited' });
  return ok;
}

/** Applies a recovery. Clients may still hold grants of the lost servers, so checkouts close until those have expired. */
export function applyRecover(state: LedgerState, { isHosted, endsYielding }: RecoverCommand): LedgerReply {
  // A host installs renewals unattended, so the lost entries may well have had a license with the default lease.
  beginWait(state, isHosted === true ? state.leases.baseHoldMs : 0);
  if (endsYielding === true || state.version < lastingYieldVersion) endYielding(state);
  state.recoveredAtMs = state.timeMs;
  state.steps.recoveryShiftMs = 0;
  // All sign-ins end, because the recovered log may lack their sign-outs.
  if (state.version >= lostEntriesVersion) state.signIns.clear();
  if (isHosted !== true) forgetQueuedKeys(state);
  state.events.push({ kind: 'recovered' });
  return ok;
}

/**
 * Closes checkouts while another instance of the license grants, or opens them again. Grants and queue entries stay.
 */
export function applyYield(state: LedgerState, { on, rival }: YieldCommand): LedgerReply {
  if (on && rival !== undefined && state.version >= lastingYieldVersion) addRival(state, rival);
  if (state.isYielding === on) return ok;
  if (on) state.isYielding = true;
  else endYielding(state);
  state.isRescanDue = true;
  state.events.push({ kind: 'yieldChanged' });
  return ok;
}

/** Each server is in one instance, so a newer meeting replaces an older one. Seats from before may outlast it. */
function addRival(state: LedgerState, rival: NonNullable<YieldCommand['rival']>): void {
  const { instance } = rival;
  for (const server of rival.servers) {
    if (!state.license!.servers.some(({ key }) => key === server)) continue;
    const known = state.rivals.find((one) => one.server === server);
    const added = {
      server,
      instance,
      hasRejoined: known?.instance === instance && known.hasRejoined,
      leaseExtensionMs: Math.max(rival.leaseExtensionMs, known?.leaseExtensionMs ?? 0),
      waitMsMin: Math.max(rival.waitMsMin, known?.waitMsMin ?? 0),
    };
    state.rivals = [...state.rivals.filter((one) => one !== known), added];
  }
}

/** A server has recorded its `lic repair --join` in this log, so it has left any other instance. */
export function noteRejoin(state: LedgerState, server: string): void {
  state.rivals = state.rivals.map((one) => (one.server === server ? { ...one, hasRejoined: true } : one));
}

function endYielding(state: LedgerState): void {
  state.isYielding = false;
  state.rivals = [];
}

export function applyDrain(state: LedgerState, { server, on }: Pick<DrainCommand, 'server' | 'on'>): LedgerReply {
  if (!state.license!.servers.some(({ key }) => key === server))
    return rejected('UNKNOWN_SERVER', `The license in force names no server with the key ${server}.`);
  if (state.drained.has(server) === on) return ok;
  if (on) state.drained.add(server);
  else state.drained.delete(server);
  state.events.push({ kind: 'drainChanged', server, on });
  return ok;
}

/**
 * Lets clients hold seats for `byMs` longer. The leader lowers the extension only after every longer lease
 * has ended.
 */
export function applyExtendLeases(state: LedgerState, { byMs }: ExtendLeasesCommand): LedgerReply {
  state.leaseExtensionMs = byMs;
  fitLeases(state, state.settings!);
  return ok;
}
