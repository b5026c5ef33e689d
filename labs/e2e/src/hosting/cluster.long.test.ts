import { randomInt } from 'node:crypto';
import { rename, rm } from 'node:fs/promises';
import { seededRandom } from '@lic/runtime/internal/virtual';
import { whyNoHostingCluster } from '@lic/support/hosting-cluster';
import { until } from '@lic/support/waiting';
import { generatedInput, type SeededRandom } from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import { BusyCluster } from './busy-cluster.ts';

const { seed, numRuns } = generatedInput({ LIC_SEED: String(randomInt(2 ** 30)), LIC_RUNS: '12', ...process.env }, 12);

/** Causes one fault, checks the service during it, and repairs it. */
type Fault = (busy: BusyCluster, random: SeededRandom) => Promise<void>;

const restartAfter =
  (signal: NodeJS.Signals): Fault =>
  async (busy, { pick }) => {
    const process = pick(busy.cluster.processes);
    await Promise.all([busy.work(), process.child.stop(signal)]);
    await busy.expectService();
    await process.start();
  };

const faults: Readonly<Record<string, Fault>> = {
  'a process is killed': restartAfter('SIGKILL'),
  'a process is restarted': restartAfter('SIGTERM'),
  async 'a process is frozen'(busy, { pick }) {
    const { child } = pick(busy.cluster.processes);
    child.signal('SIGSTOP');
    await busy.expectService();
    child.signal('SIGCONT');
  },
  async 'a balancer is killed'(busy, { pick }) {
    const balancer = pick(busy.cluster.balancers);
    await Promise.all([busy.work(), balancer.kill()]);
    await busy.expectService();
    await balancer.start();
  },
  async 'a standby is killed'(busy, { pick }) {
    const standby = pick(busy.cluster.postgres.standbys);
    await Promise.all([busy.work(), standby.kill()]);
    await busy.expectService();
    await standby.start();
  },
  async 'the primary is killed'(busy) {
    const { postgres } = busy.cluster;
    const old = postgres.currentPrimary;
    await busy.losePrimary();
    await old.startAsStandbyOf(postgres.currentPrimary);
  },
};

/** Shuffles all faults again and again, so that even a short run has each kind. */
function planOf(random: SeededRandom): [string, Fault][] {
  const plan: [string, Fault][] = [];
  while (plan.length < numRuns) {
    const left = Object.entries(faults);
    while (left.length > 0) plan.push(...left.splice(random.between(0, left.length - 1), 1));
  }
  return plan.slice(0, numRuns);
}

describe.skipIf(whyNoHostingCluster !== undefined)('a hosting cluster (needs postgresql and haproxy)', () => {
  it.for(['hash', 'standby'] as const)(
    `keeps seats and queues under random faults, with %s balancers (LIC_SEED=${seed})`,
    { timeout: 120_000 + numRuns * 60_000 },
    async (balancing) => {
      const random = seededRandom(seed).fork(balancing);
      await using busy = await BusyCluster.start({ balancing });
      while (busy.teams.length < 4) await busy.addTeam();
      if (balancing === 'standby') expect(await busy.metric('lic_hosting_awake_customers')).toEqual([4, 0]);
      await busy.expectOwnAddresses();

      const done: string[] = [];
      for (const [name, fault] of planOf(random)) {
        done.push(name);
        try {
          await fault(busy, random);
          await busy.cluster.postgres.untilReplicated();
          await busy.cluster.untilUp();
          await busy.expectService();
        } catch (cause) {
          const logs = busy.cluster.processes.map(({ child }) => child.lines.slice(-15).join('\n'));
          throw new Error(`The faults were: ${done.join(', ')}.\n${logs.join('\n\n')}`, { cause });
        }
      }
      await busy.expectWholeRecords();
    },
  );

  it('stops when commits are lost, and grants nothing new after one --restored', { timeout: 240_000 }, async () => {
    await using busy = await BusyCluster.start({ hasStandbys: false });
    const { postgres, processes } = busy.cluster;
    const [restarted, other] = processes;
    if (restarted === undefined || other === undefined) throw new Error('A process is missing.');
    const team = await busy.addTeam();

    // The copy lacks the turn, so it has a holder who has left, and lacks one who holds.
    const backup = postgres.directory.at('backup');
    await postgres.primary.run('pg_basebackup', '-D', backup, '--checkpoint=fast', '--no-sync');
    await busy.expectService();
    await postgres.primary.kill();
    await rm(postgres.primary.path, { recursive: true });
    await rename(backup, postgres.primary.path);
    await postgres.primary.start();
    for (const process of processes)
      await until('the alarm', async () => (await process.health()).problems.includes('lostCommits'));
    expect(await busy.metric('lic_hosting_problems{kind="lostCommits"}')).toEqual([1, 1]);

    await restarted.child.stop('SIGTERM');
    await restarted.start('--restored');
    await until('the other process goes on', async () => (await other.health()).problems.length === 0);
    await busy.cluster.untilUp();
    // Nobody holds this feature, but the lost commits might have granted it.
    await expect(team.newClient().checkout('view')).rejects.toMatchObject({ code: 'NOT_OPEN_YET' });
    expect(team.violations.filter((text) => text.includes('seats are in use'))).toEqual([]);
  });
});
