import type { Client } from '@lic/client';
import { cpuMs, peakResidentBytes, residentBytes } from '@lic/support/process-usage';
import { spread } from '@lic/support/quantiles';
import type { TriadUnderTest } from '@lic/support/triad-under-test';
import { sleep } from '@lic/support/waiting';
import { startTriad } from '../build.ts';
import { triadContender } from '../contenders/triad.ts';
import type { Report } from '../report/report.ts';
import { closedLoop } from '../throughput/loads.ts';
import { commandBytes } from './disk-usage.ts';
import { connectIdle, connectionsAllowed } from './idle-clients.ts';

/** The sizes of the part `sizing`. */
export interface SizingPlan {
  readonly clients: number;
  /** How long the leader settles, and how long it is then observed. A multiple of the heartbeat interval. */
  readonly periodMs: number;
}

const busyClients = 16;
const busySeconds = 2;

/** Measures the costs in docs/run/sizing.md that no other part measures. */
export async function measureUnitCosts({ clients: wanted, periodMs }: SizingPlan, report: Report): Promise<void> {
  const count = connectionsAllowed(wanted);
  const features = [{ name: 'compare', version: '12.0', count: count + busyClients }];
  await using triad = await startTriad(undefined, { features, scheme: 'tls' });
  const pid = triad.pidOf(await triad.healthyLeader());
  const add = (what: string, value: number, unit: string, load: { clients?: number } = {}): void =>
    report.add({ of: 'triad', transport: 'tls', what, unit, ...load, ...spread([value]) });

  const aloneMs = await cpuMsPerSecond(pid, periodMs);
  add('CPU time of a server without clients', aloneMs, 'ms/s');
  // V8 enlarges its young generation during the start, and returns that memory 30 to 40 s later. A reading taken in
  // that interval could be either figure, so wait until the first minute is over.
  await sleep(2 * periodMs);
  add('memory of a server without clients', peakResidentBytes(pid) / 1e6, 'MB');
  add('memory of a server without clients, once settled', residentBytes(pid) / 1e6, 'MB');

  await checkOutAndIn(triad);
  const { log, usage } = await commandBytes(triad);
  add('log for each command', log, 'bytes');
  add('usage record for each command', usage, 'bytes');

  const clients: Client[] = [];
  await connectIdle(triad, 'tls', clients, count);
  const withClientsMs = await cpuMsPerSecond(pid, periodMs);
  add('CPU time for an idle client', (withClientsMs - aloneMs) / count, 'ms/s', { clients: count });
  await Promise.all(clients.map((client) => client.close()));
}

async function cpuMsPerSecond(pid: number, periodMs: number): Promise<number> {
  await sleep(periodMs);
  const beforeMs = cpuMs(pid);
  await sleep(periodMs);
  return (1_000 * (cpuMs(pid) - beforeMs)) / periodMs;
}

async function checkOutAndIn(triad: TriadUnderTest): Promise<void> {
  const contender = triadContender(triad, 'tls');
  const clients = await Promise.all(Array.from({ length: busyClients }, () => contender.connect()));
  await closedLoop(clients, busySeconds);
  await Promise.all(clients.map((client) => client.close()));
  // The usage record is written in the background.
  await sleep(busySeconds * 1_000);
}
