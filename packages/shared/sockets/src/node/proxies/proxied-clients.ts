import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import type { HttpExchange } from '@lic/interfaces';
import { isLoopback } from '@lic/runtime/internal/addresses';
import { forwardedFor, type TrustedProxies } from './forwarded-for.ts';
import { canonicalIp } from './ip-address.ts';
import type { ForwardedClient } from './proxy-header.ts';

/** Who has sent an HTTP request through a proxy. */
export type ForwardedSender = Pick<HttpExchange, 'address' | 'isEncrypted' | 'isConfidential'> & {
  /** The `Host` that the client has sent, if the proxy has replaced it. */
  readonly host?: string | undefined;
};

type Request = Pick<IncomingMessage, 'socket' | 'headers'>;

/** The headers that mark a request as forwarded. The values of the last two are not read. */
const forwardingHeaders = ['x-forwarded-for', 'x-forwarded-proto', 'x-forwarded-host', 'x-real-ip', 'forwarded'];

/** Identifies a TCP connection of a server, and the TLS socket over it. */
const nameOf = (socket: Socket): string => `${socket.remoteAddress} ${socket.remotePort} ${socket.localAddress}`;
const addressOf = (socket: Socket): string => canonicalIp(socket.remoteAddress ?? '') ?? '';

/**
 * The clients behind the trusted proxies of one listener. A socket that carries one client gets that client's
 * `remoteAddress` and `remotePort`, so nothing that limits, logs or describes sockets has to know of proxies.
 */
export class ProxiedClients {
  readonly #trusted: TrustedProxies;
  readonly #forwarded = new WeakSet<Socket>();
  /** The client of each open connection that began with a PROXY header, keyed by `nameOf`. */
  readonly #clients = new Map<string, ForwardedClient>();
  #admit: ((socket: Socket) => boolean) | undefined;

  constructor(trusted: TrustedProxies) {
    this.#trusted = trusted;
  }

  /** Whether the other end is a trusted proxy, and not a client that a proxy has named. */
  isProxy(socket: Socket): boolean {
    return this.#trusted.has(addressOf(socket));
  }

  /** Whether the socket is known to carry a connection that a proxy forwards. */
  isForwarded(socket: Socket): boolean {
    return this.#forwarded.has(socket);
  }

  /** A TCP socket began with a PROXY header, which may name no client. */
  tookHeader(socket: Socket, named: ForwardedClient | undefined): void {
    const name = nameOf(socket);
    const client = named ?? { address: addressOf(socket), port: socket.remotePort ?? 0 };
    this.#clients.set(name, client);
    socket.on('close', () => {
      // The proxy may already have used its port again.
      if (this.#clients.get(name) === client) this.#clients.delete(name);
    });
    this.#assign(socket, client);
  }

  /** Gives a TLS socket, after its handshake, the client of the TCP socket under it. */
  secured(socket: Socket): void {
    const client = socket instanceof TLSSocket ? this.#clients.get(nameOf(socket)) : undefined;
    if (client !== undefined) this.#assign(socket, client);
  }

  /** Sets the connection limit for {@link ProxiedClients.upgrade}. It closes the sockets that it refuses. */
  admitWith(admit: (socket: Socket) => boolean): void {
    this.#admit = admit;
  }

  /**
   * Assigns the socket of an upgrade request to the request's sender. Returns false, and closes the socket, if that
   * address has too many connections.
   */
  upgrade(request: Request): boolean {
    const { socket } = request;
    if (!this.isProxy(socket)) return true;
    const sender = this.senderOf(request);
    if (sender !== undefined) this.#assign(socket, { address: sender.address, port: 0 });
    return this.#admit?.(socket) !== false;
  }

  #assign(socket: Socket, { address, port }: ForwardedClient): void {
    this.#forwarded.add(socket);
    Object.defineProperties(socket, {
      remoteAddress: { value: address, configurable: true },
      remotePort: { value: port, configurable: true },
    });
  }

  /** The sender of a request; undefined unless a trusted proxy has forwarded it. */
  senderOf({ socket, headers }: Request): ForwardedSender | undefined {
    const address = addressOf(socket);
    const isTls = socket instanceof TLSSocket;
    const isForwarded = this.isForwarded(socket);
    if (!forwardingHeaders.some((name) => name in headers) || !this.#trusted.has(address))
      return isForwarded ? { address, isEncrypted: isTls, isConfidential: isTls } : undefined;
    const entriesOf = (name: string): string[] =>
      String(headers[name] ?? '')
        .split(',')
        .map((entry) => entry.trim());
    const isEncrypted = entriesOf('x-forwarded-proto').every((scheme) => /^(https|wss)$/i.test(scheme));
    // A loopback address in a PROXY header is on the machine of the proxy, which may be another one.
    const isProxyHere = !isForwarded && isLoopback(address);
    return {
      address: forwardedFor(String(headers['x-forwarded-for'] ?? ''), this.#trusted) ?? address,
      isEncrypted,
      isConfidential: isEncrypted && (isTls || isProxyHere),
      host: entriesOf('x-forwarded-host').at(-1) || undefined,
    };
  }
}
