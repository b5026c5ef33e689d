import { termsVersion } from '@lic/core/internal/ledger';
import { isLicError } from '@lic/interfaces';
import type { ClientMessage } from '@lic/protocol';
import type { MemberContext } from '../../cluster/replica/context.ts';
import type { ClientLink } from '../../edge/clients/client-link.ts';
import { consensusErrorReply, errorReply } from '../../edge/clients/refusals.ts';
import type { RequestProposer } from '../requests/request-proposer.ts';
import type { BorrowService } from './borrow-service.ts';
import { UnknownReturns } from './unknown-returns.ts';

interface BorrowRequestsParts extends Pick<MemberContext, 'runtime' | 'ledger'> {
  readonly borrows: Pick<BorrowService, 'giveBack' | 'present'>;
  readonly proposer: Pick<RequestProposer, 'isActive' | 'hintFrom'>;
}

/** Answers the requests about an existing borrow. They need no session, and may be repeated. */
export class BorrowRequests {
  readonly #parts: BorrowRequestsParts;
  readonly #unknownReturns: UnknownReturns;

  constructor(parts: BorrowRequestsParts) {
    this.#parts = parts;
    this.#unknownReturns = new UnknownReturns(parts.runtime, () => parts.ledger.longestHoldMs());
  }

  /** Takes borrowed seats back, or accepts those from before a recovery. */
  async answer(link: ClientLink, message: Extract<ClientMessage, { t: 'return' | 'present' }>): Promise<void> {
    const { borrows, proposer } = this.#parts;
    const { id } = message;
    if (!proposer.isActive(link, id, { what: 'To borrow', version: termsVersion })) return;
    if (message.t === 'return' && !this.#mayReturn(link, message.borrow)) {
      const what = 'Too many attempts to return unknown borrowed seats were made from your address. Try again later.';
      link.send(errorReply('BUSY', what, { id }));
      return;
    }
    try {
      await (message.t === 'return' ? borrows.giveBack(message.borrow) : borrows.present(message.token));
      link.send({ t: message.t === 'return' ? 'returned' : 'presented', id });
    } catch (error) {
      link.send(
        isLicError(error, 'BORROW_REFUSED')
          ? errorReply('BORROW_REFUSED', error.message, { id, details: { ...error.details } })
          : consensusErrorReply(error, id, proposer.hintFrom(error)),
      );
    }
  }

  /**
   * Whether the client may return this borrow. The ledger has to remember the id of a returned borrow that never
   * existed, so such returns are limited for each address.
   */
  #mayReturn(link: ClientLink, borrow: string): boolean {
    const { ledger } = this.#parts;
    const isKnown = ledger.borrow(borrow) ?? ledger.replyWithoutEffect({ kind: 'return', at: 0, borrow });
    return isKnown !== undefined || this.#unknownReturns.take(link.limitKey);
  }
}
