import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { createClient } from '@lic/client';
import { tcp } from '@lic/transport-tcp';
import { expect, it } from 'vitest';
import { askHttp } from '../src/testing/http-client.ts';
import { standStill, TriadUnderTest } from './triad-under-test.ts';

const get = (path: string, more = ''): string => `GET ${path} HTTP/1.1\r\nHost: a\r\n${more}\r\n`;

/** What each of many connections sends at the same moment. None reads its answers. */
const floods = {
  status: get('/api/v1/status').repeat(4),
  events: get('/api/v1/events'),
  pages: get('/api/v1/grants?limit=1000'),
  searches: get('/api/v1/grants?q=nobody'),
  history: get('/api/v1/history'),
  metrics: get('/metrics'),
  pipelined: get('/').repeat(2_500),
  chunks: get('/', 'Transfer-Encoding: chunked\r\n') + '1\r\na\r\n'.repeat(10_000),
  headers: get('/', 'a:\r\n'.repeat(15_000)),
  tokens: get('/api/v1/me', 'Authorization: Bearer guess\r\n'),
};

it('an HTTP flood does not move control, exhaust a small heap, or stop checkouts', {
  timeout: 300_000,
}, async () => {
  const features = Array.from({ length: 2_000 }, (_, n) => ({ name: `feature-${n}`, version: '1', count: 10 }));
  const env = { NODE_OPTIONS: '--max-old-space-size=256' };
  await using triad = await TriadUnderTest.start(features, ['failback=sticky'], undefined, env);
  const options = { servers: triad.addresses('tcp'), vendorKey: triad.vendorKey, transports: [tcp()] };
  await using client = createClient({ ...options, identity: { user: 'ann', host: 'desk' } });
  for (let at = 0; at < features.length; at += 50)
    await Promise.all(features.slice(at, at + 50).map(({ name }) => client.checkout(name)));
  const port = triad.basePort + 10 * (await triad.whole()) - 9;
  const { term } = await triad.status();

  for (const [name, bytes] of Object.entries(floods)) {
    const sockets: Socket[] = Array.from({ length: 1_500 }, () => connect(port, '127.0.0.1').on('error', () => {}));
    await Promise.all(sockets.map((socket) => once(socket, 'connect')));
    // Answered once all connections before it are accepted.
    await askHttp(`http://127.0.0.1:${port}/health`, { headers: { connection: 'close' } });
    for (const socket of sockets) socket.write(bytes);
    for (let n = 0; n < 20; n++) {
      await (await client.checkout('feature-0'))[Symbol.asyncDispose]();
      await standStill(50);
    }
    for (const socket of sockets) socket.destroy();
    const ready = async () => (await fetch(`http://127.0.0.1:${port}/ready?control`)).status;
    await expect.poll(ready, { timeout: 30_000, message: name }).toBe(200);
    expect([name, (await triad.status()).term]).toEqual([name, term]);
  }
});
