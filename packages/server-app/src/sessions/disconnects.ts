import { errorCode } from '@lic/interfaces';
import type { MemberContext } from '../cluster/replica/context.ts';

/**
 * Releases the grants with `reclaim: 'disconnect'` when their client closes its connection (guarantee L6 Release on
 * disconnect).
 */
export class Disconnects {
  readonly #parts: Pick<MemberContext, 'ledger' | 'propose' | 'logger'>;
  /** The sessions whose client has closed its connection gracefully, each with its epoch on that connection. */
  readonly #epochs = new Map<string, number>();

  constructor(parts: Pick<MemberContext, 'ledger' | 'propose' | 'logger'>) {
    this.#parts = parts;
  }

  /** Called when the session's client has closed its connection. Grants that are still being committed end too. */
  left(session: string, epoch: number): void {
    this.#epochs.set(session, epoch);
    this.granted(session);
  }

  /** Called when the session has obtained a grant, which may have to be released if the client has left meanwhile. */
  granted(session: string): void {
    const epoch = this.#epochs.get(session);
    if (epoch !== undefined && this.#parts.ledger.grantsOf(session).some(({ reclaim }) => reclaim === 'disconnect'))
      void this.#release(session, epoch);
  }

  /** Called when the session is bound again, or has ended. */
  forget(session: string): void {
    this.#epochs.delete(session);
  }

  async #release(session: string, epoch: number): Promise<void> {
    const { propose, logger } = this.#parts;
    try {
      await propose({ kind: 'disconnect', session, epoch });
    } catch (error) {
      // The hold timer reclaims these grants later.
      logger.debug('grants could not be released at a disconnect', { session, code: errorCode(error) });
    }
  }
}
