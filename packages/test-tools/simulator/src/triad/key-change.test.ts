import { expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import { keyPair, vendor } from '../cluster/cluster-license.ts';
import { latencyOfRoundTrip } from '../simulation/round-trips.ts';

/** The shortest lease that a license can have. */
const leaseMs = 10_000;
const heartbeatEveryMs = leaseMs / 4;
const holderCount = 10;

// The leader closes each holder's connection at its first checkout under the new key (guarantee C2 Verified licenses).
it.each(['lease', 'disconnect'] as const)(
  "holders with reclaim: %s keep their seats through a change of the vendor's key, at a round trip of 600 ms",
  { tags: 'slow' },
  async (reclaim) => {
    const next = await keyPair(97);
    const features = [
      { name: 'compare', version: '1', count: 2 * holderCount, leaseSeconds: leaseMs / 1_000, reclaim },
    ];
    const cluster = await Cluster.make({ features });
    for (const server of cluster.servers) server.vendorKey = [vendor.publicKey, next.publicKey];
    const leader = await cluster.startAll();
    const clients = Array.from({ length: holderCount }, (_, at) => {
      const host = `desk-${at}`;
      for (const { name } of cluster.servers) {
        cluster.network.setLatency(latencyOfRoundTrip(600), { from: host, to: name });
        cluster.network.setLatency(latencyOfRoundTrip(600), { from: name, to: host });
      }
      return cluster.client({ host, vendorKey: [vendor.publicKey, next.publicKey] });
    });
    const held = await cluster.during(Promise.all(clients.map((client) => client.checkout('compare'))));
    // A distant client may begin through a standby, and then change to the leader.
    await cluster.run(leaseMs);
    const histories = held.map((grant) => {
      const events: string[] = [];
      for (const event of ['reconnecting', 'resumed', 'lost', 'ended'] as const)
        grant.on(event, () => events.push(event));
      return events;
    });
    const license = await cluster.signLicense({ id: 'next', features, signedBy: next });
    await (await cluster.link(leader)).admin(leader.adminToken, { verb: 'reload', license });

    // The checkouts are spread over one heartbeat interval, so that one meets the least remaining lease.
    const checkouts = [];
    for (const client of clients) {
      checkouts.push(client.checkout('compare'));
      await cluster.run(heartbeatEveryMs / holderCount);
    }
    const added = await cluster.during(Promise.all(checkouts));
    await cluster.run(2 * leaseMs);

    expect(histories).toEqual(held.map(() => ['reconnecting', 'resumed']));
    expect(added).toMatchObject(held.map(() => ({ holds: true, licenseId: 'next' })));
  },
);
