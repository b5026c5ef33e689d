import type { Client } from '@lic/client';
import { launchChromium, needsChromium } from '@lic/support/chromium';
import { connectLocally, TcpProxy } from '@lic/support/tcp-proxy';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { sleep } from '@lic/support/waiting';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, it } from 'vitest';
import { serveExamplePage } from './example-page.ts';
import { launchFirefox, needsFirefox } from './firefox.ts';

declare const client: Client;

const outageMs = 80_000;
/** While a seat is lost, the client dials each address at least this often. */
const redialMsMax = 10_000;
/** Allows for the handshake, and for a busy machine. */
const slackMs = 3_000;

const needs = needsFirefox || needsChromium;

describe.skipIf(needs !== '')(`a page whose network is down for ${outageMs / 1_000} s${needs}`, () => {
  let triad: TriadUnderTest;

  beforeAll(async () => {
    // The servers don't advertise their WebSocket addresses, so a page can't bypass the proxies.
    const features = [{ name: 'compare', version: '12.0', count: 10 }];
    const settings = { margin: '120s', origins: ['*'] };
    triad = await TriadUnderTest.startServers({ features, hiddenScheme: 'ws', settings });
  }, 180_000);
  afterAll(() => triad?.[Symbol.asyncDispose]());

  /** Returns the time from the end of an outage until the page holds its seat again, ms. */
  async function measureRecoveryMs(browser: Browser): Promise<number> {
    let isDown = false;
    const proxyTo = (address: string): Promise<TcpProxy> =>
      TcpProxy.listen((socket, proxy) => {
        if (isDown) socket.resetAndDestroy();
        else proxy.link(socket, connectLocally(Number(new URL(address).port)));
      });
    const proxies = await Promise.all(triad.addresses('ws').map(proxyTo));
    try {
      const addresses = proxies.map(({ port }) => `ws://127.0.0.1:${port}`);
      await using served = await serveExamplePage(triad, addresses);
      const page = await browser.newPage();
      await page.goto(served.url);
      await page.waitForFunction(() => 'client' in globalThis);
      const grant = await page.evaluateHandle(() => client.checkout('compare'));
      isDown = true;
      for (const proxy of proxies) proxy.cut();
      await sleep(outageMs);
      isDown = false;
      const upMs = performance.now();
      await page.waitForFunction(({ holds }) => holds, grant, { polling: 50, timeout: 120_000 });
      return performance.now() - upMs;
    } finally {
      for (const proxy of proxies) proxy.close();
    }
  }

  it.concurrent.for([
    ['Chromium', launchChromium],
    ['Firefox', launchFirefox],
  ] as const)('regains its seat at the next dial in %s', { timeout: 300_000 }, async ([name, launch], { expect }) => {
    await using browser = await launch();
    // The backoff has jitter, so one page says little. Each context has its own state in Firefox.
    const timesMs = await Promise.all([1, 2, 3, 4].map(() => measureRecoveryMs(browser)));
    console.log(`${name} regains the seat after ${timesMs.map((ms) => (ms / 1_000).toFixed(1)).join(', ')} s`);
    expect(Math.max(...timesMs)).toBeLessThan(redialMsMax + slackMs);
  });
});
