import { type GrantView, parseLicense } from '@lic/core';
import { signBorrowToken, verifyPresentedToken } from '@lic/core/internal';
import { type Rejection, wordedRefusal } from '@lic/core/internal/ledger';
import { errorMessage, isLicError, LicError } from '@lic/interfaces';
import type { BorrowMessage, ServerMessage } from '@lic/protocol/internal';
import type { MemberContext } from '../../cluster/replica/context.ts';
import type { Propose } from '../../cluster/replica/propose.ts';
import { errorReply } from '../../edge/clients/refusals.ts';

type BorrowServiceParts = Pick<MemberContext, 'ledger' | 'propose' | 'options' | 'peers' | 'logRules'>;

/** Signs borrow tokens, and takes borrows back. */
export class BorrowService {
  readonly #parts: BorrowServiceParts;

  constructor(parts: BorrowServiceParts) {
    this.#parts = parts;
  }

  /**
   * Answers a borrow with the token that proves it offline. A server that the license no longer names refuses, since
   * products would not accept its signature: its successor answers the repeated request with the same borrow.
   */
  async borrowed({ id, seq, borrow }: BorrowMessage, epoch: number, view: GrantView): Promise<ServerMessage> {
    const { ledger, options } = this.#parts;
    const { publicKey } = options.identity;
    if (ledger.license()?.servers.some(({ key }) => key === publicKey) !== true)
      return errorReply('UNKNOWN', 'This server is being replaced. Retry the request; the new server will handle it.', {
        id,
      });
    const { feature, version, count, user, host, sinceMs, untilMs = sinceMs, vendorData } = view;
    const token = await signBorrowToken(
      {
        borrow,
        feature,
        version: view.grantedVersion ?? version,
        count,
        user,
        host,
        sinceMs,
        untilMs,
        ...(vendorData === undefined ? {} : { vendorData }),
        instance: this.#instance,
        licenses: [...ledger.licenseTexts()],
        server: publicKey,
      },
      options.identity.privateKeyPem,
      options.scheme,
    );
    return {
      t: 'borrowed',
      id,
      seq,
      epoch,
      borrow: { id: view.id, feature, version, count, sinceMs, untilMs },
      token,
    };
  }

  /**
   * Returns a borrow's seats to their pool. The borrow is named by the client's id for it or by its id in reports.
   * Throws `BORROW_REFUSED`, and what `Propose` throws.
   */
  async giveBack(borrow: string): Promise<void> {
    await this.#commit({ kind: 'return', borrow });
  }

  /**
   * Accepts a borrow that this triad may have lost in a recovery. Throws `BORROW_REFUSED` if the token is invalid,
   * comes from another triad, or proves a borrow that was not lost, and what `Propose` throws.
   */
  async present(text: string): Promise<void> {
    const { options, ledger } = this.#parts;
    const active = { texts: ledger.licenseTexts(), combined: ledger.license() ?? { id: '', servers: [] } };
    const token = await verifyPresentedToken(text, options.vendorKey, active).catch((cause: unknown) => {
      throw new LicError('BORROW_REFUSED', errorMessage(cause), { cause, details: { reason: codeOf(cause) } });
    });
    const { borrow, user, host, feature, version, count, sinceMs, untilMs } = token;
    if (!this.#isOfThisTriad(token.licenses)) {
      const message =
        'This seat was borrowed under a license that lists none of the servers in this triad. Connect to the servers that the seat was borrowed from.';
      throw new LicError('BORROW_REFUSED', message, { details: { reason: 'BORROW_OTHER_TRIAD' } });
    }
    // The instance shows that the borrow is from before a recovery: license time may have been behind then. Only an
    // accepted rollback keeps the instance, and license time is not behind in that case.
    // A reset does not correct the dates in tokens, so they are compared with the recovery's own stamp.
    const isSinceRecovery = token.instance === this.#instance && sinceMs >= (ledger.summary().recoveryStampMs ?? 0);
    if (isSinceRecovery && ledger.borrow(borrow) === undefined) {
      const message =
        'The borrowed seat was already returned or has expired; the servers have not lost any data. Borrow the seat again.';
      throw new LicError('BORROW_REFUSED', message, { details: { reason: 'BORROW_NOT_LOST' } });
    }
    await this.#commit({ kind: 'acceptBorrow', borrow, user, host, feature, version, count, sinceMs, untilMs });
  }

  /**
   * Whether a license of the token names a server of the active license. A reload exchanges one server at a time, so
   * this recognises older licenses of this triad, and none of another customer.
   */
  #isOfThisTriad(licenses: readonly string[]): boolean {
    const { ledger } = this.#parts;
    if (ledger.licenseTexts().some((text) => licenses.includes(text))) return true;
    const own = new Set(ledger.license()?.servers.map(({ key }) => key));
    return licenses.some((text) => parseLicense(text).servers.some(({ key }) => own.has(key)));
  }

  get #instance(): string {
    const { peers, ledger, logRules } = this.#parts;
    return logRules.borrowInstance(peers.instance, ledger.summary().recoveryStampMs);
  }

  async #commit(command: Parameters<Propose>[0]): Promise<void> {
    const { reply } = await this.#parts.propose(command);
    if (reply.kind === 'rejected') throw borrowRefusal(reply);
  }
}

/** The error for a command about a borrow that the ledger rejects. */
export function borrowRefusal({ code, message, details }: Rejection): LicError {
  return new LicError('BORROW_REFUSED', wordedRefusal(message), { details: { ...details, reason: code } });
}

function codeOf(error: unknown): string {
  return isLicError(error) ? error.code : 'INTERNAL';
}
