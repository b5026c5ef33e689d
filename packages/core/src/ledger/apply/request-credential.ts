import type { BorrowCommand, CheckoutCommand, ConsumeCommand } from '../commands/commands.ts';
import type { Denial } from '../contract/denial.ts';
import type { LedgerReply } from '../contract/replies.ts';
import { denyCredential, namedByKey, personalKeyIn } from '../denials/key-denials.ts';
import { noteDenial } from '../denials/repeated-denials.ts';
import { remember } from '../sessions/remembered-results.ts';
import { type HolderIdentity, holderFor } from '../state/holder-identity.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Session } from '../state/records.ts';

type Request = CheckoutCommand | BorrowCommand | ConsumeCommand;

/**
 * Checks the key of a request before it is run, and returns the reply if the key gets nothing new. A session that uses
 * a valid personal key is marked, so that the removal of its name ends its grants.
 */
export function checkCredential(state: LedgerState, session: Session, request: Request): LedgerReply | undefined {
  if (request.credential === undefined || isAlreadyGranted(state, request)) return undefined;
  const holder = request.kind === 'borrow' ? undefined : holderFor(state, session, request);
  const denial = denyCredential(state, { session, holder }, request);
  if (denial !== undefined) {
    noteDenial(state, deniedIdentity(state, session, request, denial), request, {
      code: denial.code,
      address: request.address,
    });
    remember(state, session, { seq: request.seq, type: 'denied', text: JSON.stringify(denial) });
    return { kind: 'denied', epoch: session.epoch, denial };
  }
  if (personalKeyIn(state, request) !== undefined) {
    state.touch(session);
    session.hasPersonalKey = true;
  }
  return undefined;
}

/** A key that is denied itself must not put the names of others in the usage record. */
function deniedIdentity(state: LedgerState, session: Session, request: Request, { code }: Denial): HolderIdentity {
  const own = namedByKey(state, session, request);
  if (request.kind === 'borrow') return own;
  const { project, label } = request;
  return holderFor(state, own, code === 'EXCLUDED' ? request : { project, label }) ?? own;
}

/** A borrow or consumption that is repeated in another session takes nothing new, and gets its first answer (I5). */
function isAlreadyGranted(state: LedgerState, request: Request): boolean {
  if (request.kind === 'borrow') return state.borrowsById.get(request.borrow) !== undefined;
  return request.kind === 'consume' && state.consumptionsById.get(request.consumption) !== undefined;
}
