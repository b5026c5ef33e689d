import { stat } from 'node:fs/promises';
import { addLicenses, ed25519Scheme, type License, licenseHash, verifyLicenses } from '@lic/core';
import { encodeBase64url, formatStatement, statementSignedBytes } from '@lic/core/internal';
import { expect, it } from 'vitest';
import { dateOf, dayOf } from '../input/calendar.ts';
import { Sales } from '../sales/sales.ts';
import { keyPairOf, licensesIn, refusal, vendorKey } from '../testing/sample-office.ts';
import { send, staffOffice } from '../testing/staff-office.ts';
import { serverCalls, withProof } from './messages.ts';
import { replacedShownDays } from './replaced-servers.ts';

const identities = await Promise.all(Array.from({ length: 10 }, (_, n) => keyPairOf(`machine ${n}`)));
const keyOf = (n: number): string => identities[n]!.publicKey;
const address = (n: number): string => `tls://lic${n}.example.com:7411`;
const hostId = (n: number): string => `host:m${String(n).repeat(16)}`;
const requestOf = (n: number) => ({
  licRequest: 1 as const,
  servers: [{ address: address(n), key: keyOf(n), hostId: hostId(n) }],
});
const numbersOf = (servers: readonly { key: string }[]): number[] =>
  servers.map(({ key }) => identities.findIndex(({ publicKey }) => publicKey === key));
const serversIn = (text: string): number[] => numbersOf(licensesIn({ text })[0]!.servers);
const seatsIn = (licenses: readonly License[]): number =>
  licenses
    .flatMap(({ features }) => features)
    .reduce((sum, { name, count }) => sum + (name === 'compare' ? Number(count) : 0), 0);

/** A served office whose customer has these servers. */
async function licensed(...first: number[]) {
  const office = await staffOffice();
  const { sample } = office;
  const { key } = await new Sales(sample.office).sell({ customer: 'acme', products: { studio: 5 }, for: '1y' });
  await office.add('admin', 'admin');
  await office.start();
  const post = async (path: string, body: object) => (await send(office.service?.handle, { target: path }, body)).body;
  /** Machine `n` asks, with the address `at`. */
  const ask = async (n: number, list: number[], options: { at?: number; silentRanks?: number[] } = {}) => {
    const { at = n, silentRanks } = options;
    const call = first.includes(n) ? 'register' : 'replace';
    const own = { rank: list.indexOf(at) + 1, hostId: hostId(n), run: '0'.repeat(16), silentRanks };
    const body = await withProof(call, { licSetup: 1, key, servers: list.map(address), ...own }, identities[n]!);
    return post(serverCalls[call].path, body);
  };
  for (const n of first) await ask(n, first);
  const listed = async () => (await office.local('waiting', {})).serverRequests;
  return {
    ...office,
    ask,
    listed,
    sale: () => post(serverCalls.sale.path, { key }),
    async accept() {
      const [request] = await listed();
      return (await office.ask('admin', 'acceptServers', { customer: 'acme', reference: request?.reference })).body;
    },
    async pull(n: number, inForce?: number[], joining?: number) {
      const keys = { inForce: inForce?.map(keyOf), joining: joining === undefined ? undefined : keyOf(joining) };
      const fields = { vendor: 'vendor', customer: 'acme', atMs: sample.nowMs, ...keys };
      return post(serverCalls.pull.path, await withProof('pull', fields, identities[n]!));
    },
  };
}

it('lists two machines as one request, and issues a file for each in one decision', async () => {
  await using office = await licensed(1, 2, 3);
  expect((await office.ask(4, [1, 4, 5])).awaited).toEqual([address(5)]);
  expect(await office.listed()).toMatchObject([{ servers: { length: 1 }, missing: [address(5)] }]);
  await office.ask(5, [1, 4, 5]);
  const [request, ...more] = await office.listed();
  expect([more, request?.missing]).toEqual([[], undefined]);
  expect(request?.reasons.join()).toContain('can form a second triad');

  const { files } = await office.accept();
  const texts = await Promise.all(files.map((file: string) => office.sample.office.store.readFile(file)));
  expect(texts.map(serversIn).map(String)).toEqual(['1,4,3', '1,4,5']);
  expect(await office.listed()).toEqual([]);
  const { history, awaited } = await office.ask(4, [1, 4, 5]);
  expect([history.map(numbersOf).map(String), awaited]).toEqual([['1,2,3', '1,4,3', '1,4,5'], []]);
  expect((await office.sale()).identities).toEqual([1, 4, 5].map(keyOf));
  expect(await office.pull(1, [1, 2, 3])).toEqual({ license: texts[1], next: texts[0] });
  expect(await office.pull(1, [1, 4, 3])).toEqual({ license: texts[1], next: texts[1] });
  expect(await office.pull(1, [1, 4, 5])).toEqual({ license: texts[1] });
});

it('records neither file if the second one fails', async () => {
  await using office = await licensed(1, 2, 3);
  const rehost = (n: number, replaces: string) => ({ customer: 'acme', rehost: requestOf(n), replaces });
  const options = { confirmed: true, followedBy: [rehost(5, 'nobody')] };
  await expect(office.sample.issue(rehost(4, 'primary'), options)).rejects.toMatchObject({ code: 'ORDER_INVALID' });
  expect(serversIn((await office.pull(1)).license)).toEqual([1, 2, 3]);
});

it('replaces a dead server before one that still answers', async () => {
  await using office = await licensed(1, 2, 3);
  await office.ask(4, [1, 4, 5], { silentRanks: [3] });
  await office.ask(5, [1, 4, 5], { silentRanks: [] });
  await office.accept();
  expect(serversIn((await office.pull(1, [1, 2, 3])).next)).toEqual([1, 2, 5]);
});

it('gives a wholly new triad at the old addresses one file, and tells the old one', async () => {
  await using office = await licensed(1, 2, 3);
  await office.ask(4, [1, 2, 3], { at: 1, silentRanks: [2, 3] });
  expect((await office.listed())[0]?.missing).toEqual([address(2), address(3)]);
  await office.ask(6, [1, 2, 3], { at: 3, silentRanks: [1, 2] });
  await office.ask(5, [1, 2, 3], { at: 2, silentRanks: [1, 3] });
  expect((await office.listed())[0]?.reasons.join()).toMatch(/acme-0002.lic remains valid until 2027-01-10/);
  expect(await office.accept()).toEqual({ file: expect.stringContaining('acme-0003') });

  const { license, next, replaced } = await office.pull(1, [1, 2, 3]);
  expect([serversIn(license), next]).toEqual([[1, 2, 3], undefined]);
  expect([replaced.isSecondPool, numbersOf(replaced.servers)]).toEqual([true, [4, 5, 6]]);
  expect((await office.pull(1)).error.code).toBe('NEEDS_CLERK');
  expect((await office.pull(7, [1, 2, 7])).error.code).toBe('NEEDS_CLERK');
});

it('leads a living triad to three new servers that were accepted one by one, without renewals for the old', async () => {
  await using office = await licensed(1, 2, 3);
  await office.ask(4, [4, 5, 6]);
  await office.accept();
  expect((await office.ask(4, [4, 5, 6])).awaited).toEqual([address(5), address(6)]);
  for (const n of [5, 6]) await office.ask(n, [4, 5, 6]);
  expect((await office.listed())[0]?.reasons.join()).toContain("The old triad's license file");
  await office.accept();
  await office.sample.issue({ add: { studio: 2 } }, { confirmed: true });

  const ofOld = await office.pull(3, [4, 2, 3]);
  expect([serversIn(ofOld.next), seatsIn(licensesIn({ text: ofOld.next }))]).toEqual([[4, 5, 3], 5]);
  expect([serversIn(ofOld.license), ofOld.replaced.isSecondPool]).toEqual([[4, 5, 3], false]);
  const ofNew = await office.pull(4, [4, 2, 3]);
  expect([serversIn(ofNew.next), seatsIn(licensesIn({ text: ofNew.next }))]).toEqual([[4, 5, 3], 5]);
  expect(seatsIn(licensesIn({ text: (await office.pull(4, [4, 5, 3])).next }))).toBe(7);
});

it('gives a replaced key no later seats, whoever asks, and whatever keys it says are active', async () => {
  await using office = await licensed(1, 2, 3);
  // Each key is replaced after another purchase, so its last file has this many seats.
  const lastSeats = new Map([1, 2, 3].map((n) => [n, 4 + n]));
  for (const [n, list] of [
    [4, [4, 2, 3]],
    [5, [4, 5, 3]],
    [6, [4, 5, 6]],
  ] as const) {
    await office.ask(n, [...list]);
    await office.accept();
    await office.sample.issue({ add: { studio: 1 } }, { confirmed: true });
  }
  const mixes = [1, 4].flatMap((a) => [2, 5].flatMap((b) => [3, 6].map((c) => [a, b, c])));
  for (const inForce of mixes)
    for (const requester of inForce)
      for (const joining of [4, 5, 6].filter((n) => !inForce.includes(n))) {
        const { next } = await office.pull(requester, inForce, joining);
        const allowed = Math.min(...serversIn(next).map((n) => lastSeats.get(n) ?? 8));
        expect(seatsIn(licensesIn({ text: next })), `${requester} of ${inForce} for ${joining}`).toBe(allowed);
      }
});

it('leads past a machine that has never joined, in the order that the triad asks for', async () => {
  await using office = await licensed(1, 2, 3);
  let inForce = licensesIn({ text: (await office.pull(1)).license });
  for (const [n, list] of [
    [4, [1, 4, 3]],
    [5, [1, 4, 5]],
    [6, [1, 6, 5]],
  ] as const) {
    await office.ask(n, [...list]);
    expect(await office.accept()).toHaveProperty('file');
  }
  // The command of the machine that was passed over must not ask for its rank again.
  expect((await office.ask(4, [1, 4, 3])).error).toMatchObject(refusal('REGISTRATION_REPLACED', 'the same server'));
  expect(serversIn((await office.pull(1, [1, 2, 3])).next)).toEqual([1, 6, 3]);

  const sets: string[] = [];
  for (const joining of [5, 6]) {
    const { next } = await office.pull(1, numbersOf(inForce[0]!.servers), joining);
    await verifyLicenses(next, vendorKey.publicKey);
    inForce = [...addLicenses(inForce, licensesIn({ text: next }), office.sample.nowMs).licenses];
    sets.push(`${inForce.map(({ servers }) => numbersOf(servers))} with ${seatsIn(inForce)}`);
  }
  expect(sets).toEqual(['1,2,5 with 5', '1,6,5 with 5']);
});

it('knows the licenses of a detour in a statement', async () => {
  await using office = await licensed(1, 2, 3);
  for (const n of [4, 5]) await office.ask(n, [1, 4, 5]);
  await office.accept();
  const detour = licensesIn({ text: (await office.pull(1, [1, 2, 3], 5)).next })[0]!;
  const codesFor = async (license: License): Promise<string[]> => {
    const at = new Date(office.sample.nowMs).toISOString();
    const position = (record: number) => ({ record, hash: 'a'.repeat(64) });
    const unsigned = {
      ...{ licStatement: 1 as const, month: at.slice(0, 7), from: at, to: at, signedAt: at, key: keyOf(1) },
      ...{ incomplete: [], incidents: [], seats: [], units: [], recoveries: 0, recoveryLog: [], instance: 'one' },
      ...{ after: position(1), head: position(2), licenses: [{ hash: licenseHash(license), ids: [license.id] }] },
    };
    const signature = await ed25519Scheme.sign(identities[1]!.privateKeyPem, statementSignedBytes(unsigned));
    const text = formatStatement({ ...unsigned, signature: encodeBase64url(signature) });
    return (await office.sample.office.checkStatement(text)).findings.map(({ code }) => code);
  };
  expect(await codesFor(detour)).toEqual([]);
  expect(await codesFor({ ...detour, licensee: 'Somebody else' })).toContain('UNKNOWN_LICENSE');
});

it('keeps the requests for other ranks when a clerk replaces a server by hand', async () => {
  await using office = await licensed(1, 2, 3);
  for (const n of [4, 5]) await office.ask(n, [1, 4, 5]);
  await office.sample.issue({ rehost: requestOf(7), replaces: 'secondary-1' }, { confirmed: true });
  expect(numbersOf((await office.listed())[0]!.servers)).toEqual([5]);
});

it('notes that the file of a moved single server still serves, and shows its pulls with one write a day', async () => {
  await using office = await licensed(1);
  const { plan } = await office.sample.issue({ rehost: requestOf(2) });
  expect(plan?.warnings).toEqual([]);
  expect(plan?.notes.join()).toContain('acme-0002.lic remains valid until 2027-01-10');
  const shown = async () => (await office.local('customer', { customer: 'acme' })).replacedServers;
  expect(await shown()).toBeUndefined();

  expect(await office.pull(1, [1])).toMatchObject({ replaced: { isSecondPool: true } });
  const path = office.sample.office.store.locate('.lic/replaced-servers/acme.json');
  const written = await stat(path);
  await office.pull(1, [1]);
  expect(await stat(path)).toMatchObject({ ino: written.ino, mtimeMs: written.mtimeMs });
  // A pull without `inForce` is refused, but is seen all the same.
  office.sample.today = '2026-01-13';
  await office.pull(1);
  expect(await shown()).toMatchObject([{ address: address(1), replacedOn: '2026-01-11', pulledOn: '2026-01-13' }]);
  office.sample.today = dateOf(dayOf('2026-01-13') + replacedShownDays + 1);
  expect(await shown()).toBeUndefined();
});

it('answers an order that has only requests', async () => {
  await using office = await licensed(1, 2, 3);
  const issue = (...list: number[]) => office.sample.issue({ requests: list.map(requestOf) }, { confirmed: true });
  await expect(issue(1, 2, 3)).rejects.toMatchObject(refusal('ORDER_INVALID', 'already lists these machines'));
  await expect(issue(1, 4, 5)).rejects.toMatchObject(refusal('ORDER_INVALID', 'one server at a time with --rehost'));
  const { text, plan } = await issue(4, 5, 6);
  expect([serversIn(text), plan?.after]).toEqual([[4, 5, 6], plan?.before]);
});
