import { readFile, writeFile } from 'node:fs/promises';
import { errorCode } from '@lic/interfaces';
import { expect, it } from 'vitest';
import { salesOffice } from '../testing/sales-office.ts';

it('a machine that a restore has lost gets the last place of a sale that is reduced afterwards', async () => {
  await using shop = await salesOffice({ machines: 2 });
  const departed = await shop.activate('first');
  await shop.activate('second');
  const backup = await readFile(shop.sample.journalPath(), 'utf8');
  await shop.sales.release('acme', 'first');
  await shop.sales.release('acme', 'second');
  const newcomer = await shop.activate('third');

  await writeFile(shop.sample.journalPath(), backup);
  await shop.restart({ isRestored: true });
  await shop.order({ machines: 1 });

  await expect(shop.refresh(newcomer)).resolves.toHaveProperty('license');
  expect(await shop.refresh(departed).catch(errorCode)).toBe('MACHINE_RELEASED');
});
