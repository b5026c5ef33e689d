import { HostingCluster, type HostingClusterOptions } from '@lic/support/hosting-cluster';
import { runLic } from '@lic/support/run-lic';
import { until } from '@lic/support/waiting';
import { expect } from 'vitest';
import { HostedTeam, teamFeatures } from './hosted-team.ts';

/** Two hosting processes on three PostgreSQL nodes behind two balancers, with customers who hold seats and queue. */
export class BusyCluster implements AsyncDisposable {
  readonly cluster: HostingCluster;
  readonly teams: HostedTeam[] = [];

  private constructor(cluster: HostingCluster) {
    this.cluster = cluster;
  }

  static async start(options: Partial<HostingClusterOptions> = {}): Promise<BusyCluster> {
    const whole = { features: teamFeatures, processes: 2, balancers: 2, hasStandbys: true };
    return new BusyCluster(await HostingCluster.start({ ...whole, ...options }));
  }

  async addTeam(): Promise<HostedTeam> {
    const team = await HostedTeam.buy(this.cluster, `team-${this.teams.length}`);
    this.teams.push(team);
    await team.arrive();
    return team;
  }

  /** One series of the metrics, for each process. */
  metric(series: string): Promise<number[]> {
    return Promise.all(this.cluster.processes.map((process) => process.metric(series)));
  }

  /** Every user makes a checkout and a checkin. */
  async work(): Promise<void> {
    await Promise.all(this.teams.map((team) => team.work()));
  }

  /** Waits until every user has resumed its session, and then moves each queue by one place. */
  async expectService(): Promise<void> {
    // One user's new connection may move the customer after the others have worked, and a queue skips who is away.
    await this.work();
    await Promise.all(
      this.teams.map(async (team) => {
        await team.work();
        team.expectIntact();
        await team.takeTurns();
        team.expectIntact();
      }),
    );
  }

  /** Kills the primary, and promotes a standby once every process has noticed. Users send requests meanwhile. */
  async losePrimary(): Promise<void> {
    const { postgres, processes } = this.cluster;
    const failOver = async (): Promise<void> => {
      for (const process of processes.filter(({ child }) => child.isRunning))
        await until('the health check fails', async () => !(await process.health()).ok);
      await postgres.failOver();
    };
    await postgres.currentPrimary.kill();
    await Promise.all([this.work(), failOver()]);
    await this.expectService();
  }

  /** Checks that the servers see their users' addresses, and not the balancers'. Call it before the first turn. */
  async expectOwnAddresses(): Promise<void> {
    const copy = await this.#copy('first-copy');
    await Promise.all(this.teams.map((team) => team.expectOwnAddress(copy)));
  }

  /** Ends all work, and checks each customer's record in a backup. */
  async expectWholeRecords(): Promise<void> {
    const { processes } = this.cluster;
    await Promise.all(this.teams.map((team) => team.leave()));
    // A server writes the end of its usage record when it stops.
    for (const { child } of processes.filter((process) => process.child.isRunning))
      expect(await child.stop('SIGTERM')).toBe(0);
    const copy = await this.#copy('last-copy');
    await Promise.all(this.teams.map((team) => team.expectWholeRecord(copy)));
    expect(this.teams.flatMap(({ violations }) => violations)).toEqual([]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.teams.map((team) => team[Symbol.asyncDispose]()));
    await this.cluster[Symbol.asyncDispose]();
  }

  /** Copies the database into a new directory, and resolves to its path. */
  async #copy(name: string): Promise<string> {
    const { vendor, data } = this.cluster;
    const copy = vendor.directory.at(name);
    const { code, stdout, stderr } = await runLic(['hosting', 'copy', data, copy]);
    expect(code, stdout + stderr).toBe(0);
    return copy;
  }
}
