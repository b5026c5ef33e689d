/**
 * What all transports over Node's sockets share. A protocol only has to turn sockets into connections.
 *
 * @packageDocumentation
 */

export {
  /** @deprecated Use `HandshakeQueueOptions`. */
  type HandshakeLineOptions,
  /** @deprecated Use `limits.handshakes` of `@lic/overload`. */
  handshakeLimits,
  /** @deprecated Use `limits.connections.reservedMax` of `@lic/overload`. */
  keptForOthersMax,
  /** @deprecated Use `queueHandshakes`. */
  lineUpHandshakes,
} from './node/deprecated.ts';
export { type DialBounds, dialWithin } from './node/dial-within.ts';
export { type ConnectionEnds, endsOf } from './node/ends.ts';
export type { ProtocolServer } from './node/listen-on-socket.ts';
export { nextTick } from './node/next-tick.ts';
export { type OpenSocketOptions, openSocket, type SecureOptions, type Tunnel } from './node/open-socket.ts';
export type { SocketOptions, TlsSettings } from './node/options.ts';
export { type ConnectionCountOptions, countConnections } from './node/overload/count-connections.ts';
export { type HandshakeQueueOptions, peerProtocol, queueHandshakes } from './node/overload/handshake-queue.ts';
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
