// Real servers whose syncs `strace` delays. After fast syncs a server syncs on its event loop, so the first slow one freezes it.
import { spawn } from 'node:child_process';
import { lic } from '@lic/command/src/testing/lic.ts';
import { spawnSync } from '@lic/support/children';
import { licCommand } from '@lic/support/lic-process';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { expect, it } from 'vitest';

const timeout = 120_000;

/** The options with which `strace` delays each sync. */
const delaying = (by: string): string[] =>
  `-f -e trace=fdatasync -e inject=fdatasync:delay_enter=${by} -o /dev/null`.split(' ');

it('a standby with slow syncs is not in sync and not ready, until its disk is fast', { timeout }, async ({ skip }) => {
  skip(spawnSync('strace', ['-o', '/dev/null', 'true']).status !== 0, 'needs strace');
  const features = [{ name: 'compare', version: '1.0', count: 5 }];
  // A disk counts as slow after an election timeout.
  const settings = { failback: 'sticky', profile: 'lan' };
  await using triad = await TriadUnderTest.startServers({ features, settings, hiddenScheme: 'ws' });
  const run = (...args: readonly string[]) => lic(...args, '--dir', triad.triadPath);
  const leader = await triad.healthyLeader();
  const slow = (leader % 3) + 1;
  const ready = async (rank: number): Promise<number> =>
    (await fetch(`${triad.addresses('ws', rank)[0]?.replace('ws:', 'http:')}/ready`)).status;
  expect(await ready(slow)).toBe(200);

  const tracer = spawn('strace', [...delaying('3s'), '-p', String(triad.pidOf(slow))]);
  try {
    await new Promise((resolve) => tracer.stderr.once('data', resolve));
    // Any entry of the log will do.
    expect(await run('drain', String(slow))).toMatchObject({ code: 0 });
    await until('it is not ready', async () => (await ready(slow)) === 503);
    const { stdout } = await run('status');
    expect(stdout).toMatch(/^Degraded: .*A disk write .*\(DISK_SLOW\)/s);
    expect(stdout).not.toContain('Start the server');
    expect(await ready((slow % 3) + 1)).toBe(200);
  } finally {
    tracer.kill();
  }
  await until('it is ready', async () => (await ready(slow)) === 200);
  await until('the triad is in sync', async () => (await run('status')).stdout.startsWith('In sync'));
});

it('servers with syncs of 450 ms are in sync, and survive a kill', { timeout, tags: 'long' }, async ({ skip }) => {
  skip(spawnSync('strace', ['-o', '/dev/null', 'true']).status !== 0, 'needs strace');
  await using triad = await TriadUnderTest.startServers({
    features: [{ name: 'compare', version: '1.0', count: 5 }],
    settings: { failback: 'sticky', profile: 'lan' },
    // With -D the server is the child of this process, so that it can be killed.
    commandOf: () => ['strace', '-D', '--seccomp-bpf', ...delaying('450ms'), ...licCommand],
  });
  await using holder = triad.run('desktop', 'checkout', 'compare', '--json');
  await holder.line('"granted":true');
  triad.killServer(await triad.healthyLeader());
  await using newcomer = triad.run('desktop', 'checkout', 'compare', '--json');
  expect(JSON.parse(await newcomer.line('"granted"'))).toMatchObject({ granted: true });
  await holder.line('"resumed"');
  expect(holder.lines.join()).not.toMatch(/lost|ended/);
  expect((await triad.status()).grants).toHaveLength(2);
});
