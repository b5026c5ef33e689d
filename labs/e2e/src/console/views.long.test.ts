import { needsChromium } from '@lic/support/chromium';
import { sleep, until } from '@lic/support/waiting';
import type { BrowserContextOptions } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { cutTexts, faintFields, tabFlaws } from '../browser/accessibility.ts';
import { textOf, views } from './console-tab.ts';
import { Site } from './site.ts';

const screens: [string, BrowserContextOptions][] = [
  ['narrow', { viewport: { width: 320, height: 640 } }],
  ['on a phone', { viewport: { width: 390, height: 844 } }],
  ['dark at 200 % zoom', { colorScheme: 'dark', viewport: { width: 640, height: 360 }, deviceScaleFactor: 2 }],
];

describe.skipIf(needsChromium !== '')(`the views of the console${needsChromium}`, () => {
  let site: Site;
  let token: string;
  beforeAll(async () => {
    site = await Site.demo('small', ['origins=["http://lic.test"]']);
    token = site.triad.token;
  });
  afterAll(() => site?.[Symbol.asyncDispose]());

  async function signedIn(route: string, options?: BrowserContextOptions) {
    const tab = await site.open(`${site.urlOf(1)}#/${route}`, options);
    await tab.signIn(token);
    await tab.loaded();
    return tab;
  }

  it.each(screens)('have no flaws %s, also with previews and a dialog', async (_name, options) => {
    await using tab = await signedIn('overview', options);
    for (const view of views) {
      await tab.go(view);
      expect(await tab.flaws(), view).toEqual([]);
      expect([...(await faintFields(tab.page)), ...(await cutTexts(tab.page))], view).toEqual([]);
      await tab.page.getByRole('heading', { level: 1 }).focus();
      expect([...(await tabFlaws(tab.page)), ...(await tabFlaws(tab.page, 'Shift+Tab'))], view).toEqual([]);
    }
    await tab.drop(await site.signLicense('ACME-0044', (await site.features()).slice(1), ['DEMO-0042']));
    await tab.row('Changed features', 'compare').waitFor();
    expect(await tab.flaws(), 'license preview').toEqual([]);
    await tab.button('Load the license').click();
    expect(await tab.flaws(), 'dialog').toEqual([]);
    await tab.button('Cancel').click();
    await tab.go('Policy');
    await tab.page
      .getByRole('textbox', { name: 'Policy' })
      .fill(`${await site.policy()}  merge:\n    include: [{ user: ana }]`);
    await tab.button('Check policy').click();
    await tab.row('Who would be denied', 'merge').waitFor();
    expect(await tab.flaws(), 'policy check').toEqual([]);
  });

  it('show seats and holders, with local times and UTC', async () => {
    await using tab = await signedIn('seats', { timezoneId: 'Asia/Kolkata' });
    expect(await textOf(tab.row('Features', 'compare'))).toMatch(/6 free\s+19 of 25\s+0\s+0\s+2\s+.*28\d days/s);
    await tab
      .row('Features', 'compare')
      .getByRole('img', { name: /Peak: \d+ in use/ })
      .waitFor();
    await tab.page.goto(`${site.urlOf(1)}#/holders?feature=merge`);
    const time = tab.row('Holders', 'dev').locator('time');
    const at = new Date((await time.getAttribute('datetime')) ?? '');
    const clockOf = (timeZone: string) => at.toLocaleTimeString('en-GB', { timeZone, timeStyle: 'short' });
    expect(await time.getAttribute('title')).toMatch(
      new RegExp(`${clockOf('Asia/Kolkata')} \\(.*${clockOf('UTC')} UTC\\)`),
    );
  });

  it('send no requests while nothing changes', async () => {
    await using tab = await signedIn('seats');
    const state = async () => (await site.triad.status()).servers.map(({ lastApplied }) => lastApplied).join();
    // The servers occasionally append to the log on their own, and the charts of the last hours advance every five
    // minutes.
    const asked = await until(
      'the log stands still',
      async () => {
        const before = await state();
        await sleep(3_000);
        const known = tab.requests.length;
        await sleep(12_000);
        return before === (await state()) ? tab.requests.slice(known) : undefined;
      },
      { boundMs: 90_000 },
    );
    expect(asked.filter(({ pathname }) => !pathname.endsWith('/history'))).toEqual([]);
  });

  it('keep the token in the tab, refuse a wrong one, and contact only the servers', async () => {
    await using tab = await site.open();
    await expect(tab.signIn('wrong')).rejects.toThrow();
    await tab.button('Cancel').click();
    await tab.signIn(token);
    await tab.page.reload();
    await tab.card('Tools').getByText('olga').waitFor();
    expect(await tab.page.context().storageState()).toEqual({ cookies: [], origins: [] });
    expect(tab.requests.filter(({ hostname, href }) => hostname !== '127.0.0.1' || href.includes(token))).toEqual([]);
    await tab.button('Sign out').click();
    await tab.button('Sign in').waitFor();
    expect(await tab.page.evaluate('sessionStorage.length')).toBe(0);
  });

  it('hide names, and ask for no token, on another machine without TLS', async () => {
    await using tab = await site.open(`${site.urlOf(1).replace('127.0.0.1', 'lic.test')}#/holders`);
    await tab.shows('this connection does not use TLS');
    await tab.row('Holders', 'Name hidden').waitFor();
    await tab.openTab('Denials');
    expect(await textOf(tab.row('Denials', 'Excluded'))).not.toMatch(/gus|contractors|\*\*\*/);
    expect(await tab.button('Sign in').count()).toBe(0);
    expect(await tab.flaws()).toEqual([]);
  });

  it('show names as text, and can be operated by keyboard', async () => {
    const user = `<img src=x onerror=alert(1)>${'w'.repeat(90)}`;
    await site.client(user, 'lab-7').checkout('render');
    await using tab = await signedIn('overview');
    const { keyboard } = tab.page;
    await keyboard.press('/');
    await keyboard.type('lab-7');
    expect(await textOf(tab.row('Holders', 'lab-7'))).toContain(user);
    await tab.loaded();
    expect(await tab.flaws()).toEqual([]);

    const focused = tab.page.locator(':focus');
    while ((await textOf(focused)) !== 'Remove') await keyboard.press('Tab');
    await keyboard.press('Enter');
    await tab.page.getByRole('dialog').getByText(user).first().waitFor();
    await keyboard.press('Escape');
    expect(await textOf(focused)).toBe('Remove');
    await keyboard.press('Enter');
    await tab.previewed();
    await keyboard.press('Enter');
    await tab.card('Holders').getByText('No matches.').waitFor();
  });

  it('open a dialog right after another was closed', async () => {
    await using tab = await site.open();
    await tab.button('Sign in').click();
    await tab.page.getByRole('dialog').waitFor();
    await tab.page.evaluate(
      "document.querySelector('dialog').close(); document.querySelector('[aria-haspopup]').click()",
    );
    await tab.page.getByRole('dialog').getByLabel('Token').fill(token);
    await tab.page.keyboard.press('Enter');
    await tab.card('Tools').getByText('olga').waitFor();
  });

  it('name a user, and return a borrow', async () => {
    await using tab = await signedIn('holders?feature=sketch');
    await tab.confirm('Assign a seat of sketch 3.0', 'nils');
    await tab.row('Named users of 3.0', 'nils').waitFor();
    await tab.confirm('Free the seat of nils');
    await tab.row('Named users of 3.0', 'nils').waitFor({ state: 'detached' });
    await tab.page.getByRole('searchbox').fill('yuki-laptop');
    await tab.confirm('Return compare for yuki');
    await tab.card('Holders').getByText('No matches.').waitFor();
  });

  it('drain, undrain and transfer, and show who did it', async () => {
    await using tab = await signedIn('servers');
    const { servers } = await site.triad.status();
    const name = servers.find(({ state }) => state === 'standby')?.name ?? '';
    await tab.confirm(`Drain ${name}`);
    await tab.card(name).getByText('Drained').waitFor();
    await tab.confirm(`Undrain ${name}`);
    // A transfer is refused while the server is behind, as it may be for a moment on a busy machine.
    const transfer = async (): Promise<void> => {
      await tab.page.keyboard.press('Escape');
      await tab.confirm(`Transfer control to ${name}`);
    };
    await tab.page.evaluate(`new MutationObserver(() => {
      if (document.body.textContent.includes('No quorum')) document.body.dataset.hadNoQuorum = '';
    }).observe(document.body, { subtree: true, childList: true, characterData: true })`);
    await vi.waitFor(transfer, { timeout: 60_000, interval: 500 });
    await tab.card(name).getByText('In control', { exact: true }).waitFor();
    expect(await tab.page.locator('[data-had-no-quorum]').count()).toBe(0);
    await tab.go('Audit');
    expect(await textOf(tab.row('Administrative actions', `transferred control to server ${name}`))).toContain('olga');
  });
});
