import { readdir, writeFile } from 'node:fs/promises';
import { createClient } from '@lic/client';
import type { StatusReport } from '@lic/protocol';
import { licCommand } from '@lic/support/lic-process';
import { runLic } from '@lic/support/run-lic';
import { tcp } from '@lic/transport-tcp';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { InProcessTriad } from '../../src/testing/in-process-triad.ts';
import { needsSlurm, SlurmCluster } from './slurm-cluster.ts';

// The race between jobs and desktops is in twelve-jobs.ts, which the test of a whole site runs.

const timeout = 300_000;
const features = [
  { name: 'solver', version: '1.0', count: 4, leaseSeconds: 30 },
  { name: 'mesher', version: '1.0', count: 1 },
];

let triad: InProcessTriad;

beforeAll(async () => {
  triad = await InProcessTriad.start(features);
}, timeout);
afterAll(() => triad?.[Symbol.asyncDispose](), timeout);

const bookingsOf = ({ grants }: StatusReport) => grants.filter(({ booked }) => booked !== undefined);
const untilFree = () =>
  triad.until('nothing is taken', ({ pools }) => pools.every((pool) => pool.inUse + pool.queued === 0));

describe('lic book', { timeout }, () => {
  const env = () => ({ LIC_SERVERS: triad.addresses.join(), LIC_VENDOR_KEY: triad.vendorKey });
  const solver = ['--feature', 'solver', '--count', '4'];

  it('gives nested commands one key, passes on the exit code, and releases the seats', async () => {
    const inner = [...licCommand, 'book', '--feature', 'mesher', '--'];
    const job = [...licCommand, 'run', ...solver, '--feature', 'mesher', '--count', '1', '--', 'sh', '-c', 'exit 7'];
    expect(await runLic(['book', ...solver, '--', ...inner, ...job], env())).toMatchObject({ code: 7, stderr: '' });
    expect((await triad.status()).grants).toEqual([]);
  });

  it('does not start the job without all its seats', async () => {
    await using desktop = triad.client('ann');
    await desktop.checkout('mesher');
    const both = [...solver, '--feature', 'mesher', '--count', '1', '--wait', '0.2'];
    const outcome = await runLic(['book', ...both, '--', 'echo', 'started'], env());
    expect(outcome).toMatchObject({ code: 124, stdout: '', stderr: expect.stringMatching(/waiting for.*WAIT_OVER/s) });
  });
});

describe.skipIf(needsSlurm !== '')(`lic slurm${needsSlurm}`, { timeout }, () => {
  let cluster: SlurmCluster;

  beforeAll(async () => {
    // Slurm believes in more seats of mesher than there are.
    const totals = { solver: 4, mesher: 2, unlicensed: 1 };
    cluster = await SlurmCluster.start({ acme: { servers: triad.addresses, vendorKey: triad.vendorKey, totals } });
  }, timeout);
  afterAll(() => cluster?.[Symbol.asyncDispose](), timeout);

  const untilIn = (job: string, state: string) =>
    cluster.until(`job ${job} is ${state}`, async () => (await cluster.states(job)).join() === state);
  const keyOf = (job: string, other = '') =>
    cluster.until(`job ${job} has a key`, async () => {
      const [, key] = /key (\S+)/.exec(await cluster.output(job)) ?? [];
      return key !== other && key;
    });
  const printsKey = 'echo key $LIC_BOOKING; exec sleep 600';
  /** Holds the loop's next change of a reservation back, so that Slurm starts a job whose seats are not there. */
  const outdate = async (license: string) => {
    cluster.loop.signal('SIGSTOP');
    await cluster.run('scontrol', 'update', `ReservationName=lic_${license}`, `Licenses=${license}:0`);
  };

  it('keeps a job pending while desktops have its seats, and gives the key to the steps of an array', async () => {
    await using desktop = triad.client('ann');
    const grant = await desktop.checkout('solver', { count: 3 });
    await cluster.until('3 seats are reserved', async () =>
      /solver@acme:3/.test(await cluster.run('scontrol', 'show', 'res')),
    );
    const job = await cluster.submit(
      'solver@acme:2',
      `srun ${cluster.licRun('acme', 'solver', 2)} true`,
      '--array=1-2',
    );
    await cluster.until('it lacks licenses', async () => /Licenses/.test(await cluster.run('squeue', '-ho', '%r')));
    await grant.checkin();
    await untilIn(job, 'COMPLETED,COMPLETED');
    await untilFree();
  });

  it("shows the key only to the job's user, and keeps the booking while the loop restarts", async () => {
    const job = await cluster.submit('solver@acme:3,solver@acme;mesher@acme', printsKey);
    const key = await keyOf(job);
    const shown = await cluster.run('scontrol', 'show', 'job', job);
    const [credential] = /MUNGE:[^\]]+/.exec(shown) ?? [];
    const unmunge = `echo '${credential}' | setpriv --reuid 65534 unmunge --socket ${cluster.files.at('munge.sock')}`;
    await expect(cluster.run('sh', '-c', unmunge)).rejects.toThrow(/Unauthorized/);
    expect(shown + cluster.loop.lines.join()).not.toContain(key);

    const access = { servers: triad.addresses, vendorKey: triad.vendorKey, transports: [tcp()] };
    await using program = createClient({ ...access, identity: { user: 'root', host: 'n1' }, booking: key });
    const grant = await program.checkout('solver', { count: 3 });
    await cluster.loop.stop('SIGKILL');
    await cluster.startLoop();
    await cluster.loop.line(`job ${job}: booked`);
    await grant.checkin();
    expect(bookingsOf(await triad.status())).toMatchObject([{ count: 4, user: 'root', host: 'n1' }, { count: 1 }]);

    await cluster.run('scontrol', 'requeue', job);
    await untilFree();
    await cluster.until('it may start again', () =>
      cluster.run('scontrol', 'update', `JobId=${job}`, 'StartTime=now').then(() => true),
    );
    await keyOf(job, key);
    await cluster.run('scancel', job);
    await untilFree();
  });

  it('leaves the queue when a waiting job is cancelled', async () => {
    await untilFree();
    await outdate('mesher@acme');
    const job = await cluster.submit('solver@acme,mesher@acme:1', 'true');
    await using desktop = triad.client('ann');
    await desktop.checkout('mesher');
    await untilIn(job, 'CONFIGURING');
    cluster.loop.signal('SIGCONT');
    const { pools } = await triad.until('it waits', ({ pools: all }) => all.every(({ queued }) => queued === 1));
    expect(pools).toMatchObject([{ inUse: 0 }, { inUse: 1 }]);
    await cluster.run('scancel', job);
    await triad.until('it waits no more', ({ pools: all }) => all.every(({ queued }) => queued === 0));
  });

  it('does not start a job that is denied, and says why in its comment', async () => {
    await outdate('unlicensed@acme');
    const job = await cluster.submit('unlicensed@acme', 'true', '--no-requeue');
    await untilIn(job, 'CONFIGURING');
    cluster.loop.signal('SIGCONT');
    await untilIn(job, 'CANCELLED');
    expect(await cluster.run('scontrol', 'show', 'job', job)).toMatch(/AdminComment=lic\[.*UNKNOWN_FEATURE/);
  });

  it('releases the seats of a job that crashes, even if no epilog does', async () => {
    await writeFile(cluster.files.at('epilog'), '#!/bin/sh\n');
    const job = await cluster.submit('solver@acme:2', 'kill -9 $$');
    await cluster.loop.line(`job ${job}: released`);
    await untilFree();
    await cluster.until('its files are gone', async () => (await readdir(cluster.files.at('bookings'))).length === 0);
  });
});
