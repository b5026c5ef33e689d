import { runtime } from '@lic/runtime';
import { dayMs } from '@lic/runtime/internal/durations';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { type LocalCluster, startLocalCluster } from '../local-cluster/local-cluster.ts';
import { describeEtcd } from '../testing/describe-etcd.ts';
import { patientTiming } from '../testing/test-context.ts';
import { TestServers } from '../testing/test-servers.ts';

describeEtcd('servers on one etcd cluster', () => {
  let cluster: LocalCluster;
  beforeAll(async () => {
    cluster = await startLocalCluster({ runtime, members: 1 });
  });
  afterAll(() => cluster.stop());
  const servers = (namespace: string, limits = {}) =>
    new TestServers({ endpoints: cluster.endpoints, namespace, limits }, patientTiming);

  it('replace a stopped leader immediately, long before its lease ends', async () => {
    await using triad = await servers('goes', { leaseSeconds: 60 }).start('a', 'b', 'c');
    await triad.propose('one');
    const first = await triad.decided();
    await triad.stop(first);
    await triad.propose('two');
    await triad.agreeOn('two');
    expect(first.events).toEqual([expect.stringMatching(/^gained/), expect.stringMatching(/^lost/)]);
  });

  it('take a snapshot once a single command is a day old', async () => {
    await using triad = await servers('daily', { keepEntries: 0 }).start('a');
    const { machine } = await triad.decided();
    const taking = vi.spyOn(Object.assign(machine, { timeOf: () => runtime.now() - dayMs }), 'snapshot');
    await triad.propose('old');
    await expect.poll(() => taking.mock.calls.length, { timeout: 10_000 }).toBe(1);
    await triad.propose('new');
    await triad.propose('newer');
    expect(taking).toHaveBeenCalledOnce();
  });

  it('keep their leader when one link breaks', async () => {
    await using triad = await servers('flaky').start('a', 'b', 'c');
    const leader = await triad.decided();
    const other = triad.all.find((each) => each !== leader)!;
    for (let count = 0; count < 5; count += 1) {
      triad.hub.close(leader.id, other.id);
      await triad.propose(`${count}`);
      triad.hub.open(leader.id, other.id);
    }
    // Long enough for a challenge that was not answered.
    for (let round = 0; round < 10; round += 1) await leader.consensus.readBarrier();
    await triad.agreeOn('4');
    expect(leader.events).toHaveLength(1);
  });

  it('of two triads with namespaces of their own know nothing of each other', async () => {
    await using ours = await servers('triads/ours').start('a', 'b');
    await using theirs = await servers('triads/ours-too').start('a', 'b');
    await Promise.all([ours.propose('ours'), theirs.propose('theirs')]);
    await Promise.all([ours.agreeOn('ours'), theirs.agreeOn('theirs')]);
    expect(ours.all[1]!.machine.list).toEqual(['ours']);
    expect(theirs.all[1]!.machine.list).toEqual(['theirs']);
  });
});
