import { ed25519Scheme } from '@lic/core';
import { expect, it } from 'vitest';
import type { Order } from '../input/order.ts';
import { Activations } from '../sales/activations.ts';
import { Sales } from '../sales/sales.ts';
import type { CallName } from '../staff/calls.ts';
import { keyPairOf, licensesIn, machine, refusal, vendorKey } from '../testing/sample-office.ts';
import { send, staffOffice } from '../testing/staff-office.ts';
import { serverCalls, withProof } from './messages.ts';

const single = [1];
const triad = [1, 2, 3];
const withVendor = { message: expect.stringContaining('The request was sent') };
const address = (n: number): string => `tls://lic${n}.example.com:7411`;
const identityOf = (n: number) => keyPairOf(`machine ${n}`);

/** A paid period of a product with 14 days of grace. */
const period = (from: string, until: string): Partial<Order> => ({
  reference: `invoice-${from}`,
  period: { type: 'paid', products: { graceful: 5 }, from, until },
});

/** A served office. The subscription `old` has these servers, is paid until 10 February, and has grace until 24 February. */
async function subscribed(list: readonly number[]) {
  const office = await staffOffice();
  const { sample } = office;
  await office.add('admin', 'admin');
  await office.start();
  const post = async (path: string, body: object) => (await send(office.service?.handle, { target: path }, body)).body;
  const subscribe = async (customer: string, until: string): Promise<string> =>
    (await new Sales(sample.office).sell({ customer, ...period(sample.today, until) })).key;
  const registration = async (key: string, n: number, servers = list) => {
    const own = { rank: servers.indexOf(n) + 1, hostId: `host:m${String(n).repeat(16)}`, run: '0'.repeat(16) };
    return withProof('register', { licSetup: 1, key, servers: servers.map(address), ...own }, await identityOf(n));
  };
  const register = async (key: string, n: number, servers = list) =>
    post(serverCalls.register.path, await registration(key, n, servers));
  /** Each machine registers once. Returns the last answer. */
  const registerAll = async (key: string) => {
    const answers = [];
    for (const n of list) answers.push(await register(key, n));
    return answers.at(-1);
  };
  const oldKey = await subscribe('old', '2026-02-10');
  await registerAll(oldKey);
  return {
    ...office,
    oldKey,
    stop: () => office.service?.close(),
    post,
    registration,
    register,
    registerAll,
    comeBack(today: string, customer = 'new'): Promise<string> {
      sample.today = today;
      return subscribe(customer, '2026-03-31');
    },
    async pull(customer: string) {
      const fields = { vendor: 'vendor', customer, atMs: sample.nowMs };
      return post(serverCalls.pull.path, await withProof('pull', fields, await identityOf(1)));
    },
    listed: async () => (await office.local('waiting', {})).serverRequests,
    async decide(call: CallName) {
      const [request] = (await office.local('waiting', {})).serverRequests;
      return (await office.ask('admin', call, { customer: 'new', reference: request?.reference })).body;
    },
  };
}

it.each([[single], [triad]])(
  'gives the servers %j a new sale without a clerk after the last day of grace',
  async (list) => {
    await using office = await subscribed(list);
    const key = await office.comeBack('2026-02-25');
    const { issued } = await office.registerAll(key);
    expect(issued.customer).toBe('new');
    expect(licensesIn({ text: issued.license })[0]?.servers).toHaveLength(list.length);
    expect(await office.listed()).toEqual([]);
    expect(await office.pull('new')).toEqual({ license: issued.license });
    expect((await office.pull('old')).error.code).toBe('SALE_ENDED');
  },
);

it.each([[single], [triad]])('leaves one request for the servers %j on the last day of grace', async (list) => {
  await using office = await subscribed(list);
  const key = await office.comeBack('2026-02-24');
  const answer = await office.registerAll(key);
  expect(answer).toEqual(withVendor);
  expect(answer.message).not.toMatch(/\bold\b/);
  const [request, ...more] = await office.listed();
  expect(more).toEqual([]);
  expect(request).toMatchObject({ customer: 'new', servers: { length: list.length } });
  expect(request?.reasons.join()).toContain('A file issued to old remains valid until 2026-02-24');
  expect((await office.pull('new')).error.code).toBe('NEEDS_CLERK');

  expect(await office.decide('acceptServers')).toHaveProperty('file');
  for (const n of list)
    expect((await office.register(key, n)).issued).toMatchObject({ customer: 'new', isFirst: false });
  expect(await office.listed()).toEqual([]);
  expect(await office.pull('old')).toHaveProperty('license');
});

it('tells each machine once that a clerk has declined, and takes a repeated request', async () => {
  await using office = await subscribed(triad);
  const key = await office.comeBack('2026-02-01');
  await office.registerAll(key);
  await office.decide('declineServers');
  for (const n of triad) {
    expect((await office.register(key, n)).error).toMatchObject(refusal('NEEDS_CLERK', 'declined'));
    expect(await office.listed()).toEqual([]);
  }
  expect(await office.register(key, 2)).toEqual(withVendor);
  expect(await office.listed()).toHaveLength(1);
});

it('ends a request automatically once the old files have expired', async () => {
  await using office = await subscribed(single);
  const key = await office.comeBack('2026-02-24');
  expect(await office.register(key, 1)).toEqual(withVendor);
  office.sample.today = '2026-02-25';
  expect(await office.register(key, 1)).toHaveProperty('issued');
  expect(await office.listed()).toEqual([]);
});

type Subscribed = Awaited<ReturnType<typeof subscribed>>;
const change = ({ sample }: Subscribed, order: Partial<Order>) =>
  sample.issue({ customer: 'old', ...order }, { confirmed: true });

it.each<[string, (office: Subscribed) => Promise<unknown>]>([
  [
    'a cancellation, which has not recalled a longer file',
    async (office) => {
      await change(office, period('2026-02-11', '2026-12-31'));
      await change(office, { cancel: true });
    },
  ],
  ['permanent seats', (office) => change(office, { add: { compare: 1 }, for: 'permanent' })],
  ['a license that was signed outside the office', (office) => change(office, { supersedes: ['by-hand-1'] })],
  ['the replacement of this machine', async (office) => change(office, { rehost: await machine(4) })],
  [
    'the revocation of its identity key',
    async ({ sample }) =>
      sample.office.revoke({ customer: 'old', serverKeys: [(await identityOf(1)).publicKey] }, { confirmed: true }),
  ],
  ['a restore, which may have lost a renewal', (office) => office.start({ isRestored: true })],
])('leaves a request after %s', async (_name, prepare) => {
  await using office = await subscribed(single);
  await prepare(office);
  expect(await office.register(await office.comeBack('2026-03-01'), 1)).toEqual(withVendor);
  expect(await office.listed()).toHaveLength(1);
});

it('takes no returning server without a proof of its identity', async () => {
  await using office = await subscribed(single);
  const key = await office.comeBack('2026-03-01');
  const { publicKey } = await identityOf(1);
  const forged = { ...(await office.registration(key, 2, [2])), identity: publicKey };
  expect((await office.post(serverCalls.register.path, forged)).error.code).toBe('REQUEST_INVALID');
  const servers = [{ address: address(1), key: publicKey, hostId: `host:m${'1'.repeat(16)}` }];
  await office.stop();
  await using activations = await Activations.open(office.sample.office, { signers: [vendorKey.privateKeyPem] });
  await expect(activations.issueToServers(key, { requests: [{ licRequest: 1, servers }] })).rejects.toMatchObject({
    code: 'NEEDS_CLERK',
  });
});

it('gives a machine only one of two new sales that it asks for simultaneously', async () => {
  await using office = await subscribed(single);
  const keys = [await office.comeBack('2026-03-01'), await office.comeBack('2026-03-01', 'other')];
  const answers = await Promise.all(keys.map((key) => office.register(key, 1)));
  expect(answers.filter(({ issued }) => issued !== undefined)).toHaveLength(1);
  expect(await office.listed()).toHaveLength(1);
});

it('keeps the file of a late payment for the old sale from a server that has a new one', async () => {
  await using office = await subscribed(single);
  await office.register(await office.comeBack('2026-03-01'), 1);
  office.sample.today = '2026-03-02';
  await change(office, period('2026-02-11', '2026-04-10'));
  const refused = { error: refusal('NEEDS_CLERK', 'a different key') };
  expect(await office.pull('old')).toMatchObject(refused);
  expect(await office.register(office.oldKey, 1)).toMatchObject(refused);
  expect(await office.pull('new')).toHaveProperty('license');
  office.sample.today = '2026-04-15';
  expect(await office.pull('old')).toHaveProperty('license');
});

it('goes on with both sales that a clerk has allowed, also after a late payment', async () => {
  await using office = await subscribed(single);
  await office.register(await office.comeBack('2026-02-01'), 1);
  await office.decide('acceptServers');
  office.sample.today = '2026-03-02';
  await change(office, period('2026-02-11', '2026-04-10'));
  for (const customer of ['old', 'new']) expect(await office.pull(customer)).toHaveProperty('license');
});

it('signs with the vendor key that the returning server trusts', async () => {
  await using office = await subscribed(single);
  await office.start({ signers: [(await ed25519Scheme.generate()).privateKeyPem, vendorKey.privateKeyPem] });
  const { issued } = await office.register(await office.comeBack('2026-03-01'), 1);
  expect(issued.vendorKey).toBe(vendorKey.publicKey);
});
