import { createClient } from '@lic/client';
import { timingProfiles } from '@lic/core/internal';
import { expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import { vendor } from '../cluster/cluster-license.ts';

interface Setting {
  readonly roundTripMs: number;
  readonly seenAs: 'reset' | 'silence';
}

/** From the loss of the leader to the next grant, for a client that lists the survivors in this order. */
async function failoverMs({ roundTripMs, seenAs }: Setting, order: readonly number[]): Promise<number> {
  const cluster = await Cluster.make({ seed: 1, timing: timingProfiles.wan, failback: 'sticky' });
  cluster.network.setLatency({ minMs: roundTripMs / 2, maxMs: roundTripMs / 2 });
  await cluster.startAll();
  const leader = await cluster.leader();
  const survivors = cluster.servers.filter((one) => one !== leader);
  const client = createClient({
    servers: [leader, ...order.map((at) => survivors[at]!)].map(({ address }) => address),
    transports: [cluster.network.transport('desk')],
    vendorKey: vendor.publicKey,
    identity: { user: 'ann', host: 'desk' },
    runtime: cluster.world.runtime('desk'),
  });
  await cluster.during(client.withLicense('compare', () => {}));
  const lostMs = cluster.world.nowMs;
  leader.kill({ seenAs });
  return cluster.during(client.checkout('compare').then(() => cluster.world.nowMs - lostMs));
}

it.for<Setting>([
  { roundTripMs: 40, seenAs: 'reset' },
  { roundTripMs: 50, seenAs: 'silence' },
  { roundTripMs: 300, seenAs: 'silence' },
])(
  'a leader lost by $seenAs at a round trip of $roundTripMs ms costs the same for either order of addresses',
  { tags: ['slow'] },
  async (setting) => {
    const listedMs = await failoverMs(setting, [0, 1]);
    const reversedMs = await failoverMs(setting, [1, 0]);
    expect(Math.abs(listedMs - reversedMs)).toBeLessThan(setting.roundTripMs / 10);
  },
);
