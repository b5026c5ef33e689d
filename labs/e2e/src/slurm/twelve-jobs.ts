import { writeFile } from 'node:fs/promises';
import { type ClientOptions, createClient, isDenialError } from '@lic/client';
import { transportsWith } from '@lic/common/src/remote/server-list.ts';
import type { TriadUnderTest } from '@lic/support/triad-under-test';
import { sleep } from '@lic/support/waiting';
import { expect } from 'vitest';
import { SlurmCluster } from './slurm-cluster.ts';
import type { SlurmVendor } from './slurm-site.ts';

/** Options of {@link runTwelveJobs}. */
export interface TwelveJobsOptions {
  /** A healthy triad, whose leader is killed and stays down. */
  readonly triad: TriadUnderTest;
  /** Its addresses. */
  readonly servers: readonly string[];
  /** A feature with 4 seats, all free to anybody. */
  readonly feature: string;
  /** Another vendor with one total, of which every fourth job needs a seat too. */
  readonly other?: SlurmVendor;
}

const jobCount = 12;

/**
 * Runs 12 Slurm jobs of 2 seats beside three busy desktops, and kills the leader while some are booked. Without
 * bookings, about 5 of them fail for want of a seat. Expects that none does, and that no seat is left taken.
 */
export async function runTwelveJobs({ triad, servers, feature, other }: TwelveJobsOptions): Promise<void> {
  const { vendorKey } = triad;
  const first = { servers, vendorKey, totals: { [feature]: 4 } };
  await using cluster = await SlurmCluster.start({ first, ...(other && { other }) });
  const [otherFeature] = Object.keys(other?.totals ?? {});
  const jobs: string[] = [];
  await using desktops = startDesktops({ servers, vendorKey, transports: transportsWith() }, feature);
  for (let at = 0; at < jobCount; at++) {
    const needsOther = otherFeature !== undefined && at % 4 === 0;
    const licenses = `${feature}@first:2${needsOther ? `,${otherFeature}@other` : ''}`;
    const inner = needsOther ? cluster.licRun('other', otherFeature, 1) : '';
    // The last job lasts until the leader is killed, so that there is a booking at that moment.
    const gate = at < jobCount - 1 ? '' : 'until [ -e killed ]; do sleep 0.2; done; ';
    // The desktops have time to take any seat that is not booked.
    const script = `${gate}sleep 0.5; ${cluster.licRun('first', feature, 2)} ${inner} true`;
    jobs.push(await cluster.submit(licenses, script, '--no-requeue'));
  }
  const ended = async () =>
    (await cluster.states(...jobs)).filter((state) => !/(PENDING|RUNNING|CONFIGURING|COMPLETING)/.test(state));
  await cluster.until('a third of the jobs has ended', async () => (await ended()).length >= jobCount / 3, 240_000);
  const { inControl } = await triad.until('a job is booked', ({ grants }) => grants.some(({ booked }) => booked === 2));
  triad.killServer(inControl!);
  await writeFile(cluster.files.at('killed'), '');
  await cluster.until('all jobs have ended', async () => (await ended()).length === jobCount, 240_000);

  expect(await Promise.all(jobs.map((job) => cluster.output(job)))).not.toContainEqual(expect.stringMatching(/lic:/));
  expect(await ended()).toEqual(jobs.map(() => 'COMPLETED'));
  await desktops[Symbol.asyncDispose]();
  expect(Math.min(desktops.outcomes.granted, desktops.outcomes.denied)).toBeGreaterThan(0);
  await triad.until('all seats are free', ({ pools }) => pools.find((pool) => pool.feature === feature)?.inUse === 0);
}

/** Three users who take a seat for a moment, again and again. */
function startDesktops(access: Pick<ClientOptions, 'servers' | 'transports'> & { vendorKey: string }, feature: string) {
  const outcomes = { granted: 0, denied: 0 };
  let isWorking = true;
  const work = async (desk: number): Promise<void> => {
    await using client = createClient({ ...access, identity: { user: `user-${desk}`, host: `desk-${desk}` } });
    while (isWorking) {
      try {
        await client.withLicense(feature, () => sleep(300 + 170 * desk));
        outcomes.granted++;
      } catch (error) {
        if (isDenialError(error)) outcomes.denied++;
      }
      await sleep(1_000 - 130 * desk);
    }
  };
  const working = Promise.all([1, 2, 3].map(work));
  return {
    outcomes,
    async [Symbol.asyncDispose](): Promise<void> {
      isWorking = false;
      await working;
    },
  };
}
