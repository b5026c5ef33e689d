import type { LedgerCommand } from '@lic/core';
import { encodeCommand } from '@lic/core/internal/ledger';
import type { Consensus } from '@lic/interfaces';
import { expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';

const idleMs = 8_000;

/** A cluster whose policy sets an idle timeout for `compare`. */
async function idling(): Promise<Cluster> {
  const engines = new Map<ClusterServer, Consensus<unknown>>();
  const cluster = await Cluster.start({
    wrapConsensus: (factory, server) => (context) => {
      const engine = factory(context);
      engines.set(server, engine);
      return engine as never;
    },
  });
  const leader = await cluster.leader();
  const rules = [{ line: 3, feature: 'compare', kind: 'idle' as const, ms: idleMs }];
  const policy: LedgerCommand = {
    kind: 'policy',
    at: leader.server.inspect().ledger.summary().licenseTimeMs,
    text: 'policy: 1',
    document: { groups: {}, hostGroups: {}, rules },
  };
  await cluster.during(engines.get(leader)!.propose(encodeCommand(policy)));
  return cluster;
}

it("a grant that exceeds the policy's idle limit ends as idle, and one in use does not", { tags: 'slow' }, async () => {
  const cluster = await idling();
  const client = cluster.client();
  const [idle, busy, silent] = [
    await cluster.during(client.checkout('compare')),
    await cluster.during(client.checkout('compare')),
    await cluster.during(client.checkout('compare')),
  ];
  idle.active();
  for (let at = 0; at < 10; at++) {
    busy.active();
    await cluster.run(2_000);
  }
  expect(idle.ended).toEqual({ code: 'idle' });
  // Its product never reported activity.
  expect([busy.ended, silent.ended]).toEqual([undefined, undefined]);
  expect((await cluster.leader()).server.inspect().ledger.grant(idle.id)).toBeUndefined();
});

it('keeps counting idle time across a change of leader', { tags: 'slow' }, async () => {
  const cluster = await idling();
  const grant = await cluster.during(cluster.client().checkout('compare'));
  grant.active();
  await cluster.run(idleMs - 3_000);
  expect(grant.ended).toBeUndefined();
  (await cluster.leader()).kill();
  await cluster.run(3_000 + (2 * grant.leaseMs) / 4);
  expect(grant.ended).toEqual({ code: 'idle' });
});
