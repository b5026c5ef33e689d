import type { Denial, GrantView, LedgerEvent, LedgerReply, QueueView } from '@lic/core';
import { errorCode } from '@lic/interfaces';
import type { ServerMessage } from '@lic/protocol/internal';
import { keepingCommand } from '../cluster/license/undecided-grants.ts';
import type { MemberContext } from '../cluster/replica/context.ts';
import type { Unstamped } from '../cluster/replica/propose.ts';
import { releaseIfClosed } from './holds/disconnects.ts';
import type { EndingGrants } from './holds/ending-grants.ts';
import type { HoldTimers } from './holds/hold-timers.ts';
import type { SeatAssigner } from './queue/seat-assigner.ts';
import { deniedMessage, wireGrant } from './replies/session-replies.ts';
import type { TimedRequest } from './replies/timed-denial.ts';
import type { KeyRules } from './requests/request-hooks.ts';
import type { AddressShares } from './table/address-shares.ts';
import type { SessionTable } from './table/session-table.ts';

export interface SessionEventsParts
  extends Pick<MemberContext, 'ledger' | 'options' | 'signerGuard' | 'propose' | 'logger' | 'runtime'> {
  readonly table: SessionTable;
  readonly queue: Pick<SeatAssigner, 'linkBeingServed'>;
  readonly keys: Pick<KeyRules, 'denied'>;
  readonly holds: HoldTimers;
  readonly endings: EndingGrants;
  readonly shares: AddressShares;
  /** Adds the times to a denial that the ledger can't know. */
  readonly withTimes: (denial: Denial, request: TimedRequest) => Denial;
}

const retryMs = 100;

/** Follows the ledger's events: keeps the timers and counts of sessions, and sends clients their notifications. */
export class SessionEvents {
  readonly #parts: SessionEventsParts;
  /** The ids of the grants that no client may get: those that are taken back, or whose keeping is not yet committed. */
  readonly #withheld = new Set<string>();
  #isStopped = false;

  constructor(parts: SessionEventsParts) {
    this.#parts = parts;
    // The previous leader may have failed before its revocation was committed.
    for (const id of parts.signerGuard.undecided.ids) this.#takeBack(id);
  }

  stop(): void {
    this.#isStopped = true;
  }

  applied(event: LedgerEvent): void {
    const { holds, table, shares } = this.#parts;
    shares.applied(event);
    switch (event.kind) {
      case 'granted':
        // Any other grant reaches its client as the reply to the checkout.
        if (event.fromQueue) this.#grantedFromQueue(event.grant);
        return;
      case 'ending':
        this.#ending(event.grant);
        return;
      case 'ended':
        this.#ended(event);
        return;
      case 'unqueued':
        this.#unqueued(event);
        return;
      case 'sessionBegan':
        holds.began(event.session);
        return;
      case 'sessionEnded':
        holds.ended(event.session);
        table.delete(event.session);
        return;
      default:
    }
  }

  /**
   * Whether a reply would hand out a grant that was withheld while the request was in flight, or lists a queue entry
   * that a later command of its batch has ended. That entry's notice came too early for the client, or went to its
   * previous connection, so the client would wait in vain.
   */
  isOutdated(reply: LedgerReply): boolean {
    if (reply.kind === 'queued') return this.#hasEnded(reply.entry);
    if (reply.kind === 'resumed' && reply.queue.some((entry) => this.#hasEnded(entry))) return true;
    if (this.#withheld.size === 0 || (reply.kind !== 'granted' && reply.kind !== 'resumed')) return false;
    const grants = reply.kind === 'resumed' ? reply.grants : [reply.grant];
    return grants.some(({ id, state }) => state !== 'ending' && this.#withheld.has(id));
  }

  #hasEnded({ id }: QueueView): boolean {
    return this.#parts.ledger.isQueued?.(id) === false;
  }

  #grantedFromQueue(grant: GrantView): void {
    const { holds, table, queue, signerGuard } = this.#parts;
    holds.changed(grant.session);
    releaseIfClosed(this.#parts, grant.session);
    const binding = table.bindingOf(grant.session);
    const link = binding?.link ?? queue.linkBeingServed(grant.session);
    if (link === undefined ? signerGuard.isSignerNew : !signerGuard.trustsActive(link)) {
      this.#takeBack(grant.id);
      // The client reconnects and resumes.
      binding?.link.close();
      return;
    }
    if (signerGuard.undecided.has(grant.id)) void this.#keep(grant.id);
    else this.#handOut(grant);
  }

  #handOut(grant: GrantView): void {
    const binding = this.#parts.table.bindingOf(grant.session);
    binding?.link.send({
      t: 'granted',
      seq: grant.checkoutSeq,
      epoch: binding.epoch,
      grant: wireGrant(grant),
      licenseHash: this.#parts.signerGuard.licenseHash,
    });
  }

  /** Hands out a grant once the log says that it stays, so that the next leader does not take it back. */
  async #keep(id: string): Promise<void> {
    this.#withheld.add(id);
    await this.#commit(() => keepingCommand(id));
    this.#withheld.delete(id);
    const grant = this.#isStopped ? undefined : this.#parts.ledger.grant(id);
    if (grant?.state === 'active') this.#handOut(grant);
    // The client has no grant that it could match with the notice of the end, so it has to resume.
    else if (grant !== undefined) this.#parts.table.bindingOf(grant.session)?.link.close();
  }

  /**
   * Revokes a grant whose client may not trust the license's signer. The ledger serves a queue entry that shares seats
   * whether or not its client is connected. That client may never have verified the active license, and could obtain
   * the grant by a resume under another license. A client that finds its grant ending asks again.
   */
  #takeBack(id: string): void {
    this.#withheld.add(id);
    void this.#commit(() => ({
      kind: 'revoke',
      grants: [id],
      reason: 'The license has another signer.',
      as: 'removed',
    }));
  }

  /** Proposes a command until it is committed, or the term has ended. */
  async #commit(command: () => Unstamped): Promise<void> {
    const { propose, runtime, logger } = this.#parts;
    // Nothing may be proposed from within `apply`.
    await Promise.resolve();
    while (!this.#isStopped) {
      try {
        await propose(command());
        return;
      } catch (error) {
        logger.debug('could not commit the decision about a grant', { code: errorCode(error) });
        await new Promise<void>((resolve) => runtime.setTimer(retryMs, resolve, { keepAlive: false }));
      }
    }
  }

  #ending(grant: GrantView): void {
    const notice = this.#parts.endings.add(grant);
    this.#parts.holds.watchEnding(grant.id, this.#parts.ledger.endingHoldMs(grant));
    if (notice !== undefined) this.#send(grant.session, { t: 'ending', grants: [notice] });
  }

  #ended({ grant, reason, note }: Extract<LedgerEvent, { kind: 'ended' }>): void {
    this.#withheld.delete(grant.id);
    this.#parts.endings.delete(grant);
    this.#parts.holds.changed(grant.session);
    // The client's own checkin, goodbye or acknowledgement gets a reply.
    if (reason === 'checkedIn' || reason === 'sessionEnded' || grant.state === 'ending') return;
    const ended = note === undefined ? { grant: grant.id, reason } : { grant: grant.id, reason, note };
    this.#send(grant.session, { t: 'ended', grants: [ended] });
  }

  #unqueued({ entry, denial }: Extract<LedgerEvent, { kind: 'unqueued' }>): void {
    const { holds, table, ledger, options, withTimes } = this.#parts;
    const { session, checkoutSeq } = entry;
    holds.changed(session);
    const binding = table.bindingOf(session);
    if (denial === undefined || binding === undefined) return;
    const seesNames = binding.link.hasRole === true || options.areNamesPublic;
    const { epoch, link } = binding;
    const shown = withTimes(ledger.shownDenial(denial, { ...entry, address: link.address }, 'stored'), {
      session,
      requester: ledger.session(session),
      items: [entry],
    });
    const answered = { seq: checkoutSeq, claimed: entry, userKey: ledger.userKey, seesNames };
    link.send(deniedMessage(answered, { epoch, denial: shown }));
    this.#parts.keys.denied(link, denial);
  }

  #send(session: string, message: ServerMessage): void {
    this.#parts.table.bindingOf(session)?.link.notify(message);
  }
}
