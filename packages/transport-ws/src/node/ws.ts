import type { TransportFactory } from '@lic/interfaces';
import { type LazySocketProtocol, type SocketOptions, socketTransport } from '@lic/sockets/node';

const protocol: LazySocketProtocol = {
  name: 'ws',
  schemes: { plain: 'ws', secure: 'wss' },
  // Most products that import this transport never use it, and the package ws takes as long to load as the client.
  load: async () => (await import('./web-sockets.ts')).webSockets,
};

/**
 * Creates the WebSocket transport for `ws://host:port` and, with TLS, `wss://host:port`; an IPv6 host is written in
 * brackets.
 *
 * Throws `OPTION_INVALID` if options contradict each other.
 *
 * Products should use {@link wss}. With this transport, a user who can set a `ws://` address can run a relay that needs
 * no key: it forwards the welcome of a real server that listens without TLS, and grants seats itself.
 */
export function ws(options: SocketOptions = {}): TransportFactory {
  return socketTransport(protocol, options);
}

/**
 * Creates the WebSocket transport for TLS only (`wss://host:port`).
 *
 * Other addresses are refused with `ADDRESS_INVALID`, and redirects are not followed. Throws `OPTION_INVALID` if
 * options contradict each other.
 */
export function wss(options: SocketOptions = {}): TransportFactory {
  return socketTransport({ ...protocol, name: 'wss', isTlsOnly: true }, options);
}
