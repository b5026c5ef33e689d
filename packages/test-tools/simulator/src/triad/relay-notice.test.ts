import { expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';

it('clients that are relayed only while they dial a distant leader raise no notice', { tags: 'slow' }, async () => {
  const cluster = await Cluster.start({ features: [{ name: 'compare', version: '1.0', count: 3 }] });
  for (const [at, afterMs] of [2_000, 92_000, 92_000].entries()) {
    await cluster.run(afterMs);
    const host = `far-${at}`;
    cluster.network.partition([host], ['secondary-2']);
    // The welcome takes as long as with TLS and a round trip of 200 ms.
    cluster.network.setLatency({ minMs: 400, maxMs: 400 }, { from: host, to: 'primary' });
    await cluster.during(cluster.client({ host }).checkout('compare'));
  }
  const { grants, noticeDetails } = await cluster.status(cluster.server(1));
  expect(grants.filter(({ relayedBy }) => relayedBy !== undefined)).toHaveLength(1);
  expect(noticeDetails).toEqual([]);
});
