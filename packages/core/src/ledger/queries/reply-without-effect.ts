import { refuseResume } from '../apply/resume-command.ts';
import { refuseWithoutSession } from '../apply/session-requests.ts';
import { decideLostBorrow } from '../borrows/lost-borrows.ts';
import { isReturned } from '../borrows/return-command.ts';
import type { LedgerCommand } from '../commands/commands.ts';
import { rejectTooEarly } from '../commands/version-gates.ts';
import type { LedgerReply } from '../contract/replies.ts';
import { ok } from '../contract/replies.ts';
import type { LedgerState } from '../state/ledger-state.ts';

/**
 * The reply that `apply` would give to a command that names a session or borrow that does not exist, and so would
 * change only license time. Undefined: the command may change more.
 */
export function replyWithoutEffect(state: LedgerState, command: LedgerCommand): LedgerReply | undefined {
  if (state.license === null) return undefined;
  switch (command.kind) {
    case 'checkout':
    case 'borrow':
    case 'consume':
    case 'cancel':
    case 'checkin':
    case 'acknowledge':
    case 'goodbye':
      return refuseWithoutSession(state, command);
    case 'resume':
      return state.sessionsById.get(command.session) === undefined ? refuseResume(state, command.session) : undefined;
    case 'return':
      return isReturned(state, command.borrow) ? ok : undefined;
    case 'acceptBorrow': {
      const decision = rejectTooEarly(command, state.version) ?? decideLostBorrow(state, command);
      return 'kind' in decision ? decision : undefined;
    }
    default:
      return undefined;
  }
}
