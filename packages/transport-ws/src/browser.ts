/**
 * The WebSocket transport for browsers. A page passes {@link wss} to `createClient`. This entry point is used wherever
 * the condition `node` is not set.
 *
 * @packageDocumentation
 */
export { type SocketLimits as WsLimits, socketDefaults as wsDefaults } from '@lic/sockets';
export type { WsOptions } from './browser/options.ts';
export { ws, wss } from './browser/ws.ts';
