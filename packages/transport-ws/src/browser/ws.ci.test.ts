import { createServer, type Server, type Socket } from 'node:net';
import { silentLogger, type TransportFactory } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import type { SocketLimits } from '@lic/sockets';
import { realTransportWorld, testTransport } from '@lic/testkit';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { WebSocket as WebSocketOfWs } from 'ws';
import { ws as nodeWs } from '../node/ws.ts';
import { WebSocketConnection } from './web-socket-connection.ts';
import { ws, wss } from './ws.ts';

// The interface of browsers, as Node has it; before Node 22 as the package ws has it. labs/e2e/src tries Chromium's
// own.
class PlatformWebSocket extends WebSocketOfWs {
  constructor(address: string) {
    super(address);
    // Node's event emitter ends the process on an unhandled error, but a browser's does not.
    this.on('error', () => {});
  }
}
if (!('WebSocket' in globalThis)) {
  beforeAll(() => void vi.stubGlobal('WebSocket', PlatformWebSocket));
  afterAll(() => void vi.unstubAllGlobals());
}

testTransport(
  { describe, it },
  {
    name: 'ws as browsers have it, dialling ws on Node',
    capabilities: {
      canAbort: true,
      seesOrderlyEnd: true,
      hasPorts: true,
      // A page can't send pings: the client's own heartbeats find a server that is silent.
      canHalfOpen: false,
      seesRefusal: false,
      canHangDial: true,
      showsCertificate: false,
      canInjectFaults: true,
    },
    makeWorld() {
      const servers: Server[] = [];
      const sockets: Socket[] = [];
      return Promise.resolve(
        realTransportWorld({
          runtime,
          freeAddress: () => 'ws://127.0.0.1:0',
          make:
            (limits): TransportFactory =>
            (context) => ({ ...ws(limits)(context), listen: nodeWs(limits)(context).listen }),
          async hangingAddress() {
            const server = createServer((socket) => sockets.push(socket));
            servers.push(server);
            await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
            return `ws://127.0.0.1:${(server.address() as { port: number }).port}`;
          },
          dispose() {
            for (const socket of sockets) socket.destroy();
            for (const server of servers) server.close();
            return Promise.resolve();
          },
        }),
      );
    },
  },
);

describe('ws in a browser', () => {
  const transport = ws()({ runtime, logger: silentLogger });

  it('refuses to listen, and says why', async () => {
    const listen = transport.listen('ws://127.0.0.1:0', { onConnection: () => {} });
    await expect(listen).rejects.toMatchObject({
      code: 'LISTEN_FAILED',
      message: /a browser cannot accept connections/,
    });
  });

  it('does not linger in close if the other side has already closed', async () => {
    const socket = Object.assign(new EventTarget(), { close() {} });
    const connection = new WebSocketConnection({
      socket: socket as unknown as WebSocket,
      address: 'ws://127.0.0.1:1',
      runtime: { ...runtime, setTimer: () => ({ cancel() {} }) },
      limits: {} as SocketLimits,
    });
    const onClose = vi.fn();
    connection.onClose(onClose);
    socket.dispatchEvent(Object.assign(new Event('close'), { code: 1000 }));
    connection.close();
    await Promise.resolve();
    expect(onClose.mock.calls).toMatchObject([[{ kind: 'local' }]]);
  });

  it.each([{ tls: { dial: {} } }, { lookup: () => {} }])('refuses Node-only options: %o', (options) => {
    expect(() => ws(options)).toThrow(/not available in a browser/);
  });
});

it('wss serves no address without TLS', async () => {
  const transport = wss()({ runtime, logger: silentLogger });
  expect(transport).toMatchObject({ schemes: ['wss'], withTls: { ws: 'wss' } });
  await expect(transport.dial('ws://127.0.0.1:0')).rejects.toThrow('use wss://host:port, ');
});
