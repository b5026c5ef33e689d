import {
  type Connection,
  errorMessage,
  isLicError,
  LicError,
  type Runtime,
  type Transport,
  type TransportFactory,
} from '@lic/interfaces';
import { isLoopbackUrl } from '@lic/runtime/internal/addresses';
import { setAnswerTimeout } from '@lic/runtime/internal/blocked-time';
import type { ClientDialOptions, HandshakeProgress } from '../../connection/handshake-stages.ts';
import { signInAdvice } from '../../errors/sign-in-advice.ts';
import type { VendorProxy } from '../activation/vendor-request.ts';

/** How long the first way may take for its TLS handshake before the other is tried too, ms. */
export const otherWayMs = 1000;

/** A proxy, or null for a direct connection. */
type Way = VendorProxy | null;

/** Whose addresses are dialled. */
type Destination = 'hostedSeats' | 'ownServers';

interface Dialled {
  readonly connection: Connection;
  readonly way: Way;
}

/** What the dials of one address have shown. */
interface Seen {
  readonly hasProxy: boolean;
  readonly proxyAdvice: string | undefined;
  wasAccepted: boolean;
  /** The handshake after the last dial that has ended, unless that has failed. */
  handshake: HandshakeProgress | undefined;
  /** Whether the last dial that has ended has failed. */
  hasFailed: boolean;
  /** Whether `handshake` is the first after a failed dial or a refusal, and has not failed itself. A server may be answering it. */
  mayBeBack: boolean;
}

/** Dials hosted addresses through the proxy of the vendor's service (clients/README.md, The way to hosted seats). */
export class ProxyFallbackDialer {
  readonly #named: VendorProxy | undefined;
  readonly #seen = new Map<string, Seen>();
  /** The handshakes of the open connections. */
  readonly #open = new Set<HandshakeProgress>();
  #isDirectFirst = false;
  #destination: Destination = 'hostedSeats';

  /** `named` is the proxy that an option has named. */
  constructor(named: VendorProxy | undefined) {
    this.#named = named;
  }

  /** The same transports, with dials that take these ways. */
  over(factories: readonly TransportFactory[]): readonly TransportFactory[] {
    return factories.map((factory) => (context) => {
      const transport = factory(context);
      return {
        schemes: transport.schemes,
        withTls: transport.withTls ?? {},
        dial: (address, options = {}) =>
          this.#destination === 'ownServers'
            ? transport.dial(address, options)
            : this.#dial(transport, address, options, context.runtime),
        prefetch: (address) => {
          if (this.#named === undefined || this.#destination === 'ownServers') transport.prefetch?.(address);
        },
        listen: (address, options) => transport.listen(address, options),
      };
    });
  }

  /** Forgets the earlier addresses. A customer's own servers are dialled like any license server. */
  leadTo(destination: Destination): void {
    this.#destination = destination;
    this.#seen.clear();
  }

  /** What could help a call that has reached no server, if the dials suggest anything. */
  advice(): string | undefined {
    for (const [address, { handshake, mayBeBack }] of this.#seen)
      if (handshake?.stage === 'unanswered' && !mayBeBack) return `${signInAdvice} ${inspectionAdvice(address)}`;
    const seen = [...this.#seen.values()];
    if (seen.some(({ hasProxy, wasAccepted }) => hasProxy || wasAccepted)) return undefined;
    return seen.find(({ proxyAdvice }) => proxyAdvice !== undefined)?.proxyAdvice;
  }

  async #dial(
    transport: Transport,
    address: string,
    options: ClientDialOptions,
    runtime: Runtime,
  ): Promise<Connection> {
    const { ways, proxyAdvice } = await this.#waysTo(address);
    const hasProxy = ways.some((way) => way !== null);
    const seen = this.#seen.get(address) ?? {
      hasProxy,
      proxyAdvice,
      wasAccepted: false,
      handshake: undefined,
      hasFailed: false,
      mayBeBack: false,
    };
    this.#seen.set(address, seen);
    let isAccepted = false;
    const dialOne = (proxy: Way, signal: AbortSignal): Promise<Connection> =>
      transport.dial(address, {
        ...options,
        proxy,
        signal,
        onAccepted: () => {
          if (!isAccepted) options.onAccepted?.();
          isAccepted = true;
          seen.wasAccepted = true;
        },
        // The caller stops its timeout for a lookup, and can follow only one.
        onLookup: (state) => {
          if (proxy === ways[0] && !isAccepted) options.onLookup?.(state);
        },
      });
    try {
      const dialled = await firstReady(ways, dialOne, runtime, options.signal);
      const { handshake = { stage: 'unanswered' }, signal } = options;
      noteConnection(seen, { connection: dialled.connection, handshake }, signal);
      if (ways.length > 1) this.#remember(dialled, handshake);
      return dialled.connection;
    } catch (error) {
      if (options.signal?.aborted !== true)
        Object.assign(seen, { wasAccepted: isAccepted, handshake: undefined, hasFailed: true });
      throw error;
    }
  }

  async #waysTo(address: string): Promise<{ ways: readonly Way[]; proxyAdvice?: string | undefined }> {
    const url = httpsUrlOf(address);
    if (url === undefined || isLoopbackUrl(url)) return { ways: [null] };
    if (this.#named !== undefined) return { ways: [this.#named] };
    // A product with only license files need not load Node's sockets.
    const { siteProxy } = await import('../activation/site-proxy.ts');
    const { found, advice } = siteProxy(url);
    if (found === undefined) return { ways: [null], proxyAdvice: advice };
    return { ways: this.#isDirectFirst ? [null, found.proxy] : [found.proxy, null] };
  }

  #remember({ connection, way }: Dialled, handshake: HandshakeProgress): void {
    const isVerified = ({ stage }: HandshakeProgress): boolean => stage === 'verified';
    const isServed = (): boolean => [...this.#open].some(isVerified);
    if (!isServed()) this.#isDirectFirst = way === null;
    this.#open.add(handshake);
    connection.onClose(() => {
      this.#open.delete(handshake);
      if (isVerified(handshake)) this.#isDirectFirst = way === null;
      // A client that is served drops its other dials, which says nothing about their ways.
      else if (!isServed()) this.#isDirectFirst = way !== null;
    });
  }
}

function noteConnection(
  seen: Seen,
  { connection, handshake }: { readonly connection: Connection; readonly handshake: HandshakeProgress },
  signal: AbortSignal | undefined,
): void {
  const mayBeBack = seen.hasFailed || seen.handshake?.stage === 'answered';
  Object.assign(seen, { handshake, wasAccepted: true, mayBeBack, hasFailed: false });
  if (!seen.mayBeBack) return;
  connection.onClose(() => {
    // A client that holds no seat ends the connection itself when its call gives up.
    const isGivenUp = signal?.aborted === true && !isLicError(signal.reason, 'TIMEOUT');
    if (seen.handshake === handshake && !isGivenUp) seen.mayBeBack = false;
  });
}

function httpsUrlOf(address: string): URL | undefined {
  const text = address.replace(/^[^:]*/, 'https');
  return URL.canParse(text) ? new URL(text) : undefined;
}

/** Names the domain of all hosted customers, which is the address's host without a customer's label. */
export function inspectionAdvice(address: string): string {
  const domain = (httpsUrlOf(address)?.hostname ?? address).replace(/^[a-z\d]{20}\./, '');
  return `Hosted seats don't work through a proxy that inspects TLS. If this network has one, ask your administrator to exempt ${domain} from inspection.`;
}

/** Dials each way once the one before has failed or is slow. Resolves to the first connection, and gives up the others. */
async function firstReady(
  ways: readonly Way[],
  dial: (way: Way, signal: AbortSignal) => Promise<Connection>,
  runtime: Runtime,
  signal: AbortSignal | undefined,
): Promise<Dialled> {
  const others = new AbortController();
  const end = signal === undefined ? others.signal : AbortSignal.any([signal, others.signal]);
  const dials: Promise<Dialled>[] = [];
  const begin = async (way: Way): Promise<Dialled> => {
    const connection = await dial(way, end);
    if (end.aborted) connection.abort();
    end.throwIfAborted();
    others.abort();
    return { connection, way };
  };
  for (const way of ways) {
    const before = dials.at(-1);
    if (before !== undefined) await settledOrSlow(before, runtime);
    if (!end.aborted) dials.push(begin(way));
  }
  return Promise.any(dials).catch(({ errors }: AggregateError) => {
    signal?.throwIfAborted();
    if (errors.length === 1) throw errors[0];
    const causes = ways.map(
      (way, at) => `${way === null ? 'directly' : 'through the proxy of HTTPS_PROXY'}, ${errorMessage(errors[at])}`,
    );
    throw new LicError('DIAL_FAILED', causes.join('; '), { retryable: true });
  });
}

function settledOrSlow(dial: Promise<unknown>, runtime: Runtime): Promise<void> {
  return new Promise((resolve) => {
    const timer = setAnswerTimeout(runtime, otherWayMs, () => resolve(), { keepAlive: false });
    const settle = (): void => {
      timer.cancel();
      resolve();
    };
    dial.then(settle, settle);
  });
}
