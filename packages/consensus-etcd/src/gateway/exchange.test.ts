import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { runtime } from '@lic/runtime';
import { expect, it } from 'vitest';
import { Exchange } from './exchange.ts';

it('a gRPC-only etcd port is reported as such', async () => {
  // The first bytes that etcd 3.5 sends there: settings of HTTP/2.
  const settings = Buffer.from('000006040000000000000500004000', 'hex');
  const port = createServer((socket) => socket.on('error', () => {}).write(settings)).listen(0, '127.0.0.1');
  await once(port, 'listening');
  const exchange = new Exchange(runtime, undefined);
  const endpoint = new URL(`http://127.0.0.1:${(port.address() as AddressInfo).port}`);

  const asked = exchange.ask({ endpoint, path: '/v3/kv/txn', body: '{}', token: undefined }, 5_000, undefined);

  await expect(asked).rejects.toThrow(/no JSON gateway.*--listen-client-http-urls/);
  exchange.close();
  port.close();
});
