// @module-tag long
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Client, Grant } from '@lic/client';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import type { Browser, BrowserContext, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { type ServedPage, serveExamplePage } from './example-page.ts';
import { launchFirefox, needsFirefox } from './firefox.ts';

// The objects that the example page exposes for the browser's console.
declare const client: Client;
declare const seat: () => Grant | undefined;
declare const addEventListener: EventTarget['addEventListener'];

/** Longer than any wait of these tests, so that a seat is never freed by its lease. */
const leaseSeconds = 600;

describe.skipIf(needsFirefox !== '')(`a page in Firefox${needsFirefox}`, () => {
  /** Another site, which has a page and a file to download. */
  const otherSite = createServer(({ url }, response) => {
    if (url === '/file') response.setHeader('Content-Disposition', 'attachment');
    response.setHeader('Content-Type', 'text/html').end('Another site');
  });
  let otherUrl: string;
  let triad: TriadUnderTest;
  let served: ServedPage;
  let browser: Browser;
  let context: BrowserContext;
  let page: Page;

  beforeAll(async () => {
    const features = [
      { name: 'compare', version: '12.0', count: 2, leaseSeconds },
      { name: 'merge', version: '12.0', count: 2, leaseSeconds, reclaim: 'disconnect' },
    ];
    triad = await TriadUnderTest.start(features, ['failback=sticky', 'origins=["*"]']);
    served = await serveExamplePage(triad);
    await once(otherSite.listen(0, '127.0.0.1'), 'listening');
    otherUrl = `http://127.0.0.1:${(otherSite.address() as AddressInfo).port}`;
    browser = await launchFirefox();
    context = await browser.newContext();
  }, 180_000);
  afterAll(async () => {
    await browser?.close();
    otherSite.close();
    await served?.[Symbol.asyncDispose]();
    await triad?.[Symbol.asyncDispose]();
  });
  beforeEach(async () => {
    page = await context.newPage();
    await page.goto(served.url);
  });
  afterEach(async () => {
    await page.close();
    await untilGranted([]);
  });

  /** Takes a seat with the page's button, and returns the id of its grant. */
  const takeSeat = async (tab = page): Promise<string | undefined> => {
    await tab.waitForFunction(() => 'client' in globalThis);
    await tab.getByRole('button', { name: 'Take a seat' }).click();
    await tab.getByText('holding').waitFor();
    return tab.evaluate(() => seat()?.id);
  };
  const untilGranted = (ids: readonly (string | undefined)[]) =>
    triad.until(`the grants are [${ids}]`, ({ grants }) => grants.map(({ id }) => id).join() === ids.join(), 30_000);
  const untilResumed = (): Promise<void> => page.locator('[data-event=resumed]').first().waitFor();
  const navigateTo = (url: string): Promise<unknown> => page.evaluate(`location.href = ${JSON.stringify(url)}`);

  it('frees its seat at each reload, and when it is closed', async () => {
    for (let reloads = 0; reloads < 2; reloads++) {
      await takeSeat();
      await page.reload();
      await untilGranted([]);
    }
    await takeSeat();
    await page.close();
    await untilGranted([]);
  });

  it('frees its seat when the user leaves for another site, and works after the back button', async () => {
    await takeSeat();
    await page.goto(otherUrl);
    await untilGranted([]);
    await page.evaluate('history.back()');
    await page.waitForURL(served.url);
    await untilGranted([await takeSeat()]);
  });

  it('frees its seats if it checks one in while it unloads', async () => {
    await takeSeat();
    await page.evaluate(async () => {
      const grant = await client.checkout('compare');
      // This listener runs before the one that closes the client.
      addEventListener('pagehide', () => void grant.checkin().catch(() => {}), { capture: true });
    });
    await page.reload();
    await untilGranted([]);
  });

  it('keeps its seat during a download, although Firefox closes the connection', async () => {
    const grant = await takeSeat();
    await navigateTo(`${otherUrl}/file`);
    await untilResumed();
    await untilGranted([grant]);
    expect(await page.locator('[data-event=lost], [data-event=ended]').allInnerTexts()).toEqual([]);
  });

  it('loses a seat with reclaim: disconnect to a download in its own tab', async () => {
    const grant = await takeSeat();
    const tied = await page.evaluateHandle(() => client.checkout('merge'));
    await navigateTo(`${otherUrl}/file`);
    await untilResumed();
    expect(await tied.evaluate(({ state }) => state)).toBe('ended');
    await untilGranted([grant]);
  });

  it('keeps its seat when a duplicate of its tab takes another, reloads and closes', async () => {
    const grant = await takeSeat();
    // Like a duplicated tab, a window that the page opens gets a copy of its sessionStorage.
    const [duplicate] = await Promise.all([page.waitForEvent('popup'), page.evaluate('void open(location.href)')]);
    await untilGranted([grant, await takeSeat(duplicate)]);
    await duplicate.reload();
    await untilGranted([grant]);
    await duplicate.close();
    await untilGranted([grant]);
    expect(await page.locator('[data-event=lost], [data-event=ended]').allInnerTexts()).toEqual([]);
  });

  it('keeps its seat while the leader dies, and frees it at a reload afterwards', async () => {
    const grant = await takeSeat();
    const leader = await triad.healthyLeader();
    triad.killServer(leader);
    await untilResumed();
    await untilGranted([grant]);
    await page.reload();
    await untilGranted([]);
    triad.startServer(leader);
  });
});
