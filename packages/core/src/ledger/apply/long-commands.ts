import type { LedgerCommand, PolicyCommand } from '../commands/commands.ts';
import { policyUnder } from '../state/indexed-policy.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { kinds } from '../state/record-kinds.ts';
import { areSameNames, seatNamesUnder } from '../state/seat-names.ts';

/** The records that a command can visit in a small part of a round. */
export const quickRecordsMax = 2_000;

/** Whether `apply` of this command visits so many records that it may block a server for a round or longer. */
export function mayTakeLong(state: LedgerState, command: LedgerCommand): boolean {
  return recordsVisited(state, command) > quickRecordsMax;
}

function recordsVisited(state: LedgerState, command: LedgerCommand): number {
  switch (command.kind) {
    case 'policy':
      return state.licensed.length + state.queuedCheckouts.size + (changesNames(state, command) ? regrouped(state) : 0);
    case 'policyPart':
      // The last part writes the whole text to the usage record.
      return command.textChars ?? 0;
    case 'raiseVersion':
      return state.licensed.length + state.queuedCheckouts.size + regrouped(state);
    case 'members':
      return state.licensed.length + state.queuedCheckouts.size + state.grants.size + state.borrows.size;
    case 'resetTime':
      return Object.values(kinds).reduce<number>((sum, kind) => sum + state.table(kind).size, 0);
    case 'revoke':
    case 'settle':
      return command.grants.length;
    default:
      return 0;
  }
}

function changesNames({ version, seatNames }: LedgerState, { document, text }: PolicyCommand): boolean {
  return !areSameNames(seatNames, seatNamesUnder(version, policyUnder(version, document, text)));
}

function regrouped({ grants, borrows, lingers, namedSeats }: LedgerState): number {
  return grants.size + borrows.size + lingers.size + namedSeats.size;
}
