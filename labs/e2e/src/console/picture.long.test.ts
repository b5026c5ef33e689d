import { join } from 'node:path';
import { needsChromium } from '@lic/support/chromium';
import { it } from 'vitest';
import { Site } from './site.ts';

/** Writes the picture in the README. The demo's curves look best in the afternoon. */
const isGenerating = process.env.LIC_GENERATE === '1';

it.skipIf(needsChromium !== '')(`the address that the demo prints opens its overview${needsChromium}`, async () => {
  await using site = await Site.demo();
  if (isGenerating && (await site.triad.healthyLeader()) !== 1) await site.admin({ verb: 'transfer', to: 'primary' });
  await using tab = await site.open(`${site.urlOf(1)}#token=${site.triad.token}`, {
    viewport: { width: 1280, height: 1032 },
  });
  await tab.card('Tools').getByText('olga').waitFor();
  await tab.row('Features', 'compare').getByRole('img').waitFor();
  await tab.shows('Example Industries (demo)');
  await tab.shows('Service is healthy');
  await tab.loaded();
  if (isGenerating)
    await tab.page.screenshot({ path: join(import.meta.dirname, '../../../../docs/run/seats/console.png') });
});
