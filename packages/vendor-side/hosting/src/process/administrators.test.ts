import { signLicense } from '@lic/core';
import { adminKeyOf } from '@lic/core/internal';
import { errorCode, LicError, silentLogger } from '@lic/interfaces';
import type { ApiBackend } from '@lic/protocol/api';
import { type HostingPullAnswer, type HostingPullBody, hostedIdentityOf } from '@lic/vendor/internal/hosting';
import { expect, it } from 'vitest';
import { holdMs, TestCustomer, vendor } from '../customer/customer.test.fixture.ts';
import { startCustomerServer } from '../customer/customer-server.ts';
import { delayedStorage } from '../storage/testing/delayed-storage.ts';
import { hostingLimits } from './hosting-limits.ts';
import { startHosting } from './start-hosting.ts';
import { accessIdOf, labelOf, secretOf } from './testing/hosting-world.ts';

const label = labelOf(1);
const secrets = { first: 'the-first-secret-of-the-administrator', second: 'the-second-secret-of-the-administrator' };
const keyOf = async (secret: string): Promise<string> => (await adminKeyOf(secret)).publicKey;
const untilAsleepMs = 4 * hostingLimits.restMs;

/** A process with a real server on virtual time. The office knows one customer. */
async function setUp() {
  const world = new TestCustomer();
  const { runtime } = world;
  const { publicKey: key } = await hostedIdentityOf(secretOf(1), label);
  const servers = [{ rank: 1, name: 'hosted', address: 'tls://seats.acme.example:443', key }];
  const license = await signLicense({
    id: 'L-1',
    issuedAt: new Date(runtime.now()).toISOString(),
    privateKeyPem: vendor.privateKeyPem,
    terms: { vendor: 'acme', licensee: 'Example', servers, features: [{ name: 'cad', version: '1', count: 1 }] },
  });
  const sale = { revision: 1, file: 1, accessIds: [accessIdOf(1)], hasEnded: false, license, isFirstStart: true };
  const answer: HostingPullAnswer = { ...sale, vendorKeys: [vendor.publicKey], adminKey: await keyOf(secrets.first) };
  const storage = delayedStorage(runtime, world.delay);
  const seen = { starts: 0, pulls: [] as HostingPullBody[] };
  const hosting = await world.until(
    startHosting({
      runtime,
      storage,
      logger: silentLogger,
      secret: secretOf(1),
      async sendPull(body) {
        seen.pulls.push(body);
        await world.delay.wait();
        if (body.label !== label) throw new LicError('NOT_FOUND', 'The office has no such customer.');
        if (body.refusedMove === answer.move?.id) answer.move = undefined;
        return { ...answer };
      },
      async startServer(options) {
        seen.starts++;
        world.server = await startCustomerServer(options);
        return world.server;
      },
    }),
  );
  let backend!: ApiBackend;
  hosting.serveConsoles((context) => {
    backend = context.backend;
    return () => {};
  });
  let visitors = 0;
  return {
    world,
    hosting,
    storage,
    seen,
    answer,
    /** Gives Bea the second secret, and this role. */
    async addBea(role: 'admin' | 'operator'): Promise<void> {
      const key = await keyOf(secrets.second);
      await world.until(world.server.administer({ verb: 'adminAdd', name: 'bea', key, role }));
    },
    /** The administrator's name, or the code of the refusal. */
    enter: (secret: string, at = label) =>
      world
        .until(backend.access(`10.0.0.${++visitors}`, secret, `${at}.seats.acme.example`))
        .then(({ caller }) => caller.name, errorCode),
    async replaceSecret(): Promise<void> {
      answer.revision++;
      answer.adminKey = await keyOf(secrets.second);
    },
  };
}

it('lets a stranger wake nothing, store nothing, and cause one pull in ten seconds', async () => {
  const { world, hosting, storage, seen, enter } = await setUp();
  for (const at of [label, label, labelOf(2), labelOf(2)]) expect(await enter('a-guess', at)).toBe('UNAUTHORIZED');
  expect(seen).toMatchObject({ starts: 0, pulls: [{ label, isSecretCheck: true }, { label: labelOf(2) }] });
  expect(await storage.labels()[Symbol.asyncIterator]().next()).toMatchObject({ done: true });
  expect((await world.until(hosting.health())).problems).toEqual([]);
  await world.pass(untilAsleepMs);
  expect(hosting.customersInMemory).toBe(0);
});

it('admits the administrator of a customer who was never served, and wakes for no replaced secret', {
  tags: 'slow',
}, async () => {
  const { world, seen, enter, replaceSecret } = await setUp();
  expect(await enter(secrets.first)).toBe('admin');
  await world.pass(hostingLimits.pullEveryMs);
  await replaceSecret();
  expect(await enter(secrets.first)).toBe('UNAUTHORIZED');
  expect(seen.starts).toBe(1);
  expect(await enter(secrets.second)).toBe('admin');
});

it('takes a new secret at its first use by a command, while the server is awake', async () => {
  const { world, enter, replaceSecret } = await setUp();
  await enter(secrets.first);
  const client = await world.connect();
  await world.pass(hostingLimits.pullGapMs);
  await replaceSecret();
  const ask = (token: string) => world.until(client.send({ t: 'admin', token, request: { verb: 'me' } }));
  expect(await ask(secrets.second)).toMatchObject({ result: { name: 'admin' } });
  expect(await ask(secrets.first)).toMatchObject({ code: 'UNAUTHORIZED' });
});

it('reports a change of admins within ten seconds', { tags: 'slow' }, async () => {
  const { world, seen, enter, addBea } = await setUp();
  await enter(secrets.first);
  await world.connect();
  await addBea('admin');
  await world.until(world.server.administer({ verb: 'adminRemove', name: 'admin' }));
  seen.pulls.length = 0;
  await world.pass(hostingLimits.pullGapMs);
  const admins = { officeKey: await keyOf(secrets.first), keys: [{ key: await keyOf(secrets.second) }] };
  expect(seen.pulls).toMatchObject([{ admins }]);
});

it('reports the keys that version 0.7.0 has stored only once a start has added their roles', {
  tags: 'slow',
}, async () => {
  const { world, storage, seen, enter, addBea } = await setUp();
  await enter(secrets.first);
  await addBea('operator');
  await world.pass(hostingLimits.pullEveryMs);
  await storage.customer(label).update('administrators', (bytes) => {
    const stored = JSON.parse(new TextDecoder().decode(bytes));
    return Buffer.from(JSON.stringify(stored, ['installed', 'key', 'index', 'replaced', 'keys']));
  });
  seen.pulls.length = 0;
  await enter(secrets.second);
  await world.pass(hostingLimits.pullGapMs);
  const first = { key: await keyOf(secrets.first), isFirst: true };
  expect(seen.pulls.map(({ admins }) => admins?.keys)).toEqual([undefined, [first]]);
});

it.each([
  { signer: 'first', role: 'admin', isClosed: false },
  { signer: 'second', role: 'operator', isClosed: false },
  { signer: 'second', role: 'admin', isClosed: true },
] as const)('closes for a move only if its signer is a present admin: %j', { tags: 'slow' }, async (row) => {
  const { world, seen, answer, enter, addBea } = await setUp();
  await enter(secrets.first);
  await world.connect();
  await addBea(row.role);
  if (row.role === 'admin') await world.until(world.server.administer({ verb: 'adminRemove', name: 'admin' }));
  answer.move = { id: 'move-1', isSigned: false };
  answer.moveSigners = [await keyOf(secrets[row.signer])];
  await world.pass(hostingLimits.pullEveryMs);
  expect(seen.pulls.some(({ closedFor }) => closedFor === 'move-1')).toBe(row.isClosed);
  expect(seen.pulls.some(({ refusedMove }) => refusedMove === 'move-1')).toBe(!row.isClosed);
  expect(await enter(secrets.second)).toBe(row.isClosed ? 'UNAUTHORIZED' : 'bea');
  expect(seen.starts).toBe(1);
});

it.each(['userAdd', 'userRequire'] as const)(
  'soon reports the ledger version that a move needs after %s',
  { tags: 'slow' },
  async (verb) => {
    const { world, seen, enter } = await setUp();
    await enter(secrets.first);
    await world.connect();
    expect(seen.pulls.at(-1)?.admins?.ledgerVersionMin).toBeUndefined();
    const users = [{ name: 'ann', key: await keyOf(secrets.second) }];
    await world.until(world.server.administer(verb === 'userAdd' ? { verb, users } : { verb, isRequired: true }));
    await world.pass(hostingLimits.pullGapMs);
    expect(seen.pulls.at(-1)?.admins?.ledgerVersionMin).toBe(13);
  },
);

it('soon reports whether personal keys are required', { tags: 'slow' }, async () => {
  const { world, seen, enter } = await setUp();
  await enter(secrets.first);
  await world.connect();
  await world.until(world.server.administer({ verb: 'userAdd', users: [{ name: 'ann', key: await keyOf('ann') }] }));
  await world.pass(hostingLimits.pullGapMs);
  for (const isRequired of [true, false]) {
    await world.until(world.server.administer({ verb: 'userRequire', isRequired }));
    await world.pass(hostingLimits.pullGapMs);
    expect(seen.pulls.at(-1)?.admins?.requiresKeys === true).toBe(isRequired);
  }
});

it('reports the valid personal keys with the closing of a server', { tags: 'slow' }, async () => {
  const { world, seen, answer, enter } = await setUp();
  await enter(secrets.first);
  await world.connect();
  const users = await Promise.all(['ann', 'bob'].map(async (name) => ({ name, key: await keyOf(name) })));
  const key = await keyOf('the new key of ann');
  await world.until(world.server.administer({ verb: 'userAdd', users }));
  await world.until(world.server.administer({ verb: 'userAdd', users: [{ name: 'ann', key }], replace: true }));
  await world.until(world.server.administer({ verb: 'userRemove', names: ['bob'] }));
  answer.revision++;
  answer.move = { id: 'move-1', isSigned: false };
  await world.pass(hostingLimits.pullEveryMs);
  expect(seen.pulls.find(({ closedFor }) => closedFor === 'move-1')?.validKeys).toEqual([key.slice(-12)]);
});

it('sends figures with the pulls of a server that is awake, and before a sleep only if they have changed', {
  tags: 'slow',
}, async () => {
  const { world, hosting, seen, enter } = await setUp();
  const sent = () => seen.pulls.splice(0).flatMap(({ figures }) => figures?.features ?? []);
  await enter(secrets.first);
  const ann = await world.connect('ann');
  await world.until(ann.request({ t: 'checkout', feature: 'cad', version: '1', count: 1 }));
  await world.pass(hostingLimits.pullGapMs);
  const bob = await world.connect('bob');
  await world.until(bob.request({ t: 'checkout', feature: 'cad', version: '1', count: 1 }));
  expect(sent()).toMatchObject([{ feature: 'cad', licensed: 1, inUse: 1, days: [{ peak: 1, denials: 0 }] }]);

  ann.close();
  bob.close();
  await world.pass(holdMs + untilAsleepMs);
  expect(sent()).toMatchObject([{ inUse: 0, days: [{ peak: 1, denials: 1 }] }]);
  expect(hosting.customersInMemory).toBe(0);

  await enter(secrets.first);
  await world.pass(hostingLimits.pullEveryMs);
  expect(seen.starts).toBe(2);
  expect(sent()).toEqual([]);
});
