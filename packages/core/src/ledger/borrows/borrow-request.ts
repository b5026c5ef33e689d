import type { BorrowCommand } from '../commands/commands.ts';
import { ledgerLimits } from '../contract/limits.ts';
import { type LedgerReply, refused } from '../contract/replies.ts';
import { withRule } from '../denials/deciding-rule.ts';
import { noteDenial } from '../denials/repeated-denials.ts';
import { needOf } from '../pools/claims.ts';
import { assignSeatOnFirstUse } from '../pools/named-seat-assignment.ts';
import { isNamed } from '../pools/named-users.ts';
import { shareFor } from '../pools/shares.ts';
import { remember } from '../sessions/remembered-results.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { FieldsOf } from '../state/record-fields.ts';
import { viewBorrow } from '../state/record-views.ts';
import type { Session, Source } from '../state/records.ts';
import { borrowExpiryMs } from './borrow-expiry.ts';
import { linkBorrow, newBorrow } from './borrow-records.ts';
import { decideBorrow } from './decide-borrow.ts';
import { takeOwnSeats } from './own-seats.ts';

// These two refusals are stored as results of requests, so the state hash covers the wording.
export const givenBack = 'The borrow under this id was given back: draw a new one.';
export const idInUse = 'Another user, or one on another host, has borrowed under this id: draw a new one.';

/**
 * Borrows seats, which the client may then use without reaching a server. A repeat with the same id gets the same
 * answer, also in another session (I5), because a client may lose its session before it receives the answer.
 */
export function runBorrow(state: LedgerState, session: Session, command: BorrowCommand): LedgerReply {
  const { seq, borrow: id } = command;
  const { epoch, user, host } = session;
  const known = state.borrowsById.get(id);
  const belongsToOther = known !== undefined && (known.user !== user || known.host !== host);
  if (belongsToOther || state.endedById.get(id) !== undefined) {
    const text = belongsToOther ? idInUse : givenBack;
    remember(state, session, { seq, type: 'refused', text });
    return refused('REFUSED', text);
  }
  if (known === undefined) {
    const need = needOf(command);
    const decision = decideBorrow(state, session, command, need);
    if ('code' in decision) {
      const denial = withRule(state, decision, need);
      noteDenial(state, session, command, { code: denial.code, address: command.address });
      remember(state, session, { seq, type: 'denied', text: JSON.stringify(denial) });
      return { kind: 'denied', epoch, denial };
    }
    const { project, product } = session;
    const { display = '', address = '', count } = command;
    const untilMs = borrowExpiryMs(state, decision, command);
    const who = { user, host, project, product, display, address };
    takeBorrow(state, decision, { id, ...who, count, sinceMs: state.timeMs, untilMs, origin: undefined });
  }
  remember(state, session, { seq, type: 'borrowed', text: id });
  return answerBorrow(state, session, id);
}

/** The answer to a repeated request for a borrow that was granted. */
export function answerBorrow(state: LedgerState, { epoch }: Session, id: string): LedgerReply {
  const borrow = state.borrowsById.get(id);
  if (borrow === undefined) return refused('ENDED', 'The borrow was returned or has expired.', 'expired');
  return { kind: 'borrowed', epoch, borrow: viewBorrow(borrow) };
}

/** Adds a borrow to the state. `request.count` is in seats of the requested feature. */
export function takeBorrow(
  state: LedgerState,
  { pool, covered }: Source,
  request: Omit<
    FieldsOf<'borrow'>,
    'serial' | 'pool' | 'covered' | 'share' | 'freeMs' | 'returnLimit' | 'deferredLinger'
  >,
): void {
  assignSeatOnFirstUse(state, pool, request.user);
  const count = request.count * (covered?.price ?? 1);
  // A borrow expires with the license at the latest.
  const untilMs = Math.min(Math.floor(request.untilMs), Math.max(...pool.parts.map((part) => part.endsAtMs)));
  const freeMs = untilMs + marginMs(state);
  const serial = state.nextSerial();
  const borrower = { session: request, display: request.display, address: request.address, shareKey: '' };
  const seats = isNamed(pool)
    ? { share: shareFor(state, pool, borrower, serial), deferredLinger: undefined }
    : takeOwnSeats(state, pool, borrower, { serial, count });
  const { returnLimit } = pool;
  const borrow = newBorrow({ ...request, ...seats, pool, count, covered, serial, untilMs, freeMs, returnLimit });
  state.add(borrow);
  linkBorrow(state, borrow);
  state.events.push({ kind: 'borrowed', grant: viewBorrow(borrow) });
}

export function marginMs({ settings }: LedgerState): number {
  return Math.ceil(settings?.borrowMarginMs ?? ledgerLimits.borrowMarginMs);
}
