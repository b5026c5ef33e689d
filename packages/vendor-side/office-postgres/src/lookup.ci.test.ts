import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { describePostgres } from '@lic/support/testing/describe-postgres';
import { until } from '@lic/support/waiting';
import { Activations, Office, Shop } from '@lic/vendor';
import { type CallInput, type CallName, carryOutImport, planImport, runCall } from '@lic/vendor/internal';
import { oldKeyOf, rowsOf, sellWithOldKey, vendorKey, vendorKeys } from '@lic/vendor/internal/testing/vitest';
import { expect, it } from 'vitest';
import { create, open } from './testing/sample-store.ts';

const callIn = <Name extends CallName>(office: Office, name: Name, input: CallInput<Name>) =>
  runCall(name, input, { office, clerk: { name: 'root', role: 'admin' }, order: (...args) => office.issue(...args) });

describePostgres('a search in PostgreSQL', (cluster) => {
  it("follows another process's sales, renewals and erasures", async () => {
    await using directory = await TemporaryDirectory.make();
    const [url, secret] = [await cluster().createDatabase(), directory.at('secret')];
    const [one, other] = [new Office(await create(url), { secret }), new Office(open(url), { secret })];
    const found = async (text: string) =>
      (await callIn(other, 'search', { text })).matches.map((match) => match.customer);
    const terms = { type: 'sale', reference: 'first', products: { studio: 1 }, for: '1y', machines: 1 } as const;
    const sell = (customer: string) => new Shop(one).post({ ...terms, customer, email: `${customer}@example.com` });
    const { key = '' } = await sell('a');
    expect([await found(key), await found('first')]).toEqual([['a'], ['a']]);
    // The addresses of these two share a document.
    await Promise.all([sell('c07'), sell('c40')]);
    await callIn(one, 'issue', { customer: 'a', renew: '1y', reference: 'PO-2' });
    await callIn(one, 'setEmail', { customer: 'a', email: null });
    await sell('a');
    expect([await found('po-2'), await found('@example')]).toEqual([['a'], ['c07', 'c40']]);
    await sellWithOldKey(one, { customer: 'moved', products: { studio: 1 }, for: '1y' }, 'K7QX-92MD');
    expect(await found('k7qx 92md')).toEqual(['moved']);
    expect(await callIn(other, 'waiting', {})).toMatchObject({ approvals: [], isRestorePending: false, damaged: [] });
  });

  it('finds each customer once, after two processes have imported one file at the same time', async () => {
    await using directory = await TemporaryDirectory.make();
    const url = await cluster().createDatabase();
    const secret = directory.at('secret');
    const offices = [new Office(await create(url), { secret }), new Office(open(url), { secret })] as const;
    const cells = ['a', 'b'].map((customer) => ({ customer, product: 'studio', email: `${customer}@example.com` }));
    const plan = await planImport(offices[0], rowsOf(...cells));
    const results = await Promise.all(offices.map((office) => carryOutImport(office, plan)));
    expect(results).toEqual(expect.arrayContaining([{ imported: 0 }, { imported: 2 }]));
    for (const text of [oldKeyOf('b'), 'b@example.com'])
      expect(await callIn(offices[1], 'search', { text })).toMatchObject({ matches: [{ customer: 'b' }] });
  });

  it('lists a place whose machines have refreshed at two services', async () => {
    await using directory = await TemporaryDirectory.make();
    const [url, secret] = [await cluster().createDatabase(), directory.at('secret')];
    const [one, other] = [new Office(await create(url), { secret }), new Office(open(url), { secret })];
    const [signers, hostId] = [[vendorKey.privateKeyPem], `host:m${'0'.repeat(16)}`];
    const services = [await Activations.open(one, { signers }), await Activations.open(other, { signers })] as const;
    const { key } = await services[0].sales.sell({ customer: 'a', products: { studio: 1 }, for: '1y', machines: 1 });
    const { vendor } = await one.catalog();
    const { token } = await services[0].activate({ licActivation: 1, vendor, key, name: 'vm', hostId, vendorKeys });
    await Promise.all(
      services.map((service, at) => service.refresh({ token, vendorKeys, hostId: `${hostId}.d${`${at}`.repeat(16)}` })),
    );
    await until('both reports', async () => (await callIn(other, 'waiting', {})).sharedPlacesCount === 1);
    expect(await services[1].find(key)).toMatchObject({ machines: [{ usedBy: 2 }] });
    for (const service of services) await service.close();
  });
});
