import { ed25519Scheme } from '@lic/core';
import { expect, it, onTestFinished } from 'vitest';
import { compare, machine, products, refusal, SampleOffice } from '../testing/sample-office.ts';

/** Two copies of an office whose customer has 5 seats, and what it has ordered `beforeFork`. */
async function twoCopies(beforeFork?: (office: SampleOffice) => Promise<void>) {
  const copies = [await SampleOffice.make(), await SampleOffice.make()] as const;
  for (const copy of copies) onTestFinished(() => copy[Symbol.asyncDispose]());
  await copies[0].first({ studio: 5 });
  await beforeFork?.(copies[0]);
  await copies[1].pull(copies[0]);
  copies[1].today = '2026-01-12';
  return copies;
}

it.each([false, true])(
  'reports a fork wherever it is read, and issues all orders (made by 0.3.0: %s)',
  async (isOld) => {
    const [ann, ben] = await twoCopies();
    const addOn = { add: { studio: 2 }, reference: 'PO-1' };
    ben.load(await ann.issue(addOn));
    await ben.issue({ renew: '1y', reference: 'PO-2' });
    await ben.issue({ add: { stock: 1 } });
    await ben.pull(ann);
    if (isOld) await ben.dropNewerFields();
    const report = /PO-2, renew.*\+1 stock.*PO-1, add.*lic issue acme --merge/s;
    const { office } = ben;
    expect((await office.customers({ endingDays: 1 }))[0]?.fork).toMatch(report);
    await expect(office.lastFile('acme')).rejects.toThrow(report);
    await expect(office.revoke({ customer: 'acme', licenses: ['acme-0001'] })).rejects.toThrow(report);
    for (const order of [addOn, { renew: '1y' }])
      await expect(ben.issue(order, { confirmed: true })).rejects.toThrow(report);
    const merged = await ben.issue({ merge: true });
    expect(ben.load(merged)).toEqual({
      compare: '7 seats until 2027-01-10, then 5 until 2028-01-10',
      export: '100 units until 2028-01-10',
    });
    expect((await ben.issue(addOn)).text).toBe(merged.text);
    await expect(ben.issue({ undo: 'acme-0002' })).rejects.toThrow('Several orders have the name');
  },
);

it.each([
  ['older', '2026-01-13'],
  ['newer', '2026-01-11'],
])('repeats a warning about a later day that only the %s file of a fork had', async (_, otherDay) => {
  const [ann, ben] = await twoCopies();
  ann.today = otherDay;
  await ann.issue({ add: { stock: 1 } });
  await ben.sell({ ...products, compare: [{ ...compare, version: '13' }] });
  await ben.issue({ add: { compare: 1 }, for: '2y' }, { confirmed: true });
  await ben.pull(ann);
  ben.today = '2026-01-14';
  expect(await ben.concerns({ merge: true })).toContain('version 12.0 expires after 2027-01-10');
});

async function addSeatWithGrace(clerk: SampleOffice) {
  await clerk.sell({ ...products, compare: [{ ...compare, graceDays: 14 }] });
  await clerk.issue({ add: { compare: 1 } }, { confirmed: true });
}

it.each([
  ['older', '2026-01-13'],
  ['newer', '2026-01-11'],
])('repeats a warning about better terms that only the %s file of a fork grants', async (_, otherDay) => {
  const [ann, ben] = await twoCopies();
  ann.today = otherDay;
  await ann.issue({ add: { stock: 1 } });
  await addSeatWithGrace(ben);
  await ben.pull(ann);
  ben.today = '2026-01-14';
  expect(await ben.concerns({ merge: true })).toMatch(/^excess: .*graceDays/m);
});

it('does not repeat a warning about better terms that both files of a fork grant', async () => {
  const [ann, ben] = await twoCopies(addSeatWithGrace);
  await ann.issue({ add: { stock: 1 } });
  await ben.issue({ add: { stock: 2 } });
  await ben.pull(ann);
  expect(await ben.concerns({ merge: true })).toBe('');
});

it('finds an order that arrives after the merge, and two merges of one fork', async () => {
  const [ann, ben] = await twoCopies();
  await ann.issue({ add: { studio: 1 } });
  for (const studio of [2, 4]) await ben.issue({ add: { studio } });
  await ben.pull(ann);
  await ben.issue({ merge: true });
  await ann.issue({ add: { studio: 8 } });
  await ben.pull(ann);
  await ann.pull(ben);
  for (const clerk of [ann, ben]) ben.load(await clerk.issue({ merge: true }));
  await ben.pull(ann);
  expect(ben.load(await ben.issue({ merge: true }))).toEqual({ compare: '20 seats until 2027-01-10' });
});

it('counts one order in both copies once, and leaves out a second renewal only if that is confirmed', async () => {
  const [ann, ben] = await twoCopies();
  for (const clerk of [ann, ben]) await clerk.issue({ add: { studio: 1 }, reference: 'PO-1' });
  await ann.issue({ renew: '2y' });
  await ben.issue({ renew: '1y' });
  await ben.pull(ann);
  await expect(ben.issue({ merge: true })).rejects.toMatchObject(
    refusal('NOT_CONFIRMED', 'until 2029-01-10) is omitted'),
  );
  expect(ben.load(await ben.issue({ merge: true }, { confirmed: true }))).toEqual({
    compare: '6 seats until 2028-01-10',
  });
});

it("takes over the other copy's new server and vendor key", async () => {
  const [ann, ben] = await twoCopies();
  const { privateKeyPem: signer } = await ed25519Scheme.generate();
  const { entry } = await ann.issue({ rehost: await machine(4, 'primary'), rekey: true }, { signer });
  await ben.issue({ add: { studio: 1 } });
  await ann.pull(ben);
  ann.today = ben.today;
  await expect(ann.issue({ merge: true })).rejects.toThrow(`signed with vendor key ${entry.keyId}`);
  expect((await ann.issue({ merge: true }, { signer })).entry.servers).toEqual(entry.servers);
  expect(await ann.office.customers()).toMatchObject([{ state: 'active', rehosts: 1, products: [{ quantity: 6 }] }]);
});
