import { expect, it } from 'vitest';
import { machine, machines, SampleOffice } from '../testing/sample-office.ts';
import { customersCsv } from './customer-list.ts';

it('lists who has what until when, and who needs a renewal', { tags: 'slow' }, async () => {
  await using sample = await SampleOffice.make();
  const single = async (customer: string, term: string, start?: string) =>
    sample.first({ graceful: 1 }, { customer, requests: [await machine(4)], for: term, start });
  await sample.first({ studio: 30, suite: 1 }, { licensee: '=SUM(1,2)' });
  await single('due', '1y');
  await single('ended', '1m');
  await single('forever', 'permanent');
  await single('grace', '2026-11-25');
  await single('later', '1y', '2027-01-01');
  sample.today = '2026-12-01';
  await sample.issue({ renew: '1y', products: { studio: 20 }, rehost: await machine(5, 'primary') });
  const rows = customersCsv(await sample.office.customers()).split('\r\n');
  expect(rows.map((row) => row.replace(/,licenses.*/, ''))).toEqual([
    'customer,licensee,state,until,products,rehosts,recoveries,file,keyId',
    `acme,"'=SUM(1,2)",active,2028-01-10,"studio=30 until 2027-01-10, then 20; suite=1",1,0`,
    'due,due,active,2027-01-10,graceful=1,0,0',
    'ended,ended,ended,2026-02-10,graceful=1,0,0',
    'forever,forever,active,,graceful=1,0,0',
    'grace,grace,grace,2026-11-25,graceful=1,0,0',
    'later,later,future,2027-12-31,graceful=1 from 2027-01-01,0,0',
    '',
  ]);
  const ending = async (endingDays: number) =>
    (await sample.office.customers({ endingDays })).map((one) => one.customer);
  expect([await ending(39), await ending(40)]).toEqual([['grace'], ['grace', 'due']]);
});

it('lists a replaced key once its borrowed seats are over, unless the server is back', async () => {
  await using sample = await SampleOffice.make();
  await sample.first({ studio: 5 });
  await sample.issue({ rehost: await machine(4, 'primary') });
  sample.today = '2026-02-16';
  expect(await sample.office.revoked()).toEqual({ licenses: [], serverKeys: [] });
  sample.today = '2026-02-17';
  expect(await sample.office.revoked()).toEqual({ licenses: [], serverKeys: [machines[0].servers[0]?.key] });
  await sample.issue({ rehost: machines[0], replaces: 'primary' }, { confirmed: true });
  expect((await sample.office.revoked()).serverKeys).toEqual([]);
});

it('revokes what a customer may still use only with confirmation', { tags: 'slow' }, async () => {
  await using sample = await SampleOffice.make();
  const { office } = sample;
  const serverKeys = machines[0].servers.map(({ key }) => key);
  await sample.first({ studio: 5 });
  await sample.issue({ renew: '1y', products: { studio: 2 } });
  for (const what of [{ licenses: ['acme-0001'] }, { licenses: ['acme-0002'] }, { serverKeys }])
    await expect(office.revoke({ customer: 'acme', ...what })).rejects.toMatchObject({ code: 'NOT_CONFIRMED' });
  await expect(office.revoke({ customer: 'acme', licenses: ['acme-9'] })).rejects.toThrow('no license "acme-9"');
  sample.today = '2027-01-11';
  await office.revoke({ customer: 'acme', licenses: ['acme-0001'] });
  await office.revoke({ customer: 'acme', licenses: ['acme-0002'], serverKeys }, { confirmed: true });
  expect(await office.revoked()).toEqual({ licenses: ['acme-0001', 'acme-0002', 'acme-0002.2'], serverKeys });
  expect(await office.customers()).toMatchObject([{ state: 'revoked' }]);
  await expect(sample.issue({ renew: '1y' })).rejects.toThrow('The server key for primary has been revoked');
  await sample.issue({ rehost: await machine(4, 'primary') });
  expect(await office.customers()).toMatchObject([{ state: 'active' }]);
});
