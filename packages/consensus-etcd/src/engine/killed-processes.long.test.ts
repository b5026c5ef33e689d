import { runtime } from '@lic/runtime';
import { seededRandom } from '@lic/runtime/internal/virtual';
import { sleep, until } from '@lic/support/waiting';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type LocalCluster, startLocalCluster } from '../local-cluster/local-cluster.ts';
import { describeEtcd } from '../testing/describe-etcd.ts';
import { buildEngineProcess, EngineProcesses } from '../testing/engine-processes.ts';

/** The length and the seed of the random scenario. For a longer one: `LIC_ETCD_FAULTS=200`. */
const chaos = {
  faults: Number(process.env['LIC_ETCD_FAULTS'] ?? 8),
  seed: process.env['LIC_ETCD_SEED'] ?? 'etcd',
};
/** The pause between two rounds of a client. Without it the clients take all CPU time that is left. */
const pauseMs = 25;

describeEtcd('processes on etcd', () => {
  let cluster: LocalCluster;
  let built: Awaited<ReturnType<typeof buildEngineProcess>>;
  beforeAll(async () => {
    [cluster, built] = await Promise.all([startLocalCluster({ runtime }), buildEngineProcess()]);
  });
  afterAll(() => Promise.all([cluster.stop(), built[Symbol.asyncDispose]()]));

  /** Runs three servers under eight concurrent clients until `story` ends, then checks all guarantees. */
  async function underLoad(namespace: string, story: (engines: EngineProcesses) => Promise<void>): Promise<void> {
    await using engines = new EngineProcesses(built.program, {
      endpoints: cluster.endpoints,
      namespace,
      limits: { leaseSeconds: 2 },
    }).start('a', 'b', 'c');
    await engines.decided();
    let isOver = false;
    const load = Array.from({ length: 8 }, async (_, worker) => {
      for (let count = 0; !isOver; count += 1) {
        await engines.propose(`${worker}.${count}`);
        await engines.read();
        await sleep(pauseMs);
      }
    });
    await story(engines).finally(() => {
      isOver = true;
    });
    await Promise.all(load);
    await engines.propose('last');
    const list = await engines.agreeOn('last');
    const texts = list.map((line) => line.slice(line.indexOf(' ') + 1));
    // No command is applied twice, and no acknowledged one is lost.
    expect(texts.length).toBe(new Set(texts).size);
    for (const [text, fate] of engines.fates) if (fate === 'applied') expect(texts).toContain(text);
    for (const [term, ids] of engines.terms) expect([term, ids.length]).toEqual([term, 1]);
  }

  it('that are killed as leader are replaced; nothing is lost or applied twice', () =>
    underLoad('killed', async (engines) => {
      for (let count = 0; count < 3; count += 1) {
        const id = await engines.decided();
        await engines.kill(id);
        await engines.propose(`after ${count}`);
        engines.start(id);
      }
    }));

  it("keep their leader when etcd's leader is killed", () =>
    underLoad('leader', async (engines) => {
      const id = await engines.decided();
      const member = await cluster.leader();
      await member.kill();
      await engines.propose('without a member');
      expect(await engines.decided()).toBe(id);
      member.start();
      await member.healthy(20_000);
    }));

  it("are replaced also when etcd's leader is killed at the same time", () =>
    underLoad('both', async (engines) => {
      const member = await cluster.leader();
      const id = await engines.decided();
      await Promise.all([member.kill(), engines.kill(id)]);
      await engines.propose('without both');
      member.start();
      await member.healthy(20_000);
    }));

  it('keep all guarantees under a sequence of faults of servers and cluster', () =>
    underLoad('chaos', async (engines) => {
      const random = seededRandom(chaos.seed);
      const ids = ['a', 'b', 'c'];
      for (let count = 0; count < chaos.faults; count += 1) {
        const [id, member] = [random.pick(ids), random.pick(cluster.members)];
        const fault = random.pick(['kill', 'pause', 'killMember', 'pauseMember', 'killBoth'] as const);
        if (fault === 'kill' || fault === 'killBoth') await engines.kill(id);
        if (fault === 'pause') engines.pause(id);
        if (fault === 'killMember' || fault === 'killBoth') await member.kill();
        if (fault === 'pauseMember') await member.pause();
        await sleep(random.between(0, 1_000));
        if (fault === 'kill' || fault === 'killBoth') engines.start(id);
        if (fault === 'pause') engines.resume(id);
        if (fault === 'pauseMember') await member.resume();
        if (fault === 'killMember' || fault === 'killBoth') member.start();
        await member.healthy(20_000);
      }
    }));

  it('that were paused past their lease cannot use their term when they wake', () =>
    underLoad('paused', async (engines) => {
      const id = await engines.decided();
      const leases = await leasesOf(cluster);
      engines.pause(id);
      await engines.propose('meanwhile', id);
      await until('its lease has ended', async () => (await leasesOf(cluster)) < leases);
      const late = [engines.ask(id, { kind: 'propose', text: 'late' }), engines.ask(id, { kind: 'count' })];
      engines.resume(id);
      for (const answer of await Promise.all(late)) expect(answer.kind).toBe('refusal');
      await until('one is in control', () => engines.inControl.length === 1);
      expect(engines.inControl).not.toContain(id);
    }));
});

/** How many leases the cluster has. */
async function leasesOf({ endpoints }: LocalCluster): Promise<number> {
  const response = await fetch(`${endpoints[0]}/v3/lease/leases`, { method: 'POST', body: '{}' });
  return ((await response.json()) as { leases?: unknown[] }).leases?.length ?? 0;
}
