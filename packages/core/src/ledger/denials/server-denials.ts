import type { Denial } from '../contract/denial.ts';
import { ledgerLimits } from '../contract/limits.ts';
import { waitMsOf } from '../pools/closed-pools.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { withRule } from './deciding-rule.ts';
import { deny, type SeatRequest } from './deny.ts';

/** Denies the first request of a session if the limit of sessions is reached. */
export function denyMoreSessions(state: LedgerState, request: SeatRequest): Denial | undefined {
  const { size } = state.sessions;
  if (size < ledgerLimits.sessionsMax) return undefined;
  return withRule(state, deny('TOO_MANY_SESSIONS', request, `There are ${size} sessions.`));
}

/** Denies a request because `name` is closed: the requested feature, or the suite or token pool that would serve it. */
export function denyClosed(state: LedgerState, command: SeatRequest, name = command.feature): Denial {
  if (state.isYielding) return deny('OTHER_INSTANCE', command, 'These servers grant nothing new.');
  const leftMs = Math.max(0, waitLeftMs(state, name));
  return deny('NOT_OPEN_YET', command, `Checkouts open in about ${Math.ceil(leftMs / 1000)} s.`, { leftMs });
}

function waitLeftMs(state: LedgerState, name: string): number {
  const wait = state.openingWait;
  if (wait !== undefined) return waitMsOf(wait, name) - wait.waitedMs;
  return Math.max(state.formedAtMs, state.recoveredAtMs) + state.leases.longestHoldMs - state.timeMs;
}
