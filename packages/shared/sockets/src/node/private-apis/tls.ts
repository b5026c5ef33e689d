import { type Server, Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { expectPrivateApi } from './expect-private-api.ts';

/**
 * Stops a TLS server from beginning handshakes by itself, and returns the function that begins one. Call it before
 * anything else listens to `connection`.
 */
export function takeOverHandshakes(server: Server): (socket: Socket) => void {
  const listeners = server.listeners('connection') as ((socket: Socket) => void)[];
  expectPrivateApi(listeners.length > 0, "a TLS server's own listener for 'connection'");
  server.removeAllListeners('connection');
  return (socket) => {
    for (const listener of listeners) listener.call(server, socket);
  };
}

/**
 * Stops an HTTPS server from reading the requests of each new connection, and returns the function that makes it read
 * those of one.
 */
export function takeOverSecureConnections(server: Server): (socket: Socket) => void {
  const listeners = server.listeners('secureConnection') as ((socket: Socket) => void)[];
  expectPrivateApi(listeners.length > 0, "an HTTPS server's own listener for 'secureConnection'");
  server.removeAllListeners('secureConnection');
  return (socket) => {
    for (const listener of listeners) listener.call(server, socket);
  };
}

/** Gives a socket without TLS to the protocol of a TLS server, as if its handshake were over. */
export function skipHandshake(server: Server, socket: Socket): void {
  server.emit('secureConnection', socket);
}

/** The TCP socket under an accepted TLS socket. It keeps an address that was read before the connection was reset. */
export function tcpSocketUnder(secured: TLSSocket): Socket {
  const tcp: unknown = Reflect.get(secured, '_parent');
  expectPrivateApi(tcp instanceof Socket, 'tlsSocket._parent');
  return tcp;
}

/** Keeps `--tls-keylog` from writing the session keys of a socket that `tls.connect` has just returned. */
export function ignoreKeyLog(socket: Socket, nodeFlags: readonly string[] = process.execArgv): void {
  const isLogging = nodeFlags.some((flag) => /^--tls-keylog(=.|$)/.test(flag));
  expectPrivateApi(!isLogging || socket.listenerCount('keylog') > 0, "the 'keylog' listener of --tls-keylog");
  socket.removeAllListeners('keylog');
}
