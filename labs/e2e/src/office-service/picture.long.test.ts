import { join } from 'node:path';
import { launchChromium, needsChromium } from '@lic/support/chromium';
import { LicProcess } from '@lic/support/lic-process';
import { expect, it } from 'vitest';
import { StaffTab } from './staff-tab.ts';

/** Writes the picture in the vendor's guide. */
const isGenerating = process.env.LIC_GENERATE === '1';

it.skipIf(needsChromium !== '')(`what the office's demo prints leads to a customer${needsChromium}`, async () => {
  await using demo = new LicProcess('office', 'serve', '--demo');
  await using browser = await launchChromium();
  const printed = async (text: string): Promise<string> => (await demo.line(text)).replace(/.* /, '');
  await using tab = await StaffTab.open(browser, await printed('staff URL is'), {
    viewport: { width: 1280, height: 684 },
  });
  await tab.press('Sign in', { Token: await printed('lic-staff-sales-') });
  expect(await tab.flaws()).toEqual([]);
  expect(await tab.openCustomer(await printed('license key is'))).toContain('in use');
  expect(await tab.flaws()).toEqual([]);
  const path = join(import.meta.dirname, '../../../../docs/sell/office.png');
  if (isGenerating) await tab.page.screenshot({ path, fullPage: true });
});
