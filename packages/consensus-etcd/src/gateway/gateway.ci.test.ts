import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { silentLogger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { expect, it, onTestFinished } from 'vitest';
import { settingsOf } from '../options.ts';
import { Gateway } from './gateway.ts';

it('reports the failure before an attempt that the end of the call cut short', async () => {
  let connections = 0;
  const member = createServer((socket) => {
    socket.on('error', () => {});
    if (++connections === 1) socket.once('data', () => socket.destroy());
  }).listen(0, '127.0.0.1');
  await once(member, 'listening');
  const endpoints = [`http://127.0.0.1:${(member.address() as AddressInfo).port}`];
  const gateway = new Gateway(settingsOf({ endpoints, namespace: 'cut' }), runtime, silentLogger);
  onTestFinished(() => {
    gateway.close();
    member.close();
  });

  const called = gateway.call('/v3/kv/txn', {}, { forMs: 1_900, attemptMs: 2_000 });

  await expect(called).rejects.toThrow(/etcd is not responding at .*: socket hang up/);
  expect(connections).toBe(2);
});
