import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { adminKeyOf } from '@lic/core/internal';
import { needsChromium } from '@lic/support/chromium';
import { LicProcess } from '@lic/support/lic-process';
import { serverNames } from '@lic/support/triad-under-test';
import type { BrowserContextOptions } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ConsoleTab, textOf } from './console-tab.ts';
import { Site } from './site.ts';

const features = [
  { name: 'cad', version: '2.0', count: 5, overdraft: 1, borrow: { longestSeconds: 7 * 86_400, countMax: 2 } },
  { name: 'view', version: '1.0', count: 2, sharedBy: ['user'] },
  { name: 'units', version: '1.0', count: 100, tokens: [{ name: 'mesh', version: '4.0', tokens: 30 }] },
  { name: 'draft', version: '11.0', count: 2 },
  { name: 'draft', version: '12.0', count: 1 },
  { name: 'legacy', version: '1.0', count: 2, expiresAt: new Date(Date.now() - 3 * 86_400_000).toISOString() },
] as const;
const phone: BrowserContextOptions = { viewport: { width: 390, height: 844 } };
const policyOf = (members: string) =>
  `policy: 1\ngroups:\n  design: [${members}]\nfeatures:\n  cad:\n    max: [{ group: design, count: 3 }]\n`;

describe.skipIf(needsChromium !== '')(`overview, license, groups and audit${needsChromium}`, () => {
  let site: Site;
  let token: string;
  beforeAll(async () => {
    site = await Site.start(features.slice(0, 1), ['failback=sticky']);
    token = await site.addAdministrator('olga', 'admin');
    // As a mail program leaves it.
    const license = (await readFile(await site.signLicense('ACME-7', features), 'utf8')).replace('\n ', '\n\u00a0');
    await site.admin({ verb: 'reload', license });
    await site.admin({ verb: 'policyApply', text: policyOf('ann, bob') });
    await site.client('ann').checkout('cad');
    await site.client('bob').checkout('mesh');
  });
  afterAll(() => site?.[Symbol.asyncDispose]());

  async function signedIn(route: string, secret = token, options?: BrowserContextOptions) {
    const tab = await site.open(`${site.urlOf(1)}#/${route}`, options);
    await tab.signIn(secret);
    await tab.loaded();
    return tab;
  }

  it('show all terms, and the members of a group with what they hold', async () => {
    await using tab = await signedIn('license');
    expect(await textOf(tab.row('Terms of the features', 'cad'))).toMatch(/at most 7 d.*1 more may be used/s);
    await tab.page.getByRole('textbox', { name: 'Filter by feature or license' }).fill('mesh');
    await tab.row('Terms of the features', 'cad').waitFor({ state: 'detached' });
    await tab.row('Terms of the features', 'mesh').waitFor();
    await tab.go('Groups');
    await tab.page.getByRole('textbox', { name: 'Filter by group or member' }).fill('bob');
    expect(await textOf(tab.row('Groups of the policy', 'design'))).toMatch(/2\s+2\s+cad: max group design 3/);
    await tab.page.getByRole('link', { name: 'design' }).click();
    expect(await textOf(tab.row('Members of design', 'bob'))).toContain('mesh');
    expect(await tab.flaws()).toEqual([]);
  });

  it('refuse a policy that somebody else has changed, and keep the text', async () => {
    await using tab = await signedIn('policy');
    const editor = tab.page.getByRole('textbox', { name: 'Policy' });
    await editor.fill(policyOf('ann, cy'));
    await tab.button('Check policy').click();
    expect(await textOf(tab.row('Who joins and leaves', 'design'))).toMatch(/cy\s+bob/);
    await tab.button('Apply the policy').click();
    await tab.dialog.waitFor();
    await site.admin({ verb: 'policyApply', text: policyOf('ann, bob, eve') });
    await tab.submit();
    await tab.shows('changed while you were editing it');
    await tab.button('Cancel').click();
    await tab.shows('line 3: design: [ann, bob, eve]');
    expect(await editor.inputValue()).toBe(policyOf('ann, cy'));
    expect(await tab.flaws()).toEqual([]);

    await editor.fill(policyOf('ann, cy, eve'));
    expect(await tab.button('Apply the policy').isDisabled()).toBe(true);
    await tab.button('I have merged them').click();
    await tab.confirm('Apply the policy');
    expect(await site.admin({ verb: 'policyShow' })).toMatchObject({ text: policyOf('ann, cy, eve') });
    await tab.go('Audit');
    expect(await textOf(tab.row('Administrative actions', 'refused: POLICY_CHANGED'))).toContain('olga');
  });

  it('ask before a reload loses the draft of a policy, also on another view', async () => {
    await using tab = await signedIn('policy');
    const wouldAsk = () => tab.page.evaluate("!dispatchEvent(new Event('beforeunload', { cancelable: true }))");
    expect(await wouldAsk()).toBe(false);
    await tab.page.getByRole('textbox', { name: 'Policy' }).fill('policy: 1\nfeatures:\n  cad: max: 3\n');
    await tab.button('Apply the policy').click();
    await tab.shows(/Line 3: invalid YAML: .* of " *cad: max: 3"\.$/);
    await tab.go('Seats');
    expect(await textOf(tab.row('Features', 'legacy'))).toMatch(/0 of 0\s+2 expired/);
    expect(await wouldAsk()).toBe(true);
    await tab.go('Policy');
    await tab.button('Discard changes').click();
    expect(await wouldAsk()).toBe(false);
    await tab.button('Restore discarded draft').click();
    await tab.page.reload();
    expect(await tab.page.getByRole('textbox', { name: 'Policy' }).inputValue()).toContain('cad: max: 3');
  });

  it('follow the active policy after an edit was undone', async () => {
    await using tab = await signedIn('policy');
    const editor = tab.page.getByRole('textbox', { name: 'Policy' });
    await editor.press('x');
    await editor.press('Backspace');
    await site.admin({ verb: 'policyApply', text: policyOf('ann, bob, cy') });
    await expect.poll(() => editor.inputValue(), { timeout: 60_000 }).toBe(policyOf('ann, bob, cy'));
    expect(await tab.page.getByRole('alert').count()).toBe(0);
  });

  it('keep what was typed for its author, and delete it at a sign-out', async () => {
    const other = await site.addAdministrator('piet', 'admin');
    await using tab = await signedIn('administrators', token, phone);
    const name = tab.dialog.getByLabel('Name');
    await tab.button('Add an administrator').click();
    await name.fill('nadia');
    await tab.page.keyboard.press('Escape');
    await tab.button('Add an administrator').click();
    await expect.poll(() => name.inputValue()).toBe('nadia');
    await tab.submit();
    await tab.takeSecret();
    await tab.button('Add an administrator').click();
    expect(await name.inputValue()).toBe('');
    await name.fill('nadia2');
    await tab.button('Cancel').click();

    await tab.go('Policy');
    const editor = tab.page.getByRole('textbox', { name: 'Policy' });
    await editor.fill(policyOf('nadia'));
    await tab.signOut();
    const download = tab.page.waitForEvent('download');
    await tab.button('Download your policy draft').click();
    expect(await readFile(await (await download).path(), 'utf8')).toBe(policyOf('nadia'));
    await tab.submit();
    await tab.shows('Sign in to see the policy');
    expect(await tab.page.evaluate('sessionStorage.length + localStorage.length')).toBe(0);
    await tab.signIn(other);
    expect(await editor.inputValue()).toBe(await site.policy());
  });

  it.each(['is removed', 'expires'])(
    'ask for a sign-in when a role %s, and keep the draft for its author',
    async (end) => {
      const name = end === 'expires' ? 'quinn' : 'rita';
      const secret = await site.addAdministrator(name, 'admin');
      await using tab = await signedIn('policy', secret, end === 'expires' ? {} : phone);
      const editor = tab.page.getByRole('textbox', { name: 'Policy' });
      await editor.fill(policyOf(name));
      const { publicKey: key } = await adminKeyOf(secret);
      if (end === 'expires') await site.admin({ verb: 'adminAdd', name, key, role: 'admin', forMs: 1_000 });
      else await site.admin({ verb: 'adminRemove', name });
      await tab.shows('Your access was removed');
      expect(await tab.page.getByRole('alert').count()).toBe(1);
      expect(await tab.flaws()).toEqual([]);
      await tab.page.getByLabel("Administrator's secret").fill(token);
      await tab.button('Sign in').click();
      expect(await editor.inputValue()).toBe(await site.policy());

      const renewed = await site.addAdministrator(name, 'admin');
      await tab.signOut();
      await tab.signIn(renewed);
      expect(await editor.inputValue()).toBe(policyOf(name));
    },
  );

  it('say that access was removed when the servers refuse `lic console`', async () => {
    const file = join(site.triad.directory, 'sven.secret');
    await writeFile(file, await site.addAdministrator('sven', 'viewer'), { mode: 0o600 });
    const options = ['--dir', site.triad.triadPath, '--token-file', file, '--no-open', '--json'];
    await using command = new LicProcess('console', ...options);
    await using tab = await site.open(JSON.parse(await command.line('"url"')).url);
    await tab.signedInAs('sven');
    await site.admin({ verb: 'adminRemove', name: 'sven' });
    await tab.shows(/Your access was removed\..*Restart lic console/);
  });

  it('record a request that a role does not allow', async () => {
    const headers = { authorization: `Bearer ${await site.addAdministrator('tom', 'helpdesk')}` };
    const url = `${site.urlOf(await site.triad.healthyLeader())}api/v1/acts`;
    expect((await fetch(url, { headers })).status).toBe(403);
    await using tab = await signedIn('audit?q=tom');
    expect(await textOf(tab.row('Administrative actions', 'refused'))).toContain(
      'tried to run "acts" as helpdesk, which needs the role viewer (refused: FORBIDDEN)',
    );
  });

  it('forecast a checkout by its version, display and product, on a phone', async () => {
    const policy = await site.policy();
    await site.admin({
      verb: 'policyApply',
      text: `${policy}  draft:\n    exclude: [{ display: kiosk }, { product: trial }]\n`,
    });
    const grant = await site.client('cy').checkout('draft', { version: '12.0' });
    await using tab = await signedIn('user?name=ann', token, phone);
    const card = tab.card('Would a checkout succeed now?');
    const field = (name: string) => card.getByLabel(name, { exact: true });
    await card.getByLabel('Feature to try').selectOption('draft');
    await tab.shows(/Yes\. .* "draft" 11\.0/);
    await tab.shows('accepts any version (11.0, 12.0)');
    await card.getByRole('combobox', { name: 'Version' }).fill('12.0');
    await card.getByText('No.', { exact: true }).waitFor();
    await expect(site.client('ann').checkout('draft', { version: '12.0' })).rejects.toMatchObject({ code: 'NO_SEATS' });
    await card.getByRole('combobox', { name: 'Version' }).fill('11.0');
    await field('Display').fill('kiosk');
    await tab.shows(/exclude display kiosk/);
    await field('Display').fill('');
    await field('Product').fill('trial');
    await tab.shows(/exclude product trial/);
    await field('Product').fill('');
    await tab.button('More fields').click();
    await field('Seats').fill('9');
    await field('Fewest seats').fill('1');
    await tab.shows(/Yes\. .* 2 seats of "draft"/);
    await tab.go('Seats');
    await tab.page.goBack();
    await tab.shows(/Yes\. .* 2 seats of "draft"/);
    expect(await field('Fewest seats').inputValue()).toBe('1');
    expect(await tab.flaws()).toEqual([]);
    await grant.checkin();
    await site.admin({ verb: 'policyApply', text: policy });
  });

  it('show the whole check of a policy before it is applied, on a phone', async () => {
    const grant = await site.client('cy').checkout('draft', { version: '12.0' });
    const waiter = site.client('dee');
    const waiting = waiter.checkout('draft', { version: '12.0', wait: 600_000 }).catch(() => {});
    await using tab = await signedIn('policy', token, phone);
    const editor = tab.page.getByRole('textbox', { name: 'Policy' });
    await editor.fill(
      'policy: 1\nfeatures:\n  draft:\n    exclude: [{ user: dee }]\n    max: [{ user: ann, count: 1.000 }]\n',
    );
    await tab.button('Apply the policy').click();
    const said = await tab.previewed();
    expect(said).toMatch(/removed cad: max group design 3/i);
    expect(said).toMatch(/dee.*draft.*exclude user dee/s);
    expect(said).toContain('It is read as 1.');
    expect(await tab.flaws()).toEqual([]);
    await waiter.close();
    await waiting;
    await grant.checkin();
  });

  it('preview an action again when its form changes, on a phone', async () => {
    await using tab = await signedIn('administrators', token, phone);
    await tab.button('Replace the secret of olga').click();
    expect(await tab.previewed()).toContain('olga will have the role admin, without an expiry.');
    await tab.dialog.getByLabel('viewer').check();
    await tab.shows(/olga will have the role viewer|refused\. olga is the last administrator/);
    await tab.button('Cancel').click();
    await tab.button('Add an administrator').click();
    await tab.dialog.getByLabel('Name').fill('Olga');
    await tab.shows('The dry run was refused. olga is already an administrator.');
    expect(await tab.flaws()).toEqual([]);
  });

  it('say that a shared seat stays in use, and record only the reason that was typed', async () => {
    const grants = [await site.client('cy').checkout('view'), await site.client('cy').checkout('view')];
    const ended = Promise.race(grants.map((grant) => new Promise((resolve) => grant.on('ended', resolve))));
    await using tab = await signedIn('holders');
    await tab.button('Revoke view from cy').click();
    expect(await tab.previewed()).toContain('No seat will be freed. 1 seat is shared');
    await tab.dialog.getByLabel('Reason').pressSequentially('left the company');
    await tab.submit();
    expect(await ended).toMatchObject({ note: 'left the company' });
    await tab.page.getByRole('button', { name: 'Revoke view from cy' }).nth(1).waitFor({ state: 'detached' });
    await Promise.all(grants.map((grant) => grant.checkin()));
  });

  it('sign in a new tab of `lic console` through an open one, or else say how to sign in', async () => {
    await using command = new LicProcess('console', '--dir', site.triad.triadPath, '--no-open', '--json');
    const { url } = JSON.parse(await command.line('"url"'));
    const link = new URL('#/groups', url).href;
    await using alone = await site.open(link);
    await alone.shows(/This tab is not signed in\. Open the full URL/);

    await using first = await site.open(url);
    await first.loaded();
    const second = new ConsoleTab(await first.page.context().newPage());
    await second.page.goto(link);
    await second.row('Groups of the policy', 'design').waitFor();
    expect(await second.button('Sign out').count()).toBe(0);
  });

  it('lead from the notice about stale rules to the policy', async () => {
    const before = await site.policy();
    await site.admin({ verb: 'policyApply', text: `${before}  legacy:\n    exclude: [{ user: bob }]\n` });
    await using tab = await signedIn('overview');
    await tab.page.getByRole('link', { name: 'View policy' }).click();
    expect(await tab.page.getByRole('textbox', { name: 'Policy' }).inputValue()).toContain('legacy');
    await site.admin({ verb: 'policyApply', text: before });
  });

  // The other roles include `viewer`.
  it.each(['helpdesk', 'viewer'] as const)(
    'offer the role %s only links and requests that it may use',
    async (role) => {
      const before = await site.policy();
      await site.admin({ verb: 'policyApply', text: `${before}  legacy:\n    exclude: [{ user: bob }]\n` });
      await using tab = await signedIn('overview', await site.addAdministrator(`a-${role}`, role));
      const refused: string[] = [];
      tab.page.on('response', (response) => [401, 403].includes(response.status()) && refused.push(response.url()));
      const linksIn = (selector: string): Promise<string[]> =>
        tab.page.evaluate(`[...document.querySelectorAll('${selector} a[href^="#/"]')].map(({ hash }) => hash)`);
      const pages = ['feature?name=cad', 'feature?name=none', 'user?name=ann', 'search?q=a', 'holders?tab=denials'];
      const routes = [...(await linksIn('nav.menu')), ...pages.map((page) => `#/${page}`)];
      const viewOf = (link: string): string => link.replace(/\?.*/, '');
      const closedLinks = (links: string[]) => links.filter((link) => !routes.map(viewOf).includes(viewOf(link)));
      for (const route of routes) {
        await tab.page.goto(`${site.urlOf(1)}${route}`);
        await tab.loaded();
        expect(closedLinks(await linksIn('body')), route).toEqual([]);
      }
      expect(refused).toEqual([]);
      await site.admin({ verb: 'policyApply', text: before });
    },
  );

  it("name each server's machine", async () => {
    await using tab = await signedIn('overview');
    for (const { name, addresses } of (await site.triad.status()).servers)
      expect(await textOf(tab.card(name))).toContain(addresses[0]?.replace(/^\w+:\/\//, ''));
    expect(await tab.flaws()).toEqual([]);
  });

  it('take a license file at the notice that asks for one', async () => {
    await using tab = await signedIn('overview');
    expect(await textOf(tab.page.getByRole('list', { name: 'About the license' }))).not.toContain('lic license');
    const choose = async (button: string) => {
      const [chooser] = await Promise.all([tab.page.waitForEvent('filechooser'), tab.button(button).click()]);
      return chooser;
    };
    const renewal = await site.signLicense('ACME-8', [{ name: 'legacy', version: '1.0', count: 2 }]);
    await (await choose('Add a license')).setFiles(renewal);
    await tab.row('Seats over time', 'legacy').waitFor();
    await (await choose('Choose files')).setFiles({ name: 'a.lic', mimeType: 'text/plain', buffer: Buffer.alloc(0) });
    await tab.shows('This file is empty');
  });

  it('keep the service apart from a lapsed feature, which can be acknowledged', { tags: 'long' }, async () => {
    await using tab = await signedIn('overview');
    const badges = tab.card('Tools');
    await badges.getByText('Service is healthy').waitFor();
    await tab.shows('2 of 4 features in use');
    const rank = await site.triad.healthyLeader();
    site.triad.killServer(rank);
    await badges.getByText('Degraded').waitFor();
    await tab.page.getByRole('heading', { name: 'Degraded' }).waitFor();
    await tab.row('Changes of control', `${serverNames[rank - 1]} was lost`).waitFor();

    await badges.getByText('License needs action').waitFor();
    const metrics = async () =>
      (await fetch(`${site.urlOf((await site.triad.status()).inControl ?? 0)}metrics`)).text();
    expect(await metrics()).toContain('code="FEATURE_ENDED"');
    await tab.confirm('Acknowledge FEATURE_ENDED', 'not renewed');
    await expect.poll(metrics, { timeout: 60_000, interval: 1_000 }).not.toContain('code="FEATURE_ENDED"');
    await badges.getByText('License needs action').waitFor({ state: 'detached' });
    await tab.shows('Acknowledged by olga');
    expect(await tab.flaws()).toEqual([]);
    await tab.confirm('Undo the acknowledgement of FEATURE_ENDED');
    await badges.getByText('License needs action').waitFor();
  });
});
