import type { Client } from '@lic/client';
import { isLicError } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import { Cluster } from '@lic/simulator';
import { type BurstResult, type Load, operationMs, type SaturatedResult, type Site, seats } from './cases.ts';

const feature = 'render';
/** The unmeasured time after all callers have a seat or a place in the queue, and before a burst. */
const warmUpMs = 2_000;
const burst = { requestsPerSecond: 30, waitMs: 5_000, jobMs: 3_000, afterJobMs: 40_000 } as const;

/** Real servers and clients on virtual time. */
class SimulatedService {
  operations = 0;
  timedOut = 0;
  readonly cluster: Cluster;

  private constructor(cluster: Cluster) {
    this.cluster = cluster;
  }

  static async start({ roundTripMs, syncMs }: Site): Promise<SimulatedService> {
    const cluster = await Cluster.start({
      features: [{ name: feature, version: '1.0', count: seats }],
      latency: { minMs: roundTripMs / 2, maxMs: roundTripMs / 2 },
      // Beginning a file of the log takes further syncs, and a server's own files are large.
      segmentBytes: 4 * 1_024 * 1_024,
    });
    for (const server of cluster.servers) server.syncMs = syncMs;
    return new SimulatedService(cluster);
  }

  get queued(): number {
    return this.cluster.leaders()[0]?.server.inspect().ledger.summary().queued ?? 0;
  }

  async operate(client: Client, waitMs: number): Promise<void> {
    try {
      const grant = await client.checkout(feature, { wait: waitMs });
      await this.sleep(operationMs);
      await grant.checkin();
      this.operations++;
    } catch (error) {
      if (!isLicError(error, 'WAIT_OVER')) throw error;
      this.timedOut++;
    }
  }

  sleep(ms: number): Promise<void> {
    return sleep(this.cluster.world.runtime('callers'), ms);
  }
}

/** Measures a pool whose callers always want a seat. */
export async function measureSaturated(site: Site, load: Load, seconds: number): Promise<SaturatedResult> {
  const service = await SimulatedService.start(site);
  const { cluster } = service;
  const clients = Array.from({ length: load.clients }, () => cluster.client());
  const call = async (client: Client): Promise<void> => {
    for (;;) await service.operate(client, 3_600_000);
  };
  // Callers that all began at the same moment would stay in step, which no real load does.
  for (let caller = 0; caller < load.callers; caller++)
    void service.sleep((caller % seats) * 4).then(() => call(clients[caller % clients.length]!));
  while (service.queued < load.callers - 2 * seats) await cluster.run(100);
  await cluster.run(warmUpMs);
  const before = service.operations;
  const cpuBefore = process.cpuUsage();
  await cluster.run(seconds * 1_000);
  const { user, system } = process.cpuUsage(cpuBefore);
  const operations = service.operations - before;
  return { operationsPerSecond: operations / seconds, cpuMsPerOperation: (user + system) / 1_000 / operations };
}

/** Measures a steady flow of requests after one job has held all seats. */
export async function measureBurst(site: Site): Promise<BurstResult> {
  const service = await SimulatedService.start(site);
  const { cluster } = service;
  const client = cluster.client();
  const arrive = async (): Promise<void> => {
    for (;;) {
      void service.operate(client, burst.waitMs);
      await service.sleep(1_000 / burst.requestsPerSecond);
    }
  };
  void arrive();
  await cluster.run(warmUpMs);
  const job = await cluster.during(cluster.client().checkout(feature, { count: seats, wait: burst.waitMs }));
  await cluster.run(burst.jobMs);
  const endedMs = cluster.world.nowMs;
  void job.checkin();
  await cluster.world.run({ forMs: burst.afterJobMs, until: () => service.queued === 0 });
  return { drainMs: cluster.world.nowMs - endedMs, timedOut: service.timedOut };
}
