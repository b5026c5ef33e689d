import { whyNoLocalCluster } from '@lic/consensus-etcd/internal';
import { startLocalCluster } from '@lic/consensus-etcd/local-cluster';
import { runtime } from '@lic/runtime';
import { until } from '@lic/support/waiting';
import { tcp } from '@lic/transport-tcp';
import { ws } from '@lic/transport-ws';
import { describe, expect, it } from 'vitest';
import { InProcessTriad } from '../../../testing/in-process-triad.ts';

const transports = { tcp: tcp(), ws: ws() };

/**
 * Every engine with every transport, and once over IPv6. `@lic/server-app` imports none of them. `npm test` runs each
 * engine and each transport once.
 */
const plugIns = [
  { engine: 'raft', scheme: 'tcp', host: '127.0.0.1', isInShortRun: false },
  { engine: 'raft', scheme: 'ws', host: '127.0.0.1', isInShortRun: true },
  { engine: 'etcd', scheme: 'tcp', host: '127.0.0.1', isInShortRun: true },
  { engine: 'etcd', scheme: 'ws', host: '127.0.0.1', isInShortRun: false },
  { engine: 'raft', scheme: 'tcp', host: '[::1]', isInShortRun: false },
] as const;

describe.each(plugIns)('a triad on $engine over $scheme at $host', ({ engine, scheme, host, isInShortRun }) => {
  const missing = engine === 'etcd' ? whyNoLocalCluster() : undefined;
  const title = 'forms, grants, survives the loss of the leader, and reports it';
  it.skipIf(missing !== undefined)(
    missing === undefined ? title : `${title} (${missing})`,
    { tags: isInShortRun ? 'guarantee' : 'slow' },
    async () => {
      await using cluster = engine === 'etcd' ? await startLocalCluster({ runtime, members: 1 }) : undefined;
      const overrides = cluster && { consensus: { kind: 'etcd' as const, endpoints: [...cluster.endpoints] } };
      const features = [{ name: 'compare', version: '12.0', count: 3 }];
      await using triad = await InProcessTriad.start(features, overrides, { origin: `${scheme}://${host}` });
      await using client = triad.client('ann', transports[scheme]);
      const { inControl: first } = await triad.inSync();
      const grant = await client.checkout('compare');
      const events: string[] = [];
      for (const event of ['reconnecting', 'resumed', 'lost', 'ended'] as const)
        grant.on(event, () => events.push(event));
      const waiting = client.checkout('compare', { count: 3, wait: 30_000 });

      await triad.stop(first!);
      await triad.until('another leader', ({ inControl }) => inControl !== null && inControl !== first);
      await until('the resume', () => events.includes('resumed'));
      expect(grant.state).toBe('holding');

      const report = await client.status();
      expect(report).toMatchObject({ quorum: true, stale: false, degraded: true });
      expect(report.pools).toMatchObject([{ feature: 'compare', inUse: 1, queued: 1 }]);

      await grant.checkin();
      const queued = await waiting;
      expect(queued.count).toBe(3);
      expect(events).toEqual(['reconnecting', 'resumed', 'ended']);
      await queued.checkin();
      expect((await client.status()).pools).toMatchObject([{ inUse: 0, queued: 0 }]);
    },
  );
});
