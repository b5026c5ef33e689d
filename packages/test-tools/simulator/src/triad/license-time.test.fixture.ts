import type { UsageLine } from '@lic/core';
import type { AdminRequest } from '@lic/protocol';
import { Cluster, type ClusterOptions } from '../cluster/cluster.ts';
import { usageLinesOf } from './rivals.test.fixture.ts';

export const minuteMs = 60_000;
/** Long rounds make the waiting cheap. */
const timing = { roundMs: 2_000, electionTimeoutMinMs: 5_000, electionTimeoutMaxMs: 10_000 };
const compare = {
  name: 'compare',
  version: '12.0',
  count: 2,
  leaseSeconds: 3_600,
  expiresAt: '2026-12-31',
  borrow: { longestSeconds: 86_400, countMax: 2 },
};

/** Servers whose license expires at the end of the year, and what an administrator sees and does there. */
export class Site {
  readonly cluster: Cluster;

  private constructor(cluster: Cluster) {
    this.cluster = cluster;
  }

  static async start(options: ClusterOptions, prepare: (cluster: Cluster) => void = () => {}): Promise<Site> {
    const cluster = await Cluster.make({ timing, features: [compare], failback: 'sticky', ...options });
    prepare(cluster);
    await cluster.startAll();
    await cluster.run(5_000);
    return new Site(cluster);
  }

  /** Sets all clocks to true time plus this offset, also those of the servers that are down. */
  setClocks(offsetMs: number): void {
    for (const server of this.cluster.servers) {
      if (server.isUp) server.runtime.stepWall(offsetMs - (server.clock.wallOffsetMs ?? 0));
      server.clock = { wallOffsetMs: offsetMs };
    }
  }

  /** Cuts the power for `forMs`, and starts all servers with clocks that are off by `offsetMs`. */
  async powerCut({ forMs = 0, offsetMs = 0 }): Promise<void> {
    for (const server of this.cluster.servers) server.kill();
    await this.cluster.run(forMs);
    this.setClocks(offsetMs);
    await this.cluster.startAll();
    await this.cluster.run(2_000);
  }

  async session() {
    return this.cluster.session(await this.cluster.leader());
  }

  async admin(request: AdminRequest) {
    const server = this.cluster.servers.findLast(({ isUp }) => isUp)!;
    return (await this.cluster.link(server)).admin(server.adminToken, request);
  }

  /** The notices about time, as `CODE severity`. */
  async notices(): Promise<string[]> {
    const { noticeDetails } = await this.cluster.status(await this.cluster.leader());
    const ofTime = noticeDetails.filter(({ code }) => code.startsWith('TIME_'));
    return ofTime.map(({ code, severity }) => `${code} ${severity}`);
  }

  /** How far the leader stamps a command ahead of true time, in whole minutes. */
  async minutesAhead(): Promise<number> {
    await (await this.session()).checkout({ feature: 'unknown' });
    const { licenseTimeMs } = (await this.cluster.leader()).server.inspect().ledger.summary();
    return Math.round((licenseTimeMs - this.cluster.world.runtime('observer').now()) / minuteMs) + 0;
  }

  async records(): Promise<UsageLine[]> {
    await this.cluster.run(1_500);
    return (await usageLinesOf(await this.cluster.leader())).map((line) => JSON.parse(line) as UsageLine);
  }

  async incidents(): Promise<string[]> {
    return (await this.records()).flatMap((record) => (record.kind === 'incident' ? [record.code] : []));
  }

  /** The minutes for which servers ran from the first checkout until now, as the usage record tells it. */
  async minutesServed(): Promise<number> {
    await (await this.session()).checkout({ feature: 'unknown' });
    const records = await this.records();
    const since = records.slice(records.findIndex(({ kind }) => kind === 'granted'));
    let servedMs = Date.parse(since.at(-1)!.at) - Date.parse(since[0]!.at);
    for (const record of since) {
      if (record.kind === 'clock') servedMs += record.ranMs;
      if (record.kind === 'clock' || record.kind === 'timeReset')
        servedMs -= Date.parse(record.at) - Date.parse(record.from);
    }
    return servedMs / minuteMs;
  }
}
