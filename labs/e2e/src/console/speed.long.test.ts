import { loadavg } from 'node:os';
import { needsChromium } from '@lic/support/chromium';
import { sleep } from '@lic/support/waiting';
import { describe, expect, it } from 'vitest';
import { views } from './console-tab.ts';
import { Site } from './site.ts';

// Only the size of the document is asserted. With LIC_MEASURE=1 these also print times, which takes minutes.

const isMeasuring = process.env.LIC_MEASURE === '1';
/** The factor by which Chromium slows down the page's scripts and layout. */
const slowdown = isMeasuring ? 4 : 1;
const changes = 4;

/** Runs in the page, and notes when the overview has been painted. */
const probe = `window.firstView = new Promise((resolve) =>
  new MutationObserver((_changes, observer) => {
    if (document.querySelector('.table') === null) return;
    observer.disconnect();
    requestAnimationFrame(() => setTimeout(() => resolve(performance.now())));
  }).observe(document, { childList: true, subtree: true }));`;

function print(what: string, figures: unknown): void {
  process.stdout.write(`${what}, at load average ${loadavg()[0]}: ${JSON.stringify(figures)}\n`);
}

/** Opens the console with an empty cache. `takeBusyMs` returns the CPU time of the page's tasks since its last call. */
async function slowTab(site: Site) {
  const tab = await site.open('about:blank');
  await tab.page.addInitScript(probe);
  const session = await tab.page.context().newCDPSession(tab.page);
  await session.send('Emulation.setCPUThrottlingRate', { rate: slowdown });
  await session.send('Performance.enable', { timeDomain: 'threadTicks' });
  await tab.page.goto(site.urlOf(1));
  let takenMs = 0;
  const takeBusyMs = async () => {
    const { metrics } = await session.send('Performance.getMetrics');
    const beforeMs = takenMs;
    takenMs = 1_000 * (metrics.find(({ name }) => name === 'TaskDuration')?.value ?? Number.NaN);
    return Math.round(takenMs - beforeMs);
  };
  return Object.assign(tab, { takeBusyMs });
}

/** Five loads, from the quickest to the slowest. */
async function firstViews(site: Site) {
  const times = { elapsedMs: [] as number[], busyMs: [] as number[] };
  while (times.busyMs.length < 5) {
    await using tab = await slowTab(site);
    times.elapsedMs.push(Math.round(await tab.page.evaluate<number>('firstView')));
    times.busyMs.push(await tab.takeBusyMs());
  }
  for (const list of Object.values(times)) list.sort((a, b) => a - b);
  return times;
}

describe.skipIf(needsChromium !== '')(`the speed of the console${needsChromium}`, { timeout: 600_000 }, () => {
  if (isMeasuring)
    it('shows its first view', async () => {
      await using site = await Site.demo();
      print('First view', await firstViews(site));
    });

  it('keeps its document small with 10 000 features and 20 000 grants', async () => {
    // In no order, and with different expiries, so that there is something to sort.
    const features = Array.from({ length: 10_000 }, (_, index) => ({
      name: `f${(index * 7_919) % 10_000}`,
      version: '1',
      count: 5,
      expiresAt: `${2100 + (index % 97)}-01-01`,
    }));
    await using site = await Site.start(features, ['failback=sticky']);
    for (const user of ['ana', 'ben']) {
      const client = site.client(user);
      for (let from = 0; from < features.length; from += 100)
        await Promise.all(features.slice(from, from + 100).map(({ name }) => client.checkout(name)));
    }
    if (isMeasuring) print('First view with 10 000 features', await firstViews(site));

    await using tab = await slowTab(site);
    await tab.signIn(await site.addAdministrator('olga', 'admin'));
    const client = site.client('carla');
    const busyMs: Record<string, { opening: number; eachChange: number }> = {};
    // The address is set, since looking for links by their role would count as work of the page.
    for (const view of [
      ...views.toReversed().map((name) => name.toLowerCase()),
      'holders?sort=-feature',
      'search?q=f99',
    ]) {
      await tab.takeBusyMs();
      await tab.page.evaluate(`location.hash = '#/${view}'`);
      await tab.page.evaluate('new Promise((painted) => requestAnimationFrame(() => setTimeout(painted)))');
      if (isMeasuring) {
        await sleep(4_000);
        const opening = await tab.takeBusyMs();
        // The servers report changes once a second.
        for (let change = 0; change < changes; change++) {
          await client.checkout(`f${Object.keys(busyMs).length * changes + change}`);
          await sleep(1_100);
        }
        busyMs[view] = { opening, eachChange: Math.round((await tab.takeBusyMs()) / changes) };
      }
      await tab.loaded();
      expect(await tab.page.locator('*').count(), view).toBeLessThan(2_000);
    }
    if (isMeasuring) print('CPU time of each view, ms', busyMs);
    await tab.page.getByRole('searchbox').fill('f9999');
    await tab.row('Holders', 'f9999').waitFor();
  });
});
