import { expect, it } from 'vitest';
import { type Cells, rowsOf } from '../testing/customer-rows.ts';
import { products, SampleOffice } from '../testing/sample-office.ts';
import { carryOutImport } from './carry-out-import.ts';
import { planImport } from './plan-import.ts';

/** The command that a second import advises, after the first has recorded two seats. */
async function advisedCommand(until: string | null, changed: Cells): Promise<string | undefined> {
  await using sample = await SampleOffice.make();
  await sample.sell(products);
  const { office } = sample;
  await carryOutImport(office, await planImport(office, rowsOf({ until })));
  const { warnings } = await planImport(office, rowsOf({ until, ...changed }));
  expect(warnings).toMatchObject([{ code: 'SALE_DIFFERS' }]);
  return warnings[0]?.message.split('run: ')[1];
}

it('advises a renewal if a rental ends later in the file', async () => {
  expect(await advisedCommand('2026-06-30', { until: '2027-06-30' })).toBe('lic issue acme --renew 2027-06-30');
});

it('advises an add-on if a permanent license has more seats in the file', async () => {
  expect(await advisedCommand(null, { seats: 3 })).toBe('lic issue acme --machines 3');
});

it('advises no command if a rental is permanent in the file, since a renewal needs a date', async () => {
  expect(await advisedCommand('2026-06-30', { until: null })).toBeUndefined();
});
