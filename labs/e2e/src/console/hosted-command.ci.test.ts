import { HostingVendor } from '@lic/support/hosting-vendor';
import { licCommand, RunningProcess } from '@lic/support/lic-process';
import { runLic } from '@lic/support/run-lic';
import { expect, it } from 'vitest';
import { launchChromium, needsChromium } from '../browser/chromium.ts';
import { ConsoleTab, textOf } from './console-tab.ts';

it.skipIf(needsChromium !== '')(
  `lic console serves the console of hosted seats${needsChromium}`,
  async () => {
    await using vendor = await HostingVendor.start([{ name: 'render', version: '1', count: 2 }]);
    const { key, adminSecret } = await vendor.sellWithAdmin('example');
    const home = { HOME: vendor.directory.at('desk'), XDG_STATE_HOME: vendor.directory.at('desk/state') };
    const secrets = { ACME_LICENSE_KEY: key, LIC_ADMIN_TOKEN: adminSecret };
    const login = await runLic(['login', '--activation', vendor.officeUrl], { ...home, ...secrets });
    expect(login.code, login.stderr).toBe(0);
    const variables = Object.entries(home).map(([name, value]) => `${name}=${value}`);
    await using command = new RunningProcess('env', ...variables, ...licCommand, 'console', '--no-open', '--json');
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
