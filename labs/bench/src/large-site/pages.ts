import type { Browser, CDPSession, Page } from 'playwright-core';
import * as fixtures from './fixtures.ts';
import type { Item, Outcome } from './item.ts';
import type { RunningSite } from './running-site.ts';
import { groupName, special } from './site-terms.ts';

/** A page of the console. */
export interface ConsolePage {
  /** The part of the URL after `#/`. `FIRST` stands for the first day of the history. */
  readonly address: string;
  /** If there is an action, the page is opened beforehand, and only the action is measured. */
  readonly action?: { readonly name: string; readonly run: (page: Page) => Promise<void> };
  readonly isPublic?: boolean;
}

const { user } = fixtures.someone;
const { popular, scarce, named } = special;

const editPolicy = async (page: Page): Promise<void> => {
  await page.locator('textarea').press('Control+End');
  await page.keyboard.type('# a');
};

export const consolePages: readonly ConsolePage[] = [
  { address: 'overview', isPublic: true },
  { address: 'overview' },
  { address: 'seats' },
  { address: 'holders' },
  { address: 'holders?tab=queue' },
  { address: 'holders?tab=denials' },
  { address: `holders?feature=${named}` },
  { address: 'license' },
  { address: 'policy' },
  { address: 'policy', action: { name: 'type three characters', run: editPolicy } },
  { address: 'groups' },
  { address: `groups?name=${groupName(1)}` },
  { address: 'servers' },
  { address: 'administrators' },
  { address: 'audit' },
  { address: `search?q=${user}` },
  { address: 'search?q=feature' },
  { address: `user?name=${user}` },
  { address: `feature?name=${popular}` },
  { address: 'usage' },
  { address: 'usage?from=FIRST' },
  { address: 'usage?from=FIRST&tab=payers' },
  { address: 'usage?from=FIRST&tab=holds' },
  { address: 'usage?from=FIRST&tab=denials' },
  { address: `usage?from=FIRST&feature=${scarce}` },
];

/** The views without an item, by the reason. */
export const viewsLeftOut: Readonly<Record<string, readonly string[]>> = { 'it needs hosted seats': ['keys'] };

/**
 * Runs in the page. Resolves when the view is shown, and nothing has been loading for three painted frames. Its value is
 * the text of an error, if the view shows one. It does not wait for the card of estimates, which shows its progress.
 */
const untilUsable = `new Promise((resolve) => {
  let idleFrames = 0;
  const look = () => {
    const isIdle = document.querySelector('[type=search]') !== null && document.querySelector('[aria-busy=true]:not(section:has(> .spread > progress) *)') === null;
    idleFrames = isIdle ? idleFrames + 1 : 0;
    if (idleFrames <= 3) requestAnimationFrame(look);
    else resolve(document.querySelector('main .loaded > [role=alert]')?.textContent ?? undefined);
  };
  look();
})`;

/** The CPU time of the page's main thread so far. */
async function busyMs(session: CDPSession): Promise<number> {
  const { metrics } = await session.send('Performance.getMetrics');
  return 1_000 * (metrics.find(({ name }) => name === 'TaskDuration')?.value ?? 0);
}

function urlOf(site: RunningSite, { address }: ConsolePage): string {
  return `${site.origin}/#/${address.replace('FIRST', fixtures.firstDay(site))}`;
}

/** A page in a new tab with an empty cache. */
export function pageItem(browser: Browser, consolePage: ConsolePage): Item {
  const { address, action, isPublic = false } = consolePage;
  const closeTabs = (): Promise<unknown> => Promise.all(browser.contexts().map((context) => context.close()));
  return {
    kind: 'page',
    name: `page ${address}${isPublic ? ' (public)' : ''}${action === undefined ? '' : `: ${action.name}`}`,
    job: 'growing',
    cleanUp: closeTabs,
    async prepare(site) {
      const page = await browser.newPage({ viewport: { width: 1_440, height: 900 } });
      if (!isPublic) {
        const entry = [`lic.token ${site.origin}/`, site.generated.token];
        await page.addInitScript(`sessionStorage.setItem(...${JSON.stringify(entry)})`);
      }
      const session = await page.context().newCDPSession(page);
      await session.send('Performance.enable', { timeDomain: 'threadTicks' });
      await session.send('Network.enable', { maxTotalBufferSize: 0 });
      const open = (): Promise<unknown> => page.goto(urlOf(site, consolePage), { waitUntil: 'domcontentloaded' });
      if (action !== undefined) {
        await open();
        await page.waitForFunction(`${untilUsable}.then(() => true)`);
      }
      const beforeMs = action === undefined ? 0 : await busyMs(session);
      return async (signal): Promise<Outcome> => {
        signal.addEventListener('abort', () => void page.close());
        let bytes = 0;
        session.on('Network.dataReceived', ({ dataLength }) => {
          bytes += dataLength;
        });
        await (action === undefined ? open() : action.run(page));
        const failure = await page.evaluate<string | undefined>(untilUsable);
        return { bytes, callerCpuMs: (await busyMs(session)) - beforeMs, ...(failure !== undefined && { failure }) };
      };
    },
  };
}
