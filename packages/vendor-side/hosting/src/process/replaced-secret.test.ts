import { ed25519Scheme, signLicense } from '@lic/core';
import { errorMessage } from '@lic/interfaces';
import { hostedIdentityOf } from '@lic/vendor/internal/hosting';
import { expect, it } from 'vitest';
import { exclusiveTenure } from '../storage/exclusive-tenure.ts';
import type { TenureHolder } from '../storage/hosting-storage.ts';
import { sharedLimits } from '../storage/shared/shared-limits.ts';
import { recordName } from './customer-pulls.ts';
import { encodeRecord } from './customer-record.ts';
import { hostingLimits } from './hosting-limits.ts';
import { accessIdOf, HostingWorld, helloOf, labelOf, secretOf } from './testing/hosting-world.ts';

const { privateKeyPem } = await ed25519Scheme.generate(new Uint8Array(32));

/** The file that names the server key of this generation. */
async function fileOf(generation: number): Promise<string> {
  const { publicKey: key } = await hostedIdentityOf(secretOf(generation), labelOf(1));
  const servers = [{ rank: 1, name: 'hosted', address: 'tls://seats.example.com:443', key }];
  const terms = { vendor: 'acme', licensee: 'Example', servers, features: [{ name: 'cad', version: '1', count: 1 }] };
  return signLicense({ id: `L-${generation}`, issuedAt: '2026-01-01T00:00:00Z', privateKeyPem, terms });
}

const oldFile = await fileOf(1);
const newFile = await fileOf(2);

/** A process with the second secret, and a customer who has slept since the first. */
async function afterReplacement(): Promise<HostingWorld> {
  const world = await HostingWorld.start();
  world.licenseOf = async (_body, file) => (file === 1 ? oldFile : newFile);
  await world.visit(1);
  world.change(1, { file: 2 });
  world.secret = secretOf(2);
  await world.restart();
  return world;
}

it('a new process waits for the superseding file, also if the pull is slow', async () => {
  const world = await afterReplacement();
  world.officeMs = 5 * hostingLimits.pullWaitMsMax;
  expect((await world.connect(1)).outcome).toBe('served');
  expect(world.servers.map(({ licenses }) => licenses)).toEqual([[oldFile], [newFile]]);
});

it.each(['down', 'silent'] as const)('starts no server while the office is %s, and one right after', async (state) => {
  const world = await afterReplacement();
  world.office = state;
  const refused = await world.connect(1);
  expect(refused.frames).toEqual([expect.stringContaining('is waiting for its license from the vendor')]);
  expect(world.starts).toBe(1);

  world.office = 'up';
  await world.pass(hostingLimits.pullGapMs);
  expect((await world.connect(1)).outcome).toBe('served');
  expect(world.server.licenses).toEqual([newFile]);
});

it("a new process pulls the superseding file for the vendor's request", async () => {
  const world = await afterReplacement();
  const request = world.hosting.administer(labelOf(1), { verb: 'policyShow' });
  expect(await world.finish(request.catch(errorMessage))).toBe('An echo server has no administration.');
  expect(world.server.licenses).toEqual([newFile]);
});

it('a new process refuses the old secret as a stranger', async () => {
  const world = await afterReplacement();
  const touched = [...world.touched];
  const thief = await world.dial(JSON.stringify(helloOf(accessIdOf(1))));
  await world.pass(100);
  expect(thief.outcome).toBe('ACCESS_REFUSED');
  expect(world.touched).toEqual(touched);
});

it('an old process leaves a customer alone whose new file is stored', async () => {
  const world = await afterReplacement();
  await world.visit(1);
  world.secret = secretOf(1);
  world.office = 'down';
  let takeovers = 0;
  const { storage } = world;
  world.storage = {
    ...storage,
    take(...args) {
      takeovers++;
      return storage.take(...args);
    },
  };
  await world.restart();
  expect((await world.connect(1)).outcome).toBe('NOT_READY');
  expect({ takeovers, starts: world.starts }).toEqual({ takeovers: 0, starts: 2 });

  world.secret = secretOf(2);
  await world.restart();
  expect((await world.connect(1)).outcome).toBe('served');
  expect(world.server.licenses).toEqual([newFile]);
});

it('an old process does not take a customer back from a new one on a shared storage', async () => {
  const world = await HostingWorld.start();
  world.licenseOf = async () => oldFile;
  const { storage } = world;
  const tenures: { hasEnded: boolean; readonly holder: TenureHolder }[] = [];
  world.storage = {
    ...storage,
    sharing: {
      processId: 'old',
      problems: [],
      isReady: true,
      isHealthy: true,
      now: () => world.runtime.now(),
      orphans: async () => [],
    },
    async take(label, holder) {
      await world.delay.wait('write');
      const tenure = { ...exclusiveTenure(storage, label), holder };
      tenures.push(tenure);
      return tenure;
    },
  };
  await world.restart();
  const caller = await world.connect(1);

  // The new process stores the superseding file, and takes the customer.
  world.office = 'down';
  const sale = { revision: 2, accessIds: [accessIdOf(1)], hasEnded: false, vendorKeys: [] };
  const record = encodeRecord({ sale: { ...sale, license: { file: 2, text: newFile } } });
  await world.finish(storage.customer(labelOf(1)).write(recordName, record));
  for (const tenure of tenures) {
    tenure.hasEnded = true;
    tenure.holder.onEnded();
  }
  await world.pass(1_000);
  expect(caller.isClosed).toBe(true);

  expect((await world.connect(1)).outcome).toBe('NOT_READY');
  expect(tenures).toHaveLength(1);
  expect(await world.finish(storage.customer(labelOf(1)).read(recordName))).toEqual(record);
});

it('an ended sale whose file names a replaced key stops being an orphan', async () => {
  const world = await afterReplacement();
  world.change(1, { file: 1, hasEnded: true });
  const { storage } = world;
  let isInUse = true;
  world.storage = {
    ...storage,
    sharing: {
      processId: 'new',
      problems: [],
      isReady: true,
      isHealthy: true,
      now: () => world.runtime.now(),
      orphans: async () => (isInUse ? [labelOf(1)] : []),
    },
    take: async (label) => ({
      ...exclusiveTenure(storage, label),
      async release(hasSessions) {
        await world.delay.wait('write');
        isInUse = hasSessions ?? isInUse;
      },
    }),
  };
  await world.restart();
  await world.pass(2 * sharedLimits.orphansEveryMs);
  expect({ isInUse, starts: world.starts }).toEqual({ isInUse: false, starts: 1 });
});
