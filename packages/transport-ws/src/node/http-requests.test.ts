import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect, Socket } from 'node:net';
import { errorCode, type HttpExchange, type HttpHandler, type Runtime, silentLogger } from '@lic/interfaces';
import { limits } from '@lic/overload';
import { runtime } from '@lic/runtime';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { endBadConnections } from './http-requests.ts';
import { ws } from './ws.ts';

const { pipelinedMax, skippedBytesMax, unaskedBytesMax } = limits.http;

async function setUp(onRequest: HttpHandler, clock: Partial<Runtime> = {}) {
  const transport = ws()({ runtime: { ...runtime, ...clock }, logger: silentLogger });
  const listener = await transport.listen('ws://127.0.0.1:0', { onConnection() {}, onRequest, expectsFloods: true });
  const socket = connect(Number(new URL(listener.address).port), '127.0.0.1').on('error', () => {});
  onTestFinished(() => listener.close());
  const closed = new Promise((resolve) => socket.resume().on('close', resolve));
  const ask = async (request: string): Promise<string> => {
    socket.write(request);
    return String((await once(socket, 'data'))[0]);
  };
  return { listener, socket, closed, ask };
}

const head = (...headers: string[]): string => ['POST /a?b HTTP/1.1', 'Host: lic', ...headers, '', ''].join('\r\n');

const chunked = 'Transfer-Encoding: chunked';
const chunk = (text: string): string => `${text.length.toString(16)}\r\n${text}\r\n`;
const webSocket = ['Connection: Upgrade', 'Upgrade: websocket'];

const echo: HttpHandler = (exchange) =>
  void exchange
    .readBody({ bytesMax: 10 })
    .then((body) => Buffer.from(body).toString(), errorCode)
    .then((text) => {
      const { method, target, address, isEncrypted } = exchange;
      exchange.begin(204, { echo: [method, target, address, isEncrypted, text].join(' ') });
      exchange.end();
    });

const refuseUnread: HttpHandler = (exchange) => {
  exchange.begin(401, { 'content-length': '0' });
  exchange.end();
};

it('answers one request after the other on a connection, also if they offer HTTP/2', async () => {
  const { ask } = await setUp(echo);
  for (let n = 0; n < 2 * pipelinedMax; n++) {
    const offer = n % 2 === 0 ? [] : ['Connection: Upgrade', 'Upgrade: h2c'];
    expect(await ask(`${head('Content-Length: 1', ...offer)}${n}`)).toContain(`POST /a?b 127.0.0.1 false ${n}`);
  }
});

it('ends a connection that sends thousands of requests in a burst, and notifies the handler', async () => {
  const taken: HttpExchange[] = [];
  const { socket, closed } = await setUp((exchange) => taken.push(exchange));
  socket.write(head().repeat(5_000));
  await closed;
  await expect.poll(() => taken.map(({ signal }) => signal.aborted)).toEqual(Array(pipelinedMax).fill(true));
});

it('parses a few requests per iteration, and loses no byte', { tags: 'slow' }, async () => {
  const inIteration = { now: 0, most: 0 };
  // Each request takes 1 ms.
  let nowMs = 0;
  const onRequest: HttpHandler = (exchange) => {
    nowMs++;
    inIteration.most = Math.max(inIteration.most, ++inIteration.now);
    runtime.setTimer(0, () => inIteration.now--);
    void exchange.readBody().then(({ length }) => {
      exchange.begin(204, { read: String(length) });
      exchange.end();
    });
  };
  // The pauses in the parsing of long bodies take no real time.
  const setTimer: Runtime['setTimer'] = (delayMs, callback) => {
    nowMs += delayMs;
    return runtime.setTimer(0, callback);
  };
  const { listener } = await setUp(onRequest, { monotonic: () => nowMs, setTimer });
  const sockets = Array.from({ length: 100 }, () => connect(Number(new URL(listener.address).port), '127.0.0.1'));
  // After the first round all are accepted.
  for (const bytes of [0, 200_000, 1]) {
    for (const socket of sockets) socket.write(head(`Content-Length: ${bytes}`) + 'a'.repeat(bytes));
    const answers = await Promise.all(sockets.map((socket) => once(socket, 'data')));
    for (const answer of answers) expect(String(answer)).toContain(`read: ${bytes}\r`);
  }
  expect(inIteration.most).toBeLessThan(sockets.length / 2);
});

it.each([
  [400, 'nonsense\r\n\r\n'],
  [431, head(`A: ${'a'.repeat(20_000)}`)],
  [400, `${head(chunked)}no size\r\n`],
  [400, head(...webSocket, chunked) + chunk('a')],
  [400, head(...webSocket, 'Content-Length: 5')],
])('answers an invalid request with %i, and ends its connection', async (status, request) => {
  const { ask, closed } = await setUp(echo);
  expect(await ask(request)).toContain(`HTTP/1.1 ${status} `);
  await closed;
});

it('ends overdue connections one in each iteration', async () => {
  const world = createVirtualWorld({ seed: 1 });
  const server = createServer();
  endBadConnections(server, world.runtime('server'));
  const [slow, idle] = [new Socket().on('error', () => {}), new Socket()];
  server.emit('clientError', { code: 'ERR_HTTP_REQUEST_TIMEOUT' }, slow);
  server.emit('timeout', idle);
  const ended = () => [slow.destroyed, idle.destroyed];
  let between: boolean[] = [];
  world.runtime('server').setTimer(0, () => (between = ended()));
  await world.run({ forMs: 10 });
  expect([between, ended()]).toEqual([
    [true, false],
    [true, true],
  ]);
});

it('closes the connection after answering a request whose long body was not read', async () => {
  const { ask } = await setUp(refuseUnread);
  expect(await ask(head(`Content-Length: ${skippedBytesMax + 1}`))).toContain('Connection: close');
});

it('reads chunked bodies up to the limit, and keeps the connection after a longer one', async () => {
  const { ask } = await setUp(echo);
  const [start, end] = [head(chunked) + chunk('01234') + chunk('56789'), chunk('')];
  expect(await ask(start + end)).toContain(' 0123456789\r');
  expect(await ask(start + chunk('a'))).toContain(' BODY_TOO_LARGE\r');
  const offer = head(chunked, 'Connection: Upgrade', 'Upgrade: h2c');
  expect(await ask(`${chunk('b')}${end}${offer}${chunk('next')}${end}`)).toContain(' next\r');
});

it('holds chunks of one byte in one buffer, and stops reading until the handler asks for the body', {
  tags: 'slow',
}, async () => {
  const taken: HttpExchange[] = [];
  const { socket } = await setUp((exchange) => taken.push(exchange));
  const body = 'abc'.repeat(unaskedBytesMax);
  await new Promise((resolve) => socket.write(head(chunked) + [...body, ''].map(chunk).join(''), resolve));
  await expect.poll(() => taken.length).toBe(1);
  const sizes: number[] = [];
  const read = await taken[0]?.readBody({ onGrow: (bytes) => sizes.push(bytes) });
  expect(Buffer.from(read ?? []).toString()).toBe(body);
  expect(sizes[0]).toBeLessThan(body.length);
  expect(sizes.at(-1)).toBeGreaterThanOrEqual(body.length);
  expect(sizes.at(-1)).toBeLessThan(2 * body.length);
});

it.each([
  ['is not read', refuseUnread, 401],
  ['is too large', echo, 204],
])(
  'answers a request whose endless chunked body %s, and then ends its connection',
  { tags: 'slow' },
  async (_, handler, status) => {
    const { ask, socket } = await setUp(handler);
    expect(await ask(head(chunked) + chunk('a'.repeat(11)))).toContain(`HTTP/1.1 ${status} `);
    const piece = chunk('a'.repeat(64 * 1024));
    // The kernel's buffers take some megabytes too.
    while (!socket.destroyed && socket.bytesWritten < 8 * skippedBytesMax)
      await new Promise((resolve) => socket.write(piece, resolve));
    expect(socket.bytesWritten).toBeGreaterThan(skippedBytesMax);
    expect(socket.destroyed).toBe(true);
  },
);

it('tells the handler of a chunked upload that is reset', async () => {
  const outcomes: unknown[] = [];
  const { socket } = await setUp((exchange) => {
    exchange.readBody().catch((error: unknown) => outcomes.push(errorCode(error)));
    socket.resetAndDestroy();
  });
  socket.write(head(chunked) + chunk('a'));
  await expect.poll(() => outcomes).toEqual(['ECONNRESET']);
});

// On Node 26 these got a stream without a listener for errors, which ended the process.
it.each([
  ['an upload', head(chunked) + chunk('a')],
  ['a WebSocket handshake with chunks', head(...webSocket, chunked) + chunk('a')],
  ['a WebSocket handshake with a length', head(...webSocket, 'Content-Length: 5')],
  ['an upload behind too many requests', head().repeat(pipelinedMax) + head(chunked) + chunk('a')],
])('keeps serving after a reset in the middle of %s', async (_, request) => {
  const { listener, socket, closed } = await setUp(echo);
  socket.write(request, () => socket.resetAndDestroy());
  await closed;
  expect((await fetch(listener.address.replace('ws:', 'http:'))).status).toBe(204);
});

it('ends an answer that is still open when the listener closes', async () => {
  const { ask, listener, closed } = await setUp((exchange) => {
    exchange.begin(200, {});
    void exchange.write(Buffer.from('first'));
  });
  expect(await ask(head())).toMatch(/^HTTP\/1.1 200 /);
  await listener.close();
  await closed;
});
