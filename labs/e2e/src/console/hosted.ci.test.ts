import { readFile } from 'node:fs/promises';
import { needsChromium } from '@lic/support/chromium';
import { whyNoHostingCluster } from '@lic/support/hosting-cluster';
import { until } from '@lic/support/waiting';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type ConsoleTab, textOf, views } from './console-tab.ts';
import { type Customer, HostedSite, renewUrl } from './hosted-site.ts';

const whySkipped = needsChromium + (whyNoHostingCluster === undefined ? '' : ` (${whyNoHostingCluster})`);
const hostedViews = views.map((view) => (view === 'Servers' ? 'Personal keys' : view));
const aboutOwnServers =
  /triad|server|admin\.token|failover|quorum|license file|lic (license|serve|recover|time|reload)/i;
const tenMinutesMs = 600_000;

const pageText = (tab: ConsoleTab): Promise<string> => textOf(tab.page.locator('body'));

describe.skipIf(whySkipped !== '')(`the console of hosted seats${whySkipped}`, { timeout: 120_000 }, () => {
  let site: HostedSite;
  let north: Customer;
  let south: Customer;
  beforeAll(async () => {
    site = await HostedSite.start();
    // A short license has a notice only in its last three days.
    north = await site.sell('north', '3d');
    south = await site.sell('south', '1y');
  }, 120_000);
  afterAll(() => site?.[Symbol.asyncDispose]());

  it("shows the same page at every label, and wakes nothing without that customer's secret", async () => {
    await using stranger = await site.open(north.consoleUrl.replace(north.label, 'a'.repeat(north.label.length)));
    await using tab = await site.open(north.consoleUrl);
    await Promise.all([stranger, tab].map((one) => one.button('Sign in').waitFor()));
    expect(await pageText(tab)).toBe(await pageText(stranger));
    expect(await tab.flaws()).toEqual([]);
    for (const secret of [south.adminSecret, north.key]) {
      await tab.page.reload();
      await site.enterSecret(tab, secret);
      await tab.shows('Invalid administrator secret for');
    }
    await site.picture(tab, 'sign-in');
    expect(await site.total('lic_hosting_wake_ups_total')).toBe(0);
  });

  it('goes from a sale to a released seat and a report, for two customers, while a process dies', async () => {
    await using northTab = await site.signIn(north);
    const wakeUps = await site.metric('lic_hosting_wake_ups_total');
    const doomed = site.cluster.processes[wakeUps.indexOf(1)];
    await using southTab = await site.signIn(south);
    const grant = await (await site.client(north, 'nora')).checkout('render');
    const ended = new Promise((resolve) => grant.on('ended', resolve));
    await (await site.client(north, 'nils')).checkout('render');
    const latecomer = await site.client(north, 'nadia');
    await expect(latecomer.checkout('render')).rejects.toMatchObject({ code: 'NO_SEATS' });
    const kept = await (await site.client(south, 'sven')).checkout('render');
    for (const tab of [northTab, southTab]) await tab.go('Holders');
    await northTab.button('Revoke render from nora').waitFor();
    await southTab.button('Revoke render from sven').waitFor();

    const reconnected = northTab.page.waitForResponse((answer) => answer.url().endsWith('/events') && answer.ok());
    await doomed?.child.stop('SIGKILL');
    await reconnected;
    await northTab.page.getByText('Live', { exact: true }).waitFor();
    await northTab.confirm('Revoke render from nora');
    expect(await ended).toMatchObject({ code: 'revoked' });
    await latecomer.checkout('render', { wait: 60_000 });
    await northTab.button('Revoke render from nadia').waitFor();
    expect(kept.holds).toBe(true);

    await northTab.go('Policy');
    const policy =
      'policy: 1\ngroups:\n  design: [nils, nadia]\nfeatures:\n  render:\n    reserve: [{ group: design, count: 1 }]\n';
    await northTab.page.getByRole('textbox', { name: 'Policy' }).fill(policy);
    await northTab.button('Check policy').click();
    expect(await northTab.confirm('Apply the policy')).not.toMatch(aboutOwnServers);

    // The peak and the denial are from before the process died.
    await northTab.go('Usage');
    expect(await textOf(northTab.row('Use of all features', 'render'))).toMatch(/^render 1\s+2\s+2\s/);
    await northTab.openTab('Denials');
    await northTab.shows('No free seat');
    await southTab.go('Usage');
    expect(await textOf(southTab.row('Use of all features', 'render'))).toMatch(/^render 1\s+2\s+1\s/);
    await northTab.go('Audit');
    await northTab.row('Administrative actions', 'nora').waitFor();
    for (const view of hostedViews) {
      await southTab.go(view);
      expect(await pageText(southTab), view).not.toMatch(/nora|nils|nadia|design/);
    }
  });

  it('has only what a hosted customer can use, and says where to renew', async () => {
    await using tab = await site.signIn(north);
    const refused: string[] = [];
    tab.page.on('response', (answer) => answer.ok() || refused.push(answer.url()));
    const check = async (name: string): Promise<void> => {
      await site.picture(tab, name);
      expect.soft(await pageText(tab), name).not.toMatch(aboutOwnServers);
      expect.soft(await pageText(tab), name).not.toContain('sven');
    };
    for (const view of hostedViews) {
      await tab.go(view);
      await check(view);
      if (['Overview', 'Usage', 'License'].includes(view))
        expect.soft(await tab.page.locator(`a[href="${renewUrl}"]`).count(), view).toBeGreaterThan(0);
      if (view === 'License') expect(await tab.flaws()).toEqual([]);
    }
    const pages = [
      'feature?name=render',
      'user?name=nora',
      'usage?feature=render',
      'holders?tab=denials',
      'search?q=n',
      'servers',
    ];
    for (const page of pages) {
      await tab.page.goto(`${north.consoleUrl.replace(/\/$/, '')}/#/${page}`);
      await tab.loaded();
      await check(page.replace(/\W+/g, '-'));
    }
    expect(refused).toEqual([]);
    await tab.button('Sign out').click();
    await tab.page.getByRole('heading', { name: 'Sign in' }).waitFor();
  });

  it('lets the server sleep after ten minutes without input, resumes, and shows a lapse', {
    tags: 'long',
  }, async () => {
    const awake = () => site.total('lic_hosting_awake_customers');
    const west = await site.sell('west', '1y');
    const before = await awake();
    await using tab = await site.signIn(west, { hasFakeClock: true });
    expect(await awake()).toBe(before + 1);
    await tab.page.clock.fastForward(tenMinutesMs);
    await tab.shows('Updates are paused.');
    await site.picture(tab, 'paused');
    const requests = tab.requests.length;
    await until('the server sleeps', async () => (await awake()) === before);
    expect(tab.requests).toHaveLength(requests);
    await tab.page.keyboard.press('Shift');
    await until('the server is awake', async () => (await awake()) === before + 1);
    await tab.page.getByText('Live', { exact: true }).waitFor();

    await site.cluster.vendor.cancel('west');
    await tab.button('Sign out').click();
    // The first use of a new secret makes the process pull immediately.
    await site.enterSecret(tab, await site.cluster.vendor.replaceAdminSecret('west'));
    await tab.shows('You can still read and export the usage reports.');
    expect(await tab.page.getByRole('link', { name: 'Renew' }).first().getAttribute('href')).toBe(renewUrl);
    await site.picture(tab, 'lapsed');
    // The file of a cancellation has a feature of that name, which nobody has bought.
    for (const view of ['Seats', 'Usage', 'License']) {
      await tab.go(view);
      expect(await tab.page.getByRole('main').textContent(), view).not.toMatch(/cancelled\s*0/);
    }
  });

  it('issues personal keys, requires them, and lets a new help desk remove the leavers', async () => {
    const east = await site.sell('east', '1y');
    await using tab = await site.signIn(east);
    await tab.go('Personal keys');
    await tab.shows('Anyone who knows the license key can still check out seats');
    await tab.button('Issue a key').click();
    await tab.dialog.getByLabel('User name').fill('nightly');
    await tab.dialog.getByLabel('Days until it expires').fill('7');
    await tab.dialog.getByLabel('For an automated job').check();
    await tab.submit();
    await tab.shows('It will not be shown again.');
    await tab.page.keyboard.press('Escape');
    await site.picture(tab, 'key-issued');
    const job = await site.client({ key: await tab.takeSecret() }, 'root');
    await job.checkout('viewer');

    await tab.previewList('Issue from a list', 'Enabled;Login\r\n1;ann\r\n1;bob\r\n1;eve\r\n1;nightly\r\n0;gil\r\n');
    await tab.shows('gil (row 6)');
    await tab.shows('Issue 3 keys');
    await site.picture(tab, 'keys-preview');
    const [download] = await Promise.all([tab.page.waitForEvent('download'), tab.submit()]);
    const [, key] = /^ann,(\S+)/m.exec(await readFile(await download.path(), 'utf8'))!;
    await tab.button('Done').click();
    const grant = await (await site.client({ key: key! }, 'bob')).checkout('render');
    const ended = new Promise((resolve) => grant.on('ended', resolve));
    await tab.confirm('Require personal keys');
    await tab.shows('Checkouts require a personal key.');
    await tab.loaded();
    expect(await textOf(tab.row('Personal keys', 'nightly'))).toMatch(/Job.*Soon\s+1\s/s);
    await site.picture(tab, 'keys');
    expect(await tab.flaws()).toEqual([]);
    await expect((await site.client(east, 'eve')).checkout('viewer')).rejects.toMatchObject({ code: 'KEY_REQUIRED' });

    await tab.go('Administrators');
    await tab.button('Add an administrator').click();
    await tab.dialog.getByLabel('Name').fill('hedy');
    await tab.dialog.getByLabel('helpdesk').check();
    await site.picture(tab, 'administrator-new');
    await tab.submit();
    await using desk = await site.signIn({ ...east, adminSecret: await tab.takeSecret() });
    await desk.go('Personal keys');
    await desk.previewList('Remove leavers', 'login,Enabled\nbob,True\nann,False\n', 'Enabled=True');
    await desk.shows('excludes 1 row');
    await desk.dialog.getByLabel('more than half').check();
    await site.picture(desk, 'leavers');
    await desk.submit();
    await desk.shows('1 person and 1 job');
    await ended;
    expect(await desk.page.getByRole('button', { name: /^(Issue|Replace|Allow)/ }).count()).toBe(0);

    // The new secret must stay on the page, although the session of the old one ends.
    await tab.button('Replace the secret of admin').click();
    await tab.submit();
    const secret = await tab.takeSecret();
    expect(await tab.page.evaluate('Object.values(sessionStorage)')).toContain(secret);
    await tab.page.reload();
    await tab.confirm('Remove the administrator hedy');
    await desk.shows('Your access was removed');
  });
});
