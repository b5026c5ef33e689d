/**
 * Transports over Node's sockets: what is the same for each of them, so that a protocol only makes connections of sockets.
 *
 * @packageDocumentation
 */
export { type ConnectionCountOptions, countConnections, keptForOthersMax } from './node/count-connections.ts';
export { type DialBounds, dialWithin } from './node/dial-within.ts';
export { type ConnectionEnds, endsOf } from './node/ends.ts';
export { type HandshakeLineOptions, handshakeLimits, lineUpHandshakes, peerProtocol } from './node/handshake-line.ts';
export type { ProtocolServer } from './node/listen-on-socket.ts';
export { nextTick } from './node/next-tick.ts';
export { type OpenSocketOptions, openSocket, type SecureOptions } from './node/open-socket.ts';
export type { SocketOptions, TlsSettings } from './node/options.ts';
export { RenewableTls } from './node/renewable-tls.ts';
export { resetSocket } from './node/reset-socket.ts';
export { wasReset } from './node/socket-handle.ts';
export {
  type ConnectedSocket,
  type ServerOptions,
  type SocketProtocol,
  socketTransport,
} from './node/socket-transport.ts';
