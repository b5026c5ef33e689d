import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { Duplex } from 'node:stream';
import { TLSSocket } from 'node:tls';
import type { RemoteEnd } from '@lic/interfaces';
import { limits as overloadLimits } from '@lic/overload';
import { formatAddress } from '@lic/sockets';
import { parseFromStream } from '@lic/sockets/internal/private-apis';
import type { ProtocolServer, ServerOptions } from '@lic/sockets/node';
import { WebSocketServer } from 'ws';
import { BoundedRequest, endBadConnections, HttpRequests, refuseIfTruncated } from './http-requests.ts';
import { WsConnection } from './ws-connection.ts';

const { requestMsMax, headersMax } = overloadLimits.http;
/** The interval of Node's check for overdue connections, ms. Each one costs an error, so a check should find few. */
const checkEveryMs = 100;

const ignore = (): void => {};

/** Creates an HTTP server that accepts WebSockets, and gives other requests to `onRequest`. */
export function createWebSocketServer({
  tls,
  limits,
  runtime,
  describe,
  onConnection,
  onRequest,
  proxied,
  limitKeyOf,
}: ServerOptions): ProtocolServer {
  const { frameBytesMax, handshakeMsMax, lingerMsMax } = limits;
  // Node counts the silence before a request and its headers together.
  const headersMsMax = 2 * handshakeMsMax;
  const settings = {
    IncomingMessage: BoundedRequest,
    headersTimeout: headersMsMax,
    requestTimeout: onRequest === undefined ? headersMsMax : Math.max(headersMsMax, requestMsMax),
    connectionsCheckingInterval: Math.min(handshakeMsMax, checkEveryMs),
  };
  const requests = onRequest && new HttpRequests(onRequest, proxied);
  const answer = requests?.take.bind(requests) ?? explainWith(tls === undefined ? 'ws' : 'wss');
  const server = tls === undefined ? createServer(settings, answer) : createTlsServer({ ...settings, ...tls }, answer);
  server.maxHeadersCount = headersMax;
  endBadConnections(server, runtime, limitKeyOf);
  server.on(tls === undefined ? 'connection' : 'secureConnection', parseFromStream);
  // A separate constant, since the types of ws don't know `closeTimeout`.
  const options = {
    noServer: true,
    clientTracking: false,
    perMessageDeflate: false,
    maxPayload: frameBytesMax,
    closeTimeout: lingerMsMax,
  };
  const webSockets = new WebSocketServer(options);
  server.on('upgrade', (request: BoundedRequest, stream: Duplex, head: Buffer) => {
    // Node has removed its own listener. If the request has a body, the stream of Node 26 is not the socket.
    stream.on('error', ignore);
    if (request.isRefused) {
      request.refuse();
      return;
    }
    if (refuseIfTruncated(request, proxied)) return;
    // The upgrade gives the socket the client's address, after which the proxy's headers no longer count.
    const page = pageOf(request, proxied);
    if (proxied?.upgrade(request) === false) return;
    webSockets.handleUpgrade(request, stream, head, (webSocket) => {
      request.upgraded();
      const connected = describe(request.socket);
      const remote = { ...connected.ends.remote, ...page };
      onConnection(new WsConnection(webSocket, { ...connected, ends: { ...connected.ends, remote } }));
    });
  });
  const onClose = (): void => {
    // Once closed, it answers pending upgrades with 503.
    webSockets.close();
    requests?.close();
  };
  return { server, onClose };
}

/** The longest origin: a scheme, a name of 253 characters and a port. */
const originCharsMax = 280;

/**
 * Describes the requesting page. A browser always sends an origin with a WebSocket, so a request without one is from a
 * program. A value that no browser would send counts as the origin `null`.
 */
function pageOf(request: IncomingMessage, proxied: ServerOptions['proxied']): Pick<RemoteEnd, 'origin' | 'requested'> {
  const { origin, host = '' } = request.headers;
  if (origin === undefined) return {};
  const sender = proxied?.senderOf(request);
  return {
    origin: origin.length > originCharsMax ? 'null' : origin,
    requested: {
      host: sender?.host ?? host,
      isEncrypted: sender?.isEncrypted ?? request.socket instanceof TLSSocket,
      isProxied: sender !== undefined,
    },
  };
}

/** Tells a person with a browser, or a health check, what this port is for. */
function explainWith(scheme: string) {
  return ({ socket }: IncomingMessage, response: ServerResponse): void => {
    const here = formatAddress(scheme, socket.localAddress, socket.localPort);
    response.writeHead(426, {
      'Content-Type': 'text/plain; charset=utf-8',
      Upgrade: 'websocket',
      Connection: 'Upgrade, close',
    });
    response.end(`This port only accepts WebSocket connections. Point a lic client at ${here}\n`);
  };
}
