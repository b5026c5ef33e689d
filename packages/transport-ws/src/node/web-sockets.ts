import { formatAddress } from '@lic/sockets';
import type { SocketHandlers } from '@lic/sockets/node';
import { WebSocket } from 'ws';
import { upgrade } from './upgrade.ts';
import { createWebSocketServer } from './web-socket-server.ts';
import { WsConnection } from './ws-connection.ts';

/** Turns sockets into WebSocket connections. */
export const webSockets: SocketHandlers = {
  async dialled(connected, { scheme, host, port }, signal) {
    const { socket, limits } = connected;
    // A separate constant, since the types of ws don't know all of these.
    const options = {
      createConnection: () => socket,
      perMessageDeflate: false,
      maxPayload: limits.frameBytesMax,
      closeTimeout: limits.lingerMsMax,
    };
    const webSocket = new WebSocket(formatAddress(scheme, host, port), options);
    await upgrade(webSocket, socket, signal);
    return new WsConnection(webSocket, connected);
  },
  createServer: createWebSocketServer,
};
