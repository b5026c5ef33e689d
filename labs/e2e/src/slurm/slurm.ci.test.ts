// @module-tag long
import { licCommand } from '@lic/support/lic-process';
import { runLic } from '@lic/support/run-lic';
import { describe, expect, it } from 'vitest';
import { bookingCases, policyCases, scriptCases } from './slurm-cases.ts';
import { needsSlurm } from './slurm-cluster.ts';
import { SlurmLab, timeout } from './slurm-lab.ts';

// Other versions and set-ups are in slurm.long.test.ts. The race between jobs and desktops is in twelve-jobs.ts.

const lab = new SlurmLab();

describe('lic book', { timeout }, () => {
  const env = () => ({ LIC_SERVERS: lab.triad.addresses.join(), LIC_VENDOR_KEY: lab.triad.vendorKey });
  const solver = ['--feature', 'solver', '--count', '4'];

  it('gives nested commands one key, passes on the exit code, and releases the seats', async () => {
    const inner = [...licCommand, 'book', '--feature', 'mesher', '--'];
    const job = [...licCommand, 'run', ...solver, '--feature', 'mesher', '--count', '1', '--', 'sh', '-c', 'exit 7'];
    expect(await runLic(['book', ...solver, '--', ...inner, ...job], env())).toMatchObject({ code: 7, stderr: '' });
    await lab.untilFree();
  });

  it('does not start the job without all its seats', async () => {
    await using desktop = lab.triad.client('ann');
    await desktop.checkout('mesher');
    const both = [...solver, '--feature', 'mesher', '--count', '1', '--wait', '0.2'];
    const outcome = await runLic(['book', ...both, '--', 'echo', 'started'], env());
    expect(outcome).toMatchObject({ code: 124, stdout: '', stderr: expect.stringMatching(/waiting for.*WAIT_OVER/s) });
  });
});

describe.skipIf(needsSlurm !== '')(`lic slurm${needsSlurm}`, { timeout }, () => {
  lab.useCluster({});
  bookingCases(lab);
  policyCases(lab);
  scriptCases(lab);
});
