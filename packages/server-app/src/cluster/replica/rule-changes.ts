import type { LedgerCommand } from '@lic/core';
import type { Propose } from './propose.ts';

/** The commands that may take free seats away from a queue, or change who may have them. */
const changingKinds: ReadonlySet<LedgerCommand['kind']> = new Set([
  'install',
  'policy',
  'policyPart',
  'members',
  'raiseVersion',
  'acceptBorrow',
  'resetTime',
]);

/** Knows whether a command is in flight that changes the pools or rules by which queues are served. */
export class RuleChanges {
  #inFlight = 0;

  get areInFlight(): boolean {
    return this.#inFlight > 0;
  }

  /** Returns `propose` with these commands counted. */
  watch(propose: Propose): Propose {
    return (command) => {
      if (!changingKinds.has(command.kind)) return propose(command);
      this.#inFlight++;
      return propose(command).finally(() => this.#inFlight--);
    };
  }
}
