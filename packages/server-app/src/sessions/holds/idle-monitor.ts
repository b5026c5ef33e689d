import type { Ledger } from '@lic/core';
import { errorCode } from '@lic/interfaces';
import type { ClientMessage } from '@lic/protocol';
import type { MemberContext } from '../../cluster/replica/context.ts';

export interface IdleMonitorParts extends Pick<MemberContext, 'logger' | 'propose'> {
  readonly ledger: Pick<Ledger, 'grant' | 'idleMsFor'>;
}

/** The idle times in a heartbeat. */
export type IdleTimes = NonNullable<Extract<ClientMessage, { t: 'heartbeat' }>['idle']>;

/**
 * Ends grants that are idle for longer than the policy allows. Each heartbeat has the idle times, so nothing is stored,
 * and a new leader continues with the next heartbeat.
 */
export class IdleMonitor {
  readonly #parts: IdleMonitorParts;
  /** Sessions whose idle grants are being ended. */
  readonly #ending = new Set<string>();

  constructor(parts: IdleMonitorParts) {
    this.#parts = parts;
  }

  /** Checks the idle times of a heartbeat that the leader has confirmed, and ends the grants over their limit. */
  received(session: string, idle: IdleTimes): void {
    const { ledger } = this.#parts;
    const grants = idle.flatMap(({ grant: id, ms }) => {
      const grant = ledger.grant(id);
      // A client may only report its own grants.
      if (grant?.session !== session || grant.state !== 'active') return [];
      return ms > (ledger.idleMsFor(id) ?? Number.POSITIVE_INFINITY) ? [id] : [];
    });
    if (grants.length > 0 && !this.#ending.has(session)) void this.#end(session, grants);
  }

  async #end(session: string, grants: readonly string[]): Promise<void> {
    this.#ending.add(session);
    try {
      await this.#parts.propose({ kind: 'revoke', grants, reason: '', as: 'idle' });
    } catch (error) {
      // The next heartbeat reports them again.
      this.#parts.logger.debug('could not reclaim idle grants', { session, code: errorCode(error) });
    } finally {
      this.#ending.delete(session);
    }
  }
}
