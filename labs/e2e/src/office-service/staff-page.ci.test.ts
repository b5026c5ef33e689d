// @module-tag long
import { once } from 'node:events';
import { appendFile, cp, readdir, readFile } from 'node:fs/promises';
import { createServer, type RequestListener, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { launchChromium, needsChromium } from '@lic/support/chromium';
import { Office } from '@lic/vendor';
import { type CallContext, type Role, runCall } from '@lic/vendor/internal';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { faintFields, focusFlaw, tabFlaws } from '../browser/accessibility.ts';
import { brokenWords } from '../browser/broken-words.ts';
import { ServedOffice, vendorKey } from './served-office.ts';
import { StaffTab } from './staff-tab.ts';

const hostile = `"'></title><img src=x onerror=alert(1)>&amp;${'W'.repeat(60)}`;

describe.skipIf(needsChromium !== '')(`the staff's page${needsChromium}`, { timeout: 120_000 }, () => {
  const stack: (() => unknown)[] = [];
  let served: ServedOffice;
  let browser: Browser;
  let url: string;
  let clerk: CallContext;

  async function listen(onRequest: RequestListener): Promise<string> {
    const server = createServer(onRequest);
    stack.push(() => server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  beforeAll(async () => {
    served = await ServedOffice.make();
    stack.push(() => served[Symbol.asyncDispose]());
    const { office } = served;
    clerk = { office, clerk: { name: 'olga', role: 'admin' }, order: (...args) => office.issue(...args) };
    await served.sell('old');
    const service = await served.start('--staff-listen', '127.0.0.1:0', '--restored');
    const staffUrl = (await service.line('staff URL')).replace(/.* /, '');
    // The vendor's proxy serves the page below a path.
    const proxy = await listen((incoming, outgoing) => {
      const { method, headers, url: path = '' } = incoming;
      if (!path.startsWith('/office/')) outgoing.writeHead(404).end();
      else
        incoming.pipe(
          request(staffUrl, { method, headers, path: path.replace('/office', '') }, (answer) =>
            answer.pipe(outgoing.writeHead(answer.statusCode ?? 502, answer.headers)),
          ),
        );
    });
    url = `${proxy}/office/`;
    browser = await launchChromium();
    stack.push(() => browser.close());
  }, 120_000);
  afterAll(async () => {
    for (const stop of stack.toReversed()) await stop();
  });

  async function signIn(role: Role, options: Parameters<typeof StaffTab.open>[2] = {}): Promise<StaffTab> {
    const { token } = await runCall('addStaff', { name: `${role}-clerk`, role }, clerk);
    const tab = await StaffTab.open(browser, url, options);
    await tab.press('Sign in', { Token: token });
    return tab;
  }

  async function shop(...orders: readonly object[]): Promise<void> {
    const { token } = await runCall('shopToken', {}, clerk);
    for (const body of orders) expect((await served.ask('/v1/orders', { token, body })).status).toBeLessThan(300);
  }

  /** Leaves a sale and its refund, which waits. */
  const refund = (customer: string, reference: string) =>
    shop(
      { type: 'sale', customer, reference: 'in_1', products: { studio: 1 }, for: '1y', machines: 1 },
      { type: 'refund', customer, reference, of: 'in_1' },
    );

  const orderCount = async (customer: string) => (await served.office.customer(customer)).history.length;

  it('shows each role its controls, and lets an admin decide all that waits', async () => {
    await refund('gone', 're_1');
    await refund('kept', 're_2');
    await served.activate(await served.sell('plain'), 1);
    await served.activate(await served.sell('twin'), 1);
    const copy = served.folder.at('copy');
    await cp(served.folder.at('office'), copy, { recursive: true });
    await served.office.issue({ customer: 'twin', renew: '1y' }, { confirmed: true });
    await new Office(copy).issue({ customer: 'twin', add: { studio: 1 } }, { confirmed: true });
    const journal = (await readdir(copy, { recursive: true })).find((name) => name.endsWith('twin.jsonl')) ?? '';
    const last = (await readFile(join(copy, journal), 'utf8')).trimEnd().split('\n').at(-1);
    await appendFile(served.folder.at(`office/${journal}`), `${last}\n`);

    const support = ['Save', 'Show the key', 'Replace the key', 'Release'];
    const sales = ['Renew', 'Add', 'Reduce', 'Correct the name', 'Cancel the license', ...support, 'Undo'];
    const decisions = ['Accept', 'Dismiss'];
    const expected = [
      ['viewer', [], []],
      ['support', support, []],
      ['sales', sales, decisions],
      ['admin', sales, ['Approve all', ...decisions, 'Approve', 'Merge']],
    ] as const;
    for (const [role, ofCustomer, ofWaiting] of expected) {
      await using tab = await signIn(role);
      await tab.openCustomer('twin');
      expect(await tab.controls()).not.toContain('Renew');
      await tab.openCustomer('plain');
      expect(await tab.controls()).toEqual(ofCustomer);
      await tab.press('Waiting');
      expect(new Set(await tab.controls())).toEqual(new Set(ofWaiting));
      const status = ofWaiting.length === 0 ? 403 : 200;
      expect((await tab.page.goto(`${url}order?kind=sell`))?.status()).toBe(status);
    }

    await using tab = await signIn('admin');
    expect(await tab.press('Waiting')).not.toMatch(/--[a-z]/);
    expect(await tab.flaws()).toEqual([]);
    expect(await tab.press('Accept re_1')).toMatch(/Accept the order\?.*Accepting removes/s);
    expect(await tab.pressTwice('Accept the order')).toContain('The order was recorded.');
    await tab.press('Dismiss re_2');
    expect(await tab.press('Dismiss the order')).toContain('The order will be ignored.');
    expect(await tab.press('Approve old')).toContain('can be activated again');
    await tab.press('Approve all');
    await tab.press('Approve all customers');
    await tab.press('Merge');
    await tab.press('Preview');
    await tab.press((await tab.controls())[0] ?? '');
    expect(await tab.press('Waiting')).toContain('Nothing is waiting');
    const states = await Promise.all(['gone', 'kept', 'twin'].map((name) => served.office.customer(name)));
    expect(states.map(({ state }) => state)).toEqual(['cancelled', 'active', 'active']);
  });

  it('solves a support case, and puts no secret into a URL', async () => {
    const key = await served.sell('ann', { licensee: 'Ann Example', machines: 1 });
    await served.activate(key, 7);
    await served.office.issue(
      { customer: 'solo', hostId: 'host:m0000000000000009', products: { studio: 1 }, for: '1y' },
      { signer: vendorKey.privateKeyPem },
    );
    await using tab = await signIn('support');
    expect(await tab.openCustomer(key)).toContain('1 of 1 in use');
    await tab.press('Save', { 'E-mail': 'ann@example.com' });
    expect(await tab.openCustomer('ann@example.com')).not.toContain(key);
    expect(await tab.press('Release pc7')).toContain('Release the machine?');
    expect(await tab.press('Go back')).toContain('1 of 1 in use');
    await tab.press('Release pc7');
    expect(await tab.press('Release the machine')).toMatch(/0 of 1 in use.*support-clerk\s+Release of pc7/s);
    expect(await tab.press('Show the key')).toContain(key);
    await tab.press('Replace the key');
    expect((await tab.pressTwice('Replace the key')).match(/New license key/g)).toHaveLength(1);
    const replaced = await served.sales.key('ann');
    await tab.page.reload();
    expect(await tab.press('Show the key')).toContain(replaced);
    expect([(await served.activate(key, 8)).status, (await served.activate(replaced, 8)).status]).toEqual([404, 200]);
    expect(await tab.press('Save', { 'E-mail': '' })).toContain('erased');
    expect(await tab.find('ann@example.com')).toContain('No customer');

    await tab.openCustomer('solo');
    const [download] = await Promise.all([
      tab.page.waitForEvent('download'),
      tab.button('Download the latest file').click(),
    ]);
    expect(download.suggestedFilename()).toBe('solo-0001.lic');
    expect(await readFile(await download.path(), 'utf8')).toBe((await served.office.lastFile('solo')).text);
    expect(tab.requests.join()).not.toMatch(new RegExp(`${key}|${replaced}|example|lic-staff`));
    expect(await tab.press('Sign out')).toContain('Sign in');
    expect(await tab.press('Sign in', { Token: 'wrong' })).toContain('does not recognize this token');
    expect(await tab.flaws()).toEqual([]);
  });

  it('records an order once, and only as it was previewed', async () => {
    await served.sell('bob', { products: { studio: 5 } });
    await using tab = await signIn('sales');
    await tab.openCustomer('bob');
    await tab.press('Renew');
    expect(await tab.press('Preview', { 'Renew for': 'soon' })).toContain('expected a term');
    const preview = await tab.press('Preview', { 'Renew for': '1y' });
    const { stdout } = await served.lic('issue bob --renew 1y --dry-run');
    expect(preview).toContain(/compare 1\n.*\n +after +(.+)/.exec(stdout)?.[1]);
    await served.office.issue({ customer: 'bob', add: { studio: 2 } });
    expect(await tab.press('Confirm')).toContain('This is the new plan.');
    expect(await orderCount('bob')).toBe(2);
    const posted = tab.page.waitForRequest((one) => one.method() === 'POST');
    expect(await tab.press('Confirm')).toMatch(/The order was recorded.*sales-clerk\s+Renewal/s);
    const again = { data: (await posted).postData(), headers: { 'sec-fetch-site': 'same-origin' } };
    expect(await (await tab.page.request.post(`${url}order`, again)).text()).toContain('The order was recorded');
    expect(await orderCount('bob')).toBe(3);

    await tab.press('Add');
    await tab.press('Preview', { studio: '1', Desktops: '4' });
    await tab.press('Change the order');
    await tab.press('Preview', { studio: '3' });
    expect(await tab.press('Confirm')).toMatch(/studio × 10.*each of 6 desktops/s);
    await tab.press('Reduce');
    expect(await tab.press('Preview', { studio: '4' })).toContain('Warning:');
    expect(await tab.press('Confirm despite the warnings')).toContain('studio × 6');
    await tab.press('Cancel the license');
    await tab.press('Preview');
    expect(await tab.press('Confirm despite the warnings')).toContain('cancelled');
  });

  it('takes a new clerk through a sale, a correction, a refund and a return, and back', { tags: 'long' }, async () => {
    await using tab = await signIn('sales');
    /** Presses a control, and checks that the next view has a clerk's words and suits a phone. */
    async function press(name: string, fields?: Record<string, string>): Promise<string> {
      const text = await tab.press(name, fields);
      expect(text).not.toMatch(/--[a-z]|\blic \w|first, sale|startOver/);
      await tab.page.setViewportSize({ width: 320, height: 640 });
      expect(await brokenWords(tab.page)).toEqual([]);
      expect(await tab.page.evaluate('document.documentElement.scrollWidth')).toBe(320);
      await tab.page.setViewportSize({ width: 1280, height: 720 });
      return text;
    }
    const keyIn = (text: string): string => /The license key is (\S+)/.exec(text)?.[1] ?? expect.unreachable();
    const term = 'Term(?!s)';

    await press('Sell');
    const buyer = { Customer: 'dana', Licensee: 'Dnaa Example', 'E-mail': 'dana@example.com' };
    expect(await press('Preview', { ...buyer, Desktops: '10', studio: '1' })).toContain('A sale requires a “Term”');
    expect(await press('Preview', { [term]: '1y' })).toContain('each of 10 desktops');
    await tab.back();
    expect(await tab.page.getByLabel(/^Term(?!s)/).inputValue()).toBe('1y');
    await press('Preview');
    const key = keyIn(await press('Confirm'));
    expect(await tab.back()).toContain('will not be recorded again');
    await tab.page.goForward();
    expect(await tab.text()).toContain(key);

    await press('Correct the name');
    expect(await press('Preview', { Licensee: 'Dana Example' })).toMatch(/Licensee\s+Dnaa Example\s+Dana Example/);
    expect(await press('Confirm')).toMatch(/^Dana Example.*Correction.*Sale\s+\+1 studio/s);
    await press('Add');
    expect(await press('Preview', { Desktops: '20', [term]: '1y' })).toContain('“Term” applies to added products');
    expect(await press('Preview', { [term]: '' })).toMatch(/Desktops\s+10\s+30/);
    await press('Confirm');
    for (const _view of ['preview', 'form']) expect(await tab.back()).toContain('will not be recorded again');
    await press('Show the result');
    expect(await press('Undo dana-0003')).toContain('30 desktops instead of 10');
    expect(await press('Preview')).toContain('falls from 30 to 10');
    expect(await press('Confirm despite the warnings')).toMatch(/each of 10 desktops.*Undo of dana-0003.*undone/s);

    await served.activate(key, 21);
    for (const text of ['Dana Example <dana@example.com>', key]) {
      await tab.openCustomer(text);
      expect(await tab.back()).toContain('Dana Example');
      expect(await tab.page.getByRole('searchbox').inputValue()).toBe(text === key ? '' : text);
    }
    await press('Dana Example');
    await press('Release pc21');
    await press('Release the machine');
    expect(await tab.back()).toContain('will not be recorded again');
    expect(await press('Show the result')).toContain('0 of 10 in use');

    await press('Cancel the license');
    expect(await press('Preview', { Note: 'Refunded in full' })).toMatch(/Desktops\s+10\s+none/);
    await press('Confirm despite the warnings');
    expect((await served.activate(key, 22)).body.error.code).toBe('SALE_ENDED');

    await press('Sell again');
    await press('Preview', { [term]: '1y', Desktops: '2', studio: '1' });
    const newKey = keyIn(await press('Confirm'));
    expect((await served.activate(newKey, 22)).status).toBe(200);
    expect(await tab.flaws()).toEqual([]);
    expect(await press('Customers')).toMatch(/Dana Example\s+dana\s+active/);
    expect(await tab.flaws()).toEqual([]);
    await press('Overview');
    expect(tab.requests.join()).not.toMatch(new RegExp(`${key}|${newKey}|example`, 'i'));
  });

  it('can be used by keyboard at 400 % zoom, in the language C', async () => {
    await served.activate(await served.sell('keys', { licensee: 'Keys & Sons' }), 31);
    // The page has no script, so the language reaches it only in this header.
    const extraHTTPHeaders = { 'accept-language': 'C' };
    await using tab = await signIn('admin', { viewport: { width: 320, height: 256 }, extraHTTPHeaders });
    const { page } = tab;
    async function check(): Promise<void> {
      // The browser applies `autofocus` when it next draws the page.
      await expect.poll(() => focusFlaw(page), { timeout: 20_000 }).toBeUndefined();
      expect([await tabFlaws(page), await faintFields(page)]).toEqual([[], []]);
    }
    await tab.find('keys');
    expect((await tab.card('Customers').getByRole('link').boundingBox())?.height).toBeGreaterThanOrEqual(24);
    await tab.press('Keys & Sons');
    await check();
    await tab.press('Release pc31');
    await check();
    await tab.press('Release the machine');
    await check();
    await tab.press('Sell');
    await page.getByText('More options').press('Enter');
    await check();
  });

  it('shows hostile text as text in each view, on a narrow and dark screen', async () => {
    await using tab = await signIn('admin', { viewport: { width: 320, height: 640 }, colorScheme: 'dark' });
    async function check(text: string, expected = hostile): Promise<void> {
      expect(text).toContain(expected);
      expect([await tab.page.locator('img').count(), await tab.flaws()]).toEqual([0, []]);
      expect(await faintFields(tab.page)).toEqual([]);
    }
    await tab.press('Sell');
    await tab.page.getByText('More options').click();
    const fields = tab.page.locator('main label input:not([type])');
    for (const field of await fields.all()) await field.fill(hostile);
    await check(await tab.press('Preview'), "can't be accepted");
    for (const field of await fields.all()) expect(await field.inputValue()).toBe(hostile);
    const valid = { Customer: 'eve', Maintenance: '', 'Terms of': '', Desktops: '1', studio: '1' };
    await check(await tab.press('Preview', { ...valid, 'Term(?!s)': '30d', 'E-mail': "o'eve@example.com" }));
    await tab.press((await tab.controls())[0] ?? '');
    await tab.page.reload();
    const key = await served.sales.key('eve');
    expect(await tab.text()).toContain(key);
    expect((await served.office.customer('eve')).history).toMatchObject([{ reference: hostile, note: hostile }]);
    await served.activate(key, 9, { name: `\u202e${hostile}` });
    await check(await tab.find(hostile));
    await check(await tab.openCustomer("o'eve@example.com"));
    expect(await tab.text()).not.toContain('\u202e');
    await tab.page.getByRole('button', { name: /^Release/ }).click();
    await tab.shows('Release the machine?');
    await check(await tab.text(), '<img src=x');
    await check(await tab.press('Overview'));
    await refund('mallory', hostile.replaceAll(' ', '/').slice(0, 100));
    await check(await tab.press('Waiting'), '<img/src=x');
    await tab.page.goto(`${url}customer?${new URLSearchParams({ customer: hostile, done: hostile }).toString()}`);
    await check(await tab.text(), '<img src=x');
  });

  it('refuses the form of another origin, although the browser sends the cookie', async () => {
    const key = await served.sell('carl');
    await using tab = await signIn('admin');
    const other = await listen((_, response) =>
      response.setHeader('content-type', 'text/html').end(`<form method="post" action="${url}replace-key">
        <input name="customer" value="carl"><button name="confirmed" value="yes">Win</button></form>`),
    );
    await tab.page.goto(other);
    const posted = tab.page.waitForRequest((one) => one.method() === 'POST');
    expect(await tab.press('Win')).toContain('submitted from another site');
    expect(await (await posted).headerValue('cookie')).toContain('lic-office=');
    expect(await served.sales.key('carl')).toBe(key);
  });

  it("has the console's colours", async () => {
    const theme = await readFile(join(import.meta.dirname, '../../../../apps/console/src/styles/theme.css'), 'utf8');
    const coloursIn = (text: string) => text.match(/--[\w-]+: light-dark\(.*?\)/g);
    expect(coloursIn(await (await fetch(url)).text())).toEqual(coloursIn(theme));
  });
});
