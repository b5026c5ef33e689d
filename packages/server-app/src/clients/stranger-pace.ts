import type { Runtime } from '@lic/interfaces';

/** Rate limits of clients without a session (docs/guarantees.md, B3 Fair turns). */
export const strangerLimits = {
  /** Requests of one connection, and connections of one address that end without a session, each second. */
  perSecond: 100,
  /** So many may come at once before the rate applies. */
  burst: 20,
  /** The longest delay, ms. It bounds the harm to clients that share an address with a flood. */
  delayMsMax: 1_000,
  /** Addresses that are remembered. The one that was seen first is forgotten. */
  addressesMax: 10_000,
} as const;

const intervalMs = 1_000 / strangerLimits.perSecond;
const burstMs = strangerLimits.burst * intervalMs;

/** A leaky bucket. Times are monotonic ms. */
export class Pace {
  #emptyAtMs = Number.NEGATIVE_INFINITY;
  #lastTurnMs = Number.NEGATIVE_INFINITY;

  count(nowMs: number): void {
    const fullMs = nowMs + burstMs + strangerLimits.delayMsMax;
    this.#emptyAtMs = Math.min(Math.max(this.#emptyAtMs, nowMs) + intervalMs, fullMs);
  }

  /** Returns how long the caller has to wait. Those that wait get separate turns, so that they do not go on in a burst. */
  reserveTurn(nowMs: number): number {
    const freeMs = this.#emptyAtMs - burstMs;
    const isLineOpen = this.#lastTurnMs > nowMs && this.#emptyAtMs > nowMs;
    if (freeMs <= nowMs && !isLineOpen) return 0;
    this.#lastTurnMs = Math.min(Math.max(freeMs, this.#lastTurnMs + intervalMs), nowMs + strangerLimits.delayMsMax);
    return this.#lastTurnMs - nowMs;
  }
}

/** Delays the hellos of an address whose connections keep ending without a session. Connections that get one cost nothing, so a crowd is not slowed down. */
export class HelloPace {
  readonly #runtime: Runtime;
  readonly #byAddress = new Map<string, Pace>();

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  endedWithoutSession(address: string): void {
    const pace = this.#byAddress.get(address) ?? new Pace();
    pace.count(this.#runtime.monotonic());
    this.#byAddress.set(address, pace);
    if (this.#byAddress.size <= strangerLimits.addressesMax) return;
    const [first = address] = this.#byAddress.keys();
    this.#byAddress.delete(first);
  }

  /** Returns how long a hello from this address has to wait, ms. */
  reserveTurn(address: string): number {
    return this.#byAddress.get(address)?.reserveTurn(this.#runtime.monotonic()) ?? 0;
  }
}
