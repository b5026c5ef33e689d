import { timingProfiles } from '@lic/core/internal';
import type { ConsensusTiming } from '@lic/interfaces';
import { usualLeaderTimeoutMsOf } from '@lic/interfaces/internal';
import { seededRandom } from '@lic/runtime/internal/virtual';
import { describe, expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import { generateRoundTripMs, latencyOfRoundTrip } from '../simulation/round-trips.ts';

const { lan, wan } = timingProfiles;

interface Setting {
  readonly seed: number;
  readonly timing: ConsensusTiming;
  readonly syncMs: number;
  /** Called once for each pair of the servers and the client. */
  readonly roundTripMs: () => number;
}

const termOf = ({ server }: ClusterServer): number => server.inspect().consensus?.term ?? 0;

/** Takes the leader away while a client wants a seat, and returns how the triad has recovered. */
async function failOver({ seed, timing, syncMs, roundTripMs }: Setting, fail: (leader: ClusterServer) => void) {
  const cluster = await Cluster.make({ seed, timing, failback: 'sticky' });
  const hosts = [...cluster.servers.map(({ name }) => name), 'desk'];
  let longestMs = 0;
  for (const [at, one] of hosts.entries())
    for (const other of hosts.slice(at + 1)) {
      const ms = roundTripMs();
      longestMs = Math.max(longestMs, ms);
      cluster.network.setLatency(latencyOfRoundTrip(ms), { from: one, to: other });
      cluster.network.setLatency(latencyOfRoundTrip(ms), { from: other, to: one });
    }
  for (const server of cluster.servers) server.syncMs = syncMs;
  await cluster.startAll();
  const client = cluster.client({ host: 'desk' });
  await cluster.during(client.checkout('compare'));
  await cluster.run(3_000 + ((37 * seed) % timing.roundMs));
  const leader = await cluster.leader();
  const [term, failedMs] = [termOf(leader), cluster.world.nowMs];
  const successor = () => cluster.leaders().find((one) => one !== leader);
  fail(leader);
  const granted = client.checkout('compare').then(() => cluster.world.nowMs - failedMs);
  const electedMs = await cluster.until('a successor', () => successor() !== undefined);
  const grantedMs = await cluster.during(granted);
  return { elections: termOf(successor()!) - term, electedMs, grantedMs, longestMs };
}

async function expectQuickFailover(setting: Setting): Promise<void> {
  const seenAs = setting.seed % 2 === 0 ? 'reset' : 'orderly';
  const { elections, grantedMs, longestMs } = await failOver(setting, (leader) => leader.kill({ seenAs }));
  expect(elections).toBe(1);
  expect(grantedMs).toBeLessThanOrEqual(8 * longestMs + 7 * setting.syncMs);
}

function unequal(seed: number): Setting {
  const random = seededRandom(seed);
  const timing = random.pick([lan, wan]);
  return { seed, timing, syncMs: random.pick([1, 10]), roundTripMs: () => generateRoundTripMs(random) };
}

const seeds = (count: number): number[] => Array.from({ length: count }, (_, at) => at + 1);

describe('a kill of the leader costs one election, and at most 8 round trips and 7 syncs until the next grant', () => {
  it.each([0.2, 2, 20, 50, 100, 160, 200])('with round trips of %d ms', async (ms) => {
    for (const seed of seeds(2)) await expectQuickFailover({ seed, timing: wan, syncMs: 1, roundTripMs: () => ms });
  });

  it.each(seeds(24))('with unequal round trips, seed %i', (seed) => expectQuickFailover(unequal(seed)));
});

describe('a frozen leader costs one election, which begins after the minimum election timeout', () => {
  it.each(seeds(8))('with unequal round trips, seed %i', async (seed) => {
    const setting = unequal(seed);
    const { elections, electedMs, longestMs } = await failOver(setting, (leader) => leader.kill({ seenAs: 'silence' }));
    expect(elections).toBe(1);
    expect(electedMs).toBeLessThanOrEqual(usualLeaderTimeoutMsOf(setting.timing) + 4 * longestMs + 4 * setting.syncMs);
  });
});
