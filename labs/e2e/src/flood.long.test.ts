import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { createClient } from '@lic/client';
import { askHttp } from '@lic/support/http-client';
import { slowProfileSetting } from '@lic/support/patient-profile';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { sleep } from '@lic/support/waiting';
import { tcp } from '@lic/transport-tcp';
import { expect, it } from 'vitest';

const get = (path: string, more = ''): string => `GET ${path} HTTP/1.1\r\nHost: localhost\r\n${more}\r\n`;
/** A request with a body that never ends, in chunks of one byte. */
const chunked = (start: string): string =>
  `${start} HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n${'1\r\na\r\n'.repeat(10_000)}`;

const hello = JSON.stringify({ t: 'hello', protocol: { min: 1, max: 1 }, nonce: 'A'.repeat(43), agent: 'flood' });
const status = JSON.stringify({ t: 'status', id: 1 });
const upgrade = get(
  '/',
  `Upgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: ${'A'.repeat(22)}==\r\n`,
);
/** Text frames of less than 126 bytes. */
const tcpFrame = (text: string): string => String.fromCharCode(0, 0, 0, text.length, 1) + text;
const wsFrame = (text: string): string => String.fromCharCode(0x81, 0x80 | text.length, 0, 0, 0, 0) + text;

interface Flood {
  /** The bytes that all connections send at the same moment. None reads its answers. */
  readonly bytes: string;
  /** Messages that are sent first, each after the answer to the previous one. */
  readonly greetings?: readonly string[];
  readonly scheme?: 'tcp';
  readonly connections?: number;
}

const floods: Record<string, Flood> = {
  status: { bytes: get('/api/v1/status').repeat(4) },
  events: { bytes: get('/api/v1/events') },
  pages: { bytes: get('/api/v1/grants?limit=1000') },
  searches: { bytes: get('/api/v1/grants?q=nobody') },
  history: { bytes: get('/api/v1/history') },
  metrics: { bytes: get('/metrics') },
  pipelined: { bytes: get('/').repeat(2_500), connections: 5_000 },
  chunks: { bytes: chunked('GET /') },
  uploads: { bytes: chunked('POST /api/v1/checkout') },
  headers: { bytes: get('/', 'a:\r\n'.repeat(15_000)) },
  tokens: { bytes: get('/api/v1/me', 'Authorization: Bearer guess\r\n') },
  tcp: { bytes: tcpFrame(status).repeat(2_500), greetings: [tcpFrame(hello)], scheme: 'tcp', connections: 3_000 },
  ws: { bytes: wsFrame(status).repeat(2_400), greetings: [upgrade, wsFrame(hello)], connections: 3_000 },
};

async function open(port: number, greetings: readonly string[] = []): Promise<Socket> {
  const socket = connect(port, '127.0.0.1').on('error', () => {});
  await once(socket, 'connect');
  for (const greeting of greetings) {
    socket.write(greeting, 'latin1');
    await once(socket, 'data');
  }
  return socket.pause();
}

const cases = [
  ...Object.entries(floods).map(([name, flood]) => [name, [flood]] as const),
  ['all kinds at once', Object.values(floods).map((flood) => ({ ...flood, connections: 500 }))] as const,
];

it.each(cases)(
  'a flood does not cause a failover, exhaust a small heap, or stop checkouts: %s',
  async (_, kinds: readonly Flood[]) => {
    const features = Array.from({ length: 2_000 }, (_, n) => ({ name: `feature-${n}`, version: '1', count: 10 }));
    const env = { NODE_OPTIONS: '--max-old-space-size=256' };
    // Sending the largest floods takes a whole CPU, which servers on a small machine then lack.
    const profile = kinds.every(({ connections }) => connections === undefined) ? 'profile=lan' : slowProfileSetting;
    await using triad = await TriadUnderTest.start(features, ['failback=sticky', profile], undefined, env);
    const options = { servers: triad.addresses('tcp'), vendorKey: triad.vendorKey, transports: [tcp()] };
    await using client = createClient({ ...options, identity: { user: 'ann', host: 'desk' } });
    for (let at = 0; at < features.length; at += 50)
      await Promise.all(features.slice(at, at + 50).map(({ name }) => client.checkout(name)));
    const tcpPort = triad.basePort + 10 * ((await triad.healthyLeader()) - 1);
    const http = `http://127.0.0.1:${tcpPort + 1}`;
    const { term } = await triad.status();

    const sockets = new Map<Socket, Buffer>();
    for (const { bytes, greetings, scheme, connections = 1_500 } of kinds) {
      const port = scheme === 'tcp' ? tcpPort : tcpPort + 1;
      const buffer = Buffer.from(bytes, 'latin1');
      for (let opened = 0; opened < connections; opened += 500)
        for (const socket of await Promise.all(Array.from({ length: 500 }, () => open(port, greetings))))
          sockets.set(socket, buffer);
    }
    // Answered once all connections before it are accepted.
    await askHttp(`${http}/health`, { headers: { connection: 'close' } });
    for (const [socket, bytes] of sockets) socket.write(bytes);
    for (let n = 0; n < 20; n++) {
      await (await client.checkout('feature-0'))[Symbol.asyncDispose]();
      await sleep(50);
    }
    for (const socket of sockets.keys()) socket.destroy();
    await expect.poll(async () => (await fetch(`${http}/ready`)).status, { timeout: 30_000 }).toBe(200);
    expect((await triad.status()).term, await triad.logs()).toBe(term);
  },
);
