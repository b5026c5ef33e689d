import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createClient } from '@lic/client';
import { raft } from '@lic/consensus';
import { ed25519Scheme, signLicense } from '@lic/core';
import { silentLogger } from '@lic/interfaces';
import { createServer } from '@lic/server-app';
import { createMemoryLogStore, MemoryDisk } from '@lic/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { unix } from './unix.ts';

it('carries a triad and its client, from one server in control to the next', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'lic-unix-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  const vendor = await ed25519Scheme.generate();
  const identities = await Promise.all([1, 2, 3].map(() => ed25519Scheme.generate()));
  const names = identities.map((_, at) => `server-${at + 1}`);
  const addresses = names.map((name) => `unix://${directory}/${name}.sock`);
  const license = await signLicense({
    id: 'ACME-1',
    issuedAt: '2026-11-24T00:00:00Z',
    privateKeyPem: vendor.privateKeyPem,
    terms: {
      vendor: 'acme',
      licensee: 'Example GmbH',
      // The license has network addresses. Each server's options name its socket on this machine.
      servers: identities.map(({ publicKey }, at) => ({
        rank: at + 1,
        name: `server-${at + 1}`,
        address: `tcp://lic${at + 1}.example.com:7411`,
        key: publicKey,
      })),
      features: [{ name: 'compare', version: '12.0', count: 5 }],
    },
  });
  const servers = identities.map((identity, at) =>
    createServer({
      logger: silentLogger,
      transports: [unix()],
      consensus: raft(),
      store: createMemoryLogStore(new MemoryDisk()),
      identity,
      vendorKey: vendor.publicKey,
      readLicense: () => Promise.resolve(license),
      listen: [addresses[at] ?? ''],
      servers: names.map((name, other) => ({ name, addresses: [addresses[other] ?? ''] })),
      isNew: true,
      // With long election timeouts a leader survives a busy machine. A handover does not wait for them.
      timing: { roundMs: 50, electionTimeoutMinMs: 5_000, electionTimeoutMaxMs: 6_000 },
    }),
  );
  onTestFinished(async () => void (await Promise.all(servers.map((server) => server.stop({ handover: false })))));
  await Promise.all(servers.map((server) => server.start()));

  await using client = createClient({
    servers: addresses,
    transports: [unix()],
    vendorKey: vendor.publicKey,
    identity: { user: 'ada', host: 'here' },
  });
  const grant = await client.checkout('compare', { count: 2 });
  const resumed = new Promise((resolve) => grant.on('resumed', resolve));
  const inControl = servers.findIndex((server) => server.inspect().state === 'in-control');
  await servers[inControl]?.stop();
  await resumed;
  expect(servers.filter((server) => server.inspect().state === 'in-control')).toHaveLength(1);
  await grant.checkin();
});
