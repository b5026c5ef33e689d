import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { silentLogger } from '@lic/interfaces';
import { type LookupAnswer, stubLookup } from '@lic/support/stub-lookup';
import { createVirtualWorld } from '@lic/testkit';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { settingsOf } from '../options.ts';
import { Gateway } from './gateway.ts';

const lookups = new Map<string, LookupAnswer>();
beforeEach(() => stubLookup((host, answer) => lookups.set(host, answer)));

async function callByName() {
  const member = createServer((_request, response) => response.end('{"ok":true}')).listen(0, '127.0.0.1');
  await once(member, 'listening');
  const world = createVirtualWorld({ seed: 1 });
  const endpoints = [`http://etcd.test:${(member.address() as AddressInfo).port}`];
  const gateway = new Gateway(settingsOf({ endpoints, namespace: 'slow' }), world.runtime('server'), silentLogger);
  onTestFinished(() => {
    gateway.close();
    member.close();
  });
  return { world, called: gateway.call('/v3/kv/txn', {}, { forMs: 2_000 }).catch(String) };
}

it('does not count the first lookup against a call', async () => {
  const { world, called } = await callByName();
  await world.run({ forMs: 5_000 });
  lookups.get('etcd.test')?.(null, '127.0.0.1');
  expect(await called).toEqual({ ok: true });
});

it('names the resolver if it stays silent', async () => {
  const { world, called } = await callByName();
  let outcome: unknown;
  void called.then((text) => (outcome = text));
  await vi.waitUntil(() => world.run({ forMs: 10_000 }).then(() => outcome), { timeout: 30_000 });
  expect(outcome).toContain('DNS resolver');
});
