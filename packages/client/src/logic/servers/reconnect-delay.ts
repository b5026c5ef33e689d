import type { Entropy } from '../entropy.ts';
import type { Lease } from '../grants/holdings.ts';

/** The longest delay as a fraction of the lease, since the seats have to be confirmed in time. */
const delayFractionMax = 1 / 4;
/** A client with less than this fraction of its lease left reconnects immediately. */
const leftFractionMin = 1 / 2;
/**
 * The longest wait for a server that has accepted the connection, as a fraction of the lease. The remainder leaves time
 * to try another server.
 */
const handshakeWaitFractionMax = 1 / 2;

/** What a server announces while many clients are connected. */
interface ReconnectStorm {
  readonly returnOverMs?: number | undefined;
  readonly spreadOverMs?: number | undefined;
}

/**
 * Decides when a client that has lost its server looks for the next one. It spreads a reconnect storm over time,
 * because a server accepts a limited number of connections per second (guarantee B4 Gradual
 * reconnects).
 */
export class ReconnectDelay {
  readonly #entropy: Entropy;
  #overMs = 0;
  #spreadMs = 0;
  #atMs: number | undefined;

  constructor(entropy: Entropy) {
    this.#entropy = entropy;
  }

  /** The leader's estimate of the time for all clients to reconnect, ms; 0 if there are few clients. */
  get overMs(): number {
    return this.#overMs;
  }

  /** Takes over what a server has announced. */
  announce({ returnOverMs = 0, spreadOverMs = 0 }: ReconnectStorm): void {
    this.#overMs = returnOverMs;
    this.#spreadMs = spreadOverMs;
  }

  /** When to look for a server, monotonic ms. Picked at random, once per loss. */
  afterLoss(nowMs: number, { lengthMs, untilMs }: Lease): number {
    if (this.#spreadMs === 0) return nowMs;
    const withinMs = Math.min(this.#spreadMs, lengthMs * delayFractionMax);
    const latestMs = untilMs - lengthMs * leftFractionMin;
    this.#atMs ??= Math.min(nowMs + withinMs * this.#entropy.fraction(), latestMs);
    return this.#atMs;
  }

  /** The minimum wait for a server that has accepted the connection, ms. */
  handshakeWaitMs(leaseMs: number): number {
    return Math.min(this.#overMs, leaseMs * handshakeWaitFractionMax);
  }

  /** Forgets the chosen time, once the client has a server again. */
  found(): void {
    this.#atMs = undefined;
  }

  /** The chosen time if it is in the future; otherwise `Infinity`. */
  nextMs(nowMs: number): number {
    return this.#atMs !== undefined && this.#atMs > nowMs ? this.#atMs : Infinity;
  }
}
