import { readdir, readFile, writeFile } from 'node:fs/promises';
import fc from 'fast-check';
import { expect, it, vi } from 'vitest';
import type { Order } from '../input/order.ts';
import { Activations } from '../sales/activations.ts';
import { folders } from '../store/documents.ts';
import { keyPairOf, licensesIn, machine, refusal, SampleOffice, vendorKey } from '../testing/sample-office.ts';
import { type ServerBody, serverCalls, withProof } from './messages.ts';
import { type Registration, registrationsMax, withRegistration } from './registrations.ts';
import { pullAgeMsMax, ServerRequestHandler } from './server-request-handler.ts';

const identities = await Promise.all(Array.from({ length: 6 }, (_, n) => keyPairOf(`server ${n}`)));
const triad = [1, 2, 3].map((rank) => `tls://lic${rank}.example.com:7411`);
const signers = [vendorKey.privateKeyPem];

/** An office that has sold a key for servers. Machine `n` has the rank `n + 1`, unless its fields say otherwise. */
async function sold(order: Partial<Order> = {}) {
  const sample = await SampleOffice.make();
  let activations = await Activations.open(sample.office, { signers });
  const { sales } = activations;
  const { key } = await sales.sell({ customer: 'acme', products: { studio: 5 }, for: '1y', ...order });
  let runs = 0;
  const office = {
    sample,
    sales,
    key,
    desk: new ServerRequestHandler(activations),
    body(n: number, fields: Partial<ServerBody<'register'>> = {}) {
      const [run, hostId] = [String(runs++).padStart(16, '0'), `host:m${String(n).repeat(16)}`];
      const all = { licSetup: 1, key, servers: triad, rank: n + 1, hostId, run, ...fields } as const;
      return withProof('register', all, identities[n]!);
    },
    register: async (n: number, fields = {}) => office.desk.register(await office.body(n, fields)),
    async pull(n: number, fields = {}) {
      const all = { vendor: 'vendor', customer: 'acme', atMs: sample.nowMs, ...fields };
      return office.desk.pull(await withProof('pull', all, identities[n]!));
    },
    async restart(isRestored = false) {
      await activations.close();
      activations = await Activations.open(sample.office, { signers, isRestored });
      office.desk = new ServerRequestHandler(activations);
    },
    async [Symbol.asyncDispose]() {
      await activations.close();
      await sample[Symbol.asyncDispose]();
    },
  };
  return office;
}

it('issues one license at the last registration, with the ranks of the list', async () => {
  await using office = await sold();
  expect((await office.register(2)).message).toContain('Waiting for lic1.example.com:7411, lic2.example.com:7411.');
  await office.register(1, { servers: triad.toReversed() });
  expect((await office.register(0)).message).toContain('another list: --servers lic3.example.com:7411,');
  await office.restart();
  const { issued } = await office.register(1);
  expect(issued).toMatchObject({ isFirst: true, vendorKey: vendorKey.publicKey });
  expect(licensesIn({ text: issued?.license ?? '' })[0]?.servers).toMatchObject(
    triad.map((address, n) => ({ rank: n + 1, address, key: identities[n]?.publicKey })),
  );
  await expect(office.register(3, { rank: 1 })).rejects.toMatchObject(refusal('NEEDS_CLERK', 'contact the vendor'));
  await office.sample.issue({ renew: '1y' });
  expect((await office.register(0)).issued?.isFirst).toBe(false);
});

it('tells a machine that asks during the issue that the license is the first', async () => {
  await using office = await sold();
  for (const n of [0, 1]) await office.register(n);
  const { store } = office.sample.office;
  const write = store.write.bind(store);
  let resume = (): void => {};
  // The issue pauses when its file is in the journal, and the mark is not yet written.
  const paused = new Promise<void>((onPaused) => {
    vi.spyOn(store, 'write').mockImplementation(async (document, contents) => {
      if (document.startsWith(folders.firstFiles))
        await new Promise<void>((resolve) => {
          resume = resolve;
          onPaused();
        });
      return write(document, contents);
    });
  });
  const last = office.register(2);
  await paused;
  // A command that starts now can't tell that nobody has the file yet, so it keeps the wait.
  expect(await office.desk.sale({ key: office.key })).toMatchObject({ isIssued: true, servers: triad });
  const exclusively = store.exclusively.bind(store);
  vi.spyOn(store, 'exclusively').mockImplementation((...args) => {
    resume();
    return exclusively(...args);
  });
  const waiting = await office.register(0).finally(resume);
  expect([waiting.issued?.isFirst, (await last).issued?.isFirst]).toEqual([true, true]);
});

it('never gives two pools, whoever registers at the same time', { timeout: 600_000 }, async () => {
  const lists = [triad, triad, triad.map((one) => one.replace('lic', 'other')), triad.slice(0, 1)];
  const step = fc.record({ n: fc.nat(5), servers: fc.constantFrom(...lists), at: fc.nat(2) });
  const history = fc.array(fc.array(step, { maxLength: 8 }), { maxLength: 3 });
  const property = fc.asyncProperty(history, async (bursts) => {
    await using office = await sold();
    const licenses = new Set<string>();
    for (const burst of [...bursts, [0, 1, 2].map((n) => ({ n, servers: triad, at: n }))]) {
      const attempts = burst.map(async ({ n, servers, at }) => {
        const { issued } = await office.register(n, { servers, rank: (at % servers.length) + 1 });
        if (issued === undefined) return;
        expect(issued.license).toContain(identities[n]?.publicKey);
        licenses.add(issued.license);
      });
      for (const one of await Promise.allSettled(attempts))
        if (one.status === 'rejected') expect(one.reason).toMatchObject(refusal('NEEDS_CLERK', 'other machines'));
      await office.restart();
    }
    expect(licenses.size).toBe(1);
  });
  await fc.assert(property, { numRuns: process.env.LIC_LONG === '1' ? 200 : 6 });
});

it('refuses a registration with any changed field, and a malformed one', async () => {
  await using office = await sold();
  const body = await office.body(0);
  const identity = identities[1]!.publicKey;
  for (const change of [{ rank: 2 }, { servers: triad.slice(0, 1) }, { hostId: undefined }, { identity }])
    await expect(office.desk.register({ ...body, ...change })).rejects.toThrow('not signed with its identity key');
  expect(serverCalls.register.body.parse(body)).toEqual(body);
  for (const change of [{ rank: 4 }, { servers: [] }, { servers: [triad[0], triad[0]] }, { servers: ['x', 7] }])
    expect(serverCalls.register.body.safeParse({ ...body, ...change }).success).toBe(false);
  await expect(office.register(0, { servers: triad.slice(1) })).rejects.toThrow('1 or 3 servers, not 2');
  const unbound = office.register(0, { servers: triad.slice(0, 1), hostId: undefined });
  await expect(unbound).rejects.toMatchObject(refusal('NEEDS_CLERK', 'host id'));
});

it('tells a clone, stores no key, and forgets registrations that are damaged or of a replaced key', async () => {
  await using office = await sold();
  const first = await office.body(0);
  await office.desk.register(first);
  await office.register(0, { rank: 2 });
  await expect(office.desk.register(first)).rejects.toMatchObject(refusal('REGISTRATION_REPLACED', 'a clone'));
  const directory = office.sample.directory.at('.lic/registrations');
  const file = `${directory}/${(await readdir(directory)).join()}`;
  expect(await readFile(file, 'utf8')).not.toContain(office.key);
  await writeFile(file, '[{');
  await office.desk.register(first);
  const key = await office.sales.key('acme', { replace: true });
  await expect(office.register(1)).rejects.toMatchObject({ code: 'LICENSE_KEY_UNKNOWN' });
  expect((await office.register(1, { key })).message).toContain('Waiting for lic1');
});

it('remembers a limited number of registrations', () => {
  let all: readonly Registration[] = [];
  for (let run = 0; run <= registrationsMax; run++)
    all = withRegistration(all, { run: String(run), servers: triad, rank: 1, identity: 'key' });
  expect(all).toHaveLength(registrationsMax);
});

it('refuses a key for desktops, and a sale that was cancelled', async () => {
  await using desktops = await sold({ machines: 2 });
  await expect(desktops.register(0)).rejects.toMatchObject({ code: 'LICENSE_KEY_WRONG_KIND' });
  await using office = await sold();
  await office.sample.issue({ cancel: true }, { confirmed: true });
  await expect(office.register(0)).rejects.toMatchObject({ code: 'SALE_ENDED' });
});

it('waits for a clerk after a restore, and then keeps the wait, since a license may be forgotten', async () => {
  await using office = await sold();
  office.sample.today = '2026-01-12';
  await office.restart(true);
  const alone = { servers: triad.slice(0, 1) };
  await expect(office.register(0, alone)).rejects.toMatchObject({ code: 'NEEDS_CLERK' });
  await office.sales.approve('acme');
  expect((await office.register(0, alone)).issued?.isFirst).toBe(false);
});

it('lets only the servers of the last file pull it', async () => {
  await using office = await sold();
  const refused = refusal('NEEDS_CLERK', 'does not list this server');
  await expect(office.pull(0)).rejects.toMatchObject(refused);
  for (const n of [0, 1, 2]) await office.register(n);
  const rehost = await machine(3);
  rehost.servers[0]!.key = identities[3]!.publicKey;
  const { text } = await office.sample.issue({ rehost }, { confirmed: true });
  for (const n of [0, 3]) expect(await office.pull(n)).toEqual({ license: text });
  expect((await office.register(3, { rank: 3 })).issued).toMatchObject({ license: text, isFirst: false });
  await expect(office.pull(2)).rejects.toMatchObject(refused);
  for (const fields of [{ customer: 'nobody' }, { vendor: 'globex' }])
    await expect(office.pull(0, fields)).rejects.toMatchObject(refused);
  await expect(office.pull(0, { atMs: office.sample.nowMs - pullAgeMsMax - 1 })).rejects.toThrow('clock');
});
