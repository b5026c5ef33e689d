import type { EndReason, SeatsTaken } from '@lic/core';
import type { Logger, Runtime } from '@lic/interfaces';
import { clockedAbort } from './clocked-abort.ts';
import { Emitter, type Listenable } from './emitter.ts';
import type { GrantState, Holding, SeatSource } from './logic/grants/holding.ts';
import type { GrantEvent } from './logic/outputs.ts';
import { namesOf } from './options/option-names.ts';

export type { SeatSource };

/** Events of a grant. */
export interface GrantEvents {
  /** The connection to the server in control was lost, and the client reconnects. The grant is still held. */
  readonly reconnecting: { readonly type: 'reconnecting' };
  /** The grant is held again. `signal` is a new one if the old was aborted. */
  readonly resumed: { readonly type: 'resumed' };
  /** Control is about to move to another server. The product needs to do nothing. */
  readonly moving: { readonly type: 'moving'; readonly reason: string };
  /** The lease expired without an answer, and somebody else may get the seat. `resumed` or `ended` follows. */
  readonly lost: { readonly type: 'lost' };
  /** The last event. */
  readonly ended: { readonly type: 'ended'; readonly code: EndReason; readonly note?: string };
}

/** A granted checkout. */
export interface Grant extends Listenable<GrantEvents>, AsyncDisposable {
  readonly id: string;
  readonly feature: string;
  /** The licensed version. */
  readonly version: string;
  /** Seats. */
  readonly count: number;
  readonly source: SeatSource;
  /** In license time. */
  readonly since: Date;
  /** The licensee and the license's id: for an "About" box. Undefined with `insecure`, which verifies no license. */
  readonly licensee: string | undefined;
  readonly licenseId: string | undefined;
  /** When the license expires, without its grace period, as of the checkout. Undefined if it is permanent. */
  readonly expiresAt: Date | undefined;
  /** When the borrow expires, if `orBorrowed` took the seats from one. */
  readonly borrowedUntil: Date | undefined;
  /** Granted in the grace period after the license's expiry: ask the user to renew. */
  readonly inGrace: boolean;
  /** The grant exceeds the licensed count, as the license allows. */
  readonly overdraft: boolean;
  /** Grants with the same `share`, also of other clients, use the same seats. Undefined if the seats are not shared. */
  readonly share: string | undefined;
  /**
   * The feature, version and count of the suite seats or tokens that the grant takes. Undefined if it takes seats of
   * the feature itself. A grant with a `share` reports what it would take if it were not shared.
   */
  readonly takes: SeatsTaken | undefined;
  /** The vendor's data for the product, from the license. */
  readonly vendorData: string | undefined;
  /** How long the grant is held without an answer from the servers, ms. */
  readonly leaseMs: number;
  /** The current state, by the clocks. */
  readonly state: GrantState;
  /** Whether the seats are certainly held now. True in `holding`, and in `reconnecting` until the lease expires. */
  readonly holds: boolean;
  /** The reason, once the grant has ended. */
  readonly ended: { readonly code: EndReason; readonly note?: string } | undefined;
  /**
   * Aborted from the moment at which `holds` is false, also if the event loop is blocked. A new signal replaces it when
   * the grant is held again.
   */
  readonly signal: AbortSignal;
  /**
   * Reports activity of the user, as often as you like. The administrator's policy may end idle grants (`ended` with
   * `idle`). A grant without reported activity is never idle, so call it when work begins.
   */
  active(): void;
  /**
   * Gives the seats back. They are not held from this call on. Resolves once the servers have committed the checkin.
   * Idempotent. Rejects with `NO_QUORUM` or `NO_SERVER` after `controlWaitMs`, while the client continues to try.
   */
  checkin(): Promise<void>;
  /**
   * {@link Grant.checkin}, but it never rejects and waits at most 2 s. The checkin then continues in the background.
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
  /** A signal was aborted by the clocks, so an event may be overdue. */
  wake?(): void;
  active?(holding: Holding): void;
  checkin(grant: string): Promise<void>;
}

const eventNames = namesOf<GrantEvents>({ reconnecting: true, resumed: true, moving: true, lost: true, ended: true });

/** How long disposal waits, ms. */
const disposeWaitMs = 2_000;

/** The public grant for a {@link Holding} of the logic. */
export class HeldGrant extends Emitter<GrantEvents> implements Grant {
  readonly #holding: Holding;
  readonly #parts: GrantParts;
  /** Created at the first use of `signal`, because most grants never need it. */
  #abort: AbortController | undefined;
  #isAborted = false;
  #checkin: Promise<void> | undefined;

  constructor(holding: Holding, parts: GrantParts) {
    super(parts.logger, eventNames);
    this.#holding = holding;
    this.#parts = parts;
  }

  /** The record behind a grant of this package. */
  static holdingOf(grant: Grant): Holding {
    if (#holding in grant) return grant.#holding;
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
    const { holds } = this;
    if (this.#abort === undefined || (holds && this.#isAborted)) {
      this.#abort = clockedAbort(() => this.holds);
      this.#isAborted = false;
      if (!holds) this.#abortSignal();
    }
    return this.#abort.signal;
  }

  active(): void {
    this.#parts.active?.(this.#holding);
  }

  checkin(): Promise<void> {
    this.#checkin ??= this.#parts.checkin(this.#holding.id);
    return this.#checkin;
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

  /** The fields are getters, which `JSON.stringify` and Node's `console.log` would leave out. */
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
    if (event.type === 'lost' || (event.type === 'ended' && event.code !== 'checkedIn'))
      this.#parts.logger.warn('a seat is not held any more', { grant: this.id, feature: this.feature, ...event });
    this.emit(event.type, event);
  }

  /** Returns whether there was a signal to abort. */
  #abortSignal(): boolean {
    if (this.#abort === undefined || this.#isAborted) return false;
    this.#isAborted = true;
    const { end } = this.#holding;
    this.#abort.abort((end === null ? { type: 'lost' } : { type: 'ended', ...end }) satisfies GrantEvent);
    return true;
  }
}

/** Undefined for a time that is absent or infinite. */
export function dateOf(atMs: number | undefined): Date | undefined {
  return atMs !== undefined && Number.isFinite(atMs) ? new Date(atMs) : undefined;
}
