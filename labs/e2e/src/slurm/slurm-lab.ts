import { readFile, writeFile } from 'node:fs/promises';
import { InProcessTriad } from '@lic/command/src/testing/in-process-triad.ts';
import { slowProfile } from '@lic/support/patient-profile';
import { until } from '@lic/support/waiting';
import { afterAll, beforeAll, beforeEach, expect } from 'vitest';
import { SlurmCluster } from './slurm-cluster.ts';
import type { SlurmSite } from './slurm-site.ts';

export const timeout = 300_000;

const features = [
  { name: 'solver', version: '1.0', count: 4, leaseSeconds: 30 },
  { name: 'mesher', version: '1.0', count: 1 },
  { name: 'render', version: '1.0', count: 200 },
  { name: 'marker', version: '1.0', count: 100 },
];
/** Slurm believes in more seats of mesher than there are. */
const totals = { solver: 4, mesher: 2, render: 200, unlicensed: 1, marker: 100 };

/** A triad for the tests of a file, and a cluster for those of a suite. No test gets what another has left. */
export class SlurmLab {
  #triad: InProcessTriad | undefined;
  #cluster: SlurmCluster | undefined;
  #markers = 0;

  constructor() {
    beforeAll(async () => {
      // With long timeouts, a burst of jobs on two cores causes no election.
      this.#triad = await InProcessTriad.start(features, { profile: slowProfile });
      await this.#triad.lic('admin', 'add', 'slurm', '-o', this.#triad.folder.at('slurm.secret'));
    }, timeout);
    afterAll(() => this.#triad?.[Symbol.asyncDispose](), timeout);
  }

  get triad(): InProcessTriad {
    return this.#triad!;
  }

  get cluster(): SlurmCluster {
    return this.#cluster!;
  }

  /** Registers the hooks of the current suite. */
  useCluster(site: SlurmSite): void {
    beforeAll(async () => {
      const { addresses: servers, vendorKey } = this.triad;
      const secret = await readFile(this.triad.folder.at('slurm.secret'), 'utf8');
      this.#cluster = await SlurmCluster.start({ acme: { servers, vendorKey, secret, totals } }, site);
    }, timeout);
    beforeEach(async () => {
      await this.cluster.reset();
      await this.applyPolicy({});
      // A test that has failed may have left seats, which are free after their lease.
      await until('no seat is left', () => this.untilFree().then(() => true), { boundMs: timeout / 2 });
      await this.#untilLoopIsCurrent();
      await this.cluster.untilReserved('solver@acme', 0);
    }, timeout);
    afterAll(() => this.#cluster?.[Symbol.asyncDispose](), timeout);
  }

  /** `rules`: by feature. */
  async applyPolicy(rules: object): Promise<void> {
    const file = this.triad.folder.at('policy.yaml');
    await writeFile(file, JSON.stringify({ policy: 1, features: rules }));
    const { code, stderr } = await this.triad.lic('policy', 'apply', file);
    expect(code, stderr).toBe(0);
  }

  async untilFree(): Promise<void> {
    await this.triad.until('nothing is taken', ({ pools }) => pools.every((pool) => pool.inUse + pool.queued === 0));
  }

  /** A shell command that fails unless it gets these seats of solver. */
  solve(seats: number): string {
    return `${this.cluster.licRun('acme', 'solver', seats)} true`;
  }

  /** Waits until a column of `squeue` matches, for a job or one of its tasks. */
  async untilShown(job: string, column: string, pattern: RegExp): Promise<void> {
    await this.cluster.until(`${column} of job ${job} matches ${pattern}`, async () =>
      (await this.cluster.column(job, column)).some((value) => pattern.test(value)),
    );
  }

  /** Waits until a job has ended, and expects that it has succeeded. */
  async completes(job: string, boundMs?: number): Promise<void> {
    const states = await this.cluster.until(
      `job ${job} has ended`,
      async () => {
        const all = await this.cluster.states(job);
        return all.every((state) => /COMPLETED|FAILED|CANCELLED/.test(state)) && all;
      },
      boundMs,
    );
    expect(new Set(states), await this.cluster.output(job)).toEqual(new Set(['COMPLETED']));
  }

  /** Once the loop has reserved a count that is new, no update from an earlier state of the seats can follow. */
  async #untilLoopIsCurrent(): Promise<void> {
    await using client = this.triad.client('marker');
    const grant = await client.checkout('marker', { count: ++this.#markers });
    await this.cluster.untilReserved('marker@acme', this.#markers);
    await grant.checkin();
  }
}
