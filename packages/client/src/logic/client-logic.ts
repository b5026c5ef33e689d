import { BlockedTime, blockLimits } from '@lic/runtime/internal/blocked-time';
import { type Health, healthOf } from '../health.ts';
import type { Identity } from '../options/options.ts';
import { CallInputs } from './call-inputs.ts';
import { CallDeadlines } from './calls/call-deadlines.ts';
import { Checkins } from './calls/checkins.ts';
import { Checkouts } from './calls/checkouts.ts';
import { Confirmations } from './calls/confirmations.ts';
import { SessionlessRequests } from './calls/sessionless-requests.ts';
import { Closing } from './closing.ts';
import { Entropy } from './entropy.ts';
import type { GrantState, Holding } from './grants/holding.ts';
import { LicenseFetches } from './grants/license-fetches.ts';
import type { HandlerContext } from './handler-context.ts';
import type { Clocks, Input, LinkId, Servers, ServersKind } from './inputs.ts';
import { LinkInputs } from './link-inputs.ts';
import { beatDueMs, isCallPending, isSessionWanted, needOf } from './needs.ts';
import type { Output } from './outputs.ts';
import { noLeaderFailure, upgradeRequired } from './servers/failures.ts';
import { LeaderWatch } from './servers/leader-watch.ts';
import { ReconnectDelay } from './servers/reconnect-delay.ts';
import { ServerLinks } from './servers/server-links.ts';
import { isHealthy, lastTriesFromMs, nextSteerMs, type SteeringView, searchTiming, steer } from './servers/steering.ts';
import { type Goodbye, Session } from './session.ts';
import { SessionEnds } from './session-ends.ts';
import { type LogicTiming, leaseMsDefault, movingMsMax, repeatAfterMsDefault } from './timing.ts';

/** Options of a client's logic. */
export interface LogicOptions extends Servers {
  readonly identity: Identity;
  readonly timing: LogicTiming;
  /** The booking key that checkouts send. */
  readonly booking?: string | undefined;
}

/** The inputs and messages that may end a grant, and never renew a lease. */
const endingKinds: ReadonlySet<string> = new Set(['checkin', 'close', 'ending', 'ended', 'heartbeatRefused', 'error']);

/**
 * The behaviour of a client as a pure function of its inputs (docs/internals/architecture.md, Rules that make it
 * testable): which servers to dial, where to bind the session, which requests to repeat, and which events to emit.
 * {@link ClientLogic.nextWakeMs} says when it needs a `wake`.
 */
export class ClientLogic {
  /** The times in which the client could not listen, which the driver records before each step. */
  readonly blocked = new BlockedTime();
  readonly #options: LogicOptions;
  readonly #entropy = new Entropy();
  readonly #links: ServerLinks;
  readonly #watch: LeaderWatch;
  readonly #checkouts: Checkouts;
  readonly #sessionless: SessionlessRequests;
  readonly #reconnectDelay = new ReconnectDelay(this.#entropy);
  /**
   * The context of the message handlers. Its fields are assigned, not getters, because getters in an object literal
   * would give each client its own hidden class.
   */
  readonly #context: { -readonly [Key in keyof HandlerContext]: HandlerContext[Key] };
  #outputs: Output[] = [];
  readonly #checkins: Checkins;
  readonly #confirmations: Confirmations;
  readonly #deadlines: CallDeadlines;
  readonly #fetches: LicenseFetches;
  readonly #callInputs: CallInputs;
  readonly #linkInputs: LinkInputs;
  readonly #sessionEnds: SessionEnds;
  #session: Session;
  #clocks: Clocks = { monotonicMs: 0, wallMs: 0 };
  #settings = { repeatAfterMs: repeatAfterMsDefault, leaseMs: leaseMsDefault };
  #nextId = 1;
  /** An announced leadership transfer, until it happens or expires. */
  #moving: { readonly from: LinkId | undefined; readonly untilMs: number } | null = null;
  #isKeptAlive = true;
  #closing: Closing | null = null;
  #serversKind: ServersKind;
  #isClosed = false;

  constructor(options: LogicOptions, entropy: Uint8Array) {
    this.#options = options;
    this.#serversKind = options.kind ?? 'own';
    this.#entropy.fill(entropy);
    const emit = (output: Output) => void this.#outputs.push(output);
    const { blocked } = this;
    this.#links = new ServerLinks({ ...options, entropy: this.#entropy, emit, blocked });
    this.#watch = new LeaderWatch(this.#links, emit, blocked);
    this.#checkouts = new Checkouts(emit, blocked);
    this.#checkins = new Checkins(emit, blocked);
    this.#confirmations = new Confirmations(emit, blocked);
    this.#sessionless = new SessionlessRequests(emit, blocked, () => this.#nextId++);
    this.#deadlines = new CallDeadlines({
      links: this.#links,
      checkouts: this.#checkouts,
      checkins: this.#checkins,
      confirmations: this.#confirmations,
      sessionless: this.#sessionless,
      blocked,
      controlWaitMs: options.timing.controlWaitMs,
      kind: () => this.#serversKind,
    });
    this.#session = this.#newSession();
    this.#context = this.#newContext();
    this.#sessionEnds = new SessionEnds(this.#context, () => {
      this.#session = this.#context.session = this.#newSession();
    });
    this.#callInputs = new CallInputs({
      context: this.#context,
      sessionEnds: this.#sessionEnds,
      watch: this.#watch,
      emit,
      controlWaitMs: options.timing.controlWaitMs,
      defaultLeaseMs: () => this.#settings.leaseMs,
    });
    this.#fetches = new LicenseFetches(this.#context, emit);
    this.#linkInputs = new LinkInputs({
      context: this.#context,
      fetches: this.#fetches,
      deadlines: this.#deadlines,
      emit,
      onSettings: (settings) => {
        this.#settings = settings;
        this.#context.repeatAfterMs = settings.repeatAfterMs;
      },
    });
  }

  /** The number of unused random bytes. Below `entropyBytesMin`, the logic needs an `entropy` input first. */
  get entropyLeft(): number {
    return this.#entropy.left;
  }

  /** How to end the session; undefined if there is none to end. */
  get goodbye(): Goodbye | undefined {
    return this.#isClosed ? undefined : this.#session.goodbye;
  }

  /** Whether the client keeps a connection to the leader even while it is idle. */
  get isWatching(): boolean {
    return this.#watch.isStarted;
  }

  /** The health as of the last step. */
  health(): Health {
    const { state } = this.#watch;
    if (state.kind === 'available') return healthOf(state.kind, { server: state.server });
    if (state.kind !== 'unavailable') return healthOf(state.kind);
    const failure = noLeaderFailure(this.#links, this.#clocks.monotonicMs - state.sinceMs, this.#serversKind);
    return healthOf(state.kind, { error: { ...failure, details: failure.details ?? {} } });
  }

  /** Processes an input and returns the outputs in order. */
  step(input: Input, clocks: Clocks): readonly Output[] {
    if (input.kind === 'entropy') {
      this.#entropy.fill(input.bytes);
      return [];
    }
    this.#clocks = this.#context.clocks = clocks;
    if (!this.#isClosed) {
      this.#handle(input);
      if (!this.#isClosed) this.#settle();
    } else if (input.kind === 'close') this.#outputs.push({ kind: 'done', call: input.call });
    const outputs = this.#outputs;
    this.#outputs = [];
    return outputs;
  }

  /** When `wake` is due, monotonic ms; Infinity if only another input matters. */
  nextWakeMs(): number {
    if (this.#isClosed) return Infinity;
    const nowMs = this.#clocks.monotonicMs;
    const session = this.#session;
    return Math.min(
      nextSteerMs(this.#view(), nowMs),
      session.holdings.nextCheckMs(nowMs),
      this.#deadlines.nextMs,
      // Only a late wake-up shows that the thread was blocked.
      this.#deadlines.isRunning ? nowMs + blockLimits.checkEveryMs : Infinity,
      this.#fetches.nextMs,
      this.#closing === null ? this.#watch.nextMs(nowMs) : Infinity,
      session.bound === null && session.binding?.isOpening !== true ? Infinity : session.requests.nextRepeatMs(),
      beatDueMs(this.#context, this.#settings.leaseMs),
      this.#moving?.untilMs ?? Infinity,
      this.#sessionEnds.deadlineMs(this.#settings.leaseMs),
      this.#closing?.untilMs ?? Infinity,
    );
  }

  stateOf(holding: Holding, clocks: Clocks): GrantState {
    return this.#session.holdings.stateOf(holding, clocks);
  }

  holds(holding: Holding, clocks: Clocks): boolean {
    return this.#session.holdings.holds(holding, clocks);
  }

  isFresh(holding: Holding, clocks: Clocks): boolean {
    return this.#session.holdings.isFresh(holding, clocks);
  }

  /** How long the thread has been blocked since the leases were last renewed, ms. */
  get blockedInLeaseMs(): number {
    return this.blocked.since(this.#session.holdings.confirmedMs).totalMs;
  }

  /**
   * Whether the logic needs a `wake` before `input` (guarantee L4 Lost). Otherwise an answer from before a sleep would
   * renew the leases, or a grant would end without its overdue `lost`.
   */
  wouldHideLoss(input: Input, clocks: Clocks): boolean {
    const nowMs = clocks.monotonicMs;
    if (input.kind === 'message' && this.hasSlept(clocks)) return true;
    const mayEndGrants = endingKinds.has(input.kind === 'message' ? input.message.t : input.kind);
    return mayEndGrants && this.#session.holdings.nextCheckMs(nowMs) <= nowMs;
  }

  /** Whether the machine has slept since the last step. The logic then needs a `wake` immediately. */
  hasSlept(clocks: Clocks): boolean {
    return !this.#isClosed && this.#session.holdings.hasUnseenSkew(clocks);
  }

  /** Records the user's activity, which the next heartbeat reports. */
  active(holding: Holding, clocks: Clocks): void {
    this.#session.holdings.active(holding, clocks);
  }

  #handle(input: Exclude<Input, { kind: 'entropy' }>): void {
    const nowMs = this.#clocks.monotonicMs;
    this.#callInputs.prepareFor(input, this.#closing);
    switch (input.kind) {
      case 'wake':
        break;
      case 'checkout':
      case 'abandon':
      case 'checkin':
      case 'confirm':
      case 'ask':
      case 'watch':
      case 'connect':
        this.#callInputs.handle(input);
        break;
      case 'redirect':
        this.#serversKind = input.servers.kind ?? 'own';
        this.#links.redirect(input.servers);
        break;
      case 'close':
        this.#close(new Closing(input, nowMs));
        break;
      default:
        this.#linkInputs.handle(input);
    }
  }

  #close(closing: Closing): void {
    const session = this.#session;
    if (this.#closing !== null) return;
    this.#closing = closing;
    this.#callInputs.resetBackoffIfUnserved();
    const isKnown =
      !session.requests.isUnused && (session.bound !== null || session.holdings.size > 0 || !session.requests.isEmpty);
    this.#deadlines.failAll({ code: 'CLOSED', message: 'The client was closed before the call completed.' }, session);
    for (const holding of session.holdings.all()) session.holdings.end(holding, 'checkedIn');
    if (isKnown) session.requests.add({ t: 'goodbye' }, null);
    else this.#finishClose();
  }

  #finishClose(): void {
    if (this.#closing === null || this.#isClosed) return;
    const message =
      'The client was closed before a server confirmed the checkin. The seat is released after the reclaim timeout.';
    this.#checkins.failAll({ code: 'CLOSED', message });
    this.#links.endSearch(null);
    this.#outputs.push({ kind: 'done', call: this.#closing.call });
    this.#isClosed = true;
  }

  /** Runs after every input: it expires what is due, binds the session, and sends what may be sent. */
  #settle(): void {
    const nowMs = this.#clocks.monotonicMs;
    this.#fetches.watchExpiry();
    if (this.#session.holdings.checkLeases(this.#clocks)) this.#afterSleep(nowMs);
    if (this.#moving !== null && (nowMs >= this.#moving.untilMs || this.#session.bound?.link !== this.#moving.from))
      this.#moving = null;
    if (this.#confirmations.size > 0) this.#confirmations.resolve(this.#session.holdings, this.#clocks);
    if (this.#watch.isStarted && this.#closing === null) this.#watchLeader(nowMs);
    this.#expire(nowMs);
    if (this.#isClosed) return;
    const view = this.#view();
    steer(view, nowMs);
    if (this.#closing === null) this.#watch.update(nowMs);
    if (this.#closing !== null && this.#links.all().some(({ isStale }) => isStale)) this.#closing.extend();
    // This follows the extension, because a process that has stalled notices the silence only at the close's usual end.
    if (this.#closing !== null && nowMs >= this.#closing.untilMs) {
      this.#finishClose();
      return;
    }
    this.#deadlines.noteHealth(isSessionWanted(this.#context) && !isHealthy(view, nowMs), nowMs);
    this.#sessionEnds.noteLeftover();
    const unsupported = this.#session.flush(this.#links, nowMs);
    if (unsupported.length > 0) {
      for (const request of unsupported) this.#checkouts.refused(request, upgradeRequired);
      // The client may need no server any more.
      this.#settle();
      return;
    }
    if (this.#session.requests.isOpening) this.#session.holdings.watchClocks(this.#clocks);
    if (nowMs >= beatDueMs(this.#context, this.#settings.leaseMs)) this.#session.beat(nowMs);
    this.#sessionless.flush(this.#links, nowMs);
    if (this.#links.searchSinceMs !== null) this.#links.dialDue(nowMs, searchTiming(this.#view()));
    this.#keepAlive();
    if (this.#watch.isStarted) this.#watch.pauseSearch(nowMs, { isIdle: !this.#isKeptAlive });
  }

  #watchLeader(nowMs: number): void {
    this.#watch.probe(nowMs);
    this.#watch.update(nowMs);
    if (this.#sessionless.size > 0 && this.#watch.state.kind === 'available') this.#sessionless.connected();
  }

  /** Asks a server immediately whether the seats are still held. The machine may be on another network by now. */
  #afterSleep(nowMs: number): void {
    const { heartbeats, holdings, bound, binding } = this.#session;
    heartbeats.force();
    if (holdings.size > 0) this.#links.restart((bound ?? binding)?.link ?? null, nowMs);
  }

  #expire(nowMs: number): void {
    if (this.#checkouts.hasPostponed) for (const due of this.#checkouts.takeDue(nowMs)) this.#callInputs.checkout(due);
    this.#deadlines.expire(nowMs, this.#session);
    if (nowMs >= this.#sessionEnds.deadlineMs(this.#settings.leaseMs)) {
      // The checkins were not confirmed: the seats become free when their hold has passed.
      this.#checkins.expire(nowMs, 0, (waitedMs) => this.#deadlines.abandonedCheckin(waitedMs, nowMs));
      // The session may still be opened there, and the result of a queued checkout names no session.
      for (const { id, hasBindingOut } of this.#links.all())
        if (hasBindingOut || id === this.#session.binding?.link) this.#linkInputs.drop(id, 'no answer within a lease');
      this.#context.sessionOver('reclaimed');
    }
  }

  #view(): SteeringView {
    const { holdings } = this.#session;
    const nowMs = this.#clocks.monotonicMs;
    const lease = holdings.lease ?? { lengthMs: this.#settings.leaseMs, untilMs: Infinity };
    return {
      links: this.#links,
      session: this.#session,
      repeatAfterMs: this.#settings.repeatAfterMs,
      isNeeded: isSessionWanted(this.#context) || !this.#session.requests.isEmpty,
      hasSessionless: this.#sessionless.size > 0,
      isMoving: this.#moving !== null,
      need: needOf(this.#context, this.#closing),
      watched: this.#closing === null ? this.#watch.watched : undefined,
      isLostSoon: holdings.hasLost(nowMs) || nowMs >= lastTriesFromMs(lease),
      controlWaitMs: this.#options.timing.controlWaitMs,
      lease,
      reconnectDelay: this.#reconnectDelay,
      staggerMs: this.#options.timing.staggerMs,
    };
  }

  #keepAlive(): void {
    const on = isSessionWanted(this.#context) || isCallPending(this.#context) || this.#closing !== null;
    if (on === this.#isKeptAlive) return;
    this.#isKeptAlive = on;
    this.#outputs.push({ kind: 'keepAlive', on });
  }

  #newSession(): Session {
    const { identity, booking } = this.#options;
    const emit = (output: Output) => void this.#outputs.push(output);
    const nextId = (): number => this.#nextId++;
    return new Session({ entropy: this.#entropy, blocked: this.blocked, identity, booking, emit, nextId });
  }

  #newContext(): HandlerContext {
    return {
      links: this.#links,
      checkouts: this.#checkouts,
      checkins: this.#checkins,
      confirmations: this.#confirmations,
      sessionless: this.#sessionless,
      reconnectDelay: this.#reconnectDelay,
      entropy: this.#entropy,
      clocks: this.#clocks,
      session: this.#session,
      repeatAfterMs: this.#settings.repeatAfterMs,
      sessionOver: (reason) => {
        this.#sessionEnds.end(reason);
        this.#finishClose();
      },
      goodbyeDone: () => this.#finishClose(),
      moving: (reason, to) => {
        this.#moving = { from: this.#session.bound?.link, untilMs: this.#clocks.monotonicMs + movingMsMax };
        this.#session.holdings.notifyAll({ type: 'moving', to, reason });
        this.#outputs.push({ kind: 'clientEvent', event: { type: 'moving', to, reason } });
      },
    };
  }
}
