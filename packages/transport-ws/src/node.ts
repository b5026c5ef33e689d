/**
 * The WebSocket transport for lic's clients and servers, under Node. A product passes {@link wss} to `createClient`.
 * This entry point is used with the condition `node`.
 *
 * @packageDocumentation
 */
export { type SocketLimits as WsLimits, socketDefaults as wsDefaults } from '@lic/sockets';
export { httpProxy, type SocketOptions as WsOptions } from '@lic/sockets/node';
export { ws, wss } from './node/ws.ts';
