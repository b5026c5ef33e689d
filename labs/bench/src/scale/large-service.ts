import type { Client, Grant, HolderOptions } from '@lic/client';
import { cpuMs } from '@lic/support/process-usage';
import { spread } from '@lic/support/quantiles';
import type { TriadUnderTest } from '@lic/support/triad-under-test';
import { startTriad } from '../build.ts';
import { triadClient } from '../contenders/triad.ts';
import type { Report } from '../report/report.ts';

/** The sizes of the part `service`. */
export interface ServicePlan {
  /** The seats that one client holds. In the failover, as many further checkouts are queued. */
  readonly grants: number;
  readonly rounds: number;
}

type HolderOf = (operation: number) => HolderOptions;

const feature = 'render';
/** The operations that begin or end at the same time. */
const lanes = 200;
const waitMs = 3_600_000;

const nobody: HolderOf = () => ({});
const ownUser: HolderOf = (operation) => ({
  user: `user-${operation}`,
  project: `project-${operation % 100}`,
  label: operation.toString(16).padStart(32, '0'),
});

async function inLanes(count: number, run: (operation: number) => Promise<void>): Promise<void> {
  let next = 0;
  const runLane = async (): Promise<void> => {
    while (next < count) await run(next++);
  };
  await Promise.all(Array.from({ length: lanes }, runLane));
}

async function takeAll(client: Client, count: number, holderOf: HolderOf): Promise<Grant[]> {
  const held: Grant[] = [];
  await inLanes(count, async (operation) => {
    held[operation] = await client.checkout(feature, holderOf(operation));
  });
  return held;
}

/** The CPU time of the client and all three servers so far. */
function totalCpuMs(triad: TriadUnderTest): number {
  return triad.servers.reduce((sum, { rank }) => sum + cpuMs(triad.pidOf(rank)), cpuMs(process.pid));
}

/** The CPU time to replace one of `count` held grants, µs. */
async function measureChurn(triad: TriadUnderTest, count: number, holderOf: HolderOf): Promise<number> {
  await using client = triadClient(triad, 'service');
  const held = await takeAll(client, count, holderOf);
  const beforeMs = totalCpuMs(triad);
  await inLanes(count, async (operation) => {
    await held[operation]!.checkin();
    await client.checkout(feature, holderOf(operation));
  });
  return ((totalCpuMs(triad) - beforeMs) * 1_000) / count;
}

/** Kills the leader of a client that holds all seats and waits for as many. Then every waiter gets a seat. */
async function measureFailover(triad: TriadUnderTest, count: number, report: Report): Promise<void> {
  await using client = triadClient(triad, 'service');
  const held = await takeAll(client, count, ownUser);
  const waiting = Promise.allSettled(
    held.map((_, operation) => client.checkout(feature, { ...ownUser(count + operation), wait: waitMs })),
  );
  await triad.until('all checkouts are queued', ({ pools }) => pools[0]?.queued === count);
  const leader = await triad.healthyLeader();
  const resumed = new Promise((resolve) => held.at(-1)!.on('resumed', resolve));
  const killedMs = performance.now();
  triad.killServer(leader);
  await resumed;
  const resumedMs = performance.now() - killedMs;
  const lost = held.filter(({ holds }) => !holds).length;
  await inLanes(count, (operation) => held[operation]!.checkin());
  const failed = (await waiting).filter(({ status }) => status === 'rejected').length;
  const subject = { of: 'triad', grants: count };
  report.add({ ...subject, what: 'time until a service has resumed', unit: 'ms', ...spread([resumedMs]) });
  report.compare({ what: 'seats and places lost in a failover', grants: count }, spread([lost + failed]), {
    atMost: 0,
  });
}

/** Measures one client that holds a seat for each of many users. */
export async function measureService({ grants, rounds }: ServicePlan, report: Report): Promise<void> {
  await using triad = await startTriad(undefined, { features: [{ name: feature, version: '1.0', count: grants }] });
  await triad.healthyLeader();
  // This round only warms up the code.
  await measureChurn(triad, grants, ownUser);
  const costs: { readonly plain: number; readonly named: number }[] = [];
  for (let round = 0; round < rounds; round++)
    costs.push({ plain: await measureChurn(triad, grants, nobody), named: await measureChurn(triad, grants, ownUser) });
  const subject = { of: 'triad', grants, unit: 'µs' };
  report.add({ ...subject, what: 'CPU time of an operation', ...spread(costs.map(({ plain }) => plain)) });
  report.add({ ...subject, what: 'CPU time of one with a holder', ...spread(costs.map(({ named }) => named)) });
  const ratios = spread(costs.map(({ plain, named }) => plain / named));
  report.compare({ what: 'operations per CPU second with holders ÷ without', grants }, ratios, { atLeast: 0.9 });
  await measureFailover(triad, grants, report);
}
