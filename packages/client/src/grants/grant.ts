import type { EndReason, SeatsTaken } from '@lic/core';
import type { Logger, Runtime } from '@lic/interfaces';
import { onAbort, unlessAborted } from '../calls/aborts.ts';
import { SeatLostError } from '../errors/seat-lost.ts';
import { Emitter, type Listenable } from '../events/emitter.ts';
import type { GrantState, Holding, SeatSource } from '../logic/grants/holding.ts';
import type { GrantEvent } from '../logic/outputs.ts';
import { namesOf } from '../options/option-names.ts';
import type { AbortOptions } from '../options/options.ts';
import { clockedAbort } from './clocked-abort.ts';

export type { SeatSource };

/** The events of a {@link Grant}, each with the argument that its listeners get. */
export interface GrantEvents {
  /**
   * The client has lost the server in control, or the machine has slept. The product needs to do nothing while
   * {@link Grant.holds} is true.
   */
  readonly reconnecting: { readonly type: 'reconnecting' };
  /** A server has confirmed the grant, so paused work may continue. An aborted `signal` is replaced by a new one. */
  readonly resumed: { readonly type: 'resumed' };
  /** Leadership is about to move to another server, named by `to` if known. The product needs to do nothing. */
  readonly moving: { readonly type: 'moving'; readonly reason: string; readonly to?: string | null };
  /**
   * The lease has expired without an answer, so another client may get the seats. Save the user's work, finish or pause
   * it as your license terms allow, and start nothing new. `resumed` or `ended` follows.
   */
  readonly lost: { readonly type: 'lost' };
  /**
   * The grant has ended, and no further event follows. Stop using the seats, and check out again if you still need
   * them. `note` may have an explanation for the user, and `code` is the reason:
   *
   * - `checkedIn`: the product checked the grant in, or closed the client.
   * - `reclaimed`: the servers received nothing from the client for longer than the lease, or lost the grant in a
   *   recovery.
   * - `disconnected`: the connection was closed, and the license says `reclaim: "disconnect"`.
   * - `revoked`, `removed`, `idle`: an administrator or the policy ended the grant. The code is also `removed` if a new
   *   license lacks the feature.
   * - `expired`: the license expired by the servers' time, or more than two days ago by this machine's clock.
   * - `sessionEnded`: the session ended, with all its grants.
   * - `superseded`: a copy of this process took over the session, for example in a cloned virtual machine.
   * - `recovered`: the servers were recovered, and do not know the session.
   */
  readonly ended: { readonly type: 'ended'; readonly code: EndReason; readonly note?: string };
}

/**
 * The seats that a checkout has taken.
 *
 * The client renews their lease in the background until the grant is checked in or ends. Watch {@link Grant.signal} or
 * the {@link GrantEvents} to learn of a loss.
 */
export interface Grant extends Listenable<GrantEvents>, AsyncDisposable {
  /** The grant's id, as the servers report it. */
  readonly id: string;
  /** The name of the feature that was checked out. */
  readonly feature: string;
  /** The licensed version of the feature, which may be higher than the requested one. */
  readonly version: string;
  /** The number of seats granted. With `countMin`, it may be lower than the requested `count`. */
  readonly count: number;
  /** Where the seats come from: servers, a borrow, a license file or the trial. */
  readonly source: SeatSource;
  /** When the seats were granted. For seats from servers, this is the servers' time. */
  readonly since: Date;
  /** How long the checkout waited in the queue, in whole milliseconds. It is 0 if the checkout was not queued. */
  readonly waitedMs: number;
  /** The customer's name in the license, for an About box. Undefined with `insecure`, which verifies no license. */
  readonly licensee: string | undefined;
  /** The id of the license that covers the grant. Undefined with `insecure`. */
  readonly licenseId: string | undefined;
  /** When the license expires, without its grace period, as of the checkout. Undefined if it is permanent. */
  readonly expiresAt: Date | undefined;
  /** When the borrow expires, if `orBorrowed` took the seats from one. */
  readonly borrowedUntil: Date | undefined;
  /** Whether the seats were granted in the grace period after the license's expiry. If so, ask the user to renew. */
  readonly inGrace: boolean;
  /** Whether the grant exceeds the licensed count, as the license allows. */
  readonly overdraft: boolean;
  /**
   * The id of the shared seats that the grant uses. Grants with the same `share` use the same seats, even across
   * clients. Undefined if the seats are not shared.
   */
  readonly share: string | undefined;
  /**
   * The feature, version and count of the suite seats or tokens that the grant takes. Undefined if it takes seats of
   * the feature itself. A grant with a `share` reports what it would take if it were not shared.
   */
  readonly takes: SeatsTaken | undefined;
  /** The vendor's data for the product, from the license. */
  readonly vendorData: string | undefined;
  /**
   * The lease: how long the grant stays held without an answer from the servers, in milliseconds. The default lease is
   * 60 s, and a license may set another.
   */
  readonly leaseMs: number;
  /** The grant's current state, computed from this machine's clocks at each read. */
  readonly state: GrantState;
  /**
   * Whether the product may use the seats at this moment. It becomes false before another client can get them, and
   * stays true during a reconnect until the lease expires.
   *
   * After the machine has slept or its clock was set, it is false until a server answers. A paused virtual machine
   * stops all clocks, so afterwards it may be wrongly true until the next heartbeat is answered.
   */
  readonly holds: boolean;
  /** Why the grant has ended, as in {@link GrantEvents.ended}. Undefined until then. */
  readonly ended: { readonly code: EndReason; readonly note?: string } | undefined;
  /**
   * A signal that aborts as soon as {@link Grant.holds} is false. Reading `signal.aborted` checks the clocks, so it
   * works even in code that blocks the event loop. A resumed grant has a new signal, so read this property again for
   * each piece of work. The signal's `reason` is a {@link SeatLostError}.
   *
   * In the operation of `withLicense`, it also aborts with the call's own `signal`, and then has that one's reason. The
   * seats stay held until the operation ends.
   */
  readonly signal: AbortSignal;
  /**
   * Reports activity of the user, as often as you like. The administrator's policy may end idle grants (`ended` with
   * `idle`). A grant without reported activity is never idle, so call it when work begins.
   */
  active(): void;
  /**
   * Gives the seats back. The grant stops holding them immediately, and the promise resolves when the servers have
   * committed the checkin. Further calls wait for the same checkin. `options.signal` ends only the wait: the seats are
   * given back even if it has aborted already.
   *
   * @throws `NO_QUORUM` or `NO_SERVER` after `controlWaitMs`. The client then keeps trying in the background.
   */
  checkin(options?: AbortOptions): Promise<void>;
  /**
   * Checks the grant in, for `await using`. Unlike {@link Grant.checkin}, it never rejects and waits at most 2 s. A
   * slower checkin continues in the background.
   */
  [Symbol.asyncDispose](): Promise<void>;
}

/** The client's functions that a grant calls. */
export interface GrantParts {
  readonly logger: Logger;
  readonly runtime: Runtime;
  /**
   * Whether a disposal has timed out, and its checkin is still pending. The next ones then don't wait, so that a
   * silent server delays the product's exit only once.
   */
  readonly disposals?: { isOverdue: boolean };
  stateOf(holding: Holding): GrantState;
  holds(holding: Holding): boolean;
  /** Wakes the logic after a clock check has aborted a signal, because an event may be overdue. */
  wake?(): void;
  active?(holding: Holding): void;
  checkin(grant: string): Promise<void>;
  /** Absent for borrowed seats, which have no lease. */
  readonly leases?: Leases;
}

/** The renewal of leases, by servers or in a license store. */
export interface Leases {
  /** Whether the grant is held, and has half of its lease left. */
  isFresh(holding: Holding): boolean;
  /** Resolves once the grant is fresh or has ended. Calls that await the same renewal resolve in their order. */
  confirm(holding: Holding, signal: AbortSignal | undefined): Promise<void>;
  /** How long the thread has been blocked since the last renewal, ms. */
  blockedMs(): number;
}

const eventNames = namesOf<GrantEvents>({ reconnecting: true, resumed: true, moving: true, lost: true, ended: true });

/** How long disposal waits, ms. */
const disposeWaitMs = 2_000;

/** The public grant for a {@link Holding} of the logic. */
export class HeldGrant extends Emitter<GrantEvents> implements Grant {
  readonly #holding: Holding;
  readonly #parts: GrantParts;
  /** The controller of `signal`. It is created on first use, because most grants never need it. */
  #abort: AbortController | undefined;
  #isAborted = false;
  /** The signal of the `withLicense` call that holds the grant. */
  #callerSignal: AbortSignal | undefined;
  #checkin: Promise<void> | undefined;

  constructor(holding: Holding, parts: GrantParts) {
    super(parts.logger, eventNames);
    this.#holding = holding;
    this.#parts = parts;
  }

  /** The record behind a grant of this package. */
  static holdingOf(grant: Grant): Holding {
    return HeldGrant.#of(grant).#holding;
  }

  /** Whether an operation may start on the grant now. */
  static isFresh(grant: Grant): boolean {
    const held = HeldGrant.#of(grant);
    return held.#parts.leases?.isFresh(held.#holding) ?? held.ended === undefined;
  }

  /** Waits as {@link Leases.confirm} does. */
  static async confirm(grant: Grant, signal: AbortSignal | undefined): Promise<void> {
    const held = HeldGrant.#of(grant);
    await held.#parts.leases?.confirm(held.#holding, signal);
  }

  /** Lets `signal` abort the grant's own signal too, until the returned function is called. */
  static abortWith(grant: Grant, signal: AbortSignal): () => void {
    const held = HeldGrant.#of(grant);
    held.#callerSignal = signal;
    return onAbort(signal, () => held.#abortSignal());
  }

  static #of(grant: Grant): HeldGrant {
    if (#holding in grant) return grant;
    throw new TypeError('Not a grant.');
  }

  get source(): SeatSource {
    return this.#holding.source ?? { kind: 'server' };
  }

  get id(): string {
    return this.#holding.id;
  }

  get feature(): string {
    return this.#holding.feature;
  }

  get version(): string {
    return this.#holding.version;
  }

  get count(): number {
    return this.#holding.count;
  }

  get since(): Date {
    return new Date(this.#holding.sinceMs);
  }

  get waitedMs(): number {
    return this.#holding.waitedMs;
  }

  get licensee(): string | undefined {
    return this.#holding.licensee;
  }

  get licenseId(): string | undefined {
    return this.#holding.licenseId;
  }

  get expiresAt(): Date | undefined {
    return dateOf(this.#holding.expiresAtMs);
  }

  get borrowedUntil(): Date | undefined {
    return dateOf(this.#holding.borrowedUntilMs);
  }

  get inGrace(): boolean {
    return this.#holding.inGrace;
  }

  get overdraft(): boolean {
    return this.#holding.overdraft;
  }

  get share(): string | undefined {
    return this.#holding.share;
  }

  get takes(): SeatsTaken | undefined {
    return this.#holding.takes;
  }

  get vendorData(): string | undefined {
    return this.#holding.vendorData;
  }

  get leaseMs(): number {
    return this.#holding.leaseMs;
  }

  get state(): GrantState {
    return this.#parts.stateOf(this.#holding);
  }

  get holds(): boolean {
    const holds = this.#parts.holds(this.#holding);
    if (!holds && this.#abortSignal() && this.#holding.end === null) this.#parts.wake?.();
    return holds;
  }

  get ended(): { readonly code: EndReason; readonly note?: string } | undefined {
    return this.#holding.end ?? undefined;
  }

  get signal(): AbortSignal {
    const mayWork = this.#mayWork();
    if (this.#abort === undefined || (mayWork && this.#isAborted)) {
      this.#abort = clockedAbort(() => this.#mayWork());
      this.#isAborted = false;
      if (!mayWork) this.#abortSignal();
    }
    return this.#abort.signal;
  }

  #mayWork(): boolean {
    return this.holds && this.#callerSignal?.aborted !== true;
  }

  active(): void {
    this.#parts.active?.(this.#holding);
  }

  checkin(options?: AbortOptions): Promise<void> {
    this.#checkin ??= this.#parts.checkin(this.#holding.id);
    return unlessAborted(this.#checkin, options?.signal);
  }

  [Symbol.asyncDispose](): Promise<void> {
    const checkin = this.checkin();
    const { runtime, disposals = { isOverdue: false } } = this.#parts;
    return new Promise((resolve) => {
      const timer = runtime.setTimer(disposals.isOverdue ? 0 : disposeWaitMs, () => {
        disposals.isOverdue = true;
        resolve();
      });
      const done = (): void => {
        disposals.isOverdue = false;
        timer.cancel();
        resolve();
      };
      checkin.then(done, done);
    });
  }

  /** Returns the main fields. They are getters, which `JSON.stringify` and `console.log` would leave out. */
  toJSON(): object {
    const { id, feature, version, count, since, expiresAt, borrowedUntil, inGrace, leaseMs, state, ended } = this;
    return { id, feature, version, count, since, expiresAt, borrowedUntil, inGrace, leaseMs, state, ended };
  }

  [Symbol.for('nodejs.util.inspect.custom')](): object {
    return this.toJSON();
  }

  /** Applies and emits an event of the logic. */
  handle(event: GrantEvent): void {
    if (this.#abort !== undefined && !this.#parts.holds(this.#holding)) this.#abortSignal();
    if (event.type === 'lost' || (event.type === 'ended' && event.code !== 'checkedIn')) this.#logLoss(event);
    this.emit(event.type, event);
  }

  #logLoss(event: GrantEvent): void {
    const { logger, leases } = this.#parts;
    const fields = { grant: this.id, feature: this.feature, ...event };
    const blockedMs = event.type === 'lost' ? Math.round(leases?.blockedMs() ?? 0) : 0;
    const message = 'a seat is no longer held';
    // A shorter block delays no more than one heartbeat.
    if (blockedMs < this.leaseMs / 4) logger.warn(message, fields);
    else
      logger.warn(`${message}: the thread was blocked or suspended for at least ${blockedMs} ms`, {
        ...fields,
        blockedMs,
      });
  }

  /** Aborts the current signal. Returns whether there was one to abort. */
  #abortSignal(): boolean {
    if (this.#abort === undefined || this.#isAborted) return false;
    this.#isAborted = true;
    const caller = this.#callerSignal;
    this.#abort.abort(caller?.aborted ? caller.reason : new SeatLostError(this.#holding.feature, this.#holding.end));
    return true;
  }
}

/**
 * Keeps the seats of a grant taken after the servers have ended it, until its checkin or the reclaim timeout (guarantee
 * L5 Ending grants). It is for an owner whose work can't stop within the event `ended`.
 */
export function deferAcknowledgement(grant: object): void {
  if (grant instanceof HeldGrant) HeldGrant.holdingOf(grant).defersAcknowledgement = true;
}

/** Converts UTC milliseconds to a date. Returns undefined if the time is absent or infinite. */
export function dateOf(atMs: number | undefined): Date | undefined {
  return atMs !== undefined && Number.isFinite(atMs) ? new Date(atMs) : undefined;
}
