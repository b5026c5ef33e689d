import type { Client, Grant } from '@lic/client';
import { errorCode } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import { expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import { finalStateOf } from './final-state.test.fixture.ts';

const seats = 3;
const features = [{ name: 'compare', version: '12.0', count: seats, leaseSeconds: 10 }];
const isLong = process.env.LIC_LONG === '1';
const faultsEach = isLong ? 25 : 5;

/**
 * Takes a seat, holds it for a while and gives it back, again and again. `grants` has the grants that the client
 * believes it holds.
 */
async function work(cluster: Cluster, client: Client, { grants, isOver }: Run): Promise<void> {
  const runtime = cluster.world.runtime('work');
  const random = cluster.world.random.fork(`work ${grants.size} ${runtime.monotonic()}`);
  while (!isOver()) {
    try {
      const grant = await client.checkout('compare', { wait: 20_000 });
      grants.add(grant);
      await sleep(runtime, random.between(10, 15_000));
      await grant.checkin();
      grants.delete(grant);
    } catch (error) {
      // The checkout was denied, or no server was the leader for too long. The client tries again.
      expect(['WAIT_OVER', 'NO_SEATS', 'NO_QUORUM', 'NO_SERVER', 'ENDED']).toContain(errorCode(error));
    }
  }
}

interface Run {
  readonly grants: Set<Grant>;
  isOver(): boolean;
}

/** Injects random faults while six clients compete for the seats. */
async function playFaults(seed: number, faultCount: number) {
  const cluster = await Cluster.start({ log: 'shared', servers: 5, features, seed });
  const random = cluster.world.random.fork('faults');
  let isOver = false;
  const run: Run = { grants: new Set(), isOver: () => isOver };
  const desks = Array.from({ length: 6 }, (_, at) => `desk-${at}`);
  const clients = desks.map((host) => cluster.client({ host }));
  const working = clients.map((client) => work(cluster, client, run));
  let heldMax = 0;
  const sample = (): void => {
    const held = [...run.grants].filter(({ state }) => state === 'holding').length;
    heldMax = Math.max(heldMax, held);
    if (!isOver) cluster.world.schedule(50, sample);
  };
  sample();

  const faults: Readonly<Record<string, (server: ClusterServer, forMs: number) => Promise<void>>> = {
    async kill(server, forMs) {
      server.kill();
      server.disk.wipe();
      await cluster.run(forMs);
      await cluster.during(server.start());
    },
    async pause(server, forMs) {
      server.runtime.pause();
      await cluster.run(forMs);
      server.runtime.resume();
    },
    /** Clients that reach only this server wait for it, and their last heartbeats are answered when it wakes. */
    async pauseWithClients(server, forMs) {
      const others = cluster.servers.filter((other) => other !== server).map(({ name }) => name);
      cluster.network.partition(desks.slice(0, random.between(1, seats)), others);
      server.runtime.pause();
      await cluster.run(forMs);
      server.runtime.resume();
      await cluster.run(random.between(0, 5_000));
      cluster.network.heal();
    },
    async cutOff({ name }, forMs) {
      cluster.service.cutOff(name, random.pick(['everything', 'answers']));
      await cluster.run(forMs);
      cluster.service.heal(name);
    },
  };
  for (let count = 0; count < faultCount; count++) {
    const fault = faults[random.pick(Object.keys(faults))]!;
    // Prefers the leader, whose faults matter most.
    const victim = random.pick([...cluster.servers, ...cluster.leaders(), ...cluster.leaders()]);
    await fault(victim, random.between(10, 25_000));
    await cluster.run(random.between(10, 3_000));
  }

  isOver = true;
  await cluster.during(Promise.all(working), 120_000);
  await cluster.during(Promise.all(clients.map((client) => client.close())));
  await cluster.until('the same state everywhere', () => {
    const states = cluster.servers.map(({ server }) => server.inspect().ledger.hash());
    return new Set(states).size === 1;
  });
  expect(heldMax).toBe(seats);
  expect((await cluster.leader()).server.inspect().ledger.pools()[0]).toMatchObject({ inUse: 0, queued: 0 });
  return finalStateOf(cluster);
}

// If holds don't restart with a new term, or end early, each of these seeds finds oversold seats within 25 faults.
it.each(isLong ? [1, 2] : [1])(
  'no seat is held twice on a shared log, under random faults of its five servers (seed %d)',
  { tags: 'slow' },
  async (seed) => {
    await playFaults(seed, faultsEach);
  },
);

it('a seed leads to the same state again', { tags: 'slow' }, async () => {
  const outcome = await playFaults(1, 1);
  expect(await playFaults(1, 1)).toEqual(outcome);
  expect(await playFaults(2, 1)).not.toEqual(outcome);
});
