import { expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import { finalStateOf } from './final-state.test.fixture.ts';
import {
  answers,
  impersonate,
  isolateAll,
  openingMs,
  quietMs,
  restoreOnAll,
  start,
  twoSeats,
} from './rivals.test.fixture.ts';

const seeds = Array.from({ length: 8 }, (_, at) => at + 1);
const faults = 8;
/** Servers that reach each other have met after this time, even if a meeting was cut off before, ms. */
const meetingMs = 9_000;

/** Plays faults on three instances of one license, and checks after every event that one of them does not yield. */
class Rivalry {
  readonly #cluster: Cluster;
  /** Keyed by server: whether its instance yields. A server that is down or reads its log counts as it did before. */
  readonly #yields = new Map<ClusterServer, boolean>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  async run(forMs: number): Promise<void> {
    expect(await this.#cluster.world.run({ forMs, until: () => this.#doAllYield() })).toBe(false);
  }

  #doAllYield(): boolean {
    for (const server of this.#cluster.leaders())
      this.#yields.set(server, server.server.inspect().ledger.summary().isYielding);
    return this.#cluster.servers.every((server) => this.#yields.get(server) === true);
  }
}

async function playFaults(seed: number) {
  const cluster = await Cluster.start({ ...twoSeats, seed });
  const { network, servers, world } = cluster;
  const random = world.random.fork('rivals');
  const rivalry = new Rivalry(cluster);
  await restoreOnAll(cluster);
  isolateAll(cluster);
  // Ages that differ by about the tolerance, and delays of the same size, have no order.
  for (const rank of random.pick([
    [3, 2, 1],
    [3, 2, 1],
    [2, 3, 1],
    [1, 2, 3],
  ])) {
    const server = cluster.server(rank);
    server.clock = { wallOffsetMs: random.between(-7_200_000, 7_200_000), drift: random.between(-10, 10) / 1_000 };
    await start(cluster, server);
    await rivalry.run(random.between(500, 900));
  }
  await rivalry.run(openingMs);
  for (const { name: from } of servers)
    for (const { name: to } of servers)
      network.setLatency({ minMs: 1, maxMs: random.pick([2, 60, 200]) }, { from, to });
  network.heal();

  for (let left = faults; left > 0; left--) {
    await rivalry.run(random.pick([50, 500, 2_000, quietMs]));
    const one = random.pick(servers);
    const other = random.pick(servers.filter((server) => server !== one));
    const fault = random.pick(['partition', 'block', 'heal', 'heal', 'reset', 'restart', 'stranger'] as const);
    if (fault === 'partition') network.partition([one.name], [other.name]);
    if (fault === 'block') network.block(one.name, other.name);
    if (fault === 'heal') network.heal();
    if (fault === 'reset') network.resetAll(one.name);
    if (fault === 'stranger') await impersonate(cluster, other, one);
    if (fault === 'restart') {
      one.kill();
      await start(cluster, one);
    }
  }
  network.heal();
  await rivalry.run(meetingMs);
  const before = await answers(cluster);
  expect(Object.values(before).sort()).toEqual(['OTHER_INSTANCE', 'OTHER_INSTANCE', 'granted']);

  for (const one of servers) for (const other of servers) if (other !== one) await impersonate(cluster, other, one);
  await rivalry.run(1_000);
  expect(await answers(cluster)).toEqual(before);
  return finalStateOf(cluster);
}

it.each(seeds)('rivals never all stop, and one grants once they reach each other (seed %d)', async (seed) => {
  await playFaults(seed);
});

it('a seed leads rivals to the same state again', async () => {
  const outcome = await playFaults(1);
  expect(await playFaults(1)).toEqual(outcome);
  expect(await playFaults(2)).not.toEqual(outcome);
});

it.each([1, 2, 3])('three rivals of which each beats the next do not all stop (seed %d)', async (seed) => {
  const cluster = await Cluster.start({ ...twoSeats, seed });
  const rivalry = new Rivalry(cluster);
  await restoreOnAll(cluster);
  isolateAll(cluster);
  // The rank decides between neighbours, and the time of service between the first and the last.
  for (const rank of [3, 2, 1]) {
    await start(cluster, cluster.server(rank));
    await rivalry.run(750);
  }
  await rivalry.run(openingMs);
  // All meetings overlap.
  cluster.network.setLatency({ minMs: 150, maxMs: 150 });
  cluster.network.heal();
  await rivalry.run(meetingMs);
  expect(Object.values(await answers(cluster)).sort()).toEqual(['OTHER_INSTANCE', 'OTHER_INSTANCE', 'granted']);
});
