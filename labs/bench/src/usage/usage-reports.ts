import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { dayMs } from '@lic/runtime/internal/durations';
import { askHttp } from '@lic/support/http-client';
import { childrenOf, peakResidentBytes } from '@lic/support/process-usage';
import { spread } from '@lic/support/quantiles';
import { runLic } from '@lic/support/run-lic';
import { type DemoSize, serverNames, TriadUnderTest } from '@lic/support/triad-under-test';
import { triadContender } from '../contenders/triad.ts';
import { type Report, shownNumber } from '../report/report.ts';
import { fixedRate } from '../throughput/loads.ts';

/** The sizes of the part `usage`. */
export interface UsagePlan {
  readonly site: DemoSize;
  /** Warm rounds of each view. */
  readonly rounds: number;
  /** How many views are also measured without summaries, which takes a pass over the whole record each. */
  readonly coldViews: number;
  /** The duration of each measurement of checkouts. */
  readonly seconds: number;
}

const [wholeRecord, week] = ['all features, whole record', 'all features, a week'];
const checkoutsPerSecond = 100;

/** What a user waits for: the queries of each view of the console, and `lic report`. */
function viewsOf(triad: TriadUnderTest): Readonly<Record<string, () => Promise<unknown>>> {
  const origin = triad.addresses('ws', 1)[0]?.replace('ws', 'http');
  const get = async (path: string): Promise<void> => {
    const { status, body } = await askHttp(`${origin}/api/v1/${path}`, { token: triad.token });
    if (status === 200) return;
    // A reader that runs out of time keeps its summaries, and a user would ask again.
    if (JSON.stringify(body).includes('failed or exceeded')) return get(path);
    throw new Error(`${path}: ${JSON.stringify(body)}`);
  };
  const day = (daysAgo: number) => new Date(Date.now() - daysAgo * dayMs).toISOString().slice(0, 10);
  const days = (first: number, last = 0) => `from=${day(first)}&to=${day(last)}&zone=Europe/Berlin`;
  const feature = (range: string) =>
    Promise.all([get(`usage?feature=cad&${range}`), get(`usage/curve?feature=cad&${range}`)]);
  return {
    [wholeRecord]: () => get(`usage?${days(366)}`),
    [week]: () => get(`usage?${days(14, 8)}`),
    'lic report': async () => {
      const { code, stderr } = await runLic(['report', '--dir', triad.triadPath]);
      if (code !== 0) throw new Error(`lic report: ${stderr}`);
    },
    'a feature and its curve, whole record': () => feature(days(366)),
    'a feature and its curve, a week': () => feature(days(14, 8)),
    'a curve within a day': () => get(`usage/curve?feature=cad&${days(7, 7)}`),
    "a user's history": () => get('usage/user?user=ana'),
    'CSV of users, whole record': () => get(`usage.csv?table=users&${days(366)}`),
    overview: () => get('history'),
    audit: () => get('acts'),
  };
}

async function elapsedMs(work: () => Promise<unknown>): Promise<number> {
  const startedMs = performance.now();
  await work();
  return performance.now() - startedMs;
}

/** Measures reports on a generated site: their time with and without summaries, memory, and the delay of checkouts. */
export async function measureUsageReports(plan: UsagePlan, report: Report): Promise<void> {
  const startedMs = performance.now();
  await using triad = await TriadUnderTest.startDemo(plan.site, ['profile=lan']);
  const seconds = (performance.now() - startedMs) / 1_000;
  report.note(
    `usage          ${shownNumber(triad.records)} records, generated and started in ${shownNumber(seconds)} s`,
  );
  await dropHistoryOfStandbys(triad);
  await triad.until('the primary is in control', ({ inControl }) => inControl === 1);
  const views = viewsOf(triad);
  const dropSummaries = () =>
    rm(join(triad.dataOf('primary'), 'usage', 'summaries'), { recursive: true, force: true, maxRetries: 5 });

  const warmMs = new Map<string, number>();
  let readerBytes = 0;
  for (const [index, [view, open]] of Object.entries(views).entries()) {
    if (index < plan.coldViews) {
      await dropSummaries();
      report.add({ of: 'usage', what: `${view}, cold`, unit: 'ms', ...spread([await elapsedMs(open)]) });
    }
    const times: number[] = [];
    while (times.length < plan.rounds) times.push(await elapsedMs(open));
    report.compare({ what: `${view}, warm`, unit: 'ms' }, spread(times), { below: 1_000 });
    warmMs.set(view, spread(times).median);
    readerBytes = Math.max(readerBytes, ...childrenOf(triad.pidOf(1)).map(peakResidentBytes));
  }
  const weekShare = spread([warmMs.get(week)! / warmMs.get(wholeRecord)!]);
  report.compare({ what: 'a week ÷ the whole record, warm' }, weekShare, { atMost: 0.25 });
  for (const [what, bytes] of Object.entries({ reader: readerBytes, server: peakResidentBytes(triad.pidOf(1)) }))
    report.add({ of: 'usage', what: `peak memory of the ${what}`, unit: 'MB', ...spread([bytes / 1e6]) });

  // Last, because these checkouts enlarge the newest file, which has no summary.
  const contender = triadContender(triad, 'tcp');
  const clients = await Promise.all([contender.connect(), contender.connect(), contender.connect()]);
  const p99During = async (what: string, work?: () => Promise<unknown>): Promise<number> => {
    let isOver = work === undefined;
    const measured = fixedRate(clients, plan.seconds, checkoutsPerSecond).finally(() => {
      isOver = true;
    });
    while (!isOver) await work?.();
    const { p99Ms } = await measured;
    report.add({ of: 'usage', what: `p99 of checkouts ${what}`, unit: 'ms', ...spread([p99Ms]) });
    return p99Ms;
  };
  const [aloneMs, open] = [await p99During('without queries'), views[wholeRecord]!];
  for (const [what, work] of Object.entries({ warm: open, cold: () => dropSummaries().then(open) })) {
    const ratio = (await p99During(`during ${what} queries`, work)) / aloneMs;
    report.compare({ what: `p99 during ${what} queries ÷ without` }, spread([ratio]), { atMost: 2 });
  }
  await Promise.all(clients.map((client) => client.close()));
}

/** As `usage.keepDays` would. Otherwise the standbys would sum up their copies, on the same CPUs. */
async function dropHistoryOfStandbys(triad: TriadUnderTest): Promise<void> {
  for (const name of serverNames.slice(1)) {
    const directory = join(triad.dataOf(name), 'usage');
    const files = (await readdir(directory)).filter((file) => file.endsWith('.jsonl')).sort();
    for (const file of files.slice(0, -2)) await rm(join(directory, file));
  }
}
