import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { exitCodeOf, fromChild } from '@lic/support/children';
import { launchChromium, needsChromium } from '@lic/support/chromium';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

const site = new URL('../../../../tooling/docs-site/dist/site/', import.meta.url);
const needs = existsSync(site) ? needsChromium : ' (needs npm run docs)';

describe.skipIf(needs !== '')(`the manual's site${needs}`, () => {
  let server: ChildProcessWithoutNullStreams;
  let served: string;
  let browser: Browser;

  beforeAll(async () => {
    server = spawn(process.execPath, [fileURLToPath(new URL('serve.mjs', site))]);
    const line = await fromChild(server, 'the URL', once(createInterface({ input: server.stdout }), 'line'));
    served = /http\S+/.exec(String(line))?.[0] ?? '';
    browser = await launchChromium();
  });

  afterAll(async () => {
    server.kill();
    await Promise.all([exitCodeOf(server), browser.close()]);
  });

  it('finds a task, a code and a function by search, without errors or requests to other hosts', async () => {
    const page = await browser.newPage();
    const faults: string[] = [];
    page.on('pageerror', ({ message }) => faults.push(message));
    page.on('request', (request) => request.url().startsWith(served) || faults.push(request.url()));
    await page.goto(served);
    await page.locator('.VPSwitchAppearance[title^="Switch"]').first().waitFor();
    await page.getByRole('button', { name: 'Search' }).click();
    await page.getByRole('searchbox').fill('how do I borrow a seat');
    expect(await page.locator('a.result').first().getAttribute('href')).toContain('borrow');
    await page.getByRole('searchbox').fill('NO_SEATS');
    await page.locator('li:first-child > a.result[href*=denials]').waitFor();
    await page.getByRole('searchbox').fill('createClient');
    await page.locator('li:first-child > a.result[href*=createClient]').click();
    await page.getByRole('heading', { level: 1, name: 'createClient' }).waitFor();
    expect(faults).toEqual([]);
  });

  it.each(['a server', 'the disk'])(
    'leads from the home page to a diagram and a source file, from %s',
    async (from) => {
      const page = await browser.newPage();
      await page.goto(from === 'a server' ? served : `${site.href}index.html`);
      expect(await page.getByText('node serve.mjs').first().isVisible()).toBe(from === 'the disk');
      await page.getByRole('link', { name: 'Manual', exact: true }).first().click();
      await page.locator('main').getByRole('link', { name: 'Architecture' }).click();
      await page.getByRole('img', { name: 'Diagram' }).waitFor();
      expect(await page.evaluate("getComputedStyle(document.querySelector('.VPSidebar')).position")).toBe('fixed');
      await page.locator('main a[href$=".ts.html"]').first().click();
      await page.locator('.hljs-keyword').first().waitFor();
    },
  );

  it('hides the markers of generated parts', async () => {
    const html = await (await fetch(`${served}docs/reference/denials.html`)).text();
    expect(html).toContain('<td><code>NO_SEATS</code></td>');
    expect(html).not.toContain('&lt;!--');
  });

  it.each(['missing.html', '..%2Fpages/index.md', '%'])('does not serve %s', async (path) => {
    expect((await fetch(served + path)).status).toBe(404);
  });
});
