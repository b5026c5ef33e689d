import type { ReturnCommand } from '../commands/commands.ts';
import { type LedgerReply, ok } from '../contract/replies.ts';
import { refundUnits } from '../meters/consume-request.ts';
import { rememberEnd } from '../sessions/ended-sessions.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { borrowBy, endBorrow } from './borrow-records.ts';
import { countReturn, isExpiredReturn } from './early-returns.ts';
import { noteLapse, returnLapsed } from './lapsed-borrows.ts';

/** Matches a client-generated id, as opposed to the short ids in reports (`b12`). */
const ownId = /^[A-Za-z0-9_-]{22}$/;

/**
 * Returns borrowed seats, if the license allows it. The id is remembered even if nothing is borrowed under it: a
 * delayed copy of the borrow request must not take seats that no client would use.
 */
export function applyReturn(state: LedgerState, command: ReturnCommand): LedgerReply {
  const borrow = borrowBy(state, command.borrow);
  const refusal = borrow && countReturn(state, borrow);
  if (refusal !== undefined) return refusal;
  if (borrow !== undefined && isExpiredReturn(state, borrow)) {
    // The return is early if license time is ahead. The borrow ends with the provisional step, or counts after a reset.
    if (state.finalTimeMs < borrow.untilMs) return ok;
    noteLapse(state, borrow);
  }
  returnLapsed(state, borrow?.id ?? command.borrow);
  if (borrow !== undefined) endBorrow(state, borrow, 'returned');
  else refundUnits(state, command.borrow);
  const id = borrow?.id ?? command.borrow;
  if (ownId.test(id) && state.endedById.get(id) === undefined)
    rememberEnd(state, id, 'checkedIn', state.leases.longestHoldMs);
  return ok;
}

/**
 * Whether a return of this id would change nothing: it was returned already, or it is unknown and not client-generated.
 */
export function isReturned(state: LedgerState, id: string): boolean {
  if (borrowBy(state, id) !== undefined || state.consumptionsById.get(id) !== undefined) return false;
  if (state.lapsedById.get(id)?.isReturnLimited === false) return false;
  return !ownId.test(id) || state.endedById.get(id) !== undefined;
}
