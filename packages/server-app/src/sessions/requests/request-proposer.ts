import type { LedgerResult } from '@lic/core';
import { bookingsVersion, holderFieldsVersion, termsVersion } from '@lic/core/internal/ledger';
import { isLicError } from '@lic/interfaces';
import type {
  BorrowMessage,
  CheckoutMessage,
  ConsumeMessage,
  ControlHint,
  SessionMessage,
} from '@lic/protocol/internal';
import type { MemberContext } from '../../cluster/replica/context.ts';
import type { Unstamped } from '../../cluster/replica/propose.ts';
import type { ClientLink } from '../../edge/clients/client-link.ts';
import { consensusErrorReply, errorReply } from '../../edge/clients/refusals.ts';
import type { SeatAssigner } from '../queue/seat-assigner.ts';
import type { AddressShares } from '../table/address-shares.ts';
import type { KeyRules } from './request-hooks.ts';
import {
  borrowCommand,
  checkoutCommand,
  consumeCommand,
  notInForce,
  type RequestContext,
  sessionCommand,
} from './session-commands.ts';

export interface RequestProposerParts
  extends Pick<MemberContext, 'ledger' | 'propose' | 'clock' | 'status' | 'isHalted'> {
  readonly queue: SeatAssigner;
  readonly shares: AddressShares;
  readonly keys: Pick<KeyRules, 'credentialOf'>;
}

const refused = Promise.resolve(undefined);

/** Returns the client's host, or undefined if the transport's addresses name no host. */
const knownHost = ({ address, remote }: ClientLink): string | undefined => (address === remote ? undefined : address);

/**
 * Turns the requests of sessions into commands of the log. If a request is not carried out, it sends the client the
 * reason and returns undefined.
 */
export class RequestProposer {
  readonly #parts: RequestProposerParts;
  #isStopped = false;

  constructor(parts: RequestProposerParts) {
    this.#parts = parts;
  }

  /** Called when the term has ended. The next leader answers the requests that are committed from now on. */
  stop(): void {
    this.#isStopped = true;
  }

  /**
   * Proposes the command for a session's request, and returns the ledger's result. Neither this method nor its callees
   * are async, so that a checkout allocates fewer promises.
   */
  proposeRequest(link: ClientLink, message: SessionMessage): Promise<LedgerResult | undefined> {
    switch (message.t) {
      case 'checkout':
        if (message.book && !this.isActive(link, message.id, { what: 'To book', version: bookingsVersion }))
          return refused;
        if (!this.#honorsHolder(link, message)) return refused;
        return this.#proposeCheckout(link, message);
      case 'borrow':
        if (!this.isActive(link, message.id, { what: 'To borrow', version: termsVersion })) return refused;
        return this.propose(link, message.id, this.#borrowCommand(link, message));
      case 'consume':
        if (!this.isActive(link, message.id, { what: 'To consume', version: termsVersion })) return refused;
        if (!this.#honorsHolder(link, message)) return refused;
        return this.propose(link, message.id, this.#consumeCommand(link, message));
      default:
        return this.propose(link, message.id, sessionCommand(message));
    }
  }

  async propose(link: ClientLink, id: number, command: Unstamped): Promise<LedgerResult | undefined> {
    try {
      const result = await this.#parts.propose(command);
      if (!this.#isStopped) return result;
      // The command is committed, but this server may be deposed by now: the next leader binds the session and counts
      // its hold.
      link.send(consensusErrorReply({ code: 'UNKNOWN' }, id, null));
    } catch (error) {
      link.send(consensusErrorReply(error, id, this.hintFrom(error)));
    }
    return undefined;
  }

  /** The context of a request for these features on this connection at this moment. */
  contextOf(features: readonly string[], link?: ClientLink): RequestContext {
    const { queue, isHalted, keys, status } = this.#parts;
    return {
      isPastQueue: features.every((feature) => queue.mayPass(feature)),
      isHalted: isHalted(),
      hasHolderFields: status.hasHolderFields,
      address: link && knownHost(link),
      credential: link && keys.credentialOf(link),
    };
  }

  /** Returns whether `version` of the ledger is active. If it is not, this sends the client `NOT_READY`. */
  isActive(
    link: ClientLink,
    id: number,
    { what, version }: { readonly what: string; readonly version: number },
  ): boolean {
    if (this.#parts.ledger.summary().ledgerVersion >= version) return true;
    const why = `${what} requires ledger version ${version}, which becomes active once all servers are updated.`;
    link.send(errorReply('NOT_READY', why, { id }));
    return false;
  }

  /**
   * The leader to name in an error. During a transfer, consensus knows the next leader before that server has been
   * elected.
   */
  hintFrom(error: unknown): ControlHint | null {
    return this.#parts.status.leaderHint(isLicError(error) ? error.details.leader : undefined);
  }

  /** Refuses a request that the active ledger version would book under the session's own names. */
  #honorsHolder(link: ClientLink, { id, user, project }: CheckoutMessage | ConsumeMessage): boolean {
    if (user === undefined && project === undefined) return true;
    return this.isActive(link, id, { what: 'To name a user or project', version: holderFieldsVersion });
  }

  #borrowCommand(link: ClientLink, message: BorrowMessage): Unstamped {
    const { ledger, clock } = this.#parts;
    const nowMs = Math.max(ledger.summary().licenseTimeMs, clock.stampMs());
    return borrowCommand(message, nowMs, this.contextOf([message.feature], link));
  }

  #consumeCommand(link: ClientLink, message: ConsumeMessage): Unstamped {
    return consumeCommand(message, this.contextOf([], link));
  }

  #proposeCheckout(link: ClientLink, message: CheckoutMessage): Promise<LedgerResult | undefined> {
    const { ledger, queue, shares } = this.#parts;
    const { feature, more = [] } = message;
    const features = [feature, ...more.map((item) => item.feature)];
    // A client that may not wait is granted or denied immediately: its sequence number has to be used either way.
    const mayWait = (name: string) => shares.mayWait(link.limitKey, name);
    const waitMs = message.waitMs !== undefined && features.every(mayWait) ? message.waitMs : 0;
    const context = this.contextOf(features, link);
    const why = notInForce(ledger.summary(), { more, isHalted: context.isHalted });
    if (why !== undefined) {
      link.send(errorReply('NOT_READY', why, { id: message.id }));
      return refused;
    }
    const command = checkoutCommand(message, context, waitMs);
    if (waitMs === 0) return this.propose(link, message.id, command);
    return queue.whileEntering(feature, () => this.propose(link, message.id, command));
  }
}
