import { once } from 'node:events';
import { connect } from 'node:net';
import { type HttpExchange, type HttpHandler, silentLogger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { expect, it, onTestFinished } from 'vitest';
import { pipelinedMax } from './http-requests.ts';
import { parsedPerTurnMax } from './paced-input.ts';
import { ws } from './ws.ts';

async function setUp(onRequest: HttpHandler) {
  const transport = ws()({ runtime, logger: silentLogger });
  const listener = await transport.listen('ws://127.0.0.1:0', { onConnection() {}, onRequest });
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

const echo: HttpHandler = (exchange) =>
  void exchange.readBody().then((body) => {
    const { method, target, address, isEncrypted } = exchange;
    exchange.begin(204, { echo: [method, target, address, isEncrypted, Buffer.from(body).toString()].join(' ') });
    exchange.end();
  });

it('answers one request after the other on a connection, also if they offer HTTP/2', async () => {
  const { ask } = await setUp(echo);
  for (let n = 0; n < 2 * pipelinedMax; n++) {
    const offer = n % 2 === 0 ? [] : ['Connection: Upgrade', 'Upgrade: h2c'];
    expect(await ask(`${head('Content-Length: 1', ...offer)}${n}`)).toContain(`POST /a?b 127.0.0.1 false ${n}`);
  }
});

it('ends a connection that sends thousands of requests at once, and tells the handler', async () => {
  const taken: HttpExchange[] = [];
  const { socket, closed } = await setUp((exchange) => taken.push(exchange));
  socket.write(head().repeat(5_000));
  await closed;
  await expect.poll(() => taken.map(({ signal }) => signal.aborted)).toEqual(Array(pipelinedMax).fill(true));
});

it('parses a few pipelined requests per turn, and loses no byte', async () => {
  const inTurn = { now: 0, most: 0 };
  const { listener } = await setUp((exchange) => {
    inTurn.most = Math.max(inTurn.most, ++inTurn.now);
    runtime.setTimer(0, () => inTurn.now--);
    void exchange.readBody().then(({ length }) => {
      exchange.begin(204, { read: String(length) });
      exchange.end();
    });
  });
  const sockets = Array.from({ length: 100 }, () => connect(Number(new URL(listener.address).port), '127.0.0.1'));
  // After the first round all are accepted.
  for (const bytes of [0, 200_000, 1]) {
    for (const socket of sockets) socket.write(head(`Content-Length: ${bytes}`) + 'a'.repeat(bytes));
    const answers = await Promise.all(sockets.map((socket) => once(socket, 'data')));
    for (const answer of answers) expect(String(answer)).toContain(`read: ${bytes}\r`);
  }
  // Those that are parsed at once, and those of the line.
  expect(inTurn.most).toBeLessThanOrEqual(2 * parsedPerTurnMax);
});

it('refuses a chunked body', async () => {
  const { ask, closed } = await setUp(echo);
  expect(await ask(`${head('Transfer-Encoding: chunked')}1\r\na\r\n0\r\n\r\n`)).toMatch(/^HTTP\/1.1 411 /);
  await closed;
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
