import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { type AddressInfo, connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect as connectTls } from 'node:tls';
import { rangesOf } from '@lic/common/src/config/address-ranges.ts';
import { makeCertificate } from '@lic/common/src/keys/certificate.ts';
import { silentLogger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { socketDefaults } from '@lic/sockets';
import { tls } from '@lic/transport-tcp';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { openHostingService } from './hosting-service.ts';

const trustedProxies = rangesOf('--trusted-proxy', ['127.0.0.1']);
const certificate = { listen: await makeCertificate(['localhost'], runtime.now()) };
const oneNetwork = [1, 2, 3, 4, 5].map((host) => `2001:db8:0:1::${host}`);
const outsider = '2001:db8:0:2::1';

beforeAll(() => {
  const defaults = { ...socketDefaults };
  // One address may have four of these connections.
  Object.assign(socketDefaults, { connectionsMax: 5 });
  return () => void Object.assign(socketDefaults, defaults);
});

/** Connects over loopback as a proxy of each client, and stays connected. Returns the clients that were refused. */
async function refusedAt(url: string): Promise<string[]> {
  const refused: string[] = [];
  for (const client of [...oneNetwork, outsider]) {
    const socket = connect(Number(new URL(url).port), '127.0.0.1').on('error', () => {});
    onTestFinished(() => void socket.destroy());
    await new Promise((resolve) => socket.write(`PROXY TCP6 ${client} ::1 1000 443\r\n`, resolve));
    try {
      if (url.startsWith('tls:')) {
        await once(
          connectTls({ socket, rejectUnauthorized: false }).on('error', () => {}),
          'secureConnect',
        );
      } else {
        socket.write('GET / HTTP/1.1\r\nHost: localhost\r\n\r\n');
        await once(socket, 'data');
      }
    } catch {
      refused.push(client);
    }
  }
  return refused;
}

it.for([
  ['its own certificate', undefined],
  ["the vendor's certificate", certificate],
] as const)('hosting with %s counts a /64 behind a proxy as one address on both ports', async ([, vendorTls]) => {
  const data = await mkdtemp(join(tmpdir(), 'lic-hosting-'));
  onTestFinished(() => rm(data, { recursive: true }));
  const office = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  onTestFinished(() => void office.close());
  await once(office, 'listening');
  await using service = await openHostingService({
    officeUrl: `http://127.0.0.1:${(office.address() as AddressInfo).port}`,
    secret: { generation: 1, value: '1'.repeat(64) },
    data,
    listen: '127.0.0.1:0',
    httpListen: '127.0.0.1:0',
    vendorTls,
    trustedProxies,
    logger: silentLogger,
  });
  expect(await refusedAt(service.address)).toEqual([oneNetwork.at(-1)]);
  expect(await refusedAt(String(service.httpUrl))).toEqual([oneNetwork.at(-1)]);
});

it("a triad's transport counts single addresses, so one /64 may fill its port", async () => {
  const transport = tls({ tls: certificate, trustedProxies })({ runtime, logger: silentLogger });
  const listener = await transport.listen('tls://127.0.0.1:0', { onConnection: () => {}, expectsFloods: true });
  onTestFinished(() => listener.close());
  expect(await refusedAt(listener.address)).toEqual([outsider]);
});
