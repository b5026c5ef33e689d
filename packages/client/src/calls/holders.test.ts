import { join } from 'node:path';
import { ed25519Scheme, signLicense } from '@lic/core';
import { errorCode } from '@lic/interfaces';
import { expect, test } from 'vitest';
import { createClient } from '../client.ts';
import type { Client } from '../client-interface.ts';
import { createClient as createNodeClient } from '../node/sources/node-client.ts';
import { memoryStore } from '../testing/borrow-stores.ts';
import { type ServedTriad, serveTriad } from '../testing/served-triad.ts';
import { testDirectory } from '../testing/test-directory.ts';

const holder = { user: 'bob', project: 'apollo', label: 'trace-1' };

/** Servers that don't announce `holderFields`. */
async function oldServers(): Promise<ServedTriad> {
  const served = await serveTriad([{ name: 'compare', count: 2, borrow: { longestSeconds: 86_400, countMax: 1 } }]);
  served.triad.setLeader(1);
  return served;
}

const clientOf = ({ network, world, addresses, vendorKey }: ServedTriad): Client =>
  createClient({
    servers: addresses,
    transports: [network.transport('ws-17')],
    vendorKey,
    identity: { user: 'ann', host: 'ws-17' },
    runtime: world.runtime('client'),
  });

test.for<[string, unknown]>([
  ['user', ''],
  ['user', null],
  ['user', 'u'.repeat(129)],
  ['project', ''],
  ['project', 'p'.repeat(129)],
  ['label', 'l'.repeat(257)],
  ['label', 7],
])('every call refuses an invalid %s (%#)', async ([argument, value]) => {
  const client = clientOf(await oldServers());
  const options = { [argument]: value };
  const calls = [
    client.checkout('compare', options),
    client.checkoutAll([{ feature: 'compare' }, { feature: 'merge' }], options),
    client.withLicense('compare', () => {}, options),
    client.consume('render', options),
  ];
  for (const call of calls)
    await expect(call).rejects.toMatchObject({ code: 'INVALID_ARGUMENT', details: { argument } });
});

test('a request behind a refused first request opens the session', async () => {
  const served = await oldServers();
  const client = clientOf(served);
  const refused = client.checkout('compare', { user: 'u'.repeat(128) }).catch(errorCode);
  const grant = await served.run(client.checkout('compare', { label: 'l'.repeat(256) }));
  expect([await refused, grant.holds, served.triad.received.get('checkout')]).toEqual(['UPGRADE_REQUIRED', true, 1]);
});

test('a borrow serves any holder, but not in place of servers that need an upgrade', async () => {
  const served = await oldServers();
  const client = clientOf(served);
  const store = memoryStore();
  await served.run(client.borrow('compare', { store, for: 3_600_000 }));
  const checkout = () => served.run(client.checkout('compare', { ...holder, orBorrowed: store }));
  expect(await checkout().catch(errorCode)).toBe('UPGRADE_REQUIRED');
  for (const rank of [1, 2, 3]) served.kill(rank);
  await served.world.run({ forMs: 100 });
  expect((await checkout()).source.kind).toBe('borrow');
});

test('a trial ignores the holder', { tags: 'slow' }, async () => {
  const { publicKey: vendorKey, privateKeyPem } = await ed25519Scheme.generate();
  const features = [{ name: 'compare', version: '12.0', count: 1, days: 30, sharedBy: ['user' as const] }];
  const terms = { vendor: 'acme', licensee: 'Ann', servers: [], features };
  const trial = await signLicense({ terms, id: 'T-1', issuedAt: '2026-01-01T00:00:00Z', privateKeyPem });
  const transports = [(await serveTriad()).network.transport('ws-17')];
  await using client = createNodeClient({ vendorKey, transports, trial, licenseStore: join(testDirectory(), 'store') });
  const grants = [await client.checkout('compare', holder), await client.checkout('compare', { user: 'cy' })];
  expect(grants.map(({ source }) => source.kind)).toEqual(['trial', 'trial']);
});

test('a call keeps its holder if the product reuses the options for its next call', async () => {
  const served = await oldServers();
  const client = createNodeClient({
    servers: served.addresses,
    transports: [served.network.transport('ws-17')],
    vendorKey: served.vendorKey,
    runtime: served.world.runtime('client'),
  });
  const options: { user?: string } = { user: 'bob' };
  const calls = [
    client.checkout('compare', options),
    client.checkoutAll([{ feature: 'compare' }], options),
    client.withLicense('compare', () => {}, options),
    client.consume('compare', options),
  ].map((call) => call.catch(errorCode));
  delete options.user;
  expect(await served.run(Promise.all(calls))).toEqual(calls.map(() => 'UPGRADE_REQUIRED'));
});
