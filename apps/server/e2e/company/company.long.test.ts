import { freeBasePort } from '@lic/support/free-ports';
import { LicProcess } from '@lic/support/lic-process';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { launchChromium, needsChromium } from '../browser/chromium.ts';
import { ConsoleTab } from '../console/console-tab.ts';
import { Company } from './company.ts';

const lastDay = new Date(Date.now() + 200 * 86_400_000).toISOString().slice(0, 10);

describe.skipIf(needsChromium !== '')(`a site with two vendors${needsChromium}`, { timeout: 180_000 }, () => {
  let company: Company;
  let browser: Browser;
  let globexServers: string[];
  let holder: LicProcess;

  beforeAll(async () => {
    company = await Company.start([{ name: 'solver', version: '1.0', count: 4 }], {});
    browser = await launchChromium();
  }, 180_000);
  afterAll(async () => {
    await holder?.[Symbol.asyncDispose]();
    await browser?.close();
    await company?.[Symbol.asyncDispose]();
  }, 60_000);

  async function openAcme(): Promise<ConsoleTab> {
    const context = await browser.newContext({ ignoreHTTPSErrors: true });
    context.setDefaultTimeout(60_000);
    const tab = new ConsoleTab(await context.newPage());
    await tab.page.goto(`${company.acme.addresses('wss')[0]?.replace('wss', 'https')}/`);
    return tab;
  }

  it('adds the second vendor with one command on each machine, and the later machines take the ports of the first', async () => {
    await company.buyFromGlobex([{ name: 'cad', version: '1.0', count: 1, expiresAt: lastDay }]);
    // Ports outside the range of this test file could be those of another test.
    const port = await freeBasePort();
    globexServers = [0, 10, 20].map((offset) => `tls://127.0.0.1:${port + offset}`);
    await company.addGlobex(1, '--servers', globexServers.join());
    for (const rank of [2, 3]) {
      const { servers, takenOver } = await company.addGlobex(rank);
      expect(servers.map(({ addresses }) => addresses[0])).toEqual(globexServers);
      expect(takenOver).toEqual(expect.arrayContaining(['tls']));
    }
    await company.shows('healthy', 'healthy');
  });

  it("lists both vendors with their full features and next ends, and links to the other's console", async () => {
    holder = new LicProcess('checkout', 'cad', '--servers', globexServers.join(), '--vendor-key', company.globexKey);
    await holder.line('Granted');
    await using tab = await openAcme();
    const row = tab.row('Triads of the site', /globex.*In sync.*cad.*cad/s);
    expect(await row.getByRole('link').getAttribute('href')).toMatch(/^https:.*\/\?sign-in$/);
    expect(await tab.flaws()).toEqual([]);
    const { stdout } = await company.lic('status', '--all');
    expect(stdout).toMatch(new RegExp(`^globex +\\S.* cad +${lastDay} UTC \\(cad\\) +https:`, 'm'));
  });

  it('lists both while either hangs or is down', async () => {
    for (const server of company.globex) server.signal('SIGSTOP');
    await company.shows('healthy', 'unreachable');
    for (const server of company.globex) server.signal('SIGCONT');
    await company.acme.stopAll();
    await company.shows('unreachable', 'healthy');
    const onServer = await company.lic('status', '-c', company.acme.servers[0]?.config ?? '');
    expect(onServer).toMatchObject({ code: 1, stdout: expect.stringMatching(/^acme +Unreachable.*\nglobex /m) });
  });
});
