import { join } from 'node:path';
import { it } from 'vitest';
import { needsChromium } from '../browser/chromium.ts';
import { Site } from './site.ts';

/** Writes the picture in the README, from the full site. Its 420 clients need CPUs that no other test uses. */
const isGenerating = process.env.LIC_GENERATE === '1';

it.skipIf(needsChromium !== '')(`the address that the demo prints opens its overview${needsChromium}`, async () => {
  await using site = await Site.demo(isGenerating ? 'full' : 'small');
  await using tab = await site.open(`${site.urlOf(1)}#token=${site.triad.token}`, {
    viewport: { width: 1280, height: 1104 },
  });
  await tab.card('Tools').getByText('olga').waitFor();
  await tab.row('Features', 'merge').getByRole('img').waitFor();
  await tab.shows('Example Industries (demo)');
  await tab.page.goto(`${site.urlOf(1)}#/usage?feature=merge`);
  await tab.shows('in steps of');
  await tab.loaded();
  if (isGenerating)
    await tab.page.screenshot({ path: join(import.meta.dirname, '../../../../docs/guides/administrator/console.png') });
});
