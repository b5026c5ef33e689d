import { errorMessage } from '@lic/interfaces';
import { sleep } from '@lic/support/waiting';
import type { RunningSite } from './running-site.ts';

/** Whether the work of an item must grow with the site, as a list of everything does. */
export type JobSize = 'fixed' | 'growing';

/** What the caller of an item has seen. */
export interface Outcome {
  readonly bytes: number;
  readonly callerCpuMs: number;
  /** Why the item has failed. */
  readonly failure?: string;
}

/** A command, a request or a page that is measured. */
export interface Item {
  readonly kind: 'command' | 'route' | 'page';
  readonly name: string;
  readonly job: JobSize;
  /** Its elections are intended. */
  readonly movesLeader?: boolean;
  /** Does what must not be measured, and returns the rest. That must end when its signal aborts. */
  prepare(site: RunningSite): Promise<(signal: AbortSignal) => Promise<Outcome>>;
  /** Undoes what would disturb later items. */
  cleanUp?(site: RunningSite): Promise<unknown>;
}

/** One run of an item. */
export interface Measurement extends Outcome {
  readonly elapsedMs: number;
  readonly serversCpuMs: number;
  readonly readersCpuMs: number;
  readonly stopMs: number;
  readonly elections: number;
}

/** The standbys apply a change after the leader has answered. */
const afterAnswerMs = 100;

/** Runs an item. A failure is a part of the result. */
export async function measureItem(item: Item, site: RunningSite, boundMs: number): Promise<Measurement> {
  const failed = (error: unknown): Outcome => ({ bytes: 0, callerCpuMs: 0, failure: errorMessage(error) });
  await site.untilPrimaryLeads();
  const run = await item.prepare(site).catch((error: unknown) => () => Promise.resolve(failed(error)));
  site.takeLongestStopMs();
  const before = site.counters();
  const signal = AbortSignal.timeout(boundMs);
  const startedMs = performance.now();
  const outcome = await run(signal).catch(failed);
  const elapsedMs = performance.now() - startedMs;
  const isLate = signal.aborted;
  await sleep(afterAnswerMs);
  await site.untilLeader();
  const after = site.counters();
  const idleCpuMs = site.idleCpuShare * (performance.now() - startedMs);
  const stopMs = site.takeLongestStopMs();
  // There may be nothing to undo after a failure.
  await item.cleanUp?.(site).catch(() => {});
  return {
    ...outcome,
    ...(isLate && { failure: `not done within ${boundMs / 1_000} s` }),
    elapsedMs,
    serversCpuMs: Math.max(0, Math.round(after.serversCpuMs - before.serversCpuMs - idleCpuMs)),
    readersCpuMs: after.readersCpuMs - before.readersCpuMs,
    stopMs,
    elections: item.movesLeader === true ? 0 : after.elections - before.elections,
  };
}
