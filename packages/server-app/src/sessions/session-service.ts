import type { LedgerEvent, LedgerReply } from '@lic/core';
import { type CloseReason, errorCode, type PeerId } from '@lic/interfaces';
import type { ClientMessage } from '@lic/protocol';
import type { ResumeMessage, ServerMessage, SessionMessage } from '@lic/protocol/internal';
import type { ClientLink } from '../edge/clients/client-link.ts';
import { isOverHttp } from '../edge/clients/over-http.ts';
import { errorReply } from '../edge/clients/refusals.ts';
import type { BorrowRequests } from './borrows/borrow-requests.ts';
import type { ClientActivity } from './holds/client-activity.ts';
import type { ReturnEstimate } from './holds/return-estimate.ts';
import { handsOutClosedSeat, markClosedGrants } from './replies/closed-seats.ts';
import { heldDenial } from './replies/held-denial.ts';
import { replyMessage } from './replies/session-replies.ts';
import { keyReuseOf } from './requests/reused-key.ts';
import { isSeatRequest, itemsOf, namesIn } from './requests/seat-request.ts';
import { type RequestContext, resumeCommand } from './requests/session-commands.ts';
import { createTermComponents, type SessionServiceParts, type TermComponents } from './term-components.ts';

type Message<Type extends ClientMessage['t']> = Extract<ClientMessage, { t: Type }>;

/**
 * Serves sessions for one term as leader: their records, holds and queue entries last as long as the term. A request
 * is answered only once its command was committed in this term. A heartbeat is answered only once a quorum has
 * confirmed the leadership (guarantee L2 Confirmed heartbeats).
 */
export class SessionService {
  readonly activity: ClientActivity;
  readonly returnEstimate: ReturnEstimate;
  readonly borrowRequests: BorrowRequests;
  readonly #parts: SessionServiceParts;
  readonly #components: TermComponents;
  #isStopped = false;

  constructor(parts: SessionServiceParts) {
    this.#parts = parts;
    this.#components = createTermComponents(parts);
    this.activity = this.#components.activity;
    this.returnEstimate = this.#components.returnEstimate;
    this.borrowRequests = this.#components.borrowRequests;
  }

  /** Called when this server's term has ended. The service grants and confirms nothing from then on. */
  stop(): void {
    this.#isStopped = true;
    this.#components.stop();
  }

  /** Answers a request that goes through the log. Unless the request has to wait, it is proposed before this returns. */
  async request(link: ClientLink, message: SessionMessage): Promise<void> {
    const { lastChance, order } = this.#components;
    if (this.#parts.hooks.keys.needsNewConnection(link, message)) return link.close();
    const chance = lastChance.begin(link, message);
    try {
      const wait = order.enter(message.session, chance?.ready);
      if (wait !== undefined) {
        await wait;
        order.leave(message.session, wait);
        if (!this.#isStillAdmitted(link, message)) return;
      }
      await this.#serve(link, message);
    } finally {
      chance?.end();
    }
  }

  /** Takes a client's answer to `checkProcesses`. */
  processesEnded(link: ClientLink, message: Message<'processesEnded'>): void {
    this.#components.crashes.questions.answered(link, message);
  }

  /**
   * Whether a request that has waited is still served. A client whose connection has ended repeats its request, which
   * must not find a stored denial. And a new license may have a signer that this client has not verified.
   */
  #isStillAdmitted(link: ClientLink, message: SessionMessage): boolean {
    return !isSeatRequest(message) || (link.isOpen && this.#parts.signerGuard.admits(link));
  }

  /** Proposes a request before its first `await`, and answers it. */
  async #serve(link: ClientLink, message: SessionMessage): Promise<void> {
    const { shares, holds, inFlight, proposer, releaseIfClosed } = this.#components;
    const isOpening = mayOpen(message);
    if (!isOpening && !this.#isBound(link, message)) return;
    // A repeated first request does not count against the address's limit again.
    if (isOpening && !shares.mayOpen(link.limitKey) && !shares.knows(message.session)) {
      const what = `The clients at ${link.limitKey} have reached the per-address session limit. Close some clients, or ask the administrator to raise \`limits.sessionsPerAddress\`.`;
      link.send(errorReply('BUSY', what, { id: message.id }));
      return;
    }
    if (this.#refusesReusedKey(link, message)) return;
    const { id, seq, session } = message;
    this.#renewHold(link, session);
    let reply: LedgerReply | undefined;
    inFlight.began(session);
    try {
      reply = (await proposer.proposeRequest(link, message))?.reply;
    } finally {
      inFlight.ended(session);
    }
    this.#components.endIfExited(session);
    if (reply === undefined || this.#withholds(link, id, reply)) return;
    // Another checkout with this key may have been in flight.
    if (message.t === 'checkout' && this.#refusesReusedKey(link, message)) return;
    // The new grant or queue entry may have the session's shortest lease.
    if (reply.kind === 'granted' || reply.kind === 'queued') holds.changed(session);
    if (reply.kind === 'granted') {
      releaseIfClosed(session);
      this.#parts.hooks.leaseChecks.beforeAnswer?.(this.#components.leases, session);
    }
    if (isOpening && 'epoch' in reply && reply.kind !== 'refused') this.#bind(session, link, reply.epoch ?? 0);
    if (message.t === 'borrow' && reply.kind === 'borrowed') {
      this.#answer(link, await this.#parts.borrows.borrowed(message, reply.epoch, reply.borrow));
      return;
    }
    this.#answer(link, reply.kind === 'denied' ? this.#denied(link, message, reply) : replyMessage({ id, seq }, reply));
    if (reply.kind === 'denied') this.#parts.hooks.keys.denied(link, reply.denial);
  }

  /** An ended personal key does not renew a session that holds nothing, since a session keeps a hosted server awake. */
  #renewHold(link: ClientLink, session: string): void {
    const hasKeyEnded = this.#parts.hooks.keys.hasEnded(link);
    if (!hasKeyEnded || this.#mayHoldSeats(session)) this.#components.holds.received(session);
  }

  #mayHoldSeats(session: string): boolean {
    const { ledger } = this.#parts;
    return (
      ledger.grantsOf(session).length + ledger.queueOf(session).length > 0 || this.#components.inFlight.has(session)
    );
  }

  #denied(link: ClientLink, message: SessionMessage, reply: Extract<LedgerReply, { kind: 'denied' }>): ServerMessage {
    const { ledger, options } = this.#parts;
    const { id, seq, session } = message;
    // A first request that is denied leaves no session that would say who asked.
    const requester = ('opening' in message ? message.opening : undefined) ?? ledger.session(session);
    // The ledger answers a repeat with the stored denial, and does not check again whom the key may name.
    const mayName = link.personalKey === undefined || ledger.personalKeyBy?.(link.personalKey)?.isService === true;
    const claimed = requester && {
      user: (mayName ? namesIn(message).user : undefined) ?? requester.user,
      host: requester.host,
      via: requester.user,
    };
    const seesNames = link.hasRole === true || options.areNamesPublic;
    const denial = ledger.shownDenial(
      reply.denial,
      {
        ...message,
        address: link.address,
        isBorrow: message.t === 'borrow',
      },
      'stored',
    );
    this.#components.lastChance.denied(denial.code);
    const request = { session, requester, items: isSeatRequest(message) ? itemsOf(message) : [] };
    const explained = message.t === 'checkout' ? heldDenial(denial, ledger.summary().ledgerVersion) : denial;
    return replyMessage(
      { id, seq, claimed, userKey: ledger.userKey, seesNames },
      { ...reply, denial: this.#components.withTimes(explained, request) },
    );
  }

  /**
   * Binds a session to the connection that asks for it. A resume never takes a seat (I6). `defersRefusal` is called if
   * the ledger refuses, and returns true if it has answered the client instead.
   */
  resume(link: ClientLink, message: ResumeMessage, defersRefusal: () => boolean): Promise<void> {
    return this.#components.queue.whileResuming(message.session, () => this.#resume(link, message, defersRefusal));
  }

  async #resume(link: ClientLink, message: ResumeMessage, defersRefusal: () => boolean): Promise<void> {
    const { inFlight, table, proposer, shares, storm } = this.#components;
    const { id, session } = message;
    // A reclaim that is in flight comes first in the log: the answer lists what the reclaim has left.
    this.#renewHold(link, session);
    inFlight.began(session);
    const result = await proposer.propose(link, id, resumeCommand(message));
    inFlight.ended(session);
    // Another process may have the session now, even if it is not bound below.
    if (result?.reply.kind !== 'refused') table.forgetProcess(session);
    if (result === undefined || this.#withholds(link, id, result.reply)) return;
    if (result.reply.kind === 'refused' && defersRefusal()) return;
    if (result.reply.kind === 'resumed') {
      if (!shares.knows(session)) storm.reconnected();
      this.#bind(session, link, result.reply.epoch);
    }
    this.#answer(link, markClosedGrants(this.#parts.ledger, replyMessage({ id, seq: 0 }, result.reply)));
  }

  /**
   * Answers a heartbeat once a quorum has confirmed, by a round that began after the heartbeat arrived, that this
   * server is the leader.
   */
  async heartbeat(link: ClientLink, message: Message<'heartbeat'>): Promise<void> {
    const { table, receipts, proposer, endings, idle } = this.#components;
    const { session, epoch, number } = message;
    if (!table.isBoundTo(session, link, epoch)) return this.#refuseHeartbeat(link, message);
    if (message.exiting === true) table.exiting(session);
    this.#renewHold(link, session);
    receipts.renew();
    try {
      await this.#parts.consensus.readBarrier();
    } catch (error) {
      const code = errorCode(error) === 'NO_QUORUM' ? 'NO_QUORUM' : 'NOT_IN_CONTROL';
      link.send({ t: 'heartbeatRefused', number, code, control: proposer.hintFrom(error) });
      return;
    }
    // Meanwhile the session may have been bound elsewhere, or its reclaim may be in flight: then its lease is not
    // extended.
    const view = this.#parts.ledger.session(session);
    if (this.#isStopped || view === undefined || !table.isBoundTo(session, link, epoch)) {
      return this.#refuseHeartbeat(link, message);
    }
    this.#parts.hooks.leaseChecks.beforeAnswer?.(this.#components.leases, session);
    const ending = [...endings.of(session)];
    const { returnOverMs, spreadOverMs } = this.returnEstimate.times;
    const leaseMs = view.leaseMsMin;
    this.#answer(link, { t: 'heartbeatAnswer', number, epoch, leaseMs, ending, returnOverMs, spreadOverMs });
    this.activity.received(session, message.idle);
    if (message.idle !== undefined) idle.received(session, message.idle);
  }

  /**
   * Unbinds the sessions of a connection that has ended. Only an orderly close may release seats (guarantees L6 Release
   * on disconnect and L12 Exiting processes).
   */
  linkClosed(link: ClientLink, reason: CloseReason): void {
    const { crashes, table, releaseIfClosed, endIfExited } = this.#components;
    crashes.questions.linkClosed(link);
    for (const session of table.linkClosed(link, reason)) {
      releaseIfClosed(session);
      endIfExited(session);
    }
  }

  /** Called with the events of each command that this server has applied, in log order. */
  applied(events: readonly LedgerEvent[]): void {
    for (const event of events) this.#components.events.applied(event);
    this.#components.queue.applied(events);
    this.#components.deadlines.applied();
    this.#components.receipts.renew();
  }

  /** Called when another server has known for longer that this grant is ending. */
  endingAged(id: string): void {
    const grant = this.#parts.ledger.grant(id);
    if (grant !== undefined) this.#components.holds.continueEnding(grant);
  }

  /** The context of a request for these features at this moment. */
  contextOf(features: readonly string[]): RequestContext {
    return this.#components.proposer.contextOf(features);
  }

  /** Whether many clients are reconnecting after a failover. */
  get isReconnectStorm(): boolean {
    return this.#components.storm.isStorm;
  }

  /** The number of sessions whose clients need not reconnect, because they are bound or use HTTP. */
  get settledSessions(): number {
    return this.#components.table.settled;
  }

  /** Undefined while assignments are delayed. Otherwise it says whether a session's queue entries are served. */
  get isServedInQueue(): ((session: string) => boolean) | undefined {
    const { queue, table } = this.#components;
    return queue.isDelayed ? undefined : (session) => table.isBound(session);
  }

  /** The standby through which a session is bound; undefined if it is bound directly, or not bound. */
  relayedBy(session: string): PeerId | undefined {
    return this.#components.table.bindingOf(session)?.link.relayedBy;
  }

  /**
   * Sends an answer. An answer that grants names the license. An answer that extends leases carries their extension,
   * and a new receipt.
   */
  #answer(link: ClientLink, message: ServerMessage): void {
    const { extensionMs: leaseExtensionMs } = this.#components.leases;
    if (message.t === 'granted' || message.t === 'resumed' || message.t === 'consumed' || message.t === 'borrowed')
      message.licenseHash = this.#parts.signerGuard.licenseHash;
    if (message.t === 'heartbeatAnswer' || message.t === 'granted' || message.t === 'resumed') {
      const receipt = this.#components.receipts.takeFor(link);
      if (leaseExtensionMs > 0) message.leaseExtensionMs = leaseExtensionMs;
      if (receipt !== undefined) message.receipt = receipt;
    }
    link.send(message);
  }

  #isBound(link: ClientLink, { session, epoch, id }: SessionMessage): boolean {
    // A request of an unknown session is answered by the ledger, which may know how the session ended.
    if (this.#components.table.isBoundTo(session, link, epoch) || this.#parts.ledger.session(session) === undefined)
      return true;
    const [code, what] = this.#isSuperseded(session, epoch)
      ? (['SUPERSEDED', 'A newer connection has taken over this session.'] as const)
      : ([
          'RESUME',
          'The session is not bound to this connection in the given epoch. Send a resume message first.',
        ] as const);
    link.send(errorReply(code, what, { id }));
    return false;
  }

  /** Has the client repeat a request whose reply is outdated, or comes too early. */
  #withholds(link: ClientLink, id: number, reply: LedgerReply): boolean {
    if (handsOutClosedSeat(this.#parts.ledger, reply)) {
      const what = 'The servers were recovered, and answer this request once its feature opens. Retry the request.';
      link.send(errorReply('BUSY', what, { id, details: { reason: 'NOT_OPEN_YET' } }));
      return true;
    }
    if (!this.#components.events.isOutdated(reply)) return false;
    const what =
      'A checkout or queue entry in this session changed while the request was being processed. Retry the request.';
    link.send(errorReply('BUSY', what, { id, details: { reason: 'OUTDATED' } }));
    return true;
  }

  #refusesReusedKey(link: ClientLink, message: SessionMessage): boolean {
    const other = mayOpen(message) && isOverHttp(link) ? keyReuseOf(this.#parts.ledger, message) : undefined;
    if (other === undefined) return false;
    const what = `This request key was already used for ${other}. Use a new key for each request.`;
    link.send(errorReply('REFUSED', what, { id: message.id, details: { reason: 'KEY_REUSED' } }));
    return true;
  }

  /** Whether the session is bound under an epoch that the asking connection does not know. */
  #isSuperseded(session: string, epoch: number): boolean {
    return (this.#components.table.bindingOf(session)?.epoch ?? epoch) > epoch;
  }

  #bind(session: string, link: ClientLink, epoch: number): void {
    const { holds, releaseIfClosed, table, shares, queue } = this.#components;
    // A reclaim that was proposed earlier comes earlier in the log. If the session were bound now, its heartbeats would
    // be answered while the reclaim is in flight. While the session is unbound, its client is sent RESUME, and that
    // resume comes after the reclaim.
    if (holds.isReclaiming(session)) return;
    // A first request that is denied begins no session.
    if (this.#parts.ledger.session(session) === undefined) return;
    table.bind(session, link, epoch);
    link.beginSession();
    shares.bound(session, link.limitKey);
    releaseIfClosed(session);
    queue.bound(session);
  }

  #refuseHeartbeat(link: ClientLink, { session, epoch, number }: Message<'heartbeat'>): void {
    const code = this.#heartbeatRefusalCode(session, epoch);
    link.send({ t: 'heartbeatRefused', number, code, control: this.#parts.status.leaderHint() });
  }

  #heartbeatRefusalCode(session: string, epoch: number): 'NOT_IN_CONTROL' | 'ENDED' | 'SUPERSEDED' | 'RESUME' {
    if (this.#isStopped) return 'NOT_IN_CONTROL';
    if (this.#parts.ledger.session(session) === undefined) return 'ENDED';
    return this.#isSuperseded(session, epoch) ? 'SUPERSEDED' : 'RESUME';
  }
}

/** Whether a request begins a session. Only such a request needs no bound connection (guarantee Q1 Session). */
function mayOpen(message: SessionMessage): boolean {
  return 'opening' in message && message.opening !== undefined && message.seq === 1 && message.epoch === 0;
}
