import { expect, it } from 'vitest';
import { machine, machines, refusal, SampleOffice } from '../testing/sample-office.ts';

const confirmed = { confirmed: true };

it('takes back an earlier order, keeps later ones, and frees its reference', { tags: 'slow' }, async () => {
  await using sample = await SampleOffice.make();
  await sample.first({ studio: 5, stock: 1 });
  const wrong = { add: { studio: 20, stock: 9 }, for: '3m', reference: 'PO-7' };
  await sample.issue(wrong);
  sample.load(await sample.issue({ add: { studio: 1 } }));
  await expect(sample.issue({ undo: 'PO-7' })).rejects.toMatchObject(refusal('NOT_CONFIRMED', "can't be recalled"));
  expect(sample.load(await sample.issue({ undo: 'PO-7' }, confirmed))).toEqual({
    compare: '6 seats until 2027-01-10',
    export: '100 units until 2027-01-10',
  });
  await expect(sample.issue({ undo: 'acme-0002' })).rejects.toThrow('has already');
  await expect(sample.issue(wrong)).rejects.toMatchObject(refusal('NOT_CONFIRMED', 'which was undone'));
  expect((await sample.issue({ ...wrong, add: { studio: 2 } })).plan).toBeDefined();
});

it('takes back a renewal and a rehost, but no order that a later one builds on', async () => {
  await using sample = await SampleOffice.make();
  await sample.first({ studio: 5 });
  await sample.issue({ add: { studio: 1 } });
  sample.load(await sample.issue({ renew: '10y', rehost: await machine(4, 'primary'), reference: 'PO-8' }));
  await expect(sample.issue({ undo: 'acme-0002' })).rejects.toThrow('A later order depends on acme-0002');
  const corrected = await sample.issue({ undo: 'PO-8', renew: '1y', reference: 'PO-8' }, confirmed);
  expect(sample.load(corrected)).toEqual({ compare: '6 seats until 2028-01-10' });
  expect(corrected.entry.servers[0]?.key).toBe(machines[0].servers[0]?.key);
});

it('reduces seats from a date on, also in periods that are renewed before and after', { tags: 'slow' }, async () => {
  await using sample = await SampleOffice.make();
  await sample.first({ studio: 5 });
  sample.load(await sample.issue({ renew: '1y', products: { studio: 8 } }));
  await sample.issue({ reduce: { studio: 2 }, start: '2026-07-01' }, confirmed);
  expect(sample.load(await sample.issue({ renew: '1y' }, confirmed))).toEqual({
    compare: '5 seats until 2026-06-30, then 3 until 2027-01-10, then 6 until 2029-01-10',
  });
  expect((await sample.office.customer('acme')).history[2]?.text).toBe(
    'reduce: -2 studio from 2026-07-01 until 2028-01-10',
  );
});
