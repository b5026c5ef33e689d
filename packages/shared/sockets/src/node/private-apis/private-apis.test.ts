import { execFile } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { createServer as createHttpServer, type IncomingMessage } from 'node:http';
import { type AddressInfo, connect, createServer, type Server, Socket } from 'node:net';
import { connect as connectTls, createServer as createTlsServer } from 'node:tls';
import { promisify } from 'node:util';
import { expect, it, onTestFinished, vi } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import { warnIfChanged } from './expect-private-api.ts';
import { parseFromStream, StoppableRequest } from './http-parser.ts';
import { passOn, ReadInterceptor } from './intercept-reads.ts';
import { checkResetFlag, rememberTcpSocket, resetSocket } from './reset-socket.ts';
import { checkReadControl, checkResetDetection, startReading, stopReading, wasReset } from './socket-handle.ts';
import { ignoreKeyLog, takeOverHandshakes, tcpSocketUnder } from './tls.ts';
import { piecesHeldBy } from './ws-receiver.ts';

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

async function connectTo(server: Server = createServer()) {
  const client = connect(await listen(server), '127.0.0.1').on('error', () => {});
  onTestFinished(() => void client.destroy());
  const [[accepted]] = await Promise.all([once(server, 'connection'), once(client, 'connect')]);
  return { client, accepted: accepted as Socket };
}

it('a stopped socket reads nothing until it is started', async () => {
  const { client, accepted } = await connectTo();
  checkReadControl(accepted);
  expect(stopReading(accepted)).toBe(true);
  await new Promise((resolve) => client.write('a', resolve));
  accepted.write('round trip');
  await once(client, 'data');
  expect(accepted.bytesRead).toBe(0);
  startReading(accepted);
  expect(String(await once(accepted, 'data'))).toBe('a');
});

it.each([
  ['a FIN', (client: Socket) => client.end(), false],
  ['a reset', resetSocket, true],
])('a socket that receives %s can tell whether it was reset', async (_, end, isReset) => {
  const { client, accepted } = await connectTo(createServer({ pauseOnConnect: true }));
  checkResetDetection(client);
  end(client);
  await once(client, isReset ? 'close' : 'finish');
  await expect.poll(() => wasReset(accepted)).toBe(isReset);
  accepted.destroy();
});

it('a dialled TLS socket can be reset', async () => {
  checkResetFlag(new Socket());
  const { client, accepted } = await connectTo();
  const secured = connectTls({ socket: client }).on('error', () => {});
  rememberTcpSocket(secured, client);
  await once(accepted, 'data');
  resetSocket(secured);
  expect(await once(accepted, 'error')).toMatchObject([{ code: 'ECONNRESET' }]);
});

it('a TLS server begins no handshake until it is told to, and a failed one leads to its TCP socket', async () => {
  const server = createTlsServer();
  const begin = takeOverHandshakes(server);
  const { client, accepted } = await connectTo(server);
  client.write('not TLS at all');
  await once(accepted, 'readable');
  begin(accepted);
  const [, secured] = await once(server, 'tlsClientError');
  expect(tcpSocketUnder(secured)).toBe(accepted);
});

it('--tls-keylog works through a listener', { tags: 'slow' }, async () => {
  const script = `const socket = tls.connect({ socket: new stream.PassThrough() });
    console.log(socket.listenerCount('keylog'));
    process.exit();`;
  const { stdout } = await promisify(execFile)(process.execPath, ['--tls-keylog=unused', '-e', script]);
  expect(stdout).toContain('1');
});

it('the reads of an HTTP connection can be intercepted and passed on', async () => {
  const intercepted: string[] = [];
  const interceptor = new ReadInterceptor((socket, chunk) => {
    intercepted.push(String(chunk));
    return passOn(socket, chunk);
  });
  const server = createHttpServer().on('connection', parseFromStream);
  const { client, accepted } = await connectTo(server);
  interceptor.add(accepted);
  const request = 'GET / HTTP/1.1\r\nHost: a\r\n\r\n';
  client.write(request);
  await once(server, 'request');
  interceptor.check();
  expect(intercepted).toEqual([request]);
});

it('a request can stop the HTTP parser', async () => {
  let parsed = 0;
  class SecondStops extends StoppableRequest {
    readonly #number = ++parsed;
    constructor(socket: Socket) {
      super(socket);
      if (this.stopsParser) socket.destroy();
    }
    protected get stopsParser(): boolean {
      return this.#number === 2;
    }
  }
  const server = createHttpServer({ IncomingMessage: SecondStops });
  const { client, accepted } = await connectTo(server);
  client.write('GET / HTTP/1.1\r\nHost: a\r\n\r\n'.repeat(100));
  await once(accepted, 'close');
  expect(parsed).toBe(2);
});

it('ws shows the chunks and fragments of an incomplete message', async () => {
  const server = createHttpServer();
  const webSockets = new WebSocketServer({ server });
  const client = new WebSocket(`ws://127.0.0.1:${await listen(server)}`);
  onTestFinished(() => client.terminate());
  const [[accepted, request]] = await Promise.all([once(webSockets, 'connection'), once(client, 'open')]);
  for (const fragment of ['a', 'b']) client.send(fragment, { fin: false });
  await expect.poll(() => piecesHeldBy(accepted)).toBe(2);
  request.socket.emit('data', Buffer.of(0));
  expect(piecesHeldBy(accepted)).toBe(3);
});

const socketWith = (changes: object): Socket =>
  Object.defineProperties(new Socket(), Object.getOwnPropertyDescriptors(changes));

/** A request of a Node whose constructor does not assign `upgrade`. */
function requestWithoutUpgrade(): IncomingMessage {
  class Changed extends StoppableRequest {
    protected get stopsParser(): boolean {
      return false;
    }
  }
  Object.defineProperty(Changed.prototype, 'upgrade', { writable: true });
  return new Changed(new Socket());
}

it.each<[part: string, use: () => unknown]>([
  ['socket._handle', () => stopReading(socketWith({ _handle: undefined }))],
  ['readStop', () => checkReadControl(socketWith({ _handle: { reading: true } }))],
  ['getpeername', () => checkResetDetection(socketWith({ _handle: {} }))],
  ['socket.push', () => new ReadInterceptor(() => true).check()],
  ['resetAndClosing', () => checkResetFlag(socketWith({ destroy() {} }))],
  ["'connection'", () => takeOverHandshakes(createServer())],
  ["'keylog'", () => ignoreKeyLog(new Socket(), ['--tls-keylog=keys'])],
  ['HTTP parser', () => parseFromStream(new Socket())],
  ['IncomingMessage.upgrade', requestWithoutUpgrade],
  ['_receiver', () => piecesHeldBy(new EventEmitter())],
])('a change of %s is an error that names it', (part, use) => {
  expect(use).toThrow(new RegExp(`lic relies on .*${part}.* has changed`));
});

it('a client gets one warning instead of the error', () => {
  const emitWarning = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => emitWarning.mockRestore());
  for (let dial = 0; dial < 2; dial++) warnIfChanged(() => checkResetFlag(socketWith({ destroy() {} })));
  expect(emitWarning.mock.calls).toEqual([[expect.stringContaining('resetAndClosing'), { code: 'LIC_PRIVATE_API' }]]);
});
