import { describe, expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';

const proxy = '192.0.2.1';

/** The proxy checks these servers every 2 s and refuses their certificates, until the returned function is called. */
function refuse(cluster: Cluster, ...servers: readonly ClusterServer[]): () => void {
  const runtime = cluster.world.runtime('proxy');
  let isPinned = false;
  const check = (): void => {
    if (isPinned) return;
    for (const server of servers) server.proxy.refuseCertificate(proxy);
    runtime.setTimer(2_000, check);
  };
  check();
  return () => {
    isPinned = true;
  };
}

const noticeIds = async (cluster: Cluster): Promise<readonly string[]> =>
  (await cluster.status(await cluster.leader())).noticeDetails.map(({ id }) => id);

describe('a server whose certificate a proxy refuses', () => {
  it('does not take control back, and has a notice, until the proxy trusts it', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start();
    const first = cluster.server(1);
    first.kill();
    const leader = await cluster.leader();
    await cluster.during(first.start());
    const pin = refuse(cluster, first);
    await cluster.run(25_000);
    expect((await cluster.leader()).name).toBe(leader.name);
    expect(await noticeIds(cluster)).toEqual([expect.stringMatching(/^PROXY_REFUSES_CERTIFICATE.*primary/)]);
    const transfer = await (await cluster.link(leader)).admin(leader.adminToken, { verb: 'transfer', to: '1' });
    expect(transfer).toMatchObject({ t: 'error', message: expect.stringContaining('a proxy rejects its certificate') });
    pin();
    await cluster.until('the failback', () => cluster.leaders().includes(first), 35_000);
    expect(await noticeIds(cluster)).toEqual([]);
  });

  it('hands control to the server that the proxy trusts', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start();
    const third = cluster.server(3);
    refuse(cluster, cluster.server(1), cluster.server(2));
    await cluster.until('the handover', () => cluster.leaders().includes(third), 7_000);
    await cluster.run(100);
    expect((await cluster.status(third)).control).toMatchObject({ reason: 'certificate', from: 'primary' });
  });

  it('is not elected while another server can be', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start();
    refuse(cluster, cluster.server(2));
    await cluster.run(5_000);
    cluster.server(1).kill();
    expect((await cluster.leader()).rank).toBe(3);
  });

  it('keeps control, takes it from a drained server, and is elected, if the proxy trusts no server', {
    tags: 'slow',
  }, async () => {
    const cluster = await Cluster.start();
    const [first, second] = [cluster.server(1), cluster.server(2)];
    const { term } = await cluster.status(first);
    refuse(cluster, ...cluster.servers);
    await cluster.run(10_000);
    expect(await cluster.status(first)).toMatchObject({ term, inControl: 1 });
    await (await cluster.link(first)).admin(first.adminToken, { verb: 'drain', server: first.name });
    await cluster.until('the handover', () => cluster.leaders().includes(second), 2_000);
    second.kill();
    await cluster.during(cluster.client().checkout('compare'));
  });

  it('ignores refusals that do not repeat', { tags: 'slow' }, async () => {
    const cluster = await Cluster.start();
    for (const pauseMs of [1_000, 21_000, 1_000, 1_000]) {
      cluster.server(1).proxy.refuseCertificate(proxy);
      await cluster.run(pauseMs);
      expect(await noticeIds(cluster)).toEqual([]);
    }
  });
});

it('a client that a proxy keeps at a standby after a failback causes no notice', { tags: 'slow' }, async () => {
  const cluster = await Cluster.start();
  const first = cluster.server(1);
  first.kill();
  const leader = await cluster.leader();
  leader.proxy.forwardsAll = true;
  cluster.network.partition(
    ['laptop'],
    cluster.servers.flatMap((one) => (one === leader ? [] : [one.name])),
  );
  const grant = await cluster.during(cluster.client({ host: 'laptop' }).checkout('compare'));
  await cluster.during(first.start());
  await cluster.run(230_000);
  expect(grant.holds).toBe(true);
  expect(await cluster.status(first)).toMatchObject({ grants: [{ relayedBy: leader.name }], notices: [] });
});
