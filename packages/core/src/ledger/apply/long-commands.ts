import type { LedgerCommand } from '../commands/commands.ts';
import type { LedgerState } from '../state/ledger-state.ts';

/** The records that a command can visit in a small part of a round. */
export const quickRecordsMax = 2_000;

/** Whether `apply` of this command visits so many records that it may block a server for a round or longer. */
export function mayTakeLong(state: LedgerState, command: LedgerCommand): boolean {
  return recordsVisited(state, command) > quickRecordsMax;
}

function recordsVisited(state: LedgerState, command: LedgerCommand): number {
  switch (command.kind) {
    case 'policy':
      return state.licensed.length + state.queuedCheckouts.size;
    case 'members':
      return state.licensed.length + state.queuedCheckouts.size + state.grants.size + state.borrows.size;
    case 'revoke':
    case 'settle':
      return command.grants.length;
    default:
      return 0;
  }
}
