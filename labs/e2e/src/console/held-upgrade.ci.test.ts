import { ledgerVersions, oldestReleaseFor } from '@lic/core/internal/ledger';
import { needsChromium } from '@lic/support/chromium';
import { expect, it } from 'vitest';
import { Site } from './site.ts';

it.skipIf(needsChromium !== '')(`says who holds the upgrade, and how far a rollback goes${needsChromium}`, async () => {
  await using site = await Site.start([{ name: 'cad', version: '2.0', count: 5 }], ['holdUpgrade=true']);
  await site.triad.healthyLeader();
  await using tab = await site.open(site.urlOf(1));
  await tab.signIn(await site.addAdministrator('olga', 'admin'));
  await tab.page.getByRole('link', { name: 'Servers', exact: true }).click();
  // A new triad starts at the newest ledger version despite the hold.
  const text = `The upgrade is held by primary, secondary-1, secondary-2. The oldest release to roll back to is ${oldestReleaseFor(ledgerVersions.current)}.`;
  await tab.page.getByText(text).waitFor();
  expect(await tab.flaws()).toEqual([]);
});
