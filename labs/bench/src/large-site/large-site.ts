import { existsSync } from 'node:fs';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { launchChromium, needsChromium } from '@lic/support/chromium';
import { spread } from '@lic/support/quantiles';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { sleep } from '@lic/support/waiting';
import { type Report, shownNumber } from '../report/report.ts';
import { changingCommands, readingCommands, reportCommands } from './commands.ts';
import { type GeneratedSite, generateSite } from './generate-site.ts';
import { type Item, type Measurement, measureItem } from './item.ts';
import { consolePages, pageItem } from './pages.ts';
import { changingRoutes, firstReport, readingRoutes, reportRoutes } from './routes.ts';
import { heading, linesOf, misses, type Row } from './rows.ts';
import { RunningSite } from './running-site.ts';
import type { SiteSize } from './site-size.ts';

/** The sizes of the part `large-site`. */
export interface LargeSitePlan {
  readonly large: SiteSize;
  /** Without it, the large site is compared with itself. */
  readonly small: SiteSize | undefined;
  /** An item fails after this time. */
  readonly itemSeconds: number;
  /** The same for the first report, which summarizes the whole usage record. */
  readonly summarySeconds: number;
  /** Each server summarizes its record a minute after its start. The other items wait this long, and for that. */
  readonly startSeconds: number;
  /** Selects items by their names. Default: all. */
  readonly items?: RegExp;
  /** A directory that keeps the generated sites for later runs. */
  readonly keptIn?: string;
}

/** Generates a site, unless the directory has one of this size. */
async function siteIn(parent: string, size: SiteSize): Promise<[directory: string, GeneratedSite]> {
  const directory = join(parent, `site-${Object.values(size).join('-')}`);
  const file = join(directory, 'site.json');
  if (!existsSync(file)) {
    await rm(directory, { recursive: true, force: true });
    await writeFile(file, JSON.stringify(await generateSite(directory, size)), { mode: 0o600 });
  }
  return [directory, JSON.parse(await readFile(file, 'utf8'))];
}

/** Yields the measurement of the first report, and then those of the items. */
async function* measureSite(
  size: SiteSize,
  items: readonly Item[],
  { plan, report }: { readonly plan: LargeSitePlan; readonly report: Report },
): AsyncGenerator<Measurement> {
  await using temporary = await TemporaryDirectory.make();
  const [directory, generated] = await siteIn(plan.keptIn ?? temporary.at('sites'), size);
  const { records, policyChars } = generated;
  const facts = Object.entries({ ...size, records, 'characters of policy': policyChars });
  report.note(`large-site     ${facts.map(([name, count]) => `${shownNumber(count)} ${name}`).join(', ')}`);
  await using site = await RunningSite.start(directory, generated);
  const started = sleep(1_000 * plan.startSeconds);
  yield await measureItem(firstReport, site, 1_000 * plan.summarySeconds);
  await started;
  await site.untilReadersRest();
  for (const item of items) yield await measureItem(item, site, 1_000 * plan.itemSeconds);
}

/** Times every command, route and page on a small and a large site. */
export async function measureLargeSite(plan: LargeSitePlan, report: Report): Promise<void> {
  await using browser = needsChromium === '' ? await launchChromium() : undefined;
  if (browser === undefined) report.note('large-site     the pages are left out: there is no chromium');
  const pages = browser === undefined ? [] : consolePages.map((page) => pageItem(browser, page));
  const reads = [...readingRoutes, ...readingCommands, ...pages, ...reportRoutes, ...reportCommands];
  const all = [...reads, ...changingCommands, ...changingRoutes];
  const chosen = all.filter(({ name }) => plan.items?.test(name) ?? true);
  const items = [firstReport, ...chosen];

  const small: Measurement[] = [];
  if (plan.small !== undefined)
    for await (const measured of measureSite(plan.small, chosen, { plan, report })) small.push(measured);
  const rows: Row[] = [];
  for await (const large of measureSite(plan.large, chosen, { plan, report })) {
    if (rows.length === 0) report.note(heading);
    const row = { item: items[rows.length]!, small: small[rows.length] ?? large, large };
    rows.push(row);
    for (const line of linesOf(row)) report.note(line);
    report.results.push({ of: 'large-site', what: row.item.name, unit: 'ms', ...spread([large.elapsedMs]) });
  }
  for (const [miss, isMissed] of Object.entries(misses))
    report.compare({ what: `items of ${rows.length} with: ${miss}` }, spread([rows.filter(isMissed).length]), {
      atMost: 0,
    });
  const elections = rows.reduce((sum, row) => sum + row.small.elections + row.large.elections, 0);
  report.compare({ what: 'elections' }, spread([elections]), { atMost: 0 });
}
