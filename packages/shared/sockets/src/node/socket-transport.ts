import type { Socket } from 'node:net';
import { TLSSocket, type TlsOptions } from 'node:tls';
import type {
  Connection,
  DialOptions,
  ListenOptions,
  Runtime,
  TransportContext,
  TransportFactory,
} from '@lic/interfaces';
import { type Address, formatAddress, parseAddress } from '../address.ts';
import { limitsOf, type SocketLimits } from '../limits.ts';
import { SilenceWatch } from '../silence-watch.ts';
import { UnfinishedFrames } from '../unfinished-frames.ts';
import { dialWithin } from './dial-within.ts';
import { type ConnectionEnds, endsOf } from './ends.ts';
import { listenOnSocket, type ProtocolServer } from './listen-on-socket.ts';
import { openSocket, prefetchHost, type Tunnel } from './open-socket.ts';
import type { SocketOptions } from './options.ts';
import { ReadScheduler } from './overload/read-scheduler.ts';
import { ProxiedClients } from './proxies/proxied-clients.ts';

/** A connected socket that nobody reads yet, which a protocol turns into a {@link Connection}. */
export interface ConnectedSocket {
  readonly socket: Socket;
  readonly ends: ConnectionEnds;
  readonly isTls: boolean;
  /**
   * A proxy is in between. It sends a FIN when it stops or when its other connection breaks, so a FIN says nothing
   * about the process at the other end (guarantee L6 Release on disconnect).
   */
  readonly isForwarded?: boolean;
  readonly runtime: Runtime;
  readonly limits: SocketLimits;
  readonly silence: SilenceWatch;
  /** The memory limit of the listener that accepted the socket; absent if this side has dialled. */
  readonly unfinished?: UnfinishedFrames;
  /** The read scheduler of that listener. */
  readonly reads?: Pick<ReadScheduler, 'markAs' | 'delivered'>;
}

/** A protocol's handling of dialled sockets, and of servers. */
export interface SocketProtocol {
  /** The name of the protocol and of its factory, for error messages. */
  readonly name: string;
  readonly schemes: { readonly plain: string; readonly secure: string };
  /** Refuses addresses with the plain scheme. */
  readonly isTlsOnly?: boolean;
  /** Makes a connection. If `signal` aborts, the socket has to be closed. */
  dialled(connected: ConnectedSocket, address: Address, signal: AbortSignal): Connection | Promise<Connection>;
  createServer(options: ServerOptions): ProtocolServer;
}

/** The code of a {@link SocketProtocol}. */
export type SocketHandlers = Pick<SocketProtocol, 'dialled' | 'createServer'>;

/** A protocol whose code is loaded when it first dials or listens. */
export interface LazySocketProtocol extends Omit<SocketProtocol, keyof SocketHandlers> {
  load(): Promise<SocketHandlers>;
}

/** Options of {@link SocketProtocol.createServer}. */
export interface ServerOptions {
  /** The TLS options. Undefined for a server without TLS. */
  readonly tls: TlsOptions | undefined;
  readonly limits: SocketLimits;
  readonly runtime: Runtime;
  /** Describes a socket that the server has accepted. */
  describe(socket: Socket): ConnectedSocket;
  onConnection(connection: Connection): void;
  readonly onRequest?: ListenOptions['onRequest'];
  /** The clients behind trusted proxies. Undefined if no proxy is trusted. */
  readonly proxied?: ProxiedClients | undefined;
  /** See `SocketOptions.limitKeyOf`. */
  readonly limitKeyOf?: ((address: string) => string) | undefined;
}

/** Turns a protocol into a transport, by adding addresses, limits, dialling and listening. Throws `OPTION_INVALID`. */
export function socketTransport(
  protocol: SocketProtocol | LazySocketProtocol,
  options: SocketOptions,
): TransportFactory {
  const { name, schemes } = protocol;
  const limits = limitsOf(name, options);
  const known = protocol.isTlsOnly === true ? [schemes.secure] : [schemes.plain, schemes.secure];
  return (context) => {
    const silence = new SilenceWatch({ ...limits, runtime: context.runtime });
    const parts = { options, limits, silence, context };
    let loaded = 'dialled' in protocol ? { ...parts, protocol } : undefined;
    const load = async (): Promise<Parts> => {
      loaded = { ...parts, protocol: 'dialled' in protocol ? protocol : { ...protocol, ...(await protocol.load()) } };
      return loaded;
    };
    return {
      schemes: known,
      withTls: { [schemes.plain]: schemes.secure },
      proxy: options.proxy,
      async dial(address, dialOptions = {}) {
        const parsed = parseAddress(address, known, 1);
        const ready = loaded ?? (await load());
        dialOptions.signal?.throwIfAborted();
        return dial(ready, parsed, dialOptions);
      },
      prefetch(address) {
        // A proxy resolves the names, and a custom resolver does its own caching.
        if (options.proxy !== undefined || options.lookup !== undefined) return;
        try {
          prefetchHost(parseAddress(address, known, 1).host, context.runtime);
        } catch {
          // A dial reports the invalid address.
        }
      },
      async listen(address, listenOptions) {
        const parsed = parseAddress(address, known, 0);
        return listen(loaded ?? (await load()), parsed, listenOptions);
      },
    };
  };
}

interface Parts {
  readonly protocol: SocketProtocol;
  readonly options: SocketOptions;
  readonly limits: SocketLimits;
  readonly silence: SilenceWatch;
  readonly context: TransportContext;
}

function dial(
  { protocol, options, limits, silence, context: { runtime } }: Parts,
  address: Address,
  { proxy: chosen = options.proxy, ...dialOptions }: DialOptions,
): Promise<Connection> {
  const { signal, silenceMsMax, takesAnyCertificate = false, isPeer = false } = dialOptions;
  const { onAccepted, onLookup, lookupMsMax } = dialOptions;
  const proxy = (chosen ?? undefined) as Tunnel | undefined;
  const { dialMsMax, handshakesMsMax } = limits;
  const isTls = address.scheme === protocol.schemes.secure;
  // A caller that checks the certificate itself relies on the connection being that certificate's alone.
  const isPinned = protocol.isTlsOnly === true || (isTls && takesAnyCertificate);
  const tls = isTls ? { options: options.tls?.dial, takesAnyCertificate, isPeer, hidesKeys: isPinned } : undefined;
  const bounds = { address, runtime, dialMsMax, handshakesMsMax, signal, onAccepted, onLookup };
  return dialWithin(bounds, async (end, accepted, lookingUp) => {
    const { lookup } = options;
    const naming = { lookup, lookupMsMax: lookupMsMax ?? options.dialMsMax, onLookup: lookingUp };
    const socket = await openSocket({ address, runtime, signal: end, ...naming, proxy, tls, onAccepted: accepted });
    const isForwarded = proxy !== undefined;
    // A tunnel's socket has the address of the proxy.
    const named = isForwarded ? formatAddress(address.scheme, address.host, address.port) : undefined;
    const ends = { ...endsOf(address.scheme, socket, named), sourcePort: isForwarded ? undefined : socket.localPort };
    // Below TLS 1.3 a user can enable anonymous ciphers in NODE_OPTIONS. The caller would then have no certificate to
    // check.
    if (isPinned && ends.remote.certificateSha256 === undefined) {
      socket.destroy();
      throw new Error('it shows no certificate');
    }
    const connected = { socket, ends, isTls, isForwarded, runtime, limits, silence: silence.within(silenceMsMax) };
    return protocol.dialled(connected, address, end);
  });
}

function listen(
  { protocol, options, limits, silence, context }: Parts,
  address: Address,
  { connectionsMax = limits.connectionsMax, acceptsPlain = false, expectsFloods, ...hooks }: ListenOptions,
): ReturnType<typeof listenOnSocket> {
  const { isSecondary, onCertificateRefused, onConnection, onRequest } = hooks;
  const { name, schemes } = protocol;
  const { limitKeyOf } = options;
  const unfinished = new UnfinishedFrames();
  const proxied = options.trustedProxies && new ProxiedClients(options.trustedProxies);
  const reads = new ReadScheduler(context.runtime, { expectsFloods, proxied, limitKeyOf });
  const describe = (socket: Socket): ConnectedSocket => {
    const isTls = socket instanceof TLSSocket;
    const isForwarded = proxied?.isForwarded(socket) === true;
    const sourcePort = isForwarded ? undefined : socket.remotePort;
    const seen = endsOf(isTls ? schemes.secure : schemes.plain, socket);
    const remote = isForwarded ? { ...seen.remote, isProxied: true } : seen.remote;
    const tlsName = isTls && typeof socket.servername === 'string' ? socket.servername : undefined;
    const ends = { ...seen, sourcePort, remote, tlsName };
    return { socket, ends, isTls, isForwarded, runtime: context.runtime, limits, silence, unfinished, reads };
  };
  return listenOnSocket({
    address,
    context,
    reads,
    proxied,
    limitKeyOf,
    connectionsMax,
    isSecondary,
    onCertificateRefused,
    handshakeMsMax: limits.handshakeMsMax,
    tls: address.scheme === schemes.secure ? (options.tls ?? {}) : undefined,
    acceptsPlain,
    factoryName: name,
    createServer: (tls) =>
      protocol.createServer({
        tls,
        limits,
        runtime: context.runtime,
        describe,
        onConnection,
        onRequest,
        proxied,
        limitKeyOf,
      }),
  });
}
