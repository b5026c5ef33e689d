import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import type { Client } from '@lic/client';
import { execFileSync } from '@lic/support/children';
import { cpuMs, residentBytes } from '@lic/support/process-usage';
import { spread } from '@lic/support/quantiles';
import { labProgram } from '@lic/support/repository';
import type { Scheme, TriadUnderTest } from '@lic/support/triad-under-test';
import { type Build, ownBuild, startTriad } from '../build.ts';
import type { Report } from '../report/report.ts';

/** The file descriptors that a process needs besides its connections. */
const otherFiles = 500;
/** The number of clients that connect concurrently. */
const connectingMax = 20;
/** A generous time limit for connecting, since many handshakes compete. */
const connectedWithinMs = 60_000;
/** The time for a server to collect the garbage of many connections. */
const collectedMs = 2_000;
const collector = pathToFileURL(labProgram('bench', 'collect-on-signal'));
/** Two heartbeats of each client. By then the code is compiled, as in a long-running server. */
const settledMs = 30_000;
/** One heartbeat of each client, ms. */
const periodMs = 15_000;
/** Several periods, because a full garbage collection falls into only some of them. */
const periods = 5;

/** The goal for the memory of one client. */
const kilobytesMax: Partial<Record<Scheme, number>> = { tcp: 10, ws: 14, tls: 64 };
const coreMax = 0.1;

/** The number of connections that the limit of file descriptors allows, up to `wanted`. */
export function connectionsAllowed(wanted: number): number {
  const filesMax = Number(execFileSync('sh', ['-c', 'ulimit -n'], { encoding: 'utf8' }));
  return Number.isNaN(filesMax) ? wanted : Math.min(wanted, filesMax - otherFiles);
}

/** A process's memory after a full garbage collection. */
async function neededBytes(pid: number): Promise<number> {
  process.kill(pid, 'SIGUSR2');
  await sleep(collectedMs);
  return residentBytes(pid);
}

/**
 * Connects clients until there are `count`, each with a seat. They know only the leader, or they would relay
 * through the others when it is slow.
 */
export async function connectIdle(
  triad: TriadUnderTest,
  scheme: Scheme,
  clients: Client[],
  count: number,
  { createClient, tcp, ws } = ownBuild,
): Promise<void> {
  const leader = await triad.healthyLeader();
  const servers = triad.addresses(scheme, leader);
  const connect = async (): Promise<void> => {
    while (clients.length < count) {
      const client = createClient({
        servers,
        transports: [scheme === 'ws' || scheme === 'wss' ? ws() : tcp()],
        vendorKey: triad.vendorKey,
        identity: { user: `idle-${clients.length}`, host: 'bench' },
        controlWaitMs: connectedWithinMs,
        connectTimeoutMs: connectedWithinMs,
      });
      clients.push(client);
      await client.checkout('compare');
    }
  };
  await Promise.all(Array.from({ length: connectingMax }, connect));
}

/**
 * Measures the leader's memory for idle clients, which hold one seat each and only send heartbeats at the default
 * lease.
 */
export async function measureIdleMemory(scheme: Scheme, wanted: number, report: Report): Promise<void> {
  const count = connectionsAllowed(wanted);
  const memory = spread([await idleKilobytes(scheme, count)]);
  report.compare({ what: 'memory of an idle client', unit: 'KB', clients: count, transport: scheme }, memory, {
    below: kilobytesMax[scheme] ?? 0,
  });
}

/** Measures the leader's total CPU time for the same clients. */
export async function measureIdleCore(scheme: Scheme, wanted: number, report: Report): Promise<void> {
  const count = connectionsAllowed(wanted);
  const core = spread(await coreUsed(scheme, count));
  report.compare({ what: 'share of a CPU for idle clients', clients: count, transport: scheme }, core, {
    below: coreMax,
  });
}

/** The leader's memory for one more idle client. */
export async function idleKilobytes(scheme: Scheme, count: number, build = ownBuild): Promise<number> {
  // Otherwise the young generation varies by 30 MB with the traffic, which is more than thousands of clients take.
  const options = `--max-semi-space-size=1 --import ${collector}`;
  return withIdleClients({ build, scheme, count, env: { NODE_OPTIONS: options } }, async (pid, connect) => {
    // The first clients cover the fixed cost. The rest show the marginal cost of a client.
    const first = Math.ceil(count / 4);
    await connect(first);
    const beforeBytes = await neededBytes(pid);
    await connect(count);
    return ((await neededBytes(pid)) - beforeBytes) / 1_000 / (count - first);
  });
}

/** Uses the default heap, because a small young generation is collected more often. */
function coreUsed(scheme: Scheme, count: number): Promise<readonly number[]> {
  return withIdleClients({ build: ownBuild, scheme, count, env: {} }, async (pid, connect) => {
    await connect(count);
    await sleep(settledMs);
    const used: number[] = [];
    while (used.length < periods) {
      const startedMs = cpuMs(pid);
      await sleep(periodMs);
      used.push((cpuMs(pid) - startedMs) / periodMs);
    }
    return used;
  });
}

interface IdleOptions {
  readonly build: Build;
  readonly scheme: Scheme;
  readonly count: number;
  readonly env: NodeJS.ProcessEnv;
}

/** Starts a fresh triad. `use` gets the leader's process, and a function that connects clients up to a given number. */
async function withIdleClients<Found>(
  { build, scheme, count, env }: IdleOptions,
  use: (pid: number, connect: (count: number) => Promise<void>) => Promise<Found>,
): Promise<Found> {
  const features = [{ name: 'compare', version: '12.0', count }];
  await using triad = await startTriad(build, { features, scheme, env });
  const leader = await triad.healthyLeader();
  const pid = triad.servers.find(({ rank }) => rank === leader)?.pid ?? 0;
  const clients: Client[] = [];
  const found = await use(pid, (wanted) => connectIdle(triad, scheme, clients, wanted, build));
  await Promise.all(clients.map((client) => client.close()));
  return found;
}
