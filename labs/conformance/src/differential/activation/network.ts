import { X509Certificate } from 'node:crypto';
import type { Socket } from 'node:net';
import { createSecureContext, type SecureContext, TLSSocket } from 'node:tls';
import { makeCertificate } from '@lic/common/src/keys/certificate.ts';
import { proxyTo } from '../../servers/http-proxy.ts';
import { javaKeyStore } from '../../servers/java-key-store.ts';
import { type Listener, listen } from '../../servers/listener.ts';
import type { Machine } from '../machine/machine.ts';
import type { VendorSite } from './vendor-site.ts';

/** The service's names. Clients use no proxy for loopback, and only the proxies can look `hidden` up. */
export const hosts = { known: 'keys.vendor.test', hidden: 'hidden.vendor.test' } as const;

/** The ports are fixed, because a process keeps its variables for many cases. */
const ports = { direct: 443, variable: 3128, option: 3129 } as const;
/** The password of the variable's proxy has all characters that parsers of URLs have disagreed about. */
const credentials = { variable: 'WERK\\ann:secret#1@100%', option: 'ann:secret' } as const;

/** A way to the service: without a proxy, or through the proxy that a variable or an option names. */
export type Route = keyof typeof ports;

/** What a route does with a connection. Only a proxy can be `refusing`. */
export type RouteState = 'open' | 'dead' | 'refusing' | 'silent';

type ProxyRoute = keyof typeof credentials;

/** The URL of a route's proxy, with its credentials as they are. */
export const proxyUrl = (route: ProxyRoute): string => `http://${credentials[route]}@127.0.0.1:${ports[route]}`;

/** The variable's proxy without `http://`, and with percent-encoded credentials. */
export const encodedProxy = `${credentials.variable.split(':').map(encodeURIComponent).join(':')}@127.0.0.1:${ports.variable}`;

/** The end of an error's message if no variable names a proxy. */
export const proxyAdvice = 'If this network requires a proxy, set HTTPS_PROXY.';

/** Listens as the variable's proxy. `onSocket` gets a function that tunnels to a `tls` address, if the client asks for it. */
export function listenAsSiteProxy(onSocket: (tunnelTo: (address: string) => void) => void): Promise<Listener> {
  return listen(
    (socket) => onSocket((address) => proxyTo([new URL(address).host], address, credentials.variable)(socket)),
    ports.variable,
  );
}

let secureContext: SecureContext | undefined;

/** Gives the machine the service's name, and makes its certificate the only trusted one, where Debian keeps those. */
export async function introduceService(machine: Machine): Promise<void> {
  const certificate = await makeCertificate(Object.values(hosts), Date.UTC(2020, 0));
  secureContext = createSecureContext(certificate);
  machine.write('/etc/hosts', `127.0.0.1 localhost ${hosts.known}\n::1 localhost\n`);
  machine.remove('/etc/ssl/certs');
  machine.write('/etc/ssl/certs/ca-certificates.crt', certificate.cert);
  machine.write('/etc/ssl/certs/java/cacerts', javaKeyStore(new X509Certificate(certificate.cert).raw));
}

/** The routes from the machine to the vendor's service under its `https` names. */
export class Network implements AsyncDisposable {
  readonly states: Record<Route, RouteState> = { direct: 'open', variable: 'open', option: 'open' };
  /** The route of each connection that the machine has opened. */
  readonly connections: Route[] = [];
  /** If set, an open route accepts a connection immediately, but waits for this before it reads. */
  delay: (() => Promise<unknown>) | undefined;
  readonly #listeners: Listener[] = [];

  static async open(site: VendorSite): Promise<Network> {
    const network = new Network();
    const serve = (socket: Socket): void => site.accept(new TLSSocket(socket, { isServer: true, secureContext }));
    const behindProxies = await listen(serve);
    const targets = Object.values(hosts).map((host) => `${host}:${ports.direct}`);
    network.#listeners.push(behindProxies);
    await network.#add('direct', serve);
    for (const route of ['variable', 'option'] as const)
      await network.#add(route, proxyTo(targets, behindProxies.address, credentials[route]));
    return network;
  }

  /** Cuts and forgets all connections. */
  reset(): void {
    for (const listener of this.#listeners) listener.cut();
    this.connections.length = 0;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const listener of this.#listeners) await listener[Symbol.asyncDispose]();
  }

  async #add(route: Route, pass: (socket: Socket) => void): Promise<void> {
    const onSocket = (socket: Socket): void => {
      const state = this.states[route];
      this.connections.push(route);
      if (state === 'open' && this.delay !== undefined) void this.delay().then(() => pass(socket));
      else if (state === 'open') pass(socket);
      else if (state === 'dead') socket.resetAndDestroy();
      else if (state === 'refusing') socket.once('data', () => socket.end('HTTP/1.1 403 Forbidden\r\n\r\n'));
    };
    this.#listeners.push(await listen(onSocket, ports[route]));
  }
}
