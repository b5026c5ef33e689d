import type { LookupFunction } from 'node:net';
import type { ConnectionOptions, Server, TlsOptions } from 'node:tls';
import type { SocketLimits } from '../limits.ts';
import type { Tunnel } from './open-socket.ts';
import type { TrustedProxies } from './proxies/forwarded-for.ts';

/** TLS of a transport. {@link RenewableTls} is one that may change. */
export interface TlsSettings {
  /** Node's options for dialling: `ca`, `servername`, `checkServerIdentity`, …; TLS 1.3 unless they say otherwise. */
  readonly dial?: ConnectionOptions | undefined;
  /** Node's options for listening: `key`, `cert`, `requestCert`, …; TLS 1.3 unless they say otherwise. */
  readonly listen?: TlsOptions | undefined;
  /** Called with each server that listens with these settings. */
  readonly follow?: (server: Server) => void;
}

/** Options of a transport over sockets. */
export interface SocketOptions extends Partial<SocketLimits> {
  /**
   * The settings for addresses with TLS. Listening needs a key and a certificate; dialling checks the other side's as
   * Node does.
   */
  readonly tls?: TlsSettings;
  /** Finds a host's address. Default: the system's resolver. */
  readonly lookup?: LookupFunction;
  /** Dials through a proxy: the result of `httpProxy(url)`. Default: directly. */
  readonly proxy?: Tunnel | undefined;
  /** For listening: the proxies whose PROXY and `X-Forwarded-*` headers name the client. Default: none. */
  readonly trustedProxies?: TrustedProxies | undefined;
  /** For listening: IP addresses with the same key share the limits of one address. Default: each has its own. */
  readonly limitKeyOf?: ((address: string) => string) | undefined;
}
