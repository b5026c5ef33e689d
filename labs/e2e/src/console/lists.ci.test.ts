// @module-tag long

import { needsChromium } from '@lic/support/chromium';
import type { BrowserContextOptions } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type ConsoleTab, textOf } from './console-tab.ts';
import { Site } from './site.ts';

const narrow = { viewport: { width: 320, height: 640 } };

const namesIn = (tab: ConsoleTab, table: string) =>
  tab.page.getByRole('table', { name: table, exact: true }).getByRole('rowheader').allTextContents();

describe.skipIf(needsChromium !== '')(`the lists of the console${needsChromium}`, () => {
  let site: Site;
  beforeAll(async () => {
    site = await Site.demo();
  });
  afterAll(() => site?.[Symbol.asyncDispose]());

  async function signedIn(route: string, options?: BrowserContextOptions) {
    const tab = await site.open(`${site.urlOf(2)}#/${route}`, options);
    await tab.signIn(site.triad.token);
    await tab.loaded();
    return tab;
  }

  it('say in two clicks what is borrowed, and whose client is dead', async () => {
    await using tab = await signedIn('overview');
    await tab.go('Holders');
    await tab.openTab('Borrows');
    expect(await textOf(tab.row('Borrows', 'yuki'))).toMatch(/yuki-laptop.*compare.*Return/s);
    expect(await tab.flaws()).toEqual([]);

    await tab.go('Holders');
    await tab.button('Silent 1').click();
    await expect.poll(() => namesIn(tab, 'Holders'), { timeout: 60_000 }).toEqual(['emil']);
    expect(await textOf(tab.row('Holders', 'emil'))).toMatch(/cores.*Silent for \d+ (s|min)/s);
    const looks = await tab.page.evaluate<string[]>(
      "[...document.querySelectorAll('.actions button')].map((button) => getComputedStyle(button).color)",
    );
    expect(new Set(looks).size, 'Revoke and Remove').toBe(2);
    expect(await tab.flaws()).toEqual([]);
  });

  it('claim no count before it has arrived', async () => {
    await using tab = await signedIn('overview');
    await tab.page.route(/grants\?.*limit=0/, () => {});
    await tab.go('Holders');
    expect(await textOf(tab.page.getByRole('button', { name: /^Silent/ }))).toBe('Silent');
  });

  it('say in one click why a user was denied last Tuesday, and whether that would happen again', async () => {
    // The demo's days are those of this machine.
    await using tab = await signedIn('overview', { timezoneId: new Intl.DateTimeFormat().resolvedOptions().timeZone });
    await tab.page.getByRole('searchbox').fill('ivo');
    await tab.row('Users', 'ivo').getByRole('link', { name: 'ivo', exact: true }).click();
    expect(await textOf(tab.row('Denials', /Tue .*solver/))).toMatch(/Excluded.*exclude group contractors/s);
    await tab.page.getByRole('link', { name: 'contractors' }).waitFor();
    expect(await tab.page.title()).toBe('ivo · demo licenses');

    await tab.page.getByLabel('Feature to try').selectOption('solver');
    await tab.card('Would a checkout succeed now?').getByText('Excluded', { exact: true }).waitFor();
    expect(await tab.flaws()).toEqual([]);
    await tab.page.getByLabel('Feature to try').selectOption('viewer');
    await tab.page.getByLabel('From address').fill('10.1');
    await tab.shows(/Enter an IPv4 or IPv6 address/);
    await tab.page.getByLabel('From address').fill('10.1.2.3');
    await tab.shows(/Yes\. ivo on ws-\d+ would be granted 1 seat of "viewer"/);
    await tab.openTab('History');
    await tab.row('History', 'Excluded').waitFor();
  });

  it('explain a denial on the page of the policy', async () => {
    await using tab = await signedIn('policy');
    await tab.card('Why was this user denied?').getByLabel('User name').fill('ivo');
    expect(await textOf(tab.row('Denials', 'solver'))).toMatch(/Excluded.*exclude group contractors/s);
    await tab.page.getByLabel('Feature to try').selectOption('solver');
    await tab.card('Would a checkout succeed now?').getByText('Excluded', { exact: true }).waitFor();
  });

  it('show whole rows only, and the rest of a short list on request', async () => {
    await using tab = await signedIn('license');
    const features = tab.page.getByRole('table', { name: 'Licensed features' });
    expect(await features.getByRole('rowheader').count()).toBe(8);
    await tab.card('Features over time').getByRole('button', { name: 'Show all' }).click();
    await features.getByRole('rowheader', { name: /^viewer/ }).waitFor();
    expect(await features.getByRole('row').count()).toBe(Number(await features.getAttribute('aria-rowcount')));
    for (const view of ['Seats', 'Holders', 'Usage']) {
      await tab.go(view);
      await expect.poll(() => tab.cutRows(), { message: view }).toEqual([]);
    }
    await tab.go('Holders');
    await tab.page.setViewportSize({ width: 375, height: 800 });
    await expect.poll(() => tab.cutRows()).toEqual([]);
  });

  it('keep their tab, filters and order in the URL', async () => {
    await using tab = await signedIn('holders');
    await tab.page.getByRole('combobox', { name: 'Group' }).selectOption('structures');
    await tab.button('User').click();
    await tab.button('User').click();
    await tab.page.reload();
    await tab.loaded();
    expect(new URL(tab.page.url()).hash).toBe('#/holders?group=structures&sort=-user');
    const { total } = await site.admin({ verb: 'grants', group: 'structures' });
    const table = tab.page.getByRole('table', { name: 'Holders' });
    expect(await table.getAttribute('aria-rowcount')).toBe(String(Number(total) + 1));
    const names = await namesIn(tab, 'Holders');
    expect(names.length).toBeGreaterThanOrEqual(Math.min(Number(total), 12));
    expect(names).toEqual(names.toSorted().toReversed());
    expect(await table.getByRole('cell', { name: 'structures', exact: true }).count()).toBe(names.length);

    await tab.button('Clear filters').click();
    await tab.page.getByRole('combobox', { name: 'Feature' }).selectOption('merge');
    await tab.page.getByRole('tab', { name: 'Holders' }).press('ArrowRight');
    await tab.row('Queue', 'oskar').waitFor();
    await tab.openTab('Denials');
    expect(await textOf(tab.row('Denials', 'zoe'))).toMatch(/No free seat.*8 of 8 seats/s);
    expect(await tab.flaws()).toEqual([]);
  });

  it('render only the visible rows of a long list, and reach each of them by keyboard', async () => {
    const client = site.client('zzz', 'workstation-17.stress-analysis.example.com');
    await Promise.all(Array.from({ length: 500 }, () => client.checkout('viewer')));
    await using tab = await signedIn('holders?sort=user');
    const table = tab.page.getByRole('table', { name: 'Holders' });
    const total = Number(await table.getAttribute('aria-rowcount'));
    expect(total).toBeGreaterThan(500);
    expect(await tab.cutRows()).toEqual([]);
    const focusedRow = (index: number) => table.locator(`[aria-rowindex="${index}"]:focus`);
    await table.press('End');
    expect(await textOf(focusedRow(total))).toContain('zzz');
    expect(await table.getByRole('row').count()).toBeLessThan(50);
    // The long host name is cut short, except in the selected row.
    expect((await table.locator(`[aria-rowindex="${total - 1}"]`).boundingBox())?.height).toBeLessThan(36);
    expect((await focusedRow(total).boundingBox())?.height).toBeGreaterThan(36);
    expect(await tab.flaws()).toEqual([]);

    const { keyboard } = tab.page;
    await keyboard.press('PageUp');
    await keyboard.press('ArrowUp');
    await focusedRow(total - 11).waitFor();
    // The user, the feature, Revoke and Remove, and then out of the table.
    for (let step = 0; step < 5; step++) await keyboard.press('Tab');
    expect(await table.locator(':focus').count()).toBe(0);
    await table.press('End');
    await focusedRow(total).press('Enter');
    await tab.page.getByRole('heading', { name: 'User zzz' }).waitFor();
    await client.close();
  });

  it('lead from the search to the page of a feature', async () => {
    await using tab = await site.open();
    await tab.page.getByRole('searchbox').fill('fatigue');
    await tab.row('Features', 'fatigue').waitFor();
    await tab.page.keyboard.press('Enter');
    await tab.page.getByRole('heading', { name: 'Feature fatigue' }).waitFor();
  });

  it("find a service's checkout by its label, and show the label as text", async () => {
    await using service = site.client('web');
    await service.checkout('compare', { user: 'ann', project: 'apollo', label: '<b>trace-1</b>' });
    await using tab = await signedIn('search?q=trace-1');
    expect(await textOf(tab.row('Holders', 'ann'))).toMatch(/web.*apollo.*<b>trace-1<\/b>/s);
  });

  it('show no names or groups without a role', async () => {
    await using tab = await site.open(`${site.urlOf(1)}#/holders?group=structures&sort=user`);
    await tab.row('Holders', 'Name hidden').waitFor();
    expect(await textOf(tab.page.getByRole('main'))).not.toMatch(/emil|ws-|structures|\*\*\*/);
    await tab.page.goto(`${site.urlOf(1)}#/user?name=ivo`);
    await tab.shows('Sign in to see user details');
  });

  it('have a header of one row on a narrow screen', async () => {
    await using tab = await signedIn('user?name=emil', { ...narrow, colorScheme: 'dark' });
    expect((await tab.page.getByRole('main').boundingBox())?.y).toBeLessThanOrEqual(48);
    expect(await textOf(tab.page.getByRole('banner'))).toContain('demo');
    expect(await tab.flaws()).toEqual([]);
    await tab.button('Menu').click();
    expect(await tab.flaws()).toEqual([]);
    await tab.go('Holders');
    expect(await tab.page.getByRole('navigation', { name: 'Views' }).isVisible()).toBe(false);
  });
});
