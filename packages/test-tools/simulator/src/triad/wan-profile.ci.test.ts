import { timingProfiles } from '@lic/core/internal';
import type { ConsensusTiming } from '@lic/interfaces';
import { seededRandom } from '@lic/runtime/internal/virtual';
import { describe, expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';

const { lan, wan } = timingProfiles;
/** `wan` of 1.1.0, and a custom profile since. */
const longRounds: ConsensusTiming = { roundMs: 400, electionTimeoutMinMs: 1_000, electionTimeoutMaxMs: 4_000 };

const termOf = ({ server }: ClusterServer): number => server.inspect().consensus?.term ?? 0;

/** Starts a triad with one timing for each rank, and lets it settle. */
async function triad(timings: readonly ConsensusTiming[], roundTripMs: number, syncMs = 1): Promise<Cluster> {
  const cluster = await Cluster.make({ latency: { minMs: roundTripMs / 2, maxMs: roundTripMs / 2 } });
  for (const [at, server] of cluster.servers.entries()) {
    server.timing = timings[at];
    server.syncMs = syncMs;
  }
  await cluster.startAll();
  await cluster.run(3_000);
  return cluster;
}

/** Kills the leader, and returns the time until a survivor begins an election. */
async function msUntilElection(cluster: Cluster, seenAs: 'reset' | 'silence'): Promise<number> {
  const leader = await cluster.leader();
  const term = termOf(leader);
  leader.kill({ seenAs });
  return cluster.until('an election', () => cluster.servers.some((one) => one.isUp && termOf(one) > term));
}

it('the election begins two round trips after a kill: the close, the probe and a crossing pre-vote', async () => {
  expect(await msUntilElection(await triad([wan, wan, wan], 50), 'reset')).toBeLessThanOrEqual(100);
});

describe('a silent leader', () => {
  it.each([
    ['all servers have wan', [wan, wan, wan], 500, 100],
    ['it has long rounds', [longRounds, wan, wan], 1_000, 400],
    ['its followers have long rounds', [wan, longRounds, longRounds], 1_000, 100],
    ['one follower has long rounds', [wan, wan, longRounds], 1_000, 100],
  ])('is replaced after the right timeout if %s', async (_, timings, timeoutMs, heartbeatMs) => {
    const cluster = await triad(timings, 50);
    const client = cluster.client();
    await cluster.during(client.checkout('compare'));
    expect(cluster.servers.map(termOf)).toEqual([1, 1, 1]);
    const afterMs = await msUntilElection(cluster, 'silence');
    expect(afterMs).toBeGreaterThan(timeoutMs - heartbeatMs);
    expect(afterMs).toBeLessThanOrEqual(timeoutMs + 100);
    await cluster.during(client.checkout('compare'));
  });

  it.each([
    [200, 1],
    [300, 1],
    [200, 500],
    [300, 400],
  ])('costs one election and no checkout with round trips of %i ms and syncs of %i ms', async (roundTripMs, syncMs) => {
    const cluster = await triad([wan, wan, wan], roundTripMs, syncMs);
    const client = cluster.client();
    await cluster.during(client.checkout('compare'));
    const leader = await cluster.leader();
    const term = termOf(leader);
    await cluster.run(20_000);
    leader.kill({ seenAs: 'silence' });
    await cluster.during(client.checkout('compare'));
    expect(termOf(await cluster.leader())).toBe(term + 1);
  });
});

it('a busy client keeps to one connection although each answer takes longer than the repeat time', async () => {
  const cluster = await triad([wan, wan, wan], 300);
  const client = cluster.client({ host: 'desk' });
  await cluster.during(client.checkout('compare'));
  await cluster.run(1_000);
  const counts = new Set<number>();
  for (let round = 0; round < 3; round++) {
    let isDone = false;
    const work = client
      .withLicense('compare', () => {})
      .finally(() => {
        isDone = true;
      });
    await cluster.until('a checkin', () => {
      counts.add(cluster.network.connectionCount('desk'));
      return isDone;
    });
    await work;
  }
  expect(counts).toEqual(new Set([1]));
});

it.each([
  ['lan', 10_000, lan],
  ['wan', 60_000, wan],
  ['custom rounds of 400 ms', 60_000, longRounds],
])('failback with %s waits %i ms', async (_, waitMs, timing) => {
  const cluster = await triad([timing, timing, timing], 2);
  const primary = cluster.server(1);
  primary.kill();
  await cluster.leader();
  await cluster.startAll();
  const afterMs = await cluster.until('failback', () => primary.state === 'in-control', 1.2 * waitMs);
  expect(afterMs).toBeGreaterThan(0.95 * waitMs);
});

it('ten minutes of 3% packet loss cause no election', async () => {
  const [roundTripMs, stepMs, lossChance] = [50, 50, 0.03];
  const cluster = await triad([wan, wan, wan], roundTripMs);
  const random = seededRandom(1);
  const names = cluster.servers.map(({ name }) => name);
  const paths = names.flatMap((from) => names.filter((to) => to !== from).map((to) => ({ from, to, healsAtMs: 0 })));
  // TCP holds back everything behind a lost segment until its retransmission, whose timeout doubles with each loss.
  const retransmissionMs = (timeoutMs: number): number =>
    timeoutMs + (random.chance(lossChance) ? retransmissionMs(2 * timeoutMs) : 0);
  for (let nowMs = 0; nowMs < 600_000; nowMs += stepMs) {
    for (const path of paths.filter(({ healsAtMs }) => healsAtMs <= nowMs)) {
      if (path.healsAtMs === nowMs) cluster.network.heal(path.from, path.to);
      else if (random.chance(lossChance)) {
        cluster.network.block(path.from, path.to);
        path.healsAtMs = nowMs + retransmissionMs(200 + roundTripMs);
      }
    }
    await cluster.run(stepMs);
  }
  expect(cluster.servers.map(termOf)).toEqual([1, 1, 1]);
});
