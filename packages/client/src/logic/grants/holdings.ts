import { type EndReason, SeatTally } from '@lic/core';
import { ledgerLimits } from '@lic/core/internal';
import { protocolLimits, type WireGrant } from '@lic/protocol/internal';
import { SmallMap } from '@lic/runtime/internal/collections';
import type { Clocks, WantedFeature } from '../inputs.ts';
import type { Emit, GrantEvent } from '../outputs.ts';
import { clockSkewGraceMs, clockSkewMsMax } from '../timing.ts';
import { type GrantState, type Holding, newHolding } from './holding.ts';
import type { Licensed } from './known-license.ts';
import { Minimum } from './minimum.ts';

/** The time for which a client can do without a server. */
export interface Lease {
  readonly lengthMs: number;
  /** When it runs out, monotonic ms. */
  readonly untilMs: number;
}

/** A grant, with the request that it answers. */
export interface Offer {
  readonly request: WantedFeature;
  readonly grant: WireGrant;
}

/**
 * The grants of a session, and their leases (guarantee L1 Lease). A grant is held for one lease
 * after the newest answered request was sent, and at most until its license has expired. This upholds I3 on the
 * client's side.
 */
export class Holdings {
  readonly #seats = new SeatTally();
  #booked: SeatTally | undefined;
  #ofUsers: SeatTally | undefined;
  readonly #active = new SmallMap<string, Holding>();
  readonly #emit: Emit;
  /** When the newest answered heartbeat or command was sent, monotonic ms. */
  #confirmedMs = -Infinity;
  /**
   * The latest send time plus the extension in its answer, monotonic ms. Leases count from here if it is the later
   * time.
   */
  #extendedMs = -Infinity;
  /** Wall clock minus monotonic clock at the last answer, or else at the first request; null before that. */
  #clockOffsetMs: number | null = null;
  /** When clock skew was detected, monotonic ms. Nothing is held until the next confirmation. */
  #skewedSinceMs: number | null = null;
  #isReconnecting = false;
  readonly #leases = new Minimum();
  readonly #validities = new Minimum();
  #lostCount = 0;
  #hasActivity = false;

  constructor(emit: Emit) {
    this.#emit = emit;
  }

  get size(): number {
    return this.#active.size;
  }

  get confirmedMs(): number {
    return this.#confirmedMs;
  }

  /** The shortest lease, with the active extension. Undefined without grants. */
  get lease(): Lease | undefined {
    if (this.#active.size === 0) return undefined;
    const extensionMs = this.#extendedMs > this.#confirmedMs ? this.#extendedMs - this.#confirmedMs : 0;
    return { lengthMs: this.shortestLeaseMs + extensionMs, untilMs: this.#leasesFromMs + this.shortestLeaseMs };
  }

  /** Whether `reconnecting` was emitted, and not yet `resumed`. */
  get isReconnecting(): boolean {
    return this.#isReconnecting;
  }

  get isSkewed(): boolean {
    return this.#skewedSinceMs !== null;
  }

  /** Whether the lease of a grant has run out. */
  hasLost(nowMs: number): boolean {
    return this.#active.size > 0 && nowMs >= this.#nextLossMs();
  }

  /** Begins to compare the clocks, so that a sleep before the session's first answer is noticed too. */
  watchClocks({ wallMs, monotonicMs }: Clocks): void {
    this.#clockOffsetMs ??= wallMs - monotonicMs;
  }

  /** Whether the clocks have diverged, and {@link Holdings.checkLeases} has yet to notice it. */
  hasUnseenSkew(clocks: Clocks): boolean {
    return this.#skewedSinceMs === null && this.#hasClockSkew(clocks);
  }

  /** The shortest lease of all grants, ms; Infinity without any. */
  get shortestLeaseMs(): number {
    return this.#leases.value;
  }

  /** The earliest `validUntilMs` of all grants; Infinity without any. */
  get validUntilMs(): number {
    return this.#validities.value;
  }

  /**
   * The seats that count against the license together with those of this request. Bookings are counted apart, because
   * checkouts draw from them, and no product works under a booking itself. So are requests with `user`: the servers
   * may know the session under a personal key's name, and so let any of these users share its seats.
   */
  seatsBeside(request: Holding['request']): SeatTally {
    if (request?.user !== undefined) {
      this.#ofUsers ??= new SeatTally();
      return this.#ofUsers;
    }
    if (request?.book === undefined) return this.#seats;
    this.#booked ??= new SeatTally();
    return this.#booked;
  }

  get(id: string): Holding | undefined {
    return this.#active.get(id);
  }

  all(): Holding[] {
    return [...this.#active.values()];
  }

  /** Starts holding a grant. `licensed` is undefined if the client trusts any server. */
  add({ grant, request }: Offer, licensed: Licensed | undefined): Holding {
    const { id, leaseMs } = grant;
    const holding = newHolding(grant, licensed?.coverage);
    holding.request = request;
    this.#active.set(id, holding);
    this.#leases.add(leaseMs);
    this.#validities.add(holding.validUntilMs);
    this.relicense(holding, licensed);
    return holding;
  }

  /** Counts the grant under this license from now on, or under none. */
  relicense(holding: Holding, licensed: Licensed | undefined): void {
    const seats = this.seatsBeside(holding.request);
    if (holding.licensed !== undefined) seats.remove(holding.licensed.coverage.use);
    holding.licensed = licensed;
    if (licensed === undefined) return;
    seats.add(licensed.coverage.use);
    this.#validities.remove(holding.validUntilMs);
    holding.validUntilMs = licensed.coverage.validUntilMs;
    this.#validities.add(holding.validUntilMs);
  }

  /** Whether heartbeats must report idle times. */
  get hasActivity(): boolean {
    return this.#hasActivity;
  }

  /** Idle times of grants whose product reports activity: the oldest grants, as many as a heartbeat may list. */
  idle(nowMs: number): readonly { readonly grant: string; readonly ms: number }[] {
    if (!this.#hasActivity) return [];
    const times = this.all().flatMap(({ id: grant, activeMs }) =>
      activeMs === null ? [] : [{ grant, ms: Math.max(0, Math.round(nowMs - activeMs)) }],
    );
    return times.slice(0, protocolLimits.grantsMax);
  }

  /** Records activity. Called very often, so it must be cheap. */
  active(holding: Holding, { monotonicMs }: Clocks): void {
    this.#hasActivity = true;
    holding.activeMs = monotonicMs;
  }

  /** Ends a grant permanently, and emits `ended`. */
  end(holding: Holding, code: EndReason, note?: string): void {
    if (holding.end !== null) return;
    holding.end = note === undefined ? { code } : { code, note };
    this.#active.delete(holding.id);
    this.relicense(holding, undefined);
    this.#leases.remove(holding.leaseMs);
    this.#validities.remove(holding.validUntilMs);
    if (holding.isLost) this.#lostCount -= 1;
    this.#notify(holding, { type: 'ended', ...holding.end });
  }

  /**
   * Renews the leases when a quorum has answered a request sent at `sentMs`. All leases count from then, and are longer
   * by the extension. Answers to requests from before a clock skew extend nothing.
   */
  confirm(sentMs: number, clocks: Clocks, extensionMs = 0): void {
    if (this.#skewedSinceMs !== null && sentMs < this.#skewedSinceMs) return;
    this.#skewedSinceMs = null;
    this.#clockOffsetMs = clocks.wallMs - clocks.monotonicMs;
    if (extensionMs > 0)
      this.#extendedMs = Math.max(this.#extendedMs, sentMs + Math.min(extensionMs, ledgerLimits.leaseExtensionMsMax));
    if (sentMs <= this.#confirmedMs) return;
    this.#confirmedMs = sentMs;
    if (this.#isReconnecting || this.#lostCount === 0) return;
    for (const holding of this.#active.values()) {
      if (!holding.isLost || !this.holds(holding, clocks)) continue;
      holding.isLost = false;
      this.#lostCount -= 1;
      this.#notify(holding, { type: 'resumed' });
    }
  }

  /** Drops the lease extension after a resume, because the previous server's extension is not valid at the new one. */
  forgetExtension(): void {
    this.#extendedMs = -Infinity;
  }

  /** Emits `reconnecting` once, when the session has lost its server. */
  reconnecting(): void {
    if (this.#isReconnecting) return;
    this.#isReconnecting = true;
    // A lost grant gets no `reconnecting` event.
    for (const holding of this.all()) if (!holding.isLost) this.#notify(holding, { type: 'reconnecting' });
  }

  /** Emits `resumed`, when the session is bound again and a quorum has confirmed it. */
  resumed(): void {
    if (!this.#isReconnecting || this.#skewedSinceMs !== null) return;
    this.#isReconnecting = false;
    this.#lostCount = 0;
    for (const holding of this.all()) {
      holding.isLost = false;
      this.#notify(holding, { type: 'resumed' });
    }
  }

  /** Detects clock skew, and emits `lost` for grants whose lease has expired. Returns whether the skew is new. */
  checkLeases(clocks: Clocks): boolean {
    const isNewSkew = this.hasUnseenSkew(clocks);
    if (isNewSkew) {
      this.#skewedSinceMs = clocks.monotonicMs;
      // The monotonic clock may have stopped while the machine slept.
      this.#extendedMs = -Infinity;
      this.reconnecting();
    }
    if (this.#lostCount < this.size && this.hasLost(clocks.monotonicMs)) {
      for (const holding of this.all()) {
        if (holding.isLost || clocks.monotonicMs < this.#lossMs(holding)) continue;
        holding.isLost = true;
        this.#lostCount += 1;
        this.#notify(holding, { type: 'lost' });
      }
    }
    return isNewSkew;
  }

  /** When {@link Holdings.checkLeases} is due next, monotonic ms; perhaps too early, never late. */
  nextCheckMs(nowMs: number): number {
    if (this.#active.size === 0) return Infinity;
    const nextMs = this.#nextLossMs();
    if (nextMs > nowMs) return nextMs;
    if (this.#lostCount === this.size) return Infinity;
    let earliestMs = Infinity;
    for (const holding of this.#active.values()) {
      if (!holding.isLost) earliestMs = Math.min(earliestMs, this.#lossMs(holding));
    }
    return earliestMs;
  }

  /** Whether the grant is held now, by the clocks. */
  holds(holding: Holding, clocks: Clocks): boolean {
    if (holding.end !== null || this.#skewedSinceMs !== null || this.#hasClockSkew(clocks)) return false;
    return clocks.monotonicMs < this.#leasesFromMs + holding.leaseMs && clocks.wallMs < holding.validUntilMs;
  }

  /** Whether the grant is held, and has half of its lease left. */
  isFresh(holding: Holding, clocks: Clocks): boolean {
    return this.holds(holding, clocks) && clocks.monotonicMs <= this.#leasesFromMs + holding.leaseMs / 2;
  }

  stateOf(holding: Holding, clocks: Clocks): GrantState {
    if (holding.end !== null) return 'ended';
    if (holding.isLost || clocks.monotonicMs >= this.#lossMs(holding)) return 'lost';
    return this.#isReconnecting || !this.holds(holding, clocks) ? 'reconnecting' : 'holding';
  }

  notifyAll(event: GrantEvent): void {
    for (const holding of this.all()) this.#notify(holding, event);
  }

  get #leasesFromMs(): number {
    return Math.max(this.#confirmedMs, this.#extendedMs);
  }

  #hasClockSkew({ wallMs, monotonicMs }: Clocks): boolean {
    return this.#clockOffsetMs !== null && Math.abs(wallMs - monotonicMs - this.#clockOffsetMs) > clockSkewMsMax;
  }

  #lossMs({ leaseMs, validUntilMs }: Pick<Holding, 'leaseMs' | 'validUntilMs'>): number {
    if (this.#skewedSinceMs !== null) return this.#skewedSinceMs + clockSkewGraceMs;
    return Math.min(this.#leasesFromMs + leaseMs, validUntilMs - (this.#clockOffsetMs ?? 0));
  }

  #nextLossMs(): number {
    return this.#lossMs({ leaseMs: this.shortestLeaseMs, validUntilMs: this.validUntilMs });
  }

  #notify(holding: Holding, event: GrantEvent): void {
    this.#emit({ kind: 'grantEvent', holding, event });
  }
}
