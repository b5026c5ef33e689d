import { timingProfiles } from '@lic/core/internal';
import { describe, expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import { inSync, triad, verdict } from './in-sync.test.fixture.ts';

const features = [{ name: 'compare', version: '12.0', count: 1 }];
/** The reclaim timeout of a lease of 60 s with the cluster's drift and margin. */
const holdMs = 61_600;

type Fault = (cluster: Cluster, leader: ClusterServer) => Promise<void>;

const crash: Fault = async (cluster, leader) => {
  leader.kill();
  await cluster.run(2_000);
  await cluster.during(leader.start());
};

const pause: Fault = async (cluster, { runtime }) => {
  runtime.pause();
  await cluster.run(2_000);
  runtime.resume();
};

const cutOff: Fault = async (cluster, leader) => {
  const others = cluster.servers.filter((server) => server !== leader).map(({ name }) => name);
  cluster.network.partition([leader.name], others);
  await cluster.run(2_000);
  cluster.network.heal();
};

/** Lets a fault hit the leader every 30 s. */
async function repeat(cluster: Cluster, fault: Fault, times: number): Promise<void> {
  for (let done = 0; done < times; done++) {
    const endMs = cluster.world.nowMs + 30_000;
    await fault(cluster, await cluster.leader());
    await cluster.run(endMs - cluster.world.nowMs);
  }
}

async function textsAt(cluster: Cluster, server: ClusterServer): Promise<readonly string[]> {
  const notices = (await cluster.status(server)).noticeDetails;
  return notices.flatMap(({ code, text }) => (code === 'FREQUENT_ELECTIONS' ? text : []));
}

describe('an election every 30 s', () => {
  it.each([
    ['crashes', crash, /keeps crashing or being killed/],
    ['pauses', pause, /the process on \S+ is stalling/],
    ['network faults', cutOff, /network interruptions/],
  ])('after %s is reported by all servers, with its cause', async (_what, fault, cause) => {
    const cluster = await Cluster.start({ failback: 'sticky' });
    await repeat(cluster, fault, 4);
    expect(await verdict(cluster)).toEqual(inSync);
    await repeat(cluster, fault, 1);
    const texts = await textsAt(cluster, cluster.server(1));
    expect(texts).toEqual([expect.stringMatching(/^There were 5 unplanned elections/)]);
    expect(texts[0]).toMatch(cause);
    for (const rank of [2, 3]) expect(await textsAt(cluster, cluster.server(rank))).toEqual(texts);
  });

  it('is reported if the same server wins each time', async () => {
    const cluster = await Cluster.start();
    const link = await cluster.link(cluster.server(1));
    for (const server of ['2', '3']) await link.admin(cluster.server(1).adminToken, { verb: 'drain', server });
    const cutAll: Fault = async () => {
      cluster.network.partition(['secondary-1'], ['secondary-2']);
      await cutOff(cluster, cluster.server(1));
    };
    await repeat(cluster, cutAll, 5);
    const { controlChanges = [] } = await cluster.status(cluster.server(1));
    expect(new Set(controlChanges.map(({ server }) => server))).toEqual(new Set(['primary']));
    expect(await textsAt(cluster, cluster.server(2))).toHaveLength(1);
  });

  it.each([
    ['crashes with failback', crash, 'auto'],
    ['pauses of any server', pause, 'sticky'],
  ] as const)('after %s keeps a vanished seat, until one hold after its removal', async (_what, fault, failback) => {
    const cluster = await Cluster.start({ features, failback });
    const grants = async () => (await cluster.status(await cluster.leader())).grants;
    await cluster.during(cluster.client({ host: 'laptop' }).checkout('compare'));
    cluster.network.partition(['laptop'], ['primary', 'secondary-1', 'secondary-2']);
    await repeat(cluster, fault, 5);
    expect(await grants()).toMatchObject([{ state: 'active' }]);

    const leader = await cluster.leader();
    const link = await cluster.link(leader);
    await link.admin(leader.adminToken, { verb: 'remove', holder: { host: 'laptop' }, reason: 'vanished' });
    const removedMs = cluster.world.nowMs;
    await repeat(cluster, fault, 2);
    expect(cluster.world.nowMs - removedMs).toBeLessThan(holdMs);
    expect(await grants()).toMatchObject([{ state: 'ending' }]);
    await repeat(cluster, fault, 1);
    expect(await grants()).toEqual([]);
  });
});

it('rolling restarts, with their failbacks, raise no notice', async () => {
  const cluster = await Cluster.start();
  const restart: Fault = async (_cluster, leader) => {
    await cluster.during(leader.stop());
    await cluster.during(leader.start());
  };
  await repeat(cluster, restart, 6);
  expect((await cluster.status(cluster.server(1))).controlChanges).toHaveLength(12);
  expect(await verdict(cluster)).toEqual(inSync);
});

describe('long round trips with the profile wan', () => {
  const codesAndAdvice = async (cluster: Cluster) => {
    const notices = (await cluster.status(await cluster.leader())).noticeDetails;
    return { codes: new Set(notices.map(({ code }) => code)), advice: notices.map(({ advice }) => advice).join() };
  };

  it.each([
    [400, ['SERVER_PAUSING']],
    // Such pauses exceed the election timeout.
    [700, ['SERVER_PAUSING', 'FREQUENT_ELECTIONS']],
  ])('are blamed on the CPU if the servers run only once in %i ms', async (stallMs, codes) => {
    const cluster = await triad({ timing: timingProfiles.wan });
    const random = cluster.world.random.fork('scheduler');
    for (const { runtime } of cluster.servers) {
      const stall = (): void => {
        runtime.pause();
        cluster.world.schedule(stallMs * (0.9 + random.float() / 5), run);
      };
      const run = (): void => {
        runtime.resume();
        cluster.world.schedule(0.5, stall);
      };
      stall();
    }
    await cluster.run(90_000);
    expect((await codesAndAdvice(cluster)).codes).toEqual(new Set(codes));
  });

  it('are blamed on a slow network, without advice to set that profile', async () => {
    const cluster = await triad({ timing: timingProfiles.wan });
    for (const [from, to] of [
      ['secondary-1', 'secondary-2'],
      ['secondary-2', 'secondary-1'],
    ] as const)
      cluster.network.setLatency({ minMs: 400, maxMs: 400 }, { from, to });
    await cluster.run(70_000);
    expect(await codesAndAdvice(cluster)).toEqual({
      codes: new Set(['LINK_SLOW']),
      advice: expect.not.stringContaining('wan'),
    });
  });
});
