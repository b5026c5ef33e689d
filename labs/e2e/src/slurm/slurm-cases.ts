// Tests that run on each kind of cluster. The loop's reservations follow the seats with a delay, so a test that needs a
// job to start without its seats uses `beforeProlog`, and never stops the loop or edits a reservation.
import { mkdir, writeFile } from 'node:fs/promises';
import { createClient } from '@lic/client';
import { quoted } from '@lic/common/src/system/shell-words.ts';
import { tcp } from '@lic/transport-tcp';
import { expect, it } from 'vitest';
import { asUser } from './slurm-cluster.ts';
import type { SlurmLab } from './slurm-lab.ts';

/** Jobs get their seats and their key, and give the seats back. */
export function bookingCases(lab: SlurmLab): void {
  const keyOf = (job: string, other = '') =>
    lab.cluster.until(`job ${job} has a key`, async () => {
      const [, key] = /key (\S+)\n/.exec(await lab.cluster.output(job)) ?? [];
      return key !== other && key;
    });

  it('keeps a job pending while desktops have its seats, and gives the key to the steps of an array', async () => {
    await using desktop = lab.triad.client('ann');
    const grant = await desktop.checkout('solver', { count: 3 });
    await lab.cluster.untilReserved('solver@acme', 3);
    await lab.cluster.untilReserved('unlicensed@acme', 1);
    const job = await lab.cluster.submit('solver@acme:3', `srun ${lab.solve(3)}`, '--array=1-2');
    await lab.untilShown(job, 'Reason', /Licenses/);
    await grant.checkin();
    await lab.completes(job);
    await lab.untilFree();
  });

  it("shows the key only to the job's user, and keeps the booking while the loop restarts", async () => {
    const { cluster, triad } = lab;
    const script = 'echo key $LIC_BOOKING; exec sleep 600';
    const job = await cluster.submit('solver@acme:3,solver@acme;mesher@acme', script, '--nodelist=n1', '--hold');
    await cluster.run('scontrol', 'update', `JobId=${job}`, 'AdminComment=of the site');
    await cluster.run('scontrol', 'release', job);
    const key = await keyOf(job);
    const shown = await cluster.run('scontrol', 'show', 'job', job);
    const [, credential] = /=of the site lic\[(MUNGE:[^\]]+)/.exec(shown) ?? [];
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
    const { grants } = await triad.status();
    expect(grants).toMatchObject([{ booked: 4, count: 4, user: 'root', host: 'n1' }, { booked: 1 }]);

    await cluster.run('scontrol', 'requeue', job);
    await cluster.loop.line(`job ${job}: released`);
    await keyOf(job, key);
    await cluster.run('scancel', job);
    await lab.untilFree();
  });

  it('leaves the queue when a waiting job is cancelled', async () => {
    const { cluster, triad } = lab;
    await using desktop = triad.client('ann');
    const job = await cluster.beforeProlog(
      () => cluster.submit('solver@acme,mesher@acme:1', 'true'),
      () => desktop.checkout('mesher'),
    );
    const { grants } = await triad.until(
      'it waits',
      ({ pools }) => pools.filter(({ queued }) => queued === 1).length === 2,
    );
    expect(grants).toMatchObject([{ feature: 'mesher' }]);
    await cluster.run('scancel', job);
    await triad.until('it waits no more', ({ pools }) => pools.every(({ queued }) => queued === 0));
  });

  it('releases the seats of a job that crashes, even if no epilog does', async () => {
    await lab.cluster.disableEpilog();
    const job = await lab.cluster.submit('solver@acme:2', 'kill -9 $$');
    await lab.cluster.loop.line(`job ${job}: released`);
    await lab.untilFree();
  });

  it('gives a job that an array task submits its own key', async () => {
    const sbatch = `sbatch --parsable --output=shared/%j.out -L solver@acme:3 --wrap ${quoted(lab.solve(3))}`;
    const parent = await lab.cluster.submit('mesher@acme', sbatch, '--array=7');
    await lab.completes(parent);
    await lab.completes((await lab.cluster.output(parent)).trim());
  });

  it('gives the seats of a heterogeneous job to its script and to the steps of each component', async () => {
    const solve = lab.solve(3);
    const script = `${solve} && unset LIC_BOOKING LIC_BOOKING_JOB && srun --het-group=1 ${solve} && srun true : ${solve}`;
    await writeFile(lab.cluster.files.at('both.sh'), `#!/bin/sh\n${script}\n`);
    const components = lab.cluster.components('solver@acme:3');
    await lab.completes(
      await lab.cluster.run('sbatch', '--parsable', '--output=shared/%j.out', ...components, 'both.sh'),
    );
    await lab.untilFree();
  });
}

/** Slurm follows the policy. */
export function policyCases(lab: SlurmLab): void {
  it('does not start a job that is denied, and says why in its comment', async () => {
    await lab.applyPolicy({ solver: { exclude: [{ user: 'root' }] } });
    const job = await lab.cluster.submit('solver@acme', 'true', '--no-requeue');
    await lab.cluster.untilIn(job, 'CANCELLED');
    await lab.untilShown(job, 'admin_comment', /^lic\[.*EXCLUDED/);
  });

  it("offers reserved seats only if they are for the cluster's nodes or for a pending job", async () => {
    const { cluster } = lab;
    await lab.applyPolicy({
      solver: {
        reserve: [
          { user: 'daemon', count: 3 },
          { host: 'n2', count: 1 },
        ],
      },
    });
    await cluster.untilReserved('solver@acme', 3);
    const job = await cluster.submit('solver@acme:2', 'true');
    await lab.untilShown(job, 'Reason', /Licenses/);
    await cluster.run('scancel', job);
    expect(
      await cluster.run(...asUser('daemon', 'srun', '-L', 'solver@acme:3', 'printenv', 'LIC_BOOKING')),
    ).toHaveLength(22);
  });

  it('runs an array under a max rule, and holds the tasks that Slurm has started too early', async () => {
    const { cluster } = lab;
    await lab.applyPolicy({ solver: { max: [{ user: '*', count: 2 }] } });
    const script = 'until [ -e shared/$SLURM_ARRAY_JOB_ID.go ]; do sleep 0.2; done';
    const job = await cluster.submit('solver@acme:2', script, '--array=1-4');
    await lab.untilShown(job, 'admin_comment', /Held.*MAX_REACHED/);
    await lab.untilShown(job, 'Reason', /JobHeldUser/);
    await lab.untilShown(job, 'Reason', /JobArrayTaskLimit/);
    // Another user's job is not kept waiting.
    await cluster.run(...asUser('daemon', 'srun', '-L', 'solver@acme:2', 'true'));
    await writeFile(cluster.files.at('shared', `${job}.go`), '');
    await lab.completes(job);
  });
}

/** What only the shipped scripts can do. */
export function scriptCases(lab: SlurmLab): void {
  it("runs tasks whose environment stops Node and Slurm's commands", async () => {
    const { cluster } = lab;
    await mkdir(cluster.files.at('old'), { recursive: true });
    for (const name of ['libstdc++.so.6', 'libslurmfull.so', 'libmunge.so.2'])
      await writeFile(cluster.files.at('old', name), 'old');
    const hostile = `--export=LD_LIBRARY_PATH=${cluster.files.at('old')},NODE_OPTIONS=--bad,PATH=/none,SQUEUE_USERS=daemon`;
    expect(await cluster.run('srun', hostile, '/bin/echo', 'ran')).toBe('ran');
    expect(await cluster.run('srun', hostile, '-L', 'solver@acme', '/usr/bin/printenv', 'LIC_BOOKING')).toHaveLength(
      22,
    );
  });

  it('lets the task run if the controller gives no answer', async () => {
    const task = ['SLURM_JOB_ID=999999', 'SLURM_JOB_LICENSES=solver@acme', 'SHELLOPTS=errexit:nounset'];
    for (const shell of ['sh', 'bash']) {
      const printed = await lab.cluster.run('env', ...task, shell, lab.cluster.files.at('lic-task-prolog'));
      expect(printed).toMatch(/^print lic: .*$/);
    }
  });

  it('runs jobs without seats while the loop is down, and asks the controller at most once for all tasks', async () => {
    const { cluster } = lab;
    await cluster.loop.stop('SIGKILL');
    const [job = ''] = (await cluster.run('srun', '-N1', '-n16', 'printenv', 'SLURM_JOB_ID')).split('\n');
    expect(await cluster.lookUps(job)).toBe(cluster.isNewest ? 0 : 1);
    expect(await cluster.run('srun', '-L', 'disk@elsewhere', 'echo', 'ran')).toBe('ran');
  });
}
