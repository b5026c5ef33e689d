import { createClient, type HealthState, isSeatLost } from '@lic/client';
import { silentLogger } from '@lic/interfaces';
import { describe, expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import { vendor } from '../cluster/cluster-license.ts';

/** Long rounds keep the idle minutes of these tests cheap. */
const timing = { roundMs: 400, electionTimeoutMinMs: 1_500, electionTimeoutMaxMs: 3_000 };

/** A real triad, and a service that only ever calls `health`. */
async function watchedTriad() {
  const cluster = await Cluster.start({ timing, features: [{ name: 'compare', version: '12.0', count: 1 }] });
  const logged: string[] = [];
  const runtime = cluster.world.runtime('pod');
  const client = createClient({
    servers: cluster.servers.map(({ address }) => address),
    transports: [cluster.network.transport('pod')],
    vendorKey: vendor.publicKey,
    identity: { user: 'service', host: 'pod' },
    runtime,
    logger: { ...silentLogger, child: undefined, info: (message: string) => void logged.push(message) },
  });
  const reaches = (state: HealthState, withinMs: number): Promise<number> =>
    cluster.until(state, () => client.health().state === state, withinMs);
  const staysReady = async (forMs: number): Promise<void> => {
    await cluster.world.run({ forMs, until: () => !client.health().ready });
    expect(client.health().state).toBe('available');
  };
  expect(client.health()).toEqual({ ready: false, state: 'connecting' });
  await reaches('available', 1_000);
  return { cluster, client, logged, reaches, staysReady };
}

const lostAndBack = ['lost the connection to the license server', 'reconnected to a license server'];

describe("an idle client's health", { tags: 'slow' }, () => {
  it('costs one connection and no log entry', async () => {
    const { cluster, client, logged, staysReady } = await watchedTriad();
    const commitIndex = (): number | undefined => cluster.server(1).server.inspect().consensus?.commitIndex;
    await cluster.run(5_000);
    const before = commitIndex();
    await staysReady(25_000);
    expect(before).toBeGreaterThan(0);
    expect([commitIndex(), cluster.network.connectionCount('pod'), logged]).toEqual([before, 1, []]);
    expect(client.health()).toEqual({ ready: true, state: 'available', server: 'primary' });
    await cluster.during(client.close());
    expect([client.health(), logged]).toEqual([{ ready: false, state: 'closed' }, []]);
  });

  it.for(['reset', 'silence', 'frozen'] as const)('stays ready through a failover (%s)', async (seenAs) => {
    const { cluster, client, logged, staysReady } = await watchedTriad();
    if (seenAs === 'frozen') cluster.server(1).runtime.pause();
    else cluster.server(1).kill({ seenAs });
    await staysReady(21_000);
    expect(client.health().server).toMatch(/^secondary/);
    expect(logged).toEqual(lostAndBack);
  });

  it('notices a lost quorum, and recovers without a call', async () => {
    const { cluster, client, logged, reaches } = await watchedTriad();
    for (const rank of [2, 3]) cluster.server(rank).kill();
    await reaches('unavailable', 10_000 + 2 * timing.electionTimeoutMaxMs);
    expect(client.health()).toMatchObject({ ready: false, error: { code: 'NO_QUORUM' } });
    await expect(cluster.during(client.connect())).rejects.toMatchObject({ code: 'NO_QUORUM' });
    await cluster.startAll();
    await reaches('available', 10_000);
    expect(logged).toEqual(lostAndBack);
  });

  it('notices a silent network within 20 s, and its return within 10 s', async () => {
    const { cluster, client, reaches } = await watchedTriad();
    cluster.network.partition(['pod'], ['*']);
    await reaches('unavailable', 20_010);
    expect(client.health().error?.code).toBe('NO_SERVER');
    cluster.network.heal();
    await reaches('available', 10_000);
  });

  it('is available through a relay, and then moves to the leader', async () => {
    const { cluster, client, staysReady } = await watchedTriad();
    cluster.network.partition(['pod'], ['primary']);
    await staysReady(21_000);
    await cluster.during(client.withLicense('compare', () => {}));
    expect(client.health().server).toBe('primary');
    cluster.network.heal();
    await staysReady(20_000);
    expect(cluster.network.connectionCount('pod')).toBe(1);
  });
});

it('connect can be aborted', { tags: 'slow' }, async () => {
  const { cluster, client, reaches } = await watchedTriad();
  for (const server of cluster.servers) server.kill();
  await reaches('reconnecting', 1_000);
  const abort = new AbortController();
  const connecting = client.connect({ signal: abort.signal });
  abort.abort(new Error('Shutting down.'));
  await expect(connecting).rejects.toThrow('Shutting down.');
});

it('a wait outlasts a failover, and a lost seat fails its operation', { tags: 'slow' }, async () => {
  const { cluster, client } = await watchedTriad();
  const first = await cluster.during(cluster.client().checkout('compare'));
  const waiting = client.checkout('compare', { wait: 60_000 });
  await cluster.run(1_000);
  cluster.server(1).kill();
  await cluster.run(7_000);
  await cluster.during(first.checkin());
  const grant = await cluster.during(waiting);
  expect([first.waitedMs, Math.round(grant.waitedMs / 1_000)]).toEqual([0, 8]);
  const { signal } = grant;
  for (const server of cluster.servers) server.kill();
  await cluster.until('the loss', () => signal.aborted, 120_000);
  expect(isSeatLost(signal.reason)).toBe(true);
  expect(signal.reason).toMatchObject({ name: 'SeatLostError', type: 'lost', code: 'lost', retryable: true });
});
