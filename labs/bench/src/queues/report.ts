import { execFileAsync } from '@lic/support/children';
import { spread } from '@lic/support/quantiles';
import { labProgram } from '@lic/support/repository';
import type { Report } from '../report/report.ts';
import { type BurstResult, type Load, type QueueCase, type SaturatedResult, type Site, seats, sites } from './cases.ts';

/** The sizes of the part `queues`. */
export interface QueuesPlan {
  /** The virtual time of each saturated case, after its warm-up. */
  readonly seconds: number;
  readonly loads: readonly Load[];
}

/** Measures saturated pools and bursts at each site. */
export async function measureQueues(plan: QueuesPlan, report: Report): Promise<void> {
  for (const site of sites) {
    await reportSaturated(site, plan, report);
    const { drainMs, timedOut } = await run<BurstResult>({ kind: 'burst', site });
    const what = `after a burst with ${site.name}`;
    report.add({ of: 'triad', what: `checkouts that time out ${what}`, unit: '', ...spread([timedOut]) });
    report.compare({ what: `time to an empty queue ${what}`, unit: 'ms' }, spread([drainMs]), { atMost: 1_000 });
  }
}

/** The rate that the seats allow is that of one caller for each seat, who never have to wait. */
async function reportSaturated(site: Site, { seconds, loads }: QueuesPlan, report: Report): Promise<void> {
  const measure = async (load: Load): Promise<number> => {
    const result = await run<SaturatedResult>({ kind: 'saturated', site, seconds, ...load });
    const subject = { of: 'triad', clients: load.clients };
    const who = `${load.callers} callers with ${site.name}`;
    report.add({ ...subject, what: `operations of ${who}`, unit: '/s', ...spread([result.operationsPerSecond]) });
    report.add({ ...subject, what: `CPU time for one of ${who}`, unit: 'ms', ...spread([result.cpuMsPerOperation]) });
    return result.operationsPerSecond;
  };
  const allowed = await measure({ callers: seats, clients: 1 });
  for (const load of loads) {
    const what = `operations of ${load.callers} callers with ${site.name} ÷ those of ${seats}`;
    report.compare({ what, clients: load.clients }, spread([(await measure(load)) / allowed]), { atLeast: 0.9 });
  }
}

async function run<Result>(measured: QueueCase): Promise<Result> {
  const { stdout } = await execFileAsync(process.execPath, [labProgram('bench', 'queues'), JSON.stringify(measured)]);
  return JSON.parse(stdout) as Result;
}
