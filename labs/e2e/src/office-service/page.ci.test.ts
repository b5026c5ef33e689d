import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { ed25519Scheme, parseLicense } from '@lic/core';
import { launchChromium, needsChromium } from '@lic/support/chromium';
import { withProof } from '@lic/vendor/internal';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { accessibilityViolations, faintFields, focusFlaw, tabFlaws } from '../browser/accessibility.ts';
import { brokenWords } from '../browser/broken-words.ts';
import { activation, ServedOffice, vendorKey } from './served-office.ts';

describe.skipIf(needsChromium !== '')(`the customers' page${needsChromium}`, { timeout: 120_000 }, () => {
  let served: ServedOffice;
  let browser: Browser;
  let page: Page;
  const targets = new Set<string | undefined>();
  /** The vendor's proxy, which serves the page below a path. */
  const proxy = createServer((incoming, outgoing) => {
    const { method, headers, url } = incoming;
    targets.add(url);
    incoming.pipe(
      request(served.url, { method, headers, path: url?.replace('/licensing', '/') }, (answer) =>
        answer.pipe(outgoing.writeHead(answer.statusCode ?? 502, answer.headers)),
      ),
    );
  });

  beforeAll(async () => {
    served = await ServedOffice.make();
    [browser] = await Promise.all([launchChromium(), served.start(), once(proxy.listen(0, '127.0.0.1'), 'listening')]);
    page = await (await browser.newContext()).newPage();
    await page.goto(`http://127.0.0.1:${(proxy.address() as AddressInfo).port}/licensing`);
  }, 120_000);
  afterAll(async () => {
    await browser.close();
    proxy.close();
    await served[Symbol.asyncDispose]();
  });

  /** Presses a button, and returns the text of the next page. */
  async function press(name: string): Promise<string> {
    await Promise.all([page.waitForEvent('load'), page.getByRole('button', { name }).click()]);
    return (await page.locator('main').textContent()) ?? '';
  }

  async function enter(key: string): Promise<string> {
    await page.getByLabel('License key').fill(key);
    return press('Show my machines');
  }

  async function paste(offlineRequest: object): Promise<string> {
    await page.getByLabel('paste').fill(`Hello,\n${JSON.stringify(offlineRequest).replace(/.{72}/g, '$&\n')}`);
    return press('Get the license');
  }

  async function download(): Promise<string> {
    const [file] = await Promise.all([
      page.waitForEvent('download'),
      page.getByRole('link', { name: 'Download' }).click(),
    ]);
    return readFile(await file.path(), 'utf8');
  }

  it('lists the machines of a key as text, and releases one', async () => {
    const vendor = { name: 'Acme <i>Tools</i>', support: 'help@example.com', renew: 'https://example.com/?a="b"' };
    await served.writeCatalog({ page: vendor });
    const key = await served.sell('solo', { licensee: 'Müller & <b>Sons</b>' });
    const { token } = (await served.activate(key, 1)).body;
    await served.activate(key, 2, { name: '"><i>laptop' });
    expect(await enter(key.toLowerCase())).toMatch(/Müller & <b>Sons<\/b>.*2 of 2.*pc1.*"><i>laptop/s);
    expect(await page.locator('main').textContent()).toMatch(/Acme <i>Tools<\/i>.*\w+ × \d until/s);
    expect(await page.locator('main').textContent()).not.toMatch(/=|lic setup|Place/);
    const links = await page.getByRole('link').all();
    expect(await Promise.all(links.map((one) => one.getAttribute('href')))).toEqual([
      vendor.renew,
      'mailto:help@example.com',
    ]);
    expect(await press('Release pc1')).toMatch(
      /Release pc1\?.*one move.*allows 2 moves between machines at a time.*currently in progress: 0\..*immediately/s,
    );
    expect(await accessibilityViolations(page)).toEqual([]);
    expect(await press('No, keep it')).toContain('2 of 2');
    await press('Release pc1');
    expect(await press('Yes, release it')).toMatch(/was released.*1 of 2/s);
    expect((await served.refresh(token)).body.error.code).toBe('MACHINE_RELEASED');
    expect((await served.activate(key, 3)).status).toBe(200);
    expect([...targets]).toEqual(['/licensing']);
    expect(await accessibilityViolations(page)).toEqual([]);
    // The policy would block a style whose hash is wrong.
    expect((await page.locator('main').boundingBox())?.width).toBeLessThan(800);
  });

  it('breaks no heading within a word on a phone', async () => {
    const key = await served.sell('phone');
    await served.activate(key, 1, { name: 'WORKSTATION-ACCOUNTING-0017.intranet.example.com' });
    await served.activate(key, 2);
    await served.sales.release('phone', 'pc2');
    await page.setViewportSize({ width: 320, height: 640 });
    await enter(key);
    expect(await brokenWords(page)).toEqual([]);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(320);
    await page.setViewportSize({ width: 1280, height: 720 });
  });

  it('moves the focus to the answer of each form, and promises an ended license no activation', async () => {
    const key = await served.sell('ended');
    await served.activate(key, 1);
    await served.office.issue({ customer: 'ended', cancel: true }, { confirmed: true });
    async function check(text: string): Promise<void> {
      await page.locator(':focus', { hasText: text }).waitFor();
      expect([await focusFlaw(page), await tabFlaws(page), await faintFields(page)]).toEqual([undefined, [], []]);
    }
    await enter('wrong');
    await check('key');
    await enter(key);
    await check('ended');
    expect(await press('Release pc1')).toContain("You can't activate another machine, because this license is no");
    await check('Release pc1?');
    await press('Yes, release it');
    await check('was released');
  });

  it('warns before a release that leaves no move for another machine', async () => {
    await served.writeCatalog({ activation: { earlyMoves: 0 } });
    const key = await served.sell('fixed', { machines: 1 });
    await served.activate(key, 1);
    await enter(`"${key}".`);
    const [, day] = /can't activate another machine before ([\d-]+)/.exec(await press('Release pc1')) ?? [];
    await press('Yes, release it');
    expect((await served.activate(key, 2)).body.error.message).toContain(`available on ${day}`);
  });

  it("tells a replaced key no more than another office's, and releases nothing for it", async () => {
    await using other = await ServedOffice.make();
    const unknown = await enter(await other.sell('solo'));
    const key = await served.sell('replaced');
    await served.activate(key, 1);
    await enter(key);
    await press('Release pc1');
    await served.sales.key('replaced', { replace: true });
    expect(await press('Yes, release it')).toBe(unknown);
    expect(await enter(key)).toBe(unknown);
    expect((await served.sales.sale('replaced')).machines).toMatchObject([{ isReleased: false }]);
  });

  it("exchanges a desktop's request if the catalog consents, also as a file that PowerShell has written", async () => {
    const body = activation(await served.sell('offline', { for: '2060-01-31' }), 1);
    expect(await press('Get the license')).toContain('paste its text.');
    expect(await paste(body)).not.toContain('Download');
    await served.writeCatalog({ activation: { offline: true } });
    const buffer = Buffer.from(`\ufeff${JSON.stringify(body)}\r\n`, 'utf16le');
    await page.getByLabel('Choose').setInputFiles({ name: 'request.json', mimeType: 'text/plain', buffer });
    await press('Get the license');
    expect(parseLicense(await download())).toMatchObject({ features: [{ expiresAt: '2060-01-31' }] });
    expect(await enter(body.key)).toContain('Only the vendor can release this machine');
  });

  it("exchanges three servers' requests for one answer", async () => {
    const key = await served.sell('site', { machines: undefined });
    const servers = [1, 2, 3].map((rank) => `tls://lic${rank}.example.com:7411`);
    for (const rank of [1, 2, 3]) {
      const fields = { key, servers, rank, hostId: activation(key, rank).hostId, run: String(rank).repeat(16) };
      const text = await paste(await withProof('register', { licSetup: 1, ...fields }, await ed25519Scheme.generate()));
      expect(text).toContain(rank < 3 ? 'lic3.example.com' : 'Download lic-answer.json');
    }
    const { text: license } = await served.office.lastFile('site');
    expect(JSON.parse(await download())).toMatchObject({ issued: { license, vendorKey: vendorKey.publicKey } });
    expect(await enter(key)).toContain(servers.join(''));
  });
});
