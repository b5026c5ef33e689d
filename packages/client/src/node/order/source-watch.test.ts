import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ed25519Scheme, signLicense } from '@lic/core';
import { dayMs } from '@lic/runtime/internal/durations';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { HealthState } from '../../health.ts';
import { serveTriad } from '../../testing/served-triad.ts';
import { testDirectory } from '../../testing/test-directory.ts';
import { createClient } from '../sources/node-client.ts';

const local = await ed25519Scheme.generate();
const features = [{ name: 'compare', version: '12.0', count: 1, days: 30 }];
const terms = { vendor: 'acme', licensee: 'Ann', servers: [], features };
const license = await signLicense({
  terms,
  id: 'T-1',
  issuedAt: '2026-01-01T00:00:00Z',
  privateKeyPem: local.privateKeyPem,
});

async function service(optionsOf: (addresses: readonly string[], directory: string) => object) {
  const served = await serveTriad();
  served.triad.setLeader(1);
  const directory = testDirectory();
  const runtime = served.world.runtime('pod');
  const client = createClient({
    vendorKey: [served.vendorKey, local.publicKey],
    transports: [served.network.transport('pod')],
    licenseStore: join(testDirectory(), 'store'),
    runtime,
    ...optionsOf(served.addresses, directory),
  });
  onTestFinished(() => served.run(client.close()));
  /** The sources are read from a real disk, so each look lets some virtual time pass. */
  const reaches = (state: HealthState): Promise<void> =>
    expect
      .poll(() => served.world.run({ forMs: 1_000 }).then(() => client.health().state), {
        interval: 1,
        timeout: 10_000,
      })
      .toBe(state);
  const killAll = (): void => {
    for (const rank of [1, 2, 3]) served.kill(rank);
  };
  return { served, client, runtime, directory, reaches, killAll };
}

test('one call of health connects a client that has only servers', async () => {
  const { served, client } = await service((servers) => ({ servers }));
  expect(client.health().state).toBe('connecting');
  await served.world.run({ forMs: 1_000 });
  expect(client.health()).toEqual({ ready: true, state: 'available', server: 'primary' });
});

test('a trial that has not begun does not hide an outage, and a new license file ends it', {
  tags: 'slow',
}, async () => {
  const { client, directory, reaches, killAll } = await service((addresses, directory) => ({
    servers: [...addresses, join(directory, 'new.lic')],
    localLicenses: true,
    trial: license,
  }));
  await reaches('available');
  expect(client.health().server).toBe('primary');
  killAll();
  await reaches('unavailable');
  expect(client.health().error?.code).toBe('NO_SERVER');
  writeFileSync(join(directory, 'new.lic'), license);
  await reaches('available');
});

test('a local license is available until it expires, and reports a wait', { tags: 'slow' }, async () => {
  const { served, client, runtime, reaches } = await service(() => ({ trial: license }));
  await client.connect();
  expect(client.health()).toEqual({ ready: true, state: 'available' });
  const first = await client.checkout('compare');
  const onQueued = vi.fn();
  const waiting = client.checkout('compare', { wait: 10_000, onQueued });
  await vi.waitFor(() => expect(onQueued).toHaveBeenCalled(), { interval: 1, timeout: 10_000 });
  await first.checkin();
  await served.world.run({ forMs: 500 });
  const second = await waiting;
  expect([first.waitedMs, second.waitedMs]).toEqual([0, 500]);
  await second.checkin();
  runtime.stepWall(31 * dayMs);
  await reaches('unavailable');
  expect(client.health().error?.code).toBe('EXPIRED');
  await expect(client.connect()).rejects.toMatchObject({ code: 'EXPIRED' });
});
