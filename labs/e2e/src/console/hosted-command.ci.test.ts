import { launchChromium, needsChromium } from '@lic/support/chromium';
import { HostingVendor } from '@lic/support/hosting-vendor';
import { expect, it } from 'vitest';
import { ConsoleTab, textOf } from './console-tab.ts';
import { startHostedConsole } from './hosted-command.ts';

it.skipIf(needsChromium !== '')(
  `lic console serves the console of hosted seats${needsChromium}`,
  async () => {
    await using vendor = await HostingVendor.start([{ name: 'render', version: '1', count: 2 }]);
    await using command = await startHostedConsole(vendor);
    await using browser = await launchChromium();
    await using tab = new ConsoleTab(await (await browser.newContext()).newPage());

    await tab.page.goto(JSON.parse(await command.line('"url"')).url);
    await tab.shows('The vendor hosts these seats');
    await tab.go('License');
    await tab.shows('Contact the vendor to renew');
    expect(await textOf(tab.page.locator('body'))).not.toMatch(/triad|server|license file|Sign out/i);
    expect(tab.requests.filter(({ pathname }) => /\/(site|files)$/.test(pathname))).toEqual([]);
  },
  120_000,
);
