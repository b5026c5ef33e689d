/**
 * The TCP and TLS transport for lic's clients and servers, under Node. A product passes {@link tls} to `createClient`.
 *
 * @packageDocumentation
 */
export { type SocketLimits as TcpLimits, socketDefaults as tcpDefaults } from '@lic/sockets';
export { httpProxy, type SocketOptions as TcpOptions } from '@lic/sockets/node';
export { tcp, tls } from './tcp.ts';
