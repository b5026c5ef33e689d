import { readFile } from 'node:fs/promises';
import { usageSchema } from '@lic/protocol/internal/api';
import { unusedFeatures } from '@lic/setup/src/demo/features.ts';
import { needsChromium } from '@lic/support/chromium';
import { until } from '@lic/support/waiting';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type ConsoleTab, textOf } from './console-tab.ts';
import { Site } from './site.ts';

describe.skipIf(needsChromium !== '')(`usage in the console${needsChromium}`, () => {
  let site: Site;
  let tab: ConsoleTab;
  beforeAll(async () => {
    site = await Site.demo();
    tab = await site.open();
    await tab.signIn(site.triad.token);
  });
  afterAll(async () => {
    await using _site = site;
    await tab?.[Symbol.asyncDispose]();
  });

  async function visit(route: string, text: string | RegExp): Promise<void> {
    await tab.page.goto(`${site.urlOf(1)}#/${route}`);
    await tab.shows(text);
    await tab.loaded();
  }
  /** The one click that leads from the overview to the usage view. */
  async function openUsage(): Promise<void> {
    await visit('overview', 'Most in demand');
    await tab.go('Usage');
  }
  const names = (table: string) =>
    tab.page.getByRole('table', { name: table, exact: true }).getByRole('rowheader').locator('bdi').allTextContents();
  const feature = (name: string) => textOf(tab.row('Use of all features', new RegExp(`^${name} `)));
  async function explained(name: string): Promise<string> {
    await tab
      .row('Use of all features', new RegExp(`^${name} `))
      .getByText('Why?')
      .click();
    return feature(name);
  }
  const figures = () => textOf(tab.page.locator('.figures'));
  const chart = (title: string) => tab.page.getByRole('img', { name: new RegExp(`^${title}`) });

  /** The server's figures for the period that the page shows. */
  async function summary() {
    const [from, to] = await Promise.all(
      ['From', 'To'].map((name) => tab.page.getByLabel(name, { exact: true }).inputValue()),
    );
    return usageSchema.parse(await site.admin({ verb: 'usageSummary', from, to, zone: 'Europe/Berlin' }));
  }

  async function saved(button: string): Promise<string> {
    const download = tab.page.waitForEvent('download');
    await tab.button(button).click();
    return readFile(await (await download).path(), 'utf8');
  }

  /** The distinct beginnings of a saved file's rows. */
  async function savedRows(button: string, cells: number): Promise<string[]> {
    const lines = (await saved(button)).split('\r\n').slice(1, -1);
    return [...new Set(lines.map((line) => line.split(',', cells).join(' ').replaceAll('"', '')))];
  }

  it('says after one click what to cancel, and after two lists only that', async () => {
    await openUsage();
    const unused =
      (await summary()).features?.flatMap(({ feature, advice }) => (advice?.action === 'cancel' ? feature : [])) ?? [];
    expect(unused).toEqual(expect.arrayContaining(Object.keys(unusedFeatures)));
    expect(await feature('piping')).toMatch(/Cancel\s+due [\d-]{10}\s+Cancel this unused feature. Why\?\s*$/);
    expect(await explained('piping')).toMatch(/Not used in \d+ days.*saves €17,600 a year/s);
    await tab.page.getByRole('button', { name: /^To cancel \d+ features saves €/ }).click();
    await tab.shows(/^\d+ of \d+ features/);
    expect(await names('Use of all features')).toEqual(unused);
    expect(await savedRows('Save CSV of features', 1)).toEqual(unused);
  });

  it('says after two clicks how many to buy', async () => {
    await openUsage();
    await tab.page.getByRole('button', { name: /^To buy/ }).click();
    await tab.shows(/^\d+ of \d+ features/);
    const scarce =
      (await summary()).features?.filter(({ advice, licensed }) => advice?.action === 'buy' && licensed !== 0) ?? [];
    expect(scarce.map((row) => row.feature)).toContain('merge');
    expect(await names('Use of all features')).toEqual(scarce.map((row) => row.feature));
    const { change, recommended, range, due } = scarce.find((row) => row.feature === 'merge')!.advice!;
    expect((await feature('merge')).replaceAll(/\s+/g, ' ')).toContain(
      `Buy ${change} due ${due} Buy ${range ? 'about ' : ''}${change} more`,
    );
    expect(await explained('merge')).toMatch(
      new RegExp(`for a total of ${recommended}.*prevented waits or denials for \\d+ people, at €`, 's'),
    );
  });

  it('begins with what to renew, says what the advice rests on, and takes a target', async () => {
    await openUsage();
    expect(await feature('mesher')).toContain('Renew');
    expect(await feature('cam')).toMatch(/0\s+no longer licensed/);
    expect(await textOf(tab.page.getByRole('button', { name: /^To buy/ }))).not.toMatch(/\bcam\b/);
    expect((await names('Use of all features')).slice(0, 2)).toEqual(['cam', 'mesher']);
    await tab.button('12 months').click();
    await tab.shows(/days of records out of the \d+ days selected/);
    await tab.button('90%').click();
    await tab.shows('90% of requests');
  });

  it('says after two clicks who holds seats for long', async () => {
    await openUsage();
    await tab.openTab('Long holds');
    expect(await textOf(tab.row('Long checkouts', 'kira'))).toContain('merge: { idle: 1h }');
    expect(await saved('Save CSV of longHolds')).toContain('\r\nkira,merge,12.0,,grant,');
  });

  it('says after two clicks what the group structures costs', async () => {
    await openUsage();
    await tab.openTab('Costs');
    const eurosIn = (text: string) => Number(/€([\d,.]+)/.exec(text)?.[1]?.replaceAll(',', ''));
    const shown = eurosIn(await textOf(tab.row('Use by group', 'structures')));
    const { cents = 0 } = (await summary()).costs?.groups.find(({ name }) => name === 'structures') ?? {};
    // The period ends now, so it has grown a little.
    expect((100 * shown) / cents).toBeCloseTo(1, 2);
    const shares = await tab.page.locator('.share').allTextContents();
    const whole = shares.reduce((sum, share) => sum + Number.parseFloat(share), 0);
    expect(whole, 'with the unused seats').toBeCloseTo(100, 0);
    expect(await saved('Costs as CSV')).toMatch(/\r\nstructures,fatigue,used,[\d.]+,EUR/);
    expect(await tab.flaws()).toEqual([]);

    await tab.page.getByRole('link', { name: 'structures' }).click();
    await tab.row('Features of the payer', 'fatigue').waitFor();
    const rows = await tab.page.getByRole('row').filter({ hasText: '€' }).allTextContents();
    expect(rows.reduce((sum, row) => sum + eurosIn(row.replace(/(\.\d\d)/, '$1 ')), 0)).toBeCloseTo(shown, 2);
    for (const button of ['Usage as CSV', 'Costs as CSV']) expect(await saved(button)).not.toContain('design');
    expect(await savedRows('Costs as CSV', 1)).toEqual(['structures']);
    await tab.button('By project').click();
    await tab.row('Use by project', 'certification').waitFor();

    await visit('groups?name=structures', 'View holders');
    await tab.page.getByRole('link', { name: 'View costs' }).click();
    await tab.shows(/structures costs €[\d,.]+ in this period/);
  });

  it('shows each kind of feature with its own figures, and sorts them', async () => {
    await openUsage();
    // The demo's history differs with the weekday and the time at which it ends.
    const { peak } = (await summary()).features.find((row) => row.feature === 'tokens')!;
    expect(await feature('fatigue')).toMatch(/Drop \d+.*The shortages occurred before the count was raised to 14/s);
    expect(await feature('flow')).toContain('Uses the token pool tokens');
    expect(await explained('vault')).toMatch(/25 owners, 8 idle.*3 people could not get a seat/s);
    expect(await feature('export')).toMatch(/Metered: [\d,]+ units used/);
    for (const name of ['solver', 'cam']) expect(await feature(name), 'other denials').toMatch(/\s[1-9]\d*\s+Renew/);
    expect(await explained('cam')).toMatch(/no longer licensed, and \d+ (people were|person was) denied/);
    await tab.button('Licensed').click();
    await tab.page.locator('[aria-sort]').waitFor();
    expect((await names('Use of all features')).slice(0, 3)).toEqual(['viewer', 'export', 'cores']);
    expect(await saved('Save CSV of features')).toMatch(/\r\nwelding,12.0,floating,/);
    await tab.openTab('Denials');
    expect(await textOf(tab.row('Denials by cause', 'EXCLUDED'))).toMatch(/solver\s+Policy\s+Excluded/);

    await visit('usage?feature=flow', 'flow uses seats from tokens');
    expect(await figures()).toMatch(new RegExp(`Share of tokens\\s+[\\d.]+%.*Peak of tokens\\s+${peak} of 100`, 's'));
    await chart('tokens 1.0: the whole pool').waitFor();
    await visit('usage?feature=vault', 'Idle owners');
    expect(await figures()).toMatch(/Owners\s+25 of 25.*Idle owners\s+8.*Denied\s+3 people/s);
    expect(await tab.card('Idle owners').getByRole('link').count()).toBe(8);
    await visit('usage?feature=export', 'Units used');
    // The lowest value is 0 only if the period has the start of a month, and nothing was used in that step.
    expect(await chart('export 1.0: units').getAttribute('aria-label')).toMatch(/Used so far: [\d,]+ to [1-9]/);
  });

  it('keeps to one version in the heading, the advice, the chart and the files', async () => {
    async function expectReportOn(pool: string): Promise<void> {
      await chart(`${pool}: seats in use`).waitFor();
      expect(await textOf(tab.page.getByRole('navigation', { name: 'Related views' }))).toContain(`› ${pool}`);
      expect(await textOf(tab.page.locator('.banner'))).toContain(`${pool}:`);
      for (const button of ['CSV by day', 'Save CSV of heat']) expect(await savedRows(button, 2)).toEqual([pool]);
    }
    await visit('usage?feature=cad', 'in steps of');
    await expectReportOn('cad 12.0');
    await tab.button('Version 11.0').click();
    await expectReportOn('cad 11.0');

    for (const pool of ['cad 11.0', 'cad 12.0']) {
      await tab.go('Seats');
      await tab.page.getByRole('link', { name: pool }).click();
      await chart(`${pool}: seats in use`).waitFor();
      await tab.page.getByRole('link', { name: 'Usage report and advice' }).click();
      await tab.shows(`Estimates for ${pool}`);
      await tab.page.getByRole('link', { name: 'Holders, terms and rules' }).click();
      await tab.card('Timeline').waitFor();
      await chart(`${pool}: seats in use`).waitFor();
    }

    await visit('usage?find=cad+11', /^1 of \d+ features/);
    expect(await savedRows('Save CSV of features', 2)).toEqual(['cad 11.0']);
  });

  it('opens the holders at their first row on a phone', async () => {
    await using phone = await site.open(site.urlOf(1), { viewport: { width: 390, height: 800 }, isMobile: true });
    await phone.signIn(site.triad.token);
    await phone.go('Holders');
    await phone.row('Holders', 'Revoke').waitFor();
    const offsets = await phone.page.evaluate(`(({ scrollTop, scrollLeft, scrollWidth, clientWidth }) =>
      [scrollX, scrollTop, scrollLeft, scrollWidth - clientWidth])(document.querySelector('.scroller'))`);
    expect(offsets).toEqual([0, 0, 0, 0]);
  });

  it('counts the denials of two versions once', async () => {
    const client = site.client('nils');
    await Promise.allSettled(Array.from({ length: 15 }, () => client.checkout('cad')));
    const { features = [], denials } = await until('a denial of cad', async () => {
      const usage = await summary();
      return usage.denials.some((row) => row.feature === 'cad') ? usage : undefined;
    });
    const times = denials
      .filter((row) => row.feature === 'cad' && row.cause === 'capacity')
      .reduce((sum, row) => sum + row.times, 0);
    let shown = 0;
    for (const { version } of features.filter((row) => row.feature === 'cad')) {
      await visit(`usage?feature=cad&version=${version}`, `cad ${version}:`);
      shown += Number(/(\d+) denial/.exec(await figures())?.[1] ?? 0);
    }
    expect([shown, times > 0]).toEqual([times, true]);
  });

  it('draws the licensed count as it was, zooms, and has the values as text', async () => {
    await visit('usage?feature=fatigue', 'in steps of');
    const plot = chart('fatigue 2.4: seats in use');
    expect(await plot.getAttribute('aria-label')).toContain('Licensed: 4 to 14.');
    expect(await chart('Queue').getAttribute('aria-label')).toMatch(/Waiting: 0 to [1-9]/);

    await plot.hover({ position: { x: 100, y: 50 } });
    await tab.shows(/^Licensed 4$/);
    await tab.page.mouse.down();
    await plot.hover({ position: { x: 200, y: 50 } });
    await tab.page.mouse.up();
    await chart('fatigue.*Licensed: 4\\.').waitFor();
    expect(tab.page.url()).toContain('zoom=');
    await tab.button('Peak day').click();
    // The peak is on the day of the purchase, or later.
    await chart('fatigue.*Licensed: (4 to )?14\\.').waitFor();
    await tab.page.getByText('Show as a table').click();
    expect(await textOf(tab.row('Chart values', '00:00'))).toMatch(/\s1?4\s/);
    expect(await tab.flaws()).toEqual([]);
  });

  it('estimates fewer seats beside more, and says what it assumes', async () => {
    await visit('usage?feature=merge', 'With the licensed');
    await tab.page.getByRole('spinbutton', { name: 'fewer seats' }).fill('7');
    await tab.page.getByRole('spinbutton', { name: 'more seats' }).fill('99');
    expect(await textOf(tab.row('With more', '99 more'))).toMatch(/107 seats\s+none/);
    expect(await textOf(tab.row('With fewer', '7 fewer'))).toMatch(/1 seat\s+[1-9]/);
    expect(await textOf(tab.page.getByRole('list', { name: 'Assumptions' }))).toMatch(/denied checkout/i);
    expect(await tab.card('By weekday and hour').getByRole('cell').count()).toBe(7 * 24);
  });

  it('shows the progress of an estimate until it is done', async () => {
    // A fake answer, since the servers finish an estimate of this site immediately.
    await tab.page.route(/usage\/estimate/, (request) => request.fulfill({ json: { progress: 0.4 } }));
    await tab.page.goto(`${site.urlOf(1)}#/usage?feature=compare`);
    const bar = tab.page.getByRole('progressbar', { name: 'Progress of the estimate' });
    await bar.and(tab.page.locator('[value="0.4"]')).waitFor();
    await tab.page.unrouteAll({ behavior: 'wait' });
    await tab.shows('With the licensed 25 seats');
    await bar.waitFor({ state: 'detached' });
  });

  it('fits charts to paper, and refuses a period that ends before it begins', async () => {
    await visit('usage?feature=render', 'in steps of');
    await tab.page.evaluate("dispatchEvent(new Event('beforeprint'))");
    await tab.page.locator('.on-paper canvas[width="640"]').first().waitFor();
    await tab.page.evaluate("dispatchEvent(new Event('afterprint'))");
    await tab.page.getByLabel('From', { exact: true }).fill('2999-01-01');
    await tab.shows('is earlier than the start');
    await tab.loaded();
    expect(await tab.page.getByRole('alert').count()).toBe(1);
  });

  it('has a page for each feature, which shows reserved seats', async () => {
    await tab.go('Seats');
    expect(await textOf(tab.row('Features', 'crash'))).toMatch(/Reserved only\s+0 of 5\s+5\s/);
    await tab.page.getByRole('link', { name: 'crash 9.0' }).click();
    expect(await textOf(tab.row('Rules', 'reserve'))).toContain('reserve group structures 5');
    await chart('crash 9.0: seats in use').waitFor();
    await tab.card('Terms').getByText('DEMO-0042').waitFor();
    expect(await textOf(tab.card('Timeline'))).toMatch(/Now\s+5\s+From .*\s+none/);
  });

  it('has no flaws on a dark, narrow screen', { tags: 'long' }, async () => {
    await tab.page.emulateMedia({ colorScheme: 'dark' });
    await tab.page.setViewportSize({ width: 320, height: 640 });
    for (const [route, text] of [
      ['usage?tab=payers', 'The licenses cost'],
      ['usage?tab=holds', 'Long borrows'],
      ['usage?feature=flow', 'With the licensed'],
      ['feature?name=cad', 'in steps of'],
    ] as const) {
      await visit(route, text);
      expect(await tab.flaws(), route).toEqual([]);
    }
  });
});
