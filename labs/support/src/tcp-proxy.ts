import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { TcpFlow } from './tcp-flow.ts';

/** A connection through a {@link TcpProxy}. */
export interface TcpLink {
  /** From the client to the server. */
  readonly requests: TcpFlow;
  /** From the server to the client. */
  readonly answers: TcpFlow;
}

/** A port on 127.0.0.1, or the path of a Unix socket. */
type Target = number | string;

/** Connects without Nagle's algorithm, which would add a delay that no test has asked for. */
export function connectLocally(target: Target): Socket {
  return typeof target === 'string' ? connect(target) : connect({ host: '127.0.0.1', port: target, noDelay: true });
}

/** A TCP proxy on loopback. Tests inject faults through the {@link TcpFlow}s of its links. */
export class TcpProxy implements Disposable {
  readonly #listener = createServer({ noDelay: true });
  readonly #sockets = new Set<Socket>();
  readonly #links = new Set<TcpLink>();
  #port = 0;

  private constructor() {}

  /** Forwards each connection to `target`. `onLink` gets a new link before it carries anything. */
  static to(target: Target, onLink?: (link: TcpLink) => void): Promise<TcpProxy> {
    return TcpProxy.listen((client, proxy) => {
      const link = proxy.link(client, connectLocally(target));
      onLink?.(link);
    });
  }

  /** Leaves each connection to `onClient`, which may {@link link} it to a server, answer it, or ignore it. */
  static async listen(onClient: (client: Socket, proxy: TcpProxy) => void): Promise<TcpProxy> {
    const proxy = new TcpProxy();
    proxy.#listener.on('connection', (client) => {
      proxy.#own(client);
      onClient(client, proxy);
    });
    await once(proxy.#listener.listen(0, '127.0.0.1'), 'listening');
    proxy.#port = (proxy.#listener.address() as AddressInfo).port;
    return proxy;
  }

  get port(): number {
    return this.#port;
  }

  /** The links of which at least one side is open. */
  get links(): ReadonlySet<TcpLink> {
    return this.#links;
  }

  /** Forwards between two sockets, which may be TLS sockets. */
  link(client: Socket, server: Socket): TcpLink {
    const link = { requests: new TcpFlow(client, server), answers: new TcpFlow(server, client) };
    this.#links.add(link);
    for (const socket of [client, server]) {
      this.#own(socket);
      socket.on('close', () => {
        if (client.destroyed && server.destroyed) this.#links.delete(link);
      });
    }
    return link;
  }

  /** Closes both sides of all connections immediately. What they have not delivered is lost. New connections work. */
  cut(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  /** Cuts all connections, and refuses new ones. */
  close(): void {
    this.#listener.close();
    this.cut();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  #own(socket: Socket): void {
    if (this.#sockets.has(socket)) return;
    this.#sockets.add(socket);
    // A close follows each error, and the flow passes that on.
    socket.on('error', () => {}).on('close', () => this.#sockets.delete(socket));
  }
}
