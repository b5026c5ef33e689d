import { type Denial, type LedgerEvent, type LedgerReply, termsVersion } from '@lic/core';
import { type CloseReason, errorCode, isLicError, type PeerId } from '@lic/interfaces';
import { StormDetector } from '@lic/overload';
import type { ClientMessage, ResumeMessage, ServerMessage, SessionMessage } from '@lic/protocol';
import type { MemberContext } from '../cluster/replica/context.ts';
import type { ClientLink } from '../edge/clients/client-link.ts';
import { isOverHttp } from '../edge/clients/over-http.ts';
import { consensusErrorReply, errorReply } from '../edge/clients/refusals.ts';
import type { ActiveClock } from './active-clock.ts';
import { AddressShares } from './address-shares.ts';
import { Bindings } from './bindings.ts';
import type { BorrowService } from './borrow-service.ts';
import { ClientActivity } from './client-activity.ts';
import { CrashedProcesses } from './crashed-processes.ts';
import { DeadlineScheduler } from './deadline-scheduler.ts';
import { Disconnects } from './disconnects.ts';
import { EndingGrants } from './ending-grants.ts';
import { HoldTimers } from './hold-timers.ts';
import { IdleMonitor } from './idle-monitor.ts';
import { LastChance } from './last-chance.ts';
import { LeaseExtender } from './lease-extender.ts';
import { ReceiptSigner } from './receipts.ts';
import { RequestProposer } from './request-proposer.ts';
import { ReturnEstimate } from './return-estimate.ts';
import { keyReuseOf } from './reused-key.ts';
import { SeatAssigner } from './seat-assigner.ts';
import { isSeatRequest, itemsOf } from './seat-request.ts';
import { type RequestContext, resumeCommand } from './session-commands.ts';
import { SessionEvents } from './session-events.ts';
import { replyMessage } from './session-replies.ts';
import { type TimedRequest, timedDenial } from './timed-denial.ts';
import { UnknownReturns } from './unknown-returns.ts';

interface SessionServiceParts
  extends Pick<
    MemberContext,
    | 'options'
    | 'runtime'
    | 'logger'
    | 'ledger'
    | 'signerGuard'
    | 'peers'
    | 'clock'
    | 'status'
    | 'isOverloaded'
    | 'consensus'
    | 'propose'
    | 'isHalted'
  > {
  readonly activeClock: ActiveClock;
  readonly borrows: BorrowService;
}

type Message<Type extends ClientMessage['t']> = Extract<ClientMessage, { t: Type }>;

/**
 * Serves sessions for one term as leader: their bindings, holds and queue entries last as long as the term. A request
 * is answered only once its command was committed in this term. A heartbeat is answered only once a quorum has
 * confirmed the leadership (guarantee L2 Confirmed heartbeats).
 */
export class SessionService {
  readonly activity: ClientActivity;
  readonly returnEstimate: ReturnEstimate;
  readonly #parts: SessionServiceParts;
  readonly #bindings: Bindings;
  readonly #holds: HoldTimers;
  readonly #queue: SeatAssigner;
  readonly #deadlines: DeadlineScheduler;
  readonly #endings: EndingGrants;
  readonly #idle: IdleMonitor;
  readonly #shares: AddressShares;
  readonly #unknownReturns: UnknownReturns;
  readonly #disconnects: Disconnects;
  readonly #proposer: RequestProposer;
  readonly #events: SessionEvents;
  readonly #storm: StormDetector;
  readonly #leases: LeaseExtender;
  readonly #receipts: ReceiptSigner;
  readonly #crashes: CrashedProcesses;
  readonly #lastChance: LastChance;
  #isStopped = false;

  constructor(parts: SessionServiceParts) {
    const { options, runtime, logger, ledger, signerGuard, peers } = parts;
    const { clock, status, isOverloaded, propose, isHalted, activeClock } = parts;
    const bindings = new Bindings(options.returnMsOfClient, options.host);
    this.#bindings = bindings;
    this.#parts = parts;
    this.#holds = new HoldTimers({
      runtime,
      logger,
      ledger,
      propose,
      clock: activeClock,
      onReclaiming: (session) => bindings.unbind(session),
    });
    this.#queue = new SeatAssigner({ bindings, runtime, logger, ledger, signerGuard, isOverloaded, propose, isHalted });
    const isHosted = options.host !== undefined;
    this.#deadlines = new DeadlineScheduler({ runtime, logger, ledger, clock, propose, isHosted });
    this.#endings = new EndingGrants(ledger.endingGrants());
    this.#idle = new IdleMonitor({ logger, ledger, propose });
    this.activity = new ClientActivity({ ledger, bindings, holds: this.#holds });
    this.#shares = new AddressShares(ledger, options);
    this.#unknownReturns = new UnknownReturns(runtime, () => ledger.longestHoldMs());
    this.#disconnects = new Disconnects({ logger, ledger, propose });
    this.#storm = new StormDetector(runtime);
    this.returnEstimate = new ReturnEstimate({ runtime, ledger, bindings, leaseMs: options.settings.leaseMs });
    // Absent sessions raise no extension, since they may be dead. The one in force outlasts their return.
    this.#leases = new LeaseExtender({ returnMs: () => bindings.returnMs, runtime, logger, ledger, propose });
    // A host would pay for this timer thousands of times, so its servers check when they answer.
    if (options.host === undefined) this.#leases.start();
    this.#receipts = new ReceiptSigner({ options, runtime, logger, ledger, peers });
    this.#proposer = new RequestProposer({
      queue: this.#queue,
      shares: this.#shares,
      ledger,
      clock,
      status,
      propose,
      isHalted,
    });
    this.#crashes = new CrashedProcesses({
      runtime,
      ledger,
      clock: activeClock,
      bindings,
      holds: this.#holds,
      queue: this.#queue,
      leases: this.#leases,
    });
    this.#events = new SessionEvents({
      options,
      logger,
      ledger,
      signerGuard,
      propose,
      bindings,
      queue: this.#queue,
      holds: this.#holds,
      endings: this.#endings,
      shares: this.#shares,
      disconnects: this.#disconnects,
      crashes: this.#crashes,
      withTimes: (denial, request) => this.#withTimes(denial, request),
    });
    this.#lastChance = new LastChance({
      ledger,
      signerGuard,
      host: options.host,
      crashes: this.#crashes,
      contextOf: (features) => this.contextOf(features),
      serve: (link, message) => this.#serve(link, message),
    });
  }

  /** Called when this server's term has ended. The service grants and confirms nothing from then on. */
  stop(): void {
    this.#isStopped = true;
    for (const part of [this.#holds, this.#queue, this.#deadlines, this.#proposer, this.#leases, this.#crashes])
      part.stop();
  }

  /** Answers a request that goes through the log. */
  request(link: ClientLink, message: SessionMessage): Promise<void> {
    return this.#lastChance.request(link, message);
  }

  /** Takes a client's answer to `checkProcesses`. */
  processesEnded(link: ClientLink, message: Message<'processesEnded'>): void {
    this.#crashes.questions.answered(link, message);
  }

  async #serve(link: ClientLink, message: SessionMessage): Promise<void> {
    const isOpening = mayOpen(message);
    if (!isOpening && !this.#isBound(link, message)) return;
    // A repeated first request does not count against the address's limit again.
    if (isOpening && !this.#shares.mayOpen(link.address) && !this.#shares.knows(message.session)) {
      const what = `The clients at ${link.address} have as many sessions as one address may. Close some, or have the administrator raise limits.sessionsPerAddress.`;
      link.send(errorReply('BUSY', what, { id: message.id }));
      return;
    }
    if (this.#refusesReusedKey(link, message)) return;
    const { id, seq, session } = message;
    this.#holds.received(session);
    let reply: LedgerReply | undefined;
    this.#crashes.requestBegan(session);
    try {
      reply = (await this.#proposer.proposeRequest(link, message))?.reply;
    } finally {
      this.#crashes.requestEnded(session);
    }
    if (reply === undefined || this.#withholds(link, id, reply)) return;
    // Another checkout with this key may have been in flight.
    if (message.t === 'checkout' && this.#refusesReusedKey(link, message)) return;
    // The new grant or queue entry may have the session's shortest lease.
    if (reply.kind === 'granted' || reply.kind === 'queued') this.#holds.changed(session);
    if (reply.kind === 'granted') {
      this.#disconnects.granted(session);
      this.#checkHostedLease(session);
    }
    if (isOpening && 'epoch' in reply && reply.kind !== 'refused') this.#bind(session, link, reply.epoch ?? 0);
    if (message.t === 'borrow' && reply.kind === 'borrowed') {
      this.#answer(link, await this.#parts.borrows.borrowed(message, reply.epoch, reply.borrow));
      return;
    }
    this.#answer(link, reply.kind === 'denied' ? this.#denied(link, message, reply) : replyMessage({ id, seq }, reply));
  }

  #denied(link: ClientLink, message: SessionMessage, reply: Extract<LedgerReply, { kind: 'denied' }>): ServerMessage {
    const { ledger, options } = this.#parts;
    const { id, seq, session } = message;
    // A first request that is denied leaves no session that would say who asked.
    const claimed = ('opening' in message ? message.opening : undefined) ?? ledger.session(session);
    const seesNames = link.hasRole === true || options.areNamesPublic;
    const denial = ledger.shownDenial(reply.denial, {
      ...message,
      address: link.address,
      isBorrow: message.t === 'borrow',
    });
    this.#lastChance.denied(denial.code);
    const request = { session, asker: claimed, items: isSeatRequest(message) ? itemsOf(message) : [] };
    return replyMessage({ id, seq, claimed, seesNames }, { ...reply, denial: this.#withTimes(denial, request) });
  }

  #withTimes(denial: Denial, request: TimedRequest): Denial {
    const { options, ledger, clock } = this.#parts;
    return timedDenial({ options, ledger, clock, activity: this.activity, holds: this.#holds }, denial, request);
  }

  /** Takes borrowed seats back, or accepts those from before a recovery. This needs no session, and may be repeated. */
  async borrowed(link: ClientLink, message: Message<'return' | 'present'>): Promise<void> {
    const { borrows } = this.#parts;
    const { id } = message;
    if (!this.#proposer.isInForce(link, id, { what: 'To borrow', version: termsVersion })) return;
    if (message.t === 'return' && !this.#mayReturn(link, message.borrow)) {
      const what = 'Too many borrows that never existed were returned from your address. Try again later.';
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
          : consensusErrorReply(error, id, this.#proposer.hintFrom(error)),
      );
    }
  }

  /** Binds a session to the connection that asks for it. A resume never takes a seat (I6). */
  async resume(link: ClientLink, message: ResumeMessage): Promise<void> {
    const { id, session } = message;
    // A reclaim that is in flight comes first in the log: the answer lists what the reclaim has left.
    this.#holds.received(session);
    const features = this.#parts.ledger.queueOf(session).map((entry) => entry.feature);
    for (const feature of features) this.#queue.entering(feature);
    this.#crashes.requestBegan(session);
    const result = await this.#proposer.propose(link, id, resumeCommand(message));
    this.#crashes.requestEnded(session);
    // Another process may have the session now, even if it is not bound below.
    if (result?.reply.kind !== 'refused') this.#crashes.forget(session);
    for (const feature of features) this.#queue.entered(feature);
    if (result === undefined || this.#withholds(link, id, result.reply)) return;
    if (result.reply.kind === 'resumed') {
      if (!this.#shares.knows(session)) this.#storm.reconnected();
      this.#bind(session, link, result.reply.epoch);
    }
    this.#answer(link, replyMessage({ id, seq: 0 }, result.reply));
  }

  /**
   * Answers a heartbeat once a quorum has confirmed, by a round that began after the heartbeat arrived, that this
   * server is the leader.
   */
  async heartbeat(link: ClientLink, message: Message<'heartbeat'>): Promise<void> {
    const { session, epoch, number } = message;
    if (!this.#bindings.isBoundTo(session, link, epoch)) return this.#refuseHeartbeat(link, message);
    this.#holds.received(session);
    this.#receipts.renew();
    try {
      await this.#parts.consensus.readBarrier();
    } catch (error) {
      const code = errorCode(error) === 'NO_QUORUM' ? 'NO_QUORUM' : 'NOT_IN_CONTROL';
      link.send({ t: 'heartbeatRefused', number, code, control: this.#proposer.hintFrom(error) });
      return;
    }
    // Meanwhile the session may have been bound elsewhere, or its reclaim may be in flight: then its lease is not
    // extended.
    const view = this.#parts.ledger.session(session);
    if (this.#isStopped || view === undefined || !this.#bindings.isBoundTo(session, link, epoch)) {
      return this.#refuseHeartbeat(link, message);
    }
    this.#checkHostedLease(session);
    const ending = [...this.#endings.of(session)];
    const { returnOverMs, spreadOverMs } = this.returnEstimate.times;
    const leaseMs = view.leaseMsMin;
    this.#answer(link, { t: 'heartbeatAnswer', number, epoch, leaseMs, ending, returnOverMs, spreadOverMs });
    this.activity.received(session, message.idle);
    if (message.idle !== undefined) this.#idle.received(session, message.idle);
  }

  /**
   * Unbinds the sessions of a connection that has ended. Only an orderly close may release seats (guarantee L6 Release
   * on disconnect).
   */
  linkClosed(link: ClientLink, reason: CloseReason): void {
    this.#crashes.questions.linkClosed(link);
    for (const { session, epoch } of this.#bindings.unbindLink(link)) {
      this.#crashes.disconnected(session, link);
      if (reason.kind === 'orderly') this.#disconnects.left(session, epoch);
    }
  }

  /** Called with the events of each command that this server has applied, in log order. */
  applied(events: readonly LedgerEvent[]): void {
    for (const event of events) this.#events.applied(event);
    if (events.length > 0) this.#queue.serve();
    this.#deadlines.applied();
    this.#receipts.renew();
  }

  /** The context of a request for these features at this moment. */
  contextOf(features: readonly string[]): RequestContext {
    return this.#proposer.contextOf(features);
  }

  /** Whether many clients are reconnecting after a failover. */
  get isReconnectStorm(): boolean {
    return this.#storm.isStorm;
  }

  /** The number of sessions whose clients need not reconnect, because they are bound or use HTTP. */
  get settledSessions(): number {
    return this.#bindings.settled;
  }

  /** The stand-by through which a session is bound; undefined if it is bound directly, or not bound. */
  relayedBy(session: string): PeerId | undefined {
    return this.#bindings.get(session)?.link.relayedBy;
  }

  /**
   * Sends an answer. An answer that grants names the license. An answer that extends leases carries their extension,
   * and a new receipt.
   */
  #answer(link: ClientLink, message: ServerMessage): void {
    const { extensionMs: leaseExtensionMs } = this.#leases;
    if (message.t === 'granted' || message.t === 'resumed' || message.t === 'consumed' || message.t === 'borrowed')
      message.licenseHash = this.#parts.signerGuard.licenseHash;
    if (message.t === 'heartbeatAnswer' || message.t === 'granted' || message.t === 'resumed') {
      const receipt = this.#receipts.takeFor(link);
      if (leaseExtensionMs > 0) message.leaseExtensionMs = leaseExtensionMs;
      if (receipt !== undefined) message.receipt = receipt;
    }
    link.send(message);
  }

  /** A hosted customer can't size the process, so even a feature's own short lease has to outlast its clients' return. */
  #checkHostedLease(session: string): void {
    const { options, ledger } = this.#parts;
    if (options.host !== undefined) this.#leases.check(ledger.session(session)?.leaseMsMin);
  }

  #isBound(link: ClientLink, { session, epoch, id }: SessionMessage): boolean {
    // A request of an unknown session is answered by the ledger, which may know how the session ended.
    if (this.#bindings.isBoundTo(session, link, epoch) || this.#parts.ledger.session(session) === undefined)
      return true;
    const [code, what] = this.#isSuperseded(session, epoch)
      ? (['SUPERSEDED', 'A newer connection of this session exists.'] as const)
      : (['RESUME', 'The session is not bound to this connection under this epoch: send a resume first.'] as const);
    link.send(errorReply(code, what, { id }));
    return false;
  }

  /** Has the client repeat a request whose reply is outdated. */
  #withholds(link: ClientLink, id: number, reply: LedgerReply): boolean {
    if (!this.#events.isOutdated(reply)) return false;
    const what = 'A grant or queue entry of this session has changed meanwhile. Repeat the request.';
    link.send(errorReply('BUSY', what, { id, details: { reason: 'OUTDATED' } }));
    return true;
  }

  #refusesReusedKey(link: ClientLink, message: SessionMessage): boolean {
    const other = mayOpen(message) && isOverHttp(link) ? keyReuseOf(this.#parts.ledger, message) : undefined;
    if (other === undefined) return false;
    const what = `This key was used for ${other}. Use a new key for each request.`;
    link.send(errorReply('REFUSED', what, { id: message.id, details: { reason: 'KEY_REUSED' } }));
    return true;
  }

  /** Whether the session is bound under an epoch that the asking connection does not know. */
  #isSuperseded(session: string, epoch: number): boolean {
    return (this.#bindings.get(session)?.epoch ?? epoch) > epoch;
  }

  #bind(session: string, link: ClientLink, epoch: number): void {
    // A reclaim that was proposed earlier comes earlier in the log. If the session were bound now, its heartbeats would
    // be answered while the reclaim is in flight. While the session is unbound, its client is sent RESUME, and that
    // resume comes after the reclaim.
    if (this.#holds.isReclaiming(session)) return;
    // A first request that is denied begins no session.
    if (this.#parts.ledger.session(session) === undefined) return;
    this.#disconnects.forget(session);
    this.#bindings.bind(session, link, epoch);
    if (this.#bindings.has(session)) this.#crashes.forget(session);
    else this.#crashes.disconnected(session, link);
    link.beginSession();
    this.#shares.bound(session, link.address);
    if (link.end?.kind === 'orderly') this.#disconnects.left(session, epoch);
    this.#queue.serve();
  }

  #refuseHeartbeat(link: ClientLink, { session, epoch, number }: Message<'heartbeat'>): void {
    const code = this.#isStopped
      ? 'NOT_IN_CONTROL'
      : this.#parts.ledger.session(session) === undefined
        ? 'ENDED'
        : this.#isSuperseded(session, epoch)
          ? 'SUPERSEDED'
          : 'RESUME';
    link.send({ t: 'heartbeatRefused', number, code, control: this.#parts.status.leaderHint() });
  }

  /**
   * Whether the client may return this borrow. The ledger has to remember the id of a returned borrow that never
   * existed, so such returns are limited for each address.
   */
  #mayReturn(link: ClientLink, borrow: string): boolean {
    const { ledger } = this.#parts;
    const isKnown = ledger.borrow(borrow) ?? ledger.replyWithoutEffect({ kind: 'return', at: 0, borrow });
    return isKnown !== undefined || this.#unknownReturns.take(link.address);
  }
}

/** Whether a request begins a session. Only such a request needs no bound connection (guarantee Q1 Session). */
function mayOpen(message: SessionMessage): boolean {
  return 'opening' in message && message.opening !== undefined && message.seq === 1 && message.epoch === 0;
}
