import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { silentLogger } from '@lic/interfaces';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';
import { settingsOf } from '../options.ts';
import { Gateway } from './gateway.ts';

it('reports the duration of the answered attempt, without those that failed', async () => {
  const world = createVirtualWorld({ seed: 1 });
  let requests = 0;
  const startMember = async () => {
    const member = createServer((_request, response) => {
      const fails = ++requests === 1;
      void world.run({ forMs: fails ? 100 : 20 }).then(() => (fails ? response.destroy() : response.end('{}')));
    }).listen(0, '127.0.0.1');
    onTestFinished(() => void member.close());
    await once(member, 'listening');
    return `http://127.0.0.1:${(member.address() as AddressInfo).port}`;
  };
  const endpoints = [await startMember(), await startMember()];
  const gateway = new Gateway(settingsOf({ endpoints }), world.runtime('server'), silentLogger);
  onTestFinished(() => gateway.close());
  const onAnswer = vi.fn();
  await gateway.call('/v3/kv/txn', {}, { onAnswer });
  expect([requests, onAnswer.mock.calls]).toEqual([2, [[20]]]);
});
