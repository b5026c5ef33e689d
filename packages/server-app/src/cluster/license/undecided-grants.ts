import type { Ledger, LedgerCommand, LedgerResult } from '@lic/core';
import { decodeCommand } from '@lic/core/internal/ledger';

/**
 * A leader that lets so much license time pass in the log without a decision did not know that the signer is new, and
 * has handed the grant out. It may have started from a snapshot, or run an earlier release.
 */
const decidedWithinMs = 10_000;

/** The leader's decision that a grant stays: a revocation of nothing, which every ledger version ignores. */
export const keepingCommand = (grant: string): Omit<Extract<LedgerCommand, { kind: 'revoke' }>, 'at'> => ({
  kind: 'revoke',
  grants: [],
  reason: grant,
});

/**
 * The grants that queue entries got by sharing a seat while the license's signer was new, until the log has the leader's
 * decision about them. Only the leader knows whether their clients have verified the license. It hands out none of them
 * before its decision is committed, so the next leader can revoke all that are left (guarantee C2 Verified licenses).
 */
export class UndecidedGrants {
  readonly #ledger: Pick<Ledger, 'summary'>;
  /** The license time of each grant, by its id. */
  readonly #sinceMs = new Map<string, number>();

  constructor(ledger: Pick<Ledger, 'summary'>) {
    this.#ledger = ledger;
  }

  get ids(): readonly string[] {
    return [...this.#sinceMs.keys()];
  }

  has(grant: string): boolean {
    return this.#sinceMs.has(grant);
  }

  /** Called on every server with each command, in log order. */
  applied({ reply, events }: LedgerResult, command: Uint8Array, guard: { readonly isSignerNew: boolean }): void {
    if (this.#sinceMs.size > 0) this.#dropDecided(reply, command);
    for (const event of events) {
      if (event.kind === 'ending' || event.kind === 'ended') this.#sinceMs.delete(event.grant.id);
      if (event.kind !== 'granted' || !event.fromQueue) continue;
      // The leader has checked the connection before it proposed a command that grants to this session.
      const isChecked = reply.kind === 'granted' && reply.grant.session === event.grant.session;
      if (!isChecked && guard.isSignerNew) this.#sinceMs.set(event.grant.id, event.grant.sinceMs);
    }
  }

  /** Called when the ledger was restored from a snapshot, which may be past the decisions. */
  clear(): void {
    this.#sinceMs.clear();
  }

  #dropDecided(reply: LedgerResult['reply'], bytes: Uint8Array): void {
    if (reply.kind === 'rejected' && reply.code === 'UNKNOWN_GRANT') {
      const command = decodeCommand(bytes);
      if (command.kind === 'revoke' && command.grants.length === 0) this.#sinceMs.delete(command.reason);
    }
    const { licenseTimeMs } = this.#ledger.summary();
    for (const [id, sinceMs] of this.#sinceMs) if (licenseTimeMs > sinceMs + decidedWithinMs) this.#sinceMs.delete(id);
  }
}
