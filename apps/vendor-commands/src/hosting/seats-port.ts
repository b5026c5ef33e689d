import type { Socket } from 'node:net';
import type { TransportFactory } from '@lic/interfaces';
import { takeOverSecureConnections } from '@lic/sockets/internal/private-apis';
import { type ProtocolServer, type ServerOptions, type SocketOptions, socketTransport } from '@lic/sockets/node';
import { TcpConnection } from '@lic/transport-tcp/internal';
import { createWebSocketServer } from '@lic/transport-ws/internal';

/** A frame begins with its length in four bytes, and no hello has 16 MiB. An HTTP request begins with a letter. */
const firstByteOfFrame = 0;

const noWebSockets = 'HTTP/1.1 404 Not Found\r\nConnection: close\r\nContent-Length: 0\r\n\r\n';

/** The transport `tls`, whose listeners also take HTTPS requests. They take no WebSockets. */
export function tlsWithHttps(options: SocketOptions): TransportFactory {
  return socketTransport(
    {
      name: 'tls',
      schemes: { plain: 'tcp', secure: 'tls' },
      isTlsOnly: true,
      dialled: (connected) => new TcpConnection(connected),
      createServer,
    },
    options,
  );
}

function createServer(options: ServerOptions): ProtocolServer {
  const { tls, limits, runtime, describe, onConnection } = options;
  // Node would refuse a client that offers protocols other than HTTP in its handshake.
  const https = createWebSocketServer({ ...options, tls: { ...tls, ALPNProtocols: [] } });
  https.server.removeAllListeners('upgrade').on('upgrade', (_request: unknown, stream: Socket) => {
    stream.on('error', () => {}).end(noWebSockets, () => stream.destroy());
  });
  const readRequests = takeOverSecureConnections(https.server);

  const take = (socket: Socket): void => {
    const silence = runtime.setTimer(limits.handshakeMsMax, () => socket.destroy(), { keepAlive: false });
    const stopWaiting = (): void => silence.cancel();
    socket.once('close', stopWaiting);
    socket.once('data', (bytes: Buffer) => {
      stopWaiting();
      socket.off('close', stopWaiting).pause().unshift(bytes);
      if (bytes[0] === firstByteOfFrame) return onConnection(new TcpConnection(describe(socket)));
      readRequests(socket);
      socket.resume();
    });
  };
  return { ...https, take };
}
