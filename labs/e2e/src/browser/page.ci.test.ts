import type { Client, Grant } from '@lic/client';
import { launchChromium, needsChromium } from '@lic/support/chromium';
import { freeBasePort } from '@lic/support/free-ports';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { sleep, until } from '@lic/support/waiting';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openInBackground } from './background-page.ts';
import { type ServedPage, serveExamplePage } from './example-page.ts';

// The objects that the example page exposes for the browser's console.
declare const client: Client;
declare const seat: () => Grant | undefined;
/** Set by {@link takeNap}. */
declare const nap: { readonly grant: Grant; readonly told: { readonly event: string; readonly atMs: number }[] };

/** The lease of `nap`. It is short, since pages must sleep for longer. Its tests allow it to run out at any time. */
const napLeaseMs = 3_000;
/** The lease of `watch`. A page on a busy machine must get an answer from the servers within that time. */
const watchLeaseMs = 8_000;
/** How long the servers keep a silent page's seat after the lease. It leaves time to wake on a busy machine. */
const marginMs = 12_000;

describe.skipIf(needsChromium !== '')(`a page in Chromium${needsChromium}`, () => {
  let triad: TriadUnderTest;
  let served: ServedPage;
  let browser: Browser;

  beforeAll(async () => {
    const features = [
      { name: 'compare', version: '12.0', count: 2 },
      // The goodbye of one test's page may arrive after the next page's checkout.
      { name: 'nap', version: '12.0', count: 2, leaseSeconds: napLeaseMs / 1_000 },
      { name: 'watch', version: '12.0', count: 2, leaseSeconds: watchLeaseMs / 1_000 },
    ];
    const port = await freeBasePort();
    const origins = `origins=["http://127.0.0.1:${port}", "http://product.test:${port}"]`;
    const settings = ['failback=sticky', 'allowShortLeases=true', `margin=${marginMs}ms`, origins];
    triad = await TriadUnderTest.start(features, settings);
    served = await serveExamplePage(triad, triad.addresses('ws'), port);
    browser = await launchChromium({ hasTabs: true });
  }, 180_000);
  afterAll(async () => {
    await browser?.close();
    await served?.[Symbol.asyncDispose]();
    await triad?.[Symbol.asyncDispose]();
  });

  const openPage = async (onComplaint: (text: string) => void = () => {}): Promise<Page> => {
    const page = await browser.newPage();
    page.on('console', (message) => message.type() === 'error' && onComplaint(message.text()));
    await page.goto(served.url);
    await page.waitForFunction(() => 'client' in globalThis);
    return page;
  };
  const inUse = async (feature: string): Promise<number | undefined> =>
    (await triad.status()).pools.find((pool) => pool.feature === feature)?.inUse;
  const toldBy = (page: Page): Promise<string[]> =>
    page
      .locator('#events li b')
      .allInnerTexts()
      .then((events) => events.reverse());

  it('takes a seat, keeps it while the leader dies, and gives it back when it is closed', async () => {
    const complaints: string[] = [];
    const page = await openPage((complaint) => complaints.push(complaint));
    await page.getByRole('button', { name: 'Take a seat' }).click();
    await page.getByText('holding').waitFor();
    const grant = await page.evaluate(() => seat()?.id);
    expect(complaints, 'its Content-Security-Policy allows what the client does').toEqual([]);
    const { inControl } = await triad.status();
    const before = await toldBy(page);
    expect(before[0]).toBe('granted');
    triad.killServer(inControl as number);
    await expect.poll(() => toldBy(page)).toEqual([...before, 'reconnecting', 'resumed']);
    expect((await triad.status()).grants.map(({ id }) => id)).toEqual([grant]);
    triad.startServer(inControl as number);

    // Without its goodbye the seat would stay taken for the lease, a minute.
    await page.close();
    await until('the seat is free', async () => ((await inUse('compare')) === 0 ? true : undefined), {
      boundMs: 45_000,
    });
  });

  /** The page's message if it gets no seat. */
  const failureIn = async (page: Page): Promise<string> => {
    await page.getByRole('button', { name: 'Take a seat' }).click();
    return (await page.locator('[data-event=failed]').textContent()) ?? '';
  };

  it('gets no seat at an origin that is not listed, and shows the line that would list it', async () => {
    const page = await browser.newPage();
    const unlisted = served.url.replace('127.0.0.1', 'localhost');
    await page.goto(unlisted);
    expect(await failureIn(page)).toContain(`origins: ["${unlisted}"]`);
    await page.close();
  });

  it('fails immediately on a plain http page, where it cannot verify servers', async () => {
    const page = await browser.newPage();
    await page.goto(served.url.replace('127.0.0.1', 'product.test'));
    expect(await failureIn(page)).toContain('expected Web Crypto, which is only available on HTTPS pages');
    await page.close();
  });

  it('fails immediately on an https page, where it may not dial ws: addresses', async () => {
    const page = await browser.newPage();
    // The page never leaves the browser, so it needs no certificate.
    await page.route('https://product.test/**', async (route) => {
      const { pathname } = new URL(route.request().url());
      const response = await fetch(served.url + pathname);
      const body = (await response.text()).replaceAll('ws://127.0.0.1', 'ws://lic.test');
      await route.fulfill({ headers: Object.fromEntries(response.headers), body });
    });
    await page.goto('https://product.test/');
    expect(await page.locator('[data-event=failed]').textContent()).toMatch(/requires TLS.* Use wss:\/\/lic\.test/);
    await page.close();
  });

  /** Takes a seat in a page, and records the grant's events there. */
  const takeNap = async (page: Page, feature = 'nap'): Promise<void> => {
    await page.evaluate(async (wanted) => {
      const grant = await client.checkout(wanted);
      const told: (typeof nap)['told'] = [];
      const note = (event: string) => told.push({ event, atMs: Date.now() });
      for (const event of ['reconnecting', 'resumed', 'lost'] as const)
        grant.on(event, () => note(`${event}, ${grant.holds ? 'held' : 'not held'}`));
      grant.on('ended', ({ code }) => note(code));
      Object.assign(globalThis, { nap: { grant, told } });
    }, feature);
  };
  /** Suspends all pages, as a laptop's sleep does, until `wakes` resolves. Returns when they woke. */
  const sleepUntil = async (wakes: () => Promise<unknown>): Promise<number> => {
    const session = await browser.newBrowserCDPSession();
    const { processInfo } = await session.send('SystemInfo.getProcessInfo');
    const renderers = processInfo.filter(({ type }) => type === 'renderer').map(({ id }) => id);
    expect(renderers.length).toBeGreaterThan(0);
    for (const pid of renderers) process.kill(pid, 'SIGSTOP');
    try {
      await wakes();
      return Date.now();
    } finally {
      for (const pid of renderers) process.kill(pid, 'SIGCONT');
    }
  };
  /**
   * The events from `sinceMs` on, once they end with `last`. On a busy machine a page may also resume before it sleeps.
   */
  const napTold = (page: Page, last: string, sinceMs = 0): Promise<string[]> =>
    until(`the page is told ${last}`, async () => {
      const told = (await page.evaluate(() => nap.told))
        .filter(({ atMs }) => atMs >= sinceMs)
        .map(({ event }) => event);
      return told.at(-1)?.startsWith(last) ? told : undefined;
    });

  it('has lost its seat when it wakes after the lease, and regains it with the next answer', async () => {
    const page = await openPage();
    await takeNap(page);
    const wokeMs = await sleepUntil(() => sleep(napLeaseMs + 500));
    const told = await napTold(page, 'resumed, held', wokeMs);
    expect(await napTold(page, 'resumed, held')).toContain('lost, not held');
    expect(told.find((event) => event.endsWith(', held'))).toBe('resumed, held');
    await page.close();
  });

  it('holds no seat until the next answer if only one of its clocks was paused', async () => {
    const page = await openPage();
    await takeNap(page, 'watch');
    const jumpedMs = Date.now();
    const atWaking = await page.evaluate(() => {
      const { now } = Date;
      // Less than the lease, which has therefore not expired by the other clock.
      Date.now = () => now() + 2_000;
      return [nap.grant.holds, nap.grant.state];
    });
    expect(atWaking).toEqual([false, 'reconnecting']);
    await napTold(page, 'resumed', jumpedMs);
    expect(await page.evaluate(() => nap.grant.holds)).toBe(true);
    await page.close();
  });

  // Both tests mostly wait, each with its own browser, so they run concurrently.
  it.concurrent('learns that its grant has ended if it wakes after the seat was reassigned', {
    tags: 'long',
  }, async () => {
    const page = await openPage();
    await takeNap(page);
    const isFree = async () => ((await inUse('nap')) === 0 ? true : undefined);
    const wokeMs = await sleepUntil(() => until('the seat is free', isFree));
    const told = await napTold(page, 'reclaimed', wokeMs);
    expect(await napTold(page, 'reclaimed')).toContain('lost, not held');
    expect(told.filter((event) => event.endsWith(', held'))).toEqual([]);
    await page.close();
  });

  it.concurrent('keeps its seat in a background tab whose timers pause for longer than the lease', async () => {
    const throttling = await launchChromium({ hasTabs: true, throttlesBackground: true });
    const page = await openInBackground(throttling, served.url);
    await until('the page is hidden and ready', async () =>
      (await page.evaluate<boolean>("document.hidden && 'client' in globalThis")) ? true : undefined,
    );
    await page.evaluate(`(async () => {
      const grant = await client.checkout('watch');
      const told = [];
      for (const event of ['lost', 'ended']) grant.on(event, () => told.push(event));
      const tick = () => {
        nap.tickMs = performance.now();
        setTimeout(tick, 100);
      };
      globalThis.nap = { grant, told };
      tick();
    })()`);
    await until('timers stand still', async () =>
      (await page.evaluate<number>('performance.now() - nap.tickMs')) > watchLeaseMs + 500 ? true : undefined,
    );
    expect(await page.evaluate('[nap.grant.holds, ...nap.told]')).toEqual([true]);
    await throttling.close();
  });
});
