import {
  type Connection,
  type DialOptions,
  errorCode,
  errorMessage,
  type Runtime,
  type Timer,
  type Transport,
} from '@lic/interfaces';
import { backoffAfter } from '@lic/runtime/internal/async';
import { setServerTimer } from '@lic/runtime/internal/name-lookup';
import { type ProvenConnection, runHandshake } from './handshake.ts';
import type { LinkContext } from './link-context.ts';
import { type DialProgress, type LinkFailure, linkFailureOf, mostTelling } from './link-failure.ts';
import type { PeerEndpoint } from './peer-endpoint.ts';
import { peerLimits } from './peer-frames.ts';

/** The owner of the links, as a dialler sees it. */
export interface DiallerOwner {
  endpoint(): PeerEndpoint;
  /** Whether the link is missing or silent. */
  isNeeded(): boolean;
  /** Takes an authenticated connection. Resolves once it is used or closed. */
  take(proven: ProvenConnection): Promise<void>;
  /** The handshake has failed. */
  onRefused(error: unknown, address: string): void;
  /** A dial has failed. */
  onUnreached(error: unknown): void;
}

interface Route {
  readonly address: string;
  readonly transport: Transport;
}

/** Multiplies the first pause once a peer is gone, so that no dial takes CPU time from the election. */
const goneFactor = 16;

/** Dials the addresses of a peer round-robin, with exponential backoff, until there is a link that works. */
export class PeerDialler {
  readonly #context: LinkContext;
  readonly #owner: DiallerOwner;
  #attempt: AbortController | undefined;
  #redial: Timer | undefined;
  #backoffMs: number;
  #addressAt = 0;
  /** The last failure at each address. */
  readonly #failures = new Map<string, LinkFailure>();

  constructor(context: LinkContext, owner: DiallerOwner) {
    this.#context = context;
    this.#owner = owner;
    this.#backoffMs = context.times.redialMinMs;
  }

  /** Why the dials since the last {@link PeerDialler.stop} have failed. */
  get failure(): LinkFailure | undefined {
    return mostTelling(this.#owner.endpoint().addresses.flatMap((address) => this.#failures.get(address) ?? []));
  }

  /** Aborts the pending dial. The next dial begins without a backoff. */
  stop(): void {
    this.#redial?.cancel();
    this.#attempt?.abort();
    this.#attempt = undefined;
    this.#failures.clear();
    this.#backoffMs = this.#context.times.redialMinMs;
  }

  /**
   * Skips the short pauses of the backoff, because the peer's process is gone. Its next process dials automatically.
   */
  slowDown(): void {
    const { redialMinMs, redialMaxMs } = this.#context.times;
    this.#backoffMs = Math.max(this.#backoffMs, Math.min(redialMaxMs, goneFactor * redialMinMs));
  }

  /** Dials immediately, unless a dial is pending. */
  dial(): void {
    if (this.#attempt !== undefined) return;
    if (!this.#owner.isNeeded()) {
      // A silent link has recovered, so the failures of its replacement are outdated.
      this.stop();
      return;
    }
    this.#redial?.cancel();
    const { refusals, times } = this.#context;
    const { id, name, addresses } = this.#owner.endpoint();
    // No license known here has an address for this peer, so the peer has to dial.
    if (addresses.length === 0) {
      this.#dialAfter(times.redialMaxMs);
      return;
    }
    const routes = this.#routes(addresses);
    const route = routes[this.#addressAt % Math.max(routes.length, 1)];
    if (route === undefined) {
      const message = `Cannot connect to ${name}: none of its addresses uses a transport that this server supports.`;
      refusals.note({ peer: id, address: addresses.join(' '), code: 'NO_TRANSPORT', message });
      this.#dialAfter(times.redialMaxMs);
      return;
    }
    this.#attempt = new AbortController();
    void this.#try(route, routes, this.#attempt);
  }

  #routes(addresses: readonly string[]): readonly Route[] {
    return addresses.flatMap((address) => {
      const scheme = address.slice(0, address.indexOf(':'));
      const transport = this.#context.transports.find(({ schemes }) => schemes.includes(scheme));
      return transport === undefined ? [] : [{ address, transport }];
    });
  }

  async #try(route: Route, routes: readonly Route[], attempt: AbortController): Promise<void> {
    const { address } = route;
    const { runtime, times, logger } = this.#context;
    const progress: DialProgress = { isAccepted: false, isConnected: false };
    const onAccepted = (): void => {
      progress.isAccepted = true;
    };
    const limit = setServerTimer(runtime, times.dialMsMax, () => attempt.abort());
    const { id, name } = this.#owner.endpoint();
    try {
      // A slow lookup must not delay the other addresses. It continues, and a later dial has its answer.
      const bounds = { signal: attempt.signal, onLookup: limit.onLookup, lookupMsMax: times.dialMsMax };
      const connection = await dialPreferringTls(route, routes, { ...bounds, onAccepted });
      limit.cancel();
      progress.isConnected = true;
      await this.#owner.take(await this.#authenticate({ connection, dialled: id, signal: attempt.signal }, address));
    } catch (error) {
      limit.cancel();
      this.#addressAt++;
      if (this.#attempt === attempt)
        this.#failures.set(address, linkFailureOf(error, address, { ...progress, isLate: attempt.signal.aborted }));
      this.#owner.onUnreached(error);
      logger.debug(`could not reach ${name}`, { address, code: errorCode(error), message: errorMessage(error) });
    }
    if (this.#attempt !== attempt) return;
    this.#attempt = undefined;
    if (!this.#owner.isNeeded()) return this.stop();
    const backoffMs = this.#backoffMs * (0.5 + randomFraction(runtime) / 2);
    this.#backoffMs = backoffAfter(this.#backoffMs, { min: times.redialMinMs, max: times.redialMaxMs });
    this.#dialAfter(backoffMs);
  }

  async #authenticate(
    { connection, dialled, signal }: Pick<Parameters<typeof runHandshake>[0], 'connection' | 'dialled' | 'signal'>,
    address: string,
  ): Promise<ProvenConnection> {
    const { runtime, scheme, self } = this.#context;
    try {
      return await runHandshake({ runtime, scheme, self, connection, dialled, signal });
    } catch (error) {
      this.#owner.onRefused(error, address);
      throw error;
    }
  }

  #dialAfter(backoffMs: number): void {
    this.#redial?.cancel();
    this.#redial = this.#context.runtime.setTimer(backoffMs, () => this.dial());
  }
}

/**
 * Dials a route, and then the same address with TLS if `routes` has it. In the other order a peer that starts between
 * the two dials would be linked without TLS.
 */
async function dialPreferringTls(
  { address, transport }: Route,
  routes: readonly Route[],
  bounds: DialOptions,
): Promise<Connection> {
  const options = { ...bounds, takesAnyCertificate: true, isPeer: true, silenceMsMax: peerLimits.silenceMsMax };
  const connection = await transport.dial(address, options);
  const scheme = address.slice(0, address.indexOf(':'));
  const withTls = `${transport.withTls?.[scheme]}${address.slice(scheme.length)}`;
  if (!routes.some((other) => other.address === withTls)) return connection;
  try {
    const encrypted = await transport.dial(withTls, options);
    connection.close();
    return encrypted;
  } catch {
    return connection;
  }
}

/** A random number from 0 up to, but not including, 1. */
export function randomFraction(runtime: Runtime): number {
  const [high = 0, low = 0] = runtime.random(2);
  return (high * 256 + low) / 65_536;
}
