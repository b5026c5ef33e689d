import type { Server, Socket } from 'node:net';
import type { TlsOptions, Server as TlsServer } from 'node:tls';
import { errorCode, errorMessage, LicError, type Listener, type TransportContext } from '@lic/interfaces';
import { type Address, formatAddress } from '../address.ts';
import type { TlsSettings } from './options.ts';
import { countConnections } from './overload/count-connections.ts';
import { queueHandshakes } from './overload/handshake-queue.ts';
import type { ReadScheduler } from './overload/read-scheduler.ts';
import { checkResetFlag } from './private-apis/reset-socket.ts';
import { skipHandshake } from './private-apis/tls.ts';
import { acceptProxyHeaders } from './proxies/accept-proxy-headers.ts';
import { watchCertificateRefusals } from './proxies/certificate-refusals.ts';
import type { ProxiedClients } from './proxies/proxied-clients.ts';
import { serverOptions } from './renewable-tls.ts';

/**
 * The length of the kernel's accept queue, which the kernel may cap (on Linux at `net.core.somaxconn`). A client that
 * finds the queue full retries after one second, then after two more. With Node's default of 511, that would happen to
 * most clients of a reconnect storm.
 */
const backlogMax = 65_535;

/** A server that is not bound yet. */
export interface ProtocolServer {
  readonly server: Server;
  /** Takes a connection, after its TLS handshake; absent if the server takes them by itself. */
  readonly take?: (socket: Socket) => void;
  /** Called when the listener closes. */
  readonly onClose?: () => void;
}

/** Options of {@link listenOnSocket}. */
export interface SocketListenOptions {
  readonly address: Address;
  readonly context: TransportContext;
  readonly reads: ReadScheduler;
  /** The clients behind trusted proxies. Undefined if no proxy is trusted. */
  readonly proxied: ProxiedClients | undefined;
  /** See `SocketOptions.limitKeyOf`. */
  readonly limitKeyOf?: ((address: string) => string) | undefined;
  readonly connectionsMax: number;
  readonly handshakeMsMax: number;
  /** The TLS settings. Undefined for a listener without TLS. */
  readonly tls: TlsSettings | undefined;
  /** Whether a listener with TLS also accepts plain connections. */
  readonly acceptsPlain: boolean;
  /** See `ListenOptions.isSecondary`. */
  readonly isSecondary: (() => boolean) | undefined;
  /** See `ListenOptions.onCertificateRefused`. */
  readonly onCertificateRefused?: ((proxy: string) => void) | undefined;
  /** The factory that takes the options, for error messages. */
  readonly factoryName: string;
  createServer(tls: TlsOptions | undefined): ProtocolServer;
}

/** Binds a server to an address. Rejects with `LISTEN_FAILED`. */
export async function listenOnSocket(options: SocketListenOptions): Promise<Listener> {
  const { address, context, reads, proxied, connectionsMax, handshakeMsMax, tls, acceptsPlain, isSecondary } = options;
  const { limitKeyOf } = options;
  const { scheme, host, port } = address;
  const { runtime, logger } = context;
  const asked = formatAddress(scheme, host, port);
  checkResetFlag();
  const { server, take, onClose } = create(options, asked);
  const takePlain = (socket: Socket): void => {
    skipHandshake(server, socket);
    // A server that handles connections itself reads them immediately.
    if (take === undefined) socket.resume();
  };
  const queueOptions = {
    runtime,
    limitKeyOf,
    silentMsMax: handshakeMsMax,
    // From then on the TLS socket reads.
    onBegin: (socket: Socket) => reads.remove(socket),
    ...(acceptsPlain ? { takePlain } : {}),
    ...(isSecondary && { isSecondary }),
  };
  const handshakes = tls && queueHandshakes(server as TlsServer, queueOptions);
  for (const event of ['connection', 'secureConnection'])
    server.prependListener(event, (socket: Socket) => reads.add(socket));
  let isClosed = false;
  const bound = (): string => {
    const found = server.address();
    return typeof found === 'object' && found !== null ? formatAddress(scheme, found.address, found.port) : asked;
  };
  const accept = (socket: Socket): void => {
    // A handshake may have been in flight when the listener closed.
    if (isClosed) socket.destroy();
    else take?.(socket);
  };
  countConnections(
    server,
    { connectionsMax, logger, address: bound, proxied, limitKeyOf },
    tls === undefined ? accept : () => {},
  );
  if (tls !== undefined) {
    if (take !== undefined) server.on('secureConnection', accept);
    server.on('tlsClientError', (error: Error, socket: Socket) => {
      logger.debug('TLS handshake failed', { err: error, remote: socket.remoteAddress });
      socket.destroy();
    });
    if (proxied !== undefined && options.onCertificateRefused !== undefined)
      watchCertificateRefusals(server as TlsServer, proxied, options.onCertificateRefused);
    tls.follow?.(server as TlsServer);
  }
  if (proxied !== undefined)
    acceptProxyHeaders(server, { proxied, runtime, logger, silentMsMax: handshakeMsMax, pendingMax: connectionsMax });
  await new Promise<void>((resolve, reject) => {
    const onError = (error: Error): void => reject(listenFailed(asked, error));
    server.once('error', onError);
    server.listen({ host, port, exclusive: true, backlog: backlogMax }, () => {
      server.off('error', onError);
      resolve();
    });
  });
  server.on('error', (error) => logger.error('listener failed', { err: error, address: bound() }));
  return {
    longestWaitMs: () => Math.max(reads.longestWaitMs(), handshakes?.longestWaitMs?.() ?? 0),
    address: bound(),
    close() {
      isClosed = true;
      onClose?.();
      // The address is free when this returns; its callback would wait for the open connections.
      server.close();
      return Promise.resolve();
    },
  };
}

function create(
  { tls, handshakeMsMax, factoryName, createServer }: SocketListenOptions,
  address: string,
): ProtocolServer {
  if (tls === undefined) return createServer(undefined);
  if (tls.listen === undefined)
    throw listenFailed(address, new Error(`a key and a certificate are needed: pass tls.listen to ${factoryName}()`));
  try {
    // Node ends handshakes that take longer.
    return createServer({ handshakeTimeout: handshakeMsMax, ...serverOptions(tls.listen) });
  } catch (error) {
    throw listenFailed(address, error);
  }
}

const reasons: Readonly<Record<string, string>> = {
  EADDRINUSE: 'the address is in use',
  EACCES: 'not permitted',
  EADDRNOTAVAIL: 'this machine has no such address',
};

function listenFailed(address: string, cause: unknown): LicError {
  const why = reasons[errorCode(cause)] ?? errorMessage(cause);
  return new LicError('LISTEN_FAILED', `can't listen on ${address}: ${why}`, { cause, details: { address } });
}
