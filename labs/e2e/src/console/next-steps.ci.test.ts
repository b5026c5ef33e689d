import { join } from 'node:path';
import { needsChromium } from '@lic/support/chromium';
import { runLic } from '@lic/support/run-lic';
import { serverNames } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { expect, it } from 'vitest';
import { textOf } from './console-tab.ts';
import { Site } from './site.ts';

it.skipIf(needsChromium !== '')(`lists the steps that keep each of two instances${needsChromium}`, async () => {
  await using site = await Site.start([{ name: 'cad', version: '2.0', count: 5 }], []);
  const { triad } = site;
  const token = await site.addAdministrator('olga', 'admin');
  await triad.agreed();
  for (const rank of [1, 2, 3]) await triad.stopServer(rank, 'SIGKILL');
  triad.startServer(3);
  const onThird = ['--servers', ...triad.addresses('ws', 3), '--vendor-key', triad.vendorKey];
  const recover = ['recover', '--yes', '--token-file', join(triad.dataOf(serverNames[2]), 'admin.token'), ...onThird];
  await until('the recovery', async () => (await runLic(recover)).code === 0);
  for (const rank of [1, 2]) triad.startServer(rank);
  await until('two instances', async () => (await runLic(['status', ...onThird])).stdout.includes('To keep the data'));

  await using tab = await site.open(site.urlOf(3));
  await tab.signIn(token);
  const steps = tab.page.getByRole('region', { name: 'Next steps' });
  await steps.getByText('To keep the data of primary and secondary-1:').waitFor();
  expect(await textOf(steps)).toMatch(/secondary-2:.*lic repair primary --join secondary-2.*--join primary/s);
  expect(await tab.flaws()).toEqual([]);
});
