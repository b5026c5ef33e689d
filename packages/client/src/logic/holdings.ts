import type { EndReason } from '@lic/core';
import { SmallMap } from '@lic/interfaces';
import type { WireGrant } from '@lic/protocol';
import { type GrantState, type Holding, newHolding } from './holding.ts';
import type { Clocks } from './inputs.ts';
import type { Emit, GrantEvent } from './outputs.ts';
import { clockPartingGraceMs, clockPartingMsMax } from './timing.ts';

/**
 * The grants of a session, and whether their leases have ended (docs/guarantees.md, L1 Lease). A grant is held until its lease after the sending of
 * the newest answered request. This upholds I3 on the client's side.
 */
export class Holdings {
  readonly #standing = new SmallMap<string, Holding>();
  readonly #emit: Emit;
  /** When the newest answered heartbeat or command was sent, monotonic ms. */
  #confirmedMs = -Infinity;
  /** The newest sending of a heartbeat plus the extension in its answer, monotonic ms: leases count from here if this is later. */
  #extendedMs = -Infinity;
  /** Wall clock minus monotonic clock at the last answer; null before the first. */
  #partedByMs: number | null = null;
  /** When the clocks were found to have parted too far, so that nothing is held; monotonic ms. */
  #disturbedMs: number | null = null;
  #isReconnecting = false;
  #shortestLeaseMs: number | undefined;
  #hasActivity = false;

  constructor(emit: Emit) {
    this.#emit = emit;
  }

  get size(): number {
    return this.#standing.size;
  }

  get confirmedMs(): number {
    return this.#confirmedMs;
  }

  /** By how much leases are longer than the license says, ms. */
  get extensionMs(): number {
    return this.#extendedMs > this.#confirmedMs ? this.#extendedMs - this.#confirmedMs : 0;
  }

  /** Whether `reconnecting` was emitted, and not yet `resumed`. */
  get isReconnecting(): boolean {
    return this.#isReconnecting;
  }

  get isDisturbed(): boolean {
    return this.#disturbedMs !== null;
  }

  /** The shortest lease of all grants, ms; Infinity without any. */
  get shortestLeaseMs(): number {
    if (this.#shortestLeaseMs === undefined) {
      this.#shortestLeaseMs = Infinity;
      for (const { leaseMs } of this.#standing.values()) {
        if (leaseMs < this.#shortestLeaseMs) this.#shortestLeaseMs = leaseMs;
      }
    }
    return this.#shortestLeaseMs;
  }

  get(id: string): Holding | undefined {
    return this.#standing.get(id);
  }

  all(): Holding[] {
    return [...this.#standing.values()];
  }

  add(grant: WireGrant): Holding {
    const { id, leaseMs } = grant;
    const holding = newHolding(grant);
    this.#standing.set(id, holding);
    if (this.#shortestLeaseMs !== undefined) this.#shortestLeaseMs = Math.min(this.#shortestLeaseMs, leaseMs);
    return holding;
  }

  /** Whether heartbeats must report idle times. */
  get hasActivity(): boolean {
    return this.#hasActivity;
  }

  /** Idle times of grants whose product reports activity. */
  idle(nowMs: number): readonly { readonly grant: string; readonly ms: number }[] {
    if (!this.#hasActivity) return [];
    return this.all().flatMap(({ id: grant, activeMs }) =>
      activeMs === null ? [] : [{ grant, ms: Math.max(0, Math.round(nowMs - activeMs)) }],
    );
  }

  /** Records activity. Called very often, so it must be cheap. */
  active(holding: Holding, { monotonicMs }: Clocks): void {
    this.#hasActivity = true;
    holding.activeMs = monotonicMs;
  }

  /** Ends a grant. Final. */
  end(holding: Holding, code: EndReason, note?: string): void {
    if (holding.end !== null) return;
    holding.end = note === undefined ? { code } : { code, note };
    this.#standing.delete(holding.id);
    if (holding.leaseMs === this.#shortestLeaseMs) this.#shortestLeaseMs = undefined;
    this.#tell(holding, { type: 'ended', ...holding.end });
  }

  /**
   * A quorum has answered a request sent at `sentMs`: all leases count from then, and are longer by the extension. Answers from before the clocks parted
   * extend nothing.
   */
  confirm(sentMs: number, clocks: Clocks, extensionMs = 0): void {
    if (this.#disturbedMs !== null && sentMs < this.#disturbedMs) return;
    this.#disturbedMs = null;
    this.#partedByMs = clocks.wallMs - clocks.monotonicMs;
    if (extensionMs > 0) this.#extendedMs = Math.max(this.#extendedMs, sentMs + extensionMs);
    if (sentMs <= this.#confirmedMs) return;
    this.#confirmedMs = sentMs;
    if (this.#isReconnecting) return;
    for (const holding of this.#standing.values()) {
      if (!holding.isLost || !this.holds(holding, clocks)) continue;
      holding.isLost = false;
      this.#tell(holding, { type: 'resumed' });
    }
  }

  /** The session is not bound to a server. */
  reconnecting(): void {
    if (this.#isReconnecting) return;
    this.#isReconnecting = true;
    // `lost` already says more.
    for (const holding of this.all()) if (!holding.isLost) this.#tell(holding, { type: 'reconnecting' });
  }

  /** The session is bound again and confirmed by a quorum. */
  resumed(): void {
    if (!this.#isReconnecting || this.#disturbedMs !== null) return;
    this.#isReconnecting = false;
    for (const holding of this.all()) {
      holding.isLost = false;
      this.#tell(holding, { type: 'resumed' });
    }
  }

  /** Checks whether the clocks have parted, and emits `lost` for grants whose lease has ended. Returns whether the clocks have just parted. */
  look(clocks: Clocks): boolean {
    const hasParted = this.#disturbedMs === null && this.#partsTooFar(clocks);
    if (hasParted) {
      this.#disturbedMs = clocks.monotonicMs;
      // The monotonic clock may have stood still while the machine slept.
      this.#extendedMs = -Infinity;
      this.reconnecting();
    }
    if (this.#standing.size > 0 && clocks.monotonicMs >= this.#nextLossMs()) {
      for (const holding of this.all()) {
        if (holding.isLost || clocks.monotonicMs < this.#lossMs(holding)) continue;
        holding.isLost = true;
        this.#tell(holding, { type: 'lost' });
      }
    }
    return hasParted;
  }

  /** When {@link Holdings.look} is due next, monotonic ms; perhaps too early, never late. */
  nextLookMs(nowMs: number): number {
    if (this.#standing.size === 0) return Infinity;
    const nextMs = this.#nextLossMs();
    if (nextMs > nowMs) return nextMs;
    let earliestMs = Infinity;
    for (const holding of this.#standing.values()) {
      if (!holding.isLost) earliestMs = Math.min(earliestMs, this.#lossMs(holding));
    }
    return earliestMs;
  }

  /** Whether the grant is held now, by the clocks. */
  holds(holding: Holding, clocks: Clocks): boolean {
    if (holding.end !== null || this.#disturbedMs !== null || this.#partsTooFar(clocks)) return false;
    return clocks.monotonicMs < this.#leasesFromMs + holding.leaseMs;
  }

  stateOf(holding: Holding, clocks: Clocks): GrantState {
    if (holding.end !== null) return 'ended';
    if (holding.isLost || clocks.monotonicMs >= this.#lossMs(holding)) return 'lost';
    return this.#isReconnecting || !this.holds(holding, clocks) ? 'reconnecting' : 'holding';
  }

  tellAll(event: GrantEvent): void {
    for (const holding of this.all()) this.#tell(holding, event);
  }

  get #leasesFromMs(): number {
    return Math.max(this.#confirmedMs, this.#extendedMs);
  }

  #partsTooFar({ wallMs, monotonicMs }: Clocks): boolean {
    return this.#partedByMs !== null && Math.abs(wallMs - monotonicMs - this.#partedByMs) > clockPartingMsMax;
  }

  #lossMs(holding: Holding): number {
    return this.#disturbedMs === null ? this.#leasesFromMs + holding.leaseMs : this.#disturbedMs + clockPartingGraceMs;
  }

  #nextLossMs(): number {
    return this.#disturbedMs === null
      ? this.#leasesFromMs + this.shortestLeaseMs
      : this.#disturbedMs + clockPartingGraceMs;
  }

  #tell(holding: Holding, event: GrantEvent): void {
    this.#emit({ kind: 'grantEvent', holding, event });
  }
}
