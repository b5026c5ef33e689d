import { readFile } from 'node:fs/promises';
import { needsChromium } from '@lic/support/chromium';
import { serverNames } from '@lic/support/triad-under-test';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { cutTexts, faintFields, focusFlaw, tabFlaws } from '../browser/accessibility.ts';
import { textOf, views } from './console-tab.ts';
import { Site } from './site.ts';

const dateWithMonthName = /\d (Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)/;

describe.skipIf(needsChromium !== '')(`the console${needsChromium}`, () => {
  let site: Site;
  let token: string;
  beforeAll(async () => {
    site = await Site.demo();
    token = site.triad.token;
  });
  afterAll(() => site?.[Symbol.asyncDispose]());

  it('opens the demo without an alarm, and has the setting for users, with each address on one line', async () => {
    const viewport = { width: 375, height: 640 };
    await using tab = await site.open(undefined, { viewport, permissions: ['clipboard-read', 'clipboard-write'] });
    await tab.page.getByRole('heading', { name: 'License notices' }).waitFor();
    await tab.go('Servers');
    await tab.button('Copy').click();
    await tab.shows('Copied.');
    const addresses = site.triad.addresses('tcp');
    expect(await tab.page.evaluate('navigator.clipboard.readText()')).toBe(`DEMO_LICENSE_SERVERS=${addresses.join()}`);
    const shown = await tab.page.getByText(/^tcp:\/\/[\d.:]+,?$/).all();
    expect(shown).toHaveLength(6);
    for (const address of shown) expect((await address.boundingBox())?.height).toBeLessThan(24);
  });

  it("shows each feature's timeline", async () => {
    await using tab = await site.open();
    await tab.go('License');
    expect(await textOf(tab.row('Licensed features', 'solver'))).toMatch(/12 seats until \d{4}-\d\d-\d\d\s+\d+ days/);
  });

  it('has no axe accessibility violations in any view', { timeout: 600_000 }, async () => {
    await using tab = await site.open();
    await tab.signIn(token);
    for (const view of views) {
      await tab.go(view);
      expect(await tab.flaws(), view).toEqual([]);
      expect(await textOf(tab.page.getByRole('main')), view).not.toMatch(dateWithMonthName);
    }
  });

  it.each(['light', 'dark'] as const)('has fields with clear borders in the %s theme', async (colorScheme) => {
    await using tab = await site.open(`${site.urlOf(1)}#/holders`, { colorScheme });
    await tab.loaded();
    expect(await faintFields(tab.page)).toEqual([]);
  });

  it('keeps the focus in sight at 200 % zoom, in and after the menu', async () => {
    await using tab = await site.open(`${site.urlOf(1)}#/license`, { viewport: { width: 640, height: 360 } });
    await tab.loaded();
    await tab.button('Menu').press('Enter');
    await tab.page.getByRole('link', { name: 'Audit', exact: true }).press('Escape');
    await expect.poll(() => focusFlaw(tab.page)).toBeUndefined();
    await tab.button('Menu').press('Enter');
    expect(await tabFlaws(tab.page)).toEqual([]);
  });

  it('keeps the focus when a dialog removes the button that opened it', async () => {
    await site.client('tess').checkout('render');
    await using tab = await site.open(`${site.urlOf(1)}#/search?q=tess`);
    await tab.signIn(token);
    const focused = tab.page.locator(':focus');
    expect(await focused.allTextContents()).toEqual(['Search']);
    await tab.confirm('Revoke render from tess');
    await tab.card('Holders').getByText('No matches.').waitFor();
    expect(await focused.allTextContents()).toEqual([expect.stringMatching(/^Holders/)]);
  });

  it('has search results that are large enough to touch, and hides no text or link on a phone', async () => {
    await using tab = await site.open(`${site.urlOf(1)}#/search?q=me`, { viewport: { width: 390, height: 844 } });
    await tab.loaded();
    expect([...(await tab.flaws()), ...(await tabFlaws(tab.page))]).toEqual([]);
    const box = await tab.row('Features', 'merge').getByRole('link').boundingBox();
    expect(box?.height).toBeGreaterThanOrEqual(24);
    expect(await cutTexts(tab.page)).toEqual([]);
  });

  it('remembers that the shortcut for the search is turned off', async () => {
    await using tab = await site.open();
    const hasShortcut = async () => {
      await tab.loaded();
      await tab.button('Toggle dark mode').press('/');
      return (await tab.page.locator('[type=search]:focus').count()) === 1;
    };
    expect(await hasShortcut()).toBe(true);
    await tab.page.getByLabel('Press / to search').uncheck();
    await tab.page.reload();
    expect(await hasShortcut()).toBe(false);
  });

  it('pauses the updates of a view', async () => {
    const url = `${site.urlOf(1)}#/search?q=uwe`;
    await using paused = await site.open(url);
    await paused.signIn(token);
    await paused.loaded();
    await paused.page.getByLabel('Live updates').uncheck();
    await paused.shows('Live updates are off');
    const grant = await site.client('uwe').checkout('render');
    await using live = await site.open(url);
    await live.signIn(token);
    await live.row('Holders', 'uwe').waitFor();
    expect(await paused.row('Holders', 'uwe').count()).toBe(0);
    await paused.page.getByLabel('Live updates').check();
    await paused.row('Holders', 'uwe').waitFor();
    await grant.checkin();
  });

  it('draws charts in a browser whose language and time zone are invalid', async () => {
    await using tab = await site.open('about:blank');
    await tab.page.addInitScript(`Object.defineProperty(Navigator.prototype, 'language', { get: () => 'C' });
      Intl.DateTimeFormat.prototype.resolvedOptions = () => ({ timeZone: 'Etc/Unknown' });`);
    await tab.page.goto(`${site.urlOf(1)}#/feature?name=render`);
    await tab.signIn(token);
    await tab.page.locator('.plot canvas').first().waitFor();
  });

  it.each([
    ['loaded', 'Object.defineProperty(window, "devicePixelRatio", { get() { throw new Error("broken"); } })'],
    ['drawn', 'HTMLCanvasElement.prototype.getContext = () => { throw new Error("broken"); }'],
  ])("shows the rest of a view whose charts can't be %s", async (_step, script) => {
    await using tab = await site.open('about:blank');
    await tab.page.addInitScript(script);
    await tab.page.goto(`${site.urlOf(1)}#/feature?name=render`);
    await tab.signIn(token);
    await tab.shows("This chart can't be displayed.");
    await tab.page.getByText('Show as a table').click();
    await tab.row('Chart values', /\d/).waitFor();
    expect(new Set(tab.faults.splice(0))).toEqual(new Set(['broken']));
  });

  it('adds an administrator whose secret works, and removes her', async () => {
    // A follower may learn of the new secret a moment after the answer.
    const url = `${site.urlOf(await site.triad.healthyLeader())}#/administrators`;
    await using tab = await site.open(url);
    await tab.signIn(token);
    await tab.button('Add an administrator').click();
    await tab.dialog.getByLabel('Name').fill('vera');
    await tab.submit();
    const secret = await tab.takeSecret();

    await using veraTab = await site.open(url);
    await expect(veraTab.confirm('Sign in', 'wrong')).rejects.toThrow(/token|secret/);
    await veraTab.button('Cancel').click();
    await veraTab.signIn(secret);
    await veraTab.row('Administrators', /vera.*You.*viewer/).waitFor();
    expect(await veraTab.button('Remove the administrator olga').count()).toBe(0);
    await tab.confirm('Remove the administrator vera');
    await veraTab.shows('Your access was removed');
    await expect(tab.confirm('Add an administrator', 'Olga')).rejects.toThrow('olga is already an administrator');
  });

  it('shows whom a policy would deny, and applies it', async () => {
    await using tab = await site.open(`${site.urlOf(1)}#/license`);
    await tab.signIn(token);
    await tab.page.getByRole('link', { name: 'View policy' }).click();
    const editor = tab.page.getByRole('textbox', { name: 'Policy' });
    const policy = await site.policy();
    const line = policy.split('\n').length + 1;
    await editor.fill(`${policy}  rendr:\n    idle: 1h\n`);
    await tab.button('Check policy').click();
    await tab.shows(new RegExp(`Line ${line - 1}: .*no feature "rendr"`));

    const text = `${policy}  render:\n    exclude: [{ user: kira }]\n`;
    await editor.fill(text);
    await tab.button('Check policy').click();
    expect(await textOf(tab.row('Who would be denied', 'kira'))).toMatch(new RegExp(`render\\s+Line ${line}`));
    expect(await site.policy()).toBe(policy);
    expect(await tab.confirm('Apply the policy')).toContain('1 holder or waiting user would be denied');
    expect(await site.policy()).toBe(text);
  });

  it('previews a license that is dropped on any view, and loads it', async () => {
    const features = (await site.features()).flatMap((one) =>
      one.name === 'viewer' ? [] : { ...one, expiresAt: '2098-12-31' },
    );
    const path = await site.signLicense('ACME-0043', features, ['DEMO-0042']);
    await using tab = await site.open();
    await tab.signIn(token);
    const before = await site.triad.status();
    await tab.drop(path);
    expect(await textOf(tab.row('Changed features', 'viewer'))).toMatch(/uncounted\s+0\s+11\s+Checkouts end/);
    expect(await textOf(tab.row('Seats over time', 'solver'))).toMatch(/12 seats until .*12 seats until/s);
    expect(await site.triad.status()).toMatchObject({ licenseHash: before.licenseHash });
    expect(await tab.confirm('Load the license')).toContain('This license will end 11 active checkouts.');
    await tab.card('Active licenses').getByText('ACME-0043').waitFor();
    await tab.shows(/^Healthy$/);
  });

  it('adds a license beside the others, downloads it, and removes it after a warning', { tags: 'long' }, async () => {
    const path = await site.signLicense('ACME-0045', [
      { name: 'merge', version: '12.0', count: 2, startsAt: '2099-03-01' },
    ]);
    await using tab = await site.open();
    await tab.signIn(token);
    await tab.drop(path);
    expect(await tab.confirm('Load the license')).toContain('No feature loses seats at any time.');
    const download = tab.page.waitForEvent('download');
    await tab.button('Download ACME-0045').click();
    expect(await readFile(await (await download).path(), 'utf8')).toBe(await readFile(path, 'utf8'));

    await tab.button('Remove ACME-0045').click();
    expect(await textOf(tab.row('Seats over time', 'merge'))).toMatch(/then 2 permanently.*Fewer seats/s);
    expect(await tab.flaws()).toEqual([]);
    expect(await tab.confirm('Remove the license')).toContain('has no seats instead of 2 from 2099-03-01');
    await tab.row('License files', 'ACME-0045').waitFor({ state: 'detached' });
    await tab.row('License files', 'ACME-0043').waitFor();
  });

  it('survives the loss of the server that served it, and revokes through another', async () => {
    const grant = await site.client('nils').checkout('render');
    const ended = new Promise((resolve) => grant.on('ended', resolve));
    const rank = await site.triad.healthyLeader();
    const name = serverNames[rank - 1] ?? '';
    await using tab = await site.open(site.urlOf(rank));
    await tab.signIn(token);

    site.triad.killServer(rank);
    await tab.shows(new RegExp(`Live from (?!${name})`));
    await tab.shows('Degraded');
    await tab.card(name).getByText('Unreachable').waitFor();
    await tab.page.getByRole('list', { name: 'Notices' }).getByText('Start the server').waitFor();
    await tab.card(name).getByText('Last contact').locator('time').waitFor();
    await tab.go('Servers');
    expect(await textOf(tab.card(name))).toMatch(/Last contact\s+\d{4}-\d\d-\d\d \d\d:\d\d.*connection refused/s);
    expect(await textOf(tab.card(name))).not.toContain('–');

    await tab.page.getByRole('searchbox').fill('nils');
    expect(await tab.confirm('Revoke render from nils', 'Needed for the release')).toContain(
      'nils is running on nils-ws will be told to stop',
    );
    expect(await ended).toMatchObject({ code: 'revoked', note: 'Needed for the release' });
    await tab.card('Holders').getByText('No matches.').waitFor();
    await tab.go('Audit');
    expect(await textOf(tab.row('Administrative actions', "revoked nils's seat of render"))).toContain('olga');
    const loads = tab.requests.filter(({ pathname }) => pathname === '/');
    expect(loads).toHaveLength(1);
  });
});
