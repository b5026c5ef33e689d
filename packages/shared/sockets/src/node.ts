/**
 * What all transports over Node's sockets share. A protocol only has to turn sockets into connections.
 *
 * @packageDocumentation
 */

export { type DialBounds, dialWithin } from './node/dial-within.ts';
export type { ConnectionEnds } from './node/ends.ts';
export type { ProtocolServer } from './node/listen-on-socket.ts';
export { nextTick } from './node/next-tick.ts';
export type { Tunnel } from './node/open-socket.ts';
export type { SocketOptions, TlsSettings } from './node/options.ts';
export { resetSocket } from './node/private-apis/reset-socket.ts';
export { wasReset } from './node/private-apis/socket-handle.ts';
export type { TrustedProxies } from './node/proxies/forwarded-for.ts';
export { httpProxy } from './node/proxies/http-proxy.ts';
export type { ForwardedSender, ProxiedClients } from './node/proxies/proxied-clients.ts';
export { RenewableTls } from './node/renewable-tls.ts';
export {
  type ConnectedSocket,
  type LazySocketProtocol,
  type ServerOptions,
  type SocketHandlers,
  type SocketProtocol,
  socketTransport,
} from './node/socket-transport.ts';
