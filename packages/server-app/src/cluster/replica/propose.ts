import type { Ledger, LedgerCommand, LedgerResult } from '@lic/core';
import { encodeCommand } from '@lic/core/internal/ledger';
import type { Consensus } from '@lic/interfaces';
import type { ProposalGate } from '../../edge/proposal-gate.ts';

/** A command without its time, which is added when it is proposed. */
export type Unstamped<Command extends LedgerCommand = LedgerCommand> = Command extends LedgerCommand
  ? Omit<Command, 'at'>
  : never;

/**
 * The only way to change license state: stamps a command, encodes it and commits it to the log. A command for an
 * unknown session or borrow changes nothing, so it is answered without the log. Throws the errors of
 * `Consensus.propose`.
 */
export type Propose = (command: Unstamped) => Promise<LedgerResult>;

export function createPropose(
  consensus: Pick<Consensus<LedgerResult>, 'propose' | 'readBarrier'>,
  ledger: Pick<Ledger, 'replyWithoutEffect'>,
  stamp: (kind: LedgerCommand['kind']) => number,
  gate?: Pick<ProposalGate, 'wait'>,
): Propose {
  return async (command) => {
    const held = gate?.wait();
    if (held !== undefined) await held;
    // This mutates the caller's object, since a copy would take most of this function's time.
    const stamped = Object.assign(command, { at: stamp(command.kind) }) as LedgerCommand;
    if (ledger.replyWithoutEffect(stamped) !== undefined) {
      // If the command has no `seq`, a newer leader may know its session or borrow. If it has one, this server has
      // served the session, so an unknown session has ended.
      if (!('seq' in stamped)) await consensus.readBarrier();
      const reply = ledger.replyWithoutEffect(stamped);
      if (reply !== undefined) return { reply, events: [], lines: [] };
      // License time may have been reset during the wait.
      Object.assign(stamped, { at: stamp(command.kind) });
    }
    return (await consensus.propose(encodeCommand(stamped))).result;
  };
}
