import type { ClockStep, ResetRequest } from '@lic/core/internal/ledger';
import type { Logger, PeerId, PeerLink, PeerNetwork, Runtime, Timer } from '@lic/interfaces';
import { decodeClock, encodeAnswer, encodeQuestion } from './clock-frames.ts';
import {
  acceptClock,
  afterReset,
  afterStamp,
  type ClockDecision,
  clockAtStart,
  decideClock,
  isOff,
  type RunningTime,
} from './license-time.ts';

/** The clock of another server. */
export interface ClockReport {
  readonly peer: PeerId;
  /** Its wall clock minus this server's, ms, estimated from the last exchange. */
  readonly offsetMs: number;
  readonly ageMs: number;
}

/** The source of license time (guarantee T1 Agreed time): pure decisions over exchanged clocks. */
export interface TriadClock {
  start(): void;
  stop(): void;
  /**
   * The stamp of a command that is proposed now, UTC ms: the agreed clock, or elapsed time while a leap is not
   * accepted. 0 if nothing was ever applied and the clocks have not agreed yet: then nothing may be proposed.
   */
  stampMs(): number;
  /** Keeps stamps from advancing beyond this time. Only the clock of a hosted server can be held. */
  holdAt?(atMs: number): void;
  /** What a reset has to say about this clock. */
  readonly resetFields?: Omit<ResetRequest, 'toMs'>;
  /** Called when the leader uses a stamp for a command. Returns why license time has jumped, in case it has. */
  stamped(): ClockStep;
  /** Stamps continue from this earlier time, as if a reset was applied already. Undefined: the proposal has ended. */
  resetting(toMs: number | undefined): void;
  /** The time that the servers agree on, whatever license time is; null if they have never agreed. */
  agreedMs(): number | null;
  /** How far the agreed clock is behind license time, where that is more than 60 s; else null. */
  behindMs(): number | null;
  /** Whether enough clocks agree now. Otherwise time advances from the last agreement. */
  readonly isAgreed: boolean;
  /**
   * This server's wall clock is more than 60 s off the agreed one. A step of this clock counts once the other clocks
   * have been read again, because they may have made the same step.
   */
  readonly alarm: boolean;
  alarmOf(peer: PeerId): boolean;
  reports(): readonly ClockReport[];
  /**
   * How far the agreed clock is ahead of license time beyond elapsed time, where that is more than an hour and not
   * accepted; else null.
   */
  pendingLeapMs(): number | null;
  /** Whether the pending leap is so large that only an operator can accept it. */
  readonly isLeapRefused: boolean;
  /** An operator accepts the leap: from now on the agreed clock counts. */
  acceptLeap(): void;
  /** An operator has restored a backup, which explains a step of any size at this start. */
  acceptStart(): void;
  /** Adds a listener for alarms, agreement, and leaps that wait. */
  onChange(listener: () => void): void;
}

/** What a clock needs to know of the ledger. */
export interface AppliedTime {
  /** The last applied license time, UTC ms; 0 before the first. */
  readonly licenseTimeMs: number;
  /** How often license time was set back. */
  readonly resets: number;
  /** Whether the active ledger version can undo a step. */
  readonly canUndo: boolean;
}

/** Options of a triad's clock. */
export interface TriadClockOptions {
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly network: Pick<PeerNetwork, 'self' | 'channel'>;
  /** The license's servers, this one among them. */
  members(): readonly PeerId[];
  applied(): AppliedTime;
  /** Whether this server follows a leader. */
  isStandby(): boolean;
  /** A server that reaches no other uses its own clock. */
  readonly isAloneEnough?: boolean;
  /** How often clocks are exchanged, ms. Default 1 s. */
  readonly everyMs?: number;
}

const everyMsDefault = 1_000;
/** A reading stays valid for this many exchanges. */
const staleExchanges = 5;
/** The longest round trip of an answer that is used, ms. A slower answer says too little about the other clock. */
const roundTripMsMax = 5_000;
/** A server that has followed a leader for this many exchanges has joined running servers, and waits as they do. */
const startExchanges = 10;

const reportedKeys = ['alarms', 'isAgreed', 'isLeaping', 'isRefused', 'isBehind'] as const;

/** Makes the clock of one server, on channel `clock` of its network. */
export function createTriadClock(options: TriadClockOptions): TriadClock {
  return new ExchangedClock(options);
}

interface Reading {
  /** The peer's wall clock when this server's monotonic clock was at `atMs`. */
  readonly wallMs: number;
  readonly atMs: number;
  /** This server's wall clock minus its monotonic clock when it asked. */
  readonly ownBaseMs: number;
}

interface PeerClock {
  readonly link: PeerLink;
  asked: { readonly id: number; readonly atMs: number; readonly ownBaseMs: number } | undefined;
  reading: Reading | undefined;
}

class ExchangedClock implements TriadClock {
  readonly #options: TriadClockOptions;
  readonly #everyMs: number;
  readonly #peers = new Map<PeerId, PeerClock>();
  readonly #listeners: (() => void)[] = [];
  #state = clockAtStart;
  #lastStamp: RunningTime = { ms: 0, atMs: Number.NEGATIVE_INFINITY };
  #resets = 0;
  /** The reset that this server has proposed, and the number of resets before it. */
  #proposedReset: { readonly toMs: number; readonly resets: number } | undefined;
  #isAccepted = false;
  #standbyExchanges = 0;
  #questions = 0;
  #timer: Timer | undefined;
  #isRunning = false;
  #reported = { alarms: '', isAgreed: false, isLeaping: false, isRefused: false, isBehind: false };

  constructor(options: TriadClockOptions) {
    this.#options = options;
    this.#everyMs = options.everyMs ?? everyMsDefault;
    options.network.channel('clock').onLink((link) => this.#onLink(link));
  }

  get isAgreed(): boolean {
    return this.#decide().isAgreed;
  }

  get alarm(): boolean {
    const nowMs = this.#options.runtime.now();
    const { agreedMs } = this.#decide();
    return isOff(nowMs, agreedMs) && this.#others().every((peer) => isOff(nowMs - this.#stepSince(peer), agreedMs));
  }

  start(): void {
    if (this.#isRunning) return;
    this.#isRunning = true;
    this.#exchange();
  }

  stop(): void {
    this.#isRunning = false;
    this.#timer?.cancel();
  }

  stampMs(): number {
    const { runtime } = this.#options;
    const appliedMs = this.#applied().licenseTimeMs;
    const last = this.#lastStamp;
    // Many commands are stamped within a millisecond: the last stamp is used again, unless a later one was applied.
    const isFresh = runtime.monotonic() - last.atMs < 1 && last.ms >= appliedMs;
    if (isFresh && this.#state.start === 'over') return last.ms;
    return this.#decide().stampMs;
  }

  stamped(): ClockStep {
    const { start } = this.#state;
    const isAccepted = this.#isAccepted || start === 'accepted';
    this.#isAccepted = false;
    if (start !== 'over') this.#state = afterStamp(this.#decide(), this.#options.runtime.monotonic());
    if (isAccepted) return 'accepted';
    return start === 'over' ? 'agreed' : 'start';
  }

  resetting(toMs: number | undefined): void {
    this.#proposedReset = toMs === undefined ? undefined : { toMs, resets: this.#applied().resets };
    if (toMs !== undefined) this.#forgetStamps();
  }

  agreedMs(): number | null {
    return this.#decide().agreedMs;
  }

  behindMs(): number | null {
    return this.#decide().behindMs;
  }

  get isLeapRefused(): boolean {
    return this.#decide().isRefused;
  }

  alarmOf(peer: PeerId): boolean {
    if (peer === this.#options.network.self) return this.alarm;
    const clockMs = this.#clockOf(peer);
    if (clockMs === undefined) return false;
    const { agreedMs } = this.#decide();
    return isOff(clockMs, agreedMs) && isOff(clockMs + this.#stepSince(peer), agreedMs);
  }

  reports(): readonly ClockReport[] {
    const { runtime } = this.#options;
    return this.#others().flatMap((peer) => {
      const clockMs = this.#clockOf(peer);
      const reading = this.#peers.get(peer)?.reading;
      if (clockMs === undefined || reading === undefined) return [];
      return [{ peer, offsetMs: clockMs - runtime.now(), ageMs: runtime.monotonic() - reading.atMs }];
    });
  }

  pendingLeapMs(): number | null {
    return this.#decide().pendingLeapMs;
  }

  acceptLeap(): void {
    const leapMs = this.pendingLeapMs();
    this.#state = acceptClock(this.#state, this.#options.runtime.monotonic());
    this.#isAccepted = leapMs !== null;
    if (leapMs !== null) this.#options.logger.warn('an operator accepted the jump in license time', { leapMs });
    this.#refresh();
  }

  acceptStart(): void {
    if (this.#state.start !== 'over') this.#state = { ...this.#state, start: 'accepted' };
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  #onLink(link: PeerLink): void {
    const clock: PeerClock = { link, asked: undefined, reading: this.#peers.get(link.peer)?.reading };
    this.#peers.set(link.peer, clock);
    link.onClose(() => {
      if (this.#peers.get(link.peer) === clock) this.#peers.delete(link.peer);
      // A stopping server closes its own links, which says nothing about the clocks.
      if (this.#isRunning) this.#refresh();
    });
    link.onFrame((frame) => {
      const message = decodeClock(frame);
      if (message === undefined) return;
      if (message.kind === 'question') link.send(encodeAnswer(message.id, this.#options.runtime.now()));
      else this.#onAnswer(clock, message.id, message.wallMs);
    });
    if (this.#isRunning) this.#ask(clock);
  }

  #onAnswer(clock: PeerClock, id: number, wallMs: number): void {
    const { asked } = clock;
    if (asked?.id !== id) return;
    clock.asked = undefined;
    const atMs = this.#options.runtime.monotonic();
    const roundTripMs = atMs - asked.atMs;
    if (roundTripMs > roundTripMsMax) return;
    clock.reading = { wallMs: wallMs + roundTripMs / 2, atMs, ownBaseMs: asked.ownBaseMs };
    this.#refresh();
  }

  #exchange(): void {
    if (this.#state.start !== 'over' && this.#options.isStandby() && ++this.#standbyExchanges >= startExchanges)
      this.#state = { ...this.#state, start: 'over' };
    for (const clock of this.#peers.values()) this.#ask(clock);
    this.#refresh();
    this.#timer = this.#options.runtime.setTimer(this.#everyMs, () => this.#exchange());
  }

  #ask(clock: PeerClock): void {
    // One question at a time, so that the round trip of a late answer is measured correctly.
    const nowMs = this.#options.runtime.monotonic();
    if (clock.asked !== undefined && nowMs - clock.asked.atMs < roundTripMsMax) return;
    clock.asked = { id: this.#questions++, atMs: nowMs, ownBaseMs: this.#options.runtime.now() - nowMs };
    clock.link.send(encodeQuestion(clock.asked.id));
  }

  #others(): readonly PeerId[] {
    return this.#options.members().filter((member) => member !== this.#options.network.self);
  }

  #clockOf(peer: PeerId): number | undefined {
    const reading = this.#peers.get(peer)?.reading;
    if (reading === undefined) return undefined;
    const ageMs = this.#options.runtime.monotonic() - reading.atMs;
    return ageMs > staleExchanges * this.#everyMs ? undefined : reading.wallMs + ageMs;
  }

  /** How far this server's wall clock has stepped since it asked for the peer's reading, ms; 0 without a reading. */
  #stepSince(peer: PeerId): number {
    const { runtime } = this.#options;
    const reading = this.#peers.get(peer)?.reading;
    if (reading === undefined || this.#clockOf(peer) === undefined) return 0;
    return runtime.now() - runtime.monotonic() - reading.ownBaseMs;
  }

  /** The ledger's time, or the time of a reset that is about to be applied. */
  #applied(): AppliedTime {
    const applied = this.#options.applied();
    if (applied.resets !== this.#resets) this.#forgetStamps();
    this.#resets = applied.resets;
    const proposed = this.#proposedReset;
    return proposed?.resets === applied.resets ? { ...applied, licenseTimeMs: proposed.toMs } : applied;
  }

  #forgetStamps(): void {
    this.#state = afterReset(this.#state);
    this.#lastStamp = { ms: 0, atMs: Number.NEGATIVE_INFINITY };
  }

  #decide(): ClockDecision {
    const { runtime } = this.#options;
    const { licenseTimeMs, canUndo } = this.#applied();
    const monotonicMs = runtime.monotonic();
    const decision = decideClock(this.#state, {
      monotonicMs,
      clocksMs: [
        runtime.now(),
        ...this.#others()
          .map((peer) => this.#clockOf(peer))
          .filter((ms) => ms !== undefined),
      ],
      members: this.#options.isAloneEnough === true ? 1 : this.#options.members().length,
      licenseTimeMs,
      canUndo,
    });
    this.#state = decision.state;
    this.#lastStamp = { ms: decision.stampMs, atMs: monotonicMs };
    return decision;
  }

  /** Logs changes, and calls the listeners. */
  #refresh(): void {
    const { logger } = this.#options;
    const { isAgreed, pendingLeapMs, isRefused, behindMs } = this.#decide();
    const off = this.#options.members().filter((member) => this.alarmOf(member));
    const before = this.#reported;
    const now = {
      alarms: off.join(' '),
      isAgreed,
      isLeaping: pendingLeapMs !== null,
      isRefused,
      isBehind: behindMs !== null,
    };
    this.#reported = now;
    if (reportedKeys.every((key) => now[key] === before[key])) return;
    if (off.length > 0 && now.alarms !== before.alarms) {
      logger.warn('clock alarm: this clock differs from the agreed time by more than 60 s', { servers: off });
    }
    if (before.isAgreed && !isAgreed) {
      logger.warn('too few server clocks agree: time continues from the last agreed value');
    }
    if (now.isBehind && !before.isBehind) logger.warn('the clocks are behind license time', { behindMs });
    if (isRefused && !before.isRefused) {
      logger.error('the clocks are more than 35 days ahead of license time; waiting for `lic time accept`', {
        leapMs: pendingLeapMs,
      });
    } else if (now.isLeaping && !before.isLeaping) {
      logger.warn(
        'license time would jump forward; waiting for the clocks to agree for ten minutes, or for `lic time accept`',
        {
          leapMs: pendingLeapMs,
        },
      );
    }
    for (const listener of this.#listeners) listener();
  }
}
